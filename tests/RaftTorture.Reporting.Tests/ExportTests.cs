using System.Diagnostics;
using System.Text.Json;
using System.Xml.Linq;
using RaftTorture.Campaigns;
using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Histories;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Reporting.Exports;
using RaftTorture.Reporting.Markup;
using RaftTorture.Reporting.Summaries;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Reporting.Tests;

/// <summary>Tests the files of a run that other programs read.</summary>
public class ExportTests
{
    private static readonly RunRecord Broken = SyntheticRun.WithStaleRead(SyntheticRun.Of(operations: 200));

    private static readonly string[] Hostile =
    [
        "\0\u0001\u001b[31m",
        "]]></failure><testcase/>&amp;&#0;",
        "\ufffe\uffff\ud800 \udc00",
        "| <script>alert(1)</script> `code` ![](x)\n\n# head\n```",
    ];

    [Test]
    public void A_violation_is_a_JUnit_failure_and_a_SARIF_error_at_its_line_in_the_history()
    {
        var suite = XDocument.Parse(TextOf("junit.xml", Broken)).Root!.Element("testsuite")!;
        var result = Json("results.sarif", Broken).GetProperty("runs")[0].GetProperty("results").EnumerateArray().Single();
        var place = result.GetProperty("locations")[0].GetProperty("physicalLocation");

        Assert.That(((string?)suite.Attribute("failures"), (string?)suite.Attribute("errors")), Is.EqualTo(("1", "0")));
        Assert.That((string?)suite.Descendants("failure").Single().Attribute("type"), Is.EqualTo("stale-read"));
        Assert.That((result.GetProperty("ruleId").GetString(), result.GetProperty("level").GetString()), Is.EqualTo(("stale-read", "error")));
        Assert.That(place.GetProperty("region").GetProperty("startLine").GetInt64(), Is.EqualTo(Broken.Verdict.Violations().Single().FirstImpossible.Index + 1));
    }

    [TestCase("runs/20260101T030000-seed-7/history.jsonl")]
    [TestCase("stories/stale-read.yaml")]
    public void A_finding_has_the_same_SARIF_path_whichever_run_found_it(string file)
    {
        var finding = new Trial("night", "etcd", Validity.Invalid, "stale-read", "stale") { File = file };
        using var log = JsonDocument.Parse(SarifLog.Render([finding], ["etcd"]));

        var result = log.RootElement.GetProperty("runs")[0].GetProperty("results")[0];
        var place = result.GetProperty("locations")[0].GetProperty("physicalLocation").GetProperty("artifactLocation");
        Assert.That(place.GetProperty("uri").GetString(), Is.EqualTo("results.json"));
        Assert.That(result.GetProperty("message").GetProperty("text").GetString(), Does.Contain(file));
    }

    [Test]
    public void An_alert_of_a_run_points_to_the_target_file_and_names_the_line_of_the_history()
    {
        var run = Broken with { Plan = Broken.Plan with { System = Path.GetFullPath("tests/my raft.yaml") } };
        var line = run.Verdict.Violations().Single().FirstImpossible.Index + 1;

        var sarif = TextOf("results.sarif", run);

        Assert.That(sarif, Does.Contain("\"uri\": \"tests/my%20raft.yaml\"").And.Contain("\"startLine\": 1,"));
        Assert.That(sarif, Does.Contain($"(see history.jsonl, line {line})"));
    }

    [TestCase("my-raft.yaml", "./my-raft.yaml")]
    [TestCase("ci/raft.yml", "ci/raft.yml@1.3", "ci/raft.yml@/opt/raft")]
    [TestCase("results.json", "../my-raft.yaml")]
    [TestCase("results.json", "my-raft.yaml", "etcd")]
    public void An_alert_of_a_campaign_points_to_its_only_target_file_within_the_working_directory(string uri, params string[] systems)
    {
        var plan = new CampaignPlan { Name = "night", Systems = [.. systems], Worlds = ["netns"], Seeds = 1 };

        var files = CampaignFiles.Of(CampaignSummary.Of(plan, Shard.Whole, new([], [], [])), new());

        Assert.That(files.Single(file => file.Name == "results.sarif").Text, Does.Contain($"\"uri\": \"{uri}\""));
    }

    [Test]
    public void An_unknown_verdict_is_neither_a_pass_nor_a_failure()
    {
        var unknown = Broken with { Verdict = Verdict.Compose("run", [new Verdict("faults", Validity.Unknown, "no fault was seen")]) };
        var suite = XDocument.Parse(TextOf("junit.xml", unknown)).Root!.Element("testsuite")!;

        Assert.That(((string?)suite.Attribute("failures"), (string?)suite.Attribute("errors")), Is.EqualTo(("0", "1")));
        Assert.That(Json("results.sarif", unknown).GetProperty("runs")[0].GetProperty("results")[0].GetProperty("level").GetString(), Is.EqualTo("warning"));
        Assert.That(TextOf("results.edn", unknown), Does.StartWith("{:valid? :unknown\n").And.Contain(":faults {:valid? :unknown"));
        Assert.That(TextOf("summary.md", unknown), Does.StartWith("### ? unknown"));
    }

