using static RaftTorture.Scenarios.Faults.FaultKind;

namespace RaftTorture.Scenarios.Faults.Paced;

/// <content>
/// Situations for the moment in which a node recovers: from an election, a pause, a crash, a gap in its log, or a request that failed.
/// Requests are waiting at it then, or the cluster depends on it, before anything else can repair what went wrong.
/// </content>
internal static partial class Situations
{
    private const long MillisecondNs = 1_000_000;

    /// <summary>
    /// A paused leader resumes and finds writes, and reads of a key that its successor has written. Every other time it is still cut off
    /// then. Otherwise it has uncommitted entries whose clients still wait, and the requests race with the successor's messages.
    /// </summary>
    private static IEnumerable<Move> WakeLeader(Scene scene)
    {
        var pause = new Fault.Pause([scene.Leader()]);
        var cut = scene.Has(Partition) ? scene.CutOff(pause.Nodes) : null;
        var hasTail = cut is not null && scene.TimesBegun % 2 == 0;
        if (hasTail)
            yield return cut!;
        scene.Load.Reserved = pause.Nodes;
        yield return pause;
        var pausedNs = scene.NowNs;
        if (cut is not null && !hasTail)
            yield return cut;
        yield return scene.AwaitSuccessor(pause.Nodes);
        var isReplaced = scene.WasServedWithout(pause.Nodes);
        yield return new Move.Wait(() => scene.Load.IsLatestKeyAfter(pausedNs), scene.ElectionNs);
        if (hasTail)
        {
            yield return scene.Undo(cut!);
            yield return scene.Rest(0.5);
        }

        yield return scene.Send(new(pause.Nodes, 6) { HasReads = true }, scene.ElectionNs);
        yield return new Move.Wait(() => false, 50 * MillisecondNs); // Until the requests have arrived.
        yield return scene.Undo(pause);
        scene.MarkBuilt(isReplaced);
        (scene.Load.Reserved, scene.Load.Probed) = ([], pause.Nodes);
        yield return scene.Rest(0.3);
    }

    /// <summary>
    /// On slow links, the leader's outgoing messages are dropped, and it still acknowledges the writes whose replies were under way. Its
    /// successor has those entries, but does not know that they are committed. It gets reads for them in the round trip before its own
    /// first commit (section 8).
    /// </summary>
    private static IEnumerable<Move> ProbeNewLeader(Scene scene)
    {
        const double maxDelayNs = 60.0 * MillisecondNs; // This spans several probes, but is too short to end a leader's lease.
        var (leader, delay) = (scene.Leader(), Math.Min(0.2, maxDelayNs / scene.ElectionNs));
        var others = scene.Up.Remove(leader);
        yield return scene.Delay(delay);
        (scene.Load.Burst, scene.Load.IsPaused) = (new([leader], int.MaxValue) { IsSustained = true }, true);
        yield return scene.Rest(3 * delay);
        scene.Load.Probed = others;
        yield return new Fault.Partition("one-way", PartitionShapes.Mute(scene.Plan.Nodes, leader));
        scene.Load.Burst = null;
        yield return scene.AwaitLeader(others, 4);
        yield return scene.Rest(4 * delay);
        scene.MarkBuilt(others.Any(scene.HasLed));
    }

    /// <summary>All nodes crash, perhaps soon after a snapshot. Reads arrive while they restore their state and apply their logs.</summary>
    private static IEnumerable<Move> ProbeBlackout(Scene scene)
    {
        if (scene.Has(Snapshot) && scene.OneIn(2))
        {
            yield return new Fault.TakeSnapshot(scene.Up);
            yield return scene.Rest(0.3);
        }

        scene.Load.Probed = scene.Up;
        yield return new Move.Call(Blackout(scene));
    }

