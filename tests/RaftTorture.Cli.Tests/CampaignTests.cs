using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using RaftTorture.Campaigns;
using RaftTorture.Cli.Campaigns;
using RaftTorture.EndToEnd.Tests;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Scenarios.Plans;
using RaftTorture.TestKit;

namespace RaftTorture.Cli.Tests;

/// <summary>Campaigns of many seeds on many systems: in one go, resumed, and sharded over several machines.</summary>
public class CampaignTests
{
    private const string Plan = """
        name: three-in-a-haystack
        seeds: 3
        systems: [reference, D01, E01, E02]
        """;

    private DirectoryInfo _folder = null!;

    [SetUp]
    public void Make()
    {
        _folder = Directory.CreateTempSubdirectory("raft-torture-campaign-");
        File.WriteAllText(In("plan.yaml"), Plan);
    }

    [TearDown]
    public void Remove() => _folder.Delete(recursive: true);

    [Test, Slow]
    public async Task Each_bug_is_reported_once_whether_the_campaign_runs_whole_sharded_or_resumed()
    {
        var whole = await Invocation.OfAsync("campaign", In("plan.yaml"), "--out", In("whole"), "--trend", In("trend.jsonl"));
        foreach (var shard in (string[])["1", "2"])
            await Invocation.OfAsync("campaign", In("plan.yaml"), "--out", In(shard), "--shard", $"{shard}/2");
        var merged = await Invocation.OfAsync("merge", In("2"), In("1"), "--out", In("merged"));
        await KillHalfWayAsync("killed");
        await Invocation.OfAsync("campaign", In("plan.yaml"), "--out", In("killed"));

        var mistakes = JsonElement.Parse(ResultsOf("whole")).GetProperty("mistakes").EnumerateArray().ToArray();
        Assert.That((whole.ExitCode, merged.ExitCode), Is.EqualTo((ExitCode.Invalid, ExitCode.Invalid)), whole.Error + merged.Error);
        Assert.That(mistakes.Select(mistake => mistake.GetProperty("system").GetString()), Is.EqualTo(new[] { "D01", "E01", "E02" }));
        Assert.That(mistakes.Select(mistake => File.Exists(In($"whole/{mistake.GetProperty("story").GetString()}"))), Has.All.True);
        Assert.That(ResultsOf("merged"), Is.EqualTo(ResultsOf("whole")));
        Assert.That(ResultsOf("killed"), Is.EqualTo(ResultsOf("whole")));
        Assert.That(File.ReadAllText(In("trend.svg")), Does.StartWith("<svg").And.Contain("D01 in sim"));
        Assert.That(whole.Output, Does.Contain("new: D01 in sim: "));
        Assert.That(File.ReadAllText(In("trend.badge.svg")), Does.Contain("3 found, 3 new"));
    }

    [Test]
    public async Task A_campaign_is_unknown_if_it_does_not_detect_its_control_mutant()
    {
        File.WriteAllText(In("plan.yaml"), "seeds: 1\nfirst-seed: 5\ncontrols: [C12]");
        var answer = await Invocation.OfAsync("campaign", In("plan.yaml"), "--out", In("out"));

        Assert.That(answer.ExitCode, Is.EqualTo(ExitCode.Unknown), answer.Output);
        Assert.That(answer.Output, Does.Contain("C12 in sim (control) was not found in 1 run"));
    }

