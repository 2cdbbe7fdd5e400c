using static RaftTorture.Lockstep.SystemProfile;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>The disk faults whose damage shows only at a later start. Each returns whether it took effect.</summary>
/// <remarks>They spare a node that is being removed, because such a node need not restart.</remarks>
internal static class DiskFaults
{
    /// <summary>Tears a write, and crashes the node again later. A node that merely skips a torn record loses what follows it.</summary>
    public static bool Tear(EpisodeRun run, PowerTail tail)
    {
        if (run.Conductor.Processes.WorstCrash == CrashLimit.None)
            return CommitAndCutOff(run);
        if (run.Node.IsLeaving || !(run.Restart(run.Node, tail).IsTorn || run.Conductor.Processes.WorstCrash < CrashLimit.Any))
            return false;
        CutPowerAndCutOff(run, PowerTail.Lost, CommitAfterRestart(run));
        return true;
    }

    /// <summary>
    /// Kills and restarts a node, which then reads unsynced data. Then cuts its power before a later fsync can persist that data.
    /// </summary>
    public static bool KillAndCutPower(EpisodeRun run)
    {
        var (c, node) = (run.Conductor, run.Node);
        if (node.IsLeaving)
            return false;
        run.Restart(node, tail: null);
        if (run.CurrentLeader is { } leader)
        {
            c.Drive(leader, run.FollowersWithNode(leader), () => false, elections: 0.5);
            c.AddToTimeline($"{leader} talks to {(leader == node ? "its followers" : node)} for half an election timeout.");
        }

        run.Restart(node, PowerTail.Lost);
        return true;
    }

    /// <summary>Fails a node's disk. The node may exit or refuse all work, but it must not lose anything that it acknowledges.</summary>
    public static bool Fail(EpisodeRun run, DiskFault fault)
    {
        var (c, node, nodes) = (run.Conductor, run.Node, run.Conductor.Cluster.Nodes);
        if (node.IsLeaving)
            return false;
        if (c.Processes.WorstCrash < CrashLimit.Any)
            return CommitAndCutOff(run);
        if (fault == DiskFault.IoError && nodes.HeldDiskCall(node.Name) is not { CanFail: true })
        {
            run.Restart(node, PowerTail.Metadata); // It may be in the middle of a start that is no longer awaited.
            return false;
        }

        c.Disks.Fail(node, fault);
        c.Step(() => nodes.HoldDisk(node.Name, DiskHold.None));
        c.Drive(node, [], () => c.Processes.HasExited(node), elections: 0.1);
        var hasHit = RecordIfHit();
        var other = CommitWithNode(run);
        hasHit = hasHit || RecordIfHit();
        if (fault != DiskFault.IoError)
        {
            c.Step(() => nodes.FailDisk(node.Name, DiskFault.None));
            c.AddToTimeline($"The disk of {node} works again.");
            other = CommitWithNode(run) ?? other;
        }

        // In a recovery activity, further writes would replicate the entry whose loss the activity is meant to expose.
        if (other is null && hasHit && !run.Activity.IsRecovery && !run.Members.IsOpen)
            c.Checks.Publish(new ClusterEvent.RestartingFailedNode(node, run.Reachable));

        // After a failed fsync the page cache has data that the disk lacks, and no program can tell. So only a power cut may follow that.
        if (fault != DiskFault.IoError && other is null)
        {
            run.Restart(node, tail: null);
            other = CommitAfterRestart(run);
        }

        CutPowerAndCutOff(run, PowerTail.Metadata, other);
        return hasHit;

        bool RecordIfHit()
        {
            if (nodes.FailedDiskCall(node.Name) is not { } call)
                return false;
            c.Disks.AddFailureToTimeline(node, call, fault);
            return true;
        }
    }

    /// <summary>Runs the actions that follow a disk fault without the fault, to show whether a failure needs it.</summary>
    private static bool CommitAndCutOff(EpisodeRun run)
    {
        var c = run.Conductor;
        c.Step(() => c.Cluster.Nodes.HoldDisk(run.Node.Name, DiskHold.None));
        CutPowerAndCutOff(run, PowerTail.Metadata, CommitWithNode(run));
        return true;
    }

    /// <summary>
    /// Cuts the node's power and isolates the other node that has the last writes, so they are lost if this node lacks them.
    /// </summary>
    /// <param name="other">Null if no write was acknowledged.</param>
    private static void CutPowerAndCutOff(EpisodeRun run, PowerTail tail, Member? other)
    {
        if (run.Conductor.Processes.WorstCrash != CrashLimit.None || run.Activity.IsFirstStart)
            run.Restart(run.Node, tail);
        if (other is not null)
            FuzzFault.CutOff(run, other);
    }

    /// <inheritdoc cref="CommitWithNode"/>
    private static Member? CommitAfterRestart(EpisodeRun run)
    {
        if (run.CurrentLeader is null && !run.Conductor.IsBootstrapping)
            run.Conductor.Elapse(run.Reachable, 2 * LongestTimeout, () => run.CurrentLeader is not null);
        return CommitWithNode(run);
    }

    /// <summary>Tries to commit writes with a majority that includes the node. The leader's messages to the other nodes are lost.</summary>
    /// <returns>Another node of that majority; null if the writes were not acknowledged.</returns>
    private static Member? CommitWithNode(EpisodeRun run)
    {
        var c = run.Conductor;
        if (c.Processes.HasExited(run.Node) || run.CurrentLeader is not { } leader
            || run.FollowersWithNode(leader) is not [var first, ..] followers)
            return null;
        var isCommitted = c.Chains.TryExtend(leader, followers, Chains.Count, elections: 0.5);
        c.Network.Lose([leader], c.Others([leader, .. followers]));
        var outcome = isCommitted ? "commits" : "does not commit";
        c.AddToTimeline($"{leader} reaches only {Member.Names(followers)}, and {outcome} {Chains.Count} writes.");
        return !isCommitted ? null : leader == run.Node ? first : leader;
    }
}
