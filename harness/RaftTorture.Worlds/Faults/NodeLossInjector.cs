using RaftTorture.Linux.Disks;
using RaftTorture.Running.Clusters;
using RaftTorture.Scenarios.Faults;

namespace RaftTorture.Worlds.Faults;

/// <summary>Kills a node and takes away its disk or its address, as when a pod is scheduled onto another machine.</summary>
internal sealed class NodeLossInjector(IWorld world)
{
    private readonly HashSet<string> _hadData = [];

    public async Task<FaultEffect> ApplyAsync(Fault.NodeLoss fault, IWorldNode node, CancellationToken cancellation)
    {
        var killed = await KillInjector.KillAsync([node], cancellation);
        if (!killed.Confirmed)
            return killed;
        var lost = await (fault is Fault.Wipe ? WipeAsync(node, cancellation) : world.ChangeAddressAsync(node.Endpoint, cancellation));
        return lost with { Evidence = $"{killed.Evidence}; {lost.Evidence}" };
    }

    /// <summary>
    /// Erases the disk. Confirmed if it had data and is now empty. It may be empty already if the node has refused to start since an
    /// earlier wipe.
    /// </summary>
    private async Task<FaultEffect> WipeAsync(IWorldNode node, CancellationToken cancellation)
    {
        var disk = world.DiskOf(node.Endpoint);
        var before = await disk.CountFilesAsync(world.Kernel.For(node.Id), cancellation);
        if (before.Bytes == 0 && !_hadData.Contains(node.Id))
            return new(false, "its disk has no data: make the node store its data in {data}, or set 'data' for an image");
        _hadData.Add(node.Id);
        await disk.WipeAsync(cancellation);
        var after = await disk.CountFilesAsync(world.Kernel.For(node.Id), cancellation);
        return new(after.Files == 0, $"its disk had {before.Bytes} bytes in {before.Files} files, and now has {after.Files} files");
    }
}
