using RaftTorture.Checking.Checkers;
using RaftTorture.Scenarios.Nodes;
using RaftTorture.Scenarios.Plans;
using static RaftTorture.Lockstep.Tests.MemorySystem;

namespace RaftTorture.Lockstep.Tests;

/// <summary>Tests of rules share a cluster while they pass, and their final checks change the leader only when necessary.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class ClusterReuseTests
{
    private static readonly Plan Three = new() { Seed = 1, Nodes = ["n1", "n2", "n3"], LivenessSeconds = 1 };
    private static readonly MemorySystem ReadsEarly = Plain.With("Q03");

    [Test]
    public void Passing_tests_share_a_cluster_and_every_rule_is_tested_once_before_any_is_repeated()
    {
        var search = SearchOf("up-to-date", "one-vote", "first-read");

        var clusters = Run(search, _ => Plain);

        Assert.That(clusters, Is.EqualTo(["up-to-date/0 one-vote/0 first-read/0 up-to-date/1 one-vote/600"]));
        Assert.That(search.Ledger.Decide(requiresPrerequisites: true), Is.EqualTo(Validity.Valid));
    }

    [Test]
    public void A_failure_on_a_reused_cluster_is_confirmed_and_reported_on_a_new_cluster()
    {
        var search = SearchOf("one-vote", "first-read");

        var clusters = Run(search, _ => ReadsEarly);

        Assert.That(clusters.Take(2), Is.EqualTo(["one-vote/0 first-read/0", "first-read/0"]));
        var found = search.Failures.Single();
        Assert.That((found.Failure.Id, found.IsBroken, found.After.Count), Is.EqualTo(("first-read", true, 0)));
        Assert.That(search.Ledger.IsDecided("one-vote"));
    }

    [Test]
    public void A_failure_that_needs_a_reused_cluster_stays_a_finding_and_is_replayed_with_the_earlier_tests()
    {
        var search = SearchOf("one-vote", "first-read");

        Run(search, number => number == 0 ? ReadsEarly : Plain);

        var found = search.Failures.Single();
        Assert.That((found.IsBroken, search.IsSettled(found)), Is.EqualTo((false, true)));
        Assert.That(search.OutcomeOf(search.Tallies[1])!.State, Is.EqualTo(RuleState.FailedEarlier));
        Assert.That(search.Ledger.Decide(requiresPrerequisites: true), Is.EqualTo(Validity.Invalid));
        var known = new Reproducer(found.Failure.Id, Seed: 1) { RuleName = found.Rule.Name, Trial = 0, AfterRules = [.. found.After] };
        var retest = new RuleSearch(Three, [found.Rule], [known]);
        Assert.That(Run(retest, _ => ReadsEarly)[0], Is.EqualTo("one-vote/0 first-read/0"));
        Assert.That(retest.ReplayResults.Select(each => each.Failure?.Id), Does.Contain("first-read"));
    }

    [TestCase(Validity.Invalid)]
    [TestCase(Validity.Unknown)]
    public void No_test_of_a_cluster_passes_unless_its_log_check_passes(Validity logs)
    {
        var (search, cluster) = (SearchOf("one-vote", "first-read"), new MemoryCluster(Plain, 3, seed: 1));
        var next = search.Next()!;
        var trial = next.Create(cluster, Plain.Measure());
        var verdict = Verdict.Compose("run", [.. cluster.Run(trial).Parts, new(LogsVerdict.Name, logs, "n1 logged a panic")]);

        next.Add(new TrialEnd(verdict) { Result = trial.Result });

        Assert.That(search.Ledger.HasDecidedSubject, Is.False);
        Assert.That(Run(search, _ => Plain), Is.EqualTo(["one-vote/0", "one-vote/600", "first-read/0"]));
    }

    [Test]
    public void A_rule_is_not_blamed_before_a_baseline_has_passed()
    {
        var (search, blamed) = (SearchOf("first-read"), new List<(string, bool)>());

        MemoryCluster.Sweep(search, _ => ReadsEarly, Plain.Measure(), (_, _) =>
        {
            blamed.AddRange(search.Failures.Select(each => (each.Failure.Id, each.IsBroken)));
            return blamed.Count == 2;
        });

        Assert.That(blamed, Is.EqualTo([("first-read", false), ("first-read", true)]));
    }

    [Test]
    public void A_case_that_an_earlier_sweep_has_passed_is_not_run_again()
    {
        var search = SearchOf("up-to-date");

        search.NotePassedEarlier([new("up-to-date", new TrialOutcome.Passed()) { Trial = "a shorter log" }]);

        Assert.That(Run(search, _ => Plain), Is.EqualTo(["up-to-date/1"]));
        Assert.That(search.Ledger.IsDecided("up-to-date"));
    }

    [TestCase("current", 2)]
    [TestCase("stale", 3)]
    [TestCase("none", 3)]
    public void The_final_checks_make_a_node_the_leader_unless_its_local_reads_are_up_to_date(string localReads, int leaders)
    {
        var system = Plain with { LocalRead = localReads == "none" ? null : value => localReads == "current" ? value : null };
        var cluster = new MemoryCluster(system, 3, seed: 1);

        var verdict = cluster.Run(new RuleTrial(Rule.Find("previous-entry")!, Three, cluster, Plain.Measure()));

        Assert.That(verdict.Validity, Is.EqualTo(Validity.Valid));
        var reads = cluster.History.Where(each => each is { F: "read", Key: not ClientServiceCheck.UnwrittenKey });
        Assert.That(reads.DistinctBy(each => each.Node).Count(), Is.EqualTo(leaders));
    }

    [TestCase("one-vote/0", 0)]
    [TestCase("one-vote", 1)]
    [TestCase("one-vote/-1", 1)]
    [TestCase("majority/0", 1)]
    public void A_test_named_in_AfterRules_must_exist_and_be_able_to_share_the_cluster(string test, int problems) =>
        Assert.That(Rule.Problems(Three with { Rules = ["first-read"], Trial = 0, AfterRules = [test] }).Count(), Is.EqualTo(problems));

    private static RuleSearch SearchOf(params string[] rules) =>
        new(Three, [.. rules.Select(name => Rule.Find(name)!)]);

    /// <returns>The tests of each cluster, as its stored plan lists them.</returns>
    private static List<string> Run(RuleSearch search, Func<int, MemorySystem> systemOf)
    {
        var plans = new List<Plan>();
        MemoryCluster.Sweep(search, systemOf, Plain.Measure(), (trial, _) =>
        {
            plans.Add(trial.CompletePlan(trial.Plan));
            return false;
        });
        return plans.ConvertAll(plan => string.Join(' ', (plan.AfterRules ?? []).Add($"{Rule.OfTrial(plan)!.Name}/{plan.Trial}")));
    }
}
