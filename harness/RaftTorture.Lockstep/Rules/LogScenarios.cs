using static RaftTorture.Lockstep.Clients;
using static RaftTorture.Lockstep.SetupFailedException;

namespace RaftTorture.Lockstep;

/// <summary>The scenarios of replication and commitment.</summary>
internal static class LogScenarios
{
    /// <summary>More entries than most systems put into one AppendEntries.</summary>
    private const int ManyEntries = 270;

    /// <summary>The number of uncommitted writes that a delayed reply acknowledges.</summary>
    private const int LateEntries = 8;

    /// <summary>
    /// A new leader's first AppendEntries has a prevLogIndex that points into the conflicting entries of a deposed leader.
    /// </summary>
    public static void PreviousEntry(RuleRun trial)
    {
        var (c, old, second, third) = trial;
        var bytes = trial.Extra == ExtraVariant.LargeEntries ? 60 * LargeBytes : 0;
        WriteConflict(trial, old, 8, bytes);
        c.Elect(second, third);
        if (bytes > 0)
            c.CommitMany(second, [third], 8, bytes);
        c.Commit(second, [third], 2);
        c.Network.Lose([second, old], [second, old]);
        c.Elect(third, second);
        c.Network.Lose([old], c.All);
        trial.BeginTest();
        trial.Control(c.CommitWithRepair(third, old), $"{third}, elected with other entries in their place, commits with {old} alone");
    }

    /// <summary>
    /// A delayed AppendEntries arrives after newer ones, whose entries were committed with this follower's acknowledgement.
    /// </summary>
    /// <remarks>
    /// A follower may close an old connection when it accepts a new one. The second variant therefore delays a connection that the follower
    /// has not seen yet.
    /// </remarks>
    public static void LateRequest(RuleRun trial)
    {
        var (c, leader, follower, third) = trial;
        var bytes = c.Clients.MarkedBytes;
        RequirePrerequisite(
            c.Clients.CanMarkEntries, $"values of {bytes} bytes, to distinguish AppendEntries with an entry from other messages");
        var key = c.Write(leader, bytes: bytes)[0].Operation.Key;
        if (trial.Variant(false, true))
            c.Network.Lose([leader], [follower]);
        c.Drive(leader, [follower], () => c.Network.Waiting([leader], [follower]).Any(HasEntry), elections: 0.5);
        var late = c.Network.ParkAndCut(leader, follower).FirstOrDefault(HasEntry);
        Require(late is not null, $"{leader} sent no request with {key} that could be delayed");
        c.AddToTimeline($"{leader} receives a write of {key}. Its request to {follower} is delayed, and it makes a new connection.");

        // A leader that hears nobody may step down before it has reconnected. The third node lacks only the later entries then.
        var received = follower.CountFrom(leader);
        if (c.Profile.StepDownNs is not null && trial.Attempt % 2 == 0)
            c.Drive(leader, [follower, third], () => received() >= c.Clients.WireBytes(1, bytes), ElectionActions.RedialElections);
        CommitOnSecondConnection(c, leader, follower);
        ReleaseLate(trial, late!, "request");

        bool HasEntry(Burst burst) => burst.Bytes >= c.Clients.WireBytes(1, bytes);
    }

