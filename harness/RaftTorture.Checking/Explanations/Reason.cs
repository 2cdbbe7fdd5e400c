namespace RaftTorture.Checking.Explanations;

/// <summary>A specific reason why a history is impossible.</summary>
/// <param name="Sentence">A description without the key's name.</param>
internal sealed record Reason(ViolationClass Class, string Sentence)
{
    /// <summary>The reason if no specific one is known.</summary>
    /// <param name="culprit">The operation whose completion made the history impossible.</param>
    /// <param name="deed">What its process did or got, as text after the process.</param>
    public static Reason Unexplained(Call culprit, string deed) =>
        new(ViolationClass.Unexplained, $"no linearization explains that process {culprit.Process} {deed}");

    /// <summary>See <see cref="Violation.Named"/>.</summary>
    public IReadOnlyList<Call> Named { get; init; } = [];

    /// <summary>See <see cref="Violation.LeastK"/>.</summary>
    public int? LeastK { get; init; }

    /// <summary>See <see cref="Violation.StaleMs"/>.</summary>
    public double? StaleMs { get; init; }

    /// <summary>See <see cref="Violation.Unwritten"/>.</summary>
    public UnwrittenValue? Unwritten { get; init; }
}

/// <summary>Explains why a value cannot have been present: it was never written, its write failed, or it was written later.</summary>
/// <param name="Nobody">The class to report if it was never written.</param>
/// <param name="Did">The verb for writing it, in the past tense: "wrote".</param>
/// <param name="Written">The participle of that verb: "written".</param>
internal sealed record ImpossibleValue(ViolationClass Nobody, string Did, string Written)
{
    /// <param name="culprit">The operation that saw the value.</param>
    /// <param name="deed">What the culprit did, as text after its process.</param>
    /// <param name="writers">All calls that wrote the value or tried to, whatever their outcome.</param>
    /// <param name="attempted">All values that any call wrote or tried to write.</param>
    public Reason? Find(Call culprit, string deed, Value seen, IReadOnlyList<Call> writers, IEnumerable<Value> attempted)
    {
        var possible = writers.FirstOrDefault(call => call.Outcome != EventType.Fail);
        if (writers.Count == 0)
            return Nothing(Nobody, $"process {culprit.Process} {deed}", Did, seen, attempted);
        Call[] inTime = [.. writers.Where(call => call.InvokedAt < culprit.CompletedAt)];
        if (possible is null)
        {
            return inTime.Length == 0
                ? Because(ViolationClass.FutureRead, "no operation had tried to store it yet", writers[0])
                : Because(ViolationClass.AbortedRead, Failed(inTime), inTime[0]);
        }

        return writers.All(call => call.Outcome == EventType.Fail || call.InvokedAt > culprit.CompletedAt)
            ? Because(ViolationClass.FutureRead, $"it was {Written} only later", possible)
            : null;

        Reason Because(ViolationClass kind, string why, params Call[] named) =>
            new(kind, $"process {culprit.Process} {deed}, but {why}") { Named = named };
    }

    /// <summary>
    /// Reports that nobody wrote a value. If a similar value was written, such as the text "5" instead of the number 5, the reason names
    /// it.
    /// </summary>
    /// <param name="start">The start of the sentence, which says who saw the value.</param>
    public static Reason Nothing(ViolationClass kind, string start, string did, Value seen, IEnumerable<Value> attempted)
    {
        if (attempted.FirstOrDefault(seen.LooksLike) is { } other)
            return new Reason(kind, $"{start}, but nobody ever {did} that {seen.Kind()}, only the {other.Kind()} {other.Shown()}");
        var unwritten = new UnwrittenValue(seen, did);
        return new Reason(kind, $"{start}, but {unwritten.Nowhere}") { Unwritten = unwritten };
    }

    private string Failed(Call[] writers) => writers is [var only]
        ? $"only {WrongFails.Name(only)} can have {Written} that: it {WrongFails.Ending(only)}, and yet took effect"
        : $"all {writers.Length} operations that can have {Written} that failed, "
            + $"such as {WrongFails.Name(writers[0])}, which {WrongFails.Ending(writers[0])}";
}

/// <summary>Formats durations for messages.</summary>
internal static class Milliseconds
{
    private const double NanosecondsPerMillisecond = 1e6;

    /// <returns>Null if the times are equal, as they are in a history without times.</returns>
    public static double? Between(HistoryEvent earlier, HistoryEvent later) =>
        later.TimeNs == earlier.TimeNs ? null : (later.TimeNs - earlier.TimeNs) / NanosecondsPerMillisecond;

    /// <summary>
    /// Prefixes a word with a duration, if that is known. The duration has one decimal below 10 ms and none above, and is in seconds from
    /// 1,000 ms. The evidence contains the exact times.
    /// </summary>
    public static string Before(string word, double? milliseconds) => milliseconds switch
    {
        null => word,
        < 0.05 => $"less than 0.1 ms {word}",
        < 10 => $"{milliseconds:0.0} ms {word}",
        < 1_000 => $"{milliseconds:0} ms {word}",
        _ => $"{milliseconds / 1_000:0.0} s {word}",
    };
}