    [Test, Slow]
    public async Task A_valid_campaign_prints_one_line_and_findings_are_compared_with_earlier_campaigns()
    {
        File.WriteAllText(In("plan.yaml"), "name: night\nseeds: 2\nsystems: [reference]\ncontrols: [E01]");
        var valid = await Invocation.OfAsync("campaign", In("plan.yaml"), "--store", In("store"));
        var nights = new List<string>();
        foreach (var first in (int[])[1, 6, 2, 1])
        {
            // Seeds 1 and 6 find this mutant. Seed 2 does not, which says nothing about the seed that failed.
            File.WriteAllText(In("plan.yaml"), $"name: mutant\nseeds: 1\nfirst-seed: {first}\nsystems: [C01]");
            nights.Add((await Invocation.OfAsync("campaign", In("plan.yaml"), "--store", In("store"))).Output);
        }

        Assert.That(valid.Output.TrimEnd().Split('\n'), Has.Length.EqualTo(1), valid.Output);
        Assert.That(valid.Output, Does.StartWith("✓ valid: night: nothing found in 2 runs, and 1 of 1 controls; files in "));
        Assert.That(File.ReadAllLines(In("store/night/latest/summary.md")), Has.Length.EqualTo(1));
        var findings = nights.Select(night => night.Split('\n').Single(line => line.Contains("first seen", StringComparison.Ordinal)));
        Assert.That(findings.Select(line => line.Split(':')[0]), Is.EqualTo(new[] { "new", "ongoing", "not tried", "ongoing" }));

        var page = File.ReadAllText(In("store/mutant/latest/report.html"));
        File.Delete(In("store/mutant/latest/report.html"));
        await Invocation.OfAsync("report", In("store/mutant/latest"));
        Assert.That(page, Does.Contain("Findings: 1 ongoing."));
        Assert.That(File.ReadAllText(In("store/mutant/latest/report.html")), Is.EqualTo(page));
    }

    [Test]
    public void A_campaign_resumes_in_its_own_directory_and_not_through_the_link()
    {
        var identity = new CampaignIdentity(new CampaignPlan(), "build", Shard.Whole);
        var first = CampaignDirectory.InStore(In("store"), "night", identity, DateTimeOffset.UnixEpoch);

        var again = CampaignDirectory.InStore(In("store"), "night", identity, DateTimeOffset.UnixEpoch.AddDays(1));

        Assert.That(again.Path, Is.EqualTo(first.Path));
        Assert.That(new FileInfo(In("store/night/latest")).LinkTarget, Is.EqualTo(Path.GetFileName(first.Path)));
    }

    [Test]
    public void A_campaign_of_real_runs_resumes_with_the_defaults_that_it_recorded()
    {
        var written = new CampaignPlan { Worlds = ["local"] };
        var recorded = written with { Workloads = ["register"], Nemeses = ["partition,kill,pause"] };
        var begun = CampaignDirectory.InStore(In("store"), "night", new(recorded, "old build", Shard.Whole), DateTimeOffset.UnixEpoch);

        var resumed = Open(written);

        Assert.That((resumed.Path, resumed.Identity.Plan.Nemeses.Single()), Is.EqualTo((begun.Path, "partition,kill,pause")));
        Assert.That(Open(written with { Nemeses = ["paced"] }).Path, Is.Not.EqualTo(begun.Path));

        CampaignDirectory Open(CampaignPlan plan) => CampaignDirectory.InStore(
            In("store"), "night", new(CampaignDefaults.Resolve(plan).Plan, "new build", Shard.Whole), DateTimeOffset.UnixEpoch.AddDays(1));
    }

    [Test]
    public void Simulated_seeds_of_another_build_are_not_resumed() => Assert.That(
        new CampaignIdentity(new CampaignPlan(), "old", Shard.Whole).DifferenceFrom(new(new CampaignPlan(), "new", Shard.Whole)),
        Is.EqualTo("another build started it"));

    [Test]
    public async Task A_finished_campaign_says_that_it_tested_nothing_now_and_when_it_ran()
    {
        File.WriteAllText(In("plan.yaml"), "seeds: 1");
        var first = await Invocation.OfAsync("campaign", In("plan.yaml"), "--out", In("out"));
        var identity = JsonNode.Parse(File.ReadAllText(In("out/campaign.json")))!;
        identity["began"] = identity["began"]!.GetValue<DateTimeOffset>().AddYears(-1);
        File.WriteAllText(In("out/campaign.json"), identity.ToJsonString());

        var again = await Invocation.OfAsync("campaign", In("plan.yaml"), "--out", In("out"));

        Assert.That(first.Output, Does.Not.Contain("Nothing was tested"));
        Assert.That(again.ExitCode, Is.EqualTo(ExitCode.Valid));
        Assert.That(again.Output, Does.StartWith("Nothing was tested now").And.EndWith(first.Output));
        Assert.That(again.Output, Does.Contain($"{identity["began"]!.GetValue<DateTimeOffset>():yyyy-MM-dd HH:mm}"));
    }

