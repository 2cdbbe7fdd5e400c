using System.Collections.Concurrent;
using System.Xml.Linq;
using RaftTorture.Checking.Checkers;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Engine.Methods;
using RaftTorture.Lockstep;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Scenarios.Plans;
using RaftTorture.TestKit;

namespace RaftTorture.Campaigns.Tests;

/// <summary>Tests that the suite runs to its end, and that the verdict rests on what this command ran.</summary>
public class SuiteTests : ValidationFixture
{
    private static readonly Occurrence Stale = Seen("stale-read") with { Rate = new(3, 3) };

    [TestCase(null, Validity.Valid)]
    [TestCase(10, Validity.Unknown)]
    public async Task The_suite_of_a_slow_system_runs_to_its_end_unless_a_budget_is_given(double? minutes, Validity validity)
    {
        (Campaign, SweepSeconds) = (PlanOf(minutes), 3_600);

        var outcome = await PlayAsync(_ => null);

        Assert.That((outcome.Validity, Played.Count), Is.EqualTo((validity, minutes is null ? 4 : 2)));
    }

    [TestCase(true, 0, 1)]
    [TestCase(false, 220, 4)]
    public async Task A_quick_validation_has_no_search(bool isQuick, int searchSeconds, int runs)
    {
        Campaign = PlanOf(null) with { IsQuick = isQuick };

        var outcome = await PlayAsync(_ => null);

        Assert.That(Played.Single(each => each.IsSearch).TimeLimitSeconds, Is.EqualTo(searchSeconds));
        Assert.That((Played.Count(each => each.Method == Method.Run), outcome.Validity), Is.EqualTo((runs, Validity.Valid)));
    }

    [Test]
    public async Task An_activity_whose_tests_of_known_bugs_were_cut_short_leaves_the_verdict_unknown()
    {
        var outcome = await PlayAsync(each => each.IsSearch ? Tested(each, Hit with { IsUnfinished = true }) : null);

        Assert.That(outcome.Validity, Is.EqualTo(Validity.Unknown));
    }

    [Test]
    public async Task The_lanes_run_side_by_side_and_a_hard_limit_interrupts_both()
    {
        var directory = CampaignDirectory.At(Folder.FullName, new(PlanOf(1), "", Shard.Whole));
        var run = new ValidationRun(directory, HangAsync) { RealTimeJobs = 1, Spent = TimeSpan.FromSeconds(57) };

        var isComplete = await run.RunAsync(CancellationToken.None).WaitAsync(Hang.Limit);

        var interrupted = run.SoFar.Lines.Where(line => line.IsInterrupted).Select(line => line.Ran!.Method);
        Assert.That(interrupted, Is.EquivalentTo([Method.Rules, Method.Run]));
        Assert.That((isComplete, run.SoFar.Validity), Is.EqualTo((true, Validity.Unknown)));

        static async Task<CaseResult> HangAsync(CampaignCase each, CancellationToken interrupt)
        {
            if (each.Method == Method.Check)
                return ScriptedPlayer.Valid(each);
            await Task.Delay(Timeout.Infinite, interrupt).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return new(each.Number, Validity.Unknown) { IsInterrupted = true };
        }
    }

    [TestCase(1, 0, true)]
    [TestCase(1, 30, false)]
    [TestCase(0, 0, false)]
    public async Task The_forecast_begins_beside_the_check_if_the_nodes_start_quickly_and_the_tests_wait_for_it(
        int realTimeJobs, int surveySeconds, bool isEarly)
    {
        var directory = CampaignDirectory.At(Folder.FullName, new(PlanOf(null) with { IsQuick = true }, "", Shard.Whole));
        var (events, hasChecked) = (new ConcurrentQueue<string>(), new TaskCompletionSource());
        var run = new ValidationRun(directory, RunAsync)
        {
            RealTimeJobs = realTimeJobs,
            Spent = TimeSpan.FromSeconds(surveySeconds),
            ForecastAsync = ForecastAsync,
            Forecasted = _ => events.Enqueue("shown"),
        };

        await run.RunAsync(CancellationToken.None).WaitAsync(Hang.Limit);

        string[] first = isEarly ? ["forecast", "Check", "shown"] : ["Check", "forecast", "shown"];
        Assert.That(events.Take(first.Length), Is.EqualTo(first));

        async Task<Forecast> ForecastAsync(CancellationToken _)
        {
            events.Enqueue("forecast");
            await hasChecked.Task;
            return new();
        }

        Task<CaseResult> RunAsync(CampaignCase each, CancellationToken _)
        {
            events.Enqueue($"{each.Method}");
            hasChecked.TrySetResult();
            return Task.FromResult(ScriptedPlayer.Valid(each));
        }
    }

