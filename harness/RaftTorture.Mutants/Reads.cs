namespace RaftTorture.Mutants;

/// <summary>Serves reads as soon as it believes that it leads (thesis 6.4 requires a quorum's confirmation).</summary>
[Mutant("Q01", Property.Linearizability,
    Source = "dqlite #258, go-dqlite #207",
    Bug = "A leader serves reads without confirming its leadership.",
    Exposure = "A partitioned leader, with clients on both sides.")]
public sealed class ReadsWithoutAsking : RaftRules
{
    public override bool MayServeRead(bool isConfirmedByQuorum, bool hasCommittedInTerm) => true;
}

/// <summary>Answers reads as a follower, from its local state (thesis 6.4).</summary>
[Mutant("Q02", Property.Linearizability,
    Source = "ZooKeeper does this unless a client asks for a sync",
    Bug = "A follower answers reads from its own state.",
    Exposure = "A follower that lags.")]
public sealed class ReadsAsFollower : RaftRules
{
    public override bool MayReadAlone(bool knowsLeader) => knowsLeader;
}

/// <summary>Serves reads before it knows what earlier leaders have acknowledged (thesis 6.4 waits for a commit in its own term).</summary>
[Mutant("Q03", Property.Linearizability,
    Source = "thesis 6.4, step 1; RedisRaft #18, #19",
    Bug = "A leader serves reads before it has committed an entry of its term.",
    Exposure = "A new leader that does not know the old one's commit index.")]
public sealed class ReadsBeforeCommitting : RaftRules
{
    public override bool MayServeRead(bool isConfirmedByQuorum, bool hasCommittedInTerm) => isConfirmedByQuorum || !hasCommittedInTerm;
}

/// <summary>Accepts one reply less than a quorum as a confirmation (thesis 6.4, step 3).</summary>
[Mutant("Q05", Property.Linearizability,
    Source = "openraft d60f1e8",
    Bug = "A read is confirmed by one server less than a quorum.",
    Exposure = "A leader that is partitioned with nearly half of the cluster.")]
public sealed class ReadsBelowQuorum : RaftRules
{
    public override bool ConfirmsLeader(int count, int members) => count >= members / 2;
}

/// <summary>Counts a reply to an old round as a confirmation of the latest one (by thesis 6.4, it confirms only its own round).</summary>
[Mutant("Q06", Property.Linearizability,
    Source = "etcd #20418, RATIS-1773",
    Bug = "Late replies to an earlier round confirm a newer read.",
    Exposure = "Late replies, and a leader that has been replaced meanwhile.")]
public sealed class ConfirmsNewerReads : RaftRules
{
    public override long ConfirmedRound(long answered, long latest) => answered > 0 ? latest : answered;
}

/// <summary>Starts a lease when the replies arrive (thesis 6.4.1 starts it when the round was sent).</summary>
[Mutant("Q08", Property.Linearizability,
    Source = "JRaft #34",
    Bug = "A lease starts when the replies arrive, not when the requests were sent.",
    Exposure = "Replies that are late by half an election timeout, and then a partitioned leader.")]
public sealed class LeasesFromAnswer : RaftRules
{
    public override long LeaseBeginsMs(long sentMs, long answeredMs) => answeredMs;
}

/// <summary>Measures elections and leases with the wall clock (thesis 6.4.1 assumes a bounded drift).</summary>
[Mutant("Q09", Property.Linearizability,
    Source = "Nebula #2723, JRaft #24",
    Bug = "Leases use the wall clock, which is set back now and then.",
    Exposure = "A clock that is set back during a lease, and then a partitioned leader.",
    IsOnWallClock = true)]
public sealed class TrustsWallClock : IHooksMutant
{
    private const long EveryMs = 1_000;
    private const long BackMs = 400;

    public ReplicaHooks Hooks => new() { Clock = PutBack };

    /// <summary>A clock that is set back for one second, correct for the next, and so on.</summary>
    private static long PutBack(long nowMs) => nowMs - (nowMs / EveryMs % 2 * BackMs);
}

/// <summary>Keeps its lease after it has told a successor to start an election (thesis 3.10, 6.4.1).</summary>
[Mutant("Q10", Property.Linearizability,
    Source = "invented for this catalog: no known case",
    Bug = "A leader serves lease reads after it has started a leadership transfer.",
    Exposure = "A leadership transfer during reads.")]
public sealed class KeepsLeaseAfterHandover : RaftRules
{
    public override bool MayHoldLease(bool hasHandedOver) => true;
}

/// <summary>Checks its lease before it reads the state, and not after. The process may be suspended between the two.</summary>
[Mutant("Q11", Property.Linearizability,
    Source = "TiKV #964",
    Bug = "A lease read is answered without checking the lease again after reading the state.",
    Exposure = "A process that is suspended between the clock check and the read.",
    Equivalent = "the node reads its clock after it has taken a batch. "
        + "Each lease read arrived before that, so a write that overtakes it is concurrent with it.")]
public sealed class LooksAtLeaseFirst : EffectMutant
{
    protected override Effect Break(Effect effect) => effect is Effect.AnswerRead answer ? answer with { LeaseEndMs = null } : effect;
}

/// <summary>Votes for candidates although it hears from a leader (thesis 4.2.3; leases depend on this rule).</summary>
[Mutant("Q12", Property.Linearizability,
    Source = "etcd: a configuration that it forbids",
    Bug = "The node votes although it hears from a leader, while leaders serve lease reads.",
    Exposure = "A server that does not hear from the leader becomes a candidate during the lease.")]
public sealed class VotesDespiteLeader : RaftRules
{
    public override bool DisregardsCandidates(long sinceLeaderMs, int electionTimeoutMinMs) => false;
}

/// <summary>Answers reads after a restart before it knows of any leader (thesis 6.4).</summary>
[Mutant("Q13", Property.Linearizability,
    Source = "etcd #3879, RedisRaft #18",
    Bug = "A restarted server answers reads before it has heard from a leader.",
    Exposure = "A restart, and a read immediately after it.")]
public sealed class ReadsWithoutLeader : RaftRules
{
    public override bool MayReadAlone(bool knowsLeader) => !knowsLeader;
}

/// <summary>Votes right after a restart, although a lease may rely on its last reply (thesis 6.4.1).</summary>
[Mutant("Q14", Property.Linearizability,
    Source = "invented for this catalog: no known case",
    Bug = "A restarted node votes at once, while its leader still has a lease.",
    Exposure = "A voter that restarts within the lease, while another one campaigns.")]
public sealed class ForgetsLeaseAtRestart : RaftRules
{
    public override bool MaySupportLease(bool isRestarted, ReadMode readMode) => false;
}
