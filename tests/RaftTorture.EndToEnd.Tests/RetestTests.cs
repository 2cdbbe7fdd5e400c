using System.Text.Json;
using RaftTorture.TestKit;

namespace RaftTorture.EndToEnd.Tests;

/// <summary>
/// <c>raft-torture retest</c> with real processes. <c>ReplayTests</c> and the <c>RetestTests</c> of campaigns have the details.
/// </summary>
[FullTier]
public class RetestTests : SweepFixture
{
    private const string Fsync = "os.fsync(self.file.fileno())";

    [Test, Slow, UsesAllCores]
    public async Task A_retest_fails_until_a_missing_fsync_is_fixed_and_its_saved_reproducer_catches_a_regression()
    {
        BeyondSdk.Need(() => Environment.IsPrivilegedProcess, "root on Linux", "run the tests as root");
        var (system, trend) = (TinyRaft((Fsync, "pass")), Path.Combine(Folder, "trend.jsonl"));

        // With one job the rules come first. Otherwise a real-time run beside them may find the bug, and stop their experiments.
        using var validation = TortureRun.StartValidate(system, "--budget", "20", "--stop-at-violation", "--jobs", "1", "--trend", trend);
        var (_, report, _) = await validation.EndAsync();
        Assert.That(report, Does.Contain("passes with kill -9").And.Contain($"raft-torture retest {system} "));

        var buggy = await RetestAsync(system, "--trend", trend);
        File.Delete(system);
        var cured = await RetestAsync(TinyRaft(), "--trend", trend, "--save");
        File.Delete(system);
        var onFreshCheckout = await RetestAsync(TinyRaft((Fsync, "pass")));

        Assert.That(
            (buggy.ExitCode, cured.ExitCode, onFreshCheckout.ExitCode), Is.EqualTo((ExitCode.Invalid, ExitCode.Valid, ExitCode.Invalid)));
        Assert.That(buggy.Statuses, Does.Contain("still-failing").And.Not.Contain("fixed"));
        Assert.That(cured.Statuses, Is.Not.Empty.And.All.EqualTo("fixed"));
        Assert.That(onFreshCheckout.Statuses, Does.Contain("still-failing"));
    }

    [Test, Slow, UsesAllCores]
    public async Task A_finding_of_the_rules_command_fails_its_retest_until_it_is_fixed()
    {
        var system = TinyRaft(("self.reads == \"local\"", "self.role == \"leader\""));
        using var rules = TortureRun.StartRules([], system, "--rule", "first-read");
        await rules.EndAsync();

        using var before = rules.StartRetestHere(system, "first-read");
        var buggy = await before.EndAsync();
        File.Delete(system);
        using var after = rules.StartRetestHere(TinyRaft(), "first");
        var cured = await after.EndAsync();

        Assert.That((buggy.ExitCode, cured.ExitCode), Is.EqualTo((ExitCode.Invalid, ExitCode.Valid)), buggy.Error + cured.Output);
        Assert.That(buggy.Output + cured.Output, Does.Contain("still failing: first-read").And.Contain("fixed: first-read"));
    }

    [Test, Slow]
    public async Task The_printed_commands_begin_with_sudo_only_after_sudo([Values] bool isSudo)
    {
        BeyondSdk.Need(() => Environment.IsPrivilegedProcess, "root on Linux", "run the tests as root");
        var system = TinyRaft(("self.file.truncate(whole)", "self.file.truncate(whole); self.vote = None"));
        Save("id: durable-vote\nrule: durable-vote\ntrial: 0\nseed: 1\nreproduced: 30 of 30\n");
        using var run = TortureRun.StartRetestUnder(["env", isSudo ? "SUDO_USER=nobody" : "--unset=SUDO_USER"], system);

        var (_, output, _) = await run.EndAsync();

        var commands = output.Split('\n').Where(line => line.Contains("raft-torture retest "));
        Assert.That(commands.Select(line => line.Contains("sudo env ")), Is.Not.Empty.And.All.EqualTo(isSudo), output);
    }

    [Test, Slow]
    public async Task A_baseline_starts_although_its_nodes_run_as_another_user()
    {
        BeyondSdk.Need(() => Environment.IsPrivilegedProcess, "root on Linux", "run the tests as root");
        const string dropRoot = "import os, sys; os.chown(sys.argv[6], 65534, 65534); os.setuid(65534)";
        var system = TinyRaft(("if __name__ == \"__main__\":", $"if __name__ == \"__main__\":\n    {dropRoot}"));
        var older = Directory.CreateDirectory(Path.Combine(Folder, "1.3")).FullName;
        File.Copy(Path.Combine(Folder, "tiny_raft.py"), Path.Combine(older, "tiny_raft.py"));
        File.WriteAllText(system, File.ReadAllText(system).Replace("[python3, \"{here}/", "[/usr/bin/python3, \"{here}/{version:.}/"));
        Save("id: one-vote\nrule: one-vote\ntrial: 0\nseed: 1\nreproduced: 30 of 30\n");
        string[] openStore = ["sh", "-c", "chmod go+x \"$5\" && exec \"$@\"", "sh"];
        using var run = TortureRun.StartRetestUnder(openStore, system, "--baseline", "1.3");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(ExitCode.Valid), output + error);
    }

    [Test]
    public async Task A_retest_without_a_validation_or_a_reproducer_is_unknown_and_writes_nothing()
    {
        using var run = TortureRun.StartRetest(TinyRaft());

        var (exitCode, output, _) = await run.EndAsync();

        Assert.That((exitCode, Directory.GetFileSystemEntries(run.Store).Length), Is.EqualTo((ExitCode.Unknown, 0)));
        Assert.That(output, Does.Contain("nothing to retest"));
    }

    [TestCase("id: a\nrule: majority", "b", "there is no finding 'b'")]
    [TestCase("id: a\nrule: minority", "a", "a.yaml, line 2")]
    public async Task A_wrong_id_or_file_is_refused_before_anything_runs(string reproducer, string id, string message)
    {
        Save(reproducer);
        using var run = TortureRun.StartRetest(TinyRaft(), id);

        var (exitCode, _, error) = await run.EndAsync();

        Assert.That((exitCode, Directory.GetFileSystemEntries(run.Store).Length), Is.EqualTo((ExitCode.BadArguments, 0)));
        Assert.That(error, Does.Contain(message));
    }

    private void Save(string reproducer) =>
        File.WriteAllText(Path.Combine(Directory.CreateDirectory(Path.Combine(Folder, "copy.reproducers")).FullName, "a.yaml"), reproducer);

    private static async Task<(int ExitCode, string?[] Statuses)> RetestAsync(params string[] flags)
    {
        using var run = TortureRun.StartRetest(flags);
        var (exitCode, output, error) = await run.EndAsync();
        var file = Path.Combine(run.Store, "copy-retest", "latest", "results.json");
        Assert.That(file, Does.Exist, output + error);
        var retested = JsonElement.Parse(File.ReadAllText(file)).GetProperty("retested");
        return (exitCode, [.. retested.EnumerateArray().Select(each => each.GetProperty("status").GetString())]);
    }
}
