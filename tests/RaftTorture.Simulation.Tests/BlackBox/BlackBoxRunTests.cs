using RaftTorture.Campaigns;
using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Histories;
using RaftTorture.Mutants;
using RaftTorture.Replica;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Workloads;
using RaftTorture.Simulation.BlackBox;
using RaftTorture.TestKit;

namespace RaftTorture.Simulation.Tests.BlackBox;

/// <summary>The default schedule of real runs, in virtual time, so that every machine gives the same result.</summary>
public sealed class BlackBoxRunTests
{
    private static readonly Plan Default = new() { Seed = 1, World = WorldCatalog.Netns };

    private static IEnumerable<int> Seeds => Enumerable.Range(0, TestSize.Cases(3, 6));

    [TestCaseSource(nameof(Seeds))]
    [Slow]
    public void Correct_nodes_are_valid_in_clusters_of_every_size(int seed)
    {
        var (verdict, _) = Run(Default with { Seed = seed, Nodes = CampaignCase.NodesInTurn(seed) });

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Valid), verdict.Summary);
        Assert.That(verdict.Parts.Select(part => part.Checker), Is.EquivalentTo(new[] { "linearizable", "liveness", "progress" }));
    }

    [TestCase("partition")]
    [TestCase("kill")]
    [SlowCase("pause")]
    [SlowCase("kill", "pause")]
    [SlowCase("power", "packet")]
    [Slow]
    public void The_schedule_works_with_any_subset_of_the_fault_families(params string[] families)
    {
        var (verdict, history) = Run(Default with { Nemesis = ["paced", .. families], TimeLimitSeconds = 15 });

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Valid), verdict.Summary);
        Assert.That(history.Where(e => e.Type == EventType.Ok).Select(e => e.Node).Distinct().Count(), Is.GreaterThan(1), "leaders");
    }

    [Test, Slow]
    public void Clients_are_served_in_most_seconds()
    {
        var served = Run(Default).History.Where(e => e is { Type: EventType.Ok, F: Functions.Write }).Select(e => e.TimeNs / 1_000_000_000);

        Assert.That(served.Distinct().Count(), Is.GreaterThan(50));
    }

    [Test, Slow]
    public void The_same_seed_gives_the_same_run()
    {
        var plan = Default with { TimeLimitSeconds = 5 };
        var first = Run(plan).History;

        Assert.That(Run(plan).History, Is.EqualTo(first));
        Assert.That(Run(plan with { Seed = 2 }).History, Is.Not.EqualTo(first));
    }

    [TestCase("E01", Description = "restarted voters")]
    [TestCase("E04", Description = "two candidates")]
    [TestCase("E07a", Description = "longer old log")]
    [TestCase("R02", Description = "deposed leader")]
    [TestCase("D01", Description = "blackout")]
    [TestCase("S07", Description = "long absence")]
    [TestCase("Q06", Description = "late replies")]
    [Slow]
    public void At_least_two_of_ten_default_runs_find_the_mutant(string mutant)
    {
        var verdicts = Enumerable.Range(1, 10).Select(seed => Run(Default with { Seed = seed }, mutant).Verdict.Validity);

        Assert.That(verdicts.Where(validity => validity == Validity.Invalid).Take(2).Count(), Is.EqualTo(2));
    }

    [Test, Slow]
    public void A_majority_that_elects_no_leader_is_detected_although_the_healed_cluster_recovers()
    {
        var verdict = Run(Default, "E07b").Verdict;

        Assert.That(verdict.Parts.Single(part => part.Validity != Validity.Valid).Checker, Is.EqualTo("progress"));
        Assert.That(verdict.Summary, Does.Match("^no client was served from .* although n., n., n. were up and connected, and n., n."));
    }

    [Test, Slow]
    public void Progress_under_a_one_way_partition_is_not_required() =>
        Assert.That(Run(Default, "L01").Verdict.Validity, Is.EqualTo(Validity.Valid));

    [Test]
    public void A_run_with_a_time_limit_of_zero_reports_no_progress() =>
        Assert.That(Run(Default with { TimeLimitSeconds = 0 }).Verdict.Summary, Does.StartWith(
            "no healthy majority was seen to accept requests"));

    [Test]
    public void The_progress_check_is_omitted_if_no_node_was_ever_down_or_cut_off() => Assert.That(
        Run(Default with { Nemesis = ["paced", "packet"], TimeLimitSeconds = 3 }).Verdict.Parts.Select(part => part.Checker),
        Is.EquivalentTo(new[] { "linearizable", "liveness" }));

    [Test]
    public void Every_replica_answers_reads_after_the_last_write()
    {
        var history = Run(Default with { TimeLimitSeconds = 1 }).History;

        var reads = history.Reverse().TakeWhile(e => e.F == Functions.Read).Where(e => e.Type == EventType.Ok);
        Assert.That(reads.Select(e => e.Node).Distinct(), Is.EquivalentTo(Default.Nodes));
    }

    [Test]
    public void A_fault_that_is_not_simulated_is_refused() =>
        Assert.That(() => Run(Default with { Nemesis = ["clock"] }), Throws.TypeOf<PlanException>().With.Message.StartsWith("clock is"));

    private static (Verdict Verdict, IReadOnlyList<HistoryEvent> History) Run(Plan plan, string? mutant = null) =>
        BlackBoxRun.Run(plan, new Numbers(), MutantCatalog.Find(mutant)?.Hooks ?? ReplicaHooks.None);

    private sealed class Numbers : ITestData
    {
        public string Key(long number) => $"k{number}";

        public Value Value(long number) => Checking.Histories.Value.Of($"v{number}");
    }
}
