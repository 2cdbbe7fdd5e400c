using RaftTorture.Checking.Checkers;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Lockstep;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Scenarios.Plans;
using RaftTorture.TestKit;

namespace RaftTorture.Campaigns.Tests;

/// <summary>Tests the verdict as a function of a set of results, with every rule and activity owed, and the merge of such sets.</summary>
public class ResultSetTests : ValidationFixture
{
    [SetUp]
    public void OweEverything() => Campaign = FullPlanOf(30) with { Build = "new" };

    /// <summary>A result is lost with the line of its case, or as one of several in it. The line that began the case stays.</summary>
    [Test]
    public async Task Removing_a_result_or_changing_its_build_never_turns_a_verdict_valid()
    {
        var verdicts = new HashSet<Validity>();
        for (var number = 0; number < TestSize.Cases(quick: 24, full: 300); number++)
        {
            var random = new Random(((int)(TestSize.Seed(1) % 1000) * 300) + number);
            Campaign = Campaign with { Baseline = number % 2 == 0 ? null : new("1.3", "older") };
            var outcome = await PlayAsync(each => Draw(each, random), $"set-{number}");
            var journal = CampaignDirectory.Open(Path.Combine(Folder.FullName, $"set-{number}")).Journal().Results;
            verdicts.Add(outcome.Validity);

            foreach (var line in journal.Where(line => !line.HasOnlyBegun && line.Tests is not []))
            {
                var test = line.Tests[random.Next(line.Tests.Count)];
                var rest = line.Tests.Where(other => !ReferenceEquals(other, test));
                Assert.That(VerdictWith(line, null), Is.Not.EqualTo(Validity.Valid), $"set {number} without case {line.Case}");
                Assert.That(VerdictWith(line, [.. rest, test with { Build = "other" }]), Is.Not.EqualTo(Validity.Valid), $"set {number}");
                if (outcome.Validity != Validity.Valid && test.Outcome is not TrialOutcome.Inconclusive)
                    Assert.That(VerdictWith(line, [.. rest]), Is.Not.EqualTo(Validity.Valid), $"set {number} without {test}");
            }

            Validity VerdictWith(CaseResult line, TestResult[]? tests)
            {
                var changed =
                    journal.Select(other => !ReferenceEquals(other, line) ? other : tests is null ? null : line with { Tests = tests });
                return CampaignSummary.Of(Campaign, Shard.Whole, new([.. changed.OfType<CaseResult>()], [], [])).Validity;
            }
        }

        Assert.That(verdicts, Is.EquivalentTo(Enum.GetValues<Validity>()));
    }

    [Test]
    public async Task Each_rule_and_each_activity_needs_a_pass_of_its_own()
    {
        var lines = (await PlayAsync(AllPass)).Lines;

        var verdicts = Shard.Whole.Rules.Concat(Shard.Whole.Activities).Prepend("none").Select(name => CampaignSummary.Of(
            Campaign, Shard.Whole,
            new([.. lines.Select(line => line with { Tests = [.. line.Tests.Where(test => test.Subject != name)] })], [], [])).Validity);

        Assert.That(verdicts.First(), Is.EqualTo(Validity.Valid));
        Assert.That(verdicts.Skip(1), Is.All.EqualTo(Validity.Unknown));
    }

    [TestCase(null, Validity.Unknown)]
    [TestCase("rules", Validity.Unknown)]
    [TestCase("power-cuts", Validity.Valid)]
    public async Task A_validation_without_power_cuts_is_unknown_unless_that_gap_is_listed(string? gap, Validity validity)
    {
        var gaps = new[] { gap }.OfType<string>().ToDictionary(name => name, _ => "no root");
        Campaign = Campaign with { WhyNoPowerCuts = "power cuts need root", Expected = Expectations.None with { Gaps = gaps } };

        Assert.That((await PlayAsync(AllPass)).Validity, Is.EqualTo(validity));
    }

