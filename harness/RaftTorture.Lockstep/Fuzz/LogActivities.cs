using static RaftTorture.Lockstep.SetupFailedException;
using static RaftTorture.Lockstep.SystemProfile;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>The activities in which a node catches up, or takes a snapshot.</summary>
internal static class LogActivities
{
    /// <summary>With values of this size, a snapshot of the chains is much smaller than the entries that it replaces.</summary>
    private const int ValueBytes = 200;

    /// <summary>More entries than most nodes retain after a snapshot when they are configured for a test.</summary>
    public const int SomeWrites = 60;

    /// <summary>Enough writes for a node that retains hardly any entries after a snapshot.</summary>
    private const int FewestWrites = 2 * Chains.Count;

    /// <summary>A state of this size takes several messages or reads. Each key is written three times, so that the log is larger.</summary>
    private const int LargeKeys = 10, WritesOfLargeKey = 3;

    /// <inheritdoc cref="LargeKeys"/>
    public const int LargeValueBytes = 60_000;

    public static void CatchUp(EpisodeRun run, int count)
    {
        var c = run.Conductor;
        var (leader, behind) = Separate(run);
        count = Math.Max(1, run.Start.Lag ?? count);
        c.Chains.Extend(leader, c.Others(leader, behind), count);
        c.Network.Lose([leader, behind], [leader, behind]);
        c.AddToTimeline(
            $"{leader} commits {count} writes with {Member.Names(c.Others(leader, behind))}. Its messages to {behind} are lost.");
        var (isDone, move) = CatchingUp(run, leader, behind);
        run.RunActivity(behind, leader, $"{leader} brings {behind} up to date", isDone, move);
    }

    /// <summary>Returns starting states whose conflicting entries end at the index of the snapshot, and past it.</summary>
    public static StartingState[] TailsAroundSnapshot(StartingState start, SystemProfile profile)
    {
        // The snapshot has the new leader's first entry, and the writes with their decoys.
        var batches = ((profile.SnapshotEntries ?? 0) + Chains.Count - 1) / Chains.Count;
        var entries = 1 + (batches * (Chains.Count + 1));
        var sized = profile.SnapshotEntries < SomeWrites ? start.With("entries", $"{profile.SnapshotEntries}") : start;
        return [sized.With("tail", $"{entries}"), sized.With("tail", $"{Math.Min(entries * 3 / 2, StartingState.MaxEntries)}")];
    }

    /// <param name="snapshots">How many snapshots the leader takes while the follower is isolated.</param>
    public static void InstallSnapshot(EpisodeRun run, int snapshots)
    {
        var c = run.Conductor;
        var count = LearnSnapshotEntries(run);
        var (leader, behind) = Separate(run);
        var lag = BuildLag(run, leader, behind, count, snapshots, run.Start.Lag);
        var (isDone, move) = CatchingUp(run, leader, behind, lag);
        run.RunActivity(behind, leader, $"{leader} brings {behind} up to date with a snapshot", isDone, move);

        // The bytes that the node has received show a snapshot only with the default sizes.
        if (!run.Start.HasDefaultData || run.IsInterrupted || lag.IsSnapshot)
            return;

        // A node that takes snapshots by itself needs more or fewer entries for the next one, depending on its last.
        c.Profiler.NoteSnapshotEntries(Math.Min(2 * count, Lag.ManyWrites));
        throw new SetupFailedException($"{count} writes caused no visible snapshot");
    }

    /// <summary>
    /// Installs a large snapshot. All other nodes compact their logs, so that a new leader would have to send a snapshot too.
    /// </summary>
    public static void InstallLargeSnapshot(EpisodeRun run)
    {
        var c = run.Conductor;
        RequirePrerequisite(c.Clients.ValueBytes(LargeValueBytes) == LargeValueBytes, $"values of {LargeValueBytes:N0} bytes");
        var count = LearnSnapshotEntries(run);
        var (leader, behind) = Separate(run);
        var rest = c.Others(leader, behind);
        while (run.LargeKeys.Count < LargeKeys)
        {
            run.LargeKeys.Add(c.CommitMany(leader, rest, WritesOfLargeKey, LargeValueBytes));
            c.Network.Lose([leader], [behind]);
        }

        c.AddToTimeline($"{leader} commits {LargeKeys} keys of {LargeValueBytes:N0} bytes with {Member.Names(rest)}.");
        BuildLag(run, leader, behind, count, snapshots: 1, run.Start.Lag);
        foreach (var node in rest)
            TryCompact(c, node, c.Others(node, behind));
        var lag = Lag.Begin(c, leader, rest, behind, LargeKeys * WritesOfLargeKey, LargeValueBytes);
        var (isDone, move) = CatchingUp(run, leader, behind, missedBytes: (long)lag.Count * LargeValueBytes);
        run.RunActivity(behind, leader, $"{leader} brings {behind} up to date with a snapshot", isDone, move);
        run.Observe(lag.IsSnapshot || !run.Start.HasDefaultData, $"{count} writes caused no visible snapshot");
    }

