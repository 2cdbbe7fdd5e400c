using System.Numerics;
using static RaftTorture.Lockstep.SetupFailedException;
using static RaftTorture.Lockstep.SystemProfile;

namespace RaftTorture.Lockstep;

/// <summary>The scenarios in which a vote may count twice.</summary>
internal static class VoteScenarios
{
    /// <summary>Ends an attempt that has prepared the next one, and so is no reason to doubt the setup.</summary>
    public const string OnlyMeasured = "this attempt only tested whether a PreVote reply carries the term";

    public const string NeedOfRivals = "two candidates in one term, but each node campaigns in terms of its own";

    /// <summary>How many round trips drain a sender's queue. It may send each message only when the previous one is acknowledged.</summary>
    private const int DrainRounds = 30;

    /// <summary>Two candidates of one term ask the same voter.</summary>
    public static void OneVote(RuleRun trial)
    {
        var (c, voter, first, second) = trial;
        var (race, preVotes) = BeginRace(trial, voter, first, second, helper: first, restarts: false);
        Win(trial, first, voter);
        if (trial.TakesDecisiveAction && AskInSameTerm(trial, second, voter, race, preVotes, first.Term))
            ShowWin(c, first, voter);
    }

    /// <summary>
    /// Two candidates of one term ask a voter that restarts between their requests. Before the restart, its fsyncs may fail.
    /// </summary>
    /// <remarks>The first fsync may persist the term, and only the second the vote. One variant therefore lets the first succeed.</remarks>
    public static void DurableVote(RuleRun trial)
    {
        var (c, voter, first, second) = trial;
        var (race, preVotes) = BeginRace(trial, voter, first, second, helper: first, restarts: true);
        var spared = trial.Variant<int?>(null, 0, 1);
        if (spared is not null && trial.TakesDecisiveAction && RefusesAfterFailedFsync(trial, first, voter, spared.Value))
            return;
        Win(trial, first, voter);
        c.IsAtDecisiveStep = true;
        if (trial.TakesDecisiveAction)
            trial.Restart(voter, spared is null ? PowerTail.Lost : PowerTail.Metadata);
        if (race is Race.HoldPreVote or Race.HoldPreVoteAndRedial)
            c.Network.Lose([voter], [second]); // Its old heartbeats would make the second candidate step down.
        if (AskInSameTerm(trial, second, voter, race, preVotes, first.Term, "the restarted ", hasRestarted: true))
            ShowWin(c, first, voter);
    }

    /// <summary>
    /// A candidate gets a RequestVote from a rival in its term: after a restart, after it has won and restarted, or before it wins.
    /// </summary>
    /// <remarks>
    /// A candidate may give up and vote for the rival, if it has never counted its own vote. So only two leaders are a finding.
    /// </remarks>
    public static void OwnVote(RuleRun trial)
    {
        var (c, voter, first, rival) = trial;
        var (wins, restarts) = trial.HasEarlierVote ? (false, false) : trial.Variant((false, true), (true, true), (false, false));
        var (race, preVotes) = BeginRace(trial, voter, first, rival, helper: voter, restarts);
        var term = first.Term;
        if (wins)
            WinWithoutFsync(trial, first, voter);
        else if (!restarts)
            DelayVote(c, first, voter);
        if (rival.Term < term)
            c.Network.Lose([first], [rival]);
        if (restarts)
            trial.Restart(first);
        if (restarts && c.Profile.HasPreVotes)
            c.Network.Lose([first], [rival]); // Its request may have been in a queue, and have left on a new connection.
        if (!trial.TakesDecisiveAction)
            return;

        // A node that has led may have a longer log, and then refuses the rival in every term.
        var title = restarts ? "the restarted candidate " : "the candidate ";
        var hasWon = AskInSameTerm(trial, rival, first, race, preVotes, term, title, hasControl: !wins, hasRestarted: restarts);
        if (hasWon && !restarts)
        {
            c.AddToTimeline($"{first} votes for it. Then the vote of {voter} arrives.");
            c.Network.Unpark();
            WinsItsTerm(c, first, term);
        }

        RequirePrerequisite(
            !hasWon,
            $"a code review, because it cannot be tested from outside: {first} voted for its rival, "
                + "which is safe only if it persists its own vote before it counts it");
    }

