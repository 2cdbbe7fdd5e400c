using System.Text.Json;
using RaftTorture.EndToEnd.Tests.Machine;
using RaftTorture.TestKit;

namespace RaftTorture.EndToEnd.Tests;

/// <summary>Tests <c>run</c> in network namespaces, with and without root.</summary>
[Platform("Linux", Reason = "network namespaces are Linux's"), FullTier]
[Parallelizable]
public class NetnsTests
{
    [OneTimeSetUp]
    public void NeedNamespaces() => Need.Namespaces();

    [TestCase(Privileges.Own)]
    [SlowCase(Privileges.OfUser)]
    public async Task The_reference_node_is_valid_under_faults(string privileges)
    {
        using var run = TortureRun.StartUnder(
            Privileges.Under(privileges), "--world", "netns", "--nemesis", "kill,transfer,snapshot,membership", "--db-node-targets", "one,primary",
            "--nemesis-interval", "1", "--nemesis-stable-period", "6", "--time-limit", "12", "--seed", "5");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.Zero, output + error);
        Assert.That(run.Lines("history.jsonl").Count(line => line.GetProperty("type").GetString() == "ok"), Is.Positive);
        Assert.That(run.Lines("faults.jsonl").Select(line => line.GetProperty("kind").GetString()).Distinct().Count(), Is.EqualTo(4));
        Assert.That(output, Does.Contain("--world netns"), "the command that repeats it goes there too");
        Assert.That(run.NodeProcesses(), Is.Empty);
    }

    [Test]
    public async Task A_partition_leaves_no_history_of_nft_in_the_home_directory()
    {
        var home = Directory.CreateTempSubdirectory("raft-torture-home-");
        try
        {
            using var run = TortureRun.StartUnder(
                ["env", $"HOME={home.FullName}"], "--world", "netns", "--node-count", "3", "--nemesis", "partition", "--no-report",
                "--nemesis-interval", "1", "--nemesis-stable-period", "4", "--time-limit", "4", "--seed", "1");

            var (exitCode, output, error) = await run.EndAsync();

            Assert.That(exitCode, Is.Zero, output + error);
            Assert.That(home.GetFiles(), Is.Empty);
        }
        finally
        {
            home.Delete(recursive: true);
        }
    }

    [Test, Slow]
    public async Task Libfaketime_changes_clocks_on_request_and_leaves_no_files_behind()
    {
        Need.Faketime();
        var before = SharedMemory();
        using var run = TortureRun.Start(
            "--world", "netns", "--nemesis", "clock,kill", "--clock-method", "faketime", "--clock-faults", "bump,drift", "--node-count", "3",
            "--nemesis-interval", "2", "--nemesis-stable-period", "15", "--time-limit", "15", "--seed", "3", "--no-report");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.Zero, output + error);
        var receipts = run.Lines("faults.jsonl").Where(line => line.GetProperty("kind").GetString() == "clock").Select(line => line.GetProperty("evidence").GetString()).ToArray();
        Assert.That(receipts, Is.Not.Empty.And.All.StartsWith("by libfaketime: n"));
        Assert.That(output, Does.Contain("--clock-method faketime"), "the command that repeats it asks for it too");
        await Remains.FilesGoneAsync([.. SharedMemory().Except(before)]); // The files of other tests disappear when those tests end.
    }

    private static string[] SharedMemory() => Directory.GetFiles("/dev/shm", "*faketime*");

    [TestCase("1", Description = "one after the other, in one process")]
    [TestCase("2", Description = "side by side")]
    public async Task Each_run_of_a_batch_starts_from_a_clean_state(string jobs)
    {
        using var run = TortureRun.Start(
            "--world", "netns", "--nemesis", "none", "--time-limit", "2", "--node-count", "3", "--test-count", "2", "--seed", "1",
            "--no-report", "--jobs", jobs);
        var (exitCode, output, error) = await run.EndAsync();
        Assert.That(exitCode, Is.Zero, output + error);
        Assert.That(output, Does.Contain("seed 1,").And.Contain("seed 2,"));
        Assert.That(output, Does.Contain("run --seed 1 ").And.Contain("run --seed 2 "), "each has its summary");
    }

    [Test]
    [NonParallelizable] // The outer process passes the signal on, and the inner one takes it for a second Ctrl-C after half a second.
    public async Task An_interrupted_run_heals_stops_its_nodes_and_still_gets_a_verdict()
    {
        using var run = Endless(Privileges.Own, "kill,pause");
        await run.UntilAsync(() => HasFault(run), "a fault");

        Signals.Interrupt(run.Process.Id);
        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(ExitCode.Unknown), output + error);
        Assert.That(output, Does.Contain("interrupted").And.Match("passed .*processes"));
        Assert.That(run.Lines("faults.jsonl"), Has.All.Matches<JsonElement>(line => line.GetProperty("confirmed").GetBoolean()));
        Assert.That(run.NodeProcesses(), Is.Empty);
    }

    [Test]
    public async Task A_signal_to_the_outer_process_interrupts_the_run_and_its_exit_code_is_passed_on()
    {
        using var run = Endless(Privileges.Own, "kill,pause");
        await run.UntilAsync(() => HasFault(run), "a fault");

        Signals.Send(run.Process.Id, Signals.Terminate);
        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(ExitCode.Unknown), output + error);
        Assert.That(error, Does.Contain("Healing"));
        Assert.That(run.NodeProcesses(), Is.Empty);
    }

    [Test]
    public async Task A_full_store_makes_the_verdict_unknown_and_is_named_as_the_reason()
    {
        Need.Program("python3");
        const string mountStore = "mount -t tmpfs -o size=4300k tmpfs \"$5\" && exec \"$@\""; // The fifth word of the command is the store.
        using var run = TortureRun.StartUnder(
            ["unshare", Environment.IsPrivilegedProcess ? "-m" : "-Urm", "sh", "-c", mountStore, "sh"],
            "--system", "tiny-raft", "--world", "local", "--node-count", "3", "--nemesis", "none", "--rate", "300", "--time-limit", "600");

        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(ExitCode.Unknown), output + error);
        Assert.That(output, Does.Match($@"the disk of\s+{run.Store}"));
        Assert.That(output + error, Does.Not.Contain("interrupted").And.Not.Contain("killed"));
    }

    [Test]
    public async Task A_signal_while_the_harness_starts_again_in_its_namespaces_is_not_lost()
    {
        using var run = Endless(Privileges.Own, "kill");
        await run.UntilAsync(() => TortureRun.ProcessesWith("--kill-child", run.Store).Count > 0, "the second start");

        Signals.Send(run.Process.Id, Signals.Terminate);
        var (exitCode, output, error) = await run.EndAsync();

        Assert.That(exitCode, Is.EqualTo(ExitCode.Unknown), output + error);
        Assert.That(output + error, Does.Contain("interrupted"));
    }

    [TestCase(Privileges.Own)]
    [TestCase(Privileges.OfUser)]
    public async Task A_killed_harness_leaves_no_process_no_namespace_and_no_mount(string privileges)
    {
        using var run = Endless(privileges, "pause");
        await run.UntilAsync(() => HasFault(run), "a paused node");
        using var inside = new Namespaces(run.NodeProcesses());
        Assert.That(inside.Count, Is.EqualTo(5), "a network of its own for each node");
        Assert.That(inside.Has(Environment.ProcessId), Is.False, "they were made for the run");
        Assert.That(inside.HasAnyProcess());

        run.Process.Kill();

        await run.UntilAsync(() => run.NodeProcesses().Count == 0, "the end of all nodes, paused ones too,");
        await run.UntilAsync(() => !inside.HasAnyProcess(), "the end of all processes in their networks");
        Assert.That(File.ReadAllText("/proc/mounts"), Does.Not.Contain(run.Store));
    }

    [Test]
    public async Task The_netns_world_is_refused_without_writing_anything_if_the_process_cannot_restart_itself()
    {
        var store = Path.Combine(Path.GetTempPath(), $"raft-torture-{Guid.NewGuid():n}");
        var answer = await Invocation.OfAsync("run", "--world", "netns", "--store", store);
        Assert.That(answer.ExitCode, Is.EqualTo(ExitCode.InternalError));
        Assert.That(answer.Error, Does.Contain("can only be entered by raft-torture itself"));
        Assert.That(Directory.Exists(store), Is.False);
    }

    private static TortureRun Endless(string privileges, string nemesis) => TortureRun.StartUnder(
        Privileges.Under(privileges), "--world", "netns", "--time-limit", "120", "--nemesis", nemesis, "--nemesis-interval", "0.5", "--seed", "9");

    private static bool HasFault(TortureRun run) =>
        File.Exists(Path.Combine(run.RunDirectory, "faults.jsonl")) && run.Lines("faults.jsonl").Count > 0;
}