    /// <summary>
    /// A deposed leader receives a commit index that points into its conflicting entries, in a heartbeat or in an AppendEntries that ends
    /// before them.
    /// </summary>
    public static void FollowerCommit(RuleRun trial)
    {
        var (c, old, successor, voter) = trial;
        var (common, connection, leaders) = trial.Variant((8, 0, 1), (8, 1, 1), (ManyEntries, 0, 1), (ManyEntries, 0, 2));
        c.CommitMany(old, [successor, voter], common, common == ManyEntries ? LargeBytes : 0);
        c.Commit(old, [successor, voter]);
        c.EqualizeLogs(old);
        c.AddToTimeline($"All logs have these {common + 1} entries.");
        var (shared, bytes) = (c.All.Max(node => node.Applied), 4 * c.Clients.MarkedBytes);
        WriteConflict(trial, old, 8);

        // The second approach has no restart, because some nodes report no status after one until they have caught up.
        var isSecondApproach = trial.Attempt % 2 == 1;
        if (leaders > 1 && !isSecondApproach && c.Abilities.WhyNoRestart is null)
            trial.Restart(old); // It forgets its commit index, so a leader may back up by more entries than fit in one request.
        c.Elect(successor, voter);
        c.CommitMany(successor, [voter], 1, bytes);
        c.Commit(successor, [voter]);
        c.Network.Lose([successor, old], [successor, old]);

        // A request with the new entries would replace the conflict first. That of yet another leader does not match, so it backs up.
        if (leaders > 1 || isSecondApproach || HasEntries(c.AwaitOneConnection(old, successor, connection)))
        {
            c.Network.Lose([successor, old], [successor, old]);
            c.Elect(voter, successor);
            (successor, voter) = (voter, successor);
            c.Commit(successor, [voter]);
            c.Network.Lose([successor, old], [successor, old]);
        }

        trial.BeginTest();
        var largest = old.LargestFrom(successor);
        var follows = c.DeliverOnOneConnection(old, successor, connection, stopsAtOnce: true);
        c.AddToTimeline($"{old} hears from {successor}, whose commit index lies within the entries that only {old} has.");

        // Wrongly committed entries show only if the node applies them before the next request replaces them.
        var (received, seen, applied) = (old.CountFrom(successor), -1L, successor.Applied);
        LetApply();
        var isAppliedExact = c.Profile is { IsAppliedComparable: true, AppliedOnlyRises: true, AppliedLags: false, SlowStatusNs: 0 };
        var hasNewEntries = isAppliedExact ? old.Applied > shared : IsEntry(largest());
        if (follows && hasNewEntries && isSecondApproach)
        {
            trial.RuleOut("a leader that is heard before its entries arrive, but this one's first request was large enough to have them");
        }
        else
        {
            trial.Observe(
                follows && !hasNewEntries,
                $"it then heard from {successor}, which had committed other entries at those indexes, before it received any of them");
        }

        c.Drive(successor, [old], HasCaughtUp, elections: applied is null ? 1 : SystemProfile.LongestTimeout);
        trial.Control(c.CommitWithRepair(successor, old), $"{successor} replaces those entries, and commits with {old} alone");

        bool IsEntry(int size) => c.Clients.ValueBytes(bytes) == bytes && size >= c.Clients.WireBytes(1, bytes);

        bool HasEntries(Burst[] bursts) => IsEntry(bursts.FirstOrDefault(burst => burst.HasMessage)?.Bytes ?? 0);

        void LetApply()
        {
            if (seen != received())
                c.Tick(old, Math.Clamp(c.Profile.ApplyNs, SystemProfile.MsNs, Math.Max(SystemProfile.MsNs, c.Profile.ElectionNs / 2)));
            seen = received();
        }

        bool HasCaughtUp()
        {
            LetApply();
            return old.Applied >= applied;
        }
    }

    /// <summary>
    /// Entries from an old term reach a majority, and are then overwritten. If leaders append a no-op entry, this needs more old entries
    /// than fit into one message.
    /// </summary>
    public static void Figure8(RuleRun trial)
    {
        var (c, first, rival, voter) = trial;
        var (count, bytes) = trial.Variant(
            (110, LargeBytes), (ManyEntries, LargeBytes), (24, 60 * LargeBytes), (1, c.Clients.MarkedBytes),
            (2 * ManyEntries, LargeBytes));
        RequirePrerequisite(
            !c.Profile.ShowsRoleAfterCommit, "a status that shows a new leader before its first commit, so that it can be cut off in time");
        count = c.Profile.AppendsOneWriteAtATime ? 1 : count;
        c.WriteAlone(first, count, bytes);
        if (c.Profile.DropsEntriesWhenDeposed && c.Abilities.WhyNoRestart is null)
            trial.Restart(first); // It comes back as a follower, and so keeps them.
        c.Elect(rival, voter);
        c.WriteAlone(rival, 1);
        c.Elect(first, voter);

        trial.BeginTest();
        if (!trial.TakesDecisiveAction)
        {
            c.CommitWithRepair(first, voter);
            return;
        }

        var applied = first.Applied;
        var (earlierBytes, lastBytes) = ReplicateUntilApplied(c, first, voter, Math.Max(2 * bytes, count * bytes / 8));
        var entries = first.Applied == applied ? count : (int)Math.Min(count, (first.Applied - applied ?? 0) - 1);

        // The follower may have rejected a request. But if the last requests did not carry all entries, it had accepted the rest earlier.
        var allBytes = c.Clients.WireBytes(entries, bytes);
        var committed = first.Applied - applied;
        var hasRivalWon = c.TryElect(rival, [voter], 6);

        // If the rival cannot win, the second of two committed entries is the no-op, and the leader had appended only the first write.
        if (committed == 2 && count > 1 && !hasRivalWon)
            c.Profiler.NoteAppendsOneWriteAtATime();
        if (committed > 0 && earlierBytes + lastBytes < c.Clients.WireBytes(1, bytes))
            c.Profiler.NoteDropsEntriesWhenDeposed();
        if (lastBytes >= allBytes && committed > (c.Profile.AppendsOneWriteAtATime ? 1 : count))
        {
            trial.RuleOut("a leader that replicates old entries separately, but this one sends them all with its no-op entry");
        }
        else
        {
            trial.Observe(
                lastBytes < allBytes && earlierBytes + lastBytes >= allBytes,
                $"{first} replicated {(count == 1 ? "an old-term entry" : "old-term entries")} without a newer one, and applied nothing");
        }

        var isCommitted = first.Applied != applied;
        if (hasRivalWon)
        {
            c.AddToTimeline($"{rival}, whose last entry has a later term, is elected{c.ForTerm(rival)} by {voter}.");
            isCommitted |= c.TryCommit(rival, [voter]).IsOk;
        }

        trial.Control(isCommitted, $"an entry of the leader's own term is committed with {voter}");
    }