    /// <summary>A delayed vote reaches its candidate in the next term, which no other node has heard of.</summary>
    public static void OldVote(RuleRun trial)
    {
        var (c, voter, candidate, third) = trial;
        StepDownToVoter(c, voter);
        BeginCampaign(c, candidate, voter);
        var term = candidate.Term;
        var vote = DelayVote(c, candidate, voter);
        c.Network.Lose([candidate], [third]);
        if (c.Profile.HasPreVotes)
            c.TimeOut(third);
        c.Network.Lose([third, candidate], [third, candidate]); // The candidate may have sent its request again, on a new connection.
        c.Campaign(candidate, c.Profile.HasPreVotes ? [third] : []);
        Require(!candidate.Leads, $"{candidate} won before the vote arrived");

        trial.BeginTest();
        if (!trial.TakesDecisiveAction)
        {
            c.Network.LoseParked();
            return;
        }

        var hasArrived = c.Network.Unpark().Contains(vote);
        c.AddToTimeline(
            $"{candidate} starts an election for term {candidate.Term}. Its requests are delayed, and the reply from term {term} arrives.");
        var nextTerm = candidate.Term;
        trial.Forbid(WinsItsTerm(c, candidate, nextTerm),
            $"{candidate} leads term {nextTerm}, although no node has received its RequestVote");
        RequirePrerequisite(hasArrived, "a late vote, but a candidate closes its connection before the next term");
        trial.Observe(hasArrived, $"a vote from term {term} reached {candidate} in term {nextTerm}, and it did not win");
        trial.Control(c.TryElect(candidate, [voter], 2 * LongestTimeout, votersGetTime: false) || WinsAfterWait(c, candidate, voter),
            $"it wins when {voter} receives its request");
    }

    /// <summary>Makes the leader step down, so that it becomes a voter that knows no leader.</summary>
    /// <param name="deaf">A node that does not receive the leader's last heartbeats; null for none.</param>
    private static void StepDownToVoter(Conductor c, Member leader, Member? deaf = null, bool losesRequests = false)
    {
        var followers = Array.FindAll(c.Others(leader), node => node != deaf);
        var term = leader.Term;
        c.StepDown(leader);
        if (leader.Term > term && !c.Profile.HasPreVotes)
            SplitVote(c, leader, losesRequests);
        c.Network.Release(c.Network.Waiting([leader], followers));
        if (!leader.Leads)
            return;
        c.Exchange(leader, followers, rounds: 1);
        if (c.Profile.LeaderMayRefuseVotes && c.Abilities.WhyNoRestart is null)
        {
            // No request deposes this leader, and it may reject them all. Without PreVote, a timeout would use up its vote in the next
            // term.
            c.Processes.Restart(leader);
            if (c.Profile.HasPreVotes)
            {
                c.TimeOut(leader);
                c.Network.Lose([leader], c.All);
            }
            else
            {
                c.Elapse(c.All, elections: 0.3); // It may complete its start on a timer.
            }
        }
    }

    /// <summary>
    /// Uses up the term of a leader that stepped down by starting an election. It has voted for itself there, so the scenario needs the
    /// next term. The others become candidates too, which also ends any lease that makes them ignore vote requests.
    /// </summary>
    /// <param name="losesRequests">Whether their requests are dropped. A node that votes twice would grant one, and start a lease.</param>
    private static void SplitVote(Conductor c, Member candidate, bool losesRequests)
    {
        foreach (var node in c.Others(candidate))
            c.TimeOut(node);
        if (losesRequests)
            c.Network.Lose(c.All, c.All);
        c.Deliver(c.All);
        c.AddToTimeline($"All nodes time out, and each votes for itself in term {candidate.Term}.");
    }

