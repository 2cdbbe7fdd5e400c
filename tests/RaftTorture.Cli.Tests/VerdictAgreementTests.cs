using System.Text.Json;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using RaftTorture.Campaigns;
using RaftTorture.Checking.Checkers;
using RaftTorture.Cli.Campaigns;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Lockstep;

namespace RaftTorture.Cli.Tests;

/// <summary>The terminal, the page, the files for CI and the exit code give the same verdict.</summary>
public class VerdictAgreementTests
{
    private static readonly string[] Outputs = ["exit code", "terminal", "report.html", "summary.md", "junit.xml", "results.json"];

    private DirectoryInfo _folder = null!;

    [SetUp]
    public void Create() => _folder = Directory.CreateTempSubdirectory("raft-torture-verdict-");

    [TearDown]
    public void Remove() => _folder.Delete(recursive: true);

    [Test]
    public void A_finished_campaign_has_the_verdict_of_its_runs([Values] bool isValidation, [Values] Validity runs) =>
        Assert.That(Write(Summarize(PlanOf(isValidation), Shard.Whole, runs)), Is.EqualTo(All(runs)));

    /// <summary>
    /// An interrupted campaign has no <c>results.json</c>, so that it can resume. Only a validation then has the files for CI.
    /// </summary>
    [Test]
    public void An_interrupted_campaign_is_unknown_unless_a_run_has_failed([Values] bool isValidation, [Values] Validity runs)
    {
        var verdicts = Write(Summarize(PlanOf(isValidation), Shard.Whole, runs) with { IsComplete = false });

        Assert.That(verdicts, Is.EqualTo(All(runs == Validity.Invalid ? runs : Validity.Unknown).SkipLast(isValidation ? 1 : 3)));
    }

    [Test]
    public async Task A_merge_that_lacks_a_shard_is_unknown_unless_a_run_has_failed([Values] bool isValidation, [Values] Validity runs)
    {
        var shard = Summarize(PlanOf(isValidation), new(1, 2), runs);
        var part = CampaignDirectory.At(Path.Combine(_folder.FullName, "part"), new(shard.Plan, "", shard.Shard));
        File.WriteAllLines(part.In("cases.jsonl"), shard.Cases.Select(e => JsonSerializer.Serialize(e.Result, JsonSerializerOptions.Web)));
        Assert.That(CampaignResultWriter.Write(
            shard, part.Path, null, TextWriter.Null, _ => { }, new(".", [])), Is.EqualTo(ExitCode.Of(runs)));

        var merge = await Invocation.OfAsync("merge", part.Path, "--out", _folder.FullName);

        Assert.That(Verdicts(merge.ExitCode, merge.Output), Is.EqualTo(All(runs == Validity.Invalid ? runs : Validity.Unknown)));
    }

    [TestCase(1, Validity.Unknown)]
    [TestCase(2, Validity.Valid)]
    public void A_control_mutant_must_be_found_by_the_whole_campaign_but_not_by_each_shard(int shards, Validity verdict) =>
        Assert.That(Write(Summarize(new() { Seeds = 2, Controls = ["E01"] }, new(1, shards), Validity.Valid)), Is.EqualTo(All(verdict)));

    private static CampaignPlan PlanOf(bool isValidation) =>
        isValidation ? Validation.Create("test", "my.yaml", "netns", 1, [Method.Run]) : new() { Seeds = 2 };

    private static CampaignSummary Summarize(CampaignPlan plan, Shard shard, Validity runs)
    {
        var cases = plan.Name != "test"
            ? CampaignCase.Of(plan).Where(shard.Has)
            : [new(0, "netns", "my.yaml", null, null, 1) { Method = Method.Run }];
        var results = cases.Select(each => new CaseResult(each.Number, runs)
        {
            Sentence = "It ended.",
            Ran = each,
            Tests = runs == Validity.Valid ? [new(Ledger.WholeMethod, new TrialOutcome.Passed())] : [],
        });
        return CampaignSummary.Of(plan, shard, new([.. results], [], []));
    }

    private static IEnumerable<string> All(Validity verdict) => Outputs.Select(output => $"{output}: {verdict}".ToLowerInvariant());

    private string[] Write(CampaignSummary summary)
    {
        using var output = new StringWriter();
        return Verdicts(
            CampaignResultWriter.Write(summary, _folder.FullName, trend: null, output, output.WriteLine, new(".", [])), $"{output}");
    }

    /// <summary>Reads the verdict of each output that exists.</summary>
    private string[] Verdicts(int exitCode, string terminal)
    {
        string?[] verdicts =
        [
            exitCode switch { 0 => "valid", 1 => "invalid", 2 => "unknown", _ => $"{exitCode}" },
            FirstVerdict(terminal),
            Read("report.html", page => Regex.Match(page, @"</span> (\w+)</h1>").Groups[1].Value),
            Read("summary.md", FirstVerdict),
            Read("junit.xml", xml => Has(xml, "failure") ? "invalid" : Has(xml, "error") ? "unknown" : "valid"),
            Read("results.json", json => $"{JsonElement.Parse(json).GetProperty("validity")}"),
        ];
        return [.. Outputs.Zip(verdicts).Where(each => each.Second is not null).Select(each => $"{each.First}: {each.Second}")];

        string? Read(string name, Func<string, string> parse) =>
            _folder.GetFiles(name) is [var file] ? parse(File.ReadAllText(file.FullName)) : null;

        static string FirstVerdict(string text) => Regex.Match(text, "[✓✗?] (valid|invalid|unknown)").Groups[1].Value;

        static bool Has(string xml, string element) => XDocument.Parse(xml).Descendants(element).Any();
    }
}
