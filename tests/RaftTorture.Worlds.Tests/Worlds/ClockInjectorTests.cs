using System.Diagnostics;
using RaftTorture.Linux;
using RaftTorture.Linux.Cleanup;
using RaftTorture.Linux.Clocks;
using RaftTorture.Linux.Processes;
using RaftTorture.Running.Clusters;
using RaftTorture.Scenarios.Faults;
using RaftTorture.TestKit;
using RaftTorture.WorldKit;
using RaftTorture.Worlds.Faults;
using RaftTorture.Worlds.Faults.Clocks;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.Worlds.Tests.Worlds;

/// <summary>Injects each clock fault twice: once for real, when it must be confirmed, and once as a no-op, when it must not.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class ClockInjectorTests
{
    private static IEnumerable<TestCaseData> Faults =>
    [
        Case("an hour ahead", new Fault.BumpClock(["n1"], 3_600_000)),
        Case("half a minute back", new Fault.BumpClock(["n1"], -30_000)).Slow(),
        Case("fifty milliseconds", new Fault.BumpClock(["n1"], 50)).Slow(),
        Case("half as fast again", new Fault.DriftClock(["n1"], 500_000)),
        Case("a bad crystal", new Fault.DriftClock(["n1"], -20_000, IsMonotonicToo: true)).Slow(),
        Case("a strobe", new Fault.StrobeClock(["n1"], 200, 64)),
        Case("a fast strobe", new Fault.StrobeClock(["n1"], -500, 1)).Slow(),
    ];

    private static TestCaseData Case(string name, Fault fault) => new TestCaseData(fault).SetArgDisplayNames(name);

    [SetUp]
    public void Need() => Require.That(SkewBlob.WhyMissing is null, "Linux on x86-64");

    [TestCaseSource(nameof(Faults))]
    public async Task A_clock_fault_and_its_heal_are_confirmed_by_the_time_that_the_node_reports(Fault fault)
    {
        await using var node = await LoneNode.StartAsync();
        await using var kernel = new OwnKernel();
        await using var injector = Injector(kernel, node);
        var wrong = await ApplyAsync(injector, fault);
        var right = await ApplyAsync(injector, fault.Heal!);
        Assert.That((wrong.Confirmed, right.Confirmed), Is.EqualTo((true, true)), $"{wrong.Evidence} / {right.Evidence}");
    }

    [Test, Slow]
    public async Task A_clock_fault_that_meets_a_starting_node_is_confirmed_when_the_node_is_ready([Values] bool isHeal)
    {
        await using var node = await LoneNode.StartAsync();
        await using var kernel = new OwnKernel();
        var (process, fault) = (((INode)node).Process!, new Fault.BumpClock(["n1"], 3_600_000));
        await using var injector = new ClockInjector(
            new VdsoClockControl(kernel), [node], async (_, end) => process.HasServed ? await ReadAsync(node, end) : null, NoMonotonic);
        process.HasServed = true;
        await ApplyAsync(injector, isHeal ? fault : fault.Heal!);
        process.HasServed = false;
        await using var start = new Timer(_ => process.HasServed = true, null, TimeSpan.FromSeconds(5), Timeout.InfiniteTimeSpan);

        Assert.That((await ApplyAsync(injector, isHeal ? fault.Heal! : fault)).Confirmed, Is.True);
    }

    [TestCaseSource(nameof(Faults))]
    [Slow]
    public async Task A_clock_fault_that_has_no_effect_is_not_confirmed(Fault fault)
    {
        await using var node = await LoneNode.StartAsync();
        await using var kernel = new LazyKernel(typeof(SkewClock), typeof(StrobeClock));
        await using var injector = Injector(kernel, node);
        Assert.That((await ApplyAsync(injector, fault)).Confirmed, Is.False);
    }

    [TestCaseSource(nameof(Faults))]
    public async Task A_heal_that_does_nothing_is_not_confirmed(Fault fault)
    {
        await using var node = await LoneNode.StartAsync();
        await using var kernel = new LazyKernel(typeof(ResetClock));
        await using var injector = Injector(kernel, node);
        await ApplyAsync(injector, fault);
        Assert.That((await ApplyAsync(injector, fault.Heal!)).Confirmed, Is.False);
    }

    [Test, Slow]
    public async Task A_jump_that_is_too_small_to_measure_is_not_confirmed()
    {
        await using var node = await LoneNode.StartAsync();
        await using var kernel = new OwnKernel();
        await using var injector = Injector(kernel, node);
        var effect = await ApplyAsync(injector, new Fault.BumpClock(["n1"], 0));
        Assert.That(effect.Confirmed, Is.False);
        Assert.That(effect.Evidence, Does.Contain("cannot be distinguished from none"));
    }

    [Test]
    public async Task A_restarted_node_keeps_its_skewed_or_corrected_clock()
    {
        await using var node = await LoneNode.StartAsync();
        await using var kernel = new OwnKernel();
        await using var injector = Injector(kernel, node);
        await ApplyAsync(injector, new Fault.BumpClock(["n1"], 3_600_000));

        await RestartAsync(node, injector);

        Assert.That(await OffsetMsAsync(node), Is.EqualTo(3_600_000).Within(2_000));
        var right = await ApplyAsync(injector, new Fault.ResetClock(["n1"]));
        Assert.That(right.Confirmed, Is.True, right.Evidence);
        await RestartAsync(node, injector);
        Assert.That(await OffsetMsAsync(node), Is.Zero.Within(2_000));
    }

    [Test]
    public async Task A_clock_fault_on_a_dead_node_is_not_confirmed_but_applies_at_its_restart()
    {
        await using var node = await LoneNode.StartAsync();
        await using var kernel = new OwnKernel();
        await using var injector = Injector(kernel, node);
        await KillAsync(node);

        var effect = await ApplyAsync(injector, new Fault.BumpClock(["n1"], 3_600_000));

        Assert.That((effect.Confirmed, effect.Evidence), Is.EqualTo((false, "n1: it is down and will start with a wrong clock")));
        await RestartAsync(node, injector);
        Assert.That(await OffsetMsAsync(node), Is.EqualTo(3_600_000).Within(2_000));
    }

    [Test]
    public async Task A_clock_fault_and_its_heal_on_a_paused_node_are_not_confirmed()
    {
        await using var node = await LoneNode.StartAsync();
        await using var kernel = new OwnKernel();
        await using var injector = Injector(kernel, node);
        await node.SendAsync(Signal.Stop, CancellationToken.None);
        node.Process!.IsPaused = true;

        var wrong = await ApplyAsync(injector, new Fault.BumpClock(["n1"], 3_600_000));
        var right = await ApplyAsync(injector, new Fault.ResetClock(["n1"]));

        Assert.That((wrong.Confirmed, right.Confirmed), Is.EqualTo((false, false)));
        Assert.That(wrong.Evidence + right.Evidence, Does.Contain("is paused and does not report its clock").And.Contain("paused and does not report it"));
    }

    [Test]
    public async Task A_node_with_a_constant_clock_offset_is_compared_with_its_own_baseline()
    {
        await using var node = await LoneNode.StartAsync();
        await using var kernel = new OwnKernel();
        await using var injector = new ClockInjector(new VdsoClockControl(kernel), [node], async (_, cancellation) => await ReadAsync(node, cancellation) - TimeSpan.FromHours(2), NoMonotonic);
        var wrong = await ApplyAsync(injector, new Fault.BumpClock(["n1"], 60_000));
        var right = await ApplyAsync(injector, new Fault.ResetClock(["n1"]));
        Assert.That((wrong.Confirmed, right.Confirmed), Is.EqualTo((true, true)), $"{wrong.Evidence} / {right.Evidence}");
    }

    [Test]
    public async Task A_clock_with_whole_seconds_suffices_to_confirm_a_jump_of_a_minute()
    {
        await using var node = await LoneNode.StartAsync();
        await using var kernel = new OwnKernel();
        await using var injector = new ClockInjector(new VdsoClockControl(kernel), [node], async (_, cancellation) => WholeSeconds(await ReadAsync(node, cancellation)), NoMonotonic);
        var wrong = await ApplyAsync(injector, new Fault.BumpClock(["n1"], -60_000));
        var right = await ApplyAsync(injector, new Fault.ResetClock(["n1"]));
        Assert.That((wrong.Confirmed, right.Confirmed), Is.EqualTo((true, true)), $"{wrong.Evidence} / {right.Evidence}");
    }

    [Test, Slow]
    public async Task A_clock_fault_is_not_confirmed_if_the_node_does_not_report_its_clock()
    {
        await using var node = await LoneNode.StartAsync();
        await using var kernel = new OwnKernel();
        await using var injector = new ClockInjector(new VdsoClockControl(kernel), [node], static (_, _) => Task.FromResult<DateTimeOffset?>(null), NoMonotonic);
        var effect = await ApplyAsync(injector, new Fault.BumpClock(["n1"], 60_000));
        Assert.That((effect.Confirmed, effect.Evidence), Is.EqualTo((false, "n1: it does not report its clock")));
    }

    [Test]
    public async Task A_monotonic_drift_is_not_confirmed_if_only_the_wall_clock_drifts()
    {
        await using var node = await LoneNode.StartAsync();
        await using var kernel = new OwnKernel();
        var start = Stopwatch.GetTimestamp();
        await using var injector = new ClockInjector(
            new VdsoClockControl(kernel), [node], (_, cancellation) => ReadAsync(node, cancellation), (_, _) => Task.FromResult<TimeSpan?>(Stopwatch.GetElapsedTime(start)));
        var effect = await ApplyAsync(injector, new Fault.DriftClock(["n1"], 500_000, IsMonotonicToo: true));
        Assert.That(effect.Confirmed, Is.False, effect.Evidence);
    }

    [Test]
    public async Task A_monotonic_clock_that_the_node_does_not_report_is_not_changed()
    {
        await using var node = await LoneNode.StartAsync();
        await using var kernel = new OwnKernel();
        await using var injector = new ClockInjector(new VdsoClockControl(kernel), [node], (_, cancellation) => ReadAsync(node, cancellation), NoMonotonic);
        var effect = await ApplyAsync(injector, new Fault.DriftClock(["n1"], 500_000, IsMonotonicToo: true));
        Assert.That(effect.Confirmed, Is.True, effect.Evidence);
        Assert.That(effect.Evidence, Does.EndWith("its monotonic clock is unaffected: the node does not report it"));
        var (start, first) = (Stopwatch.GetTimestamp(), await MonotonicAsync(node, default));
        await Task.Delay(300);
        Assert.That(await MonotonicAsync(node, default) - first, Is.LessThanOrEqualTo(Stopwatch.GetElapsedTime(start) + TimeSpan.FromMilliseconds(2)));
    }

    private static ClockInjector Injector(IKernel kernel, LoneNode node) =>
        new(new VdsoClockControl(kernel), [node], (_, cancellation) => ReadAsync(node, cancellation), (_, cancellation) => MonotonicAsync(node, cancellation));

    private static Task<TimeSpan?> NoMonotonic(INode node, CancellationToken cancellation) => Task.FromResult<TimeSpan?>(null);

    private static async Task<TimeSpan?> MonotonicAsync(LoneNode node, CancellationToken cancellation) =>
        await node.Api.StatusAsync(cancellation) is { } status ? TimeSpan.FromMilliseconds(status.MonotonicMs) : null;

    private static async Task<FaultEffect> ApplyAsync(ClockInjector injector, Fault fault)
    {
        var effect = await injector.ApplyAsync(fault, CancellationToken.None);
        TestContext.Out.WriteLine($"{fault.F} {fault.Description}: {effect.Confirmed}, {effect.Evidence}");
        return effect;
    }

    private static async Task KillAsync(LoneNode node)
    {
        await node.SendAsync(Signal.Kill, CancellationToken.None);
        await node.Process!.Ended;
    }

    private static async Task RestartAsync(LoneNode node, ClockInjector follower)
    {
        if (node.Process is { IsAlive: true })
            await KillAsync(node);
        await node.LaunchAsync(node, StartHow.Again, CancellationToken.None);
        await follower.LaunchedAsync(node, CancellationToken.None);
        await node.BecomeReadyAsync(node, CancellationToken.None);
    }

    private static async Task<double> OffsetMsAsync(LoneNode node) => ((await ReadAsync(node, CancellationToken.None))!.Value - DateTimeOffset.UtcNow).TotalMilliseconds;

    private static async Task<DateTimeOffset?> ReadAsync(LoneNode node, CancellationToken cancellation) =>
        await node.Api.StatusAsync(cancellation) is { } status ? DateTimeOffset.FromUnixTimeMilliseconds(status.ClockMs) : null;

    private static DateTimeOffset? WholeSeconds(DateTimeOffset? clock) => clock is { } known ? DateTimeOffset.FromUnixTimeSeconds(known.ToUnixTimeSeconds()) : null;
}