    /// <param name="terms">How many elections the candidate starts, in a system without PreVote.</param>
    private static void BeginCampaign(Conductor c, Member candidate, Member voter, Action? beforePreVotes = null, int terms = 1)
    {
        var term = candidate.Term;
        c.TimeOut(candidate);
        if (c.Profile.HasPreVotes)
        {
            beforePreVotes?.Invoke();
            c.Campaign(candidate, voter);
        }
        else
        {
            c.Drive(candidate, [], () => candidate.Term >= term + terms, 3 * terms);
            Require(candidate.Term > term, $"{candidate} did not become a candidate");
        }

        c.AddToTimeline($"{candidate} times out and starts an election for term {candidate.Term}.");
    }

    /// <summary>Makes the first node a candidate, and lets the second one become a candidate of the same term later.</summary>
    /// <param name="helper">
    /// The node that grants the second candidate's pre-vote early, because nobody would once the term has begun.
    /// </param>
    /// <returns>The approach that was taken, and the helper's pre-vote if it is delayed.</returns>
    private static (Race Race, Burst[]? PreVotes) BeginRace(
        RuleRun trial, Member voter, Member first, Member second, Member helper, bool restarts)
    {
        var c = trial.Conductor;
        if (trial.HasEarlierVote)
            VoteAndLoseReplies(c, second, voter, first);
        var race = ChooseRace(trial, restarts);
        if (race != Race.LoseOtherPreVote)
        {
            if (race is Race.HoldPreVote or Race.HoldPreVoteAndRedial)
                return (race, HoldPreVote(c, voter, first, second, helper, helperWaits: trial.Attempt % 3 == 2));
            BeginWithoutLoss(c, race, voter, first, second);
            return (race, null);
        }

        var (preVotes, term) = ((Burst[]?)null, voter.Term);
        StepDownToVoter(c, voter, losesRequests: trial.Attempt >= 3);

        // The extra terms let the second candidate discard pooled connections that a restart has closed. But idle connections may time out
        // meanwhile, so every other attempt does without them.
        var triesExtraTerms = restarts == (trial.Attempt % 2 == 0);
        var voterKeptTerm = voter.Term == term;
        BeginCampaign(c, first, voter, CollectPreVote, terms: triesExtraTerms && voterKeptTerm ? 4 : 1);
        return (race, preVotes);

        void CollectPreVote()
        {
            c.TimeOut(second);
            c.Network.Release(c.Network.Waiting([second], [helper]));
            preVotes = c.Network.Waiting([helper], [second]);
            c.Network.Lose([second], c.Others(second, helper));
        }
    }

    /// <summary>Both other nodes vote for the rival, but their replies are lost. Those votes must not count in the next term.</summary>
    private static void VoteAndLoseReplies(Conductor c, Member rival, Member leader, Member follower)
    {
        StepDownToVoter(c, leader);
        if (c.Profile.HasPreVotes)
        {
            c.TimeOut(follower); // It ignores candidates until its election timer expires.
            c.Network.Lose([follower], c.All);
        }

        BeginCampaign(c, rival, leader);
        c.Network.Release(c.Network.Waiting([rival], [leader, follower]));
        Require(leader.Term == rival.Term && follower.Term == rival.Term, $"the RequestVote of {rival} did not reach both other nodes");
        c.Network.Lose([leader, follower], [rival]);
        c.AddToTimeline($"{leader} and {follower} reply to its RequestVote, but their votes are lost.");
    }

    /// <summary>
    /// Chooses an approach. Which one works depends on how the system manages connections, so attempts take them in turn.
    /// </summary>
    private static Race ChooseRace(RuleRun trial, bool restarts)
    {
        var profile = trial.Conductor.Profile;
        return !profile.HasPreVotes || trial.Attempt % 3 == 1 ? Race.LoseOtherPreVote
            : !restarts ? Race.BothFirst
            : trial.HasEarlierVote ? Race.LoseOtherPreVote // The other approaches need a leader.
            : profile.PreVotesKeepTerm ?? trial.Attempt == 2 ? Race.AskAfterRestart
            : trial.Attempt == 3 ? Race.HoldPreVote
            : Race.HoldPreVoteAndRedial;
    }

