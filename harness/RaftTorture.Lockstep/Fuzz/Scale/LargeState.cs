using static RaftTorture.Lockstep.SetupFailedException;

namespace RaftTorture.Lockstep.Fuzz;

/// <summary>The activities in which a lagging follower or a new member receives many megabytes, and then restarts.</summary>
internal static class LargeState
{
    public const int Mib = 1 << 20;

    /// <summary>The values of one step. A leader may put them all into one message, which should stay below common limits.</summary>
    private const int BatchBytes = 500_000;

    /// <summary>The final checks read about this many of the keys. A digest covers the others.</summary>
    private const int KeysToRead = 6;

    /// <param name="isSnapshot">Whether the other nodes compact their logs first.</param>
    public static void CatchUp(EpisodeRun run, bool isSnapshot)
    {
        var (leader, behind) = (run.Leader, run.Second);
        var lag = LeaveBehind(run, run.Start.StateBytes, isSnapshot);
        var (isDone, move) = LogActivities.CatchingUp(run, leader, behind, lag);
        Receive(run, behind, $"{leader} brings {behind} up to date{(isSnapshot ? " with a snapshot" : "")}", isDone, move);
        if (!isSnapshot && !run.IsDisturbed && lag.IsSnapshot)
            run.GiveUp($"a log that keeps {lag.Count} entries, but {leader} sent a snapshot: raise the snapshot threshold");
        Restart(run, behind);
    }

    /// <inheritdoc cref="CatchUp"/>
    public static void Join(EpisodeRun run, bool isSnapshot)
    {
        var (c, member) = (run.Conductor, run.Third);
        var entries = isSnapshot ? LogActivities.LearnSnapshotEntries(run) : 0;
        var addition = run.Members.Require(member);
        run.Members.Reach(addition, Stage.Empty);
        var leader = run.Members.AwaitWrite();
        Fill(run, leader, member, run.Start.StateBytes);
        if (isSnapshot)
            Compact(c, leader, member, entries);

        // Membership changes have worked with a small state, so one that now fails is a finding.
        (c.WasDisturbed, run.Members.MustSucceed) = (true, true);
        var hasCaughtUp = run.Members.WatchCatchUp(addition, run.Members.AwaitWrite());
        Receive(run, member, $"{member} is joining the cluster", hasCaughtUp, until =>
        {
            run.Members.Reach(addition, Stage.Adding);
            run.Members.RequestUntil(addition, until);
        });
        run.Members.Restore();
        Restart(run, member);
    }

    /// <summary>Writes a state of this size while the second node is cut off.</summary>
    /// <inheritdoc cref="CatchUp" path="/param"/>
    public static Lag LeaveBehind(EpisodeRun run, long bytes, bool isSnapshot)
    {
        var (c, leader, behind, _) = run;
        var entries = isSnapshot ? LogActivities.LearnSnapshotEntries(run) : 0;
        CatchUpCost.Learn(c, leader);
        var (count, valueBytes) = Fill(run, leader, behind, bytes);
        if (isSnapshot)
            Compact(c, leader, behind, entries);
        Voters.Refresh(c);
        if (behind.Membership == Membership.Removed)
            run.GiveUp($"a follower that stays a member while it is cut off, but the cluster removed {behind}");
        return Lag.Begin(c, leader, c.Others(leader, behind), behind, count, valueBytes);
    }

    public static string Format(long bytes) => bytes < Mib ? $"{bytes / 1000} kB" : $"{(double)bytes / Mib:0.#} MiB";

