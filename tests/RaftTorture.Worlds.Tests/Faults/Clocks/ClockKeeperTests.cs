using RaftTorture.Linux;
using RaftTorture.Linux.Cleanup;
using RaftTorture.Linux.Clocks;
using RaftTorture.Linux.Processes;
using RaftTorture.Scenarios.Faults;
using RaftTorture.WorldKit;
using RaftTorture.Worlds.Faults.Clocks;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.Worlds.Tests.Faults.Clocks;

public sealed class ClockKeeperTests
{
    [Test]
    public async Task The_clock_stays_skewed_when_a_starting_process_execs_the_node()
    {
        Require.That(SkewBlob.WhyMissing is null, "Linux on x86-64");
        using var process = ClockTeller.StartAsAShell();
        await using var kernel = new OwnKernel();
        await using var keeper = new ClockKeeper(new VdsoClockControl(kernel));
        var started = new FakeProcess(process.Pid);
        await keeper.KeepAsync("n1", started, new ClockFault(new Fault.BumpClock(["n1"], 3_600_000), ClockProbe.NowMs), CancellationToken.None);

        process.GoOn();
        process.BecomeReady();
        started.HasServed = true;

        await Eventually.IsTrue(() => Math.Abs(process.WallOffsetMs - 3_600_000) < 2_000, "a wrong clock");
        Assert.That(await keeper.StopAsync("n1"), Is.Null);
    }

    /// <summary>A clock change fails briefly while a process calls exec.</summary>
    [Test]
    public async Task A_temporary_failure_to_skew_the_clock_is_not_reported()
    {
        var refusals = 3;
        await using var kernel = new ScriptedKernel(request => request is ReadSkew && refusals-- > 0 ? throw new KernelException("no vDSO") : ClockSkew.Unpatched);
        await using var keeper = new ClockKeeper(new VdsoClockControl(kernel));
        await keeper.KeepAsync("n1", new FakeProcess(Environment.ProcessId) { HasServed = true }, Wrong, CancellationToken.None);

        await Eventually.IsTrue(() => refusals < 0, "another look");
        Assert.That(await keeper.StopAsync("n1"), Is.Null);
    }

    [Test]
    public async Task A_persistent_failure_to_skew_the_clock_is_reported()
    {
        var looks = 0;
        await using var kernel = new ScriptedKernel(request => request is ReadSkew && looks++ >= 0 ? throw new KernelException("no vDSO") : ClockSkew.Unpatched);
        await using var keeper = new ClockKeeper(new VdsoClockControl(kernel));
        await keeper.KeepAsync("n1", new FakeProcess(Environment.ProcessId) { HasServed = true }, Wrong, CancellationToken.None);

        await Eventually.IsTrue(() => keeper.IsOver("n1"), "the end of the watch");
        var why = await keeper.StopAsync("n1");
        Assert.That((why, looks > 10), Is.EqualTo(("no vDSO", true)));
    }

    private static ClockFault Wrong => new(new Fault.BumpClock(["n1"], 3_600_000), ClockProbe.NowMs);

    private sealed class FakeProcess(int pid) : INodeProcess
    {
        public int Pid => pid;

        public string DataPath => "/data";

        public bool IsAlive => ProcessIdentity.Of(pid) is not null;

        public Task<int> Ended { get; } = new TaskCompletionSource<int>().Task;

        public bool HasServed { get; set; }

        public bool IsEndExpected { get; set; }

        public bool IsPaused { get; set; }
    }
}