    [Test]
    public void Exports_stay_well_formed_with_hostile_names_and_keys([Range(0, 3)] int which)
    {
        var hostile = Hostile[which];
        var verdict = new Verdict("linearizable", Validity.Invalid, $"read of {hostile} is stale") { Key = hostile };
        var run = Broken with { Plan = Broken.Plan with { Name = hostile }, Verdict = Verdict.Compose("run", [verdict, new Verdict(hostile, Validity.Unknown, hostile)]) };
        var cases = XDocument.Parse(TextOf("junit.xml", run)).Descendants("testcase");
        var markdown = TextOf("summary.md", run);

        Assert.That(cases.Count(), Is.EqualTo(2));
        Assert.That(Json("results.sarif", run).GetProperty("runs")[0].GetProperty("results").GetArrayLength(), Is.EqualTo(2));
        Assert.That(markdown.Split("Repeat:")[0], Does.Not.Contain("<script").And.Not.Contain("\n# head").And.Not.Contain("!["));
        Assert.That(TextOf("results.edn", run), Has.None.Matches<char>(c => char.IsControl(c) && c != '\n'));
    }

    [Test]
    public void The_repeat_script_passes_on_extra_arguments() =>
        Assert.That(TextOf("repro.sh", Broken), Does.StartWith("#!/bin/sh\n").And.Contain("\nraft_torture run --seed 7 --workload register ").And.EndsWith(" \"$@\"\n"));

    [TestCase("my.yaml", "./my.yaml")]
    [TestCase("my raft.yaml", "'./my raft.yaml'")]
    [Platform(Exclude = "Win", Reason = "it needs sh")]
    public async Task The_commands_in_the_files_of_a_run_work_in_a_clone(string target, string quoted)
    {
        var here = Environment.CurrentDirectory;
        var command = RepeatCommand.For(Broken.Plan with { System = $"{here}/{target}" }, "/runner/raft-torture");
        var run = Broken with { Environment = [new(RepeatCommand.EnvironmentName, command)] };
        var script = TextOf("repro.sh", run).Replace("\nfolder=", "\nraft_torture() { printf '%s\\n' \"$@\"; }\nfolder=$1");

        Assert.That(TextOf("summary.md", run), Does.Contain($"\nraft-torture run --seed 7 --system {quoted} "));
        Assert.That(await ArgumentsAsync(""), Has.Member($"{here}/{target}"));
        Assert.That(await ArgumentsAsync("/missing"), Has.Member($"./{target}"));

        async Task<string[]> ArgumentsAsync(string root) =>
            (await Process.RunAndCaptureTextAsync("sh", ["-c", script, "sh", root])).StandardOutput.Split('\n');
    }

    [TestCase("--config=a: 1\nb: 2")]
    [TestCase("it's 100% \\n $HOME\n\n")]
    [TestCase("\n")]
    [TestCase("a\tb\r\n\e1\u202ec")]
    [Platform(Exclude = "Win", Reason = "it needs sh")]
    public async Task A_printed_command_passes_an_argument_with_invisible_characters_unchanged(string argument)
    {
        var shown = VisibleText.Of($"printf %s {RepeatCommand.Quoted(argument)}");

        using var shell = Process.Start(new ProcessStartInfo("sh", ["-c", shown]) { RedirectStandardOutput = true })!;

        Assert.That(await shell.StandardOutput.ReadToEndAsync(), Is.EqualTo(argument));
    }

    /// <remarks>Elle knows registers and lists, and a failed compare-and-set has read nothing.</remarks>
    [Test]
    public void The_Elle_history_has_operations_as_transactions()
    {
        HistoryEvent[] history =
        [
            Event(0, EventType.Invoke, "cas", Value.Cas(Value.Absent, Value.Of("1-red"))),
            Event(1, EventType.Ok, "cas", Value.Cas(Value.Absent, Value.Of("1-red"))),
            Event(2, EventType.Info, "kill", Value.Absent) with { Process = ProcessId.Nemesis },
            Event(3, EventType.Invoke, "cas", Value.Cas(Value.Of(5), Value.Of(6))),
            Event(4, EventType.Fail, "cas", Value.Cas(Value.Of(5), Value.Of(6))),
            Event(5, EventType.Ok, "read", Value.Of("1-red")),
            Event(6, EventType.Invoke, "write", Value.Absent) with { Key = "deleted" },
        ];

        Assert.That(ElleHistory.Lines(history), Is.EqualTo(new[]
        {
            """{:index 0, :time 0, :type :invoke, :process 3, :f :txn, :value [[:r "k" nil] [:w "k" "1-red"]]}""",
            """{:index 1, :time 1, :type :ok, :process 3, :f :txn, :value [[:r "k" nil] [:w "k" "1-red"]]}""",
            """{:index 3, :time 3, :type :invoke, :process 3, :f :txn, :value [[:r "k" nil] [:w "k" 6]]}""",
            """{:index 4, :time 4, :type :fail, :process 3, :f :txn, :value [[:r "k" nil] [:w "k" 6]]}""",
            """{:index 5, :time 5, :type :ok, :process 3, :f :txn, :value [[:r "k" "1-red"]]}""",
        }));
        Assert.That(ElleHistory.Lines([Event(0, EventType.Ok, "append", Value.Of(4))]), Has.One.Contains("""[[:append "k" 4]]"""));
        Assert.That(
            ElleHistory.Lines([Event(0, EventType.Ok, "txn", MicroOperation.ValueOf([new("r", "x", Value.Of([Value.Of(4)])), new("append", "y", Value.Of(5))])) with { Key = null }]),
            Has.One.Contains("""[[:r "x" [4]] [:append "y" 5]]"""));
        Assert.That(ElleHistory.Lines([Event(0, EventType.Ok, "increment", Value.Absent)]), Is.Null);
    }

    private static HistoryEvent Event(int index, EventType type, string f, Value value) =>
        new() { Index = index, TimeNs = index, Process = new ProcessId(3), Type = type, F = f, Key = "k", Value = value };

    private static string TextOf(string name, RunRecord run) => string.Concat(RunExports.Of(run).Single(file => file.Name == name).Text);

    private static JsonElement Json(string name, RunRecord run) => JsonElement.Parse(TextOf(name, run));
}
