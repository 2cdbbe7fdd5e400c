using RaftTorture.Checking.Checkers;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Engine.Methods;
using RaftTorture.Lockstep;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Running.Files;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Campaigns.Tests;

/// <summary>Tests how validations use their time, their cores and their shards, and what one night passes on to the next.</summary>
public class NightTests : ValidationFixture
{
    private static readonly Shard[] Halves = [new(1, 2), new(2, 2)];

    [Test]
    public void One_search_runs_for_four_hours_and_covers_more_classes_on_more_cores()
    {
        var covered = new List<int>();
        foreach (var cores in new[] { 2, 4, 16 })
        {
            var night = new MemoryNight(FullPlanOf(240), cores) { EpisodeSeconds = 400 };

            var outcome = night.Run();

            Assert.That((night.Search.Start, night.Search.End >= 240 * 60), Is.EqualTo((10, true)));
            Assert.That(night.Episodes.Where(each => each.CountsSteps).CountBy(each => each.Activity).Count(e => e.Value > 1), Is.Zero);
            Assert.That(night.Ended.Where(each => each.Case.Method == Method.Run).Select(each => each.Case.Seed), Is.Unique);
            Assert.That(outcome.Validity, Is.EqualTo(Validity.Valid), string.Join('\n', outcome.Reservations));
            covered.Add(outcome.Coverage.Classes.Covered);
        }

        TestContext.Out.WriteLine($"classes on 2, 4 and 16 cores: {string.Join(", ", covered)}");
        Assert.That(covered, Is.Ordered.And.Unique);
    }

    [Test]
    public void The_search_starts_before_the_replays_of_known_findings_end()
    {
        var night = new MemoryNight(WithKnown(FullPlanOf(10), "wrong-data-after-restart"));

        night.Run();

        var (replays, rules) =
            (night.Ended.Single(each => each.Case.Known is not null), night.Ended.First(e => e.Case.Method == Method.Rules));
        Assert.That((night.Search.Start, replays.Start, replays.End, rules.Start), Is.EqualTo((10, 10, 210, 210)));
    }

    [TestCase(1, false)]
    [TestCase(0, true)]
    public void The_search_compares_failures_with_an_expected_finding_only_after_its_replay_has_not_shown_a_fix(int passes, bool compares)
    {
        const string id = "wrong-data-after-restart", other = "wrong-data-after-snapshot";
        var schedule = new ValidationSchedule(
            WithKnown(Expecting(id, other), id), Shard.Whole, [PassedCheck], () => TimeSpan.Zero)
        {
            ExtraSlots = 1,
        };
        var search = schedule.TakeNext([], limit: 1)!;
        var replays = schedule.TakeNext([search], limit: 1)!;
        Assert.That(schedule.OrdersFor([search, replays]).Explained, Is.EqualTo([other]));

        schedule.Add(replays, Replayed(replays, passes));

        Assert.That(schedule.OrdersFor([search]).Explained.Contains(id), Is.EqualTo(compares));
    }

    [Test]
    public void An_inconclusive_real_time_test_is_repeated_alone_however_late_it_ends([Values(200, 400, 460)] int after)
    {
        var first = (int?)null;
        var night = new MemoryNight(FullPlanOf(10)) { Play = Stall };

        var outcome = night.Run();

        var repeat = night.Ended.Single(each => each.Case.IsRepeat);
        Assert.That((repeat.Case.RetryOf, repeat.Start, repeat.End <= 618), Is.EqualTo((first, night.Search.End, true)));
        Assert.That(outcome.Results[Method.Run].Inconclusive, Is.Empty);

        CaseResult? Stall(CampaignCase each, int now)
        {
            if (each.Method != Method.Run || now < after || (first ??= each.Number) != (each.RetryOf ?? each.Number))
                return null;
            TrialOutcome result = each.IsRepeat ? new TrialOutcome.Passed() : new TrialOutcome.Inconclusive("overloaded");
            return new(each.Number, each.IsRepeat ? Validity.Valid : Validity.Unknown) { Tests = [new("", result) { Trial = "stalled" }] };
        }
    }

