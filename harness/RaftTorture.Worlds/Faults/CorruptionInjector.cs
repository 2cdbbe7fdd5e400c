using RaftTorture.Linux.Disks;
using RaftTorture.Running.Files;
using RaftTorture.Scenarios;

namespace RaftTorture.Worlds.Faults;

/// <summary>Damages the data of stopped nodes and restarts them. The fault is confirmed by the file's hash before and after.</summary>
/// <remarks>Never affects a majority at the same time, because Raft guarantees nothing then.</remarks>
internal sealed class CorruptionInjector(
    IKernel kernel, IReadOnlyDictionary<string, INode> nodes, Func<NodeEndpoint, INodeDisk> diskOf, IStarter starter,
    MembershipInjector membership) : IInjector
{
    /// <summary>How long to wait for a damaged node to start. It is short, because a node that rejects its data exits at once.</summary>
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(5);

    private readonly SortedSet<string> _damaged = new(StringComparer.Ordinal);

    /// <summary>Nodes whose disk may still contain the damage. A node that has not read the damaged part yet works normally.</summary>
    private readonly ConcurrentDictionary<string, DataDamage> _undetected = new(StringComparer.Ordinal);

    /// <summary>
    /// The <see cref="ISystem.DataFiles"/> of a system whose damaged files are never repaired; empty if damaged nodes are replaced.
    /// </summary>
    public ImmutableArray<string> Files { get; init; } = [];

    public Task<FaultEffect> ApplyAsync(Fault fault, CancellationToken cancellation) => fault switch
    {
        Fault.Corrupt corrupt => CorruptAsync(corrupt, cancellation),
        Fault.MendData mend => MendAsync(mend.Nodes, cancellation),
        _ => throw new UnreachableException($"{fault}"),
    };

    private async Task<FaultEffect> CorruptAsync(Fault.Corrupt corrupt, CancellationToken cancellation)
    {
        var all = _damaged.Union(_undetected.Keys).Union(corrupt.Nodes).ToArray();
        if (all.Length > (nodes.Count - 1) / 2)
            return new FaultEffect(false, $"{all.Length} of {nodes.Count} nodes would have damaged data, which no Raft cluster can survive: nothing was done");
        _damaged.UnionWith(corrupt.Nodes);
        var random = new SeededRandom(corrupt.Seed);
        return await CombinedFaultEffect.OfAllAsync(nodes.Named(corrupt.Nodes), node =>
            CombinedFaultEffect.TryAsync(
                node, () => CorruptNodeAsync(node, corrupt.Damage, (long)(random.Fork(node.Id).Bits() >> 1), cancellation)));
    }

    private async Task<FaultEffect> CorruptNodeAsync(INode node, DataDamage damage, long seed, CancellationToken cancellation)
    {
        await node.KillAsync(cancellation);
        var (isDone, words) = damage == DataDamage.Wipe ? await WipeAsync(node, cancellation) : await DamageAsync(node, damage, seed, cancellation);
        return new FaultEffect(isDone, $"{node.Id}: {words}; {await RestartAsync(node, cancellation)}");
    }

    private async Task<(bool IsDone, string Words)> DamageAsync(INode node, DataDamage damage, long seed, CancellationToken cancellation)
    {
        var disk = diskOf(node.Endpoint);
        var wasIntact = _undetected.TryAdd(node.Id, damage);
        try
        {
            var request = new DamageFile(await disk.OpenAsync(cancellation), damage, seed);
            var report =
                await kernel.For(node.Id).AskAsync(request with { Spared = [RunDirectory.TraceName], Globs = Files }, cancellation);
            var what = damage == DataDamage.BitFlip ? "one bit was flipped" : "the end was cut off";
            return (report.HashBefore != report.HashAfter,
                $"{what} at offset {report.Offset} of {report.File}, which had {report.BytesBefore} bytes "
                + $"(sha256 {report.HashBefore} before, {report.HashAfter} after)");
        }
        catch (KernelException refused) when (refused.Message.Contains(Fault.Corrupt.NoData, StringComparison.Ordinal))
        {
            if (wasIntact)
                _undetected.TryRemove(node.Id, out _);
            return (false, refused.Message);
        }
        finally
        {
            await disk.CloseAsync(cancellation);
        }
    }

    private async Task<(bool IsDone, string Words)> WipeAsync(INode node, CancellationToken cancellation)
    {
        var disk = diskOf(node.Endpoint);
        var before = await disk.CountFilesAsync(kernel.For(node.Id), cancellation);
        await disk.WipeAsync(cancellation);
        _undetected.TryRemove(node.Id, out _);
        var after = await disk.CountFilesAsync(kernel.For(node.Id), cancellation);
        return (before.Files > 0 && after.Files == 0, $"it had {before.Files} files with {before.Bytes} bytes, and now has {after.Files}");
    }

    /// <summary>
    /// Restarts the node and describes the outcome. Either outcome is correct: a node with checksums may refuse to start, and one that
    /// starts can recover lost data from the others.
    /// </summary>
    private async Task<string> RestartAsync(INode node, CancellationToken cancellation)
    {
        using var timeout = cancellation.WithTimeout(StartTimeout);
        try
        {
            await starter.LaunchAsync(node, new StartHow(IsDamaged: KeepsDamage(node)), cancellation);
            node.Process!.IsEndExpected |= Files.IsEmpty; // A correct node may detect the damage at any time and exit.
            return $"after a restart it was ready in {(await starter.BecomeReadyAsync(node, timeout.Token)).TotalMilliseconds:0} ms";
        }
        catch (ClusterException refused)
        {
            return $"it failed to restart: {refused.Message}";
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return $"after a restart it was not ready within {StartTimeout.TotalSeconds} s";
        }
    }

    /// <summary>Repairs the nodes one at a time, because each may need a quorum of the others.</summary>
    private async Task<FaultEffect> MendAsync(IEnumerable<string> names, CancellationToken cancellation)
    {
        var seen = new List<FaultEffect>();
        foreach (var node in nodes.Named(names))
        {
            var effect = await CombinedFaultEffect.TryAsync(
                node, () => Files.IsEmpty ? MendAsync(node, cancellation) : LeaveAsync(node, cancellation));
            if (effect.Confirmed)
                _damaged.Remove(node.Id);
            if (effect.Confirmed && Files.IsEmpty)
                _undetected.TryRemove(node.Id, out _);
            seen.Add(effect);
        }

        return new FaultEffect(seen.All(effect => effect.Confirmed), string.Join("; ", seen.Select(effect => effect.Evidence)));
    }

    private bool KeepsDamage(INode node) => !Files.IsEmpty && _undetected.ContainsKey(node.Id);

    /// <summary>
    /// Reports the state of a node without repairing it. A node that had no file to damage is started, and must become ready.
    /// </summary>
    private async Task<FaultEffect> LeaveAsync(INode node, CancellationToken cancellation)
    {
        if (!KeepsDamage(node))
            return await new KillInjector(starter).StartAsync([node], cancellation);
        var state = node.Process is { IsAlive: false } ended ? $"has ended with code {await ended.Ended}"
            : await node.IsHealthyAsync(cancellation) ? "answers"
            : "does not answer";
        return new FaultEffect(true, $"{node.Id} {state}; its files are not repaired");
    }

    /// <summary>Replaces the node unless it has caught up by itself. If undetected damage may remain, it is replaced even then.</summary>
    private async Task<FaultEffect> MendAsync(INode node, CancellationToken cancellation)
    {
        var itself = await membership.HasCaughtUpAsync(node, cancellation);
        if (itself.Confirmed && node.Process is { } process)
            process.HasServed = true;
        if (!itself.Confirmed || _undetected.ContainsKey(node.Id))
            return await membership.ReplaceAsync(node, cancellation);
        node.Process!.IsEndExpected = false;
        return itself;
    }
}
