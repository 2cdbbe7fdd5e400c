using RaftTorture.Linux.Cleanup;
using RaftTorture.Linux.Processes;
using RaftTorture.Scenarios.Faults;
using RaftTorture.TestKit;
using RaftTorture.WorldKit;
using RaftTorture.Worlds.Faults;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.Worlds.Tests.Worlds;

[Platform("Linux")]
public sealed class RestartInjectorTests
{
    [Test]
    public async Task A_restart_storm_starts_a_new_process_each_time_and_is_confirmed()
    {
        await using var node = await LoneNode.StartAsync();
        var effect = await ApplyAsync(node, new Fault.RestartStorm([node.Id], Times: 3, GapMs: 20));
        Assert.That(effect.Confirmed, Is.True, effect.Evidence);
        Assert.That(node.Starts, Has.Count.EqualTo(1 + 3));
    }

    [Test]
    public async Task A_rolling_restart_reports_the_new_process_and_the_program_that_it_runs()
    {
        await using var node = await LoneNode.StartAsync();
        var before = node.Process!.Pid;
        var effect = await ApplyAsync(node, new Fault.RollingRestart([node.Id]));
        Assert.That(effect.Confirmed, Is.True, effect.Evidence);
        Assert.That(effect.Evidence, Does.Contain($"pid {before}").And.Contain($"pid {node.Process!.Pid} runs {Path.GetFileName(FakeNode.Binary)}"));
    }

    [Test]
    public async Task An_upgrade_after_which_the_same_program_runs_is_not_confirmed()
    {
        await using var node = await LoneNode.StartAsync();
        var effect = await ApplyAsync(node, new Fault.RollingRestart([node.Id], NodeVersion.Other));
        Assert.That(effect.Confirmed, Is.False, effect.Evidence);
        Assert.That(effect.Evidence, Does.Contain("which is the same"));
        Assert.That(node.Starts[^1].IsOtherVersion, Is.True);
    }

    [Test]
    public async Task A_downgrade_of_a_node_on_the_first_version_is_confirmed_as_a_plain_restart()
    {
        await using var node = await LoneNode.StartAsync();
        var effect = await ApplyAsync(node, new Fault.RollingRestart([node.Id], NodeVersion.First));
        Assert.That(effect.Confirmed, Is.True, effect.Evidence);
        Assert.That(effect.Evidence, Does.Contain("which it already ran"));
    }

    [Test, Slow]
    public async Task Restarts_of_a_node_that_does_not_die_are_not_confirmed()
    {
        await using var node = await LoneNode.StartAsync();
        node.IsDeaf = true;
        var storm = await ApplyAsync(node, new Fault.RestartStorm([node.Id], Times: 2, GapMs: 10));
        var rolling = await ApplyAsync(node, new Fault.RollingRestart([node.Id]));
        Assert.That((storm.Confirmed, rolling.Confirmed), Is.EqualTo((false, false)), $"{storm.Evidence} / {rolling.Evidence}");
    }

    [Test]
    public async Task A_restart_storm_in_which_a_process_crashes_by_itself_is_not_confirmed()
    {
        var node = new PaperNode { OnLaunch = (number, started) => started.EndIf(number == 3, 128 + 6) };
        await using var kernel = new OwnKernel();
        var storm = await new RestartInjector(kernel, node.Alone, node, new(kernel, new()))
            .ApplyAsync(new Fault.RestartStorm([node.Id], Times: 4, GapMs: 0), CancellationToken.None);
        Assert.That(storm.Confirmed, Is.False, storm.Evidence);
        Assert.That(storm.Evidence, Does.Contain("killed 3 times").And.Contain("pid 1000000003 ended with code 134 instead of by the kill"));
        Assert.That(node.Process.IsAlive, Is.True, "the node is left running, as after any storm");
    }

    [Test]
    public async Task A_rolling_restart_does_not_excuse_a_node_that_had_already_exited()
    {
        var node = new PaperNode(); // It has no real process, but still counts as alive.
        await using var kernel = new OwnKernel();
        var rolling = await new RestartInjector(kernel, node.Alone, node, new(kernel, new()))
            .ApplyAsync(new Fault.RollingRestart([node.Id], NodeVersion.Same), CancellationToken.None);
        Assert.That((rolling.Confirmed, node.Process.IsEndExpected), Is.EqualTo((false, false)), rolling.Evidence);
    }

