namespace RaftTorture.Simulation.Invariants;

/// <summary>A guarantee of Raft.</summary>
/// <param name="Name">The paper's name for it, where it has one.</param>
/// <param name="Invariants">The names of the <see cref="Invariant"/>s that check it together.</param>
/// <param name="Events">The events of a trace that show it; none if no trace can.</param>
/// <param name="Remark">What the check of a trace does not cover, or null.</param>
/// <param name="IsSelfReported">
/// Whether its check in a trace depends on what nodes report about their disks. Such reports can show a violation, but cannot prove that
/// there is none.
/// </param>
public sealed record Guarantee(
    int Number, string Name, string[] Invariants, string[] Events, string? Remark = null, bool IsSelfReported = false)
{
    public static readonly IReadOnlyList<Guarantee> All =
    [
        new(1, "election safety", [nameof(ElectionSafety)], ["BecomeLeader", "SendAppendEntriesRequest"]),
        new(2, "vote once", [nameof(VoteOnce)], ["SendRequestVoteResponse", "SendRequestVoteRequest"]),
        new(3, "persist before send", [nameof(PersistBeforeSend)], ["Ready"], IsSelfReported: true),
        new(4, "leader append-only", [nameof(LeaderAppendOnly)], ["Append"]),
        new(5, "log matching", [nameof(LogMatching)], ["Append"]),
        new(6, "leader completeness", [nameof(LeaderCompleteness)], ["BecomeLeader"]),
        new(7, "state machine safety", [nameof(StateMachineSafety)], ["Applied"]),
        new(8, "a commit has a quorum", [nameof(CommittedIsDurable)], ["Commit"], IsSelfReported: true),
        new(9, "commit rule", [nameof(CommitRule)], ["Commit"]),
        new(10, "monotone", [nameof(Monotone), nameof(FollowerProgress)],
            ["BecomeFollower", "BecomeCandidate", "Commit", "FollowerCommit"], "traces do not contain matchIndex"),
        new(11, "order of indexes", [nameof(IndexOrder), nameof(FollowerProgress)],
            ["Append", "Applied", "Compact"], "traces do not contain matchIndex and nextIndex"),
        new(12, "follower's commit verified", [nameof(LeaderCommitsFirst)], ["FollowerCommit"]),
        new(13, "honest acknowledgement", [nameof(HonestAck), nameof(PersistBeforeSend)],
            ["SendAppendEntriesResponse"], IsSelfReported: true),
        new(14, "acknowledgement kept", [nameof(AckIsKept)], ["SendAppendEntriesResponse"], IsSelfReported: true),
        new(15, "truncation guard", [nameof(TruncationGuard)], ["Truncate"]),
        new(16, "client told the truth", [nameof(AcknowledgedIsApplied), nameof(CorrectAnswer)],
            [], "traces do not contain the replies to clients"),
        new(17, "fresh read", [nameof(FreshRead)], ["ReadAnswered"], "lease reads are not checked"),
        new(18, "leases disjoint", [nameof(LeaseDisjoint)], [], "traces do not contain the true time, which leases depend on"),
        new(19, "configurations overlap", [nameof(ConfigurationOverlap)], ["BecomeLeader", "Commit"]),
        new(20, "one change at a time", [nameof(OneChangeAtATime)], ["ChangeConf"]),
        new(21, "exactly once", [nameof(ExactlyOnce)], [], "traces do not contain the session of a command"),
        new(22, "restart fidelity", [nameof(RestartFidelity)], ["InitState"], IsSelfReported: true),
        new(23, "snapshot equivalence", [nameof(SnapshotEquivalence)], ["SnapshotInstalled", "InitState"]),
        new(24, "convergence", [nameof(Convergence)], [], "traces do not show when all faults are over"),
        new(25, "no zombies", [nameof(NoZombies), nameof(RestartFidelity)], ["Append"]),
    ];
}