    /// <summary>Before an episode, lets a follower fall behind the leader's snapshot and catch up again.</summary>
    public static void InstallBefore(EpisodeRun run, Member node)
    {
        var (c, count) = (run.Conductor, LearnSnapshotEntries(run));
        FallBehindAndCatchUp(run, run.CurrentLeader ?? c.Stabilize(), node, count);
    }

    /// <summary>
    /// Makes a node take a snapshot. The restart at the end shows whether the snapshot and the rest of the log fit together.
    /// </summary>
    /// <param name="earlier">How many snapshots the node takes before.</param>
    public static void TakeSnapshot(EpisodeRun run, Member node, int earlier)
    {
        var (c, leader, second, _) = run;
        var count = Math.Max(1, run.Start.Lag ?? (c.Profile.SnapshotEntries is > 0 and < SomeWrites and var known ? known : SomeWrites));
        for (var taken = 0; taken <= earlier; taken++)
        {
            c.Chains.Extend(leader, c.Others(leader), count);
            c.Elapse(c.All, elections: 1, () => !(node.Applied < leader.Applied) || c.Profile.AppliedLags);
            c.AddToTimeline($"{leader} commits {count} writes.");
            Require(taken == earlier || TryCompact(c, node, c.Others(node)), $"{node} took no snapshot");
        }

        // A node that has just taken a snapshot by itself has nothing to put into another one.
        if (node.Snapshot >= node.Applied)
        {
            c.Chains.Extend(leader, c.Others(leader), Chains.Count);
            c.Elapse(c.All, elections: 1, () => node.Applied > node.Snapshot);
            c.AddToTimeline($"{leader} commits {Chains.Count} more writes.");
        }

        var (before, command) = (node.Snapshot, (Request?)null);
        run.RunActivity(node, node == leader ? second : leader, $"{node} takes a snapshot", IsDone, until =>
        {
            command = c.Clients.Operate(node, Commands.Snapshot, node);
            c.Elapse(c.All, c.Profile.ElectionsFor(Commands.Snapshot), until);
        }, countsMessages: false);
        if (run.HasRestartedNode || node.IsLeaving || run.Start.WorstCrash == CrashLimit.None)
            return;
        c.Elapse(c.All, LongestTimeout, () => !command!.IsOpen);
        run.Restart(node, PowerTail.Metadata);

        // The command may time out while the node goes on writing.
        bool IsDone() => CommandActions.PollSnapshot(node, command, before) || (command is { IsOpen: false } && node.Snapshot > before);
    }

    /// <summary>How many missed writes are known or guessed to make a node need a snapshot; 0 if the system sends no snapshots.</summary>
    public static int WritesPerSnapshot(Conductor c) => c.Profile.SnapshotEntries ?? (c.Abilities.CanSnapshot ? SomeWrites : Lag.FewWrites);

    /// <summary>Asks a node for a snapshot, or else gives it the time to take one by itself.</summary>
    /// <returns>False if it has refused.</returns>
    public static bool TryCompact(Conductor c, Member node, Member[] peers)
    {
        var before = node.Snapshot;
        var command = c.Abilities.CanSnapshot ? c.Clients.Operate(node, Commands.Snapshot, node) : null;
        c.Elapse(
            [node, .. peers], c.Profile.ElectionsFor(Commands.Snapshot),
            () => command is { IsOpen: false, IsOk: false } || CommandActions.PollSnapshot(node, command, before));
        var isTaken = command is { IsOk: true } && !CommandActions.HasNoSnapshots(c);
        c.AddToTimeline(isTaken ? $"{node} takes a snapshot." : $"{node} has time to take a snapshot.");
        c.CompactByRestart(node, peers);
        return command is null || isTaken;
    }

    /// <summary>Gives the leader entries that will conflict with those of its successor.</summary>
    public static void WriteConflict(EpisodeRun run)
    {
        if (run.Start.SharedEntries > 0)
            ShareUncommitted(run, run.Start.SharedEntries);
        var large = run.Start.TailBytes > 0 ? Math.Min(run.Start.Tail, Chains.Count) : 0;
        if (run.Start.Tail > large)
            run.Conductor.WriteAlone(run.Leader, run.Start.Tail - large);
        if (large > 0)
            run.LargeKeys.AddRange(run.Conductor.WriteAlone(run.Leader, large, run.Start.TailBytes).Select(write => write.Operation.Key));
    }

