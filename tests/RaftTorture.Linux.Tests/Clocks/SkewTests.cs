using RaftTorture.Linux.Cleanup;
using RaftTorture.Linux.Clocks;
using RaftTorture.Linux.Clocks.Faketime;
using RaftTorture.Linux.Processes;
using RaftTorture.Scenarios.Faults;
using RaftTorture.TestKit;
using RaftTorture.WorldKit;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.Linux.Tests.Clocks;

/// <summary>Tests what a real process reads from its skewed clocks, while another of its threads reads them continuously.</summary>
/// <remarks>Offsets are compared with a tolerance for busy machines. The requested offsets are far larger.</remarks>
public sealed class SkewTests
{
    private const double ToleranceMs = 2_000;

    private OwnKernel _kernel = null!;
    private ClockTeller _process = null!;

    [SetUp]
    public void Start()
    {
        Require.That(SkewBlob.WhyMissing is null, "Linux on x86-64");
        _kernel = new OwnKernel();
        _process = ClockTeller.Start();
    }

    [TearDown]
    public async Task EndAsync()
    {
        _process?.Dispose();
        if (_kernel is not null)
            await _kernel.DisposeAsync();
    }

    [TestCase(3_600_000)]
    [TestCase(-30_000)]
    public async Task The_wall_clock_jumps_and_the_monotonic_one_does_not(double offsetMs)
    {
        await AskAsync(new SkewClock(_process.Pid, offsetMs));

        Assert.That(_process.WallOffsetMs, Is.EqualTo(offsetMs).Within(ToleranceMs));
        Assert.That(_process.MonotonicOffsetMs, Is.Zero.Within(ToleranceMs));
        Assert.That(_process.End(), Is.Zero);
    }

    [Test]
    public async Task A_reset_corrects_the_clock()
    {
        await AskAsync(new SkewClock(_process.Pid, 60_000));
        await AskAsync(new ResetClock(_process.Pid));

        Assert.That(_process.WallOffsetMs, Is.Zero.Within(ToleranceMs));
    }

    [Test]
    public async Task A_drift_begins_without_a_jump()
    {
        await AskAsync(new SkewClock(_process.Pid, 0, WallPpm: 500_000));
        var (startMs, start) = _process.Ask();
        Assert.That(_process.WallOffsetMs, Is.Zero.Within(ToleranceMs));

        await Eventually.IsTrue(() => _process.Ask().MonotonicMs > start + 500, "half a second");
        var (endMs, end) = _process.Ask();
        Assert.That((endMs - startMs) / (end - start), Is.EqualTo(1.5).Within(0.05));
    }

    [Test]
    public async Task The_monotonic_clock_drifts_and_neither_jumps_nor_goes_back_at_the_reset()
    {
        await AskAsync(new SkewClock(_process.Pid, 0, MonotonicPpm: 1_000_000));
        await Eventually.IsTrue(() => _process.MonotonicOffsetMs > 300, "300 ms gained");

        var reset = await AskAsync(new ResetClock(_process.Pid));

        Assert.That(reset.MonotonicPpm, Is.Zero);
        Assert.That(_process.MonotonicOffsetMs, Is.EqualTo(reset.MonotonicOffsetMs).Within(50));
        Assert.That(_process.WallOffsetMs, Is.Zero.Within(ToleranceMs));
        Assert.That(_process.End(), Is.Zero, "exit code 9 means that its monotonic clock went back");
    }

    [Test]
    public async Task A_strobe_alternates_between_the_wrong_and_the_correct_time()
    {
        await AskAsync(new StrobeClock(_process.Pid, 100_000, 20));

        await Eventually.IsTrue(() => Math.Abs(_process.WallOffsetMs - 100_000) < ToleranceMs, "the far side");
        await Eventually.IsTrue(() => Math.Abs(_process.WallOffsetMs) < ToleranceMs, "the near side");
        await Eventually.IsTrue(() => Math.Abs(_process.WallOffsetMs - 100_000) < ToleranceMs, "the far side again");
    }

    [Test]
    public async Task A_new_clock_error_replaces_the_old_one()
    {
        await AskAsync(new SkewClock(_process.Pid, 3_600_000, WallPpm: 1000));
        var skew = await AskAsync(new SkewClock(_process.Pid, -60_000));

        Assert.That(skew, Is.EqualTo(await AskAsync(new ReadSkew(_process.Pid))));
        Assert.That(skew, Is.EqualTo(new ClockSkew(true, -60_000, 0, 0, 0, 0, 0)));
        Assert.That(_process.WallOffsetMs, Is.EqualTo(-60_000).Within(ToleranceMs));
    }

    [Test]
    public async Task Disposing_the_kernel_corrects_every_clock()
    {
        await AskAsync(new SkewClock(_process.Pid, 3_600_000, WallPpm: 1000));
        await _kernel.DisposeAsync();

        Assert.That(_process.WallOffsetMs, Is.Zero.Within(ToleranceMs));
    }