    [TestCase(128 + 6, true)]
    [TestCase(128 + 9, false)]
    [TestCase(3, false)]
    public void The_exit_of_a_process_that_was_never_ready_is_unexpected_only_if_it_crashed(int code, bool isSurprise)
    {
        using var directory = new TemporaryDirectory();
        using var node = new WorldNode(new("n1", System.Net.IPAddress.Loopback, "/data"), [], null!, null!, directory.Path);
        Assert.That(node.IsSurprise(new PaperProcess(1_000_000_000), code), Is.EqualTo(isSurprise));
    }

    [TestCase("ctypes.string_at(0)", true)]
    [TestCase("os._exit(0)", false)]
    public async Task A_crash_after_the_signal_to_leave_is_unexpected_behind_a_start_script_too(string end, bool isSurprise)
    {
        using var directory = new TemporaryDirectory();
        await using var kernel = new OwnKernel();
        using var node = new WorldNode(new("n1", System.Net.IPAddress.Loopback, "/data"), [], null!, kernel, directory.Path);
        var server = $"import ctypes, os, signal, time; signal.signal(15, lambda *_: (time.sleep(0.7), {end})); "
            + "os.mkdir('up'); signal.pause()";
        string[] command = ["sh", "-c", "ulimit -c 0; python3 -c \"$0\"; exit", server];
        var process = new NodeProcess(ProcessLauncher.Start("n1", command, [], directory.Path, isTied: true), node.Log, "/data");
        node.Begin(process);
        Assert.That(() => Directory.Exists($"{directory.Path}/up"), Is.True.After((int)Hang.Limit.TotalMilliseconds, 20));

        await node.LeaveAsync(Signal.Terminate, isTraced: false, default);

        Assert.That(node.IsSurprise(process, await process.Ended.WaitAsync(Hang.Limit)), Is.EqualTo(isSurprise));
    }

    [Test]
    public async Task A_restarted_process_has_not_served_until_it_answers_a_status_request()
    {
        using var directory = new TemporaryDirectory();
        using var node = new WorldNode(new("n1", System.Net.IPAddress.Loopback, "/data"), [], null!, null!, directory.Path);
        var (first, second) = (new PaperProcess(1_000_000_000), new PaperProcess(1_000_000_001) { HasServed = true });
        node.Begin(first);
        await node.WatchStatusAsync(Task.FromResult<Running.Clusters.NodeStatus?>(new("n1", 1, false, 0, 0)));

        node.Begin(second);

        Assert.That((node.NeverServedAgain(first), node.NeverServedAgain(second)), Is.EqualTo((false, true)));
    }

    [TestCase(1, "fatal: this member was removed", false, false)]
    [TestCase(128 + 6, "panic: no progress for n1", false, true)]
    [TestCase(128 + 6, "panic: fsync failed", true, false)]
    public void A_removed_node_may_exit_but_may_crash_only_after_a_disk_error(int code, string line, bool hasDiskError, bool isFinding)
    {
        using var directory = new TemporaryDirectory();
        using var node = new WorldNode(new("n1", System.Net.IPAddress.Loopback, "/data"), [], null!, null!, directory.Path);
        var process = new PaperProcess(1_000_000_000) { HasServed = true, IsEndExpected = hasDiskError };
        node.Begin(process);

        node.AllowCleanExit();

        Assert.That((node.IsSurprise(process, code), !node.Log.IsExcused(line)), Is.EqualTo((isFinding, isFinding)));
    }

    private static async Task<Running.Clusters.FaultEffect> ApplyAsync(LoneNode node, Fault fault)
    {
        await using var kernel = new OwnKernel();
        var effect = await new RestartInjector(kernel, node.Alone, node, new(kernel, new() { StopTimeoutSeconds = 1 }))
            .ApplyAsync(fault, CancellationToken.None);
        TestContext.Out.WriteLine(effect.Evidence);
        return effect;
    }
}
