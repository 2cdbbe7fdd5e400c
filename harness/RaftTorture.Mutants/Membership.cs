namespace RaftTorture.Mutants;

/// <summary>Changes the configuration before the leader has committed an entry in its term: Ongaro's single-server bug of 2015.</summary>
[Mutant("M01", Property.StateMachineSafety,
    Source = "Ongaro, errata of July 2015 to his own dissertation",
    Bug = "A leader starts a membership change before it has committed an entry of its term.",
    Exposure = "Two successive leaders, each with an uncommitted change to the same old configuration.")]
public sealed class ReconfiguresBeforeCommitting : RaftRules
{
    public override bool MayChangeMembership(bool isAnotherUncommitted, bool hasCommittedInTerm) => !isAnotherUncommitted;
}

/// <summary>Changes the configuration while an earlier change is uncommitted (thesis 4.1 allows one at a time).</summary>
[Mutant("M02", Property.StateMachineSafety,
    Source = "etcd #11284",
    Bug = "A leader starts a membership change while an earlier change is uncommitted.",
    Exposure = "Successive removals during a partition.")]
public sealed class ChangesTwoAtOnce : RaftRules
{
    public override bool MayChangeMembership(bool isAnotherUncommitted, bool hasCommittedInTerm) => hasCommittedInTerm;
}

/// <summary>Keeps using a configuration whose entry was removed from the log (section 6).</summary>
[Mutant("M05", Property.StateMachineSafety,
    Source = "invented for this catalog: no known case",
    Bug = "A configuration stays in effect although its entry was truncated.",
    Exposure = "An uncommitted membership change whose leader is replaced.")]
public sealed class KeepsTruncatedConfiguration : RaftRules
{
    public override bool FallsWith(LogIndex configuration, LogIndex firstRemoved) => false;
}

/// <summary>Promotes a learner however far it lags behind (thesis 4.2.1 waits until it has caught up).</summary>
[Mutant("M06", Property.Availability,
    Source = "EastGuard #150",
    Bug = "A leader promotes a learner that is far behind.",
    Exposure = "A learner that is not running is promoted, and then one voter fails.")]
public sealed class PromotesAnybody : RaftRules
{
    public override bool MayPromote(long entriesBehind, int maxEntriesBehind) => true;
}

/// <summary>Refuses to vote until it knows of its own promotion (by thesis 4.2.2, a vote depends only on the candidate's log).</summary>
[Mutant("M08b", Property.Availability,
    Source = "raft-rs #57, etcd #10998",
    Bug = "A promoted learner refuses to vote until it has the entry that promotes it.",
    Exposure = "A leader that dies right after a promotion.")]
public sealed class RefusesVotesAfterPromotion : RaftRules
{
    public override bool MayVote(bool isVoterHere) => isVoterHere;
}
