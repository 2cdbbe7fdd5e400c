using RaftTorture.Raft;
using RaftTorture.Simulation.Invariants;
using RaftTorture.Simulation.Runs;
using RaftTorture.TestKit;
using static RaftTorture.Simulation.Tests.Invariants.ByHand;
using static RaftTorture.TestKit.Nodes;

namespace RaftTorture.Simulation.Tests.Invariants;

/// <summary>Each invariant gets a constructed state that it must reject, and a similar one that it must accept.</summary>
public sealed class InvariantTests
{
    [Test]
    public void Election_safety_rejects_a_second_leader_of_a_term()
    {
        var invariant = new ElectionSafety();
        Show(invariant, Leader(N1, term: 1), Leader(N2, term: 2), Leader(N1, term: 1));
        AssertRejects(() => Show(invariant, Leader(N3, term: 2)));
        AssertRejects(() => invariant.OnSend(Append(N3, term: 1), new DurableStateView(N3)));
    }

    [Test]
    public void Vote_once_rejects_a_second_vote_and_a_candidates_vote_for_another()
    {
        var invariant = new VoteOnce();
        invariant.OnSend(Vote(N1, forCandidate: N2, term: 1), new DurableStateView(N1));
        invariant.OnSend(Vote(N1, forCandidate: N2, term: 1), new DurableStateView(N1));
        invariant.OnSend(Candidacy(N2, term: 1), new DurableStateView(N2));
        AssertRejects(() => invariant.OnSend(Vote(N1, forCandidate: N3, term: 1), new DurableStateView(N1)));
        AssertRejects(() => invariant.OnSend(Vote(N2, forCandidate: N1, term: 1), new DurableStateView(N2)));
    }

    [Test]
    public void Leader_append_only_rejects_a_leader_that_loses_its_own_entry()
    {
        var invariant = new LeaderAppendOnly();
        Show(invariant, Leader(N1, term: 2, log: [1, 2]), Leader(N1, term: 2, log: [1, 2, 2]));
        AssertRejects(() => Show(invariant, Leader(N1, term: 2, log: [1, 2])));
    }

    [Test]
    public void Log_matching_rejects_the_same_entry_with_a_different_predecessor_or_command()
    {
        var invariant = new LogMatching();
        Show(invariant, Follower(N1, log: [1, 3]), Follower(N2, log: [1, 2]));
        AssertRejects(() => Show(invariant, Follower(N2, log: [1, 2, 3]), Follower(N3, log: [1, 3, 3])));
        var namesake = At(1, term: 1) with { Payload = new byte[] { 9 } };
        AssertRejects(() => Show(invariant, Follower(N3, log: []) with { Log = [namesake] }));
    }

    [Test]
    public void Leader_completeness_rejects_a_later_leader_without_a_committed_entry()
    {
        var invariant = new LeaderCompleteness();
        Show(invariant, Leader(N1, term: 2, log: [1, 2], commit: 2), Leader(N2, term: 3, log: [1, 2, 3]));
        AssertRejects(() => Show(invariant, Leader(N3, term: 4, log: [1, 3])));
    }

    [Test]
    public void Leader_completeness_accepts_a_leader_of_an_earlier_term_that_wins_late()
    {
        var invariant = new LeaderCompleteness();
        Show(invariant, Leader(N1, term: 4, log: [1, 4], commit: 2), Leader(N2, term: 3, log: [1]));
        AssertRejects(() => Show(invariant, Leader(N2, term: 5, log: [1])));
    }

    [Test]
    public void State_machine_safety_rejects_a_different_entry_a_different_state_a_gap_and_a_repetition()
    {
        var invariant = new StateMachineSafety();
        invariant.OnApply(N1, incarnation: 0, At(1, term: 1), stateHash: 7);
        invariant.OnApply(N2, incarnation: 0, At(1, term: 1), stateHash: 7);
        invariant.OnApply(N1, incarnation: 1, At(1, term: 1), stateHash: 7);
        AssertRejects(() => invariant.OnApply(N3, incarnation: 0, At(1, term: 2), stateHash: 7));
        AssertRejects(() => invariant.OnApply(N4, incarnation: 0, At(1, term: 1), stateHash: 8));
        AssertRejects(() => invariant.OnApply(N1, incarnation: 0, At(3, term: 1), stateHash: 7));
        AssertRejects(() => invariant.OnApply(N2, incarnation: 0, At(1, term: 1), stateHash: 7));
    }