    /// <summary>
    /// An acknowledgement of overwritten entries reaches their leader in a later term. This needs five nodes, because two copies of three
    /// could not be overwritten.
    /// </summary>
    public static void OldReply(RuleRun trial)
    {
        var (c, leader, late, successor) = trial;
        var (fourth, fifth, committed) = (trial.Nodes[3], trial.Nodes[4], leader.Applied);
        var hasWrites = TryReplicateWrites(c, leader, late);
        var count = hasWrites ? LateEntries : ReplicateNoOps(c, leader, late, successor);
        for (var step = 0; step < 10; step++)
            c.Tick(late, SystemProfile.MsNs); // A node that writes asynchronously looks idle before it has replied.
        var reply = c.Network.Park(late, leader).LastOrDefault(burst => burst.HasMessage);
        Require(reply is not null, $"{late} did not acknowledge {count} entries");
        c.AddToTimeline($"{leader} has {count} entries that reach only {late}. Its reply is delayed.");
        c.Clients.AbandonAll();
        c.Network.Lose([leader], c.Others(leader, late));
        c.Elect(successor, fourth, fifth);
        c.Commit(successor, [leader, fourth, fifth]);
        var applied = successor.Applied;

        // The reply must cover the successor's no-op entry and write, and the same two entries of the next term.
        Require(hasWrites || (applied - committed is >= 2 and var added && added + 2 <= count),
            $"{leader} did not replicate {LateEntries} uncommitted writes, and its elections did not add enough no-op entries instead");

        // The old leader may have to reconnect, after a backoff that grows with each lost connection.
        c.Drive(successor, [leader, fourth, fifth], () => leader.Applied >= applied, hasWrites ? 1 : ElectionActions.RedialElections);
        c.Network.Lose([successor], c.All);
        c.Elect(leader, fourth, fifth);

        trial.BeginTest();
        var write = c.Write(leader)[0];
        if (!trial.TakesDecisiveAction)
            c.Network.LoseParked();
        var hasArrived = c.Network.Unpark().Contains(reply);
        c.Exchange(leader, [fourth], () => !write.IsOpen, rounds: 2 * LateEntries);
        c.AwaitApplier(leader);
        c.AddToTimeline($"The old reply arrives. A write of {write.Operation.Key} reaches only {fourth}. Response: {AnswerOf(write)}.");
        c.Clients.Abandon(write);

        // A leader that appends one write at a time may have committed only its no-op entry.
        var hasCommitted = write.IsOk || (!hasWrites && leader.Applied > successor.Applied);
        if (hasCommitted)
        {
            c.Network.Lose([leader], c.All);
            if (c.TryElect(successor, [late, fifth]))
                c.TryCommit(successor, [late, fifth]);
        }

        RequirePrerequisite(
            hasArrived || !trial.TakesDecisiveAction, "a late reply, but a leader closes its connection before the next term");
        trial.Observe(!hasCommitted, $"a reply for {count} replaced entries reached {leader} two terms later, and committed nothing");
        trial.Control(c.TryCommit(leader, [fourth, fifth]).IsOk, "two replies from the current term commit it");
    }

