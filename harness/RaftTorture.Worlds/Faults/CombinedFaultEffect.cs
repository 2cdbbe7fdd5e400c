namespace RaftTorture.Worlds.Faults;

/// <summary>Combines the results for several nodes.</summary>
internal static class CombinedFaultEffect
{
    /// <summary>The result for a node that is already down. Confirmed if no other process answers at its address.</summary>
    public static async Task<FaultEffect> OfDeadAsync(INode node, string how, CancellationToken cancellation)
    {
        var end = node.Process is { } process ? $" (pid {process.Pid} ended with code {await process.Ended})" : "";
        var answers = await node.IsHealthyAsync(cancellation);
        return new FaultEffect(!answers, $"{node.Id} was {how}{end}{(answers ? ", but something answers at its address" : "")}");
    }

    /// <summary>
    /// Applies a fault to all nodes concurrently. Confirmed if it was confirmed for each. The evidence is in the order of the nodes, and
    /// the duration is that of the slowest.
    /// </summary>
    public static async Task<FaultEffect> OfAllAsync(IEnumerable<INode> nodes, Func<INode, Task<FaultEffect>> apply)
    {
        var effects = await Task.WhenAll(nodes.Select(apply));
        return Join(effects) with
        {
            TookMs = effects.Max(effect => effect.TookMs),
            ExitsAtStart = [.. effects.SelectMany(effect => effect.ExitsAtStart)],
            Killed = [.. effects.SelectMany(effect => effect.Killed)],
            IsStillStarting = effects.Any(effect => effect.IsStillStarting),
        };
    }

    /// <summary>Joins the evidence of effects. Confirmed if there are some, and all are.</summary>
    public static FaultEffect Join(params IReadOnlyList<FaultEffect> effects) => effects.Count == 0
        ? new(false, "no node was named")
        : new(effects.All(effect => effect.Confirmed), string.Join("; ", effects.Select(effect => effect.Evidence)));

    /// <summary>Turns a failure of the kernel or of a start into an effect that is not confirmed.</summary>
    public static async Task<FaultEffect> TryAsync(INode node, Func<Task<FaultEffect>> actAsync)
    {
        try
        {
            return await actAsync();
        }
        catch (Exception refused) when (refused is KernelException or ClusterException)
        {
            return new FaultEffect(false, $"{node.Id}: {refused.Message}");
        }
    }
}
