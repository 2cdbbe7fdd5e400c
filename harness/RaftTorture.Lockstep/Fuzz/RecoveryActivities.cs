namespace RaftTorture.Lockstep.Fuzz;

/// <summary>The activities in which a node starts.</summary>
internal static class RecoveryActivities
{
    /// <summary>Starts a node for the first time, while the cluster is bootstrapped. The other nodes start normally.</summary>
    public static void FirstStart(EpisodeRun run)
    {
        var node = run.Conductor.All[^1];
        run.RunNodeStart(node, run.Leader, $"{node} starts for the first time", _ => { });
    }

    /// <summary>Runs a new cluster through its first election. The steps are those of the node that has started last.</summary>
    public static void Form(EpisodeRun run)
    {
        var (c, node) = (run.Conductor, run.Conductor.All[^1]);
        c.Processes.Start(node, new StartWatch(DiskHold.None, () => true));
        var hasWaited = false;
        run.RunActivity(node, run.Leader, $"{node} has started for the first time, and the cluster forms", () => hasWaited, until =>
        {
            c.Elapse(c.All, 2 * SystemProfile.LongestTimeout, until);
            hasWaited = true;
        });
    }

    /// <summary>
    /// A follower crashes before the fsync of an entry that only it and the leader have. It restarts, and acknowledges it.
    /// </summary>
    /// <remarks>After a fault the leader is cut off, so the entry is lost if the follower no longer has it.</remarks>
    /// <param name="tail">What the power cut leaves of the entry; null for a kill, after which the node reads it from the cache.</param>
    public static void Recover(EpisodeRun run, PowerTail? tail)
    {
        var (c, leader, node, _) = run;
        var followers = run.FollowersWithNode(leader);
        if (c.Processes.WorstCrash == CrashLimit.None)
        {
            c.Commit(leader, followers);
            c.Network.Lose([leader], c.Others([leader, .. followers]));
            run.Steps.Add(new(StepId.End));
            FuzzFault.CutOff(run, leader);
            return;
        }

        c.Disks.StallFsyncs(node);
        var write = c.Write(leader, bytes: Clients.TearingBytes)[0];
        var key = write.Operation.Key;
        run.LargeKeys.Add(key);
        c.Elapse([leader, .. followers], elections: 0.3, () => !write.IsOpen || c.Cluster.Nodes.HeldDiskCall(node.Name) is not null);
        var flush = c.Cluster.Nodes.HeldDiskCall(node.Name) is { } call ? $" {node} is about to call {call}." : "";
        c.AddToTimeline($"{leader} receives a write to {key}, and can reach only {Member.Names(followers)}.{flush}");
        if (!c.Processes.Stop(node, tail).IsTorn && tail is not null && c.Processes is { WorstCrash: CrashLimit.Any, CutsPower: true })
            c.Checks.Waive(Waivers.DiskFaultMissed, "a torn write needs an entry with two unsynced pages");

        run.RunNodeStart(node, leader, $"{node} restarts", Resend);
        if (!write.IsOk && !run.IsInterrupted)
            c.Checks.Waive(Waivers.DiskFaultMissed, "the write that waited for the restart of a node was not acknowledged");
        if (!write.IsOk || !run.IsDisturbed)
            return;
        c.AddToTimeline($"{leader} resends what {node} has not confirmed, and then acknowledges the write of {key}.");
        FuzzFault.CutOff(run, leader);

        void Resend(Func<bool> until) => c.Drive(leader, followers, () => until() || !write.IsOpen);
    }
}
