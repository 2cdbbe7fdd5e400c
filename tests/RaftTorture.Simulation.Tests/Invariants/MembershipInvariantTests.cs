using RaftTorture.Raft;
using RaftTorture.Simulation.Clients;
using RaftTorture.Simulation.Faults;
using RaftTorture.Simulation.Invariants;
using RaftTorture.Simulation.Runs;
using static RaftTorture.Simulation.Tests.Invariants.ByHand;
using static RaftTorture.TestKit.Nodes;

namespace RaftTorture.Simulation.Tests.Invariants;

/// <summary>Each invariant about membership and leases gets states that it must reject, and similar ones that it must accept.</summary>
public sealed class MembershipInvariantTests
{
    [Test]
    public void Configuration_overlap_accepts_single_server_changes_and_rejects_a_larger_one()
    {
        var invariant = new ConfigurationOverlap();
        Show(invariant, Leader(N1, term: 1).Among(N1, N2, N3), Leader(N2, term: 2).Among(N1, N2, N3, N4), Leader(N3, term: 3).Among(N2, N3, N4));
        AssertRejects(() => Show(invariant, Leader(N4, term: 4).Among(N4, N5)));
    }

    [Test]
    public void Configuration_overlap_rejects_a_leader_whose_quorums_need_not_overlap_those_of_the_last_commit()
    {
        var invariant = new ConfigurationOverlap();
        Show(invariant, Leader(N1, term: 1).Among(N1, N2, N3, N4), Leader(N2, term: 2).Among(N1, N2, N3, N4));
        Show(invariant, Leader(N2, term: 2, log: [2], commit: 1).Among(N2, N3, N4));
        AssertRejects(() => Show(invariant, Leader(N1, term: 3).Among(N1, N2, N3, N4, N5)));
    }

    [Test]
    public void Configuration_overlap_orders_a_late_commit_by_its_term()
    {
        var invariant = new ConfigurationOverlap();
        Show(invariant, Leader(N1, term: 1).Among(N1, N2, N3), Leader(N2, term: 2).Among(N1, N2, N3));
        Show(invariant, Leader(N2, term: 2, log: [2], commit: 1).Among(N2, N3), Leader(N3, term: 3).Among(N3));
        Show(invariant, Leader(N1, term: 1, log: [1], commit: 1).Among(N1, N2, N3));
        AssertRejects(() => Show(invariant, Leader(N4, term: 5).Among(N4)));
    }

    [Test]
    public void One_change_at_a_time_rejects_a_second_change_and_a_change_before_the_first_commit_of_a_term()
    {
        var invariant = new OneChangeAtATime();
        Show(invariant, Changing(term: 2, commit: 1, NoOp(1, 2), Members(2, 2)), Changing(term: 2, commit: 2, NoOp(1, 2), Members(2, 2), Members(3, 2)));
        Show(invariant, Changing(term: 3, commit: 0, NoOp(1, 2), Members(2, 2), NoOp(3, 3)));
        AssertRejects(() => Show(invariant, Changing(term: 2, commit: 1, NoOp(1, 2), Members(2, 2), Members(3, 2))));
        AssertRejects(() => Show(invariant, Changing(term: 3, commit: 1, NoOp(1, 2), Members(2, 3))));
    }

    [Test]
    public void PromotedHasCaughtUp_rejects_the_promotion_of_a_lagging_learner()
    {
        var plan = new RunPlan
        {
            Seed = 1,
            Spares = 1,
            FaultsForMs = 2_000,
            MaxEntriesPerAppend = 1,
            MaxEntriesInFlight = 8,
            Clients = new ClientSetup { Count = 8, ThinkUs = 5_000, ReadPercent = 0, Pipelined = 5 },
            Faults =
            [
                new TimedFault(500, new Fault.ChangeMembers([new MembershipChange.AddLearner(N4, "")])),
                new TimedFault(600, new Fault.SlowDisk(new FaultTarget(N4), FlushUs: 80_000, ForMs: 1_000)),
                .. Enumerable.Range(7, 10).Select(i => new TimedFault(i * 100, new Fault.ChangeMembers([new MembershipChange.Promote(N4)]))),
            ],
        };
        Assert.That(SimulatedRun.Of(plan).Finding, Is.Null);
        Assert.That(SimulatedRun.Of(plan, Mutant.Of<PromotesAnybody>().Hooks).Finding?.Name, Is.EqualTo(nameof(PromotedHasCaughtUp)));
        Assert.That(SimulatedRun.Of(plan with { Overlooked = [nameof(PromotedHasCaughtUp)] }, Mutant.Of<PromotesAnybody>().Hooks).Finding,
            Is.Null);
    }

    [Test]
    public void Lease_disjoint_rejects_a_new_leader_during_a_lease()
    {
        var invariant = new LeaseDisjoint { Now = () => 100 };
        Show(invariant, Leader(N1, term: 1));
        invariant.OnLease(N1, new Term(1), untilMs: 100);
        Show(invariant, Leader(N2, term: 2));
        invariant.OnLease(N2, new Term(2), untilMs: 101);
        AssertRejects(() => Show(invariant, Leader(N3, term: 3)));
        Show(invariant, Follower(N2, log: []), Leader(N3, term: 4));
    }

    [Test]
    public void Lease_disjoint_accepts_a_new_leader_after_a_leadership_transfer()
    {
        var invariant = new LeaseDisjoint { Now = () => 100 };
        invariant.OnLease(N1, new Term(1), untilMs: 200);
        invariant.OnSend(new Message.TimeoutNow { Term = new Term(1), From = N1, To = N2 }, new DurableStateView(N1));
        Show(invariant, Leader(N2, term: 2));
        invariant.OnLease(N2, new Term(2), untilMs: 200);
        AssertRejects(() => Show(invariant, Leader(N1, term: 3)));
    }

    private static NodeView Changing(int term, int commit, params Entry[] log) => Leader(N1, term, commit: commit) with { Log = log };

    private static Entry NoOp(int index, int term) => At(index, term) with { Kind = EntryKind.NoOp };

    private static Entry Members(int index, int term) => At(index, term) with { Kind = EntryKind.Configuration };
}