    /// <summary>
    /// Two nodes have an entry, and the fsync of one stalls or fails. That node loses power as soon as the entry is acknowledged, and the
    /// other one is isolated.
    /// </summary>
    public static void DurableEntry(RuleRun trial)
    {
        var (c, leader, follower, third) = trial;
        var isResent = trial.Extra is not null;
        var (victim, fails) = trial.Extra switch
        {
            null => trial.Variant((follower, false), (leader, false), (follower, true), (leader, true)),
            ExtraVariant.LongLeaderStall => (leader, false),
            _ => (follower, false),
        };
        var other = victim == leader ? follower : leader;
        if (isResent && !IsCommittedDuringStall(trial, victim))
            return;
        var mayFail = fails && trial.TakesDecisiveAction && c.Processes.CutsPower && c.Abilities.OwnsClocks;
        var isSeen = isResent || (mayFail ? WriteWhileFsyncFails(trial, victim) : WriteWhileFsyncStalls(trial, victim));

        c.Network.Lose([leader], [third]);
        trial.BeginTest();
        if (trial.TakesDecisiveAction)
            trial.Restart(victim, fails ? PowerTail.Metadata : PowerTail.Lost);
        c.Disks.ResumeFsyncs();
        c.Network.Lose([other], c.All);
        var (successor, voter) = c.TryElect(victim, [third]) ? (victim, third) : (third, victim);
        c.Elect(successor, voter);
        var commits = c.TryCommit(successor, [voter]).IsOk;
        if (trial.TakesDecisiveAction)
            PowerCutCheck.Require(c);

        // Surviving data proves nothing by itself, because an asynchronous fsync may have finished after the acknowledgement.
        RequirePrerequisite(
            isSeen || !trial.TakesDecisiveAction,
            $"an fsync that a write waits for, but none was seen on {victim}; an fsync through io_submit cannot be stalled");
        trial.Control(commits, $"the cluster continues without {other}, which had the only other copy");
    }

    /// <summary>Gives a leader entries that will conflict with those of its successor, unless this is the baseline.</summary>
    internal static void WriteConflict(RuleRun trial, Member leader, int count, int bytes = 0)
    {
        if (!trial.TakesDecisiveAction)
            return;
        var taken = trial.Conductor.WriteAlone(leader, count, bytes).Count(write => write.Completion is not Completion.Fail);
        trial.Observe(taken >= Math.Min(count, 4), $"{leader} accepted {taken} writes that reached no other node");
    }

    /// <summary>
    /// Isolates the leader and delivers its delayed burst. The follower is then elected by the node that lacks the last entries.
    /// </summary>
    internal static void ReleaseLate(RuleRun trial, Burst late, string what)
    {
        var (c, leader, follower, third) = trial;
        c.Network.Lose([leader], [follower, third]);
        trial.BeginTest();
        if (!trial.TakesDecisiveAction)
            c.Network.LoseParked();
        var bytes = late.Bytes;
        var hasArrived = c.Network.Unpark().Contains(late);
        RequirePrerequisite(
            hasArrived || !trial.TakesDecisiveAction, $"a late {what}, but a follower closes the old connection when there is a new one");
        c.AddToTimeline($"The delayed {what} {(hasArrived ? $"reaches {follower}" : "is lost")}, and {leader} is cut off.");
        trial.Observe(hasArrived, $"a {what} of {bytes} bytes reached {follower} after later entries that only it and {leader} had");
        c.Elect(follower, third);
        trial.Control(c.TryCommit(follower, [third]).IsOk, $"{follower} leads and commits without {leader}");
    }

    /// <summary>Commits two writes with a follower that still has its old connection to the leader open.</summary>
    private static void CommitOnSecondConnection(Conductor c, Member leader, Member follower)
    {
        var write = c.TryCommit(leader, [follower], 2);
        if (write.IsOk)
            return;
        if (leader.Leads)
        {
            c.Network.LoseParked();
            RequirePrerequisite(
                !c.TryCommit(leader, [follower]).IsOk, "a second connection, but a follower accepts one only after the first has closed");
        }

        throw new SetupFailedException($"{leader} did not commit a write with {follower} on a new connection{ErrorOf(write)}");
    }

