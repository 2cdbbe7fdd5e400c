using RaftTorture.Checking.Checkers;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Lockstep;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Campaigns.Tests;

/// <summary>Tests the results of a retest for the findings of a validation, and what the trend records of them.</summary>
public class RetestTests : ValidationFixture
{
    private const string Broad = "diverged-since-restart";

    private static readonly Occurrence Lost = Explained("wrong-data", TriggerClass.PowerCut) with { Rate = new(3, 3) };
    private static readonly Occurrence Other = Explained("wrong-data", TriggerClass.Snapshot);

    private int _campaigns;

    [TestCase(RetestStatus.Fixed, Validity.Valid, FindingTrend.Gone)]
    [TestCase(RetestStatus.StillFailing, Validity.Invalid, FindingTrend.Ongoing)]
    [TestCase(RetestStatus.FailingDifferently, Validity.Invalid, FindingTrend.NotTried)]
    [TestCase(RetestStatus.NotTriggered, Validity.Unknown, FindingTrend.NotTried)]
    public async Task Each_retest_status_sets_the_verdict_and_the_trend(RetestStatus status, Validity validity, FindingTrend stage)
    {
        await ValidateAsync(each => each.Method == Method.Fuzz ? Found(each, Lost) : null);

        var outcome = await RetestAsync(each => status switch
        {
            RetestStatus.Fixed => null,
            RetestStatus.StillFailing => Replayed(each, 0, Lost),
            RetestStatus.FailingDifferently => Replayed(each, 0, Explained("no-election", TriggerClass.Snapshot)),
            _ => Replayed(each, passes: 2),
        });

        Assert.That((outcome.Retests.Single().Status, outcome.Validity, Played.Count), Is.EqualTo((status, validity, 1)));
        Assert.That(LifeOf(Lost.Id).Stage, Is.EqualTo(stage));
        Assert.That(outcome.NewFindings.Count(), Is.EqualTo(status == RetestStatus.FailingDifferently ? 1 : 0));
    }

    [TestCase(false)]
    [TestCase(true)]
    public async Task A_retest_shows_the_timeline_of_a_known_finding_only_if_its_id_has_changed(bool isRenamed)
    {
        var unexplained = Other with { Trigger = new(TriggerClass.Snapshot, IsTested: false) };
        await ValidateAsync(each => each.Method == Method.Fuzz ? Found(each, unexplained) : null);
        var now = isRenamed ? Lost : unexplained;

        var outcome = await RetestAsync(each => Replayed(each, 0, now));

        Assert.That(outcome.DetailedEntries.Select(entry => entry[0].Id), Is.EqualTo(isRenamed ? [Lost.Id] : (string[])[]));
    }

    [Test]
    public async Task A_retest_replays_the_cheapest_findings_first_with_one_case_for_each_lockstep_method()
    {
        await ValidateAsync(each => each switch
        {
            { Method: Method.Run, Seed: 1 } => Found(each, Seen("lost-write") with { Rate = new(3, 3) }),
            { Method: Method.Fuzz } => Found(each, Lost, Other),
            { Method: Method.Rules } => Found(each, Broken("majority", "a")),
            { Method: Method.Check } => Found(each, Seen("follower-read")),
            _ => null,
        });

        var outcome = await RetestAsync(_ => null);

        Assert.That(
            Played.Select(each => $"{each.Method} {each.Replays.Count}"),
            Is.EqualTo(["Rules 1", "Fuzz 2", "Check 1", "Run 1", "Check 1", "Run 1", "Check 1", "Run 1"]));
        Assert.That((outcome.Validity, outcome.Summary), Is.EqualTo((Validity.Valid, "5 fixed")));
    }

    [Test]
    public async Task A_real_time_replay_counts_for_every_finding_of_the_original_run()
    {
        Occurrence[] both = [Seen("lost-write") with { Rate = new(3, 10) }, Seen("progress") with { Rate = new(3, 3) }];
        await ValidateAsync(each => each is { Method: Method.Run, Seed: 1 } ? Found(each, both) : null);

        var outcome = await RetestAsync(_ => null);

        Assert.That((outcome.Summary, Played.Count), Is.EqualTo(("2 fixed", 10)));
    }

    [TestCase(false, Validity.Valid)]
    [TestCase(true, Validity.Invalid)]
    public async Task An_expected_finding_that_still_fails_makes_a_retest_invalid_only_if_the_user_named_it(bool isNamed, Validity validity)
    {
        Campaign = Expecting(Lost.Id);
        await ValidateAsync(each => each.Method == Method.Fuzz ? Found(each, Lost) : null);

        var outcome = await RetestAsync(each => Replayed(each, 0, Lost), isNamed);

        Assert.That(outcome.Validity, Is.EqualTo(validity));
    }