    [Test]
    public async Task Another_kernel_can_read_and_reset_an_existing_patch()
    {
        await AskAsync(new SkewClock(_process.Pid, 3_600_000));
        await using var other = new OwnKernel();

        Assert.That((await other.AskAsync(new ReadSkew(_process.Pid), CancellationToken.None)).WallOffsetMs, Is.EqualTo(3_600_000));
        await other.AskAsync(new ResetClock(_process.Pid), CancellationToken.None);
        Assert.That(_process.WallOffsetMs, Is.Zero.Within(ToleranceMs));
    }

    [Test]
    public async Task A_paused_process_is_skewed_and_stays_paused()
    {
        // A thread that keeps reading a clock may be paused within the bytes to be patched. The patch would then be refused, so this test
        // uses an idle process.
        _process.Dispose();
        _process = ClockTeller.Start(isIdle: true);
        Signal.Stop.SendTo(_process.Pid);
        await Eventually.IsTrue(() => ProcStat.Read(_process.Pid) is { IsStopped: true }, "its stop");

        await AskAsync(new SkewClock(_process.Pid, 3_600_000));

        Assert.That(ProcStat.Read(_process.Pid), Has.Property(nameof(ProcStat.IsStopped)).True);
        Signal.Continue.SendTo(_process.Pid);
        Assert.That(_process.WallOffsetMs, Is.EqualTo(3_600_000).Within(ToleranceMs));
    }

    [Test]
    public async Task A_process_under_a_CPU_limit_is_patched_safely_and_keeps_its_limit()
    {
        await _kernel.AskAsync(new LimitProcessor(_process.Pid, 30), CancellationToken.None);
        for (var lie = 1; lie <= 20; lie++)
            await AskAsync(new SkewClock(_process.Pid, lie * 60_000, MonotonicPpm: lie * 1000));

        Assert.That(_process.WallOffsetMs, Is.EqualTo(20 * 60_000).Within(ToleranceMs));
        await Eventually.IsTrue(() => ProcStat.Read(_process.Pid) is { IsStopped: true }, "the next stop");
        await _kernel.AskAsync(new RemoveProcessorLimit(_process.Pid), CancellationToken.None);
        Assert.That(_process.End(), Is.Zero);
    }

    [Test]
    public async Task A_reset_does_not_patch_a_process_that_was_never_skewed()
    {
        Assert.That(await AskAsync(new ResetClock(_process.Pid)), Is.EqualTo(ClockSkew.Unpatched));
        Assert.That(await AskAsync(new ReadSkew(_process.Pid)), Is.EqualTo(ClockSkew.Unpatched));
    }

    [Test]
    public async Task The_error_for_a_process_that_is_gone_names_its_pid()
    {
        _process.End();
        var refused = await Assert.ThrowsAsync<KernelException>(() => AskAsync(new SkewClock(_process.Pid, 1)));
        Assert.That(refused!.Message, Is.EqualTo($"process {_process.Pid} is gone"));
    }

    [Test]
    public async Task A_write_to_the_memory_of_an_exited_process_fails()
    {
        using var memory = new ProcessMemory(_process.Pid);
        var (address, _) = memory.FindVdso();
        _process.End();

        var failed = await Assert.ThrowsAsync<KernelException>(() => Task.Run(() => memory.Write(address, [0])).WaitAsync(Hang.Limit));

        Assert.That(failed!.Message, Does.StartWith("only 0 of 1 bytes"));
    }

    [Test]
    public async Task A_tracer_writes_a_read_only_page_and_leaves_the_process_as_it_was([Values] bool isPaused)
    {
        using var memory = new ProcessMemory(_process.Pid);
        var (address, bytes) = memory.FindVdso();
        using var stopped = isPaused ? await StoppedProcess.OfAsync(_process.Pid, default) : null;

        memory.WriteAsTracer(address + bytes - 2, [0xab, 0x07]);

        Assert.That(memory.Read(address + bytes - 2, 2), Is.EqualTo(new byte[] { 0xab, 0x07 }));
        Assert.That(ProcStat.Read(_process.Pid)!.State, isPaused ? Is.EqualTo('T') : Is.AnyOf('R', 'S', 'D'));
    }

    [Test]
    public void A_write_that_the_kernel_refuses_is_reported()
    {
        using var memory = new ProcessMemory(_process.Pid);

        Assert.That(() => memory.Write(0, [0]), Throws.TypeOf<KernelException>().With.Message.Contains("cannot be written"));
    }

    [Test]
    public async Task The_probe_finds_that_the_vdso_can_be_patched()
    {
        var ability = await ClockAbility.ProbeAsync(_kernel, ClockMethod.Auto, FaketimeLibrary.Installed, CancellationToken.None);
        Assert.That(ability.Works, Is.True, ability.Words);
        Assert.That(ability.Words, Does.Contain("vDSO"));
    }

    private Task<ClockSkew> AskAsync(KernelRequest<ClockSkew> request) => _kernel.AskAsync(request, CancellationToken.None);
}