    /// <summary>Replicates entries to the next leader, and leaves them uncommitted.</summary>
    /// <remarks>
    /// A leader may send a batch only when the previous one is acknowledged. It is therefore elected again first, because the replies for
    /// entries of an earlier term commit nothing (section 5.4.2).
    /// </remarks>
    private static void ShareUncommitted(EpisodeRun run, int count)
    {
        const int valueBytes = 4000;
        var (c, leader, rival, _) = run;
        c.Clients.Abandon([.. Enumerable.Range(0, count).Select(_ => c.Clients.Write(leader, Clients.UnreadKey, valueBytes))]);
        c.Tick(leader);
        c.Network.Lose([leader], c.All);
        c.AddToTimeline($"{leader} receives {count} large writes, which reach no other node.");
        c.Elect(rival, c.Others(leader, rival));
        c.Network.Lose([rival], c.All);
        c.Elect(leader, c.Others(leader, rival));

        var (applied, received) = (leader.Applied, rival.CountFrom(leader));
        var isShared = c.Drive(leader, [rival], () => received() >= c.Clients.WireBytes(count, valueBytes));
        Require(isShared, $"{leader} did not replicate {count} old entries");
        c.Network.Lose([leader, rival], [leader, rival]);
        Require(leader.Applied == applied || !c.Profile.AppliedOnlyRises, $"{leader} committed the entries that were to stay uncommitted");
        c.AddToTimeline($"{leader} sends those entries to {rival}, whose last reply is lost.");
    }

    /// <summary>Chooses the node that falls behind. If the activity wants a conflict, that is the leader, and it is deposed.</summary>
    private static (Member Leader, Member Behind) Separate(EpisodeRun run)
    {
        var (c, leader, behind, _) = run;
        if (run.Activity.HasConflict)
        {
            WriteConflict(run);
            c.Elect(behind, c.Others(leader, behind));
            (leader, behind) = (behind, leader);
            TimeOutAlone(c, behind, run.Start.Ahead ?? 0);
        }
        else if (run.Start.Ahead is { } times)
        {
            behind = LeaderActivities.RaiseTerm(c, leader, behind, times);
        }

        for (var term = 0; term < run.Start.Terms; term++)
        {
            c.Commit(leader, c.Others(leader, behind));
            leader = c.Others(leader, behind)[0];
            c.Elect(leader, c.Others(leader, behind));
        }

        // The connections end only now, because a rival in these elections is recognized by its requests to all nodes.
        if (run.Start.Terms > 0)
            c.Network.Lose(c.All, [behind]);
        return (leader, behind);
    }

    private static void TimeOutAlone(Conductor c, Member node, int times)
    {
        if (times == 0)
            return;
        for (var time = 0; time < times; time++)
            c.TimeOut(node);
        c.Network.Lose([node], c.All);
        c.AddToTimeline($"{node} is isolated for several election timeouts, and its messages are lost.");
    }

    /// <returns>Whether the node has installed a snapshot.</returns>
    private static bool FallBehindAndCatchUp(EpisodeRun run, Member leader, Member node, int count)
    {
        var c = run.Conductor;
        var lag = BuildLag(run, leader, node, count, snapshots: 1);
        var (isDone, move) = CatchingUp(run, leader, node, lag);
        move(isDone);
        Require(isDone(), $"{node} did not catch up on {count} writes");
        var evidence = lag.FindEvidence();
        c.AddToTimeline(evidence is null ? $"{node} catches up." : $"{node} catches up from a snapshot: {evidence}.");
        return evidence is not null;
    }

    /// <summary>
    /// Leaves a follower behind the leader's snapshot. More chain writes follow the snapshot, to expose a follower that skips the first
    /// entry after it.
    /// </summary>
    /// <param name="after">How many writes follow the snapshot; null for one per chain.</param>
    private static Lag BuildLag(EpisodeRun run, Member leader, Member behind, int count, int snapshots, int? after = null)
    {
        var c = run.Conductor;
        var (rest, requested) = (c.Others(leader, behind), (long?)null);
        var replicated = rest.Select(node => node.CountFrom(leader)).ToArray();
        for (var taken = 0; taken < snapshots; taken++)
        {
            c.Chains.Extend(leader, rest, count, ValueBytes);
            c.AddToTimeline($"{leader} commits {count} writes with {Member.Names(rest)}.");
            var before = leader.Snapshot;
            requested = TryCompact(c, leader, rest) && c.Abilities.CanSnapshot && leader.Snapshot > before ? leader.Snapshot : null;
        }

        if (run.Episode.HasRestart)
            run.States.Record(leader);
        c.Chains.Extend(leader, rest, after ?? Chains.Count);
        var lag = Lag.Begin(c, leader, rest, behind, count * snapshots, ValueBytes);
        lag.ReplicatedBytes = replicated.Max(bytes => bytes());
        lag.RequestedSnapshot = after == 0 ? null : requested;
        c.AddToTimeline($"{leader} commits {after ?? Chains.Count} more writes. All its messages to {behind} so far are lost.");
        return lag;
    }

