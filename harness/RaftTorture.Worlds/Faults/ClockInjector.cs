using RaftTorture.Worlds.Faults.Clocks;

namespace RaftTorture.Worlds.Faults;

/// <summary>Skews and resets the clocks of nodes. The fault is confirmed by the time that each node reports.</summary>
/// <remarks>
/// A node that is down gets the wrong clock when it starts. A paused node has a clock but cannot report it. In both cases nothing can be observed, and a fault
/// that was observed on no node is not confirmed.
/// </remarks>
/// <param name="readClockAsync">Reads the wall clock of a node. Null if it does not answer in time.</param>
/// <param name="readMonotonicAsync">Reads the monotonic clock of a node. Null if the node does not report it.</param>
internal sealed class ClockInjector(
    IClockControl control,
    IEnumerable<INode> nodes,
    Func<INode, CancellationToken, Task<DateTimeOffset?>> readClockAsync,
    Func<INode, CancellationToken, Task<TimeSpan?>> readMonotonicAsync)
    : IInjector, IFaultReapplier, IAsyncDisposable
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(20);

    private readonly Dictionary<string, INode> _nodes = nodes.ToDictionary(node => node.Id);
    private readonly ConcurrentDictionary<string, ClockFault> _inForce = [];

    /// <summary>The last measured offset of each node. That of a node that was never measured counts as zero.</summary>
    private readonly ConcurrentDictionary<string, ClockRange> _baselines = [];
    private readonly ClockKeeper _keeper = new(control);

    public static ClockInjector Create(InjectorContext context)
    {
        IClockControl control = context.Nodes.Keys.All(node => context.World.FaketimeOf(node) is not null)
            ? new FaketimeClockControl(context.Kernel, node => context.World.FaketimeOf(node)!)
            : new VdsoClockControl(context.Kernel);
        return new ClockInjector(
            control,
            context.Nodes.Values,
            (node, cancellation) => context.System.ReadClockAsync(node.Endpoint, cancellation),
            (node, cancellation) => context.System.ReadMonotonicAsync(node.Endpoint, cancellation));
    }

    /// <inheritdoc/>
    /// <exception cref="ArgumentException">The fault names an unknown node.</exception>
    public Task<FaultEffect> ApplyAsync(Fault fault, CancellationToken cancellation) => fault switch
    {
        Fault.BumpClock bump => OnEachAsync(bump.Nodes, node => SkewAsync(node, fault, cancellation)),
        Fault.StrobeClock strobe => OnEachAsync(strobe.Nodes, node => SkewAsync(node, fault, cancellation)),
        Fault.DriftClock drift => OnEachAsync(drift.Nodes, node => SkewAsync(node, fault, cancellation)),
        Fault.ResetClock reset => OnEachAsync(reset.Nodes, node => ResetAsync(node, cancellation)),
        _ => throw new UnreachableException($"{fault}"),
    };

    /// <inheritdoc/>
    /// <exception cref="KernelException">The wrong clock cannot be restored.</exception>
    public Task LaunchedAsync(INode node, CancellationToken cancellation) =>
        _inForce.TryGetValue(node.Id, out var wrong) && node.Process is { } process ? _keeper.KeepAsync(node.Id, process, wrong, cancellation) : Task.CompletedTask;

    public ValueTask DisposeAsync() => _keeper.DisposeAsync();

    /// <summary>Combines the results of the nodes. A result of null, when nothing could be observed, neither confirms nor refutes.</summary>
    private async Task<FaultEffect> OnEachAsync(IReadOnlyList<string> ids, Func<INode, Task<(bool? IsSo, string Words)>> apply)
    {
        var affected = _nodes.Named(ids);
        var seen = await Task.WhenAll(affected.Select(apply));
        return new FaultEffect(
            seen.Any(each => each.IsSo is true) && seen.All(each => each.IsSo is not false),
            control.ReceiptPrefix + string.Join("; ", affected.Zip(seen, (node, each) => $"{node.Id}: {each.Words}")));
    }

    private async Task<(bool? IsSo, string Words)> SkewAsync(INode node, Fault asked, CancellationToken cancellation)
    {
        var baseline = await BaselineAsync(node, cancellation);
        var fault = await SupportedAsync(node, asked, cancellation);
        await _keeper.StopAsync(node.Id);
        var wrong = _inForce[node.Id] = new ClockFault(fault, ClockProbe.NowMs);
        if (node.Process is not { IsAlive: true } process)
            return (null, "it is down and will start with a wrong clock");
        if (await TryAsync(process, () => control.SkewAsync(node.Id, process, wrong, cancellation), cancellation) is { } refusal)
            return (process.IsAlive ? false : null, refusal);
        if (process.IsPaused)
            return (null, "it is paused and does not report its clock");
        var effect = await OnceServingAsync(
            process, () => new ClockCheck(ProbeOf(node), baseline).CheckAsync(wrong, cancellation), cancellation);
        if (fault is Fault.DriftClock { IsMonotonicToo: true } drift)
            effect = CombinedFaultEffect.Join(effect, await CheckMonotonicAsync(node, drift.Ppm, drift.Ppm, cancellation));
        var why = effect.Confirmed ? null : await control.WhyNoEffectAsync(node.Id, process, cancellation);
        return (effect.Confirmed, effect.Evidence + (why is null ? "" : $"; {why}") + (fault == asked ? "" : $"; its monotonic clock is unaffected: {control.WhyNotMonotonic ?? "the node does not report it"}"));
    }

    /// <summary>
    /// Removes the monotonic drift from a fault if that clock cannot be changed or the node does not report it, because such a drift could
    /// never be confirmed.
    /// </summary>
    private async Task<Fault> SupportedAsync(INode node, Fault fault, CancellationToken cancellation) =>
        fault is Fault.DriftClock { IsMonotonicToo: true } drift
        && (control.WhyNotMonotonic is not null || (node.IsRunning && await ClockCheck.MeasureAsync(MonotonicProbeOf(node), cancellation) is null))
            ? drift with { IsMonotonicToo = false }
            : fault;

    private Task<FaultEffect> CheckMonotonicAsync(INode node, int ppm, int scalePpm, CancellationToken cancellation) =>
        new ClockCheck(MonotonicProbeOf(node), default).CheckRateAsync("monotonic clock", ppm, scalePpm, cancellation);

    private async Task<(bool? IsSo, string Words)> ResetAsync(INode node, CancellationToken cancellation)
    {
        var lost = await _keeper.StopAsync(node.Id);
        _inForce.TryRemove(node.Id, out var wrong);
        if (node.Process is not { IsAlive: true } process)
            return (true, "it is down and will start with a correct clock");
        if (await TryAsync(process, () => control.ResetAsync(node.Id, process, cancellation), cancellation) is { } refusal)
            return (!process.IsAlive, refusal);
        if (lost is not null)
            return (false, $"its clock did not stay wrong during its start: {lost}");
        if (process.IsPaused)
            return (false, "its clock was corrected, but it is paused and does not report it");
        var check = new ClockCheck(ProbeOf(node), _baselines.GetValueOrDefault(node.Id));
        var effect = await OnceServingAsync(process, () => check.CheckCorrectedAsync(wrong, cancellation), cancellation);
        if (wrong?.Fault is Fault.DriftClock { IsMonotonicToo: true } drift)
            effect = CombinedFaultEffect.Join(effect, await CheckMonotonicAsync(node, 0, drift.Ppm, cancellation));
        return (effect.Confirmed, effect.Evidence);
    }

    /// <summary>Checks a node's clock. A node that is starting cannot report it, so the check is repeated once the node is ready.</summary>
    private static async Task<FaultEffect> OnceServingAsync(
        INodeProcess process, Func<Task<FaultEffect>> check, CancellationToken cancellation)
    {
        var wasStarting = !process.HasServed;
        var effect = await check();
        if (effect.Confirmed || !wasStarting)
            return effect;
        await Waits.UntilAsync(() => !process.IsStarting, StartTimeout, TimeSpan.FromSeconds(0.1), cancellation);
        return process.HasServed ? await check() : effect;
    }

    /// <summary>Runs a request to the kernel. Returns the reason if it fails, or null.</summary>
    private static async Task<string?> TryAsync(INodeProcess process, Func<Task> ask, CancellationToken cancellation)
    {
        try
        {
            await ask();
            return null;
        }
        catch (KernelException refused)
        {
            await process.IsOverWithinAsync(TimeSpan.FromSeconds(1), cancellation);
            return refused.Message;
        }
    }

    /// <summary>Returns the offset of the node's clock without a fault. It is measured again before each fault, if possible.</summary>
    private async Task<ClockRange> BaselineAsync(INode node, CancellationToken cancellation)
    {
        if (!_inForce.ContainsKey(node.Id) && node.IsRunning && await ClockCheck.MeasureAsync(ProbeOf(node), cancellation) is { } seen)
            _baselines[node.Id] = seen;
        return _baselines.GetValueOrDefault(node.Id);
    }

    private ClockProbe ProbeOf(INode node) => new(cancellation => readClockAsync(node, cancellation));

    /// <summary>Creates a probe for the monotonic clock. That clock's origin is arbitrary, so only its rate is meaningful.</summary>
    private ClockProbe MonotonicProbeOf(INode node) => new(async cancellation => DateTimeOffset.UnixEpoch + await readMonotonicAsync(node, cancellation));
}
