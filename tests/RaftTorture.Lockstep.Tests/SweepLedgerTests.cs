using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Scenarios.Plans;
using RaftTorture.TestKit;
using static RaftTorture.Lockstep.Tests.MemorySystem;

namespace RaftTorture.Lockstep.Tests;

/// <summary>The searches of <c>rules</c> and <c>fuzz</c> in memory: whatever a trial shows is in the ledger, and counts.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class SweepLedgerTests
{
    private static readonly Plan Three = new() { Seed = 1, LivenessSeconds = 1, Nodes = ["n1", "n2", "n3"] };

    private static readonly MemorySystem[] Broken =
    [
        Plain.With("E01"), Plain.With("E04"), Plain.With("R01"), Plain.With("R11"), Plain with { FailsAfterPowerCut = true },
        Plain with { HangsAfterPowerCut = true }, Plain with { SkipsElectionsAfterPowerCut = true },
    ];

    /// <summary>Each trial has a random bug or none, so a rule or an activity fails in several ways, and also passes.</summary>
    [Test, Slow]
    public void Every_failure_is_in_the_ledger_and_its_trial_is_kept([Range(1, 6)] int seed, [Values] bool isFuzz)
    {
        var (random, verdicts) = (new Random(seed), new Dictionary<string, Verdict>());
        TrialSearch search = isFuzz ? Fuzz("catch-up") : Rules("durable-vote", "own-vote", "durable-term", "previous-entry");

        MemoryCluster.Sweep(search, DrawSystem, Plain.Measure(), (trial, end) =>
        {
            verdicts.Add(trial.Name, end);
            return verdicts.Count >= 20 && search is not FuzzSearch { Triage.UnfinishedCount: > 0 };
        });

        var shown = search is FuzzSearch fuzz
            ? fuzz.Triage.Findings.Where(each => search.KeptTrials.Contains(each.Failure.Trial))
                .Select(each => each.Failure.Observed with { Id = fuzz.Triage.IdOf(each) })
            : ((RuleSearch)search).Failures.Select(each => each.Failure);
        var met = verdicts.Values.SelectMany(verdict => TrialFailure.AllIn(verdict, episode: null)).Select(failure => failure.Harm);
        Assert.That(search.Ledger.Failures.Select(failure => failure.Harm).ToHashSet(), Is.Not.Empty.And.EquivalentTo(met.Distinct()));
        Assert.That(shown.Select(each => each.Id).Distinct(), Is.EquivalentTo(search.Ledger.Failures.Select(each => each.Id).Distinct()));
        Assert.That(search.Ledger.Decide(requiresPrerequisites: false), Is.EqualTo(Validity.Invalid));

        // In the first trial of the rules the node forgets its vote, so that no seed picks only bugs that its trials do not hit.
        MemorySystem DrawSystem(int trial) =>
            trial == 0 && !isFuzz ? Broken[0] : random.Next(4) == 0 ? Plain : Broken[random.Next(Broken.Length)];
    }

    [Test]
    public void A_rule_that_fails_in_two_ways_reports_both_failures()
    {
        var search = Rules("up-to-date");
        SweepTrial[] trials = [search.Next()!, search.Next()!];

        trials[0].Add(Failing(new("liveness", Validity.Invalid, "no leader") { Facts = [new(Symptoms.Fact, "no leader")] }));
        trials[1].Add(Failing(new("linearizable", Validity.Invalid, "a write is lost")));

        Assert.That(search.Ledger.Failures.Select(failure => failure.Id), Is.EqualTo(["up-to-date-stall", "up-to-date"]));
        Assert.That(search.KeptTrials, Is.EquivalentTo(trials.Select(trial => trial.Name)));

        static TrialEnd Failing(Verdict part) => EndOf(new(IsSetUp: true, "built") { HasReachedTest = true }, part);
    }

    [Test]
    public void A_failure_that_also_occurs_in_the_baseline_is_not_named_after_the_rule()
    {
        var search = Rules("durable-vote");

        MemoryCluster.Sweep(search, _ => Plain.With("E04"), Plain.Measure());

        Assert.That(search.Ledger.Blockers("durable-vote"), Is.EqualTo(["second-vote"]));
    }

    [Test]
    public void A_node_that_hangs_at_its_restart_is_a_failure()
    {
        var search = Fuzz("catch-up/behind", Plain with { HangsAfterPowerCut = true }, trials: 4);

        Assert.That(search.Ledger.Failures.Select(failure => failure.Id).Distinct(), Is.EqualTo(["no-restart-hangs"]));
    }

    [Test]
    public void A_node_that_becomes_ready_only_with_its_peers_is_not_blamed()
    {
        var ledger = Fuzz("catch-up/behind", Plain with { StartsOnlyWithPeers = true }, trials: 6).Ledger;

        Assert.That(ledger.Entries.Select(entry => entry.Outcome), Has.Some.TypeOf<TrialOutcome.NotTriggered>());
        Assert.That(ledger.Decide(requiresPrerequisites: true), Is.EqualTo(Validity.Valid));
    }

    /// <summary>Without clock control, a hang does not count as a failure.</summary>
    [TestCase(false, Validity.Valid)]
    [TestCase(true, Validity.Unknown)]
    [Slow]
    public void An_inconclusive_episode_is_repeated_and_other_passes_do_not_make_up_for_it(bool hangsAgain, Validity validity)
    {
        var (search, sound, trials) = (Fuzz("catch-up/behind"), Plain with { OwnsClocks = false }, 0);

        MemoryCluster.Sweep(
            search, _ => sound with { HangsAfterPowerCut = hangsAgain || !WasUnresolved() }, sound.Measure(), (_, _) => ++trials == 12);

        Assert.That((WasUnresolved(), search.Ledger.HasDecidedSubject), Is.EqualTo((true, true)));
        Assert.That(search.Ledger.Decide(requiresPrerequisites: true), Is.EqualTo(validity));

        bool WasUnresolved() => search.Ledger.Entries.Any(entry => entry.Outcome is TrialOutcome.Inconclusive);
    }

    [Test]
    public void A_resumed_search_repeats_the_episode_that_was_inconclusive_and_resolves_it()
    {
        const string episode = "catch-up/behind: lost at message 1";
        var before = new TestResult("catch-up/behind", new TrialOutcome.Inconclusive("overloaded")) { Trial = episode };
        var search = Fuzz("catch-up/behind");
        search.Inconclusive.RepeatFirst([episode]);

        MemoryCluster.Sweep(search, _ => Plain, Plain.Measure(), (_, _) => true);

        Assert.That(new Ledger([before, .. search.Ledger.Entries]).Decide(requiresPrerequisites: true), Is.EqualTo(Validity.Valid));
    }

    [TestCase(1, Validity.Valid)]
    [TestCase(int.MaxValue, Validity.Unknown)]
    public void An_inconclusive_trial_of_a_rule_is_repeated(int hangs, Validity validity)
    {
        var (search, sound) = (Rules("durable-vote"), Plain with { OwnsClocks = false });

        MemoryCluster.Sweep(search, trial => sound with { HangsAfterPowerCut = trial < hangs }, sound.Measure());

        Assert.That(search.Ledger.Entries.Select(entry => entry.Outcome), Has.Some.TypeOf<TrialOutcome.Inconclusive>());
        Assert.That(search.Ledger.Decide(requiresPrerequisites: true), Is.EqualTo(validity));
    }

    [Test]
    public void Faults_tried_by_earlier_searches_do_not_count_as_passes_and_are_retried_last()
    {
        var counted = Fuzz("catch-up/behind", Plain, trials: 1).Episodes.Tallies[0];
        var all = counted.Faults.Select(fault => $"{counted.Activity}: {fault}");
        var search = new FuzzSearch(Three, new EpisodeSearch(Activity.Select(["catch-up/behind"]), seed: 1, all));
        var before = search.Ledger.Decide(requiresPrerequisites: true);

        MemoryCluster.Sweep(search, _ => Plain, Plain.Measure(), (_, _) => true);

        Assert.That((before, search.Ledger.Decide(requiresPrerequisites: true)), Is.EqualTo((Validity.Unknown, Validity.Valid)));
        Assert.That(search.Episodes.Tallies[0].Tried, Is.Not.Empty);
    }

    [TestCase(3, Validity.Valid)]
    [TestCase(4, Validity.Unknown)]
    public void A_rule_is_retried_until_its_setup_has_failed_twice_with_each_order_of_followers(int failures, Validity validity)
    {
        var rule = new Rule("own", "", "") { Scenario = Claim };
        var search = new RuleSearch(Three, [rule]);

        MemoryCluster.Sweep(search, _ => Plain, Plain.Measure());

        Assert.That(search.Ledger.Decide(requiresPrerequisites: true), Is.EqualTo(validity));

        void Claim(RuleRun trial)
        {
            trial.Observe(trial.Attempt == failures, "it happened");
            trial.Control(true, "it works");
        }
    }

    [Test]
    public void An_activity_whose_setup_keeps_failing_is_attempted_twelve_times()
    {
        var attempts = 0;
        var activity = Activity.All.Single(each => each.Id == "catch-up/behind");
        var search = new EpisodeSearch([activity], seed: 1);

        while (search.Next() is { } batch)
            search.Add(batch, [new(batch.Episodes.Single(), $"attempt {++attempts} was not built")], failed: null, isCutShort: false);

        Assert.That(attempts, Is.EqualTo(12));
    }

    [Test]
    public void An_activity_that_has_no_fault_left_to_try_does_not_hold_up_the_tests_of_scale()
    {
        var search = new EpisodeSearch(Activity.Select(["recovery/killed", "uptime/idle"]), seed: 1) { HasTime = () => false };
        var tested = new List<string>();

        while (search.Next() is { Episodes: [var episode] } batch)
        {
            tested.Add(episode.Activity.Id);
            search.Add(batch, [new(episode, WhyNot: null) { Steps = [new(StepId.End)] }], failed: null, isCutShort: false);
        }

        Assert.That(tested, Is.EqualTo(["recovery/killed", "uptime/idle"]));
    }

    [Test]
    public void A_blocker_is_reported_for_the_activity_whose_trial_hit_it()
    {
        var search = new FuzzSearch(Three, new EpisodeSearch(Activity.Select(["catch-up/behind", "catch-up/deposed"]), seed: 1));
        var (first, second, missed) = (search.Next()!, search.Next()!, TrialResult.NotSetUp("not built"));

        first.Add(EndOf(missed with { Blockers = ["a field is missing"] }));
        second.Add(EndOf(missed));

        Assert.That(search.Episodes.Tallies.Select(tally => tally.WhyNot), Is.All.EqualTo("not built"));
        Assert.That(search.Episodes.Tallies.Select(tally => tally.Blocker), Is.EquivalentTo(new[] { "a field is missing", null }));
    }

    [TestCase("plain", new string[0])]
    [TestCase("no applied index", new[] { "no-applied-index" })]
    [TestCase("the length of the log", new[] { "applied-may-fall" })]
    [TestCase("a constant digest", new[] { "digest-constant" })]
    [TestCase("no check of leaders", new[] { "no-terms" })]
    public void A_check_that_the_system_profile_switches_off_is_reported_as_skipped(string habit, string[] checks)
    {
        var system = habit switch
        {
            "no applied index" => Plain with { ReportsApplied = false },
            "the length of the log" => Plain with { ReportsLogLength = true, HasDigests = false },
            "a constant digest" => Plain with { FalseDigest = _ => "" },
            "no check of leaders" => Plain with { ChecksOneLeader = false },
            _ => Plain,
        };
        var search = Fuzz("catch-up/behind");

        MemoryCluster.Sweep(search, _ => system, system.Measure(), (_, _) => true);

        Assert.That(
            search.Ledger.SkippedChecks().Select(each => each.Check.Waiver),
            Is.EquivalentTo([Waivers.PartialPartition.Id, Waivers.ExitAfterDiskFault.Id, .. checks]));
    }

    [Test]
    public void A_ledger_without_a_decided_test_is_not_valid() => Assert.That(
        new[] { new Ledger([]), Rules("one-vote").Ledger, Fuzz("catch-up").Ledger }.Select(
            ledger => ledger.Decide(requiresPrerequisites: false)),
        Is.All.EqualTo(Validity.Unknown));

    private static TrialEnd EndOf(TrialResult result, params Verdict[] parts) =>
        new(Verdict.Compose("run", [result.ToVerdict(), .. parts])) { Result = result };

    private static RuleSearch Rules(params string[] names) => new(Three, [.. names.Select(name => Rule.Find(name)!)]);

    private static FuzzSearch Fuzz(string activity) => new(Three, new EpisodeSearch(Activity.Select([activity]), seed: 1));

    private static FuzzSearch Fuzz(string activity, MemorySystem system, int trials)
    {
        var search = Fuzz(activity);
        MemoryCluster.Sweep(search, _ => system, Plain.Measure(), (_, _) => --trials == 0);
        return search;
    }
}
