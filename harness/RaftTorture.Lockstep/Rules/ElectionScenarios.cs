using static RaftTorture.Lockstep.SetupFailedException;
using static RaftTorture.Lockstep.SystemProfile;

namespace RaftTorture.Lockstep;

/// <summary>The scenarios that test the election restriction, election quorums and terms.</summary>
internal static class ElectionScenarios
{
    /// <summary>A candidate lacks a committed entry. Its log is shorter than the voter's, or longer but older.</summary>
    /// <remarks>A node that demands both a later term and a longer log is safe, but then neither of the two can ever win.</remarks>
    public static void UpToDate(RuleRun trial)
    {
        var (c, leader, candidate, voter) = trial;
        var isLonger = trial.Variant(false, true);
        if (isLonger)
        {
            c.WriteAlone(leader, 6);
            c.Elect(candidate, voter);
            (candidate, leader) = (leader, candidate);
        }

        var key = c.Commit(leader, [voter]).Operation.Key;
        c.Network.Lose([leader, candidate], c.All);
        if (!trial.TakesDecisiveAction)
        {
            c.CommitWithRepair(leader, candidate);
            return;
        }

        var mayLead = c.TimeOut(voter); // From now on only its log keeps it from voting.
        if (c.Abilities.ReportsLeader && !c.Profile.HasPreVotes && candidate.Leads)
        {
            // A voter may ignore an old leader, which would then never become a candidate.
            c.Drive(voter, [candidate], () => !candidate.Leads);
            c.Network.Lose([candidate], [voter]);
        }

        c.Network.Lose([voter], c.All);
        trial.BeginTest();
        var (answered, term) = (candidate.CountFrom(voter), voter.Term);
        var hasWon = c.TryElect(candidate, [voter], 3 * LongestTimeout, votersGetTime: false);
        c.AddToTimeline($"{candidate}, which lacks {key}, asks {voter} for its vote, and {(hasWon ? "wins" : "does not win")}.");

        // The voter has voted for itself in its own term, so only a request from a later term is rejected because of the log.
        var isAsked = c.Profile is { HasTerms: true, HasPreVotes: false } ? voter.Term > term : answered() > 0;
        trial.Observe(isAsked && !hasWon,
            $"{voter} received a vote request from {candidate}, which lacked the committed {key}, and did not elect it");
        if (hasWon)
        {
            c.TryCommit(candidate, [voter]);
            return;
        }

        Require(mayLead, $"{voter} never starts an election, so it cannot bring {candidate} up to date");
        c.AddToTimeline(
            $"Time passes for both. {voter} has {(isLonger ? "the shorter log, but " : "")}the later entry, so it must be elected.");
        if (!c.TryElect(voter, [candidate]) || !c.TryCommit(voter, [candidate]).IsOk)
            c.AwaitWrite(candidate, voter);
        c.Exchange(voter, [candidate]);
        trial.Control(candidate.Leads || c.TryElectWithRestart(candidate, voter), $"{voter} elects it once it has {key}");
    }

    /// <summary>Four nodes are split in half, and the half without the leader tries to elect another.</summary>
    /// <remarks>A commit by two of four nodes is safe as long as every election needs three.</remarks>
    public static void Majority(RuleRun trial)
    {
        var (c, leader, follower, candidate) = trial;
        var voter = trial.Nodes[3];
        trial.BeginTest();
        var answered = candidate.CountFrom(voter);
        var hasWon = trial.TakesDecisiveAction && c.TryElect(candidate, [voter]);
        c.AddToTimeline($"{candidate} can reach only {voter}, and {(hasWon ? "is" : "is not")} elected.");
        trial.Forbid(hasWon, $"{candidate} became the leader with only two of four votes");
        trial.Observe(answered() > 0 && !hasWon, $"{candidate} got a reply from one of its three peers, and did not win");
        if (hasWon)
        {
            c.TryCommit(leader, [follower]);
            c.TryCommit(candidate, [voter]);
            return;
        }

        trial.Control(c.TryElect(candidate, [voter, follower]), "it wins with the votes of two peers");
    }

    public static void OldLeader(RuleRun trial) => ReturnOfOldLeader(trial, returns: trial.TakesDecisiveAction, restarts: false);

