using System.Net;
using System.Runtime.CompilerServices;
using System.Text.Json;
using RaftTorture.Campaigns;
using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Results;
using RaftTorture.Cli.Campaigns;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Reporting.Exports;
using RaftTorture.Running.Files;

namespace RaftTorture.Cli.Tests.Recorded;

/// <summary>
/// Runs, campaigns and traces of version 0.1.0 can still be read and used. Users' programs read these files too, so each file is read and
/// written again, and must keep every old field under its old name.
/// </summary>
public sealed class RecordedFilesTests
{
    private DirectoryInfo _folder = null!;

    [SetUp]
    public void Copy()
    {
        _folder = Directory.CreateTempSubdirectory("raft-torture-recorded-");
        foreach (var file in Directory.EnumerateFiles(RecordedFiles.PathOf("."), "*", SearchOption.AllDirectories).Where(file => !file.EndsWith(".cs", StringComparison.Ordinal)))
        {
            var copy = In(Path.Combine("small", Path.GetRelativePath(RecordedFiles.PathOf("."), file)));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }
    }

    [TearDown]
    public void Remove() => _folder.Delete(recursive: true);

    [TestCase("check @/small/run", ExitCode.Invalid, "0-white")]
    [TestCase("check @/small/histories/stale.jsonl --expect @/small/histories/index.json", ExitCode.Valid, "cas-register")]
    [TestCase("report @/small/run", ExitCode.Valid, "report.html")]
    [TestCase("compare @/small/run @/small/run", ExitCode.Valid, "tiny-raft.yaml")]
    [TestCase("list --store @ --verdict invalid", ExitCode.Valid, "small/run")]
    [TestCase("merge @/small/campaign --out @/merged", ExitCode.Valid, "1 of 1 controls")]
    [TestCase("trace check @/small/trace.ndjson", ExitCode.Valid, "32 lines")]
    [TestCase("replay @/small/trace.ndjson --out @/replay.html", ExitCode.Valid, "replay.html")]
    public async Task Commands_work_with_the_files_of_the_first_version(string line, int exitCode, string words)
    {
        var answer = await Invocation.OfAsync([.. line.Split(' ').Select(word => word.Replace("@", _folder.FullName))]);

        Assert.That(answer.ExitCode, Is.EqualTo(exitCode), answer.Output + answer.Error);
        Assert.That(answer.Output, Does.Contain(words));
    }

    /// <remarks>These two are from 661515ea.</remarks>
    [TestCase("rules", "one-vote", 2)]
    [TestCase("fuzz", "wrong-data-after-power-cut", 1)]
    public async Task The_stored_results_of_rules_and_fuzz_are_reported(string method, string finding, int testCases)
    {
        var answer = await Invocation.OfAsync(["report", In($"small/{method}")]);

        var run = RunDirectory.Load(In($"small/{method}"));
        var (cases, page) = (RunTestCases.Of(run), File.ReadAllText(In($"small/{method}/report.html")));
        var timeline = run.Verdict.Parts.Single(part => part.Checker == finding).Facts
            .Where(fact => fact.Key.StartsWith("story ", StringComparison.Ordinal));
        Assert.That((answer.ExitCode, cases.Count), Is.EqualTo((ExitCode.Valid, testCases)), answer.Error);
        Assert.That(cases.Where(each => each.Validity == Validity.Invalid).Select(each => each.Name), Is.EqualTo([finding]));
        Assert.That(timeline.Select(fact => WebUtility.HtmlDecode(page).Contains(fact.Value)), Is.Not.Empty.And.All.True);
    }

    [Test]
    public void A_run_keeps_every_field()
    {
        var run = RunDirectory.Load(In("small/run"), notice => Assert.Fail(notice));
        var directory = RunDirectory.Open(In("small/run"));
        var logs = directory.ReadLogs();
        directory.WriteResults(run);

        Assert.That((run.Plan.RateHz, run.History.Length, run.Receipts.Length, logs.Count), Is.EqualTo((12, 138, 10, 3)));
        Assert.That(run.Verdict.Violations().Select(violation => violation.Class), Is.EqualTo(new[] { ViolationClass.StaleRead }));
        AssertKept("run/results.json", File.ReadAllText(directory.ResultsFile));
        AssertKept("run/faults.jsonl", Written(run.Receipts));
        AssertKept("run/leaders.jsonl", Written(run.Leaders));
        AssertKept("run/committed.jsonl", Written(logs));
    }

    [Test]
    public void A_campaign_keeps_every_field()
    {
        var campaign = CampaignDirectory.Open(In("small/campaign"));
        var journal = campaign.Journal(notice => Assert.Fail(notice));
        var outcome = CampaignSummary.Of(campaign.Identity.Plan, campaign.Identity.Shard, journal);

        Assert.That(outcome.Systems.Select(system => (system.System, system.Valid, system.Invalid)), Is.EqualTo(new[] { ("reference", 2, 0), ("D01", 0, 2) }));
        AssertKept("campaign/campaign.json", File.ReadAllText(CampaignDirectory.At(In("another"), campaign.Identity).In("campaign.json")));
        AssertKept("campaign/cases.jsonl", Written(journal.Results));
        AssertKept("campaign/stories.jsonl", Written(journal.Stories));
        AssertHasFields("campaign/results.json", CampaignFiles.Of(outcome, new()).Single(file => file.Name == "results.json").Text);
        AssertKept("campaign/trend.jsonl", Written(TrendFile.Read(In("small/campaign/trend.jsonl")).Nights));
    }

