using RaftTorture.Linux;
using RaftTorture.Linux.Disks;
using RaftTorture.Running.Clusters;
using RaftTorture.Systems;

namespace RaftTorture.Worlds.Faults;

/// <summary>Repairs the disk of a node after any disk fault, and restarts the node if it has exited.</summary>
internal sealed class DiskRepair(IKernel kernel, Func<NodeEndpoint, INodeDisk> diskOf, IStarter starter)
{
    private const int ProbeTimeoutMs = 2000;

    /// <summary>How many fast writes in a row show that a disk is no longer slow.</summary>
    private const int ConfirmProbes = 3;

    /// <summary>The limit for a fast write. It is longer than a working disk takes on a busy machine.</summary>
    private const double MaxWriteMs = 1000;

    public Task<FaultEffect> MendAsync(IWorldNode node, CancellationToken cancellation) => CombinedFaultEffect.TryAsync(node, async () =>
    {
        if (!await TryRepairInPlaceAsync(node, cancellation))
            await RemountAsync(node, cancellation);
        return await KillInjector.CatchFailedStartAsync(
            node, async () => await ConfirmAsync(node, await RestartIfEndedAsync(node, cancellation), cancellation));
    });

    /// <summary>
    /// Heals the disk while the node runs. Returns false for a failed file system, which needs a remount. It thaws the file system first,
    /// because blocked processes cannot be killed.
    /// </summary>
    private async Task<bool> TryRepairInPlaceAsync(IWorldNode node, CancellationToken cancellation)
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

    /// <summary>Kills the node and unmounts its disk, because a failed file system only works again after a new mount.</summary>
    private async Task RemountAsync(IWorldNode node, CancellationToken cancellation)
    {
        if (!await node.KillAsync(cancellation))
            throw new KernelException($"pid {node.Process?.Pid} is still running after SIGKILL");
        await diskOf(node.Endpoint).ReleaseAsync(cancellation);
    }

    private async Task<IWorldProcess> RestartIfEndedAsync(IWorldNode node, CancellationToken cancellation)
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

    private async Task<FaultEffect> ConfirmAsync(IWorldNode node, IWorldProcess process, CancellationToken cancellation)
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
        return new FaultEffect(true, $"{node.Id} (pid {process.Pid}) is ready; {ConfirmProbes} writes to its disk took at most {slowestMs:0.0} ms each");
    }
}
