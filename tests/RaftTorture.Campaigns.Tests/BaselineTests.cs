using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Campaigns.Tests;

/// <summary>Tests the verdict of a validation with a baseline, and the cases that compare its failures.</summary>
/// <remarks>A build repeats the letters of its script: F fails in the same way, p passes, and u has no result.</remarks>
public class BaselineTests : ValidationFixture
{
    private const string Older = "older";

    private static readonly Reproducer Stale = new("stale-read", 1) { Method = Method.Run };

    [SetUp]
    public void AddBaseline() => Campaign = PlanOf(null) with { Build = "new", Baseline = new("1.3", Older) };

    [TestCase("F", "F", BaselineStatus.Open, Validity.Valid, 1)]
    [TestCase("ppF", "F", BaselineStatus.Open, Validity.Valid, 5)]
    [TestCase("p", "F", BaselineStatus.Regression, Validity.Invalid, 12)]
    [TestCase("p", "Fp", BaselineStatus.Regression, Validity.Invalid, 30)]
    [TestCase("p", "p", BaselineStatus.Unconfirmed, Validity.Unknown, 20)]
    [TestCase("p", "Fppp", BaselineStatus.Unconfirmed, Validity.Unknown, 48)]
    [TestCase("u", "F", BaselineStatus.Unconfirmed, Validity.Unknown, 4)]
    public async Task A_real_time_failure_is_replayed_on_the_baseline_first_and_then_on_both_builds(
        string baseline, string here, BaselineStatus status, Validity validity, int replays)
    {
        var outcome = await PlayAsync(Script(each => each is { Method: Method.Run, Seed: 1 }, baseline, here));

        var compared = Played.FindAll(each => each.IsComparison);
        Assert.That((outcome.Findings.Single().Baseline!.Status, outcome.Validity), Is.EqualTo((status, validity)));
        Assert.That((compared[0].IsOnBaseline, compared.Count), Is.EqualTo((true, replays)));
        Assert.That(outcome.Summary.StartsWith("no regression", StringComparison.Ordinal), Is.EqualTo(status == BaselineStatus.Open));
    }

    [TestCase("F", BaselineStatus.Open)]
    [TestCase("p", BaselineStatus.Regression)]
    public async Task A_failure_of_target_check_is_compared_too(string baseline, BaselineStatus status)
    {
        var outcome = await PlayAsync(Script(each => each.Method == Method.Check, baseline, "F"));

        Assert.That(outcome.Findings.Single().Baseline!.Status, Is.EqualTo(status));
    }

    [TestCase(true, true, 0)]
    [TestCase(true, false, 12)]
    [TestCase(false, true, 12)]
    public async Task A_quick_validation_compares_no_real_time_failure_once_it_has_a_regression(bool isQuick, bool failsCheck, int replays)
    {
        Campaign = Campaign with { IsQuick = isQuick };

        var outcome = await PlayAsync(each => each switch
        {
            { IsOnBaseline: true } => null,
            { Method: Method.Check } when failsCheck => Found(each, Seen("applied-twice")),
            { Method: Method.Run, Seed: 1 } => Found(each, Seen("stale-read")),
            _ => null,
        });

        Assert.That(Played.Count(each => each is { IsComparison: true, Method: Method.Run }), Is.EqualTo(replays));
        Assert.That((outcome.Findings.Count, outcome.Validity), Is.EqualTo((failsCheck ? 2 : 1, Validity.Invalid)));
    }

    [TestCase("stale-read", BaselineStatus.Regression)]
    [TestCase("crash-sigsegv", BaselineStatus.Regression)]
    [TestCase("crash-panic-closed-in-append", BaselineStatus.Open)]
    public async Task What_the_baseline_did_in_another_test_excuses_only_a_crash_with_the_same_message(string id, BaselineStatus status)
    {
        var outcome = await PlayAsync(each =>
            each is { Method: Method.Run, Seed: 1 } or { Method: Method.Run, Seed: 2, IsOnBaseline: false } ? Found(each, Seen(id)) : null);

        Assert.That(outcome.Findings.Single().Baseline!.Status, Is.EqualTo(status));
    }

    [TestCase("F", BaselineStatus.Open)]
    [TestCase("p", BaselineStatus.Regression)]
    public async Task An_open_bug_needs_a_failure_on_the_baseline_in_every_validation(string tonight, BaselineStatus status)
    {
        Record(await PlayAsync(Script(each => each is { Method: Method.Run, Seed: 1 }, "F", "F")));
        Campaign = Continue(Campaign, "new");

        var outcome = await PlayAsync(Script(each => each is { Method: Method.Run, Seed: 1 }, tonight, "F"), "second");

        Assert.That(outcome.Findings.Single().Baseline!.Status, Is.EqualTo(status));
    }

