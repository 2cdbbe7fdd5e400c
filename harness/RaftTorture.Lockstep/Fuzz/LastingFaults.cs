using static RaftTorture.Lockstep.Member;
using static RaftTorture.Lockstep.SystemProfile;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>The faults that last until a <c>heal</c> or the end of their episode, so that other faults can overlap with them.</summary>
internal static class LastingFaults
{
    public static FaultConfirmation Hold(EpisodeRun run, Member sender, Member receiver)
    {
        var hasHeld = run.Conductor.Links.Hold(sender, receiver);
        run.Conductor.AddToTimeline($"From now on all traffic from {sender} to {receiver} is held. Their connections stay open.");
        return hasHeld;
    }

    /// <param name="other">Null if there is no such node.</param>
    public static FaultConfirmation HoldBoth(EpisodeRun run, Member? other)
    {
        if (other is null)
            return () => false;
        var (c, node) = (run.Conductor, run.Node);
        var (there, back) = (c.Links.Hold(node, other), c.Links.Hold(other, node));
        c.AddToTimeline($"From now on all traffic between {node} and {other} is held. Their connections stay open.");
        return () => there() || back();
    }

    public static FaultConfirmation Silence(EpisodeRun run)
    {
        var (c, node, peer) = (run.Conductor, run.Node, run.Peer);
        var (there, back) = (c.Links.Silence(node, peer), c.Links.Silence(peer, node));
        c.AddToTimeline($"The connections between {node} and {peer} stay open, but deliver nothing. New connections work.");
        return () => there() || back();
    }

    /// <summary>Stalls the disk call that a node is about to make, or else all its future fsyncs.</summary>
    public static FaultConfirmation Hang(EpisodeRun run, Member node)
    {
        var c = run.Conductor;
        if (!c.Abilities.OwnsClocks)
            return () => false;
        var (before, call) = (node.StalledCalls, c.Disks.IsStalled(node) ? null : c.Cluster.Nodes.HeldDiskCall(node.Name));
        var isAtCall = call is { Kind: not DiskCallKind.AsyncFlush };
        c.Disks.StallFsyncs(node, isAtCall ? DiskHold.WaitingCalls : DiskHold.Flushes);
        if (call is not null && !isAtCall)
            c.Step(() => c.Cluster.Nodes.ReleaseDiskCall(node.Name)); // It only submits the write, which hangs in another call.
        c.AddToTimeline(isAtCall ? $"From now on {node} is stalled in {call}." : $"From now on every fsync of {node} is stalled.");
        return () => node.StalledCalls > before;
    }

    /// <summary>Stalls the disk call that the node is about to make, and lets all its timeouts pass.</summary>
    public static FaultConfirmation HangLong(EpisodeRun run)
    {
        var hasStalled = Hang(run, run.Node);
        run.Conductor.Disks.OutlastTimeouts(run.Node, run.Reachable, until: () => false);
        return hasStalled;
    }

    /// <summary>Isolates a node. Any other isolated node is reconnected first, and has had no time to catch up.</summary>
    public static FaultConfirmation Isolate(EpisodeRun run)
    {
        if (run.Conductor.All.Any(node => node.IsIsolated))
            Heal(run);
        run.Node.IsIsolated = true;
        run.Conductor.AddToTimeline($"{run.Node} is cut off until the next heal.");
        return () => true;
    }

    public static FaultConfirmation Heal(EpisodeRun run)
    {
        var wasHeld = run.Conductor.HealAll();
        if (wasHeld)
            run.Conductor.AddToTimeline("All faults are healed.");
        return () => wasHeld;
    }

    /// <summary>Keeps the remaining faults in effect through some writes and an election timeout, and then heals them.</summary>
    /// <exception cref="FindingException">A connected majority accepts no write.</exception>
    public static void End(EpisodeRun run)
    {
        var c = run.Conductor;
        if (c.Links.HasAny || c.All.Any(c.Disks.IsStalled))
        {
            if (run.LeaderWithout(run.Subject) is { } leader)
                c.Chains.TryExtend(leader, [.. run.Reachable.Except([leader])], Chains.Count, elections: 0.3);
            c.Elapse(run.Reachable, LongestTimeout);
            var faults = !c.Links.HasAny ? "disk stall lasts" : c.All.Any(c.Disks.IsStalled) ? "faults last" : "network fault lasts";
            c.AddToTimeline($"The {faults} while an election timeout passes for {Names(run.Reachable)}.");
        }

        if (c.Links.Ends is [_, _] ends && run is { Absent: null, Members.IsOpen: false })
        {
            // The event comes first, because the availability check may replace the leader, whose successor opens new connections.
            c.Checks.Publish(new ClusterEvent.HealingLinks());
            AvailabilityCheck.RequireBesideBlockedLink(c, ends);
        }

        Heal(run);
    }
}
