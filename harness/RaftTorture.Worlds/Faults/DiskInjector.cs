using System.Diagnostics;
using RaftTorture.Linux;
using RaftTorture.Linux.Disks;
using RaftTorture.Running.Clusters;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Systems;

namespace RaftTorture.Worlds.Faults;

/// <summary>
/// Makes the disks of running nodes full, slow, hung or failing. The harness confirms the fault by writing to the same disk.
/// </summary>
/// <param name="starter">Restarts nodes that exited because of the fault.</param>
internal sealed class DiskInjector(
    IKernel kernel, IReadOnlyDictionary<string, IWorldNode> nodes, Func<NodeEndpoint, INodeDisk> diskOf, IStarter starter) : IInjector
{
    private readonly DiskRepair _repair = new(kernel, diskOf, starter);

    public Task<FaultEffect> ApplyAsync(Fault fault, CancellationToken cancellation) => fault switch
    {
        Fault.BreakDisk broken => CombinedFaultEffect.OfAllAsync(Named(broken.Nodes), node => BreakAsync(node, broken, cancellation)),
        Fault.MendDisk mend => CombinedFaultEffect.OfAllAsync(Named(mend.Nodes), node => _repair.MendAsync(node, cancellation)),
        _ => throw new UnreachableException($"{fault}"),
    };

    private IWorldNode[] Named(IEnumerable<string> names) => [.. names.Select(name => nodes[name])];

    private async Task<FaultEffect> BreakAsync(IWorldNode node, Fault.BreakDisk broken, CancellationToken cancellation)
    {
        if (!diskOf(node.Endpoint).IsOwnFilesystem)
            return new FaultEffect(false, $"{node.Id}: its data have no file system of their own that could be broken");
        if (node.Process is not { IsAlive: true } process)
            return new FaultEffect(false, $"{node.Id} is down, so its disk is not in use");
        var breaker = new DiskBreaker(kernel.For(node.Id), diskOf);
        return await CombinedFaultEffect.TryAsync(node, () => breaker.BreakAsync(node, process, broken, cancellation));
    }
}
