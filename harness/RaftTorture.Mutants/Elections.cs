namespace RaftTorture.Mutants;

/// <summary>Restarts without its vote (Figure 2: votedFor is persistent).</summary>
[Mutant("E01", Property.ElectionSafety,
    Source = "JRaft #1241, RedisRaft 46a6ad0",
    Bug = "The node loses its vote at a restart.",
    Exposure = "A voter is killed between the vote requests of two candidates in the same term.")]
public sealed class ForgetsItsVote : RaftRules
{
    public override HardState Recover(HardState durable, SnapshotMeta snapshot) => durable with { VotedFor = null };
}

/// <summary>Makes its term durable but not its vote (Figure 2: both are persistent).</summary>
[Mutant("E01b", Property.ElectionSafety,
    Source = "JRaft #1241 9f6f5dc",
    Bug = "The node does not make its vote durable.",
    Exposure = "A voter is killed between the vote requests of two candidates in the same term.")]
public sealed class NeverPersistsVote : EffectMutant
{
    protected override Effect Break(Effect effect) =>
        effect is Effect.Persist { HardState: { } state } persist ? persist with { HardState = state with { VotedFor = null } } : effect;
}

/// <summary>Restarts in term zero (Figure 2: currentTerm is persistent).</summary>
[Mutant("E02", Property.ElectionSafety,
    Source = "invented for this catalog: no known case",
    Bug = "The node restarts in term 0.",
    Exposure = "A kill after the term has increased.")]
public sealed class ForgetsItsTerm : RaftRules
{
    public override HardState Recover(HardState durable, SnapshotMeta snapshot) => HardState.Initial;
}

/// <summary>Makes neither its term nor its vote durable (Figure 2: both are persistent).</summary>
[Mutant("E02b", Property.ElectionSafety,
    Source = "invented for this catalog: no known case",
    Bug = "The node does not make its term durable.",
    Exposure = "A kill after the term has increased.")]
public sealed class NeverPersistsTerm : EffectMutant
{
    protected override Effect Break(Effect effect) => effect is Effect.Persist persist ? persist with { HardState = null } : effect;
}

/// <summary>Votes for every candidate, more than once a term (section 5.2 allows one vote).</summary>
[Mutant("E04", Property.ElectionSafety,
    Source = "Camunda #5356, Nebula #2405",
    Bug = "The node votes for every candidate, more than once per term.",
    Exposure = "Two candidates in the same term.")]
public sealed class VotesForEverybody : RaftRules
{
    public override bool MayVoteFor(NodeId candidate, NodeId? votedFor) => true;
}

/// <summary>Votes without comparing logs (section 5.4.1 requires it).</summary>
[Mutant("E06", Property.LeaderCompleteness,
    Source = "invented for this catalog: no known case",
    Bug = "The node votes without comparing the candidate's log with its own.",
    Exposure = "A server that lags behind becomes a candidate after a heal.")]
public sealed class IgnoresLogs : RaftRules
{
    public override bool IsUpToDate(Term candidateLastTerm, LogIndex candidateLastIndex, Term lastTerm, LogIndex lastIndex) => true;
}

/// <summary>Votes for the longer log, whatever its last term (section 5.4.1 compares terms first).</summary>
[Mutant("E07a", Property.LeaderCompleteness,
    Source = "invented for this catalog: no known case",
    Bug = "The node votes for the longer log and ignores the last term.",
    Exposure = "An old leader that was partitioned with many uncommitted entries becomes a candidate.")]
public sealed class ComparesLengthOnly : RaftRules
{
    public override bool IsUpToDate(Term candidateLastTerm, LogIndex candidateLastIndex, Term lastTerm, LogIndex lastIndex) =>
        candidateLastIndex >= lastIndex;
}

/// <summary>Requires both a later term and a longer log, although the later term alone decides (section 5.4.1).</summary>
[Mutant("E07b", Property.Availability,
    Source = "openraft a48a328",
    Bug = "The node votes only for a log that is both newer and longer.",
    Exposure = "Diverging logs: the old leader's is longer, its successor's has the later term.")]
public sealed class RequiresTermAndLength : RaftRules
{
    public override bool IsUpToDate(Term candidateLastTerm, LogIndex candidateLastIndex, Term lastTerm, LogIndex lastIndex) =>
        candidateLastTerm >= lastTerm && candidateLastIndex >= lastIndex;
}

/// <summary>Counts replies to its RequestVote instead of voters (section 5.2).</summary>
[Mutant("E09", Property.ElectionSafety,
    Source = "invented for this catalog: no known case",
    Bug = "A candidate counts a duplicated vote twice.",
    Exposure = "A network that duplicates messages, and two candidates in the same term among five nodes.")]
