using RaftTorture.Linux.Points;
using RaftTorture.Scenarios.Faults.Points;

namespace RaftTorture.Worlds.Faults;

/// <summary>
/// Injects faults at exact system calls, called points. The kernel holds the call until the harness has decided what to do. The fault is
/// confirmed by the thread's state in <c>/proc</c>, and a kill or power cut also by its usual checks.
/// </summary>
internal sealed class SystemCallPointInjector(InjectorContext context) : IInjector
{
    /// <summary>The longest wait for a point. Other faults wait meanwhile.</summary>
    private const int PointTimeoutMs = 10_000;

    /// <summary>How long nodes get to acknowledge writes whose fsync was lost, before the power is cut.</summary>
    private static readonly TimeSpan LossTime = TimeSpan.FromMilliseconds(300);

    /// <summary>How long recovered nodes run before they all crash again. It is enough to elect a leader and accept requests.</summary>
    private static readonly TimeSpan WorkTime = TimeSpan.FromSeconds(1);

    private readonly PowerInjector _power = new(context.Kernel, context.Nodes, context.World.DiskOf, context.Starter);
    private readonly KillInjector _starts = new((node, cancellation) => StartAsync(context.Starter, node, cancellation));
    private readonly ClusterActivityDriver _steps = new(context);

    /// <summary>The fault that calls for a second crash of all nodes after recovery; null if there is none.</summary>
    private PointFault? _later;

    /// <summary>The nodes that were crashed a second time. All of them must start again.</summary>
    private INode[] _crashedLater = [];

    /// <summary>The result of a fault during the first start. It is kept for the nemesis, which begins later.</summary>
    private FaultEffect? _atStart;

    public static async Task<Ability> ProbeAsync(IKernel kernel, CancellationToken cancellation)
    {
        if (WatchedProgram.WhyMissing is { } why)
            return Ability.Missing(why, WorldCatalog.AdviceToOmit("point"));
        await kernel.AskAsync(new ProbePoints(), cancellation);
        return new Ability(true, "system calls held by seccomp");
    }

    public Task<FaultEffect> ApplyAsync(Fault fault, CancellationToken cancellation) => fault switch
    {
        Fault.StrikePoint { Strike.Step: ClusterActivity.Start } => Task.FromResult(_atStart ?? new FaultEffect(false, "the nodes had started already")),
        Fault.StrikePoint strike => StrikeAsync(strike, cancellation),
        Fault.LeavePoint leave => LeaveAsync(context.Nodes.Named(leave.Nodes), cancellation),
        _ => throw new UnreachableException($"{fault}"),
    };

    /// <summary>Injects the fault while nodes start for the first time, and restarts those that died.</summary>
    /// <exception cref="ClusterException">A node fails to restart.</exception>
    public async Task StrikeStartAsync(Fault.StrikePoint fault, Func<Task> startAsync, CancellationToken cancellation)
    {
        _steps.StartAsync = startAsync;
        _atStart = await StrikeAsync(fault, cancellation);
        foreach (var node in context.Nodes.Values)
        {
            if (node.Process is { IsAlive: true })
                await context.Starter.BecomeReadyAsync(node, cancellation);
            else
                await StartAsync(context.Starter, node, cancellation);
        }

        ExpectEnd([.. context.Nodes.Values], isExpected: false);
    }

    private async Task<FaultEffect> StrikeAsync(Fault.StrikePoint fault, CancellationToken cancellation)
    {
        var nodes = context.Nodes.Named(fault.Nodes);
        var (effect, step) = (fault.Strike.Effect, fault.Strike.Step);
        var counted = await _steps.PrepareAsync(step, nodes, cancellation);
        if (fault.Strike.IsLossOfFlushes && fault.HitsAll && step == ClusterActivity.Load)
            counted = await _steps.WithoutLeaderAsync(counted, cancellation);
        if (effect == PointFaultKind.None)
            return await _steps.CauseAsync(step, counted, cancellation);
        if (effect is PointFaultKind.Eio or PointFaultKind.Enospc or PointFaultKind.Shorten or PointFaultKind.Lose)
            ExpectEnd(nodes, isExpected: true); // A node may exit at once when its disk fails.
        var armed = await context.Kernel.AskAsync(
            new ArmPoint(DirectoriesOf(counted), fault.Strike, fault.HitsAll ? DirectoriesOf(fault.Strike.IsLossOfFlushes ? counted : nodes) : [], fault.Seed), cancellation);
        using var struck = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var cause = _steps.CauseAsync(step, counted, struck.Token);
        var reached = await context.Kernel.AskAsync(new AwaitPoint(armed, PointTimeoutMs), cancellation);
        var result = reached.Directory is null
            ? new FaultEffect(false, reached.Words)
            : await EndAsync(fault, nodes, nodes.Single(node => node.Endpoint.DataDirectory == reached.Directory), reached, cancellation);
        await struck.CancelAsync();
        await ((Task)cause).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return result;
    }

