namespace RaftTorture.Worlds.Nodes;

/// <summary>Finds, kills and restarts the nodes that a fault names.</summary>
internal static class NodeExtensions
{
    /// <summary>
    /// How long to wait for a killed node to exit. A container engine reports the exit only after it has cleaned up, which can take several
    /// seconds.
    /// </summary>
    public static readonly TimeSpan DeathPatience = TimeSpan.FromSeconds(10);

    /// <exception cref="ArgumentException">The cluster has no such node.</exception>
    public static TNode[] Named<TNode>(this IReadOnlyDictionary<string, TNode> nodes, params IEnumerable<string> ids)
        where TNode : class, INode =>
        [.. ids.Select(id => nodes.GetValueOrDefault(id) ?? throw new ArgumentException($"the cluster has no node {id}"))];

    /// <summary>Kills the running process of a node, if there is one, and waits for it to exit.</summary>
    /// <returns>False if it is still running after a while.</returns>
    public static async Task<bool> TryKillAsync(this INode node, CancellationToken cancellation)
    {
        if (node.Process is not { IsAlive: true } process)
            return true;
        await node.SendAsync(Signal.Kill, cancellation);
        return await process.IsOverWithinAsync(DeathPatience, cancellation);
    }

    /// <exception cref="ClusterException">The process is still running after a while.</exception>
    public static async Task KillAsync(this INode node, CancellationToken cancellation)
    {
        if (!await node.TryKillAsync(cancellation))
            throw new ClusterException($"{node.Id} (pid {node.Process?.Pid}) is still running after SIGKILL");
    }

    /// <summary>Waits for a process to exit. Returns false if it is still running after the timeout.</summary>
    public static async Task<bool> IsOverWithinAsync(this INodeProcess process, TimeSpan patience, CancellationToken cancellation)
    {
        await Task.WhenAny(process.Ended, Task.Delay(patience, cancellation));
        return !process.IsAlive;
    }

    /// <summary>
    /// Waits until a node is ready after its last restart. If it exits before that, it is a finding, like an exit while it accepts
    /// requests.
    /// </summary>
    /// <inheritdoc cref="IStarter.BecomeReadyAsync"/>
    public static Task<TimeSpan> RecoverAsync(this IStarter starter, INode node, CancellationToken cancellation)
    {
        node.Process?.HasServed = true;
        return starter.BecomeReadyAsync(node, cancellation);
    }

    /// <summary>Starts a stopped node and waits until it is ready.</summary>
    /// <returns>The time from its launch until it was ready.</returns>
    /// <exception cref="Running.Clusters.ClusterException">The node cannot be started, exited, or was not ready in time.</exception>
    public static async Task<TimeSpan> StartAsync(this IStarter starter, INode node, StartHow how, CancellationToken cancellation)
    {
        await starter.LaunchAsync(node, how, cancellation);
        return await starter.BecomeReadyAsync(node, cancellation);
    }
}