    [Test]
    public async Task An_unusable_cluster_ends_its_forecast_which_is_not_shown()
    {
        var directory = CampaignDirectory.At(Folder.FullName, new(PlanOf(null), "", Shard.Whole));
        var (hasEnded, isShown) = (false, false);
        var run = new ValidationRun(directory, (each, _) => Task.FromResult(MethodRun.LeftOut(each, "no start", isUnusable: true)))
        {
            RealTimeJobs = 1,
            ForecastAsync = HangAsync,
            Forecasted = _ => isShown = true,
        };

        await run.RunAsync(CancellationToken.None).WaitAsync(Hang.Limit);

        Assert.That((hasEnded, isShown, run.SoFar.Validity), Is.EqualTo((true, false, Validity.Unknown)));

        async Task<Forecast> HangAsync(CancellationToken interrupt)
        {
            await Task.Delay(Timeout.Infinite, interrupt).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            hasEnded = true;
            return new();
        }
    }

    [TestCase(false, 1)]
    [TestCase(true, 0)]
    public async Task A_real_time_finding_is_shrunk_once_unless_a_rule_may_explain_it(bool breaksRule, int shrunk)
    {
        var calls = 0;
        (Campaign, Shrinker) = (PlanOf(60), new ScriptedPlayer((_, _) => null, () => new(2 + calls++, "1 fault", true, [], "", [])));

        await PlayAsync(each => each.Method == Method.Run ? Found(each, Stale)
            : each.Method == Method.Rules && breaksRule ? Found(each, Broken("majority", "a"))
            : null);

        Assert.That(calls, Is.EqualTo(shrunk));
    }

    [Test]
    public async Task A_resumed_validation_runs_its_suite_again_with_todays_plan_and_the_rest_of_its_budget()
    {
        Campaign = PlanOf(20) with { WhyNoPowerCuts = "no root" };
        Assert.That(() => PlayAsync(each => each.IsSearch ? throw new OperationCanceledException() : null), Throws.Exception);
        (Campaign, Played) = (Campaign with { WhyNoPowerCuts = null }, []);

        var outcome = await PlayAsync(_ => null);

        Assert.That(Played.Take(4).Select(each => each.Method), Is.EqualTo([Method.Check, Method.Rules, Method.Run, Method.Fuzz]));
        Assert.That((Played[0].StartSeconds, outcome.Validity), Is.EqualTo((160, Validity.Valid)));
    }

    [Test]
    public async Task A_pass_from_before_an_interruption_is_no_evidence()
    {
        Campaign = PlanOf(null) with { Subjects = [Held.Name] };
        Assert.That(() => PlayAsync(each => each.IsSearch ? throw new OperationCanceledException() : null), Throws.Exception);

        var outcome = await PlayAsync(each => each.Method == Method.Rules ? Tested(each, Held with { Validity = Validity.Unknown }) : null);

        Assert.That((outcome.Validity, outcome.Coverage.Rules.Single().HasPassed), Is.EqualTo((Validity.Unknown, false)));
    }

    /// <summary>Random nights fill a trend. A validation and a retest continue it, and none of their cases has a result.</summary>
    [Test]
    public async Task Without_the_results_of_this_command_no_trend_makes_anything_valid_fixed_or_open()
    {
        var statuses = new HashSet<BaselineStatus?>();
        for (var number = 0; number < TestSize.Cases(quick: 12, full: 200); number++)
        {
            var random = new Random(((int)(TestSize.Seed(1) % 1000) * 200) + number);
            var plan = PlanOf(null) with { IsQuick = true, Baseline = new("1.3", "older") };
            Campaign = Continue(plan, $"{random.Next(2)}");
            var night = await PlayAsync(each => each.Method == Method.Run && random.Next(2) == 0 ? Found(each, Stale) : null, $"a{number}");
            AssertReportsAgree(night);
            statuses.UnionWith(night.Findings.Select(finding => finding.Baseline?.Status));
            var lives = Record(night).Findings;
            var retest = Retest.Create(plan, [.. lives.Select(life => life.Reproducer!)], areNamed: false);
            foreach (var next in lives is [] ? [plan] : new[] { plan, retest })
            {
                Campaign = Continue(next, $"{random.Next(2)}");
                var empty = await PlayAsync(each => new(each.Number, Validity.Unknown), $"b{number}-{next.IsRetest}");
                Assert.That(empty.Validity, Is.EqualTo(Validity.Unknown), $"night {number}");
                Assert.That(empty.Retests.Where(each => each.Status == RetestStatus.Fixed || each.IsAccepted), Is.Empty, $"night {number}");
            }
        }

        Assert.That(statuses, Does.Contain(BaselineStatus.Open));
    }

