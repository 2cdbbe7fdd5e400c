using RaftTorture.Mutants;
using RaftTorture.Replica;
using RaftTorture.Simulation.Runs;
using RaftTorture.Simulation.Shrinking;
using RaftTorture.TestKit;

namespace RaftTorture.Simulation.Tests.Shrinking;

/// <summary>The last event without which a run has no finding. `raft-torture mutants cause` tries it on all mutants.</summary>
public sealed class FindingCauseTests
{
    private const int Trials = 20;

    /// <summary>A fault, a message, an election.</summary>
    [TestCase("E01", "all nodes lose power")]
    [TestCase("E06", "received the vote of")]
    [TestCase("C01", "asked for votes in term 2")]
    [SlowCase("C10", "received the pre-vote")]
    [SlowCase("D07", "the next fsync of n1 fails")]
    [SlowCase("R10", "has all entries up to")]
    [Slow]
    public void Without_it_the_run_is_saved_whatever_the_delays_after_it(string mutant, string expected)
    {
        var (run, hooks) = ShrunkRunOf(mutant);

        var cause = FindingCause.Of(run, hooks, ShrinkerTests.InTurn)!;

        Assert.That(cause.Sentence, Does.StartWith($"inevitable from {cause.AtMs} ms on, when ").And.Contain(expected));
        Assert.That(cause.AtMs, Is.LessThanOrEqualTo(run.Finding!.AtMs));
        Assert.That(Enumerable.Range(FindingCause.Futures, Trials).Where(future => !cause.Saves(run, hooks, future)), Is.Empty);
    }

    /// <summary>These nodes never elect a leader, whatever message is left out, but only because of pre-votes.</summary>
    [TestCase("E11")]
    [TestCase("L04")]
    public void Where_no_event_decides_a_setting_may(string mutant)
    {
        var (run, hooks) = ShrunkRunOf(mutant);

        var cause = FindingCause.Of(run, hooks, ShrinkerTests.InTurn)!;

        Assert.That(cause.Sentence, Does.StartWith("inevitable from the start, because pre-vote and check-quorum are on: otherwise"));
        Assert.That(Enumerable.Range(FindingCause.Futures, Trials).Where(future => !cause.Saves(run, hooks, future)), Is.Empty);
    }

    /// <summary>Two of these nodes hardly ever elect a leader, with pre-votes or without.</summary>
    [Test]
    public void Where_nothing_decides_nothing_is_blamed_and_faults_are_seen_to_be_unnecessary()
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