    /// <summary>
    /// Tests whether a PreVote reply carries the term. A node asks a voter that is two terms ahead. If the node then campaigns for its own
    /// next term, or is refused and stays in its term, the reply had no term.
    /// </summary>
    private static void LearnPreVoteAnswers(Conductor c, Member voter, Member first, Member second)
    {
        var term = second.Term;
        c.Campaign(first, voter);
        c.Network.Lose([first], c.All);
        c.Campaign(first, voter);
        Require(c.Drive(first, [voter], () => voter.Term > term + 1), $"{voter} did not learn of term {first.Term}");
        var answered = second.CountFrom(voter);
        c.Drive(second, [voter], () => second.Term > term, 3 * LongestTimeout, peersAfter: 3 * LongestTimeout);
        c.Profiler.NotePreVotesKeepTerm(second.Term == term + 1 || (second.Term == term && answered() > 0));
        throw new SetupFailedException(OnlyMeasured);
    }

    private static void BeginWithoutLoss(Conductor c, Race race, Member voter, Member first, Member second)
    {
        StepDownToVoter(c, voter);
        c.Exchange(voter, [first, second], rounds: DrainRounds);
        if (race == Race.AskAfterRestart && c.Profile.PreVotesKeepTerm is null)
            LearnPreVoteAnswers(c, voter, first, second);
        Member[] candidates = race == Race.BothFirst ? [second, first] : [first];
        foreach (var candidate in candidates)
        {
            c.Campaign(candidate, voter);
            c.AddToTimeline($"{candidate} times out, gets the pre-vote of {voter}, and starts an election for term {candidate.Term}. "
                + "Its requests are delayed.");
        }
    }

    /// <summary>Lets the second node request pre-votes while only its helper has lost the leader. The helper's reply is held.</summary>
    /// <param name="helperWaits">
    /// Whether the helper's clock advances after its timeout. Some systems treat a recently reset timer as a live leader.
    /// </param>
    private static Burst[] HoldPreVote(Conductor c, Member voter, Member first, Member second, Member helper, bool helperWaits)
    {
        var (term, refuser) = (voter.Term, helper == first ? voter : first);
        if (helper == voter)
        {
            StepDownToVoter(c, voter);
            c.Exchange(voter, [first, second], rounds: DrainRounds);
        }
        else
        {
            AskForPreVotes(c, first);
            c.Exchange(first, [voter, second], () => first.Term > term, DrainRounds);
            c.Drive(first, [], () => !helperWaits, elections: 0.8);
        }

        AskForPreVotes(c, second);
        c.Exchange(second, [refuser], () => second.Term > term, DrainRounds);
        c.Network.Release(c.Network.Waiting([second], [helper]));
        var preVotes = c.Network.Waiting([helper], [second]);
        Require(first.Term == term && second.Term == term, "a node granted a pre-vote although it had a leader");
        if (helper == first)
            StepDownToVoter(c, voter, deaf: second);
        c.Campaign(first, voter);
        c.AddToTimeline($"{first} times out and starts an election for term {first.Term}.");
        return preVotes;
    }

    /// <summary>
    /// Times a node out. Unlike <see cref="ElectionActions.TimeOut"/>, it stops at the first requests, so that none pile up.
    /// </summary>
    private static void AskForPreVotes(Conductor c, Member node)
    {
        var sent = new List<Burst>();
        for (var tick = 0; tick < c.Profile.Ticks(2 * LongestTimeout) && !c.SendsToAll(node, [.. sent]); tick++)
            sent.AddRange(c.Tick(node));
    }

    private static void Win(RuleRun trial, Member candidate, Member voter)
    {
        var (c, term) = (trial.Conductor, candidate.Term);
        if (c.Profile.ShowsRoleAfterCommit && !candidate.Leads)
        {
            // With the winner's first entry, the voter would refuse the rival for its log alone.
            c.Drive(candidate, [voter], () => voter.Term >= term);
            c.WinUnseen(candidate, voter);
            c.AddToTimeline($"{voter} answers its RequestVote for term {term}. The next messages of {candidate} are delayed.");
            trial.Observe(voter.Term == term, $"{voter} answered the RequestVote of {candidate} for term {term} first");
            return;
        }

        Require(c.Drive(candidate, [voter], () => candidate.Leads) && candidate.Term == term, $"{candidate} did not win term {term}");
        c.AddToTimeline($"{voter} votes for it, and {candidate} leads term {term}. Its first messages are delayed.");
        trial.Observe(candidate.Leads, $"{voter} elected {candidate} for term {term}");
    }

