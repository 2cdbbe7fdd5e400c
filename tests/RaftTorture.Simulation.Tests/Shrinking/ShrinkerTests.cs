using RaftTorture.Mutants;
using RaftTorture.Replica;
using RaftTorture.Simulation.Runs;
using RaftTorture.Simulation.Shrinking;
using RaftTorture.TestKit;

namespace RaftTorture.Simulation.Tests.Shrinking;

/// <summary>Long failing runs are shrunk to short ones with the same finding.</summary>
public sealed class ShrinkerTests
{
    [Test]
    public void A_finding_that_needs_no_fault_is_shrunk_to_a_run_without_faults()
    {
        var (found, shrunk) = ShrunkRunOf(Mutant.Of<SendsBeforeItPersists>());
        Assert.That(shrunk.Finding!.Signature, Is.EqualTo(found.Finding!.Signature));
        Assert.That(RunSize.Of(found).Servers, Is.GreaterThan(2), "or there was nothing to leave out");
        Assert.That(RunSize.Of(shrunk), Is.EqualTo(new RunSize(Faults: 0, Operations: 0, Servers: 2)));
    }

    /// <summary>With the same seed, removing any fault or operation makes the finding disappear.</summary>
    [Test, Slow]
    public void Every_remaining_fault_and_operation_is_needed()
    {
        var (_, shrunk) = ShrunkRunOf(Mutant.Of<ReadsWithoutAsking>());
        var plan = shrunk.Plan;
        var smaller = plan.Faults.Select(fault => plan with { Faults = plan.Faults.Remove(fault) })
            .Concat(plan.Operations!.Value.Select(operation => plan with { Operations = plan.Operations.Value.Remove(operation) }));
        Assert.That(RunSize.Of(shrunk).Faults, Is.InRange(1, 10), "or nothing is shown");
        var findings = smaller.Select(each => SimulatedRun.Of(each, Mutant.Of<ReadsWithoutAsking>().Hooks).Finding?.Signature);
        Assert.That(findings, Has.None.EqualTo(shrunk.Finding!.Signature));
    }

    [Test]
    public void Shrinking_that_runs_out_of_time_returns_a_run_with_the_same_finding()
    {
        var (found, left) = (FirstFindingOf(Mutant.Of<ReadsWithoutAsking>()), 20);
        var shrunk = Shrinker.Shrink(found, Mutant.Of<ReadsWithoutAsking>().Hooks,
            (count, holds) => InTurn(Math.Min(count, left), i => left-- > 0 && holds(i)));
        Assert.That(shrunk.Finding!.Signature, Is.EqualTo(found.Finding!.Signature));
    }

    [Test]
    public void A_run_without_a_finding_cannot_be_shrunk() =>
        Assert.That(() => Shrinker.Shrink(SimulatedRun.Of(new RunPlan { Seed = 1, FaultsForMs = 500 }), ReplicaHooks.None, InTurn), Throws.ArgumentException);

    internal static (RunResult Found, RunResult Shrunk) ShrunkRunOf(Mutant mutant)
    {
        var found = FirstFindingOf(mutant);
        return (found, Shrinker.Shrink(found, mutant.Hooks, InTurn));
    }

    private static RunResult FirstFindingOf(Mutant mutant) =>
        Enumerable.Range(1, 100).Select(seed => SimulatedRun.Of(SwarmPlanGenerator.Of((ulong)seed), mutant.Hooks)).First(run => run.Finding is not null);

    internal static int? InTurn(int count, Func<int, bool> holds)
    {
        for (var i = 0; i < count; i++)
        {
            if (holds(i))
                return i;
        }

        return null;
    }
}
