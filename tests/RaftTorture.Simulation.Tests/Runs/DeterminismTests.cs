using RaftTorture.Simulation.Runs;
using RaftTorture.TestKit;

namespace RaftTorture.Simulation.Tests.Runs;

/// <summary>A seed is a run: played again it has the same hash, alone or beside others, in another process, in another build.</summary>
public sealed class DeterminismTests
{
    private static readonly string[] Alone = [.. SeedHashes.All()];

    [Test]
    public void Many_seeds_have_the_same_hash_alone_and_beside_others()
    {
        var beside = new string[SeedHashes.Seeds];
        Parallel.For(0, SeedHashes.Seeds, seed => beside[seed] = SeedHashes.Of(seed));

        Assert.That(beside, Is.EqualTo(Alone));
        Assert.That(Alone.Distinct().Count(), Is.EqualTo(SeedHashes.Seeds), "a hash that does not see the run would be the same for all");
    }

    [Test]
    public void They_have_the_same_hash_in_another_process_without_optimized_code() =>
        Assert.That(SeedHashes.PrintedBy(typeof(DeterminismTests).Assembly.Location, isOptimized: false), Is.EqualTo(Alone));

    [Test, Slow]
    public void They_have_the_same_hash_built_for_debugging_and_for_release() =>
        Assert.That(SeedHashes.PrintedBy(SeedHashes.OtherBuild(), isOptimized: true), Is.EqualTo(Alone));

    /// <summary>A plan is drawn from its seed alone, and says it first.</summary>
    [Test]
    public void A_plan_prints_its_seed_first_and_every_knob()
    {
        var plan = SwarmPlanGenerator.Of(42);
        Assert.That(plan.ToString(), Does.StartWith($"seed 42: {plan.Nodes} nodes").And.Contain($"{plan.Faults.Length} faults"));
        Assert.That(SwarmPlanGenerator.Of(42).Faults.Select(fault => fault.ToString()), Is.EqualTo(plan.Faults.Select(fault => fault.ToString())));
    }
}
