using System.IO.Compression;
using System.Text;
using RaftTorture.Checking.Checkers;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Lockstep;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Campaigns.Tests;

/// <summary>Tests the life of a finding over many campaigns, and that no accident loses the trend.</summary>
public class TrendTests : ValidationFixture
{
    /// <summary>
    /// Each character is one night on a new build: 'f' for found, '-' for not found, and a space if the system did not run.
    /// </summary>
    [TestCase("f", "New 1 1 1", "1 found, 1 new")]
    [TestCase("-f", "New 2 2 1", "1 found, 1 new")]
    [TestCase("ff", "Ongoing 1 2 2", "1 found")]
    [TestCase("ff-", "Gone 1 2 2", "nothing found")]
    [TestCase("ff-f", "Back 1 4 3", "1 found, 1 back")]
    [TestCase("f f", "Ongoing 1 3 2", "1 found")]
    [TestCase("f ", "New 1 1 1", "1 found, 1 new")]
    public void The_status_of_a_finding_follows_the_campaigns_that_found_it(string nights, string status, string badge)
    {
        var lives = nights.Index().Aggregate(new Trend(), (trend, night) => Add(trend, night.Index, night.Item)).Findings;

        Assert.That(lives.Select(life => $"{life.Stage} {life.FirstSeen.Day} {life.LastSeen.Day} {life.Campaigns}"), Is.EqualTo([status]));
        Assert.That(FindingLives.Badge(lives), Does.Contain($"<title>raft-torture: {badge}</title>"));
    }

    [TestCase("processes", "new: raft: a node ended by itself, first seen 2026-01-01, last seen 2026-01-01")]
    [TestCase("linearizable StaleRead", "new: raft: linearizable StaleRead, first seen 2026-01-01, last seen 2026-01-01")]
    public void A_finding_whose_signature_is_only_a_checker_name_is_described_in_words(string signature, string words) =>
        Assert.That(new FindingLife("raft", signature, FindingTrend.New, Day(0), Day(0), 1).Words, Is.EqualTo(words));

    [TestCase(1, FindingTrend.Gone)]
    [TestCase(200, FindingTrend.NotTried)]
    public void A_campaign_without_replays_clears_a_finding_only_if_it_has_the_same_seeds(long firstSeed, FindingTrend stage)
    {
        var later = Campaigned(new CampaignPlan { Seeds = 1, FirstSeed = firstSeed, Build = "fixed" }, 1, id: null);

        Assert.That(Add(new(), 0, 'f').After(later, default).Findings.Single().Stage, Is.EqualTo(stage));
    }

    [Test]
    public async Task An_incomplete_night_adds_its_findings_and_is_replaced_only_by_its_own_complete_result()
    {
        var night = await PlayAsync(each => each.Method == Method.Rules ? Found(each, Broken("one-vote", "a")) : null) with
        {
            Began = [Day(0)],
        };

        var partial = new Trend().After(night with { IsComplete = false }, Day(1));
        var (resumed, next) = (partial.After(night, Day(2)), partial.After(night with { Began = [Day(1)] }, Day(2)));

        Assert.That((resumed.Nights.Count, resumed.Findings[0].Stage, resumed.Findings[0].Campaigns), Is.EqualTo((1, FindingTrend.New, 1)));
        Assert.That((next.Nights.Count, next.Findings[0].Stage, next.Findings[0].Campaigns), Is.EqualTo((2, FindingTrend.Ongoing, 2)));
        Assert.That(resumed.After(night, Day(3)), Is.SameAs(resumed));
    }

    [Test]
    public void After_twelve_years_of_nights_with_a_new_finding_each_every_list_is_at_its_limit()
    {
        var trend = new Trend();
        for (var night = 0; night < 4_400; night++)
        {
            var lives = night % 4 == 0
                ? trend.Findings.Append(new("raft", $"id-{night}", FindingTrend.New, Day(night), Day(night), 1))
                : trend.Findings;
            TestResult[] results = [new("", new TrialOutcome.Passed()) { Build = $"{night}" }, new("", new TrialOutcome.Passed())];
            var point = new TrendPoint(Day(night), "n", [new("raft", 1, 1, null)]) { PassedTests = [.. Shard.Whole.Activities] };
            trend = (trend with { Findings = [.. lives], Results = [.. trend.Results, .. results] }).With(point);
        }

        TrendFile.Write(new(TrendPath), trend);

        var read = TrendFile.Read(TrendPath);
        Assert.That((read.Nights.Count, read.Findings.Count, read.Results.Count), Is.EqualTo((4_000, 1_000, 5_000)));
        Assert.That(read.Nights.Count(night => night.PassedTests is not null), Is.EqualTo(Trend.DetailedNights));
        Assert.That(new FileInfo(TrendPath).Length, Is.LessThan(4 << 20));
    }

