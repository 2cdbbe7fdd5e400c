using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Campaigns.Tests;

/// <summary>Tests the verdict of a validation with a baseline, and the cases that compare its failures.</summary>
/// <remarks>A build repeats the letters of its script: F fails in the same way, p passes, and u has no result.</remarks>
public class BaselineTests : ValidationFixture
{
    private const string Older = "older";

    [SetUp]
    public void AddBaseline() => Campaign = PlanOf(120) with { Build = "new", Baseline = new("1.3", Older) };

    [TestCase("F", "F", BaselineStatus.Open, Validity.Valid, 1)]
    [TestCase("ppF", "F", BaselineStatus.Open, Validity.Valid, 5)]
    [TestCase("p", "F", BaselineStatus.Regression, Validity.Invalid, 8)]
    [TestCase("p", "Fp", BaselineStatus.Regression, Validity.Invalid, 22)]
    [TestCase("p", "p", BaselineStatus.NotReproduced, Validity.Unknown, 16)]
    [TestCase("p", "Fppp", BaselineStatus.Undecided, Validity.Unknown, 24)]
    [TestCase("u", "F", BaselineStatus.Undecided, Validity.Unknown, 4)]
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

    [TestCase("stale-read", BaselineStatus.Regression)]
    [TestCase("crash-sigsegv", BaselineStatus.Regression)]
    [TestCase("crash-panic-closed-in-append", BaselineStatus.Open)]
    public async Task What_the_baseline_did_in_another_test_excuses_only_a_crash_with_the_same_message(string id, BaselineStatus status)
    {
        var outcome = await PlayAsync(each =>
            each is { Method: Method.Run, Seed: 1 } or { Method: Method.Run, Seed: 2, IsOnBaseline: false } ? Found(each, Seen(id)) : null);

        Assert.That(outcome.Findings.Single().Baseline!.Status, Is.EqualTo(status));
    }

    [TestCase(Older, 0)]
    [TestCase("rebuilt", 1)]
    public async Task An_open_bug_is_decided_once_for_each_baseline(string baseline, int comparisons)
    {
        var script = Script(each => each is { Method: Method.Run, Seed: 1 }, "F", "F");
        Record(await PlayAsync(script));
        (Campaign, Played) = (Continue(Campaign with { Baseline = new("1.3", baseline) }), []);

        var outcome = await PlayAsync(script, "second");

        Assert.That((outcome.Findings.Single().IsAccepted, Played.Count(each => each.IsComparison)), Is.EqualTo((true, comparisons)));
    }

    [Test]
    public async Task The_replays_of_an_undecided_failure_add_up_over_nights()
    {
        var (script, statuses) = (Script(each => each is { Method: Method.Run, Seed: 1 }, "p", "Fppp"), new List<BaselineStatus?>());
        while (statuses.Count < 2)
        {
            Campaign = Continue(Campaign, "new");
            var outcome = await PlayAsync(script, $"night-{statuses.Count}");
            statuses.Add(outcome.Findings.SingleOrDefault()?.Baseline!.Status);
            Record(outcome);
        }

        Assert.That(statuses, Is.EqualTo([BaselineStatus.Undecided, BaselineStatus.Regression]));
    }

    [TestCase("F", "new", Validity.Valid)]
    [TestCase("u", "new", Validity.Unknown)]
    [TestCase("u", "newer", Validity.Valid)]
    [TestCase(null, "new", Validity.Unknown)]
    [TestCase(null, "newer", Validity.Valid)]
    public async Task A_night_that_misses_a_failure_of_the_same_build_is_valid_only_if_the_baseline_has_it(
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
        Assert.That(compared.Where(each => !each.IsOnBaseline), Is.EqualTo(Enumerable.Repeat((false, 1), Replays.FewRuns)));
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
        bool lackedTime, bool hasPass, Validity validity)
    {
        var failed = new TestResult("walk/three", new TrialOutcome.Failed("lost", Harm.WrongData)) { Test = "t" };
        TestResult[] passes = hasPass ? [new(Hit.Name, new TrialOutcome.Passed())] : [];
        TestResult[] tests = [failed, failed with { IsReplay = true, Build = Older }, .. passes];

        var outcome = await PlayAsync(each => !each.IsSearch ? null : With(each, [Seen("lost")], tests) with
        {
            Subjects = [new("walk/three", Validity.Invalid, "") { LackedTime = lackedTime }],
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
        Campaign = Retest.Create(Campaign, [new("stale-read", 1) { Method = Method.Run }], areNamed: true);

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

    /// <summary>Each comparison goes on over twenty nights, or until it is decided. Both builds fail at the same rate.</summary>
    [Test]
    public void Equal_builds_are_called_a_regression_in_under_2_percent_of_comparisons([Values(0.05, 0.1, 0.2, 0.3, 0.5, 0.8)] double rate)
    {
        const int comparisons = 2_000;
        var (random, test) = (new Random(1), new Reproducer("stale-read", 1) { Method = Method.Run });
        var key = test.Test;

        var regressions = Enumerable.Range(0, comparisons).Count(_ => Compare() == BaselineStatus.Regression);

        TestContext.Out.WriteLine($"{regressions} of {comparisons} at a rate of {rate}");
        Assert.That(regressions, Is.InRange(0, (0.02 * comparisons) - 1));

        BaselineStatus Compare()
        {
            var (earlier, status) = ((IReadOnlyList<TestResult>)[], BaselineStatus.Undecided);
            for (var night = 0; night < 20 && status is not (BaselineStatus.Open or BaselineStatus.Regression); night++)
            {
                var replays = new Replays(earlier, [], "new", Older);
                while (replays.NextBuild(key, test.Id) is { } build)
                {
                    TrialOutcome outcome = random.NextDouble() < rate
                        ? new TrialOutcome.Failed(test.Id, Harm.WrongData)
                        : new TrialOutcome.Passed();
                    replays = replays.With([new("", outcome) { Test = key, IsReplay = true, Build = build }]);
                }

                (earlier, status) = (Trend.Compact([.. earlier, .. replays.Current]), replays.Compare(key, test.Id).Status);
            }

            return status;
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
