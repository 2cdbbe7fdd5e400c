using static RaftTorture.Scenarios.Lockstep.Conductor;

namespace RaftTorture.Scenarios.Lockstep;

/// <summary>The scenarios of votes and terms. Each returns its evidence that the situation was built.</summary>
internal static class ElectionScenarios
{
    /// <summary>Two candidates of one term ask the same voter.</summary>
    public static string OneVote(RuleTrial trial)
    {
        var (c, voter, first, second) = Cast(trial);
        var preVotes = BeginRace(c, voter, first, second, helper: first);
        Win(c, first, voter);
        return AskInSameTerm(trial, second, voter, preVotes, first.Term);
    }

    /// <summary>The same, but the voter restarts between their requests.</summary>
    public static string DurableVote(RuleTrial trial)
    {
        var (c, voter, first, second) = Cast(trial);
        var preVotes = BeginRace(c, voter, first, second, helper: first);
        Win(c, first, voter);
        c.Restart(voter);
        return AskInSameTerm(trial, second, voter, preVotes, first.Term);
    }

    /// <summary>A candidate restarts, before or after it has won, and is asked by another candidate of its term.</summary>
    public static string OwnVote(RuleTrial trial)
    {
        var (c, voter, first, second) = Cast(trial);
        var preVotes = BeginRace(c, voter, first, second, helper: voter);
        var term = first.Term;
        if (trial.Guess(false, true))
            Win(c, first, voter);
        c.Lose([first], [second]);
        c.Restart(first);
        var evidence = AskInSameTerm(trial, second, first, preVotes, term);
        return second.Leads && second.Term == term
            ? throw new BrokenElectionException($"{second} leads term {term} by the vote of {first}, which had voted for itself")
            : evidence;
    }

    /// <summary>A vote arrives when its candidate runs for the next term, of which nobody has heard.</summary>
    public static string OldVote(RuleTrial trial)
    {
        var (c, voter, candidate, third) = Cast(trial);
        Retire(c, voter);
        var hasPreVote = BeginCampaign(c, candidate, voter);
        var term = candidate.Term;
        c.Release(c.Waiting([candidate], [voter]));
        Require(voter.Term == term, $"{voter} did not hear the request for its vote");
        var vote = c.Park(voter, candidate).LastOrDefault(burst => burst.Bytes > 0);
        c.Say($"{voter} answers its request for a vote, but the answer is delayed.");

        c.Lose([candidate], [third]);
        if (hasPreVote)
            c.TimeOut(third);
        c.Lose([third], [candidate]);
        c.Campaign(candidate, hasPreVote ? [third] : []);
        c.RequireOpen(vote, "vote");
        Require(!candidate.Leads, $"{candidate} won before the vote arrived");
        trial.BeginTest();
        c.Unpark();
        c.Say($"{candidate} runs for term {candidate.Term}. Its requests are held, and the answer of term {term} arrives.");
        return candidate.Leads
            ? throw new BrokenElectionException($"{candidate} leads term {candidate.Term}, although no node has heard its request")
            : $"a vote of term {term} reached a candidate of term {candidate.Term}";
    }

    /// <summary>A candidate lacks a committed entry. Its log is shorter than the voter's, or longer but older.</summary>
    /// <remarks>A node that demands both a later term and a longer log is safe, but then neither of the two can ever win.</remarks>
    public static string UpToDate(RuleTrial trial)
    {
        var (c, leader, second, voter) = Cast(trial);
        var (candidate, isLonger) = (second, trial.Guess(false, true));
        if (isLonger)
        {
            c.WriteAlone(leader, 6);
            c.Elect(second, voter);
            (candidate, leader) = (leader, second);
        }

        var write = c.Commit(leader, [voter]);
        c.Lose([leader, candidate], c.All);
        var mayLead = c.TimeOut(voter); // From now on only its log keeps it from voting.
        c.Lose([voter], c.All);

        trial.BeginTest();
        var heard = candidate.ReceivedFrom(voter);
        var hasWon = c.TryElect(candidate, [voter], 6);
        c.Say($"{candidate}, which lacks {write.Operation.Key}, asks {voter} for its vote, and {(hasWon ? "wins" : "does not win")}.");
        Require(candidate.ReceivedFrom(voter) > heard, $"{voter} did not answer {candidate}");
        if (hasWon)
        {
            c.TryCommit(candidate, [voter]);
        }
        else if (isLonger && mayLead)
        {
            c.Say($"Time passes for both. {voter} has the shorter log, but the later entry, so it must get the vote of {candidate}.");
            c.AwaitService(candidate, voter);
        }

        return $"a candidate with a {(isLonger ? "longer but older" : "shorter")} log got an answer";
    }

    /// <summary>Four nodes split in halves. If both halves commit, one of them loses its write.</summary>
    public static string Majority(RuleTrial trial)
    {
        var (c, leader, follower, candidate) = Cast(trial);
        var voter = trial.Nodes[3];
        trial.BeginTest();
        var heard = (leader.ReceivedFrom(follower), candidate.ReceivedFrom(voter));
        c.TryCommit(leader, [follower]);
        c.Lose([leader], [candidate, voter]);
        var hasWon = c.TryElect(candidate, [voter]);
        c.Say($"{candidate} reaches only {voter}, and {(hasWon ? "is" : "is not")} elected.");
        Require(leader.ReceivedFrom(follower) > heard.Item1 && candidate.ReceivedFrom(voter) > heard.Item2, "a half did not talk");
        if (hasWon)
            c.TryCommit(candidate, [voter]);
        return "two of four nodes were asked to commit, and two to elect";
    }