    /// <summary>
    /// Lets the first winner of a term commit, if its status shows the win only then. That reveals two leaders in the term.
    /// </summary>
    private static void ShowWin(Conductor c, Member winner, Member voter)
    {
        if (!c.Profile.ShowsRoleAfterCommit)
            return;
        c.AddToTimeline($"It wins. Then the delayed messages of {winner} reach {voter}.");
        c.Drive(winner, [voter], () => winner.Leads);
    }

    /// <summary>The voter is asked while its fsyncs fail. If the candidate wins anyway, the vote must survive a restart.</summary>
    private static bool RefusesAfterFailedFsync(RuleRun trial, Member candidate, Member voter, int spared)
    {
        var (c, term) = (trial.Conductor, candidate.Term);
        var failed = !c.Processes.CutsPower ? null : c.Disks.WhileFsyncsFail(
            voter, spared, () => c.Drive(candidate, [voter], () => candidate.Leads || candidate.Term > term));
        Require(failed is not null || candidate.Term == term, $"{candidate} did not win term {term}");
        if (failed is null && spared == 0)
            c.Checks.Waive(
                Waivers.DiskFaultMissed, c.Processes.CutsPower ? "no fsync of a vote was seen" : "a failed fsync needs a power cut");
        if (failed is null || (candidate.Leads && candidate.Term == term))
            return false;
        trial.Observe(candidate.Term > term || !candidate.Leads, $"{failed} failed at {voter}, and {candidate} did not win term {term}");
        trial.Restart(voter, PowerTail.Metadata);
        trial.Control(c.TryElect(candidate, [voter]), $"{voter} restarts and elects it");
        return true;
    }

    /// <summary>
    /// Gives a candidate time until it wins or starts another election, because it may wait for all replies before it counts them.
    /// </summary>
    private static bool WinsItsTerm(Conductor c, Member candidate, long term)
    {
        c.Drive(candidate, [], () => candidate.Leads || candidate.Term > term);
        return candidate.Leads && candidate.Term == term;
    }

    /// <summary>
    /// Lets a candidate win while its fsyncs are stalled. With a durable entry of its term, it would reject the rival for its log alone.
    /// </summary>
    private static void WinWithoutFsync(RuleRun trial, Member candidate, Member voter)
    {
        var c = trial.Conductor;
        if (c.Processes.CutsPower && c.Abilities.OwnsClocks)
        {
            c.Disks.StallFsyncs(candidate);
            if (!c.Exchange(candidate, [voter], () => candidate.Leads))
                c.Disks.ResumeFsyncs();
        }

        Win(trial, candidate, voter);
    }

    /// <returns>The voter's reply, which is parked.</returns>
    private static Burst DelayVote(Conductor c, Member candidate, Member voter)
    {
        var term = candidate.Term;
        c.Network.Release(c.Network.Waiting([candidate], [voter]));
        c.Drive(candidate, [voter], () => voter.Term >= term, elections: 0.3);
        Require(voter.Term == term && candidate.Term == term && !candidate.Leads, $"{voter} did not receive the RequestVote");
        var vote = c.Network.Park(voter, candidate).LastOrDefault(burst => burst.HasMessage);
        Require(vote is not null, $"{voter} did not reply to the RequestVote");
        c.AddToTimeline($"{voter} replies to its RequestVote, but the reply is delayed.");
        return vote!;
    }

