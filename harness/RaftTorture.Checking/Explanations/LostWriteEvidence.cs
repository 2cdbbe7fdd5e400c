namespace RaftTorture.Checking.Explanations;

/// <summary>
/// Distinguishes a lost write from a stale read. A lagging node, or one that replays its log after a restart, may miss a write any number
/// of times. A write therefore counts as lost only if the history ends without it, and a single such node cannot explain that.
/// </summary>
internal static class LostWriteEvidence
{
    /// <summary>
    /// If this many nodes miss a write, it is lost in a cluster of any size. A run's final reads query no more nodes than this.
    /// </summary>
    private const int EnoughNodes = 3;

    /// <param name="culprit">The first operation that missed the write.</param>
    /// <param name="reads">
    /// Reads that saw the write. Those before the culprit show which nodes had it. A cas does not, because it may have been forwarded to
    /// the leader.
    /// </param>
    /// <param name="others">Other operations that missed the write. No operation saw it after the culprit.</param>
    /// <param name="isReplaced">Whether a later write overwrote it. The history then cannot show whether it would have reappeared.</param>
    /// <returns>
    /// The operation that confirms the loss. If a majority of nodes missed the write, it is one that missed it on another node. Otherwise
    /// it is an earlier read that saw the write on the culprit's node, which shows that this node regressed. If the history names at most
    /// one node, it is any other operation that missed the write. Null if the write may still exist.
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
