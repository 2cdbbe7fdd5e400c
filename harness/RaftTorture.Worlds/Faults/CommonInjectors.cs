using System.Diagnostics;
using RaftTorture.Running.Clusters;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Worlds.Faults.Clocks;

namespace RaftTorture.Worlds.Faults;

/// <summary>Fault families that work the same in every world, adapted to <see cref="IInjector"/>.</summary>
internal static class CommonInjectors
{
    public static IInjector Clock(InjectorContext context) => new ClockInjector(
        ClockControlFor(context),
        context.Nodes.Values,
        (node, cancellation) => context.System.ReadClockAsync(((IWorldNode)node).Endpoint, cancellation),
        (node, cancellation) => context.System.ReadMonotonicAsync(((IWorldNode)node).Endpoint, cancellation));

    public static IInjector Pause(InjectorContext context) => new Family((fault, cancellation) => fault switch
    {
        Fault.Pause pause => PauseInjector.PauseAsync(context.Named(pause.Nodes), cancellation),
        Fault.Resume resume => PauseInjector.ResumeAsync(context.Named(resume.Nodes), cancellation),
        _ => throw new UnreachableException($"{fault}"),
    });

    public static IInjector Kill(InjectorContext context)
    {
        var (kills, losses) = (new KillInjector(context.Starter), new NodeLossInjector(context.World));
        return new Family((fault, cancellation) => fault switch
        {
            Fault.Kill kill => KillInjector.KillAsync(context.Named(kill.Nodes), cancellation),
            Fault.Shutdown shutdown =>
                context.Shutdowns.StopAsync([.. context.Named(shutdown.Nodes)], [.. context.Named(shutdown.Stalled)], cancellation),
            Fault.NodeLoss loss => losses.ApplyAsync(loss, context.Named(loss.Node), cancellation),
            Fault.Start start => kills.StartAsync(context.Named(start.Nodes), cancellation),
            _ => throw new UnreachableException($"{fault}"),
        });
    }

    public static IInjector Transfer(InjectorContext context)
    {
        var transfers = new TransferInjector(context.AnyNodes, context.MaxEffectDelay);
        return new Family((fault, cancellation) => transfers.TransferAsync((Fault.Transfer)fault, cancellation));
    }

    public static IInjector Snapshot(InjectorContext context) =>
        new Family((fault, cancellation) => context.Snapshots.TakeAsync(context.Named(((Fault.TakeSnapshot)fault).Nodes), cancellation));

    public static IInjector Membership(InjectorContext context) => new WorldMembershipInjector(context.Membership, context.Replacement, context.Nodes);

    private static IClockControl ClockControlFor(InjectorContext context) =>
        context.Nodes.Keys.All(node => context.World.FaketimeOf(node) is not null)
            ? new FaketimeClockControl(context.Kernel, node => context.World.FaketimeOf(node)!)
            : new VdsoClockControl(context.Kernel);

    private sealed class Family(Func<Fault, CancellationToken, Task<FaultEffect>> apply) : IInjector
    {
        public Task<FaultEffect> ApplyAsync(Fault fault, CancellationToken cancellation) => apply(fault, cancellation);
    }
}