    [Test]
    public void An_unfinished_validation_of_an_earlier_version_keeps_its_finding_and_starts_again()
    {
        var begun = CampaignDirectory.Open(In("small/validation/interrupted"));
        var (findings, trend) =
            (begun.Summarize(isComplete: false, Assert.Fail).Findings, TrendFile.Read(In("small/validation/trend.jsonl")));

        var again = CampaignDirectory.At(begun.Path, new(begun.Identity.Plan, "", Shard.Whole));

        Assert.That(
            trend.Findings.Select(life => (life.Signature, life.Stage)), Is.EqualTo([(findings.Single().Id, FindingTrend.Ongoing)]));
        Assert.That(again.Journal().Results, Is.Empty);
        Assert.That(
            CampaignDirectory.Open(Directory.GetDirectories(begun.Path).Single()).Summarize(isComplete: false).Findings, Has.One.Items);
    }

    [Test]
    public async Task The_JSON_output_of_check_keeps_every_field()
    {
        var answer = await Invocation.OfAsync("check", In("small/histories"), "--json");

        AssertHasFields("check.json", answer.Output);
    }

    [Test]
    public void An_old_campaign_plan_is_parsed_to_the_same_plan()
    {
        var plan = new CampaignPlan
        {
            Name = "all-fields",
            FirstSeed = 7,
            Seeds = 8,
            Worlds = ["local", "netns", "docker"],
            Systems = ["reference", "etcd"],
            Controls = ["redis"],
            Workloads = ["register", "append"],
            Nemeses = ["kill", "pause,partition"],
            BudgetMinutes = 9,
            Reruns = 10,
            RunFlags = ["--time-limit=30", "--rate=100"],
        };

        var read = CampaignYaml.Load(RecordedFiles.PathOf("campaign.yaml"));

        Assert.That(new CampaignIdentity(read, "", Shard.Whole).DifferenceFrom(new CampaignIdentity(plan, "", Shard.Whole)), Is.Null);
    }

    private string In(string path) => Path.Combine(_folder.FullName, path);

    private string Written<T>(IEnumerable<T> items)
    {
        var path = In(Path.GetRandomFileName());
        using (var lines = new JsonLineWriter<T>(path))
        {
            foreach (var item in items)
                lines.Append(item);
        }

        return File.ReadAllText(path);
    }

    /// <summary>Asserts that a rewritten file has everything that the old file has. It may have more.</summary>
    private static void AssertKept(string recorded, string written)
    {
        var (before, after) = (Documents(recorded, RecordedFiles.Text(recorded)), Documents(recorded, written));
        Assert.That(after, Has.Length.EqualTo(before.Length), recorded);
        Assert.That(before.Zip(after, (old, now) => Lost(old, now, recorded)).SelectMany(lost => lost), Is.Empty);
    }

    /// <summary>Asserts that a newly generated file has the fields of the old one. Its sentences and times may differ.</summary>
    private static void AssertHasFields(string recorded, string made) =>
        Assert.That(FieldsOf(JsonElement.Parse(RecordedFiles.Text(recorded)), recorded).Except(FieldsOf(JsonElement.Parse(made), recorded)), Is.Empty);

    private static JsonElement[] Documents(string name, string text) =>
        [.. (name.EndsWith(".jsonl", StringComparison.Ordinal) ? text.Split('\n', StringSplitOptions.RemoveEmptyEntries) : [text]).Select(json => JsonElement.Parse(json))];

    /// <summary>The places where the new document lacks a value of the old one, or has a different value.</summary>
    private static IEnumerable<string> Lost(JsonElement old, JsonElement now, string place) => (old.ValueKind, now.ValueKind) switch
    {
        (JsonValueKind.Object, JsonValueKind.Object) => old.EnumerateObject().SelectMany(field =>
            now.TryGetProperty(field.Name, out var value) ? Lost(field.Value, value, $"{place} {field.Name}") : [$"{place} {field.Name}"]),
        (JsonValueKind.Array, JsonValueKind.Array) when old.GetArrayLength() == now.GetArrayLength() =>
            old.EnumerateArray().Zip(now.EnumerateArray(), (one, other) => Lost(one, other, place)).SelectMany(lost => lost),
        _ => JsonElement.DeepEquals(old, now) ? [] : [$"{place}: {now}"],
    };

    private static IEnumerable<string> FieldsOf(JsonElement document, string place) => document.ValueKind switch
    {
        JsonValueKind.Object => document.EnumerateObject().SelectMany(field => FieldsOf(field.Value, $"{place} {field.Name}").Prepend($"{place} {field.Name}")),
        JsonValueKind.Array => document.EnumerateArray().SelectMany(item => FieldsOf(item, place)),
        _ => [],
    };
}

/// <summary>Files that version 0.1.0 wrote. They stay as they are: later versions must read them.</summary>
internal static class RecordedFiles
{
    public static string PathOf(string name) => Path.Combine(Path.GetDirectoryName(ThisFile())!, name);

    public static string Text(string name) => File.ReadAllText(PathOf(name));

    private static string ThisFile([CallerFilePath] string path = "") => path;
}