    /// <summary>
    /// The leader needs a follower for every commit, and that follower's disk fails. It must acknowledge nothing that it could not write.
    /// It crashes, and makes a majority with the nodes that were away, so its disk has the only copy that counts.
    /// </summary>
    /// <remarks>
    /// No fsynced data is destroyed, because Raft does not tolerate that. With an even number of nodes it takes two followers.
    /// </remarks>
    private static IEnumerable<Move> LoseOnlyFollower(Scene scene)
    {
        var leader = scene.Leader();
        var away = scene.Others(scene.Spare, leader);
        var followers = scene.Others(scene.Quorum - away.Length, [leader, .. away]);
        yield return scene.CutOff(away); // Paused nodes would find the entries in their sockets.
        yield return scene.AwaitService();
        var hasCommitted = scene.WasServedWithout(away) && scene.LeaderAmong([leader]) is not null;
        if (scene.FailWrites(followers, DiskTrouble.Failing, DiskTrouble.Full) is { } failure)
        {
            yield return failure;
            scene.Load.Burst = new([leader], int.MaxValue);
            yield return scene.Rest(0.3);
            scene.Load.IsPaused = true; // Later entries would make the leader repair the gap.
            yield return scene.Undo(failure);
        }

        if (followers.Except(scene.Up).Any())
            yield break;
        var (crash, rest) = (scene.Crash(followers), scene.Up.RemoveRange([.. away, .. followers]));
        yield return crash;
        yield return scene.CutOff(rest);
        yield return scene.Undo(crash);
        (scene.Load.IsPaused, scene.Load.Probed) = (false, followers);
        yield return scene.AwaitService();
        scene.MarkBuilt(hasCommitted && scene.WasServedWithout(rest));
        yield return scene.Inspect();
    }

    /// <summary>A follower misses entries that the others compact. Its disk or link may fail while it catches up.</summary>
    private static IEnumerable<Move> CatchUpFollower(Scene scene)
    {
        var followers = scene.Others(1, scene.Leader());
        var failure = scene.Has(Partition) && scene.OneIn(3) ? scene.FailWrites(followers, DiskTrouble.Full, DiskTrouble.Failing) : null;

        // A node that was cut off or paused may depose the leader when it returns. One that restarts does not.
        var removal = failure is not null ? scene.CutOff(followers) : scene.CanCrash ? scene.Crash(followers) : scene.Remove(followers);
        yield return removal;
        yield return scene.AwaitService();
        yield return new Move.Call(CompactWithout(scene, followers[0]));
        if (failure is not null)
            yield return failure;
        var delay = failure is null && scene.Has(Packet) && scene.Has(Partition) && scene.OneIn(2)
            ? scene.Delay(0.2, link => link.To == followers[0])
            : null;
        if (delay is not null)
            yield return delay;
        scene.Load.Probed = followers;
        yield return scene.Undo(removal);
        if (delay is not null)
        {
            yield return scene.Rest(0.2 * scene.Below(4));
            yield return scene.CutOff(followers);
        }

        if ((failure ?? delay) is not null)
        {
            yield return scene.Rest(failure is null ? 0.3 : 1.5);
            yield return scene.HealAll();
        }

        yield return new Move.Call(DependOn(scene, followers[0]));
    }

    /// <summary>A deposed leader has uncommitted entries, and the others compact their logs beyond them (section 7).</summary>
    private static IEnumerable<Move> CompactTail(Scene scene)
    {
        var old = scene.Leader();
        var cut = scene.CutOff(old);
        yield return cut;
        scene.Load.Burst = new([old], int.MaxValue);
        yield return scene.AwaitSuccessor(old);
        if (!scene.WasServedWithout(old))
            yield break;
        yield return new Move.Call(CompactWithout(scene, old));
        yield return scene.Undo(cut);
        scene.MarkBuilt();
        yield return new Move.Call(DependOn(scene, old));
    }