    [Test]
    public void The_commit_rule_rejects_a_leader_that_commits_up_to_an_entry_of_an_older_term()
    {
        var invariant = new CommitRule();
        Show(invariant, Leader(N1, term: 2, log: [1, 2], commit: 2), Follower(N2, log: [1, 2], commit: 1));
        AssertRejects(() => Show(invariant, Leader(N3, term: 2, log: [1, 2], commit: 1)));
    }

    [Test]
    public void Committed_is_durable_rejects_a_committed_entry_that_is_on_a_minority_of_disks()
    {
        DurableStateView[] disks = [Disk(N1, 1, 1), Disk(N2, 1, 1), Disk(N3, 1)];
        var invariant = new CommittedIsDurable();
        invariant.OnStep(Leader(N1, term: 1, log: [1, 1], commit: 2).Among(N1, N2, N3), disks);
        AssertRejects(() => invariant.OnFlush([disks[0], Disk(N2, 1, 2), disks[2]]));
        AssertRejects(() => new CommittedIsDurable().OnStep(Leader(N1, term: 1, log: [1, 1, 1], commit: 3).Among(N1, N2, N3), disks));
    }

    [Test]
    public void Committed_is_durable_does_not_count_learners_and_counts_a_lost_disk_only_under_its_old_membership()
    {
        DurableStateView[] disks = [Disk(N1, 1), Disk(N2, 1), Disk(N3)];
        var invariant = new CommittedIsDurable();
        invariant.OnStep(Leader(N1, term: 1, log: [1], commit: 1).Among(N1, N2, N3), disks);
        disks[1].Wipe();
        invariant.OnWiped(N2, joinedAt: LogIndex.Zero);
        invariant.OnFlush(disks);
        var readded = new Configuration([Voter(N1), new Member(N2, IsVoter: true, new LogIndex(2), ""), Voter(N3)]);
        var second = Leader(N1, term: 1, log: [1, 1], commit: 2) with { Configuration = readded };
        AssertRejects(() => invariant.OnStep(second, [Disk(N1, 1, 1), disks[1], disks[2]]));
        var learning = new Configuration([Voter(N1), new Member(N2, IsVoter: false, LogIndex.Zero, ""), Voter(N3)]);
        var first = Leader(N1, term: 1, log: [1], commit: 1) with { Configuration = learning };
        AssertRejects(() => new CommittedIsDurable().OnStep(first, [Disk(N1, 1), Disk(N2, 1), Disk(N3)]));
    }

    [Test]
    public void Monotone_rejects_a_decreasing_term_commit_index_or_snapshot_index()
    {
        var invariant = new Monotone();
        Show(invariant, Leader(N1, term: 2, log: [1, 2], commit: 2));
        AssertRejects(() => Show(invariant, Leader(N1, term: 1, log: [1, 2], commit: 2)));
        AssertRejects(() => Show(invariant, Leader(N1, term: 2, log: [1, 2], commit: 1)));
        Show(invariant, Leader(N1, term: 1, log: [1]) with { Incarnation = 1 });
        Show(invariant, Follower(N3, log: [], commit: 4).Behind(4, snapshot: 4));
        AssertRejects(() => Show(invariant, Follower(N3, log: [], commit: 4).Behind(4, snapshot: 3)));
        invariant.OnSend(Candidacy(N2, term: 5), new DurableStateView(N2));
        AssertRejects(() => invariant.OnSend(Candidacy(N2, term: 4), new DurableStateView(N2)));
    }