    [TestCase("no last line break", 3)]
    [TestCase("a cut last line", 2)]
    [TestCase("CRLF and a byte-order mark", 3)]
    public void A_trend_that_an_editor_has_saved_is_continued(string change, int nights)
    {
        var text = StoreThreeNights();
        File.WriteAllText(TrendPath, change switch
        {
            "no last line break" => text.TrimEnd(),
            "a cut last line" => $"{text[..^60]}\n",
            _ => $"\uFEFF{text.ReplaceLineEndings("\r\n")}",
        });

        var next = TrendFile.Read(TrendPath).Continue(new() { Seeds = 1 });
        TrendFile.Add(TrendPath, Campaigned(next, 3, id: null), Assert.Fail);

        Assert.That((next.FirstSeed, next.Known!.Count, TrendFile.Read(TrendPath).Nights.Count), Is.EqualTo((4, 1, nights + 1)));
    }

    [Test]
    public void A_damaged_trend_is_refused_and_never_written(
        [Values("gzip", "UTF-16", "a cut first line", "no first line", "a bad line", "a later format", "other JSON", "text")] string damage)
    {
        var text = StoreThreeNights();
        byte[] bytes = damage switch
        {
            "gzip" => Gzip(text),
            "UTF-16" => [.. Encoding.Unicode.GetPreamble(), .. Encoding.Unicode.GetBytes(text)],
            _ => Encoding.UTF8.GetBytes(damage switch
            {
                "a cut first line" => text[..100],
                "no first line" => text.Split('\n', 2)[1],
                "a bad line" => text.Replace("\n{\"at\"", "\n{\"at\":\n{\"at\"", StringComparison.Ordinal),
                "a later format" => text.Replace("\"version\":2", "\"version\":3", StringComparison.Ordinal),
                "other JSON" => "{\"user\": 1}\n",
                _ => "notes",
            }),
        };
        File.WriteAllBytes(TrendPath, bytes);
        var warnings = new List<string>();

        TrendFile.Add(TrendPath, Campaigned(new() { Seeds = 1 }, 3, id: null), warnings.Add);

        Assert.That(() => TrendFile.DemandWritable(TrendPath), Throws.TypeOf<PlanException>());
        Assert.That(File.ReadAllBytes(TrendPath), Is.EqualTo(bytes));
        Assert.That(warnings, Has.Count.EqualTo(1));
    }

    [Test, Platform("Linux")]
    public void A_trend_that_cannot_be_written_is_refused_and_one_that_can_leaves_nothing_behind()
    {
        TrendFile.DemandWritable(Path.Combine(Folder.FullName, "new", "trend.jsonl"));

        Assert.That(() => TrendFile.DemandWritable("/proc/trend.jsonl"), Throws.TypeOf<PlanException>());
        Assert.That(Folder.GetFileSystemInfos(), Is.Empty);
    }

    [Test]
    public void Campaigns_that_end_at_once_are_all_recorded()
    {
        Parallel.For(0, 8, night => TrendFile.Add(TrendPath, Campaigned(new() { Seeds = 1, Name = $"n{night}" }, night, null), _ => { }));

        Assert.That(TrendFile.Read(TrendPath).Nights, Has.Count.EqualTo(8));
        Assert.That(Folder.GetFiles().Select(file => file.Name), Is.EquivalentTo(["trend.jsonl", "trend.svg", "trend.badge.svg"]));
    }

    private static DateTimeOffset Day(int night) => new DateTimeOffset(2026, 1, 1, 3, 0, 0, TimeSpan.Zero).AddDays(night);

    private static Trend Add(Trend trend, int night, char result)
    {
        var plan = trend.Continue(new() { Seeds = 1, Build = $"{night}", Systems = [result == ' ' ? "another" : Plan.ReferenceSystem] });
        return trend.After(Campaigned(plan, night, result == 'f' ? "stale-read" : null), Day(night));
    }

    /// <param name="id">The failure of every case; null if all pass.</param>
    private static CampaignSummary Campaigned(CampaignPlan plan, int night, string? id)
    {
        var results = CampaignCase.Of(plan)
            .Select(each => new CaseResult(each.Number, id is null ? Validity.Valid : Validity.Invalid) { Signature = id });
        return CampaignSummary.Of(plan, Shard.Whole, new([.. results], [], [])) with { Began = [Day(night)] };
    }

    private static byte[] Gzip(string text)
    {
        using var bytes = new MemoryStream();
        using (var gzip = new GZipStream(bytes, CompressionLevel.Fastest))
            gzip.Write(Encoding.UTF8.GetBytes(text));
        return bytes.ToArray();
    }

    private string StoreThreeNights()
    {
        TrendFile.Write(new(TrendPath), Add(Add(Add(new(), 0, '-'), 1, '-'), 2, 'f'));
        return File.ReadAllText(TrendPath);
    }
}