    /// <summary>Sends writes that reach only one follower. Its reply to the last of them is not delivered.</summary>
    /// <returns>False if the leader has not sent them all.</returns>
    private static bool TryReplicateWrites(Conductor c, Member leader, Member follower)
    {
        var (received, bytes) = (follower.CountFrom(leader), c.Clients.MarkedBytes);
        var writes = c.Write(leader, LateEntries, bytes);
        for (var round = 0; round < 4 * LateEntries && leader.Leads; round++)
        {
            c.Network.Release(c.Network.Waiting([leader], [follower]));
            if (received() >= c.Clients.WireBytes(LateEntries, bytes))
                return true;
            c.Network.Release(c.Network.Waiting([follower], [leader])); // A request may hold only the first entries.
            if (c.Network.Waiting([leader], [follower]).Length == 0)
                c.Tick(leader);
        }

        c.Clients.Abandon(writes);
        return false;
    }

    /// <summary>
    /// Gives uncommitted entries to a leader that appends a write only after it has committed the previous one. It is elected again and
    /// again, and each no-op entry reaches only one follower. The reply to the last of them is not delivered.
    /// </summary>
    /// <returns>The number of elections.</returns>
    private static int ReplicateNoOps(Conductor c, Member leader, Member follower, Member voter)
    {
        const int elections = 4;
        for (var election = 0; election < elections; election++)
        {
            c.Exchange(leader, [follower]);
            c.StepDown(leader);
            Require(!leader.Leads, $"{follower} did not acknowledge {LateEntries} entries");
            c.Network.Lose([leader], [voter]);
            c.Elect(leader, follower, voter);
        }

        c.Network.Release(c.Network.Waiting([leader], [follower]));
        return elections;
    }

    /// <returns>Whether the write was seen to wait for the fsync.</returns>
    private static bool WriteWhileFsyncStalls(RuleRun trial, Member victim)
    {
        var (c, leader, follower, _) = trial;
        c.Disks.StallFsyncs(victim);
        var write = WriteUntilFsync(trial, victim, () => Hangs(c, victim));
        var hasWaited = Hangs(c, victim) && !write.IsOk;
        if (write.IsOk)
        {
            c.AddToTimeline(
                $"{leader} acknowledges {write.Operation.Key} with {follower} alone, although no fsync on {victim} has returned.");
        }
        else
        {
            c.Disks.ResumeFsyncs();
            write = c.Commit(leader, [follower]);
        }

        trial.Observe(hasWaited, $"no write was acknowledged while an fsync on {victim} was stalled");
        trial.Observe(write.IsOk, $"it lost power in the step after the acknowledgement of {write.Operation.Key}");
        return hasWaited;
    }

    private static bool Hangs(Conductor c, Member node) => c.Cluster.Nodes.HeldDiskCall(node.Name) is not null;

    /// <summary>
    /// Stalls an fsync until the leader has resent the entry. The victim has that entry in memory by then, and may take it for durable.
    /// In a long stall it may also give up waiting for its disk.
    /// </summary>
    /// <returns>Whether a client saw the write committed during the stall. Otherwise the stall has ended.</returns>
    private static bool IsCommittedDuringStall(RuleRun trial, Member victim)
    {
        var (c, leader, follower, _) = trial;
        var isLong = trial.Extra != ExtraVariant.ResentEntry;
        c.Disks.StallFsyncs(victim);
        var write = WriteUntilFsync(trial, victim, () => Hangs(c, victim));
        RequirePrerequisite(Hangs(c, victim) || write.IsOk, $"an fsync that a write waits for, but none was seen on {victim}");
        if (isLong && !write.IsOk)
            c.Disks.OutlastTimeouts(victim, [leader, follower], () => write.IsOk);

        // A leader resends after a timeout, or when it has lost its connection.
        if (write.IsOpen && c.Drive(leader, [], () => c.Network.Waiting([leader], [follower]).Length > 0, elections: 0.2))
            c.Network.Lose([leader], [follower]);
        c.Drive(leader, [follower], () => !write.IsOpen || !leader.Leads, ElectionActions.RedialElections, ElectionActions.RedialElections);
        c.AddToTimeline($"The fsync of {write.Operation.Key} on {victim} stalls while {leader} can reach only {follower}, and may "
            + $"resend that entry. Response: {AnswerOf(write)}.");
        trial.Observe(isSeen: true, $"an fsync on {victim} stalled while {leader} could resend the entry (response: {AnswerOf(write)})");
        c.Clients.Abandon(write);
        if (write.IsOk || (isLong && leader.Leads && IsRead()))
            return true;
        c.Disks.ResumeFsyncs();
        return false;

        // The write's own client may have timed out before the commit.
        bool IsRead()
        {
            var read = c.TryRead(leader, [follower], write.Operation.Key);
            c.AddToTimeline($"A client reads {write.Operation.Key} from {leader}. Response: {AnswerOf(read)}.");
            return read.Completion is Completion.Ok ok && ok.Value == write.Operation.Value;
        }
    }

