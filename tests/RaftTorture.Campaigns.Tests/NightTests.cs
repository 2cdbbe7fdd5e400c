using RaftTorture.Checking.Checkers;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Engine.Methods;
using RaftTorture.Lockstep;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Running.Files;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Campaigns.Tests;

/// <summary>Tests how validations use their time and their shards, and what one night passes on to the next.</summary>
public class NightTests : ValidationFixture
{
    private static readonly Shard[] Halves = [new(1, 2), new(2, 2)];

    [Test]
    public async Task The_suite_has_each_activity_at_most_twice_and_a_longer_search_covers_more_classes()
    {
        var (quick, suite) = await RunAsync(FullPlanOf(null) with { IsQuick = true });
        var (_, searched) = await RunAsync(FullPlanOf(20));

        Assert.That(quick.Episodes.CountBy(each => each.Activity).Select(each => each.Value), Is.All.InRange(1, 2));
        Assert.That((suite.Validity, searched.Validity), Is.EqualTo((Validity.Valid, Validity.Valid)));
        Assert.That(searched.Coverage.Classes.Covered, Is.GreaterThan(suite.Coverage.Classes.Covered));
    }

    [TestCase(1, false)]
    [TestCase(0, true)]
    public async Task The_search_compares_failures_with_an_expected_finding_unless_its_replay_has_shown_a_fix(int passes, bool compares)
    {
        const string id = "wrong-data-after-restart";
        Campaign = WithKnown(Expecting(id), id);

        await PlayAsync(each => each.Known is null ? null : Replayed(each, passes));

        Assert.That(Played.Single(each => each.IsSearch).Explained.Contains(id), Is.EqualTo(compares));
    }

    [Test]
    public async Task A_resumed_search_keeps_its_coverage()
    {
        Campaign = FullPlanOf(40);
        using var interrupt = new CancellationTokenSource();
        var before = (await PlayAsync(Interrupted, interrupt: interrupt.Token)).Coverage.Classes;

        var after = (await PlayAsync(new MemoryNight().Play)).Coverage.Classes;

        Assert.That(Played.Last(each => each.IsSearch).Memory!.Values.Sum(each => each.Classes.Count), Is.EqualTo(before.All));
        Assert.That((after.All, after.Earlier, after.Covered > before.Covered), Is.EqualTo((before.All, 0, true)));

        CaseResult? Interrupted(CampaignCase each)
        {
            if (each.IsSearch)
                interrupt.Cancel();
            return new MemoryNight().Play(each.IsSearch ? each with { TimeLimitSeconds = 100 } : each);
        }
    }

    [Test]
    public void The_progress_of_a_search_that_was_killed_is_part_of_the_journal_once()
    {
        var directory = CampaignDirectory.At(Folder.FullName, new(Campaign, "", Shard.Whole));
        var search = PassedCheck.Ran! with { Number = 2, Method = Method.Fuzz, StartSeconds = 10 };
        Append(new(search.Number, Validity.Unknown) { Ran = search, HasOnlyBegun = true });
        var files = RunDirectory.CreateNext(directory.In("runs"), "case-2");
        MethodRun.Prepare(files, new Plan { Seed = 1 }, new(search, Jobs: null));
        var progress = new MethodReport(Found(search, Seen("lost")) with { Seconds = 590 }) { Progress = "1 failed" };
        File.WriteAllText(
            Path.Combine(files.Path, "method-result.json"), System.Text.Json.JsonSerializer.Serialize(progress, RunJson.Line));

        var line = directory.Journal().Results.Single(each => !each.HasOnlyBegun);
        Append(line);

        Assert.That((line.IsInterrupted, line.SpentSeconds), Is.EqualTo((true, 600)));
        Assert.That(CampaignSummary.Of(Campaign, Shard.Whole, directory.Journal()).Findings.Single().Id, Is.EqualTo("lost"));
        Assert.That(directory.Journal().Results, Has.Count.EqualTo(2));

        void Append(CaseResult result) =>
            File.AppendAllLines(directory.In("cases.jsonl"), [System.Text.Json.JsonSerializer.Serialize(result, RunJson.Line)]);
    }