    /// <summary>Without an applied index, a node has caught up when the leader commits a write with a majority that needs it.</summary>
    /// <param name="missedBytes">The size of what the node has missed, if the lag does not say it.</param>
    public static (Func<bool> IsDone, Action<Func<bool>> Move) CatchingUp(
        EpisodeRun run, Member leader, Member behind, Lag? lag = null, long? missedBytes = null)
    {
        var (c, applied, write) = (run.Conductor, leader.Applied, (Request?)null);
        if (c.Profile.IsAppliedComparable)
        {
            var peersAfter = c.Profile.ApplyNs > 0 ? 0 : LongestTimeout;
            return (HasApplied, until => Drive(c.Others(leader), until, peersAfter));
        }

        return (() => write is { IsOk: true }, WriteWithIt);

        // A fault may have deposed the leader, which need never lead again.
        bool HasApplied()
        {
            if (!run.IsDisturbed)
                lag?.WatchProgress();
            return (leader.Leads || run.IsDisturbed) && behind.Applied >= applied;
        }

        void WriteWithIt(Func<bool> until)
        {
            (write, var sentAtNs) = (c.Clients.Write(leader, Clients.UnreadKey), leader.TickedNs);
            Drive([behind, .. c.Others(leader, behind).Take((c.Others().Length / 2) - 1)], RetryUntilDone, LongestTimeout);

            // A leader may refuse a write while another one is open.
            bool RetryUntilDone()
            {
                if (write is { IsOpen: false, IsOk: false } && leader.TickedNs > sentAtNs && leader.Leads)
                    (write, sentAtNs) = (c.Clients.Write(leader, Clients.UnreadKey), leader.TickedNs);
                return until();
            }
        }

        // A large snapshot may come in small chunks, one per heartbeat. The wait continues while more than heartbeats arrive,
        // but not after several copies of the state, because a leader may resend its snapshot forever.
        void Drive(Member[] peers, Func<bool> until, double peersAfter)
        {
            const int elections = 10, maxRounds = 30;
            var (startNs, wasDisturbed) = (leader.TickedNs, c.WasDisturbed);
            var stateBytes = c.Profile.SnapshotBytes > 0 ? missedBytes ?? lag?.ReplicatedBytes : null;
            var traffic = stateBytes is null ? null : new TransferWasteCheck(c, behind, stateBytes.Value);
            for (var round = 0; round < maxRounds && traffic is not { IsWasteful: true }; round++)
            {
                var received = behind.CountFrom(leader);
                if (c.Drive(leader, peers, until, elections, round == 0 ? peersAfter : 0))
                {
                    var ns = round > 0 && c.WasDisturbed == wasDisturbed ? leader.TickedNs - startNs : 0;
                    c.Profiler.NoteCatchUp(ns);
                    return;
                }

                if (received() < Clients.LargeBytes / 2 * elections * c.Profile.ElectionNs / c.Profile.HeartbeatNs)
                    return;
            }
        }
    }

    /// <summary>Tries more and more writes, and then a restart, until a node installs a snapshot. This runs once per sweep.</summary>
    public static int LearnSnapshotEntries(EpisodeRun run)
    {
        var (c, leader) = (run.Conductor, run.CurrentLeader ?? run.Leader);
        if (c.Profile.SnapshotEntries != 0)
            CatchUpCost.Learn(c, leader);
        int[] guesses = c.Abilities.CanSnapshot ? [FewestWrites, SomeWrites] : [];
        foreach (var count in c.Profile.SnapshotsNeedRestart ? [] : guesses.Concat([Lag.FewWrites, Lag.ManyWrites]))
            Try(count);
        if (c.Profile.SnapshotEntries is null)
        {
            c.Profiler.NoteSnapshotsNeedRestart();
            Try(Lag.FewWrites);
            c.Profiler.NoteSnapshotEntries(c.Profile.SnapshotEntries ?? 0);
        }

        RequirePrerequisite(c.Profile.SnapshotEntries > 0, Lag.NoSnapshots);

        // A conflicting tail may be meant to end at the snapshot index. Stored episodes with "tail" but no "entries" assume SomeWrites.
        return Math.Max(c.Profile.SnapshotEntries!.Value, run.Start.Entries ?? (run.Start.HasTail ? SomeWrites : 0));

        void Try(int count)
        {
            var received = c.Others(leader)[0].CountFrom(leader);
            if (c.Profile.SnapshotEntries is not null || !FallBehindAndCatchUp(run, leader, c.Others(leader)[0], count))
                return;
            c.Profiler.NoteSnapshotBytes(received());
            c.Profiler.NoteSnapshotEntries(count);
        }
    }
}