    [Test]
    public async Task A_retest_does_not_change_the_seeds_and_tried_faults_of_the_next_validation()
    {
        var item = Hit with { IsUnfinished = true };
        await ValidateAsync(
            e => e.Method == Method.Fuzz ? Found(e, Lost) with { Subjects = [item] } : null);
        var next = Continue(Campaign);

        await RetestAsync(_ => null);

        var after = Continue(Campaign);
        Assert.That((after.FirstSeed, after.Known!.Single().WantedPasses), Is.EqualTo((next.FirstSeed, 1)));
        Assert.That(after.Tried, Is.Not.Empty.And.EqualTo(next.Tried));
    }

    [Test]
    public async Task A_new_bug_that_matches_the_expected_id_of_a_fixed_bug_is_reported_as_new()
    {
        Campaign = Expecting(Broad);
        await ValidateAsync(each => each.Method == Method.Fuzz ? Found(each, Seen(Broad)) : null);

        var outcome = await ValidateAsync(each => each is { Method: Method.Fuzz, Known: null } ? Found(each, Lost) : null);

        Assert.That((outcome.Validity, LifeOf(Lost.Id).Stage, LifeOf(Broad).Stage), Is.EqualTo(
            (Validity.Invalid, FindingTrend.New, FindingTrend.Gone)));
    }

    [Test]
    public async Task A_new_bug_is_reported_as_new_although_it_matches_the_expected_id_of_an_open_finding()
    {
        var open = Seen(Broad) with { Trigger = new(TriggerClass.LeaderChange, IsTested: false) };
        Campaign = Expecting(Broad);
        await ValidateAsync(each => each.Method == Method.Fuzz ? Found(each, open) : null);

        var outcome = await ValidateAsync(each => each.Method != Method.Fuzz ? null
            : each.Known is null ? Found(each, Lost) : Replayed(each, passes: 0));

        Assert.That((outcome.Validity, LifeOf(Lost.Id).Stage, LifeOf(Broad).Stage), Is.EqualTo(
            (Validity.Invalid, FindingTrend.New, FindingTrend.NotTried)));
    }

    [TestCase(0, false, RetestStatus.NotTriggered)]
    [TestCase(0, true, RetestStatus.NotTriggered)]
    [TestCase(1, false, RetestStatus.Fixed)]
    public void Only_a_replay_that_has_failed_before_can_confirm_a_fix(int failures, bool isSaved, RetestStatus status)
    {
        var known = new Reproducer(Lost.Id, 1) { Method = Method.Fuzz, Rate = new(failures, 3), WantedPasses = 17 };
        var replays = new Replays([], [TestResult.OfReplay(known, new TrialOutcome.Passed(), 17)], build: null, baseline: null);

        Assert.That(Retest.Decide(known with { IsSaved = isSaved }, replays, seen: null, Campaign).Status, Is.EqualTo(status));
    }

    [Test]
    public async Task A_saved_reproducer_runs_first_without_a_trend()
    {
        var saved = new Reproducer(Lost.Id, 1) { Method = Method.Fuzz, IsSaved = true, WantedPasses = 3 };
        Campaign = (Campaign with { FirstSeed = 9 }).WithSaved([saved]);

        var outcome =
            await PlayAsync(each => each.Known is null ? null : Replayed(each, 0, Lost));

        Assert.That((Played[1].Replays.Single(), outcome.Validity), Is.EqualTo((saved, Validity.Invalid)));
    }

    [Test]
    public async Task No_number_of_passes_shows_a_fix_on_the_build_on_which_the_finding_failed()
    {
        await RunAsync(Continue(Campaign, "same"), each => each.Method == Method.Fuzz ? Found(each, Lost) : null);

        var outcome = await RetestAsync(_ => null, build: "same");

        Assert.That((outcome.Retests.Single().Status, outcome.Validity), Is.EqualTo((RetestStatus.NotTriggered, Validity.Unknown)));
        Assert.That(LifeOf(Lost.Id).Stage, Is.EqualTo(FindingTrend.NotTried));
    }

    private FindingLife LifeOf(string id) =>
        TrendFile.Read(TrendPath).Findings.Single(life => life.Signature == id);

    private Task<ValidationSummary> ValidateAsync(Func<CampaignCase, CaseResult?> play) =>
        RunAsync(Continue(Campaign), play);

    private Task<ValidationSummary> RetestAsync(Func<CampaignCase, CaseResult?> play, bool areNamed = false, string? build = null)
    {
        var open = TrendFile.Read(TrendPath).Findings.Where(life => life.Stage != FindingTrend.Gone).Select(life => life.Reproducer!);
        return RunAsync(Continue(Retest.Create(Campaign with { RunsToEnd = true }, [.. open], areNamed), build), play);
    }

    private async Task<ValidationSummary> RunAsync(CampaignPlan plan, Func<CampaignCase, CaseResult?> play)
    {
        var first = Campaign;
        (Campaign, Played) = (plan, []);
        var outcome = await PlayAsync(play, $"campaign-{++_campaigns}");
        Campaign = first;
        Record(outcome);
        return outcome;
    }
}