    [Test]
    public void A_resumed_search_keeps_its_coverage_and_counts_no_steps_again()
    {
        var first = new MemoryNight(FullPlanOf(20));
        var before = first.Run(interruptedAt: 400).Coverage;
        var second = new MemoryNight(FullPlanOf(20)) { Journal = first.Journal };

        var after = second.Run().Coverage;

        Assert.That(before.Activities.Select(item => item.Counted), Has.None.Null);
        Assert.That(second.Episodes.Where(each => each.CountsSteps), Is.Empty);
        Assert.That(second.Episodes.Where(each => each.HasTargets).Take(20).Count(each => WasCovered(each, before)), Is.Zero);
        Assert.That((after.Classes.All, after.Classes.Earlier), Is.EqualTo((before.Classes.All, 0)));
        Assert.That((after.Classes.Covered > before.Classes.Covered, second.Search.End), Is.EqualTo((true, 800)).Or.EqualTo((true, 810)));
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
    public void A_short_night_keeps_the_total_of_the_classes_and_reports_those_of_earlier_nights_apart()
    {
        var first = Recorded(new MemoryNight(FullPlanOf(10)).Run());

        var second = Recorded(new MemoryNight(Continue(FullPlanOf(1))).Run());
        var third = new MemoryNight(Continue(FullPlanOf(1))).Run(interruptedAt: 5).Coverage.Classes;

        Assert.That(new[] { second.All, third.All }, Is.All.EqualTo(first.All));
        Assert.That(second.Covered + second.Earlier, Is.GreaterThanOrEqualTo(first.Covered));
        Assert.That((third.Covered, third.Earlier), Is.EqualTo((0, second.Covered + second.Earlier)));
    }

    [TestCase(true, 3)]
    [TestCase(false, 1)]
    public void A_class_that_no_longer_occurs_is_forgotten_when_a_search_has_finished(bool lackedTime, int all)
    {
        var remembered = new Dictionary<string, IReadOnlyDictionary<string, int>>
        {
            [Hit.Name] = new Dictionary<string, int> { ["a"] = 1, ["b"] = 2, ["c"] = 0 },
        };
        var item = Hit with { LackedTime = lackedTime, Classes = new Dictionary<string, ClassState> { ["a"] = ClassState.Covered } };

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
    public void Two_shards_share_no_class_and_the_second_night_starts_with_new_ones()
    {
        var (first, merged) = RunShards(WithKnown(FullPlanOf(5), "crash-a", "crash-b"));
        Record(merged);

        var (second, _) = RunShards(Continue(FullPlanOf(5)));

        Assert.That(first[0].Episodes.Select(each => each.Activity).Intersect(first[1].Episodes.Select(each => each.Activity)), Is.Empty);
        Assert.That(first.Select(night => night.Ended.SelectMany(each => each.Case.Replays).Single().Id), Is.Unique);
        Assert.That(merged.Validity, Is.EqualTo(Validity.Valid), string.Join('\n', merged.Reservations));
        Assert.That(second.Min(e => e.Search.Case.Seed), Is.GreaterThan(first.SelectMany(e => e.Ended).Max(each => each.Case.Seed)));
        Assert.That(second.Select(Repeated), Is.All.Zero);
        Assert.That(RunShards(FullPlanOf(5) with { FirstSeed = 99 }).Nights.Select(Repeated), Is.All.GreaterThan(10));

        // A cluster of four nodes gets only the faults that need it. They are few, so one night can cover all those of an activity.
        int Repeated(MemoryNight night) => night.Episodes.Where(each => each is { HasTargets: true, MinNodes: Episode.NodeCount })
            .Take(20).Count(each => WasCovered(each, merged.Coverage));
    }

    [Test]
    public void A_merge_without_one_shard_loses_none_of_its_classes()
    {
        var before = Recorded(RunShards(FullPlanOf(5)).Merged);
        var plan = Continue(FullPlanOf(5));
        var only = new MemoryNight(plan, shard: Halves[0]);
        only.Run();

        var merged = new ValidationSummary(plan, Shard.Whole, new(only.Journal, [], [])) { MissingShards = [Halves[1]] };

        var ages = Record(merged).Progress[plan.Name].ClassAges!.Values.SelectMany(each => each.Values).ToList();
        Assert.That((merged.Validity, ages.Count), Is.EqualTo((Validity.Unknown, before.All)));
        Assert.That(ages.Count(age => age > 0), Is.GreaterThan(before.Covered));
    }

    [Test]
    public void The_passes_of_one_shard_do_not_make_up_for_another_that_never_began_a_method(
        [Values(Method.Rules, Method.Fuzz)] Method method)
    {
        var (_, merged) = RunShards(FullPlanOf(5));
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

    private static (MemoryNight[] Nights, ValidationSummary Merged) RunShards(CampaignPlan plan)
    {
        MemoryNight[] nights = [.. Halves.Select(shard => new MemoryNight(plan, shard: shard))];
        Array.ForEach(nights, night => night.Run());
        var lines = nights.SelectMany(night => night.Journal)
            .Select((line, n) => line with { Case = n, Ran = line.Ran! with { Number = n } });
        return (nights, new(plan, Shard.Whole, new([.. lines], [], [])));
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