    /// <summary>Writes new keys with large values. Their size is halved whenever the leader refuses them.</summary>
    /// <returns>The number of keys, and the size of the smallest values.</returns>
    private static (int Count, int ValueBytes) Fill(EpisodeRun run, Member leader, Member absent, long bytes)
    {
        var (c, followers) = (run.Conductor, run.Conductor.Others(leader, absent));
        var (size, written, keys) = (c.Clients.ValueBytes(LogActivities.LargeValueBytes), 0L, new List<string>());
        var (maxBatch, refusal) = (Math.Min(25, c.Abilities.MaxOpenRequests), (Request?)null);
        c.Chains.Extend(leader, followers, Chains.Count);
        while (written < bytes)
        {
            if (size < Clients.LargeBytes)
            {
                run.GiveUp(refusal is null ? $"values of {Clients.LargeBytes:N0} bytes"
                    : $"room for {Format(bytes)}, but {leader} refused writes after {Format(written)}{Clients.ErrorOf(refusal)}");
            }

            c.Awaited = $"{leader} to commit {Format(bytes)}";
            var count = (int)Math.Min(Math.Min(BatchBytes / size, maxBatch), 1 + ((bytes - written - 1) / size));
            var sentNs = leader.TickedNs;
            var writes = c.Clients.SendAll(leader, [.. Enumerable.Range(0, count).Select(_ => NewWrite(c, size))]);
            var areAnswered = c.Drive(leader, followers, () => !writes.Any(write => write.IsOpen));
            c.Network.Lose([leader], [absent]);
            var committed = Array.FindAll(writes, write => write.IsOk);
            keys.AddRange(committed.Select(write => write.Operation.Key));
            written += (long)committed.Length * size;
            if (committed is [])
            {
                // An error that comes at once is a refusal. A timeout is not, so the final checks must see whether the cluster is stuck.
                var isRefused = areAnswered && leader.Leads && leader.TickedNs - sentNs <= c.Profile.ElectionNs / 2;
                refusal = writes[0];
                Require(isRefused, $"{leader} did not commit writes of {size:N0} bytes after {Format(written)}{Clients.ErrorOf(refusal)}");
                size /= 2;
            }
            else if (committed.Length < count)
            {
                maxBatch = committed.Length; // A leader may take only a few writes at a time.
            }
        }

        c.Clients.Keys.AddRange(keys.Chunk(1 + (keys.Count / KeysToRead)).Select(chunk => chunk[^1]));
        c.AddToTimeline($"{leader} commits {Format(written)} in {keys.Count} keys with {Member.Names(followers)}.");
        return (keys.Count, size);
    }

    private static Operation NewWrite(Conductor c, int bytes) =>
        new(Functions.Write, c.Clients.NewKey(isReadBack: false), c.Clients.NewValue(bytes));

    /// <summary>Makes all nodes but one compact their logs, so that any leader has to send it a snapshot.</summary>
    /// <param name="entries">How many missed writes make a node need a snapshot.</param>
    private static void Compact(Conductor c, Member leader, Member absent, int entries)
    {
        var (followers, count) = (c.Others(leader, absent), entries);
        c.Chains.Extend(leader, followers, entries);

        // A leader that takes snapshots by itself should have just taken one, because the next one may repair a stuck follower.
        for (var last = leader.Snapshot; !c.Abilities.CanSnapshot && last is not null && leader.Snapshot == last && count < 2 * entries;)
        {
            c.Chains.Extend(leader, followers, Chains.Count);
            count += Chains.Count;
        }

        c.Network.Lose([leader], [absent]);
        c.AddToTimeline($"{leader} commits {count} small writes.");
        foreach (var node in followers.Prepend(leader))
            LogActivities.TryCompact(c, node, c.Others(node, absent));

        // A follower that restarts for its compaction leaves the leader without a majority.
        if (!leader.Leads)
            c.Elect(leader, followers);
        c.Chains.Extend(leader, followers, Chains.Count);
    }

    private static void Receive(EpisodeRun run, Member node, string beginning, Func<bool> isDone, Action<Func<bool>> move)
    {
        var c = run.Conductor;
        var traffic = new TransferWasteCheck(c, node, run.Start.StateBytes);
        run.RunActivity(node, run.CurrentLeader ?? run.Leader, beginning, isDone, until =>
        {
            // The action has a time limit of its own, which may be shorter than the liveness limit.
            do
            {
                move(IsOver);
            }
            while (!run.IsDisturbed && traffic.IsRepeating && !IsOver());

            bool IsOver()
            {
                if (!run.IsDisturbed)
                    traffic.RequireProgress();
                return until();
            }
        });
        if (!run.IsDisturbed)
            traffic.End();
        run.Summary = $"{node} received {Format(traffic.ReceivedBytes)} for a state of {Format(run.Start.StateBytes)}";
    }

    private static void Restart(EpisodeRun run, Member node)
    {
        if (run.Start.WorstCrash != CrashLimit.None)
            run.Restart(node, PowerTail.Metadata);
    }
}
