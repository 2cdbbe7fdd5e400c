namespace RaftTorture.Checking.Explanations;

/// <summary>
/// Omits operations from a counterexample. An omitted operation is not removed but treated as pending: it may have taken effect at any
/// time, or never.
/// </summary>
/// <remarks>
/// This is sound for every object. In an order that explains the whole history, an omitted operation can stay where it is. If no order
/// explains the history with operations omitted, then none explains the whole history. Removing a write would not be sound, because reads
/// of its value would become impossible. A write may be removed only if no remaining operation can notice
/// (<see cref="IOmissionRules.MayMatter"/>). Failed operations are always removed. Rules for a specific object may keep the result of an
/// omitted operation, in case it took effect, because it has that result in the order of the whole history too
/// (<see cref="Queues.QueueOmissionRules"/>), and its time (<see cref="Locks.LockOmissionRules"/>).
/// </remarks>
internal static class ReducedHistory
{
    /// <summary>A history with the given calls unchanged, and the omitted ones invoked before all of them and never completed.</summary>
    /// <param name="included">The included calls, in order of invocation.</param>
    public static IReadOnlyList<Call> History(IReadOnlyList<Call> included, IReadOnlyList<Call> omitted)
    {
        var calls = new List<Call>(included.Count + omitted.Count);
        foreach (var call in omitted)
        {
            if (call.Outcome != EventType.Fail)
                calls.Add(call with { Completion = null, InvokedAt = calls.Count, CompletedAt = Call.Never });
        }

        var shift = calls.Count;
        foreach (var call in included)
            calls.Add(call with { InvokedAt = call.InvokedAt + shift, CompletedAt = call.CompletedAt == Call.Never ? Call.Never : call.CompletedAt + shift });
        return calls;
    }

    public static Call[] InOrder(IReadOnlyList<Call> calls) => RadixSort.Sorted(calls, call => call.InvokedAt, Deadline.None);
}

/// <summary>Tells which omitted operations of an object can influence the search for a counterexample.</summary>
internal interface IOmissionRules
{
    /// <summary>
    /// The omitted calls that must be included in the search as pending. They must allow every order that all omitted calls would allow.
    /// </summary>
    IReadOnlyList<Call> MayMatter(IReadOnlyList<Call> included);

    /// <summary>
    /// The calls to search as they are, in any order: the included calls that still matter when all others are omitted, and any omitted
    /// calls that must keep their times.
    /// </summary>
    IReadOnlyList<Call> StillRelevant(IReadOnlyList<Call> included) => included;

    /// <summary>All calls, sorted by how likely they are to contradict the culprit, which comes first.</summary>
    /// <param name="latestFirst">All calls, latest completion first. Calls without a completion are sorted by invocation.</param>
    IEnumerable<Call> NearestFirst(IReadOnlyList<Call> latestFirst) => latestFirst;

    /// <summary>Whether a call only reads. If there is a choice, counterexamples keep writes, because they explain more.</summary>
    bool IsRead(Call call);
}

/// <summary>Makes no assumptions about the object: every omitted call may matter.</summary>
/// <param name="known">All calls, in order of invocation.</param>
internal sealed class GenericOmissionRules(IReadOnlyList<Call> known) : IOmissionRules
{
    public IReadOnlyList<Call> MayMatter(IReadOnlyList<Call> included)
    {
        var positions = included.Select(call => call.InvokedAt).ToHashSet();
        return [.. known.Where(call => !positions.Contains(call.InvokedAt))];
    }

    public bool IsRead(Call call) => call.IsCasMiss || call.F == "read";
}
