using RaftTorture.Checking.Checkers;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Lockstep;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Campaigns.Tests;

/// <summary>Tests the verdict of a validation with a baseline, and the replays of the failures that the search does not compare.</summary>
public class BaselineTests : ValidationFixture
{
    private const string Kind = "lost in catch-up";

    [SetUp]
    public void AddBaseline() => Campaign = Campaign with { Baseline = new("1.3", "abc") };

    [TestCase(BaselineStatus.Open, Validity.Valid)]
    [TestCase(BaselineStatus.Regression, Validity.Invalid)]
    [TestCase(BaselineStatus.Undecided, Validity.Unknown)]
    [TestCase(BaselineStatus.NotReproduced, Validity.Unknown)]
    [TestCase(null, Validity.Unknown)]
    public async Task Only_a_regression_is_invalid_and_only_an_open_bug_is_valid(BaselineStatus? status, Validity validity)
    {
        var outcome = await SearchFindsAsync(("lost", status));

        Assert.That((outcome.Validity, outcome.Findings.Single().IsBlamed), Is.EqualTo((validity, validity == Validity.Invalid)));
    }

    [Test]
    public async Task An_open_bug_does_not_excuse_a_regression_with_the_same_id()
    {
        var outcome = await SearchFindsAsync(("lost", BaselineStatus.Open), ("lost", BaselineStatus.Regression));

        Assert.That(
            (outcome.Validity, outcome.Findings.Single().Baseline!.Status), Is.EqualTo((Validity.Invalid, BaselineStatus.Regression)));
    }

    [TestCase(BaselineStatus.NotReproduced, Validity.Valid)]
    [TestCase(BaselineStatus.Undecided, Validity.Unknown)]
    public async Task Only_a_failure_that_does_not_reproduce_is_excused_by_an_open_bug_of_its_kind(
        BaselineStatus status, Validity validity) =>
        Assert.That((await SearchFindsAsync(("lost", BaselineStatus.Open), ("lost-again", status))).Validity, Is.EqualTo(validity));

    [TestCase("1.3", "abc", Validity.Valid)]
    [TestCase("1.3", "rebuilt", Validity.Unknown)]
    [TestCase("1.4", "abc", Validity.Unknown)]
    public async Task What_earlier_nights_saw_counts_only_for_the_same_build(string version, string fingerprint, Validity validity)
    {
        var trend = Path.Combine(Folder.FullName, "trend.jsonl");
        TrendFile.Add(trend, TrendPoint.Of(await SearchFindsAsync(("lost", BaselineStatus.Open)), default), Assert.Fail);
        Campaign = TrendFile.Continue(trend, PlanOf(10) with { Baseline = new(version, fingerprint) });

        Assert.That((await SearchFindsAsync(("lost-again", BaselineStatus.NotReproduced))).Validity, Is.EqualTo(validity));
    }

    [TestCase(BaselineStatus.Open, BaselineStatus.Undecided, "abc", BaselineStatus.Open)]
    [TestCase(BaselineStatus.Open, BaselineStatus.Undecided, "rebuilt", BaselineStatus.Undecided)]
    [TestCase(BaselineStatus.Open, BaselineStatus.Regression, "abc", BaselineStatus.Regression)]
    [TestCase(BaselineStatus.Regression, BaselineStatus.Undecided, "abc", BaselineStatus.Undecided)]
    public async Task The_replay_of_an_open_bug_need_not_fail_on_the_same_baseline_again(
        BaselineStatus first, BaselineStatus replayed, string fingerprint, BaselineStatus status)
    {
        var trend = Path.Combine(Folder.FullName, "trend.jsonl");
        TrendFile.Add(trend, TrendPoint.Of(await SearchFindsAsync(("other", BaselineStatus.Open), ("lost", first)), default), Assert.Fail);
        Campaign = TrendFile.Continue(trend, PlanOf(10) with { Baseline = new("1.3", fingerprint) });
        var failed = new TrialOutcome.Failed("lost", Harm.WrongData) { Baseline = new(replayed, "the time was up", Kind) };

        var outcome = await PlayAsync(each => each.Known is null ? null : Found(each) with
        {
            Details = new() { Occurrences = [Seen("lost")], Ledger = [new(Ledger.WholeMethod, failed)] },
        });

        Assert.That(outcome.Findings.Single().Baseline!.Status, Is.EqualTo(status));
    }

