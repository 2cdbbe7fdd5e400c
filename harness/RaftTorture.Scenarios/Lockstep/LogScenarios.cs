using static RaftTorture.Scenarios.Lockstep.Conductor;
using static RaftTorture.Scenarios.Lockstep.ElectionScenarios;

namespace RaftTorture.Scenarios.Lockstep;

/// <summary>The scenarios of replication, commitment and snapshots. Each returns its evidence that the situation was built.</summary>
internal static class LogScenarios
{
    /// <summary>The first request of a leader has its previous index within entries that only a deposed leader has.</summary>
    public static string PreviousEntry(RuleTrial trial)
    {
        var (c, old, second, third) = Cast(trial);
        c.WriteAlone(old, 8);
        c.Elect(second, third);
        c.Commit(second, [third], 2);
        c.Lose([second, old], [second, old]);
        c.Elect(third, second);
        c.Lose([old], c.All);
        trial.BeginTest();
        c.CommitWithRepair(third, old);
        return "a node with conflicting entries took those of a later leader";
    }

    /// <summary>A request to append arrives after newer ones, whose entries are committed by this follower's copy.</summary>
    public static string LateRequest(RuleTrial trial)
    {
        var (c, leader, follower, third) = Cast(trial);
        var key = c.Write(leader)[0].Operation.Key;
        var late = c.ParkAndCut(leader, follower);
        c.Say($"{leader} gets a write of {key}. Its request to {follower} is delayed, and it makes a new connection.");
        c.Commit(leader, [follower], 2);
        return ReleaseLate(trial, late, "request");
    }

    /// <summary>A deposed leader first hears a commit index that lies within its own entries.</summary>
    public static string FollowerCommit(RuleTrial trial)
    {
        var (c, old, successor, voter) = Cast(trial);
        c.Commit(old, [successor, voter], 8);
        c.Exchange(old, [successor, voter]);
        c.WriteAlone(old, 6);
        c.Elect(successor, voter);
        c.Commit(successor, [voter], 2);
        c.Lose([successor, old], [successor, old]);
        trial.BeginTest();
        c.HearOneConnection(old, successor, trial.Guess(0, 1));
        c.Say($"{old} hears {successor}, whose commit index lies within the entries that only {old} has.");
        return "a node with conflicting entries heard a commit index within them";
    }

    /// <summary>
    /// Old entries reach a majority, and are replaced all the same. With a no-op entry that needs more of them than one message holds.
    /// </summary>
    public static string Figure8(RuleTrial trial)
    {
        var (c, first, rival, voter) = Cast(trial);
        var (count, bytes) = trial.Guess((110, LargeBytes), (24, 60 * LargeBytes), (1, LargeBytes), (270, LargeBytes));
        c.WriteAlone(first, count, bytes);
        c.Elect(rival, voter);
        c.WriteAlone(rival, 1);
        c.Elect(first, voter);

        trial.BeginTest();
        var isAlone = ReplicateUntilApplied(c, first, voter, bytes, Math.Max(2 * bytes, count * bytes / 8));
        if (c.TryElect(rival, [voter], 6))
        {
            c.Say($"{rival}, whose last entry has a later term, is elected{c.ForTerm(rival)} by {voter}.");
            c.TryCommit(rival, [voter]);
        }

        Require(isAlone, "the old entries did not reach a follower without one of the new term");
        return $"{(count == 1 ? "an entry" : "entries")} of an earlier term reached a majority before one of the new term";
    }

