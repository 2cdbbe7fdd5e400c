using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Scenarios.Plans;
using static RaftTorture.Lockstep.Tests.MemorySystem;

namespace RaftTorture.Lockstep.Tests;

/// <summary>A file that a node's first start does not fsync is reported, and then blocks no other test.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class WriteBackTests
{
    private static readonly Plan Three = new() { Seed = 1, LivenessSeconds = 1, Nodes = ["n1", "n2", "n3"] };

    private static readonly MemorySystem Forgetful = Plain with { LosesFirstStartFile = true };

    [TestCase(null, RuleState.Held)]
    [TestCase("D01", RuleState.Broken)]
    public void The_rules_are_decided_with_real_power_cuts_after_the_first_failed_restart(string? mutant, RuleState state)
    {
        var (search, writesBack) = (new RuleSearch(Three, [Rule.Find("durable-entry")!]), new List<bool>());

        MemoryCluster.Sweep(search, _ => mutant is null ? Forgetful : Forgetful.With(mutant), Plain.Measure(), (trial, _) =>
        {
            writesBack.Add(trial.Plan.WriteBack);
            return false;
        });

        Assert.That(search.Tallies.Single().Outcome!.State, Is.EqualTo(state));
        Assert.That(search.Failures.Count(each => each.Failure.Crash is not null), Is.EqualTo(1));
        Assert.That(writesBack, Is.EqualTo(writesBack.Select((_, index) => index > 0)));
    }

    [Test]
    public void A_search_shrinks_the_failure_without_a_write_back_and_then_passes_its_other_tests()
    {
        var search = new FuzzSearch(Three, new EpisodeSearch(Activity.Select(["catch-up"]), seed: 1));

        MemoryCluster.Sweep(search, _ => Forgetful, Plain.Measure(), (_, _) => search.Episodes.Episodes > 80);

        var finding = search.Triage.All.Single();
        Assert.That((finding.Failure.WritesBack, finding.Repeated), Is.EqualTo((false, (3, 3))));
        Assert.That(search.Episodes.Tallies.Select(tally => tally.Tried.Count(fault => fault.Kind.Restarts)), Is.All.Positive);
    }

    [TestCase("no-restart-empty-id", TriggerClass.PowerCut, true)]
    [TestCase("no-restart-empty-id", TriggerClass.Restart, false)]
    [TestCase("no-restart-empty-id", TriggerClass.PowerCut | TriggerClass.DiskError, false)]
    [TestCase("wrong-data", TriggerClass.PowerCut, false)]
    public void Only_a_failed_restart_after_a_plain_power_cut_leads_to_a_write_back(string id, TriggerClass faults, bool suggests) =>
        Assert.That(Triggers.SuggestsWriteBack(id, faults), Is.EqualTo(suggests));
}