    [TestCase("F", Older, Validity.Valid)]
    [TestCase("F", "another", Validity.Unknown)]
    [TestCase("u", Older, Validity.Unknown)]
    public async Task An_unconfirmed_failure_leaves_the_verdict_valid_only_if_this_baseline_has_had_its_symptom(
        string lastNight, string baseline, Validity validity)
    {
        Record(await PlayAsync(Script(each => each is { Method: Method.Run, Seed: 1 }, lastNight, "F")));
        Campaign = Continue(Campaign with { Baseline = new("1.3", baseline) });

        var outcome = await PlayAsync(Script(each => each is { Method: Method.Run, Seed: not 1 }, "p", "p"), "second");

        Assert.That((outcome.Findings.Single().Baseline!.Status, outcome.Validity), Is.EqualTo((BaselineStatus.Unconfirmed, validity)));
    }

    [Test]
    public async Task A_comparison_that_the_budget_cuts_short_is_unknown_although_the_baseline_has_had_the_symptom()
    {
        Record(await PlayAsync(Script(each => each is { Method: Method.Run, Seed: 1 }, "F", "F")));
        Campaign = Continue(Retest.Create(Campaign with { RunsToEnd = false, BudgetMinutes = 1 }, [Stale], areNamed: true));

        var outcome = await PlayAsync(Script(_ => true, "p", "F"), "second");

        Assert.That((outcome.Findings.Single().Baseline!.IsFinal, outcome.Validity), Is.EqualTo((false, Validity.Unknown)));
    }

    [Test]
    public async Task A_second_test_of_an_open_bug_is_compared_only_until_it_passes_here()
    {
        var outcome = await PlayAsync(each =>
            each is { Method: Method.Run } and ({ Seed: 1 } or { Seed: 2, Known: null }) ? Found(each, Seen("stale-read")) : null);

        Assert.That(Played.Count(each => each is { IsComparison: true, Seed: 2 }), Is.EqualTo(2));
        Assert.That((outcome.Findings.Single().Baseline!.Status, outcome.Validity), Is.EqualTo((BaselineStatus.Open, Validity.Valid)));
    }

    [TestCase("F", "new", Validity.Valid)]
    [TestCase("p", "new", Validity.Unknown)]
    [TestCase("p", "newer", Validity.Valid)]
    [TestCase("u", "new", Validity.Valid)]
    [TestCase(null, "new", Validity.Unknown)]
    [TestCase(null, "newer", Validity.Valid)]
    public async Task A_night_that_misses_a_failure_of_the_same_build_is_unknown_if_that_build_was_blamed_for_it(
        string? baseline, string build, Validity validity)
    {
        Campaign = baseline is null ? Campaign with { Baseline = null } : Campaign;
        Record(await PlayAsync(Script(each => each is { Method: Method.Run, Seed: 1 }, baseline ?? "u", "F")));
        Campaign = Continue(Campaign, build);

        var outcome = await PlayAsync(Script(each => each is { Method: Method.Run, Seed: 1, Known: not null }, "u", "p"), "second");

        Assert.That((outcome.Findings.Count, outcome.Validity), Is.EqualTo((0, validity)));
    }

    [Test]
    public async Task One_case_replays_all_failed_rules_on_the_baseline_and_only_those_that_pass_there_run_again()
    {
        var outcome = await PlayAsync(each => each switch
        {
            { Method: not Method.Rules } => null,
            { Known: null } => Found(each, Broken("one-vote", "a"), Broken("majority", "b")),
            _ => With(each, [], [.. each.Replays.Select(known => each.IsOnBaseline && known.Id == "majority"
                ? TestResult.OfReplay(known, new TrialOutcome.Passed(), known.WantedPasses)
                : TestResult.OfReplay(known, new TrialOutcome.Failed(known.Id, Harm.WrongData)))]),
        });

        var compared = Played.Where(each => each.IsComparison).Select(each => (each.IsOnBaseline, each.Replays.Count));
        Assert.That(compared.Where(each => !each.IsOnBaseline), Is.EqualTo(Enumerable.Repeat((false, 1), 6)));
        Assert.That(compared.First(), Is.EqualTo((true, 2)));
        Assert.That(
            outcome.Findings.Select(each => (each.Id, each.Baseline!.Status)),
            Is.EqualTo([("majority", BaselineStatus.Regression), ("one-vote", BaselineStatus.Open)]));
    }

    [TestCase(true, Validity.Valid)]
    [TestCase(false, Validity.Unknown)]
    public async Task An_open_bug_excuses_only_the_case_of_a_rule_that_it_has_ended(bool passesOthers, Validity validity)
    {
        var rule = Rule.All.First(each => each.Cases.OfType<string>().Distinct().Count() > 1);
        string[] cases = [.. rule.Cases.OfType<string>().Distinct()];
        var failed =
            new TestResult(rule.Name, new TrialOutcome.Failed(rule.Name, Harm.WrongData) { DecidesSubject = true }) { Trial = cases[0] };
        var others = cases.Skip(1).Where(_ => passesOthers)
            .Select(name => new TestResult(rule.Name, new TrialOutcome.Passed()) { Trial = name });

        var outcome = await PlayAsync(each => each switch
        {
            { Method: not Method.Rules } => null,
            { Known: not null } => Replayed(each, 0, Broken(rule.Name, "a")),
            { Rules: null } => With(each, [Broken(rule.Name, "a")], failed) with { Subjects = [new(rule.Name, Validity.Invalid, "")] },
            _ => With(each, [], [.. others]),
        });

        Assert.That(outcome.Validity, Is.EqualTo(validity));
        Assert.That(Played.First(each => each.Rules is not null).Passed.Select(each => each.Trial), Is.EqualTo([cases[0]]));
    }