    /// <summary>
    /// Whether the terms of a node's elections are a fixed stride apart, which has room for every node and leaves out the rival's term.
    /// A single skipped term proves nothing, because the node may have learned a later one, or may choose its terms at random.
    /// </summary>
    private static bool AlwaysSkips(Conductor c, Member node, Member voter, long rivalTerm)
    {
        const int elections = 10;
        var (firstTerm, stride) = (node.Term, BigInteger.Zero);
        for (var election = 0; election < elections; election++)
        {
            c.Network.Lose([node], c.All);
            c.Campaign(node, c.Profile.HasPreVotes ? [voter] : []);
            stride = BigInteger.GreatestCommonDivisor(stride, node.Term - firstTerm);
            if (stride < c.All.Length)
                return false;
        }

        return (firstTerm - rivalTerm) % stride != 0;
    }

    /// <param name="title">What the evidence calls the voter, before its name.</param>
    /// <returns>Whether the candidate has won that term.</returns>
    private static bool AskInSameTerm(
        RuleRun trial, Member candidate, Member voter, Race race, Burst[]? preVotes, long term, string title = "",
        bool hasControl = true, bool hasRestarted = false)
    {
        var (c, sinceNs) = (trial.Conductor, voter.TickedNs);
        Prepare(c, candidate, voter, term, sinceNs, isCandidate: race == Race.BothFirst);

        // A voter that has waited past its timeout asks for pre-votes at each tick, and may win. So some attempts give it no more time.
        if (c.Profile is { HasPreVotes: true, VoterWaitNs: > 0 } && trial.Attempt / 2 % 2 == 1)
            voter.ReconnectTicks = 0;
        if (race == Race.HoldPreVoteAndRedial)
            Redial(c, candidate, voter);
        if (race == Race.AskAfterRestart)
            c.Drive(candidate, [voter], () => candidate.Term >= term, 4 * LongestTimeout, peersAfter: 4 * LongestTimeout);
        var isPreVoteHeld = c.Network.Waiting(c.All, [candidate]).Intersect(preVotes ?? []).Any(burst => burst.HasMessage);
        c.Network.Release(preVotes ?? [], () => candidate.Term >= term);
        c.Drive(candidate, [], () => candidate.Term >= term, elections: preVotes is null ? 12 : LongestTimeout);
        var despite = candidate.Term < term && isPreVoteHeld
            ? " after a delayed PreVote reply from a node without a leader: either that node refused, or late replies are ignored"
            : "";
        if (candidate.Term > term && AlwaysSkips(c, candidate, voter, term))
            c.Profiler.NoteOwnTerms();
        RequirePrerequisite(!c.Profile.HasOwnTerms, NeedOfRivals);
        Require(candidate.Term == term, $"{candidate} did not become a candidate of term {term}{despite}");

        trial.BeginTest();
        c.AddToTimeline($"{candidate} also starts an election for term {term}, and asks {voter} for its vote.");
        var (asked, answered) = (voter.CountFrom(candidate), candidate.CountFrom(voter));

        // Each read of a lagging status advances the candidate's clock, so it may time out before a vote arrives.
        if (c.StatusLag.IsAwaited)
            c.Exchange(candidate, [voter], rounds: DrainRounds);
        var isInTime = !c.StatusLag.IsAwaited || (answered() > 0 && candidate.Term == term);
        c.Drive(candidate, [voter], () => candidate.Leads || candidate.Term > term, elections: 0.3); // This ends before a retry.

        // A restarted voter that kept its vote is in that term. The bytes of one in an older term may be from another Raft group.
        var mayBeInTerm = voter.Term == term || (voter.Term < term && !(hasRestarted && voter.HasAnsweredStatus));
        var (isAsked, isAnswered) = (asked() > 0 && mayBeInTerm && (isInTime || candidate.Term == term), answered() > 0);
        var hasVoterCampaigned = voter.Term > term; // A longer wait would only make that more likely.
        if (WinsItsTerm(c, candidate, term))
            return true;
        if (!hasControl)
            return false;
        var isWilling = c.TryElect(candidate, [voter], 2 * LongestTimeout, votersGetTime: false);

        // A voter may reject a request by ignoring it. If it grants the very next one, it must have received the first too.
        var isHeard = isAsked && (isAnswered || (isWilling && candidate.Term == term + 1));
        var refusal = isAnswered ? "answered" : "ignored";
        trial.Observe(isHeard, $"{title}{voter} {refusal} the request of {candidate} for term {term}, and {candidate} did not win");
        trial.Control(isWilling, $"{voter} votes for {candidate} right away in a later term");
        if (!(isWilling && isHeard) && !hasVoterCampaigned && (isWilling || WinsAfterWait(c, candidate, voter)))
            c.Profiler.NoteVoterWait(voter.TickedNs - sinceNs);
        return false;
    }

