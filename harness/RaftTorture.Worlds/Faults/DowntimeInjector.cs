namespace RaftTorture.Worlds.Faults;

/// <summary>Takes nodes down by a kill, a shutdown or the loss of their machine, and starts them again.</summary>
internal sealed class DowntimeInjector(InjectorContext context) : IInjector
{
    private readonly HashSet<string> _hadData = [];

    public Task<FaultEffect> ApplyAsync(Fault fault, CancellationToken cancellation) => fault switch
    {
        Fault.Kill kill => KillInjector.KillAsync(context.Nodes.Named(kill.Nodes), cancellation),
        Fault.Shutdown stop =>
            context.Shutdowns.StopAsync(context.Nodes.Named(stop.Nodes), context.Nodes.Named(stop.Stalled), cancellation),
        Fault.NodeLoss loss => LoseAsync(loss, context.Nodes.Named(loss.Node)[0], cancellation),
        Fault.Start start => new KillInjector(context.Starter).StartAsync(context.Nodes.Named(start.Nodes), cancellation),
        _ => throw new UnreachableException($"{fault}"),
    };

    /// <summary>Kills a node and takes away its disk or its address, as when a pod is scheduled onto another machine.</summary>
    private async Task<FaultEffect> LoseAsync(Fault.NodeLoss fault, INode node, CancellationToken cancellation)
    {
        var killed = await KillInjector.KillAsync([node], cancellation);
        if (!killed.Confirmed)
            return killed;
        var lost = fault is Fault.Wipe
            ? await WipeAsync(node, cancellation)
            : await context.World.ChangeAddressAsync(node.Endpoint, cancellation);
        return lost with { Evidence = $"{killed.Evidence}; {lost.Evidence}" };
    }

    /// <summary>
    /// Erases the disk. Confirmed if it had data and is now empty. It may be empty already if the node has refused to start since an
    /// earlier wipe.
    /// </summary>
    private async Task<FaultEffect> WipeAsync(INode node, CancellationToken cancellation)
    {
        var disk = context.World.DiskOf(node.Endpoint);
        var before = await disk.CountFilesAsync(context.Kernel.For(node.Id), cancellation);
        if (before.Bytes == 0 && !_hadData.Contains(node.Id))
            return new(false, "its disk has no data: make the node store its data in {data}, or set 'data' for an image");
        _hadData.Add(node.Id);
        await disk.WipeAsync(cancellation);
        var after = await disk.CountFilesAsync(context.Kernel.For(node.Id), cancellation);
        return new(after.Files == 0, $"its disk had {before.Bytes} bytes in {before.Files} files, and now has {after.Files} files");
    }
}