    [Test]
    public async Task Merging_in_any_order_gives_the_same_report([Range(1, 4)] int seed)
    {
        var (random, parts) = (new Random(seed), new List<string>());
        foreach (var index in Enumerable.Range(1, 3))
            parts.Add(await ShardAsync(new(index, 3), each => Draw(each, random)));

        var reports = Enumerable.Range(0, 6)
            .Select(_ => ShardMerger.Merge([.. parts.OrderBy(_ => random.Next())], Folder.FullName, Assert.Fail))
            .Select(merged => string.Concat(CampaignFiles.Of(merged, new()).Select(file => file.Text)));

        Assert.That(reports.Distinct(), Has.One.Items);
    }

    [TestCase("new", null, null, Validity.Valid)]
    [TestCase("rebuilt", "abc", "abc", Validity.Valid)]
    [TestCase("rebuilt", "abc", "def", Validity.Unknown)]
    [TestCase("rebuilt", null, null, Validity.Unknown)]
    public async Task Shards_merge_as_valid_only_if_they_tested_the_same_source(
        string build, string? commit, string? other, Validity validity)
    {
        Campaign = Campaign with { Commit = commit, Baseline = new("1.3", "older") };
        var first = await ShardAsync(new(1, 2), AllPass);
        Campaign = Campaign with { Build = build, Commit = other, Baseline = new("1.3", "older, built again"), FirstSeed = 70 };
        var second = await ShardAsync(new(2, 2), AllPass);

        Assert.That(ShardMerger.Merge([first, second], Folder.FullName, _ => { }).Validity, Is.EqualTo(validity));
    }

    [Test]
    public async Task A_shard_that_has_lost_its_journal_or_the_end_of_it_counts_as_missing([Values(0, 4)] int keptLines)
    {
        string[] parts = [await ShardAsync(new(1, 2), AllPass), await ShardAsync(new(2, 2), AllPass)];
        var journal = Path.Combine(parts[0], "cases.jsonl");
        File.WriteAllLines(journal, File.ReadAllLines(journal).Take(keptLines));

        Assert.That(ShardMerger.Merge(parts, Folder.FullName, _ => { }).MissingShards, Is.EqualTo([new Shard(1, 2)]));
    }

    [Test]
    public async Task Shards_of_different_plans_are_refused_with_the_field_that_differs()
    {
        var first = await ShardAsync(new(1, 2), AllPass);
        Campaign = Campaign with { BudgetMinutes = 31 };
        var second = await ShardAsync(new(2, 2), AllPass);

        Assert.That(
            () => ShardMerger.Merge([first, second], Folder.FullName, Assert.Fail),
            Throws.TypeOf<PlanException>().With.Message.Contains("budget-minutes"));
    }

    private static CaseResult? AllPass(CampaignCase each) => each is { IsSweep: true, Known: null }
        ? Tested(each, [.. NamesOf(each).Select(name => new SubjectStatus(name, Validity.Valid, "seen"))])
        : null;

    private static IEnumerable<string> NamesOf(CampaignCase each) =>
        each.Method == Method.Rules ? each.Rules ?? (each.Part ?? Shard.Whole).Rules : (each.Part ?? Shard.Whole).Activities;

    /// <summary>Most cases pass. The others miss a subject, fail, are inconclusive, or lose their process.</summary>
    private static CaseResult? Draw(CampaignCase each, Random random) => random.Next(each.Known is null ? 40 : 8) switch
    {
        0 or 1 when each is { IsSweep: true, Known: null } =>
            Tested(each,
                [.. NamesOf(each).Select((name, n) => new SubjectStatus(name, n == 0 ? Validity.Unknown : Validity.Valid, "seen"))]),
        2 or 3 when !each.IsSweep => Found(each, Seen("lost-write")),
        4 when !each.IsSweep =>
            With(each, [], new TestResult(Ledger.WholeMethod, new TrialOutcome.Inconclusive("overloaded")) { Trial = "late" }),
        5 => new(each.Number, Validity.Unknown) { IsHarnessFailure = true },
        _ => AllPass(each),
    };

    /// <returns>The directory of the finished shard.</returns>
    private async Task<string> ShardAsync(Shard shard, Func<CampaignCase, CaseResult?> play)
    {
        var path = Path.Combine(Folder.FullName, $"part-{shard.Index}");
        CampaignOutput.Save(await PlayAsync(play, $"part-{shard.Index}", shard), path, trend: null, Assert.Fail);
        return path;
    }
}
