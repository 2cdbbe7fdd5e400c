using System.Text.Json;
using RaftTorture.TestKit;

namespace RaftTorture.Architecture.Tests;

/// <summary>The scripts in <c>tests/scorecard</c>, with a shell script in place of the tool.</summary>
[Platform("Linux"), FullTier]
public sealed class ScorecardTests : ScriptFixture
{
    private const string Validates = """
        echo "$2" >> calls
        run=store/$2-validate/latest/runs/case-1/1
        mkdir -p "$run" && cp run.json "$run/results.json" && cp validation.json "$run/../../../results.json"
        """;

    [OneTimeSetUp]
    public void NeedPython() => BeyondSdk.SkipUnlessOn("Python 3");

    [SetUp]
    public void CopyScripts()
    {
        foreach (var name in (string[])["tests/scorecard/run", "tests/scorecard/retest", "tests/scorecard/tool.py"])
            Copy(name);
        Write("tests/scorecard/causes.json", """
            {"etcd 1.2": [
              {"kind": "bug", "reported": "#1", "ids": ["a", "b"]}, {"kind": "bug", "ids": ["c"]}, {"kind": "by design", "ids": ["d"]}],
             "nats 1.2": [
              {"kind": "in a library", "ids": ["a"]}, {"kind": "bug", "ids": []}, {"kind": "bug", "needs": "--option", "ids": ["c"]},
              {"kind": "in its documentation", "ids": ["d"]}, {"kind": "in its demo program", "ids": ["e"]}]}
            """);
        FakeTool(Validates);
        FakeResults("v1.2", "valid");
    }

    [TestCase("etcd Version: 1.2", "invalid", "a b d e", "1.2", "1 of 2", "1 bug, 1 by design, 1 unexplained", 1)]
    [TestCase("v1.2", "invalid", "a c", "1.2", "2 of 2", "2 bugs", 1)]
    [TestCase("v1.2", "invalid", "c", "1.2", "1 of 2", "1 bug", 0)]
    [TestCase("v1.3", "invalid", "a d", "1.3", "0 of 0", "2 unexplained", 0)]
    [TestCase("/opt/7.7/etcd, SHA-256 ab", "valid", "", "9.9", "0 of 0", "none", 0)]
    [TestCase("v1.2", "unknown", "", "1.2", "0 of 2", "verdict unknown", 0)]
    public void A_scorecard_row_counts_each_known_cause_of_the_tested_version_once(
        string reported, string validity, string ids, string version, string knownBugs, string findings, int alreadyReported)
    {
        FakeResults(reported, validity, ids.Split(' ', StringSplitOptions.RemoveEmptyEntries));

        var (exitCode, table) = Script("run", "etcd=9.9", "--only", "etcd");

        var row = $"| etcd | {version} | 12 | 30 of 1,000 | 3 | {knownBugs} | {findings} | {alreadyReported} |";
        Assert.That((exitCode, table.Split('\n')[2]), Is.EqualTo((0, row)));
    }

    [TestCase("", 0)]
    [TestCase("a b", 2)]
    [TestCase("c", 1)]
    [TestCase("d e", 0)]
    public void The_total_counts_only_bugs_that_need_no_special_option(string ids, int found)
    {
        FakeResults("v1.2", "invalid", ids.Split(' ', StringSplitOptions.RemoveEmptyEntries));

        var (_, output) = Script("run", "--only", "etcd", "--only", "nats");

        Assert.That(output, Does.Contain($"Found {found} of 4 known bugs, not counting 1 with a special option."));
    }

    [TestCase("exit 255", 1)]
    [TestCase("trap 'exit 2' TERM; sleep 1; kill $PPID; for i in $(seq 100); do sleep 0.1; done", 143)]
    public void A_second_run_repeats_only_the_unfinished_validation(string interruption, int exitCode)
    {
        FakeTool($"if [ $2 = nats ]; then {interruption}; fi\n{Validates}");
        Assert.That(Script("run", "--only", "etcd", "--only", "nats"), Is.EqualTo((exitCode, "")));

        FakeTool(Validates);
        Assert.That(Script("run", "--only", "etcd", "--only", "nats").ExitCode, Is.Zero);
        Assert.That(File.ReadAllLines(PathOf("calls")), Is.EqualTo(["etcd", "nats"]));
    }

    [Test]
    public void The_write_flag_changes_only_the_eleven_table_rows_of_each_page()
    {
        string[] pages = ["README.md", "docs/findings/what-it-finds.md"];
        Array.ForEach(pages, Copy);
        var before = pages.SelectMany(page => File.ReadAllLines(PathOf(page))).ToArray();

        Assert.That(Script("run", "--write").ExitCode, Is.Zero);

        var after = pages.SelectMany(page => File.ReadAllLines(PathOf(page))).ToArray();
        Assert.That((after.Length, after.Zip(before).Count(line => line.First != line.Second)), Is.EqualTo((before.Length, 22)));
        Assert.That(after.First(line => line.StartsWith("| etcd ")), Does.StartWith("| etcd | 1.2 | 0 | ").And.Contain("findings.md#"));
    }

    [TestCase("3 of 3", "a", "still-failing", 0)]
    [TestCase("3 of 3", "a", "fixed", 1)]
    [TestCase("3 of 3", "a", "failing-differently", 1)]
    [TestCase("3 of 3", "a", "not-triggered", 1)]
    [TestCase("3 of 3", "another", "still-failing", 1)]
    [TestCase("3 of 30", "a", "still-failing", 1)]
    public void The_retest_script_passes_only_if_reliable_reproducers_exist_and_all_still_fail(
        string rate, string id, string status, int exitCode)
    {
        Write("harness/reproducers/etcd/a.yaml", $"reproduced: {rate}\n");
        Write("harness/reproducers/etcd/intermittent.yaml", "reproduced: 1 of 2\n");
        Write("retest.json", JsonSerializer.Serialize(new { retested = new[] { new { id, status } } }));
        FakeTool("install -D retest.json \"$5/etcd-retest/latest/results.json\"; exit 1");

        Assert.That(Script("retest", "etcd").ExitCode, Is.EqualTo(exitCode));
    }

    private void Copy(string name) => Write(name, File.ReadAllText(Path.Combine(Repository.Root.FullName, name)));

    private (int ExitCode, string Output) Script(string name, params string[] arguments) =>
        Run("python3", [$"tests/scorecard/{name}", .. arguments]);

    private void FakeTool(string script)
    {
        Write("tool.sh", $"#!/bin/sh\n{script}\n");
        Run("install", "-D", "tool.sh", "bin/raft-torture");
    }

    private void FakeResults(string version, string validity, params string[] ids)
    {
        var totals = new { rulesPassed = 10, rulesViolated = 2, faultClasses = 1000, faultClassesCovered = 30, operationsTested = 3 };
        Write("validation.json", JsonSerializer.Serialize(new { validity, totals, mistakes = ids.Select(signature => new { signature }) }));
        Write("run.json", JsonSerializer.Serialize(new { environment = new[] { new { key = "system version", value = version } } }));
    }
}