public sealed class CountsAnswers : RaftRules
{
    public override int CountVotes(IEnumerable<NodeId> granted) => granted.Count();
}

/// <summary>Accepts half of an even cluster as a majority (section 5.2).</summary>
[Mutant("E10", Property.ElectionSafety,
    Source = "hashicorp/raft 163a55f",
    Bug = "The node treats half of an even-sized cluster as a majority.",
    Exposure = "A partition that splits a cluster into equal halves.")]
public sealed class HalfIsEnough : RaftRules
{
    public override bool IsQuorum(int count, int members) => 2 * count >= members;
}

/// <summary>Adopts the term of a pre-vote request, although no server has entered that term (thesis 9.6).</summary>
[Mutant("E11", Property.Availability,
    Source = "canonical/raft c1722d1",
    Bug = "The node enters the term of a pre-vote request.",
    Exposure = "An election.")]
public sealed class EntersPreVotes : RaftRules
{
    public override bool EntersTermOf(Message message, Term current) =>
        message.Term > current && message is not Message.VoteReply { IsPreVote: true, IsGranted: true };
}

/// <summary>Ignores the higher term of a candidate (section 5.1 requires adopting it).</summary>
[Mutant("E12", Property.Availability,
    Source = "invented for this catalog: no known case",
    Bug = "The node ignores the higher term in a vote request.",
    Exposure = "An election.")]
public sealed class RefusesWithoutLearning : RaftRules
{
    public override bool EntersTermOf(Message message, Term current) => message is not Message.RequestVote && base.EntersTermOf(message, current);
}

/// <summary>Does not step down when a reply has a higher term (section 5.1).</summary>
[Mutant("E13", Property.Availability,
    Source = "willemt/raft 75b0104, rogue leaders",
    Bug = "A leader ignores the higher term in replies.",
    Exposure = "A partitioned leader returns and gets replies of a higher term.")]
public sealed class IgnoresTermInReplies : RaftRules
{
    public override bool EntersTermOf(Message message, Term current) => message is not Message.AppendReply && base.EntersTermOf(message, current);
}

/// <summary>Stays a candidate although its term has a leader (section 5.2 requires it to become a follower).</summary>
[Mutant("E14", Property.Availability,
    Source = "invented for this catalog: no known case",
    Bug = "A candidate ignores the leader of its own term.",
    Exposure = "Two candidates in the same term.")]
public sealed class StaysCandidate : RaftRules
{
    public override bool YieldsToLeader(Role role) => role is not (Role.Candidate or Role.PreCandidate);
}

/// <summary>Accepts requests from a leader of an earlier term (section 5.1 requires rejecting them).</summary>
[Mutant("E15", Property.StateMachineSafety,
    Source = "invented for this catalog: no known case",
    Bug = "The node accepts AppendEntries from a leader of an earlier term.",
    Exposure = "An old leader's entries arrive after an election.")]
public sealed class HearsOldLeaders : RaftRules
{
    public override bool IsStale(Term leaders, Term current) => false;
}

/// <summary>Always uses the same election timeout (section 5.2 randomises it).</summary>
[Mutant("E16", Property.Availability,
    Source = "hashicorp/raft cda1ee8, all servers with one seed",
    Bug = "All election timeouts are equal.",
    Exposure = "All nodes start at the same time, with clocks of the same speed.")]
public sealed class NeverVariesTimeouts : RaftRules
{
    public override long ElectionTimeoutMs(long drawnMs, int shortestMs) => shortestMs;
}

/// <summary>Resets its election timer at every RequestVote, granted or not (section 5.2).</summary>
[Mutant("E17", Property.Availability,
    Source = "notes on Raft that reset the timer after any request for a vote",
    Bug = "A refused vote request resets the election timer.",
    Exposure = "A candidate that cannot win keeps requesting votes.")]
public sealed class IsPutOffByAnybody : RaftRules
{
    public override bool PutsOffElection(bool isGranted, bool isPreVote) => true;
}

/// <summary>Does not reset its election timer when it grants a vote (section 5.2).</summary>
[Mutant("E18", Property.Availability,
    Source = "invented for this catalog: no known case",
    Bug = "A vote for another node does not reset the election timer.",
    Exposure = "A voter whose election timeout is nearly over.",
    Equivalent = "it costs an additional election now and then. "
        + "The next timeouts are random again, so one node wins, and no run counts elections.")]
public sealed class CampaignsRightAfterVoting : RaftRules
{
    public override bool PutsOffElection(bool isGranted, bool isPreVote) => false;
}
