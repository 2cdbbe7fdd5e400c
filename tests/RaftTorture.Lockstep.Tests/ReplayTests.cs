using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Scenarios.Plans;
using static RaftTorture.Lockstep.Tests.MemorySystem;

namespace RaftTorture.Lockstep.Tests;

/// <summary>Triggers and replays of known findings on clusters in memory.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class ReplayTests
{
    private const string PowerCut = "catch-up/behind: power-cut at end", NoElection = "no-election-after-power-cut";

    private static readonly Plan Three = new() { Seed = 1, LivenessSeconds = 1, Nodes = ["n1", "n2", "n3"] };
    private static readonly MemorySystem Buggy = Plain with { SkipsElectionsAfterPowerCut = true };

    private static IEnumerable<string> RuleNames => Rule.All.Select(rule => rule.Name);

    [Test]
    public void A_replay_fails_again_on_the_buggy_system_and_passes_on_the_fixed_one()
    {
        var (buggy, fixedOne) = (Replay(Buggy, Known(PowerCut)).Single(), Replay(Plain, Known(PowerCut)).Single());

        Assert.That((buggy.FailedAs, buggy.Passes), Is.EqualTo((NoElection, 0)));
        Assert.That((fixedOne.FailedAs, fixedOne.Passes, fixedOne.OtherFailures.Count), Is.EqualTo(((string?)null, 3, 0)));
    }

    [Test]
    public void A_different_failure_in_a_replay_is_reported_separately_from_the_known_finding()
    {
        var result = Replay(Plain with { HangsAfterPowerCut = true }, Known(PowerCut)).Single();

        Assert.That(
            (result.FailedAs, result.OtherFailures.Single(), result.Passes), Is.EqualTo(((string?)null, "no-restart-hangs", 0)));
    }

    [Test]
    public void A_replay_finds_the_trigger_of_a_finding_that_has_none()
    {
        var result = Replay(Buggy, Known(PowerCut) with { Id = "no-election", Trigger = null }).Single();

        Assert.That(result.FailedAs, Does.StartWith("no-election-after-"));
    }

    [Test]
    public void One_replay_counts_for_all_findings_with_the_same_episodes()
    {
        var played = new List<string>();

        var results = Replay(Plain, played, Known(PowerCut), Known(PowerCut) with { Id = "crash-sigsegv" });

        Assert.That((results[0].Passes, results[1].Passes, played.Count), Is.EqualTo((3, 3, 3)));
    }

    [Test]
    public void A_fault_is_tried_at_every_message_before_its_finding_counts_as_fixed()
    {
        var played = new List<string>();

        Replay(Plain, played, Known("catch-up/behind: lost at message 2"));

        var messages = EpisodeTableTests.RunEpisodes(Plain, "catch-up/behind").Trial.Outcomes[0].Steps.Where(each => each.Bytes > 0);
        Assert.That(played, Is.SupersetOf(messages.Select(each => $"catch-up/behind: lost at {each.Step}")).And.Count.GreaterThan(4));
    }

    [Test]
    public void A_replay_does_not_pass_if_its_test_at_another_step_was_interrupted()
    {
        var search = new FuzzSearch(Three, new EpisodeSearch([], seed: 1), replays: [Known("catch-up/behind: lost at message 1")]);
        MemoryCluster.Sweep(search, _ => Plain, Plain.Measure(), (_, _) => true);

        search.Next()!.Add(new TrialEnd(new Verdict("run", Validity.Unknown, ""), WhyStopped: "the time limit was reached"));
        MemoryCluster.Sweep(search, _ => Plain, Plain.Measure());

        Assert.That(Counts(search, Known("catch-up/behind: lost at message 1"))[0].Passes, Is.Zero);
    }

    [Test]
    public void A_scenario_that_is_impossible_in_the_system_is_not_retried_and_counts_as_a_passed_replay()
    {
        var (rule, system) = (Rule.Find("figure-8")!, Plain with { BatchEntries = 1000, BatchBytes = 8 << 20 });
        var (search, states) = (new RuleSearch(Three, [rule]), new List<RuleState>());
        var known = OfRule(rule, trial: 3, passes: 5) with { Id = "inversion" };
        var retest = new RuleSearch(Three, [rule], replays: [known]);

        MemoryCluster.Sweep(retest, _ => system, Plain.Measure());
        MemoryCluster.Sweep(search, _ => system, Plain.Measure(), (_, _) =>
        {
            states.Add(search.Tallies[0].Outcome!.State);
            return states.Count == rule.Variants;
        });

        Assert.That(states, Is.EqualTo([.. Enumerable.Repeat(RuleState.NotTested, rule.Variants - 1), RuleState.Untestable]));
        Assert.That((search.Ledger.OpenSubjects().Count(), Counts(retest, known)[0].Passes), Is.EqualTo((0, 5)));
    }

    [Test]
    public void A_fault_whose_step_is_gone_moves_to_the_nearest_one() =>
        Assert.That(Replay(Buggy, Known("catch-up/behind: power-cut at message 30")).Single().FailedAs, Is.EqualTo(NoElection));

    [Test]
    public void A_replay_whose_fault_is_never_triggered_does_not_pass()
    {
        var result = Replay(Plain, Known("election/deposed: writes at message 1")).Single();

        Assert.That((result.Passes, result.WhyNoPass), Is.EqualTo((0, "writes at message 1 had no observed effect")));
    }

    [TestCase(PowerCut, 0)]
    [TestCase("catch-up/behind crash=kill: power-cut at end", 3)]
    public void A_replay_with_a_kill_does_not_pass_if_the_finding_needs_a_power_cut(string episode, int passes) =>
        Assert.That(Replay(Plain with { CanCutPower = false }, Known(episode)).Single().Passes, Is.EqualTo(passes));

    [TestCase("E01", true, "durable-vote", 0)]
    [TestCase(null, true, null, 5)]
    [TestCase(null, false, null, 0)]
    public void A_violated_rule_is_replayed_with_its_trial_number(string? mutant, bool cutsPower, string? failedAs, int passes)
    {
        var (rule, system) = (Rule.Find("durable-vote")!, (mutant is null ? Plain : Plain.With(mutant)) with { CanCutPower = cutsPower });
        var known = OfRule(rule, trial: 0, passes: 5) with { Trigger = new(TriggerClass.PowerCut, IsTested: true) };
        var search = new RuleSearch(Three, [rule], replays: [known]);

        MemoryCluster.Sweep(search, _ => system, Plain.Measure());

        Assert.That(Counts(search, known).Select(result => (result.FailedAs, result.Passes)), Is.EqualTo([(failedAs, passes)]));
    }

    [TestCase("E01", 4, 0)]
    [TestCase(null, 0, 4)]
    public void A_comparison_runs_a_rule_as_often_as_it_is_asked_to_and_nothing_else(string? mutant, int failures, int passes)
    {
        var (known, trials) = (OfRule(Rule.Find("durable-vote")!, trial: 0, passes: 4), 0);
        var search = new RuleSearch(Three, [known.Rule!], [known], isComparison: true);

        MemoryCluster.Sweep(search, _ => mutant is null ? Plain : Plain.With(mutant), Plain.Measure(), (_, _) => ++trials > 20);

        var counts = Counts(search, known)[0];
        Assert.That((counts.Failures, counts.Passes, trials), Is.EqualTo((failures, passes, 4)));
    }

    [TestCase("second-vote", 4)]
    [TestCase("stale-read", 0)]
    public void A_comparison_recognizes_a_failure_that_was_not_blamed_on_its_rule(string id, int failures)
    {
        var known = OfRule(Rule.Find("durable-vote")!, trial: 0, passes: 4) with { Id = id };
        var search = new RuleSearch(Three, [known.Rule!], [known], isComparison: true);

        MemoryCluster.Sweep(search, _ => Plain.With("E01"), Plain.Measure());

        Assert.That(Counts(search, known)[0].Failures, Is.EqualTo(failures));
    }

    [TestCaseSource(nameof(RuleNames))]
    public void A_finding_in_any_variant_of_a_rule_can_be_shown_to_be_fixed(string name)
    {
        var rule = Rule.Find(name)!;
        Reproducer[] known = [.. Enumerable.Range(0, rule.Variants).Select(n => OfRule(rule, trial: n, passes: 1))];
        var search = new RuleSearch(new Plan { Seed = 1, LivenessSeconds = 1 }, [rule], replays: known);

        MemoryCluster.Sweep(search, _ => Plain, Plain.Measure());

        Assert.That(Counts(search, known).Where(each => each.Passes == 0).Select(each => each.WhyNoPass), Is.Empty);
    }

    [TestCase("E01", "durable-vote", TriggerClass.Restart)]
    [TestCase("D01", "durable-entry", TriggerClass.PowerCut)]
    public void A_violated_rule_is_retried_with_a_kill_instead_of_its_power_cut(string mutant, string rule, TriggerClass trigger)
    {
        var search = new RuleSearch(Three, [Rule.Find(rule)!]);

        MemoryCluster.Sweep(search, _ => Plain.With(mutant), Plain.Measure());

        Assert.That((search.Tallies[0].Trigger!.Classes, search.Tallies[0].Trigger!.IsTested), Is.EqualTo((trigger, true)));
    }

    [TestCase("D01", "durable-entry", true, 1, 1)]
    [TestCase("D01", "durable-entry", false, 0, 3)]
    [TestCase("E01", "durable-vote", true, null, null, Description = "a kill is enough")]
    public void A_rule_that_needs_a_power_cut_is_replayed_with_the_default_options_of_ext4(
        string mutant, string rule, bool failsWithDefaults, int? failed, int? runs)
    {
        var (search, withDefaults) = (new RuleSearch(Three, [Rule.Find(rule)!]), 0);

        MemoryCluster.Sweep(
            search, _ => search.Tallies[0].Trigger is { IsTested: true } && !failsWithDefaults ? Plain : Plain.With(mutant),
            Plain.Measure(), (trial, _) => (withDefaults += trial.Plan.Ext4Defaults ? 1 : 0) > 10);

        var result = search.Tallies[0].Trigger!.WithExt4Defaults;
        Assert.That((search.Tallies[0].Outcome!.State, result?.Failed, result?.Runs), Is.EqualTo((RuleState.Broken, failed, runs)));
        Assert.That(withDefaults, Is.EqualTo(runs ?? 0));
    }

    [Test]
    public void A_correct_system_passes_episodes_whose_crashes_are_limited_to_a_power_cut_a_kill_or_none(
        [Values("catch-up/behind crash={0}: torn-head at disk 1", "take-snapshot/leader crash={0}: disk-error at disk 1",
            "recovery/torn crash={0}")]
        string episode, [Values("power-cut", "kill", "none")] string limit)
    {
        var (verdict, trial, _) = EpisodeTableTests.RunEpisodes(EpisodeTableTests.Operated, episode.Replace("{0}", limit));

        var crash = limit switch { "none" => TriggerClass.None, "kill" => TriggerClass.Restart, _ => TriggerClass.PowerCut };
        Assert.That((verdict.Validity, trial.Conductor.Processes.Crashes), Is.EqualTo((Validity.Valid, crash)), verdict.Summary);
    }

    [Test]
    public void Differing_digests_give_one_failure_that_names_a_key()
    {
        var (verdict, _, _) = EpisodeTableTests.RunEpisodes(Plain.With("R11"), "catch-up/far-behind", Plain);

        var failure = TrialFailure.AllIn(verdict, Episode.Parse("catch-up/far-behind")).Single();
        Assert.That(failure.Id, Is.EqualTo(TrialFailure.WrongData));
        Assert.That(verdict.Parts.Single(part => part.Checker == RuleOutcome.Replicas).Validity, Is.EqualTo(Validity.Invalid));
        Assert.That(failure.Part!.Violations().First().FirstImpossible.Key, Does.StartWith("chain"));
    }

    private static Reproducer Known(string episode) => new(NoElection, Seed: 1)
    {
        Method = Method.Fuzz,
        Episodes = [episode],
        Trigger = new(TriggerClass.PowerCut, IsTested: true),
        WantedPasses = 3,
    };

    private static Reproducer OfRule(Rule rule, int trial, int passes) =>
        new(rule.Name, Seed: 1) { Method = Method.Rules, RuleName = rule.Name, Trial = trial, WantedPasses = passes };

    private static List<ReplayCount> Counts(TrialSearch search, params Reproducer[] known) =>
        [.. known.Select(new Replays([], [.. search.ReplayResults], build: null, baseline: null).Of)];

    private static List<ReplayCount> Replay(MemorySystem system, params Reproducer[] known) => Replay(system, [], known);

    private static List<ReplayCount> Replay(MemorySystem system, List<string> played, params Reproducer[] known)
    {
        var search = new FuzzSearch(Three, new EpisodeSearch([], seed: 1), replays: known);
        MemoryCluster.Sweep(search, _ => system, Plain.Measure(), (trial, _) =>
        {
            played.AddRange(trial.Plan.Episodes!);
            return false;
        });
        return Counts(search, known);
    }
}
