using static RaftTorture.Lockstep.Clients;
using static RaftTorture.Lockstep.Member;
using static RaftTorture.Lockstep.SetupFailedException;

namespace RaftTorture.Lockstep;

/// <summary>The scenarios that test reads and the responses to clients.</summary>
internal static class ClientScenarios
{
    private const string FollowerReads = "followers that ask the leader before they answer a read";

    /// <summary>
    /// A new leader has an acknowledged entry but does not know yet that it is committed. Its only reachable follower lacks the entry.
    /// </summary>
    public static void FirstRead(RuleRun trial)
    {
        var (c, old, successor, voter) = trial;
        var key = c.Commit(old, [successor]).Operation.Key;

        // A slow status still has the index from before the write, and the length of a log does not show what is committed.
        var isLogLength = c.Profile is { IsAppliedComparable: true, AppliedOnlyRises: false } && c.Abilities.ChecksApplied;
        var committed = c.Profile.SlowStatusNs > 0 || isLogLength ? null : old.Applied;
        c.Network.Lose([old], c.All);
        if (c.Profile is { ShowsRoleAfterCommit: true, HasTerms: true })
        {
            ReadDuringElection(trial, key, committed);
            return;
        }

        var wasBehind = successor.Applied < committed;
        c.Elect(successor, voter);
        c.StatusLag.RequireFreshWin(successor);

        // Some leaders hide their role only while they have uncommitted entries, which no election of the calibration has had.
        if (wasBehind && successor.Applied >= committed && c.Profile.HasTerms)
            c.Profiler.NoteShowsRoleAfterCommit();
        if (c.Abilities.OwnsClocks)
            c.CatchUpClock(old, isPause: true); // A client program may send the read to the old leader instead.
        trial.BeginTest();
        if (trial.TakesDecisiveAction)
        {
            var isEarly = successor.Leads && !(successor.Applied >= committed);
            var read = c.TryRead(successor, [voter], key);
            c.AddToTimeline($"Before {successor} has committed anything, a client reads {key} from it. Response: {AnswerOf(read)}.");
            trial.Observe(isEarly,
                $"{successor} received a read of {key} before it knew that the write was committed (response: {AnswerOf(read)})");
            if (!IsStale(read))
                trial.CancelTest();
        }

        ReadAfterFirstCommit(trial, key);
    }

    /// <summary>
    /// Reads from a deposed leader after a pause, after a partition, or just before late replies to its heartbeats arrive.
    /// </summary>
    public static void DeposedRead(RuleRun trial)
    {
        var (c, old, successor, voter) = trial;
        if (trial.Extra == ExtraVariant.OpenFollowerRead)
        {
            OverlapReadsAtFollower(trial);
            return;
        }

        var hasOpenRead = trial.Extra == ExtraVariant.OpenRead;
        var (isPause, hasLateReplies) = hasOpenRead ? (true, true) : trial.Variant((true, false), (false, false), (true, true));
        var hasLease = ReadAsLeader(trial, [successor, voter]);
        RequirePrerequisite(trial.Extra is null || !hasLease, "a leader that confirms each read with its followers");
        if (trial.Extra == ExtraVariant.RetriedRead)
        {
            ReadBeforeLateRetry(trial);
            return;
        }

        Burst[] firstReply = [];
        if (hasLateReplies)
        {
            if (hasOpenRead)
                c.Clients.Read(old, UnreadKey);
            c.Drive(old, [], () => c.Network.Waiting([old], [voter]).Length > 0 && c.Network.Waiting([old], [successor]).Length > 0);
            c.Network.Release(c.Network.Waiting([old], [successor, voter]));
            firstReply = c.Network.Park(successor, old);
            Require(c.Network.Park(voter, old).Any(burst => burst.HasMessage), $"{voter} did not answer a heartbeat");
            c.AddToTimeline(hasOpenRead ? $"{old} receives a read, and contacts its followers. Their replies are delayed."
                : "Its followers answer a heartbeat, but their replies are delayed.");
        }

        if (hasLease && !hasLateReplies)
            CampaignDuringLease(c, old, successor, voter);
        var key = Depose(trial, successor, [voter], hasLateReplies && !hasLease ? null : isPause);
        if (!trial.TakesDecisiveAction)
            return;

        // The first reply keeps the old leader from stepping down for lack of replies, but it would also end the open read.
        c.Network.Release(hasOpenRead ? [] : firstReply);
        var read = c.Clients.Read(old, key);
        var late = c.Network.Unpark();
        var replies = hasOpenRead ? " It then receives the delayed replies."
            : $" It received the delayed reply of {successor} before that request, and receives that of {voter} right after it.";
        AwaitAnswer(trial, read, [], late is [] ? "" : replies);
        RequirePrerequisite(!hasLateReplies || late.Length > 0, "delayed replies, but a deposed leader closes its connections first");
        if (isPause && hasLease && read.IsOk)
            c.AddToTimeline($"{old} serves reads without contacting a quorum. "
                + "If it uses a lease, that is safe only if no node is paused (thesis, section 6.4.1).");
    }