    [Test]
    public async Task A_short_night_keeps_the_total_of_the_classes_and_reports_those_of_earlier_nights_apart()
    {
        var first = Recorded((await RunAsync(FullPlanOf(20))).Outcome);
        var second = Recorded((await RunAsync(Continue(FullPlanOf(null) with { IsQuick = true }))).Outcome);
        var third = new ValidationSummary(Continue(FullPlanOf(1)), Shard.Whole, new([], [], [])).Coverage.Classes;

        Assert.That(new[] { second.All, third.All }, Is.All.EqualTo(first.All));
        Assert.That(second.Covered + second.Earlier, Is.GreaterThanOrEqualTo(first.Covered));
        Assert.That((third.Covered, third.Earlier), Is.EqualTo((0, second.Covered + second.Earlier)));
    }

    [TestCase(true, 3)]
    [TestCase(false, 1)]
    public void A_class_that_no_longer_occurs_is_forgotten_when_a_search_has_finished(bool isUnfinished, int all)
    {
        var remembered = new Dictionary<string, IReadOnlyDictionary<string, int>>
        {
            [Hit.Name] = new Dictionary<string, int> { ["a"] = 1, ["b"] = 2, ["c"] = 0 },
        };
        var states = new Dictionary<string, ClassState> { ["a"] = ClassState.Covered };
        var item = Hit with { IsUnfinished = isUnfinished, Classes = states, Coverage = ClassCoverage.Count(states.Values) };

        var classes = new FaultClasses(remembered, [item]);

        Assert.That((classes.Total.All, classes.Total.Open), Is.EqualTo((all, 0)));
        Assert.That(classes.Next()![Hit.Name].Values, Is.EqualTo(new[] { 1, 3, 0 }[..all]));
    }

    [Test]
    public void Shards_divide_the_rules_activities_operations_and_replays([Values(2, 3, 16, 60)] int count)
    {
        var plan = WithKnown(FullPlanOf(60), [.. Enumerable.Range(0, 60).Select(n => $"crash-{n}")]);
        var shards = Enumerable.Range(1, count).Select(index => new Shard(index, count)).ToList();
        Assert.That(shards.SelectMany(shard => shard.Rules).Distinct(), Is.EquivalentTo(Rule.All.Select(rule => rule.Name)));
        Assert.That(shards.SelectMany(shard => shard.Activities).Count(), Is.EqualTo(Math.Max(count, Activity.All.Length)));
        Assert.That(shards.SelectMany(shard => shard.Operations), Is.EquivalentTo(OperationTest.Names));
        Assert.That(shards.SelectMany(shard => shard.ShareOf(plan.Known!)), Is.EquivalentTo(plan.Known!));
        Assert.That(shards.Select(shard => shard.ShareOf(plan.Known!).Count()), Is.All.InRange(60 / count, (60 / count) + 1));
    }

    [Test]
    public async Task Two_shards_share_no_class_and_the_second_night_starts_with_new_ones()
    {
        var (first, merged) = await RunShardsAsync(WithKnown(FullPlanOf(10), "crash-a", "crash-b"));
        var (replayed, seeds) = (Played.SelectMany(each => each.Replays).ToList(), Played.ConvertAll(each => each.Seed));
        Record(merged);

        var (second, _) = await RunShardsAsync(Continue(FullPlanOf(10)));

        Assert.That(first[0].Episodes.Select(each => each.Activity).Intersect(first[1].Episodes.Select(each => each.Activity)), Is.Empty);
        Assert.That(replayed.Select(each => each.Id), Is.EqualTo(["crash-a", "crash-b"]));
        Assert.That(merged.Validity, Is.EqualTo(Validity.Valid), string.Join('\n', merged.Reservations));
        Assert.That(Played.Where(each => each.IsSearch).Skip(2).Select(each => each.Seed), Is.All.GreaterThan(seeds.Max()));
        Assert.That(second.Select(Repeated), Is.All.Zero);
        Assert.That((await RunShardsAsync(FullPlanOf(10) with { FirstSeed = 99 })).Nights.Select(Repeated), Is.All.GreaterThan(10));

        // A cluster of four nodes gets only the faults that need it. They are few, so one night can cover all those of an activity.
        int Repeated(MemoryNight night) => night.Episodes.Where(each => each is { HasTargets: true, MinNodes: Episode.NodeCount })
            .Take(20).Count(each => WasCovered(each, merged.Coverage));
    }

