using RaftTorture.Scenarios.Faults;

namespace RaftTorture.Scenarios.Nodes;

/// <summary>Checks that partitions cut the path that the nodes use. Probes show only that they cut the path of the probes.</summary>
internal static class PartitionVerdict
{
    public const string Name = "partitions";

    private const string Cause = "the nodes seem to talk by a path that is not cut, such as a proxy, a broker, a Unix socket or IPv6";

    /// <summary>A leader that was elected during a partition may be polled only this long after the heal.</summary>
    private const long PollLagNs = 2_000_000_000;

    /// <returns>An unknown verdict if the partitions have missed; otherwise null.</returns>
    public static Verdict? Check(
        IReadOnlyList<string> nodes, IReadOnlyList<Receipt> receipts, IReadOnlyList<StatusSpan> statuses,
        IReadOnlyList<HistoryEvent> history, NodeChecks checks)
    {
        var changes = receipts.Where(receipt => receipt.Kind == FaultKind.Partition).ToList();
        var cuts = changes.Zip(changes.Skip(1), (cut, next) => (Cut: cut, UntilNs: next.StartNs))
            .Where(each => each.Cut is { IsHeal: false, Confirmed: true }).ToList();

        // Followers need not talk to each other, so only a cut that touches every node is sure to touch the leader.
        var hasCutLeader = cuts.Exists(each => nodes.All(node => each.Cut.Links.Any(link => link.From == node || link.To == node)));
        if (hasCutLeader && changes[^1].StoppedPackets == 0)
            return new(Name, Validity.Unknown, $"no partition stopped a packet of the nodes: {Cause}");

        if (checks.Skipped.Contains(StatusVerdict.Majority))
            return null;
        var claims = statuses.Where(span => span.IsLeader).ToList();
        var misses =
            from each in cuts
            let leaders = claims.FindAll(span => span.LastNs >= each.Cut.StartNs && span.FirstNs <= each.UntilNs + PollLagNs)
            where leaders is [var only] && IsIsolated(only.Node, each.Cut)
            where StatusVerdict.HasWrite(leaders[0] with { FirstNs = each.Cut.EndNs, LastNs = each.UntilNs }, history)
            select $"{leaders[0].Node} acknowledged writes while it was cut off from all others: it commits alone, or {Cause}";
        return misses.FirstOrDefault() is { } miss ? new(Name, Validity.Unknown, miss) : null;

        bool IsIsolated(string node, Receipt cut) =>
            nodes.All(peer => peer == node || (cut.Links.Contains(new(node, peer)) && cut.Links.Contains(new(peer, node))));
    }
}
