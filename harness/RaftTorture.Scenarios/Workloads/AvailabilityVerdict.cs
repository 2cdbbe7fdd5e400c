namespace RaftTorture.Scenarios.Workloads;

/// <summary>Checks whether as many operations succeeded as the plan demands, as Maelstrom's <c>--availability</c> does.</summary>
public static class AvailabilityVerdict
{
    public const string Name = "availability";

    internal static readonly Symptom TooFewSuccesses = LivenessVerdict.NoProgress with { Id = Name, Part = Name };

    /// <summary>The symptom of <see cref="StatsChecker"/>, whose project cannot declare one.</summary>
    internal static readonly Symptom TooFewSuccessesInStats = LivenessVerdict.NoProgress with { Id = "stats", Part = "stats" };

    /// <param name="least">The part of all operations that must succeed, from 0 to 1.</param>
    /// <param name="history">A compare-and-set that found another value counts as a success: the system answered.</param>
    public static Verdict Of(double least, IReadOnlyList<HistoryEvent> history)
    {
        var calls = Pairing.Pair(history);
        if (calls.Count == 0)
            return new Verdict(Name, Validity.Unknown, "no operation was invoked");
        var refused = calls.Where(call => !call.IsOk && !call.IsCasMiss).ToList();
        var counted = $"{calls.Count - refused.Count} of {calls.Count} operations succeeded";
        if (calls.Count - refused.Count >= least * calls.Count)
            return new Verdict(Name, Validity.Valid, counted);
        var first = refused[0];
        var why = first.Completion?.Error is { } error ? $": {error}" : "";
        return new Verdict(Name, Validity.Invalid, $"{counted}, but {(least == 1 ? "all" : $"{100 * least:0.##} %")} must; the first failure was a {first.F} of process {first.Process}{why}")
        {
            Evidence = Call.EventsOf([first]),
        };
    }
}