    [Test]
    public void Persist_before_send_rejects_messages_whose_promise_is_not_on_disk()
    {
        var invariant = new PersistBeforeSend();
        var disk = Disk(N1, 1);
        disk.Flush(new Effect.Persist(new HardState(new Term(3), N2), []));
        invariant.OnSend(Vote(N1, forCandidate: N2, term: 3), disk);
        invariant.OnSend(Agreed(N1, new Term(3), match: 1), disk);
        AssertRejects(() => invariant.OnSend(Vote(N1, forCandidate: N3, term: 3), disk));
        AssertRejects(() => invariant.OnSend(Candidacy(N1, term: 4), disk));
        AssertRejects(() => invariant.OnSend(Agreed(N1, new Term(3), match: 2), disk));
        AssertRejects(() => invariant.OnSend(Append(N1, term: 4), disk));
    }

    // One fsync covers a batch in which the node acknowledges entries to one leader, and a later leader then truncates them.
    [Test]
    public void Persist_before_send_accepts_an_acknowledgement_of_entries_that_a_later_term_has_replaced()
    {
        var invariant = new PersistBeforeSend();
        var disk = Disk(N1);
        disk.Flush(new Effect.Persist(new HardState(new Term(2), null), [At(1, term: 2), At(2, term: 2), At(3, term: 2)]));
        disk.Flush(new Effect.Persist(new HardState(new Term(3), null), [At(2, term: 3)]));
        invariant.OnSend(Agreed(N1, new Term(2), match: 3), disk);
        AssertRejects(() => invariant.OnSend(Agreed(N1, new Term(2), match: 4), disk));
        AssertRejects(() => invariant.OnSend(Agreed(N1, new Term(3), match: 3), disk));
    }

    [Test]
    public void Persist_before_send_catches_a_host_that_sends_before_it_fsyncs()
    {
        var cluster = new ScriptedCluster(new ClusterOptions { Hooks = Mutant.Of<SendsBeforeItPersists>().Hooks });
        Assert.That(
            () => cluster.ElectLeader(),
            Throws.TypeOf<InvariantBrokenException>().With.Property(nameof(InvariantBrokenException.Invariant)).EqualTo(nameof(PersistBeforeSend)));
    }

    [Test]
    public void Fresh_read_rejects_a_read_index_below_the_commit_index_or_above_the_applied_index()
    {
        var invariant = new FreshRead();
        Show(invariant, Leader(N1, term: 1, log: [1, 1], commit: 2));
        invariant.OnReadAsked(7);
        invariant.OnReadAnswered(7, readIndex: new LogIndex(2), applied: new LogIndex(2));
        AssertRejects(() => invariant.OnReadAnswered(7, readIndex: new LogIndex(1), applied: new LogIndex(2)));
        AssertRejects(() => invariant.OnReadAnswered(7, readIndex: new LogIndex(2), applied: new LogIndex(1)));
    }

    [Test]
    public void Every_invariant_is_checked_in_simulated_runs()
    {
        var written = typeof(Invariant).Assembly.GetTypes().Where(type => type.IsSubclassOf(typeof(Invariant)) && !type.IsAbstract)
            .Select(type => type.Name);
        var added = SimulatedRun.InvariantsOf(new RunPlan { Seed = 1 });
        Assert.That(Invariant.All().Concat(added).Select(invariant => invariant.Name), Is.EquivalentTo(written));
    }

    /// <summary>Users keep plans and campaigns that contain these names, and a finding is recognised by them.</summary>
    [Test]
    public void No_name_that_recorded_findings_use_is_removed()
    {
        string[] invariants =
        [
            "AckIsKept", "AcknowledgedIsApplied", "CommitRule", "CommittedIsDurable", "ConfigurationOverlap", "Convergence", "CorrectAnswer", "ElectionSafety", "ExactlyOnce",
            "FollowerProgress", "FreshRead", "HonestAck", "IndexOrder", "LeaderAppendOnly", "LeaderCommitsFirst", "LeaderCompleteness", "LeaseDisjoint", "LogMatching",
            "Monotone", "NoZombies", "OneChangeAtATime", "PersistBeforeSend", "RestartFidelity", "SnapshotEquivalence", "StateMachineSafety", "TruncationGuard", "VoteOnce",
        ];

        Assert.That(invariants, Is.SubsetOf(Invariant.All().Select(invariant => invariant.Name)));
        Assert.That(new[] { "Invariant", "Client", "Liveness", "Crash" }, Is.SubsetOf(Enum.GetNames<Layer>()));
    }
}
