namespace RaftTorture.Checking.Explanations;

/// <summary>
/// Finds operations that may have been wrongly reported as failed: the history becomes linearizable if their outcomes count as unknown.
/// Either the system applied an operation that it had rejected, or the client reported an unknown outcome as a failure.
/// </summary>
internal static class WrongFails
{
    /// <summary>This many failures from before the culprit's completion, the most recent ones, are tried first.</summary>
    private const int Near = 10;

    /// <summary>
    /// With more wrong failures than this, the set is not minimised. So many probably share one cause, and each proof costs a search.
    /// </summary>
    public const int MostProven = 4;

    /// <param name="calls">All calls of an object, which are known not to be linearizable.</param>
    /// <param name="culprit">The operation whose completion made the history impossible.</param>
    /// <param name="core">The operations that contradict each other, including the culprit.</param>
    /// <param name="isExpired">Called before each search; true ends the search with the result so far.</param>
    /// <returns>
    /// The wrong failures, minimised if there are only a few. Empty if the history stays impossible, or if the search cannot tell.
    /// </returns>
    public static IReadOnlyList<Call> Find(IReadOnlyList<Call> calls, Call culprit, IReadOnlyList<Call> core, FindOrder findOrder, Func<bool> isExpired)
    {
        Call[] failed = [.. calls.Where(call => call.Outcome == EventType.Fail)];
        if (failed.Length == 0 || isExpired() || findOrder(WithAnyOutcome()) is OrderSearchResult.Impossible)
            return [];
        Call[] withRoom = [.. calls.Select(WithRoom)];
        if (OrderWith(failed) is not { } found)
            return [];

        // An old failure that took effect late may explain the history as well as a recent one, but is rarely the cause.
        var recent = Near + failed.Count(call => call.InvokedAt > culprit.CompletedAt);
        var unknown = failed;
        if (failed.Length > 2 * recent && OrderWith(failed[^recent..]) is { } late)
            (unknown, found) = (failed[^recent..], late);

        // Keep only the operations that took effect in the linearization, because the others may really have failed. The exception is a cas
        // that was wrongly rejected although the key had the expected value.
        while (Happened(unknown, found) is var happened && happened.Length < unknown.Length)
        {
            if (OrderWith(happened) is not { } next)
                return Needed(unknown);
            (unknown, found) = (happened, next);
        }

        return unknown.Length > MostProven ? unknown : Needed(unknown);

        // The core's successful operations, with every other outcome unknown. If they still contradict each other, no failure is to blame.
        IReadOnlyList<Call> WithAnyOutcome()
        {
            Call[] sure = [.. core.Where(call => call.Outcome != EventType.Fail)];
            var isSure = sure.Select(call => call.InvokedAt).ToHashSet();
            var others = calls.Where(call => call.InvokedAt < culprit.CompletedAt && !isSure.Contains(call.InvokedAt));
            return ReducedHistory.History(sure, [.. others.Select(call => call.WithoutEnd())]);
        }

        OrderSearchResult.Found? OrderWith(IReadOnlyList<Call> unknown) =>
            unknown.Count > 0 ? findOrder(WithUnknown(withRoom, unknown)) as OrderSearchResult.Found : null;

        IReadOnlyList<Call> Needed(Call[] unknown) => Shrinking.Smallest(unknown, some => OrderWith(some) is not null, isExpired, MostProven).Kept;
    }

    /// <summary>The operation, as text after "but": "the write 7 of process 3".</summary>
    public static string Name(Call failed) =>
        $"the {failed.F} {(failed.Argument == Value.Absent ? "" : $"{failed.Argument.Shown()} ")}of process {failed.Process}";

    /// <summary>
    /// How the operation ended, as text that follows its name. The error often shows which rule of the target file classified it as failed.
    /// </summary>
    public static string Ending(Call failed) =>
        failed.IsCasMiss ? "was rejected" : $"failed{(failed.Completion!.Error is { } error ? $" ({ShownValue.Cut(error)})" : "")}";

    /// <summary>
    /// The end of a violation's sentence, which says that the key would be valid if these failures were unknown outcomes.
    /// </summary>
    /// <param name="wrong">The result of <see cref="Find"/>.</param>
    /// <param name="named">The operations that the sentence names.</param>
    public static string Consequence(IReadOnlyList<Call> wrong, IReadOnlyList<Call> named) => wrong switch
    {
        [] => "",
        [var only] when named.Any(call => call.InvokedAt == only.InvokedAt) => "; if its outcome counts as unknown, the key is valid",
        [var only] => $"; the key is valid if the outcome of {Name(only)}, which {Ending(only)}, counts as unknown",
        [var first, ..] => $"; the key is valid if {wrong.Count} failures count as unknown, such as that of {Name(first)}, which {Ending(first)}",
    };

    /// <summary>Doubles the call's positions, which makes room for the reads that <see cref="WithUnknown"/> inserts.</summary>
    private static Call WithRoom(Call call) => call with
    {
        InvokedAt = PositionWithRoom(call),
        CompletedAt = call.CompletedAt == Call.Never ? Call.Never : 2 * call.CompletedAt,
    };

    private static int PositionWithRoom(Call call) => 2 * call.InvokedAt;

    /// <summary>
    /// The history with unknown outcomes for some failed operations. If such a cas reported the value that it found, that value is kept as
    /// a read.
    /// </summary>
    /// <param name="calls">All calls, with doubled positions.</param>
    /// <param name="unknown">The failed calls to treat as unknown, with their original positions.</param>
    private static List<Call> WithUnknown(Call[] calls, IReadOnlyList<Call> unknown)
    {
        var isUnknown = unknown.Select(PositionWithRoom).ToHashSet();
        var history = new List<Call>(calls.Length + unknown.Count);
        foreach (var call in calls)
        {
            if (call.Outcome != EventType.Fail || !isUnknown.Contains(call.InvokedAt))
            {
                history.Add(call);
                continue;
            }

            history.Add(call.WithoutEnd());
            if (call is { IsCasMiss: true, Completion.Observed: { } seen })
                history.Add(call.AsRead(seen) with { InvokedAt = call.InvokedAt + 1 });
        }

        return history;
    }

    /// <summary>The calls that took effect in a linearization.</summary>
    private static Call[] Happened(Call[] unknown, OrderSearchResult.Found order)
    {
        var happened = order.Calls.Select(call => call.InvokedAt).ToHashSet();
        return [.. unknown.Where(call => happened.Contains(PositionWithRoom(call)))];
    }
}
