using RaftTorture.Linux.Disks;

namespace RaftTorture.Worlds.Faults;

/// <summary>
/// Makes the disks of running nodes full, slow, hung or failing. The harness confirms the fault by writing to the same disk.
/// </summary>
/// <param name="starter">Restarts nodes that exited because of the fault.</param>
internal sealed class DiskInjector(
    IKernel kernel, IReadOnlyDictionary<string, INode> nodes, Func<NodeEndpoint, INodeDisk> diskOf, IStarter starter) : IInjector
{
    private const int ProbeTimeoutMs = 2000;

    /// <summary>How many fast writes in a row show that a disk is no longer slow.</summary>
    private const int ConfirmProbes = 3;

    /// <summary>The limit for a fast write. It is longer than a working disk takes on a busy machine.</summary>
    private const double MaxWriteMs = 1000;

    public Task<FaultEffect> ApplyAsync(Fault fault, CancellationToken cancellation) => fault switch
    {
        Fault.BreakDisk broken => CombinedFaultEffect.OfAllAsync(nodes.Named(broken.Nodes), node => BreakAsync(node, broken, cancellation)),
        Fault.MendDisk mend => CombinedFaultEffect.OfAllAsync(nodes.Named(mend.Nodes), node => MendAsync(node, cancellation)),
        _ => throw new UnreachableException($"{fault}"),
    };

    private async Task<FaultEffect> BreakAsync(INode node, Fault.BreakDisk broken, CancellationToken cancellation)
    {
        if (!diskOf(node.Endpoint).IsOwnFilesystem)
            return new FaultEffect(false, $"{node.Id}: its data have no file system of their own that could be broken");
        if (node.Process is not { IsAlive: true } process)
            return new FaultEffect(false, $"{node.Id} is down, so its disk is not in use");
        var breaker = new DiskBreaker(kernel.For(node.Id), diskOf);
        return await CombinedFaultEffect.TryAsync(node, () => breaker.BreakAsync(node, process, broken, cancellation));
    }

    /// <summary>Repairs the disk of a node after any disk fault, and restarts the node if it has exited.</summary>
    private Task<FaultEffect> MendAsync(INode node, CancellationToken cancellation) => CombinedFaultEffect.TryAsync(node, async () =>
    {
        if (!await TryRepairInPlaceAsync(node, cancellation))
        {
            // A failed file system only works again after a new mount.
            await node.KillAsync(cancellation);
            await diskOf(node.Endpoint).ReleaseAsync(cancellation);
        }

        return await KillInjector.CatchFailedStartAsync(
            node, async () => await ConfirmAsync(node, await RestartIfEndedAsync(node, cancellation), cancellation));
    });

    /// <summary>
    /// Heals the disk while the node runs. Returns false for a failed file system, which needs a remount. It thaws the file system first,
    /// because blocked processes cannot be killed.
    /// </summary>
    private async Task<bool> TryRepairInPlaceAsync(INode node, CancellationToken cancellation)
    {
        var path = await diskOf(node.Endpoint).OpenAsync(cancellation);
        try
        {
            await kernel.For(node.Id).AskAsync(new ThawFilesystem(path), cancellation);
            await kernel.For(node.Id).AskAsync(new RestoreDiskSpeed(path), cancellation);
            if ((await kernel.For(node.Id).AskAsync(new ProbeDisk(path, ProbeTimeoutMs), cancellation)).IsFailing)
                return false;
            await kernel.For(node.Id).AskAsync(new RestoreFreeSpace(path), cancellation);
            return true;
        }
        finally
        {
            await diskOf(node.Endpoint).CloseAsync(cancellation);
        }
    }

    private async Task<INodeProcess> RestartIfEndedAsync(INode node, CancellationToken cancellation)
    {
        if (node.Process is { IsAlive: true } process)
        {
            try
            {
                await starter.BecomeReadyAsync(node, cancellation);
                return process;
            }
            catch (ClusterException) when (process is { IsAlive: false, IsEndExpected: true })
            {
                // The node had crashed because of the fault, but that became known only now. Container engines report exits late.
            }
        }

        await starter.StartAsync(node, StartHow.Again, cancellation);
        return node.Process!;
    }

    private async Task<FaultEffect> ConfirmAsync(INode node, INodeProcess process, CancellationToken cancellation)
    {
        var slowestMs = 0.0;
        for (var probe = 0; probe < ConfirmProbes; probe++)
        {
            var reading = await kernel.For(node.Id).AskAsync(new ProbeDisk(process.DataPath, ProbeTimeoutMs), cancellation);
            if (reading.LatencyMs is not { } latencyMs || latencyMs > MaxWriteMs)
                return new FaultEffect(false, $"{node.Id}: its disk does not work normally yet: {DiskBreaker.WordsOf(reading)}");
            slowestMs = Math.Max(slowestMs, latencyMs);
        }

        process.IsEndExpected = false; // From now on an exit is a finding.
        var writes = $"{ConfirmProbes} writes to its disk took at most {slowestMs:0.0} ms each";
        return new FaultEffect(true, $"{node.Id} (pid {process.Pid}) is ready; {writes}");
    }
}