    [TestCase(false, true, Validity.Valid)]
    [TestCase(true, true, Validity.Unknown)]
    [TestCase(false, false, Validity.Unknown)]
    public async Task An_open_bug_excuses_an_activity_only_if_nothing_is_left_to_try_and_the_search_has_a_pass(
        bool isUnfinished, bool hasPass, Validity validity)
    {
        var failed = new TestResult("walk/three", new TrialOutcome.Failed("lost", Harm.WrongData)) { Test = "t" };
        TestResult[] passes = hasPass ? [new(Hit.Name, new TrialOutcome.Passed())] : [];
        TestResult[] tests = [failed, failed with { IsReplay = true, Build = Older }, .. passes];

        var outcome = await PlayAsync(each => !each.IsSearch ? null : With(each, [Seen("lost")], tests) with
        {
            Subjects = [new("walk/three", Validity.Invalid, "") { IsUnfinished = isUnfinished }],
        });

        Assert.That((outcome.Findings.Single().IsAccepted, outcome.Validity), Is.EqualTo((true, validity)));
    }

    [Test]
    public async Task An_expected_finding_is_accepted_without_a_comparison()
    {
        Campaign = Campaign with { Expected = Expecting("stale-read").Expected };

        var outcome = await PlayAsync(Script(each => each is { Method: Method.Run, Seed: 1 }, "p", "F"));

        Assert.That((outcome.Validity, Played.Count(each => each.IsComparison)), Is.EqualTo((Validity.Valid, 0)));
    }

    [TestCase("F", Validity.Valid)]
    [TestCase("p", Validity.Invalid)]
    public async Task A_retest_with_a_baseline_fails_only_on_a_regression(string baseline, Validity validity)
    {
        Campaign = Retest.Create(Campaign, [Stale], areNamed: true);

        var outcome = await PlayAsync(Script(_ => true, baseline, "F"));

        Assert.That((outcome.Retests.Single().Status, outcome.Validity), Is.EqualTo((RetestStatus.StillFailing, validity)));
    }

    [TestCase(Method.Rules, "one-vote", true)]
    [TestCase(Method.Rules, "another test", false)]
    [TestCase(Method.Run, "one-vote", false)]
    public async Task A_second_id_is_expected_only_if_it_comes_from_the_very_lockstep_test(Method method, string directory, bool isExpected)
    {
        Campaign = Expecting("one-vote");

        var outcome = await PlayAsync(
            each => each.Method == method ? Found(each, Broken("one-vote", "a"), Seen("lost") with { Directory = directory }) : null);

        Assert.That(outcome.Findings.Single(finding => finding.Id == "lost").IsAccepted, Is.EqualTo(isExpected));
        Assert.That(outcome.Validity == Validity.Invalid, Is.EqualTo(!isExpected));
    }

    [Test]
    public void Equal_builds_are_called_a_regression_in_under_4_of_1000_comparisons([Values(0.05, 0.1, 0.2, 0.3, 0.5, 0.8)] double rate) =>
        Assert.That(ShareOfRegressions(here: rate, there: rate), Is.LessThan(0.004));

    [Test]
    public void A_regression_that_fails_half_of_its_replays_is_confirmed_in_95_percent_of_comparisons() =>
        Assert.That(ShareOfRegressions(here: 0.5, there: 0), Is.GreaterThan(0.95));

    /// <param name="here">The failure rate of the tested build.</param>
    private static double ShareOfRegressions(double here, double there)
    {
        var (random, key) = (new Random(1), Stale.Test);
        return Enumerable.Range(0, 2_000).Average(_ => Compare() == BaselineStatus.Regression ? 1 : 0);

        BaselineStatus Compare()
        {
            var replays = new Replays([], [], "new", Older);
            while (replays.NextBuild(key, Stale.Id) is { } build)
            {
                var fails = random.NextDouble() < (build == Older ? there : here);
                TrialOutcome outcome = fails ? new TrialOutcome.Failed(Stale.Id, Harm.WrongData) : new TrialOutcome.Passed();
                replays = replays.With([new("", outcome) { Test = key, IsReplay = true, Build = build }]);
            }

            return replays.Compare(key, Stale.Id).Status;
        }
    }

    /// <param name="fails">Selects the test that has a stale read, and its replays.</param>
    private static Func<CampaignCase, CaseResult?> Script(Func<CampaignCase, bool> fails, string baseline, string here)
    {
        var runs = new int[2];
        return each => !fails(each) ? null
            : (each.Known is null ? 'F' : each.IsOnBaseline ? baseline[runs[0]++ % baseline.Length] : here[runs[1]++ % here.Length]) switch
            {
                'F' => Found(each, Seen("stale-read")),
                'p' => null,
                _ => new(each.Number, Validity.Unknown),
            };
    }
}