    [TestCase(true, Validity.Valid)]
    [TestCase(false, Validity.Unknown)]
    public async Task A_gap_is_excused_only_if_an_open_bug_blocks_it(bool isBlocked, Validity validity)
    {
        var open = new TrialOutcome.Failed("lost", Harm.WrongData) { Baseline = BaselineResult.Open(Kind) };
        TestResult[] ledger =
        [
            new(Hit.Name, new TrialOutcome.Passed()), new(isBlocked ? "walk/three" : Hit.Name, open),
            new("walk/three", new TrialOutcome.NotTriggered("")),
        ];

        var outcome = await PlayAsync(each => each.Method == Method.Fuzz ? Found(each, Seen("lost")) with
        {
            Details = new() { Ledger = ledger, Occurrences = [Seen("lost")] },
        } : null);

        Assert.That(outcome.Validity, Is.EqualTo(validity));
    }

    [Test]
    public async Task An_expected_finding_is_accepted_although_it_is_a_regression()
    {
        Campaign = Expecting("lost") with { Baseline = Campaign.Baseline };

        Assert.That((await SearchFindsAsync(("lost", BaselineStatus.Regression))).Validity, Is.EqualTo(Validity.Valid));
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

    /// <remarks>Each build repeats its results: F fails in the same way, p passes, u is unknown, and at - the time is up.</remarks>
    [TestCase("F", "F", BaselineStatus.Open, 1)]
    [TestCase("ppF", "F", BaselineStatus.Open, 5)]
    [TestCase("p", "F", BaselineStatus.Regression, 5)]
    [TestCase("p", "p", BaselineStatus.NotReproduced, 6)]
    [TestCase("p", "Fpp", BaselineStatus.Undecided, 6)]
    [TestCase("p", "u", BaselineStatus.Undecided, 6)]
    [TestCase("u", "F", BaselineStatus.Undecided, 5)]
    [TestCase("p-", "F", BaselineStatus.Undecided, 3)]
    [TestCase("-", "F", BaselineStatus.Undecided, 1)]
    public async Task A_real_time_failure_is_replayed_on_both_builds_in_turn(
        string baseline, string here, BaselineStatus status, int replays)
    {
        var (run, runs) = (CampaignCase.Of(Campaign).First(each => each.Method == Method.Run), new int[2]);

        var results = await new BaselineReplays(Campaign).CompareAsync(run, Found(run, Seen("stale-read")), (replay, isOnBaseline) =>
            Task.FromResult((isOnBaseline ? baseline[runs[0]++ % baseline.Length] : here[runs[1]++ % here.Length]) switch
            {
                'F' => Found(replay, Seen("stale-read")),
                '-' => null,
                var result => new CaseResult(replay.Number, result == 'p' ? Validity.Valid : Validity.Unknown),
            }));

        Assert.That((results["stale-read"].Status, runs.Sum()), Is.EqualTo((status, replays)));
    }

    [Test]
    public async Task One_case_replays_all_failed_rules_on_the_baseline_and_only_those_that_pass_there_run_again()
    {
        var (rules, replayed) = (CampaignCase.Of(Campaign).First(each => each.Method == Method.Rules), new List<string>());

        var results = await new BaselineReplays(Campaign)
            .CompareAsync(rules, Found(rules, Broken("one-vote", "a"), Broken("majority", "b")), (replay, isOnBaseline) =>
            {
                replayed.Add(string.Join(' ', replay.Replays.Select(known => known.Signature)));
                var each = replay.Replays.Select(known => isOnBaseline && known.Signature == "majority"
                    ? new ReplayResult(known.Signature, known.PassesLeft!.Value)
                    : new ReplayResult(known.Signature, 0) { FailedAgainAs = known.Signature });
                return Task.FromResult<CaseResult?>(new(replay.Number, Validity.Invalid) { Details = new() { Replays = [.. each] } });
            });

        Assert.That(replayed, Is.EqualTo(["one-vote majority", "majority"]));
        Assert.That((results["one-vote"].Status, results["majority"].Status), Is.EqualTo((BaselineStatus.Open, BaselineStatus.Regression)));
    }

    private Task<ValidationSummary> SearchFindsAsync(params (string Id, BaselineStatus? Status)[] failures) => PlayAsync(
        each => each is not { Method: Method.Fuzz, Known: null } ? null : new(each.Number, Validity.Invalid)
        {
            Details = new()
            {
                Occurrences = [.. failures.Select(failure => Seen(failure.Id))],
                Ledger =
                [
                    new(Hit.Name, new TrialOutcome.Passed()),
                    .. failures.Select(failure => new TestResult(Hit.Name, new TrialOutcome.Failed(failure.Id, Harm.WrongData)
                    {
                        Baseline = failure.Status is { } status ? new(status, "replayed", Kind) : null,
                    })),
                ],
            },
        },
        $"from-{Campaign.FirstSeed}");
}
