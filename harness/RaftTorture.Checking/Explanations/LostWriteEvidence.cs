using RaftTorture.Checking.Histories;

namespace RaftTorture.Checking.Explanations;

/// <summary>
/// Tells a lost write from a stale read. Nodes that lag behind may answer without the write any number of times, and so may a node that
/// replays its log after a restart. So a write is lost only if the history ends without it, and that is not the answer of one such node.
/// </summary>
internal static class LostWriteEvidence
{
    /// <summary>So many nodes that miss a write are enough in a cluster of any size. A run's final reads ask no more.</summary>
    private const int EnoughNodes = 3;

    /// <param name="culprit">The first operation that missed the write.</param>
    /// <param name="reads">Reads that found the write. Those before the culprit show which nodes knew it; a cas may have asked the leader.</param>
    /// <param name="others">Other operations that missed it. Nobody found it after the culprit.</param>
    /// <param name="isReplaced">Whether a later write replaced it. Nobody can tell then whether it would have come back.</param>
    /// <param name="calls">All calls of the object.</param>
    /// <returns>
    /// An operation that missed it through another node, if a majority did; or one that found it through the same node, which therefore
    /// went back. If the history names at most one node, any other operation that missed it. Null if the write may still have existed.
    /// </returns>
    public static Call? Confirmation(Call culprit, IEnumerable<Call> reads, IReadOnlyList<Call> others, bool isReplaced, IReadOnlyList<Call> calls)
    {
        if (isReplaced)
            return null;
        var (node, nodeCount) = (culprit.Invocation.Node, CountNodes(calls));
        if (nodeCount < 2)
            return others.Count == 0 ? null : others[0];
        if (node is null)
            return null;
        return CountNodes(others.Append(culprit)) >= Math.Min(EnoughNodes, (nodeCount / 2) + 1)
            ? others.First(call => call.Invocation.Node is { } other && other != node)
            : reads.LastOrDefault(call => call.Invocation.Node == node && call.CompletedAt < culprit.InvokedAt);
    }

    private static int CountNodes(IEnumerable<Call> calls) =>
        calls.Select(call => call.Invocation.Node).OfType<string>().Distinct().Count();
}