    [Test]
    public async Task A_rule_that_fails_only_in_a_replay_has_failed_in_every_report()
    {
        Campaign = Campaign.WithSaved([new(Held.Name, 1) { Method = Method.Rules, RuleName = Held.Name }]);

        var outcome = await PlayAsync(each => each.Known is null ? null : Replayed(each, 0, Broken(Held.Name, "a")));

        Assert.That(outcome.Coverage.Rules.Single().Validity, Is.EqualTo(Validity.Invalid));
        AssertReportsAgree(outcome);
    }

    [TestCase("--node-arg=--fast", RetestStatus.Fixed, FindingTrend.Gone)]
    [TestCase("--rate=5", RetestStatus.NotTriggered, FindingTrend.NotTried)]
    public async Task A_finding_is_fixed_only_with_the_options_with_which_it_was_found(string flag, RetestStatus status, FindingTrend stage)
    {
        await NightAsync(PlanOf(null) with { RunFlags = ["--node-arg=--fast"] }, each => each.Seed == 1);

        var outcome = await NightAsync(PlanOf(null) with { RunFlags = [flag] }, _ => false);

        Assert.That((outcome.Retests.Single().Status, TrendFile.Read(TrendPath).Findings.Single().Stage), Is.EqualTo((status, stage)));
    }

    [TestCase("./my.yaml", null)]
    [TestCase("my.yaml", 77)]
    public async Task Another_spelling_or_seed_does_not_make_a_build_valid_on_which_a_finding_has_occurred(string system, int? seed)
    {
        await NightAsync(PlanOf(null), each => each.Seed == 1, "same");
        var plan = PlanOf(null) with { Systems = [system] };

        var outcome = await NightAsync(seed is null ? plan : plan with { FirstSeed = seed.Value }, _ => false, "same");

        Assert.That((outcome.Validity, TrendFile.Read(TrendPath).Findings.Count), Is.EqualTo((Validity.Unknown, 1)));
    }

    [Test]
    public async Task An_older_commit_records_its_failures_and_closes_no_finding()
    {
        var older = PlanOf(null) with { IsBeforeTrend = true };
        await NightAsync(older, each => each.Seed == 1);

        await NightAsync(older, _ => false);

        Assert.That(TrendFile.Read(TrendPath).Findings.Single().Stage, Is.EqualTo(FindingTrend.New));
    }

    [Test]
    public async Task A_failure_of_files_that_changed_meanwhile_is_not_held_against_the_first_build()
    {
        Campaign = Campaign with { Build = "first" };

        var outcome = await PlayAsync(each => each.Method == Method.Run ? Found(each, Stale) with { ChangedFile = "node" } : null);

        Assert.That(outcome.ReproducerOf(outcome.Findings.Single()).FailedOn, Is.Null);
    }

    [TestCase(true, Validity.Valid)]
    [TestCase(false, Validity.Invalid)]
    public async Task An_expected_real_time_id_lapses_once_its_own_reproducer_passes(bool stillFails, Validity validity)
    {
        var plan = Expecting(Stale.Id) with { RunsToEnd = true };
        await NightAsync(plan, each => each.Seed == 1);

        var second = await NightAsync(plan, each => each.Seed != 1 ? each.StartSeconds > 200 : stillFails);
        var third = await NightAsync(plan, _ => true);
        var renewed = Expectations.None with { Findings = new Dictionary<string, string> { [Stale.Id] = "ticket 8" } };
        var fourth = await NightAsync(plan with { Expected = renewed }, _ => true);

        Assert.That((second.Validity, third.Validity, fourth.Validity), Is.EqualTo((validity, validity, Validity.Valid)));
    }

    private static void AssertReportsAgree(ValidationSummary outcome)
    {
        var cells = new CoverageCells(new(outcome, new()));
        var passed = outcome.Coverage.Rules.Where(rule => rule.HasPassed).Select(rule => rule.Name).ToList();
        var inJUnit = XDocument.Parse(FileOf(outcome, "junit.xml")).Descendants("testcase")
            .Where(each => each.Attribute("classname")!.Value == "test.rules" && !each.HasElements).Select(e => e.Attribute("name")!.Value);
        var inGrid = outcome.Coverage.Rules.Where(rule => cells.Whole(rule, Method.Rules).State == CellState.Passed).Select(e => e.Name);
        Assert.That(new[] { inJUnit, inGrid }, Has.All.EqualTo(passed));
        Assert.That(outcome.Summary, Does.Contain($"; {passed.Count} rule"));
    }

    /// <param name="fails">Selects the real-time tests that have a stale read.</param>
    private async Task<ValidationSummary> NightAsync(CampaignPlan plan, Func<CampaignCase, bool> fails, string? build = null)
    {
        Campaign = Continue(plan, build);
        var outcome = await PlayAsync(each => each.Method == Method.Run && fails(each) ? Found(each, Stale) : null, $"{Played.Count}");
        Record(outcome);
        return outcome;
    }
}