    /// <summary>
    /// A reply for entries that were replaced reaches their leader in a later term. With three nodes none could be replaced.
    /// </summary>
    public static string OldReply(RuleTrial trial)
    {
        var (c, leader, late, successor) = Cast(trial);
        var (fourth, fifth) = (trial.Nodes[3], trial.Nodes[4]);
        c.Write(leader, 6);
        c.Exchange(leader, [late], rounds: trial.Guess(0, 1)); // The first request may hold only the first entry.
        c.Release(c.Waiting([leader], [late]));
        var reply = c.Park(late, leader).LastOrDefault(burst => burst.Bytes > 0);
        c.Say($"{leader} gets 6 writes, which reach only {late}. Its reply is delayed.");
        c.Lose([leader], c.Others(leader, late));
        c.Elect(successor, fourth, fifth);
        c.Commit(successor, [leader, fourth, fifth]);
        var applied = successor.Applied;
        c.Drive(successor, [leader, fourth, fifth], () => leader.Applied >= applied, elections: 1); // It may have to connect again.
        c.Lose([successor], c.All);
        c.Elect(leader, fourth, fifth);
        c.RequireOpen(reply, "reply");

        trial.BeginTest();
        var write = c.Write(leader)[0];
        c.Unpark();
        c.Exchange(leader, [fourth], () => !write.IsOpen);
        c.Say($"The old reply arrives. A write of {write.Operation.Key} reaches only {fourth}; its client gets: {AnswerOf(write)}.");
        c.Lose([leader], c.All);
        if (c.TryElect(successor, [late, fifth]))
            c.TryCommit(successor, [late, fifth]);
        return "a reply reached its leader two terms later";
    }

    /// <summary>One of the two nodes that have an entry loses power as soon as it is acknowledged, and the other one is lost.</summary>
    public static string DurableEntry(RuleTrial trial)
    {
        var (c, leader, follower, third) = Cast(trial);
        var (victim, other) = trial.Guess((follower, leader), (leader, follower));
        c.HoldFlushes(victim, true);
        var write = c.Write(leader)[0];
        var isEarly = c.Drive(leader, [follower], () => !write.IsOpen, elections: 0.2);
        if (!isEarly)
        {
            c.HoldFlushes(victim, false);
            c.Drive(leader, [follower], () => !write.IsOpen);
        }

        Require(write.IsOk, $"{leader} did not commit a write with {follower}");
        c.Say($"{leader} acknowledges a write of {write.Operation.Key} that has reached only {follower}"
            + (isEarly ? $", although no flush of {victim} has returned." : "."));
        c.Lose([leader], [third]);
        trial.BeginTest();
        c.Restart(victim);
        c.Lose([other], c.All);
        var (successor, voter) = c.TryElect(victim, [third]) ? (victim, third) : (third, victim);
        c.Elect(successor, voter);
        c.Commit(successor, [voter]);
        Need(c.Abilities.WhyNoPowerCut is null, $"a power cut, but {c.Abilities.WhyNoPowerCut}");
        return $"the {(victim == leader ? "leader" : "only follower with the entry")} lost power after the acknowledgement";
    }

    /// <summary>A snapshot arrives when the follower has a newer one, and entries after it that are committed by its copy.</summary>
    public static string LateSnapshot(RuleTrial trial)
    {
        var (c, leader, follower, third) = Cast(trial);
        var count = FillerCount(trial);
        var isSnapshot = Outrun(trial, leader, third, follower, count);
        var isSending = c.Drive(leader, [follower], () => c.Waiting([leader], [follower]).Any(burst => burst.Bytes >= LargeBytes), 10);
        Require(isSending, $"{leader} sent nothing large to {follower}");
        c.Say($"{leader} begins to bring {follower} up to date. That is delayed.");
        var late = c.ParkAndCut(leader, follower);
        CatchUp(trial, leader, follower, third, isSnapshot, count);
        c.FillLog(leader, [follower], count);
        c.Commit(leader, [follower]);
        return ReleaseLate(trial, late, "snapshot");
    }

    /// <summary>A deposed leader gets a snapshot that ends within its own entries, or after them.</summary>
    public static string SnapshotConflict(RuleTrial trial)
    {
        var (c, old, successor, voter) = Cast(trial);
        var count = FillerCount(trial);
        c.WriteAlone(old, count < 1000 ? count + 10 : 8); // Each is an open request, for which some have a thread.
        c.Elect(successor, voter);
        var isSnapshot = Outrun(trial, successor, voter, old, count);
        trial.BeginTest();
        CatchUp(trial, successor, old, voter, isSnapshot, count);
        c.CommitWithRepair(successor, old);
        return "a node with a conflicting log installed a snapshot";
    }

    /// <summary>
    /// Enough for a node that is asked for a snapshot or takes them often, or for one that takes them every 1,000 entries.
    /// </summary>
    private static int FillerCount(RuleTrial trial) => trial.Guess(150, 1200);