    /// <summary>In a cluster of five, a deposed leader that still reaches one follower receives a read.</summary>
    public static void ReadQuorum(RuleRun trial)
    {
        var (c, old, companion, successor) = trial;
        var hasLease = ReadAsLeader(trial, [companion, successor]);
        var key = Depose(trial, successor, trial.Nodes[3..], isPause: hasLease ? true : null);
        AwaitAnswer(trial, c.Clients.Read(old, key), trial.TakesDecisiveAction ? [companion] : []);
    }

    /// <summary>
    /// A deposed leader has pending writes. Its successor commits the first, and overwrites the others with its own entries. The deposed
    /// leader learns what was committed at those indexes either as a follower, or only when it leads again.
    /// </summary>
    public static void DeposedAnswer(RuleRun trial)
    {
        var (c, old, successor, voter) = trial;
        var (isQueueLost, leadsAgain) = trial.Variant((false, false), (true, false), (true, true));
        var kept = c.Write(old)[0];
        c.Network.Release(c.Network.Waiting([old], [successor]));
        c.Network.Withhold(successor, [old]);
        c.AddToTimeline($"{old} receives a write of {kept.Operation.Key}, which reaches only {successor}. The reply does not arrive.");
        Request[] writes = [kept, .. c.WriteAlone(old, leadsAgain ? 6 : 3, clientsWait: true)];
        c.Clients.Abandon(trial.TakesDecisiveAction ? [] : writes);
        c.Elect(successor, voter);
        if (!leadsAgain)
            c.Commit(successor, [voter], 4);
        var waiting = writes.Count(write => write.IsOpen);
        trial.Observe(waiting > 0,
            $"{waiting} of {writes.Length} clients were still waiting at {old} when it learned of the new leader {successor}");

        // Unless a client gets a wrong response, any wrong data comes from another bug.
        trial.BeginTest();
        trial.BlameOnlyIf(() => writes.Any(write => write == kept ? write.Completion is Completion.Fail : write.IsOk));
        c.Network.Withhold(old, c.All);
        if (isQueueLost)
            c.Network.Lose([successor], [old]); // Its first message may then carry the commit index as well as the term.
        if (c.Profile.StepsDownAtOnce)
        {
            // The parked messages are lost only now, or the old leader would fail its clients before it hears of the successor.
            trial.Observe(old.Leads && c.Drive(successor, [old], () => old.Term == successor.Term),
                $"{old} was still the leader when {successor} reached it");
            c.Network.LoseParked();
        }

        var isReplaced = c.CommitWithRepair(successor, old);
        if (leadsAgain)
        {
            c.Network.Lose([successor], c.All);
            c.Elect(old, voter);
            isReplaced &= c.TryCommit(old, [voter], writes.Length).IsOk;
        }

        c.Drive(leadsAgain ? old : successor, [leadsAgain ? voter : old], () => !writes.Any(write => write.IsOpen), elections: 0.5);
        if (writes.Any(write => write.IsOpen))
            c.AwaitApplier(old);
        c.AddToTimeline($"The clients of {old} get these responses: "
            + $"{string.Join(", ", writes.Select(write => $"{write.Operation.Key} {AnswerOf(write)}"))}.");
        trial.Control(isReplaced, $"other committed writes replace those entries in the log of {old}");
    }

