using System.Text.Json.Nodes;
using RaftTorture.Campaigns;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Reporting.Campaigns;

namespace RaftTorture.Cli.Tests.Recorded;

/// <summary>Validations of a tiny-raft that votes twice, as three earlier versions recorded them. Their answers must not change.</summary>
public sealed class RecordedNightTests
{
    private static readonly string[] Versions = ["661515ea", "24adafa0", "7c554584"];

    private static IEnumerable<string> Nights => Versions.SelectMany(version => Directory.GetDirectories(PathOf(version)))
        .Where(CampaignDirectory.Exists).Select(path => Path.GetRelativePath(PathOf(""), path)).Order();

    [TestCaseSource(nameof(Nights))]
    public void A_journal_gives_the_verdict_and_the_findings_that_it_gave(string night)
    {
        var directory = CampaignDirectory.Open(PathOf(night));

        AssertSameAnswer(directory.Summarize(isComplete: true, Assert.Fail), night);
        Assert.That(directory.HasLostResults(), Is.False);
    }

    [TestCaseSource(nameof(Versions))]
    public void Shards_merge_as_they_did(string version) => AssertSameAnswer(
        ShardMerger.Merge([PathOf($"{version}/shard-2"), PathOf($"{version}/shard-1")], ".", Assert.Fail), $"{version}/merged");

    [TestCaseSource(nameof(Versions))]
    public void A_trend_has_the_statuses_that_it_had_and_the_next_night_replays_its_findings(string version)
    {
        var (trend, last) = (TrendFile.Read(PathOf($"{version}/trend.jsonl")), CampaignDirectory.Open(PathOf($"{version}/fixed")));
        var stored = FindingLives.Parse(File.ReadAllText(last.In("findings.json")));

        var next = trend.Continue(Validation.Create("x-validate", "x.yaml", "netns", 10, []));

        Assert.That(trend.Findings.Select(Status), Is.Not.Empty.And.EquivalentTo(stored.Select(Status)));
        Assert.That(next.FirstSeed, Is.GreaterThan(last.Identity.Plan.FirstSeed));
        Assert.That(CampaignCase.Of(next).Select(
            each => each.Known?.Id), Is.SupersetOf(stored.Where(life => life.Stage != FindingTrend.Gone).Select(life => life.Signature)));

        static string Status(FindingLife life) => $"{life.Signature} {life.Stage} {life.FirstSeen:O} {life.LastSeen:O} {life.Campaigns}";
    }

    [TestCaseSource(nameof(Versions))]
    public void The_reproducers_of_a_night_are_those_of_its_journal(string version)
    {
        var night = CampaignDirectory.Open(PathOf($"{version}/night-1"));
        var outcome = night.Summarize(isComplete: true);

        var saved = ReproducerFiles.Read(night.In("reproducers"), outcome.Plan);

        Assert.That(
            outcome.Findings.Select(outcome.ReproducerOf)
                .Select(test => (test.Id, test.Method, test.RuleName, string.Join(';', test.Episodes))),
            Is.Not.Empty.And.EquivalentTo(saved.Select(test => (test.Id, test.Method, test.RuleName, string.Join(';', test.Episodes)))));
    }

    private static string PathOf(string name) => RecordedFiles.PathOf($"nights/{name}");

    private static void AssertSameAnswer(CampaignSummary outcome, string night)
    {
        var (stored, made) =
            (JsonNode.Parse(File.ReadAllText(PathOf($"{night}/results.json")))!, JsonNode.Parse(CampaignJson.Render(outcome))!);

        Assert.That(AnswerOf(made), Is.EqualTo(AnswerOf(stored)));

        static string[] AnswerOf(JsonNode results) =>
        [
            $"{results["validity"]} {results["totals"]?["rulesPassed"]} {results["totals"]?["faultClassesCovered"]}",
            .. results["mistakes"]!.AsArray().Select(each => $"{each!["signature"]} {each["baseline"]?["status"]} {each["likelyFrom"]}"),
            .. (results["retested"]?.AsArray() ?? []).Select(each => $"{each!["id"]} {each["status"]}").Order(),
        ];
    }
}