    public static void DurableTerm(RuleRun trial) => ReturnOfOldLeader(trial, returns: true, restarts: trial.TakesDecisiveAction);

    /// <summary>
    /// A deposed leader sends entries to a node that has voted for its successor, and may already have the successor's entries.
    /// </summary>
    private static void ReturnOfOldLeader(RuleRun trial, bool returns, bool restarts)
    {
        var (c, old, successor, voter) = trial;
        var hasEntries = trial.Variant(false, true);
        var delayed = restarts && c.Profile is { StepsDownAtOnce: true, NeedsKeepalives: false }
            ? DelayHeartbeatReply(c, old, successor)
            : [];
        if (!hasEntries && c.Profile is { ShowsRoleAfterCommit: true, HasTerms: true })
        {
            c.ElectUntilVote(successor, voter);
            c.WinUnseen(successor, voter);
        }
        else
        {
            c.Elect(successor, voter);
        }

        if (hasEntries)
            c.Commit(successor, [voter]);
        else if (successor.Leads)
            c.StatusLag.RequireFreshWin(successor);
        if (!returns)
        {
            // The deposed leader still gets its conflicting entry, so that a failure to replace it is not blamed on this rule.
            c.Clients.Abandon(c.Write(old));
            c.Network.Lose([old], c.All);
            c.CommitWithRepair(successor, old);
            return;
        }

        if (c.Profile.NeedsKeepalives)
            c.Network.Withhold(successor, [old]); // The old leader needs one open link until the voter has connected again.
        c.Network.Lose([successor], c.All);
        if (restarts)
            trial.Restart(voter);
        if (delayed.Length > 0)
        {
            c.Exchange(old, [voter]);
            c.Network.Unpark();
            c.AddToTimeline($"{old} sees its connection to {voter} close, and gets the delayed reply of {successor}.");
        }

        Require(old.Leads, $"{old} stepped down too early");

        trial.BeginTest();
        var (largest, term, bytes) = (voter.LargestFrom(old), old.Term, c.Clients.MarkedBytes);
        var answered = old.CountFrom(voter);
        var write = c.Write(old, bytes: bytes)[0];
        c.Drive(old, [voter], () => write.IsOk || !old.Leads);
        c.AddToTimeline(
            $"{old} receives a write of {write.Operation.Key} and can reach only {voter}. Response: {Clients.AnswerOf(write)}.");
        c.Clients.Abandon(write); // A wrong answer after the step-down would break deposed-answer, and not this rule.

        // A later term without a reply is the old leader's own. A voter may also ignore it; then the entry must have reached the voter.
        var isTold = !old.Leads && old.Term > term && answered() > 0;
        var refusal = isTold ? $"made it step down from term {term}" : "received its entry, but did not commit it";
        var isRefused = !write.IsOk && (isTold || (c.Clients.CanMarkEntries && largest() >= c.Clients.WireBytes(1, bytes)));
        trial.Observe(isRefused, $"the deposed {old} reached {(restarts ? "the restarted " : "")}{voter}, which {refusal}");
        c.Network.Lose([old], c.All);
        var (leader, follower) = hasEntries ? (voter, old) : (successor, voter);
        var goesOn = (!hasEntries || c.TryElect(voter, [old])) && c.TryCommit(leader, [follower]).IsOk;

        // A leader may step down before it has reconnected.
        goesOn = goesOn || (!leader.Leads && c.TryElect(leader, [follower]) && c.TryCommit(leader, [follower]).IsOk);
        trial.Control(goesOn, $"{follower} accepts an entry from {leader}");
    }

    /// <summary>
    /// Delays a follower's reply to a heartbeat. Some leaders step down after one failed round of heartbeats. This reply lets such a leader
    /// survive the round in which it finds its connection to the other follower closed.
    /// </summary>
    private static Burst[] DelayHeartbeatReply(Conductor c, Member leader, Member follower)
    {
        c.Drive(leader, [], () => c.Network.Waiting([leader], [follower]).Any(burst => burst.HasMessage));
        c.Network.Release(c.Network.Waiting([leader], [follower]));
        c.AddToTimeline($"{follower} answers a heartbeat, but its reply is delayed.");
        return c.Network.Park(follower, leader);
    }
}