    /// <summary>A deposed leader hears its successor on one connection, while a client is in the middle of a write.</summary>
    public static void DeposedAppend(RuleRun trial)
    {
        var (c, old, successor, voter) = trial;
        c.Commit(old, [successor, voter]); // This makes a client program connect, so that its next bytes are the request.
        var first = c.Clients.Write(old, UnreadKey, isSlow: true);
        var isSlowOk = first.IsOpen && c.Clients.FinishSlowWrite(first) && c.Drive(old, [successor, voter], () => !first.IsOpen);
        trial.Control(isSlowOk && first.IsOk, "such a write succeeded while it was the leader");
        c.EqualizeLogs(old);
        var write = c.Clients.Write(old, c.Clients.NewKey(isReadBack: true), isSlow: true);
        c.AddToTimeline($"A client sends a write of {write.Operation.Key} to {old}, except for its last byte.");
        c.Elect(successor, voter);
        c.Commit(successor, [voter]);
        trial.BeginTest();
        var follows = c.DeliverOnOneConnection(old, successor, trial.Variant(0, 1));
        if (!trial.TakesDecisiveAction)
            return;
        var isCompleted = write.IsOpen && c.Clients.FinishSlowWrite(write);
        c.AddToTimeline($"{old} learns of the new leader {successor} on one connection. Then the last byte of the write arrives.");
        trial.Observe(follows && isCompleted,
            $"the last byte of a write reached {old} just after it had learned of the new leader {successor}");
    }

    /// <summary>
    /// Whether a message may be a retry of a request. A smaller one may be a keepalive, and a larger one on another connection a health
    /// probe, as in etcd. On the request's own connection, other messages may accompany the retry.
    /// </summary>
    public static bool MayRepeat(Burst message, (int Connection, int Bytes) request)
    {
        const double maxGrowth = 1.1; // Counters and timestamps may gain digits.
        if (message.Bytes < request.Bytes)
            return false;
        return message.Connection == request.Connection || message.Bytes <= maxGrowth * request.Bytes;
    }

    /// <summary>
    /// A follower retries a read that the leader has confirmed with it, and the other follower's reply to that round is delayed. Both reach
    /// the deposed leader after a new read. If the retry has the id of its first attempt, the old reply confirms both reads.
    /// </summary>
    private static void ReadBeforeLateRetry(RuleRun trial)
    {
        var (c, old, successor, voter) = trial;
        var first = c.Clients.Read(voter, UnreadKey);
        var isForwarded = first.IsOpen && c.Drive(voter, [], () => HasMessage(voter, old), elections: 0.1);
        RequirePrerequisite(isForwarded, FollowerReads);
        var request = c.Network.Waiting([voter], [old]).Select(burst => (burst.Connection, burst.Bytes)).MaxBy(each => each.Bytes);
        c.Network.Release(c.Network.Waiting([voter], [old]));
        Require(c.Drive(old, [], () => HasMessage(old, voter) && HasMessage(old, successor)), $"{old} did not contact its followers");
        c.Network.Release(c.Network.Waiting([old], [successor, voter]));
        var reply = c.Network.Park(successor, old);
        c.Network.Release(c.Network.Waiting([voter], [old]));
        c.AddToTimeline($"{voter} receives a read, and {old} confirms it with {voter}. The reply of {successor} is delayed, "
            + $"and {voter} does not hear the result.");

        // A message after the election timeout would be a RequestVote.
        var term = voter.Term;
        var hasRetried = c.Drive(voter, [], () => c.Network.Waiting([voter], [old]).Any(burst => MayRepeat(burst, request)), 0.8);
        RequirePrerequisite(hasRetried && voter.Term == term, "a follower that retries a read before its election timeout");
        var retry = c.Network.Park(voter, old);
        c.AddToTimeline($"{voter} sends another message to {old}, which is delayed too.");
        var key = Depose(trial, successor, [voter], isPause: null);
        if (!trial.TakesDecisiveAction)
            return;
        var read = c.Clients.Read(old, key);
        c.Network.Release([.. retry, .. reply]);
        AwaitAnswer(trial, read, [], $" It then receives the delayed message of {voter}, and the delayed reply of {successor}.");

        bool HasMessage(Member from, Member to) => c.Network.Waiting([from], [to]).Any(burst => burst.HasMessage);
    }