    [TestCase("systems: ['@/tiny-raft.yaml']", "tiny_raft.py")]
    [TestCase("controls: ['@/tiny-raft.yaml']", "tiny-raft.yaml")]
    [TestCase("run-flags: ['--node-binary=@/node']", "node")]
    [TestCase("run-flags: [--node-binary, '@/node']", "node.dll")]
    public async Task The_fingerprint_changes_with_the_files_of_a_node(string fields, string changed)
    {
        await Invocation.OfAsync("target", "new", In("tiny-raft.yaml"), "--from", "tiny-raft");
        File.WriteAllText(In("node"), "program");
        File.WriteAllText(In("node.dll"), "code");
        File.WriteAllText(In("plan.yaml"), $"worlds: [local]\n{fields.Replace("@", _folder.FullName)}");
        var plan = CampaignDefaults.Resolve(CampaignYaml.Load(In("plan.yaml"))).Plan;
        var (before, same) = (await FingerprintAsync(), await FingerprintAsync());

        File.AppendAllText(In(changed), "# changed\n");

        Assert.That(before, Is.EqualTo(same).And.Not.EqualTo(await FingerprintAsync()));

        async Task<string?> FingerprintAsync() => (await CampaignFingerprint.IdentifyAsync(plan, CancellationToken.None)).Fingerprint;
    }

    [Test, Slow]
    public async Task A_broken_node_is_not_valid_in_the_directory_of_a_valid_campaign()
    {
        Need.Program("python3");
        await Invocation.OfAsync("target", "new", In("my.yaml"), "--from", "tiny-raft");
        File.WriteAllText(In("plan.yaml"), $$"""
            {seeds: 1, systems: ['{{In("my.yaml")}}'], worlds: [local], nemeses: [none], run-flags: [--node-count=3, --time-limit=3]}
            """);
        var working = await Invocation.OfAsync("campaign", In("plan.yaml"), "--out", In("out"));
        File.WriteAllText(In("tiny_raft.py"), "raise SystemExit(1)");

        var broken = await Invocation.OfAsync("campaign", In("plan.yaml"), "--out", In("out"));

        Assert.That((working.ExitCode, broken.ExitCode), Is.EqualTo((ExitCode.Valid, ExitCode.BadArguments)), working.Output);
        Assert.That(broken.Output, Is.Empty);
    }

    [Test]
    public void A_campaign_without_a_fingerprint_resumes_but_its_verdict_is_not_taken_for_that_of_todays_program()
    {
        var earlier = new CampaignIdentity(new CampaignPlan { Worlds = ["local"] }, "old build", Shard.Whole);
        var outcome = CampaignSummary.Of(earlier.Plan, Shard.Whole, CampaignDirectory.At(In("out"), earlier).Journal());
        var today = earlier with { Fingerprint = "0123456789abcdef" };
        Assert.That(CampaignDirectory.At(In("out"), today).Identity.Fingerprint, Is.Null);

        CampaignOutput.Save(outcome with { IsComplete = true }, In("out"), trend: null, Assert.Fail);

        Assert.Throws<PlanException>(() => CampaignDirectory.At(In("out"), today));
    }

    /// <summary>Docker Swarm can number its tasks only in the environment.</summary>
    [Test]
    public async Task An_environment_variable_can_select_the_shard()
    {
        File.WriteAllText(In("plan.yaml"), "seeds: 2");
        Environment.SetEnvironmentVariable("RAFTTORTURE_SHARD", "2/2");
        try
        {
            await Invocation.OfAsync("campaign", In("plan.yaml"), "--out", In("2"));
        }
        finally
        {
            Environment.SetEnvironmentVariable("RAFTTORTURE_SHARD", null);
        }

        Assert.That(CampaignDirectory.Open(In("2")).Identity.Shard, Is.EqualTo(new Shard(2, 2)));
    }

    [Test]
    public async Task A_merge_with_a_missing_shard_is_unknown()
    {
        File.WriteAllText(In("plan.yaml"), "seeds: 2");
        await Invocation.OfAsync("campaign", In("plan.yaml"), "--out", In("1"), "--shard", "1/2");
        var answer = await Invocation.OfAsync("merge", In("1"), "--out", In("merged"));

        Assert.That((answer.ExitCode, answer.Output), Is.EqualTo((ExitCode.Unknown, answer.Output)));
        Assert.That(answer.Output, Does.Contain("shard 2/2 is missing"));
    }