    [Test]
    public async Task A_merge_without_one_shard_loses_none_of_its_classes()
    {
        var before = Recorded((await RunShardsAsync(FullPlanOf(10))).Merged);
        var (_, only) = await RunAsync(Continue(FullPlanOf(10)), Halves[0]);

        var merged = new ValidationSummary(only.Plan, Shard.Whole, new(only.Lines, [], [])) { MissingShards = [Halves[1]] };

        var ages = Record(merged).Progress[only.Plan.Name].ClassAges!.Values.SelectMany(each => each.Values).ToList();
        Assert.That((merged.Validity, ages.Count), Is.EqualTo((Validity.Unknown, before.All)));
        Assert.That(ages.Count(age => age > 0), Is.GreaterThan(before.Covered));
    }

    [Test]
    public async Task The_passes_of_one_shard_do_not_make_up_for_another_that_never_began_a_method(
        [Values(Method.Rules, Method.Fuzz)] Method method)
    {
        var (_, merged) = await RunShardsAsync(FullPlanOf(10));
        var journal = merged.Lines.Where(line => line.Ran!.Method != method || line.Ran.Part != Halves[1]);

        Assert.That(new ValidationSummary(merged.Plan, Shard.Whole, new([.. journal], [], [])).Validity, Is.EqualTo(Validity.Unknown));
    }

    private static CampaignPlan WithKnown(CampaignPlan plan, params string[] ids) => plan with
    {
        Known =
        [
            .. ids.Select((id, n) => new Reproducer(id, Seed: 1)
            {
                Method = Method.Fuzz,
                Episodes = [$"catch-up/behind: lost at message {n + 1}"],
            }),
        ],
    };

    private async Task<(MemoryNight Night, ValidationSummary Outcome)> RunAsync(CampaignPlan plan, Shard? shard = null)
    {
        var night = new MemoryNight();
        Campaign = plan;
        return (night, await PlayAsync(night.Play, $"night-{Played.Count}", shard));
    }

    private async Task<(MemoryNight[] Nights, ValidationSummary Merged)> RunShardsAsync(CampaignPlan plan)
    {
        (MemoryNight Night, ValidationSummary Outcome)[] parts = [await RunAsync(plan, Halves[0]), await RunAsync(plan, Halves[1])];
        var lines = parts.SelectMany(part => part.Outcome.Lines)
            .Select((line, n) => line with { Case = n, Ran = line.Ran! with { Number = n } });
        return ([.. parts.Select(part => part.Night)], new(plan, Shard.Whole, new([.. lines], [], [])));
    }

    private ClassCoverage Recorded(ValidationSummary night)
    {
        Record(night);
        return night.Coverage.Classes;
    }

    /// <summary>Whether a validation has covered the class of an episode's first fault.</summary>
    private static bool WasCovered(Episode episode, ValidationCoverage coverage)
    {
        var (fault, start) = (episode.Faults[0], episode.Start.Without(StartingState.Crash));
        var key = new CoverageClass(fault.Kind.ClassAt(fault.Target!), fault.Target!.Class, start, []).Key;
        return coverage.Activities.Single(item => item.Name == episode.Activity.Id).Classes?[key] == ClassState.Covered;
    }
}
