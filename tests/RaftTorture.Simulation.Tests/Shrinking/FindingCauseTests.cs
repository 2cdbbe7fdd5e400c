using RaftTorture.Mutants;
using RaftTorture.Replica;
using RaftTorture.Simulation.Runs;
using RaftTorture.Simulation.Shrinking;
using RaftTorture.TestKit;

namespace RaftTorture.Simulation.Tests.Shrinking;

/// <summary>
/// The cause of a finding is the last event without which the run passes. <c>raft-torture mutants cause</c> tries this on all mutants.
/// </summary>
public sealed class FindingCauseTests
{
    private const int Trials = 20;

    /// <summary>The causes include faults, messages and elections.</summary>
    [TestCase("E01", "all nodes lose power")]
    [TestCase("E06", "the election timeout of n2 expired")]
    [TestCase("C01", "asked for votes in term 2")]
    [SlowCase("C10", "these pairs cannot communicate")]
    [SlowCase("D07", "the next fsync of n1 fails")]
    [SlowCase("R10", "has all entries up to")]
    [Slow]
    public void A_run_passes_with_any_later_delays_once_the_cause_of_its_finding_is_removed(string mutant, string expected)
    {
        var (run, hooks) = ShrunkRunOf(mutant);

        var cause = FindingCause.Of(run, hooks, ShrinkerTests.InTurn)!;

        Assert.That(cause.Sentence, Does.StartWith($"inevitable from {cause.AtMs} ms on, when ").And.Contain(expected));
        Assert.That(cause.AtMs, Is.LessThanOrEqualTo(run.Finding!.AtMs));
        Assert.That(Enumerable.Range(FindingCause.Futures, Trials).Where(future => !cause.Saves(run, hooks, future)), Is.Empty);
    }

    /// <summary>These mutants never elect a leader, whichever message is removed, but only if pre-votes are on.</summary>
    [TestCase("E11")]
    [TestCase("L04")]
    public void A_setting_is_the_cause_if_no_event_is_decisive(string mutant)
    {
        var (run, hooks) = ShrunkRunOf(mutant);

        var cause = FindingCause.Of(run, hooks, ShrinkerTests.InTurn)!;

        Assert.That(cause.Sentence, Does.StartWith("inevitable from the start, because pre-vote and check-quorum are on: otherwise"));
        Assert.That(Enumerable.Range(FindingCause.Futures, Trials).Where(future => !cause.Saves(run, hooks, future)), Is.Empty);
    }

    /// <summary>Two nodes with this mutant hardly ever elect a leader, with or without pre-votes.</summary>
    [Test]
    public void A_finding_without_a_decisive_event_has_no_cause_and_reproduces_without_faults()
    {
        var (run, hooks) = ShrunkRunOf("E12");

        Assert.That(FindingCause.Of(run, hooks, ShrinkerTests.InTurn), Is.Null);
        Assert.That(FindingCause.Faultless(run, hooks, ShrinkerTests.InTurn), Does.Match("^without any fault, (1[5-9]|20) of 20 runs with other delays have the same finding$"));
    }

    [Test]
    public void A_run_without_a_finding_has_no_cause() =>
        Assert.That(() => FindingCause.Of(SimulatedRun.Of(new RunPlan { Seed = 1, FaultsForMs = 500 }), ReplicaHooks.None, ShrinkerTests.InTurn), Throws.ArgumentException);

    private static (RunResult Run, ReplicaHooks Hooks) ShrunkRunOf(string mutant) =>
        (ShrinkerTests.ShrunkRunOf(MutantCatalog.Find(mutant)!).Shrunk, MutantCatalog.Find(mutant)!.Hooks);
}
