using System.Text.Json.Nodes;
using System.Xml.Linq;
using RaftTorture.TestKit;

namespace RaftTorture.EndToEnd.Tests;

/// <summary>Tests <c>raft-torture validate</c> with real processes. <c>ValidationTests</c> tests the cases and the report.</summary>
[FullTier]
public class ValidateTests : SweepFixture
{
    [Test, Slow, UsesAllCores, Smoke]
    public async Task A_node_that_forgets_its_vote_has_the_same_findings_in_every_report_format()
    {
        var system = TinyRaft(("self.file.truncate(whole)", "self.file.truncate(whole); self.vote = None"));
        using var run = TortureRun.StartValidate(system, "--budget", "20", "--stop-at-violation");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(ExitCode.Invalid), output + error);
        Assert.That(output, Does.Contain("both lead term").And.Match(@"retest \S+ \S+/reproducers/\w+-vote\.yaml"));
        Assert.That(error, Does.Match(@"[1-9]\d of \d+ rules and [1-9]\d of \d+ activities can run"));
        var files = Path.Combine(run.Store, "copy-validate", "latest");
        var ids = XDocument.Load(Path.Combine(files, "junit.xml")).Descendants("failure").Select(e => e.Parent!.Attribute("name")!.Value);
        Assert.That(ids.ToList(), Has.Some.EndsWith("-vote"));
        Assert.That(output, Does.Contain("invalid  1 finding").And.Contain("(kill -9 is enough)"));
        Assert.That(output, Does.Contain($"expected:\n  findings:\n{string.Concat(ids.Select(id => $"    {id}: open\n"))}"));
        Assert.That(File.ReadAllText(Path.Combine(files, "report.html")), Does.Contain("both lead term"));
    }

    [Test, Slow, UsesAllCores]
    public async Task The_suite_of_a_correct_system_is_valid_without_expected_gaps()
    {
        var trend = Path.Combine(Folder, "trend.jsonl");
        using var run = TortureRun.StartValidate(TinyRaft(), "--quick", "--node-count", "3", "--rate", "50", "--trend", trend);

        var (exitCode, output, error) = await run.EndAsync(TimeSpan.FromMinutes(15));

        Assert.That(exitCode, Is.EqualTo(ExitCode.Valid), output + error);
        Assert.That(output, Does.Match(@"no finding; [1-9]\d rules and [1-9][\d,]* tests passed; not tested: clock faults\n"));
        Assert.That(File.ReadAllLines(trend), Has.Length.EqualTo(2));
    }

    [Test]
    public async Task A_wrong_target_file_is_reported_as_unknown_and_stays_out_of_the_trend()
    {
        var system = TinyRaft(("def main():", "def main():\n    raise SystemExit('no such setting')"));
        using var run = TortureRun.StartValidate(system);

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(ExitCode.Unknown), output + error);
        Assert.That(output, Does.Contain("no such setting").And.Contain("nothing was tested"));
        Assert.That(Path.Combine(run.Store, "copy-validate", "trend.jsonl"), Does.Not.Exist);
        Assert.That(output, Does.Contain($"The node logs are in {run.Store}"));
    }

    [TestCase("python3", "raise SystemExit('no such setting')", "does not start")]
    [TestCase("env, 'V={version:new}', python3", "", "runs the same files")]
    public async Task A_baseline_that_cannot_show_a_regression_is_refused_before_the_first_test(string command, string old, string message)
    {
        var (system, baseline) = (TinyRaft(), Path.Combine(Folder, "old"));
        File.WriteAllText(system, File.ReadAllText(system).Replace("[python3", $"[{command}") + "# {version}\n");
        File.WriteAllText(baseline, $"#!/usr/bin/env python3\n{old}\n");
        if (OperatingSystem.IsLinux())
            File.SetUnixFileMode(baseline, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        using var run = TortureRun.StartValidate(system, "--baseline", baseline);

        var (exitCode, _, error) = await run.EndAsync();

        Assert.That((exitCode, Directory.GetFileSystemEntries(run.Store).Length), Is.EqualTo((ExitCode.BadArguments, 0)), error);
        Assert.That(error, Does.Contain(message));
    }

    [Test]
    public async Task A_baseline_that_loads_the_tested_module_in_place_of_its_own_is_refused()
    {
        var (system, old) = (TinyRaft(("def main():", "import extra\n\n\ndef main():")), Directory.CreateDirectory($"{Folder}/old"));
        var (module, baseline) = (Path.Combine(Folder, "extra.py"), Path.Combine(old.FullName, "node"));
        File.WriteAllText(module, "a = 2");
        File.WriteAllText(Path.Combine(old.FullName, "extra.py"), "a = 1");
        File.WriteAllText(baseline, "#!/bin/sh\nexec python3 \"$@\"\n");
        if (OperatingSystem.IsLinux())
            File.SetUnixFileMode(baseline, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        using var run = TortureRun.StartValidate(system, "--baseline", baseline);

        var (exitCode, _, error) = await run.EndAsync();

        Assert.That((exitCode, error.Contains(module)), Is.EqualTo((ExitCode.BadArguments, true)), error);
    }

    [Test]
    public async Task A_second_checkout_is_refused_if_the_target_file_names_the_tested_program_by_its_full_path()
    {
        var (system, old) = (TinyRaft(), Directory.CreateDirectory($"{Folder}/old"));
        File.WriteAllText(system, File.ReadAllText(system).Replace("{here}", Folder));
        using var run = TortureRun.StartValidate(system, "--baseline", old.FullName);

        var (exitCode, _, error) = await run.EndAsync();

        Assert.That((exitCode, error.Contains("runs the same files")), Is.EqualTo((ExitCode.BadArguments, true)), error);
    }

    [Test]
    public async Task A_module_that_the_node_imports_is_part_of_its_build()
    {
        var (system, module) = (TinyRaft(("def main():", "import extra\n\n\ndef main():")), Path.Combine(Folder, "extra.py"));
        var builds = new List<string>();
        foreach (var text in new[] { "a = 1", "a = 1", "a = 22" })
        {
            File.WriteAllText(module, text);
            var files = Path.Combine(Folder, $"files-{builds.Count}");
            using var run = TortureRun.StartValidate(system, "--out", files);
            await run.UntilAsync(() => File.Exists(Path.Combine(files, "cases.jsonl")), "the first case", TimeSpan.FromMinutes(1));
            Signals.Send(run.Process.Id, Signals.Terminate);
            await run.EndAsync();
            builds.Add($"{JsonNode.Parse(File.ReadAllText(Path.Combine(files, "campaign.json")))!["plan"]!["build"]}");
        }

        Assert.That((builds[1] == builds[0], builds[2] == builds[0]), Is.EqualTo((true, false)));
    }

    [TestCase("--budget=0", "out of range")]
    [TestCase("--shard=1/257", "at most 256 shards")]
    [TestCase("--world=lockstep", "is not supported by validate")]
    [TestCase("--system-option=no=1", "has no option")]
    public async Task A_wrong_flag_is_refused_before_anything_is_written(string flag, string message)
    {
        using var run = TortureRun.StartValidate("tiny-raft", flag);

        var (exitCode, _, error) = await run.EndAsync();

        Assert.That((exitCode, Directory.GetFileSystemEntries(run.Store).Length), Is.EqualTo((ExitCode.BadArguments, 0)));
        Assert.That(error, Does.Contain(message));
    }
}