    /// <summary>
    /// The leader's reply to a follower's read is delayed until the key has been written, and the follower has another read of it. If the
    /// second read shares the reply to the first, it misses that write.
    /// </summary>
    /// <remarks>No leader is deposed, so a failure is not blamed on the rule.</remarks>
    private static void OverlapReadsAtFollower(RuleRun trial)
    {
        var (c, leader, follower, third) = trial;
        var control = c.Clients.Read(follower, UnreadKey); // It also opens the connection that reads use.
        c.Elapse(c.All, SystemProfile.LongestTimeout, () => !control.IsOpen);
        RequirePrerequisite(control.IsOk, FollowerReads);
        c.EqualizeLogs(leader);

        var key = c.Clients.NewKey(isReadBack: true);
        var first = c.Clients.Read(follower, key);
        c.Drive(follower, [], () => !first.IsOpen || c.Network.Waiting([follower], [leader]).Length > 0, elections: 0.1);
        RequirePrerequisite(first.IsOpen, FollowerReads);
        c.Network.Release(c.Network.Waiting([follower], [leader]));
        c.Drive(leader, [third], () => false, elections: 0.2);
        var reply = c.Network.Waiting([leader], [follower]);
        c.AddToTimeline($"{follower} receives a read of {key}, and asks {leader}. The reply is delayed.");

        var write = c.Clients.Write(leader, key);
        c.Drive(leader, [third], () => !write.IsOpen);
        Require(write.IsOk, $"{leader} did not commit a write with {third}{ErrorOf(write)}");
        var second = c.Clients.Read(follower, key);
        trial.Observe(first.IsOpen, $"{follower} received a read of {key} while one from before its write was still open");
        c.Network.Release(reply);
        c.AwaitApplier(follower);
        c.Elapse(c.All, SystemProfile.LongestTimeout, () => !second.IsOpen);
        c.IsAtDecisiveStep = true;
        c.AddToTimeline($"{leader} acknowledges a write of {key}. {follower} receives another read of it, and then the delayed reply. "
            + $"Response: {AnswerOf(second)}.");
    }

    /// <summary>
    /// Tests <see cref="FirstRead"/> on a system whose status does not show the moment of the win. The successor gets a read after every
    /// step from the vote to its first commit.
    /// </summary>
    private static void ReadDuringElection(RuleRun trial, string key, long? committed)
    {
        var (c, old, successor, voter) = trial;
        var (reads, step) = (new List<(Request Read, long? Applied)>(), 0);
        c.ElectUntilVote(successor, voter);
        if (c.Abilities.OwnsClocks)
            c.CatchUpClock(old, isPause: true); // A client program may send the read to the old leader instead.
        Require(c.Drive(successor, [voter], ReadUnlessElected), $"{successor} did not win an election with {voter}");
        trial.BeginTest();
        c.Drive(successor, [voter], () => !reads.Exists(each => each.Read.IsOpen));
        c.Clients.Abandon(reads.Select(each => each.Read));
        var early = reads.FindAll(each => !(each.Applied >= committed)).ConvertAll(each => each.Read);
        if (trial.TakesDecisiveAction)
        {
            var answers = string.Join(", ", early.Select(AnswerOf).Distinct());
            c.AddToTimeline($"Before {successor} has committed anything, clients read {key} from it. Responses: {answers}.");
            trial.Observe(early.Count > 0, $"{successor} received a read of {key} at each step before its first commit ({answers})");
            if (!early.Exists(IsStale))
                trial.CancelTest();
        }

        ReadAfterFirstCommit(trial, key);

        bool ReadUnlessElected()
        {
            if (!successor.Leads && trial.TakesDecisiveAction && step != c.Steps)
            {
                var applied = successor.Applied;
                reads.Add((c.Clients.Read(successor, key), applied));
                step = c.Steps;
            }

            return successor.Leads;
        }
    }

    /// <summary>Runs the control experiment of <see cref="FirstRead"/>.</summary>
    /// <remarks>A leader that has dropped the early read may hold later ones back until that times out, as etcd 3.4.13 does.</remarks>
    private static void ReadAfterFirstCommit(RuleRun trial, string key)
    {
        const int maxReads = 8;
        var (c, _, successor, voter) = trial;
        c.TryCommit(successor, [voter]);
        var isAnswered = Enumerable.Range(0, maxReads).Any(_ => c.TryRead(successor, [voter], key).IsOk);
        trial.Control(isAnswered, "it answers after its first commit");
    }

