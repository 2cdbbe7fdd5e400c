using RaftTorture.Mutants;
using RaftTorture.Replica;
using RaftTorture.Simulation.Runs;
using RaftTorture.Simulation.Tests.Mutants;

namespace RaftTorture.Simulation.Tests.Runs;

/// <summary>A run reports which limits it has reached, and which nodes made no progress.</summary>
public sealed class CoverageTests
{
    [Test]
    public void A_run_without_faults_reaches_coverage_goals_only_for_limits_that_were_lowered()
    {
        var plan = new RunPlan { Seed = 1, FaultsForMs = 1_000, SnapshotThreshold = 0, SegmentBytes = 1_000_000 };

        Assert.That(SimulatedRun.Cover(plan, ReplicaHooks.None).Coverage.Reached, Is.Empty);
        Assert.That(
            SimulatedRun.Cover(plan with { MaxUncommittedBytes = 1, SegmentBytes = 1_024 }, ReplicaHooks.None).Coverage.Reached,
            Is.EquivalentTo(new[] { CoverageGoal.UncommittedBytes, CoverageGoal.SegmentBytes }));
    }

    [Test]
    public void Measuring_does_not_change_a_run([Range(1, 3)] int seed)
    {
        var plan = SwarmPlanGenerator.Of((ulong)seed);

        Assert.That(SimulatedRun.Cover(plan, ReplicaHooks.None).Run.Hash, Is.EqualTo(SimulatedRun.Of(plan).Hash));
    }

    [Test]
    public void Every_coverage_goal_has_a_unique_description() =>
        Assert.That(CoverageGoal.All, Is.Unique);

    [Test]
    public void A_liveness_finding_names_the_follower_and_what_it_waits_for() => Assert.That(
        SimulatedRun.Of(SnapshotProofs.ALongTransferUnderLoad, Mutant.Of<OvertakesTransfers>().Hooks).Problem,
        Does.Match(@"does not catch up while clients write.*: n3 has applied \d+ of \d+ entries and waits for a snapshot from n[12]"));

    [Test]
    public void A_liveness_finding_without_a_leader_says_what_each_node_waits_for() => Assert.That(
        SimulatedRun.Of(new RunPlan { Seed = 1, FaultsForMs = 0 }, Mutant.Of<EntersPreVotes>().Hooks).Problem,
        Does.Match("no node leads: n1 waits for .*, n2 waits for .*, n3 waits for "));
}