    /// <summary>
    /// Completes a fault whose point was reached: for a kill or a power cut, it crashes the nodes that were stopped there.
    /// </summary>
    private async Task<FaultEffect> EndAsync(
        Fault.StrikePoint fault, INode[] nodes, INode first, PointReached reached, CancellationToken cancellation)
    {
        var struck = fault.HitsAll ? nodes : [first];
        (_later, _crashedLater) = (fault.Strike.HitsAllLater ? fault.Strike : null, []);
        await ClusterActivityDriver.AwaitLaunchAsync(struck, cancellation);
        var effect = fault.Strike.Effect switch
        {
            PointFaultKind.Kill => await KillInjector.KillAsync(struck, cancellation),
            PointFaultKind.Power or PointFaultKind.Lose => await CutPowerAsync(struck, fault.Strike, cancellation),
            _ => new FaultEffect(true, $"{first.Id} {(first.Process is { IsAlive: true } ? "is still running" : "exited")}"),
        };
        var seen = reached.IsSeen ? "seen in /proc" : "not seen in /proc";
        return effect with { Confirmed = effect.Confirmed && reached.IsSeen, Evidence = $"{first.Id}: {reached.Words}, {seen}; {effect.Evidence}" };
    }

    /// <summary>
    /// Cuts the power. After a call that changes a file name, the name is durable and the content is lost, because a file system may write
    /// the two in any order.
    /// </summary>
    private async Task<FaultEffect> CutPowerAsync(INode[] nodes, PointFault strike, CancellationToken cancellation)
    {
        if (strike.IsLossOfFlushes)
            await Task.Delay(LossTime, cancellation);
        var tail = strike.IsAfter ? PowerTail.Metadata : PowerTail.Lost;
        return await _power.ApplyAsync(new Fault.CutPower([.. nodes.Select(node => node.Id)], tail), cancellation);
    }

    private async Task<FaultEffect> LeaveAsync(INode[] nodes, CancellationToken cancellation)
    {
        foreach (var node in nodes)
        {
            if (await node.IsStoppedAsync(cancellation) is true)
                await node.TryKillAsync(cancellation); // It was stopped at a point, but could not be killed there.
        }

        var stopped = _steps.TakeStopped(nodes.Union(_crashedLater));
        if (_steps.TakeSurvivor() is { } survivor && stopped.Contains(survivor))
        {
            await _starts.StartAsync(stopped.Where(node => node != survivor), cancellation);
            await _steps.ElectAsync(cancellation);
        }

        var effect = await _starts.StartAsync(stopped, cancellation);
        if (await _steps.RestoreMembersAsync(cancellation) is { } members)
            effect = CombinedFaultEffect.Join(effect, members);
        ExpectEnd(nodes, isExpected: false);
        if (_later is not { } strike || !effect.Confirmed)
            return effect;
        return CombinedFaultEffect.Join(effect, await CrashAllAsync(strike, cancellation));
    }

    /// <summary>Crashes and restarts all nodes once more, after they have run for a moment with the state that they recovered.</summary>
    private async Task<FaultEffect> CrashAllAsync(PointFault strike, CancellationToken cancellation)
    {
        await Task.Delay(WorkTime, cancellation);
        _later = null;
        _crashedLater = [.. context.Nodes.Values.Where(node => node.Process is { IsAlive: true })];
        var crash = strike.NeedsDisks
            ? await _power.ApplyAsync(new Fault.CutPower([.. _crashedLater.Select(node => node.Id)], PowerTail.Lost), cancellation)
            : await KillInjector.KillAsync(_crashedLater, cancellation);
        return CombinedFaultEffect.Join(crash, await _starts.StartAsync(_crashedLater, cancellation));
    }

    /// <summary>
    /// Restarts a node, which must succeed after any crash. An exit before it is ready is a finding, like an exit while it accepts
    /// requests.
    /// </summary>
    private static async Task<TimeSpan> StartAsync(IStarter starter, INode node, CancellationToken cancellation)
    {
        await starter.LaunchAsync(node, StartHow.Again, cancellation);
        return await starter.RecoverAsync(node, cancellation);
    }

    private static void ExpectEnd(INode[] nodes, bool isExpected)
    {
        foreach (var process in nodes.Select(node => node.Process).OfType<INodeProcess>().Where(process => process.IsAlive))
            process.IsEndExpected = isExpected;
    }

    private static ImmutableArray<string> DirectoriesOf(IEnumerable<INode> nodes) => [.. nodes.Select(node => node.Endpoint.DataDirectory)];
}