    /// <summary>Runs the control experiment of the read rules: the first leader must answer a read while it reaches a majority.</summary>
    /// <returns>Whether the leader then answers another read without contacting a follower, which a lease allows.</returns>
    private static bool ReadAsLeader(RuleRun trial, Member[] followers)
    {
        var (c, leader) = (trial.Conductor, trial.Nodes[0]);
        c.Drive(leader, c.Others(leader), () => false, elections: 0.3); // A lease may begin only with a heartbeat.
        trial.Control(c.TryRead(leader, followers, UnreadKey).IsOk, $"{leader} answered when it reached {Names(followers)}");
        c.EqualizeLogs(leader);
        var read = c.Clients.Read(leader, UnreadKey);
        c.AwaitApplier(leader);
        var isAnsweredAlone = !read.IsOpen;
        c.Drive(leader, c.Others(leader), () => !read.IsOpen);
        c.Clients.Abandon(read);
        c.EqualizeLogs(leader);
        return isAnsweredAlone;
    }

    /// <summary>
    /// The leader renews its lease with the voter alone while the candidate times out, and the voter is asked at once. Otherwise the lease
    /// would expire during that timeout, and would never depend on the voter's promise.
    /// </summary>
    private static void CampaignDuringLease(Conductor c, Member leader, Member candidate, Member voter)
    {
        c.Drive(leader, [voter], () => false);
        c.AddToTimeline($"For an election timeout, {leader} can reach only {voter}.");
        var hasWon = c.TryElect(candidate, [voter], SystemProfile.LongestTimeout, votersGetTime: false);
        c.AddToTimeline($"{candidate} asks {voter} for its vote, and {(hasWon ? $"is elected{c.ForTerm(candidate)}" : "does not win")}.");
    }

    /// <summary>
    /// The other nodes elect a successor and commit a write while the first leader is isolated. Then its clock catches up.
    /// </summary>
    /// <param name="isPause">
    /// True makes the old leader's clock jump, and false lets it run. Null freezes it, which is safe only for a leader without a lease.
    /// </param>
    /// <returns>The key of that write.</returns>
    private static string Depose(RuleRun trial, Member successor, Member[] voters, bool? isPause)
    {
        var (c, old) = (trial.Conductor, trial.Nodes[0]);
        if (!successor.Leads)
            c.Elect(successor, voters);
        var key = c.Commit(successor, voters).Operation.Key;
        trial.BeginTest();
        if (isPause is { } jumps)
            c.AddToTimeline($"{old} was {(jumps ? "paused" : "cut off")} meanwhile, for {c.CatchUpClock(old, jumps) / 1e6:0} ms.");
        else
            c.AddToTimeline(
                $"Meanwhile the clock of {old} was frozen, as in a suspended VM. It uses no lease: it contacts other nodes before a read.");
        return key;
    }

    /// <param name="companions">The followers that the old leader still reaches.</param>
    private static void AwaitAnswer(RuleRun trial, Request read, Member[] companions, string meanwhile = "")
    {
        var (c, old, key) = (trial.Conductor, trial.Nodes[0], read.Operation.Key);
        var (replies, isRefusedAtOnce) = (companions.Select(old.CountFrom).ToArray(), !read.IsOpen);
        c.Drive(old, companions, () => !read.IsOpen, elections: 0.5);
        var company = companions.Length > 0 ? $", which still reaches {Names(companions)}," : "";
        c.AddToTimeline($"A client asks {old}{company} for {key}.{meanwhile} Response: {AnswerOf(read)}.");

        // A leader that refuses has no need to ask anybody. But a client that times out first has not seen the decisive reply.
        var isHeard = isRefusedAtOnce || read.Completion is Completion.Fail || replies.All(count => count() > 0);
        var seen = $"{old}{company} was asked for {key}, which its successor had written (response: {AnswerOf(read)})";
        trial.Observe(isHeard && !IsStale(read), seen);
        if (!read.IsOpen && !IsStale(read))
            trial.CancelTest();
    }

    /// <summary>Whether a read has missed the only write of its key.</summary>
    private static bool IsStale(Request read) => read.Completion is Completion.Ok { Value: Checking.Histories.Value.Nil };
}