    /// <summary>The node returns from a long absence. The cluster then depends on it, or loses its leader.</summary>
    private static IEnumerable<Move> EndAbsenceWithProbes(Scene scene)
    {
        var absence = scene.Absence!;
        scene.Load.Probed = absence.Holds;
        if (scene.OneIn(2))
        {
            yield return new Move.Call(EndAbsence(scene));
            yield break;
        }

        scene.Absence = null;
        yield return scene.Undo(absence);
        scene.MarkBuilt();
        yield return new Move.Call(DependOn(scene, absence.Holds[0]));
    }

    /// <summary>
    /// Writes enough for a snapshot, as far as that is possible in a short time, and requests one if the system supports it.
    /// </summary>
    private static IEnumerable<Move> CompactWithout(Scene scene, string absent)
    {
        // Systems keep some entries before a snapshot, for followers that are only a little behind.
        var others = scene.Up.Remove(absent);
        var count = (int)Math.Min(scene.Plan.SnapshotThreshold * (scene.Has(Snapshot) ? 0.3 : 1.2), 6 * scene.Plan.RateHz);
        ImmutableArray<string> writers = [scene.LeaderAmong(others) ?? others[0]];
        yield return scene.Send(new(writers, count) { IsSustained = true }, 2000 * MillisecondNs);
        yield return scene.Has(Snapshot) ? new Fault.TakeSnapshot(others) : scene.Rest(0.5);
    }

    /// <summary>
    /// Makes the leader depend on a node that has just returned for its quorum. It must be the leader that brought the node up to date,
    /// because another one would restart replication and hide that it is stuck. The node may then crash with what it has installed, and is
    /// finally read as the leader.
    /// </summary>
    private static IEnumerable<Move> DependOn(Scene scene, string node)
    {
        scene.Load.Probed = [node];
        yield return scene.AwaitCatchUp(node);
        scene.Load.Probed = [];
        if (scene.Up.Contains(node) && scene.Spare > 0 && scene.LeaderAmong(scene.Up.Remove(node)) is { } leader)
        {
            var away = scene.Others(scene.Spare, leader, node);
            yield return scene.Has(Partition) ? scene.CutOff(away) : scene.Stop(away);
            yield return scene.AwaitService();
            scene.MarkBuilt(scene.WasServedWithout(away) && scene.LeaderAmong([leader]) is not null);
        }

        if (scene.CanCrash && scene.Up.Contains(node) && scene.OneIn(2))
            yield return scene.Crash(node);
        yield return scene.Inspect(node);
    }

    /// <summary>
    /// The leader is asked to transfer its leadership to an unavailable node. It must abort the transfer and accept writes again (thesis
    /// 3.10), while that node stays away.
    /// </summary>
    private static IEnumerable<Move> FailTransfer(Scene scene)
    {
        var leader = scene.Leader();
        var target = scene.Others(1, leader)[0];

        // Without load the target stays up to date, and the transfer fails at a later step.
        if (scene.OneIn(2))
        {
            scene.Load.IsPaused = true;
            yield return scene.Rest(0.1);
        }

        yield return scene.Has(Partition) ? scene.CutOff(target) : scene.Stop(target);
        yield return new Fault.Transfer(target);
        scene.Load.IsPaused = false;
        yield return scene.AwaitService();
        scene.MarkBuilt(scene.WasServedWithout(target));
    }

    /// <summary>
    /// The leader cannot write a snapshot. It must accept writes afterwards, and keep the entries that the snapshot would have replaced.
    /// The load is paused meanwhile, because a write to the log would otherwise fail first.
    /// </summary>
    private static IEnumerable<Move> FailSnapshot(Scene scene)
    {
        var leader = scene.Leader();
        if (scene.FailWrites([leader], DiskTrouble.Full, DiskTrouble.Failing) is not { } failure)
            yield break;
        scene.Load.IsPaused = true;
        yield return scene.Rest(0.1);
        yield return failure;
        yield return new Fault.TakeSnapshot([leader]);
        yield return scene.HealAll();
        scene.MarkBuilt();
        yield return scene.AwaitService();
        if (scene.CanCrash && scene.Up.Contains(leader))
            yield return scene.Crash(leader);
        yield return scene.Inspect(leader);
    }
}