    /// <summary>
    /// Lets a node request pre-votes until it has a working connection to the voter, so that its next request is sent too.
    /// </summary>
    private static void Redial(Conductor c, Member candidate, Member voter)
    {
        c.Drive(candidate, [], () => false, elections: 2);
        c.Drive(
            candidate, [], () => c.Network.Waiting([candidate], [voter]).Any(burst => burst.HasMessage), ElectionActions.RedialElections);
    }

    /// <summary>Lets candidate and voter reconnect, and gives the voter the time that it is known to need before it votes.</summary>
    private static void Prepare(Conductor c, Member candidate, Member voter, long term, long sinceNs, bool isCandidate)
    {
        // With PreVote the wait is harmless, if the voter's requests are dropped. Without it the wait comes last, because the voter must
        // not time out.
        if (c.Profile.HasPreVotes && Wait())
            c.Network.Lose([voter], [candidate]);
        if (!isCandidate && c.Profile.PreVotesKeepTerm is not true) // Such a voter would grant the pre-vote now.
            c.Drive(candidate, [voter], () => candidate.Term >= term, elections: 0.25);
        Wait();
        if (voter.Term > term && c.Profile.VoterWaitNs > c.Profile.ElectionNs)
            c.Profiler.NoteVoterWait(c.Profile.ElectionNs);
        Require(voter.Term <= term, $"{voter} timed out before it was ready to vote");
        Require(candidate.Term < term || isCandidate, $"{candidate} was in term {term} too early");

        bool Wait()
        {
            var leftNs = sinceNs + c.Profile.VoterWaitNs - voter.TickedNs;
            for (var ns = 0L; ns < leftNs; ns += c.Profile.TickNs)
                c.Tick(voter, Math.Min(c.Profile.TickNs, leftNs - ns));
            return leftNs > 0;
        }
    }

    /// <summary>Advances the clock of a voter that rejects every candidate, until it elects this one.</summary>
    private static bool WinsAfterWait(Conductor c, Member candidate, Member voter)
    {
        // With pre-votes it keeps its term however long it waits, so the steps may be large.
        var (stepNs, steps) = c.Profile.HasPreVotes ? (c.Profile.ElectionNs, 12) : (c.Profile.TickNs, c.Profile.Ticks(LongestTimeout));
        for (var step = 0; step < steps; step++)
        {
            if (c.SendsToAll(voter, c.Tick(voter, stepNs)))
                c.Network.Lose([voter], c.All);
            if (c.TryElect(candidate, [voter], LongestTimeout, votersGetTime: false))
                return true;
        }

        return false;
    }

    /// <summary>
    /// How the second of two nodes becomes a candidate in a term that has already begun. Without PreVote it just times out.
    /// </summary>
    private enum Race
    {
        /// <summary>
        /// One pre-vote is delayed, and the request for the other is lost. This fails if the node retries, and so learns the term.
        /// </summary>
        LoseOtherPreVote,

        /// <summary>
        /// Both nodes get the voter's pre-vote, and campaign before it receives either RequestVote. A restart would lose the request.
        /// </summary>
        BothFirst,

        /// <summary>One pre-vote is delayed, and the other is refused by a node that still has a leader.</summary>
        HoldPreVote,

        /// <summary>
        /// Like <see cref="HoldPreVote"/>, with more timeouts after the restart, because a node may detect a closed connection only by
        /// using it.
        /// </summary>
        HoldPreVoteAndRedial,

        /// <summary>The node requests pre-votes only after the restart. That needs <see cref="SystemProfile.PreVotesKeepTerm"/>.</summary>
        AskAfterRestart,
    }
}
