using RaftTorture.Running.Files;
using RaftTorture.TestKit;

namespace RaftTorture.EndToEnd.Tests;

[Platform("Linux", Reason = "each node needs an address of its own on loopback"), FullTier]
[Parallelizable]
public sealed class NodeEvidenceTests
{
    [Test]
    public async Task A_logged_race_and_an_exceeded_resource_limit_fail_a_run_even_when_rechecked_without_its_target_file()
    {
        using var store = new ScriptedStore();
        var target = store.Describe("races", ScriptedStore.Http, "resources: {memory-mib: 1, disk-mib: 50, open-files: 1}");
        using var run = TortureRun.Start(
            "--system", target, "--world", "local", "--node-count", "1", "--workload", "register", "--rate", "50", "--time-limit", "600",
            "--initial-quiet-period", "0", "--nemesis", "none", "--trigger", "kill that-node when log-matches DATA RACE");
        await run.UntilAsync(() => HasLines(run, "faults.jsonl") && HasLines(run, "resources.jsonl"), "a kill and a sample");
        Signals.Send(run.Process.Id, Signals.Terminate);

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(ExitCode.Invalid), output + error);
        Assert.That(run.Lines("faults.jsonl")[0].GetProperty("evidence").GetString(), Does.Contain("n1 logged 'WARNING: DATA RACE'"));
        var summaries = Summaries(run);
        Assert.That(summaries[0], Does.Match(@"^n1 logged a failure.* in line \d+ of nodes/n1/node.log: WARNING: DATA RACE$"));
        Assert.That(summaries[1], Does.StartWith("memory of n1 exceeded").And.Contain("open files of n1 exceeded").And.Not.Contain("disk"));
        var report = File.ReadAllText(Path.Combine(run.RunDirectory, "report.html"));
        Assert.That(report, Does.Contain("<h3>Disk use").And.Contain("id=\"logs\""));

        File.Delete(target);
        await Invocation.OfAsync("check", run.RunDirectory);
        Assert.That(Summaries(run), Is.EqualTo(summaries));
    }

    private static bool HasLines(TortureRun run, string file) =>
        File.Exists(Path.Combine(run.RunDirectory, file)) && run.Lines(file).Count > 0;

    private static string[] Summaries(TortureRun run) =>
    [
        .. RunDirectory.Load(run.RunDirectory).Verdict.Parts
            .Where(part => part.Checker is "logs" or "resources")
            .Select(part => part.Summary),
    ];
}
