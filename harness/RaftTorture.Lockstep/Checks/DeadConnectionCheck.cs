namespace RaftTorture.Lockstep;

/// <summary>Finds a follower that stops catching up because its connection delivers nothing, although new connections work.</summary>
/// <remarks>A NAT or a firewall that forgets a connection causes this. Only a timeout ends it, and Raft does not require one.</remarks>
internal sealed class DeadConnectionCheck(Conductor c) : IClusterCheck
{
    public static readonly CheckDefinition Definition = CheckDefinition.Optional(
        "dead-connection", "whether nodes replace a connection that has gone silent",
        "A follower stayed behind until its silent connection was closed") with
    {
        Create = c => new DeadConnectionCheck(c),
    };

    private string? _stuck;

    public void Observe(ClusterEvent clusterEvent)
    {
        if (clusterEvent is ClusterEvent.ScenarioStarted)
            _stuck = null;
        else if (clusterEvent is ClusterEvent.HealingLinks && c.Links.AreOnlySilent && c.Profile.IsAppliedComparable)
            _stuck ??= c.Checks.IsWanted(Definition) ? FindStuckFollower() : null;

        // A follower that stays behind after the heal too has another problem, and fails the catch-up before this event.
        else if (clusterEvent is ClusterEvent.CaughtUp && _stuck is { } message)
            c.Checks.Report(Definition, message);
    }

    private string? FindStuckFollower()
    {
        if (Leader()?.Applied is not { } index)
            return null;
        var (ends, waitedNs) = (c.Links.Ends, 0L);
        c.Links.AreKept = true;
        if (c.HealAll())
            c.AddToTimeline($"All faults are healed, except on the link between {Member.Names(ends)}.");
        for (; Behind() is not null && waitedNs < c.StallLimitNs; waitedNs += c.Profile.ElectionNs)
        {
            c.Links.FireTcpTimeouts();

            // A follower may learn of a commit only with the next entry.
            Request[] writes = Leader() is { } leader ? [c.Clients.Write(leader, Clients.UnreadKey)] : [];
            c.Elapse(c.All, elections: 1);
            c.Clients.Abandon(writes);
        }

        c.Links.AreKept = false;
        if (waitedNs > 0)
            c.AddToTimeline($"{waitedNs / 1e9:0.0} s pass for all nodes, while the leader gets writes.");
        return Behind() is not { } behind ? null
            : $"{behind} stayed at index {behind.Applied} of {index} for {waitedNs / 1e9:0} s while the connections between "
            + $"{Member.Names(ends)} were silent and new ones worked, and caught up only after they were closed. "
            + "A request timeout, TCP keepalive or TCP_USER_TIMEOUT would detect a dead connection";

        Member? Behind() => Array.Find(Voters.Among(c, ends), node => node.Applied < index);
    }

    private Member? Leader() => c.All.Where(node => node.IsPresent && node.Leads).MaxBy(node => node.Term);
}