    public static string OldLeader(RuleTrial trial) => ReturnOfOldLeader(trial, restarts: false);

    public static string DurableTerm(RuleTrial trial) => ReturnOfOldLeader(trial, restarts: true);

    internal static (Conductor Conductor, Member Leader, Member Second, Member Third) Cast(RuleTrial trial) =>
        (trial.Conductor, trial.Nodes[0], trial.Nodes[1], trial.Nodes[2]);

    /// <summary>A deposed leader sends entries to a node that has voted for its successor, and perhaps has entries of that.</summary>
    private static string ReturnOfOldLeader(RuleTrial trial, bool restarts)
    {
        var (c, old, successor, voter) = Cast(trial);
        c.Elect(successor, voter);
        var hasEntries = trial.Guess(false, true);
        if (hasEntries)
            c.Commit(successor, [voter]);
        c.Lose([successor], c.All);
        if (restarts)
            c.Restart(voter);
        Require(old.Leads, $"{old} stepped down too early");

        trial.BeginTest();
        var heard = voter.ReceivedFrom(old);
        c.TryCommit(old, [voter]);
        Require(voter.ReceivedFrom(old) > heard, $"{old} did not reach {voter}");
        c.Lose([old], c.All);
        if (!hasEntries)
            c.TryCommit(successor, [voter]);
        else if (c.TryElect(voter, [old]))
            c.TryCommit(voter, [old]);
        return $"a deposed leader reached a {(restarts ? "restarted " : "")}voter of its successor";
    }

    /// <summary>The leader loses its office without a new term. It is then a voter that keeps to nobody.</summary>
    private static void Retire(Conductor c, Member leader)
    {
        c.StepDown(leader);
        c.Release(c.Waiting([leader], c.All));
        if (leader.Leads)
            c.Exchange(leader, c.Others(leader), rounds: 1);
    }

    /// <param name="terms">How often it times out, if that begins a term each time.</param>
    /// <returns>Whether the system asks for pre-votes (thesis, section 9.6).</returns>
    private static bool BeginCampaign(Conductor c, Member candidate, Member voter, Action? beforePreVotes = null, int terms = 1)
    {
        var term = candidate.Term;
        c.TimeOut(candidate);
        var hasPreVote = candidate.Term == term;
        if (!hasPreVote)
            c.Drive(candidate, [], () => candidate.Term >= term + terms, 3 * terms);
        if (hasPreVote)
        {
            beforePreVotes?.Invoke();
            c.Campaign(candidate, voter);
        }

        c.Say($"{candidate} times out, and runs for term {candidate.Term}.");
        return hasPreVote;
    }

    /// <summary>Makes the first node a candidate, and lets the second one become a candidate of the same term later.</summary>
    /// <param name="helper">Gives the second one its pre-vote, which nobody would give once the term has begun.</param>
    /// <returns>That pre-vote, which is held; null if the system has none.</returns>
    private static Burst[]? BeginRace(Conductor c, Member voter, Member first, Member second, Member helper)
    {
        Burst[]? preVotes = null;
        Retire(c, voter);

        // The terms in between let the second one use up pooled connections that a restart has ended.
        BeginCampaign(c, first, voter, CollectPreVote, terms: 4);
        return preVotes;

        void CollectPreVote()
        {
            c.TimeOut(second);
            c.Release(c.Waiting([second], [helper]));
            preVotes = c.Waiting([helper], [second]);
            c.Lose([second], c.Others(second, helper));
        }
    }

    private static void Win(Conductor c, Member candidate, Member voter)
    {
        var term = candidate.Term;
        Require(c.Drive(candidate, [voter], () => candidate.Leads) && candidate.Term == term, $"{candidate} did not win term {term}");
        c.Say($"{voter} votes for it, and {candidate} leads term {term}. Its first messages are held.");
    }

    private static string AskInSameTerm(RuleTrial trial, Member candidate, Member voter, Burst[]? preVotes, long term)
    {
        var c = trial.Conductor;
        c.Drive(candidate, [voter], () => candidate.Term >= term, elections: 0.25); // Connections are made again.
        Require(candidate.Term < term, $"{candidate} was in term {term} too early");
        if (preVotes is null)
            c.Drive(candidate, [], () => candidate.Term >= term, elections: 12);
        else
            c.Release(preVotes, () => candidate.Term >= term);
        Require(candidate.Term == term, $"{candidate} did not become a candidate of term {term}");

        trial.BeginTest();
        c.Say($"{candidate} runs for term {term} too, and asks {voter}.");
        var heard = candidate.ReceivedFrom(voter);
        c.Drive(candidate, [voter], () => candidate.Leads || candidate.Term > term, elections: 0.3); // It ends before a later request.
        Require(candidate.ReceivedFrom(voter) > heard, $"{voter} did not answer the second candidate");
        return $"a second candidate of term {term} got an answer";
    }
}