    /// <summary>The leader goes on without a node, for long enough to compact its log.</summary>
    /// <returns>
    /// Whether that node has caught up by a snapshot, once it has. The leader may report that. Otherwise the bytes show it: the entries
    /// would be more than twice as many.
    /// </returns>
    private static Func<bool> Outrun(RuleTrial trial, Member leader, Member follower, Member absent, int count)
    {
        var c = trial.Conductor;
        c.FillLog(leader, [follower], count);
        c.Lose([leader, absent], [leader, absent]);
        c.Drive(leader, [follower], () => false, elections: 0.5); // What it had queued for the lost connection comes now.
        c.Lose([leader, absent], [leader, absent]);
        var before = absent.ReceivedFrom(leader);
        return () => leader.HasSentSnapshot || absent.ReceivedFrom(leader) - before < count * LargeBytes / 2;
    }

    private static void CatchUp(RuleTrial trial, Member leader, Member behind, Member follower, Func<bool> isSnapshot, int count)
    {
        var c = trial.Conductor;
        var (applied, before) = (leader.Applied, behind.ReceivedFrom(leader));
        c.Drive(leader, [behind, follower], () => leader.Leads && behind.Applied >= applied, applied is null ? 3 : 10);
        if (!isSnapshot())
            trial.CancelTest();
        Require(!(behind.Applied < applied) && behind.ReceivedFrom(leader) - before >= LargeBytes, $"{behind} did not catch up");
        Need(isSnapshot(), $"snapshots, but {count} writes caused none: let nodes take them sooner, or describe 'operator.snapshot'");
        c.Say($"{behind} catches up by a snapshot.");
    }

    /// <summary>
    /// The leader is lost, and its delayed bursts arrive. Then the follower leads with the node that lacks the last entries.
    /// </summary>
    private static string ReleaseLate(RuleTrial trial, Burst[] late, string what)
    {
        var (c, leader, follower, third) = Cast(trial);
        Require(late.Any(burst => burst.Bytes > 0), $"{leader} sent no {what} that could be delayed");
        if (!late.Any(burst => burst.Bytes > 0 && c.CanArrive(burst)))
            return $"a late {what} cannot arrive, because a follower closes the old connection when there is a new one";
        c.Lose([leader], [follower, third]);
        trial.BeginTest();
        c.Unpark();
        c.Say($"The delayed {what} reaches {follower}, and {leader} is cut off.");
        c.Elect(follower, third);
        c.Commit(follower, [third]);
        return $"a {what} arrived after newer ones";
    }

    /// <summary>Lets the follower have the leader's entries piece by piece, and stops as soon as the leader applies any.</summary>
    /// <returns>Whether the leader has had a reply to old entries without applying them.</returns>
    private static bool ReplicateUntilApplied(Conductor c, Member leader, Member follower, int valueBytes, int pieceBytes)
    {
        var (applied, answeredBytes, isAlone, idleTicks) = (leader.Applied, follower.ReceivedFrom(leader), false, 0);
        for (var round = 0; round < 400 && idleTicks < 8 && leader.Applied == applied; round++)
        {
            if (c.Waiting([leader], [follower]) is [var next, ..])
            {
                c.Release(next, pieceBytes);
            }
            else if (idleTicks++ < 8)
            {
                c.Tick(leader);
                if (follower.ReconnectTicks-- > 0)
                    c.Tick(follower);
            }

            var replies = c.Waiting([follower], [leader]);
            if (!replies.Any(burst => burst.Bytes > 0))
                continue;
            var hasEntries = follower.ReceivedFrom(leader) - answeredBytes >= valueBytes;
            answeredBytes = follower.ReceivedFrom(leader);
            isAlone |= !c.Release(replies, () => leader.Applied != applied) && hasEntries;
        }

        var outcome = leader.Applied != applied ? $"as soon as {leader} applies entries, it is cut off" : $"then {leader} is cut off";
        c.Lose([leader], c.All);
        c.Say($"{leader} sends its old entries to {follower} piece by piece; {outcome}.");
        return isAlone;
    }
}