    /// <summary>
    /// Writes while the victim's fsyncs fail. An acknowledgement is not yet a bug, because the node may have written the entry again.
    /// </summary>
    /// <returns>Whether an fsync was seen to fail or to stall.</returns>
    private static bool WriteWhileFsyncFails(RuleRun trial, Member victim)
    {
        var (c, leader, follower, _) = trial;
        Request write = null!;
        if (c.Disks.WhileFsyncsFail(victim, spared: 0, () => write = WriteUntilFsync(trial, victim, () => victim.HasDiskFailed))
            is not { } call)
        {
            c.Checks.Waive(Waivers.DiskFaultMissed, "no fsync of an entry in the data directory was seen, so none could fail");
            return WriteWhileFsyncStalls(trial, victim);
        }

        // It may refuse the entry at first, and then find it in its memory when the leader sends it again.
        c.Drive(leader, [follower], () => !write.IsOpen || c.Processes.HasExited(victim), elections: 0.5);
        c.AddToTimeline($"{leader} can reach only {follower}, and the client of {write.Operation.Key} gets: {AnswerOf(write)}.");
        trial.Observe(victim.HasDiskFailed, $"{call} failed at {victim}, the client got: {AnswerOf(write)}, and {victim} lost power");
        c.Clients.Abandon(write);
        if (!write.IsOk)
            c.Checks.Publish(new ClusterEvent.RestartingFailedNode(victim, c.All));
        return true;
    }

    private static Request WriteUntilFsync(RuleRun trial, Member victim, Func<bool> hasFsyncBegun)
    {
        var (c, leader, follower, _) = trial;
        var write = c.Write(leader)[0];
        c.Drive(leader, [follower], () => !write.IsOpen, elections: 0.2);
        for (var tick = 0; tick < c.Profile.Ticks(0.5) && write.IsOpen && !hasFsyncBegun(); tick++)
        {
            c.Tick(victim); // The node may fsync on a timer.
            c.Exchange(leader, [follower]);
        }

        if (write.IsOpen)
            c.AwaitApplier(leader);
        return write;
    }

    /// <summary>Delivers the leader's entries to the follower piece by piece, and stops as soon as the leader applies any.</summary>
    /// <returns>The bytes that the follower received before and after the last reply at which the leader applied nothing.</returns>
    private static (long Earlier, long Last) ReplicateUntilApplied(Conductor c, Member leader, Member follower, int pieceBytes)
    {
        var (applied, received, earlier, idleTicks) = (leader.Applied, follower.CountFrom(leader), 0L, 0);
        for (var round = 0; round < 600 && idleTicks < 8 && leader.Applied == applied; round++)
        {
            if (c.Network.Waiting([leader], [follower]) is [var next, ..])
            {
                if (c.Network.Release(next, pieceBytes) > 0 && c.Profile.ReactionNs > 0)
                    c.Tick(follower, c.Profile.ReactionNs);
            }
            else if (idleTicks++ < 8)
            {
                c.Tick(leader);
                if (follower.ReconnectTicks-- > 0)
                    c.Tick(follower);
            }

            var replies = c.Network.Waiting([follower], [leader]);
            var hasReply = replies.Any(burst => burst.HasMessage);
            if (c.Network.Release(replies, () => leader.Applied != applied) || !hasReply)
                continue;
            if (received() - earlier >= c.Clients.WireBytes(1, LargeBytes))
                c.AwaitApplier(leader);
            earlier = leader.Applied == applied ? received() : earlier;
        }

        var outcome = leader.Applied != applied ? $"as soon as {leader} applies entries, it is cut off" : $"then {leader} is cut off";
        c.Network.Lose([leader], c.All);
        c.AddToTimeline($"{leader} sends its old entries to {follower} piece by piece; {outcome}.");
        return (earlier, received() - earlier);
    }
}
