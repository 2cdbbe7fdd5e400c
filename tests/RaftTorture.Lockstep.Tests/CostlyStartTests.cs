using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Scenarios.Plans;
using static RaftTorture.Lockstep.Tests.EpisodeTableTests;
using static RaftTorture.Lockstep.Tests.MemorySystem;

namespace RaftTorture.Lockstep.Tests;

/// <summary>A system whose nodes are slow to start gets the same verdicts with fewer starts.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class CostlyStartTests
{
    private static readonly Plan Three = new() { Seed = 1, Nodes = ["n1", "n2", "n3"], LivenessSeconds = 1 };

    [TestCase(0, false)]
    [TestCase(0.1, false)]
    [TestCase(2, true)]
    public void Calibration_measures_the_start_of_one_node(double seconds, bool isCostly)
    {
        var cost = (Plain with { StartSeconds = seconds }).Measure().Cost;

        Assert.That(cost.StartSeconds, Is.EqualTo(seconds).Within(1e-6));
        Assert.That(cost.HasCostlyStarts, Is.EqualTo(isCostly));
    }

    [Test]
    public void A_cluster_is_kept_after_a_failed_setup_and_for_rules_without_restarts()
    {
        var system = Plain with { ClosesOldConnections = true };
        string[] rules = ["late-request", "first-read", "durable-term"];

        var (cheap, costly) = (RunRules(system, rules), RunRules(system with { StartSeconds = 2 }, rules));

        Assert.That(costly.Search.Tallies.Select(e => e.Outcome!.State), Is.EqualTo(cheap.Search.Tallies.Select(e => e.Outcome!.State)));
        Assert.That(costly.Search.Ledger.IsDecided("late-request"), Is.False);
        Assert.That(costly.Plans[0].AfterRules, Is.EqualTo(["durable-term/0", "late-request/0", "first-read/0"]));
        Assert.That(costly.Plans, Has.Count.LessThan(cheap.Plans.Count));
        Assert.That(Rule.NeedsOwnDisks(costly.Plans[0]), Is.True);
    }

    [Test]
    public void A_logged_failure_ends_its_cluster_unless_it_has_ended_several()
    {
        var system = Plain with { StartSeconds = 2, LoggedFailures = ["crash-panic"] };
        var search = new FuzzSearch(Three, new EpisodeSearch(Activity.Select(["catch-up"]), seed: 1));
        var totals = new List<long>();

        MemoryCluster.Sweep(search, _ => system, system.Measure(), IsOver);

        Assert.That(totals[..^1], Is.EqualTo(Enumerable.Range(1, FuzzSearch.MaxEndsOfLoggedFailure)));
        Assert.That(totals[^1] - totals[^2], Is.GreaterThan(1));

        bool IsOver(SweepTrial trial, Verdict verdict)
        {
            totals.Add(search.Episodes.Episodes);
            return totals.Count > FuzzSearch.MaxEndsOfLoggedFailure;
        }
    }

    [Test]
    public void A_failure_on_a_reused_cluster_is_still_confirmed_on_a_new_one()
    {
        var (search, plans) = RunRules(Plain.With("Q03") with { StartSeconds = 2 }, "durable-term", "first-read");

        var found = search.Failures.Single();
        Assert.That((plans[0].AfterRules?.Length, plans[1].AfterRules), Is.EqualTo((1, (object?)null)));
        Assert.That((found.Failure.Id, found.IsBroken, found.After.Count), Is.EqualTo(("first-read", true, 0)));
    }

    [Test]
    public void A_replay_continues_after_an_earlier_test_that_was_not_set_up()
    {
        var system = Plain with { ClosesOldConnections = true };
        var (cluster, plan) = (new MemoryCluster(system, 3, seed: 1), Three with { AfterRules = ["late-request/0"] });
        var trial = new RuleTrial(Rule.Find("first-read")!, plan, cluster, system.Measure());

        var verdict = cluster.Run(trial);

        Assert.That((trial.Earlier.Single().Result.IsSetUp, verdict.Validity), Is.EqualTo((false, Validity.Valid)));
    }

    [Test]
    public void Episodes_with_a_restart_get_about_a_third_of_the_time()
    {
        var cheap = ShareOf(episode => episode.HasRestart, Plain, "catch-up", "failover");
        var costly = ShareOf(episode => episode.HasRestart, Plain with { StartSeconds = 2 }, "catch-up", "failover");

        Assert.That(costly, Is.InRange(0.25, 0.45));
        Assert.That(cheap, Is.GreaterThan(0.6));
    }

    [Test]
    public void Episodes_that_need_a_snapshot_get_about_a_fifth_of_the_time()
    {
        var cheap = ShareOf(episode => episode.NeedsSnapshots, Operated, "install-snapshot", "catch-up");
        var costly = ShareOf(episode => episode.NeedsSnapshots, Operated with { StartSeconds = 2 }, "install-snapshot", "catch-up");

        Assert.That(costly, Is.InRange(0.1, 0.3));
        Assert.That(cheap, Is.GreaterThan(0.5));
    }

    [TestCase("db/kqzvbwxe.rrg.tmp", "db/mwp2vrhs.tzu.tmp", true)]
    [TestCase("_js_/S-R3F-qXbTkLwz/tav.idx", "_js_/S-R3F-ZpRwnMeK/tav.idx", true)]
    [TestCase("currentEpoch.tmp", "acceptedEpoch.tmp", false)]
    [TestCase("snapshot.tmp", "metadata.tmp", false)]
    public void Files_with_random_names_share_one_step_class(string one, string other, bool areSame)
    {
        var classes = new[] { one, other }
            .Select(file => new SeenStep(new(StepKind.Disk, 1), Call: new("fsync", DiskCallKind.Flush, file, true, true)).Class);

        Assert.That(classes.Distinct().Count(), Is.EqualTo(areSame ? 1 : 2));
    }

    private static (RuleSearch Search, List<Plan> Plans) RunRules(MemorySystem system, params string[] rules)
    {
        var search = new RuleSearch(Three, [.. rules.Select(name => Rule.Find(name)!)]);
        var plans = new List<Plan>();
        MemoryCluster.Sweep(search, _ => system, (system with { Hooks = Plain.Hooks }).Measure(), (trial, _) =>
        {
            plans.Add(trial.CompletePlan(trial.Plan));
            return false;
        });
        return (search, plans);
    }

    /// <summary>Plans 150 episodes in which every fault takes effect, and the slow ones take five times as long as the rest.</summary>
    private static double ShareOf(Func<Episode, bool> isSlow, MemorySystem system, params string[] activities)
    {
        var (search, spent) = (new EpisodeSearch(Activity.Select([.. activities]), seed: 1), new List<(bool IsSlow, long Ns)>());
        var c = new Conductor(new MemoryCluster(system, 3, seed: 1), Three, system.Measure());
        while (spent.Count < 150 && search.Next() is { } batch)
        {
            for (var episode = batch.Episodes[0]; episode is not null;)
            {
                spent.Add((isSlow(episode), isSlow(episode) ? 5 : 1));
                episode = search.Continue(batch, OutcomeOf(episode) with { ElapsedNs = spent[^1].Ns }, c);
            }
        }

        return (double)spent.Where(each => each.IsSlow).Sum(each => each.Ns) / spent.Sum(each => each.Ns);

        EpisodeOutcome OutcomeOf(Episode episode)
        {
            if (!episode.CountsSteps)
                return new(episode, WhyNot: null) { Hits = episode.Faults };
            var cluster = new MemoryCluster(system, 3, seed: 2);
            var trial = new EpisodeTrial(Three with { Episodes = [$"{episode}"] }, cluster, system.Measure(), episode);
            cluster.Run(trial);
            return trial.Outcomes.Single();
        }
    }
}