    [Test]
    public async Task A_damaged_trend_is_refused_before_the_first_test_and_a_truncated_one_is_continued()
    {
        File.WriteAllText(In("plan.yaml"), "seeds: 1\nsystems: [D01]");
        File.WriteAllText(In("damaged.jsonl"), "no night\n");
        File.WriteAllText(In("cut.jsonl"), "{\"at\":");
        string[] command = ["campaign", In("plan.yaml"), "--out", In("out"), "--trend"];

        var damaged = await Invocation.OfAsync([.. command, In("damaged.jsonl")]);
        var cut = await Invocation.OfAsync([.. command, In("cut.jsonl")]);
        await Invocation.OfAsync([.. command, In("cut.jsonl")]);

        Assert.That((damaged.ExitCode, cut.ExitCode), Is.EqualTo((ExitCode.BadArguments, ExitCode.Invalid)), damaged.Error + cut.Error);
        Assert.That((damaged.Output, File.ReadAllText(In("damaged.jsonl"))), Is.EqualTo(("", "no night\n")));
        Assert.That(TrendFile.Read(In("cut.jsonl")).Nights, Has.One.Items, "a finished campaign that is run again is no other night");
        Assert.That(File.Exists(In("cut.svg")), Is.True);
    }

    [TestCase("seeds: 0", "seeds must be at least 1")]
    [TestCase("seeds: 100000000", "seeds must be at most 500000,")]
    [TestCase("seeds: 500000\ncontrols: [D01]", "seeds must be at most 250000,")]
    [TestCase("seed: 3", "line 1: unknown field 'seed': did you mean seeds?")]
    [TestCase("systems: [unicorn]", "unknown system 'unicorn'")]
    [TestCase("systems: [etcd]\nworlds: [sim]", "the system etcd cannot be simulated")]
    [TestCase("systems: [etcd]\nrun-flags: [--rate=fast]", "'fast'")]
    [TestCase("worlds: [moon]", "unknown world 'moon'")]
    [TestCase("name: ../up", "cannot be a folder")]
    [TestCase("systems: [D01]\ncontrols: [D01]", "the system D01 is named twice")]
    public async Task An_invalid_campaign_plan_is_rejected(string plan, string complaint)
    {
        File.WriteAllText(In("plan.yaml"), plan);
        var answer = await Invocation.OfAsync("campaign", In("plan.yaml"), "--store", In("store"));

        Assert.That((answer.ExitCode, answer.Error), Is.EqualTo((ExitCode.BadArguments, answer.Error)));
        Assert.That(answer.Error, Does.Contain(complaint));
        Assert.That(Directory.Exists(In("store")), Is.False);
    }

    [Test]
    public void The_shipped_campaigns_can_be_loaded() =>
        Assert.That(Directory.GetFiles(Campaigns()).Select(path => CampaignYaml.Load(path).Name), Is.EquivalentTo(new[] { "quick", "nightly", "nightly-rafts", "dotnext-versions" }));

    private static string Campaigns([CallerFilePath] string here = "") => Path.GetFullPath(Path.Combine(here, "../../../harness/campaigns"));

    /// <summary>Kills a campaign with SIGKILL as soon as a few of its runs are in the journal.</summary>
    private async Task KillHalfWayAsync(string name)
    {
        var program = Path.Combine(AppContext.BaseDirectory, "raft-torture.dll");
        var start = new ProcessStartInfo("dotnet", [program, "campaign", In("plan.yaml"), "--out", In(name)]) { RedirectStandardOutput = true, Environment = { ["DOTNET_EnableDiagnostics"] = "0" } };
        using var campaign = Process.Start(start)!;
        var journal = In($"{name}/cases.jsonl");
        while (!campaign.HasExited && !(File.Exists(journal) && File.ReadLines(journal).Count() > 3))
            await Task.Delay(5);
        campaign.Kill();
        await campaign.WaitForExitAsync();
        Assert.That(File.Exists(In($"{name}/results.json")), Is.False, "it was through before it could be killed");
    }

    private string ResultsOf(string name) => File.ReadAllText(In($"{name}/results.json"));

    private string In(string name) => Path.Combine(_folder.FullName, name);
}
