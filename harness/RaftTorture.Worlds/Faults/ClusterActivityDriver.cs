using RaftTorture.Scenarios.Faults.Points;

namespace RaftTorture.Worlds.Faults;

/// <summary>
/// Triggers an activity that a cluster rarely performs by itself, such as an election, so that the nodes make the system calls at which
/// point faults are injected.
/// </summary>
internal sealed class ClusterActivityDriver(InjectorContext context)
{
    /// <summary>
    /// How long nodes may still process messages from a leader that was just killed. It is shorter than any election timeout.
    /// </summary>
    private static readonly TimeSpan SettleTime = TimeSpan.FromMilliseconds(50);

    /// <summary>How long clients write while the system calls of their writes are recorded.</summary>
    private static readonly TimeSpan LoadTime = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan ElectionTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    private static readonly TimeSpan LaunchTimeout = TimeSpan.FromSeconds(1);

    private readonly HashSet<INode> _stopped = [];
    private readonly MembershipInjector _membership = context.Membership;

    /// <summary>The node that was removed from the cluster; null once it has been added again.</summary>
    private INode? _removed;

    private INode? _survivor;

    /// <summary>Starts all nodes for the first time.</summary>
    public Func<Task> StartAsync { get; set; } = () => Task.CompletedTask;

    /// <summary>
    /// Waits until the starting nodes have processes into which a fault can be injected. The wait is short, because a node may be launched
    /// much later if nodes start in order.
    /// </summary>
    public static Task AwaitLaunchAsync(INode[] nodes, CancellationToken cancellation) =>
        Waits.UntilAsync(() => nodes.All(node => node.Process is not null), LaunchTimeout, TimeSpan.FromMilliseconds(1), cancellation);

    /// <summary>Kills the node that the activity needs to be down: the leader for an election, or a follower for a restart.</summary>
    /// <returns>The nodes that take part in the activity. Only their system calls count as its points.</returns>
    public async Task<INode[]> PrepareAsync(ClusterActivity step, INode[] nodes, CancellationToken cancellation)
    {
        if (step is not (ClusterActivity.Election or ClusterActivity.Restart))
            return nodes;
        var leader = await LeaderAsync(cancellation) ?? nodes[0];
        var stopped = step == ClusterActivity.Election ? leader : nodes.FirstOrDefault(node => node != leader) ?? leader;
        _stopped.Add(stopped);
        await stopped.KillAsync(cancellation);
        await Task.Delay(SettleTime, cancellation);
        return step == ClusterActivity.Restart ? [stopped] : [.. nodes.Where(node => node != stopped)];
    }

    /// <summary>
    /// Returns the nodes whose fsyncs are to be lost, which are all but the leader. A leader that waits for its own fsync might otherwise
    /// commit and acknowledge nothing. Sparing it is safe, because it is not a majority by itself.
    /// </summary>
    public async Task<INode[]> WithoutLeaderAsync(INode[] nodes, CancellationToken cancellation)
    {
        _survivor = nodes.Length > 1 ? await LeaderAsync(cancellation) : null;
        return [.. nodes.Where(node => node != _survivor)];
    }

    /// <summary>
    /// Returns the leader that was spared, once. It may hold entries that the others lost, so it must restart only after they have elected
    /// a leader. Otherwise they could recover those entries from it.
    /// </summary>
    public INode? TakeSurvivor()
    {
        var survivor = _survivor;
        _survivor = null;
        return survivor;
    }

    /// <summary>Performs the activity. Returns when it is complete, or when the nodes that take part cannot complete it.</summary>
    /// <param name="nodes">The nodes that take part.</param>
    /// <param name="struck">Cancelled when an injected fault has interrupted the activity.</param>
    public Task<FaultEffect> CauseAsync(ClusterActivity step, INode[] nodes, CancellationToken struck) => step switch
    {
        ClusterActivity.Load => ServeAsync(struck),
        ClusterActivity.Start => StartAllAsync(),
        ClusterActivity.Election => ElectAsync(struck),
        ClusterActivity.Snapshot => Takes(FaultKind.Snapshot) ? context.Snapshots.TakeAsync(nodes, struck) : ServeAsync(struck),
        ClusterActivity.Membership => ChangeMembersAsync(nodes, struck),
        ClusterActivity.Restart => RestartAsync(nodes[0], struck),
        _ => throw new UnreachableException($"{step}"),
    };

    /// <summary>
    /// Returns the nodes to start after a fault: those that it may have hit, and those that were killed for the activity.
    /// </summary>
    public INode[] TakeStopped(IEnumerable<INode> hit)
    {
        // A node that was permanently removed and has exited can only rejoin as a new member.
        var isGone = context.Members.IsRemovalForGood && _removed?.Process is not { IsAlive: true };
        INode[] stopped = [.. hit.Union(_stopped).Where(node => node != _removed || !isGone)];
        _stopped.Clear();
        return stopped;
    }

    /// <summary>Completes a membership change that a fault has interrupted.</summary>
    /// <returns>Null if no change was interrupted.</returns>
    public async Task<FaultEffect?> RestoreMembersAsync(CancellationToken cancellation)
    {
        if (_removed is null)
            return null;
        var added = await _membership.ApplyAsync(new Fault.Grow(_removed.Id), cancellation);
        if (added.Confirmed)
            _removed = null;
        return added;
    }

    private async Task<FaultEffect> StartAllAsync()
    {
        await StartAsync();
        return new FaultEffect(true, "the nodes have started");
    }

    private static async Task<FaultEffect> ServeAsync(CancellationToken struck)
    {
        await Task.Delay(LoadTime, struck);
        return new FaultEffect(true, $"clients were served for {LoadTime.TotalSeconds} s");
    }

    public async Task<FaultEffect> ElectAsync(CancellationToken struck)
    {
        for (var start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start) < ElectionTimeout;
            await Task.Delay(PollInterval, struck))
        {
            if (await LeaderAsync(struck) is { } leader)
                return new FaultEffect(true, $"{leader.Id} leads after {Stopwatch.GetElapsedTime(start).TotalMilliseconds:0} ms");
        }

        return new FaultEffect(!context.System.TellsStatus, "no node reports that it is the leader");
    }

    private async Task<FaultEffect> RestartAsync(INode node, CancellationToken struck)
    {
        var took = await context.Starter.StartAsync(node, StartHow.Again, struck);
        return new FaultEffect(true, $"{node.Id} was ready after {took.TotalMilliseconds:0} ms");
    }

    private async Task<FaultEffect> ChangeMembersAsync(INode[] nodes, CancellationToken struck)
    {
        if (!Takes(FaultKind.Membership))
            return new FaultEffect(false, $"{context.System.Name} does not support membership changes");
        _removed = nodes[^1];
        Fault removal = context.Members.IsRemovalForGood ? new Fault.Replace(_removed.Id) : new Fault.Shrink(_removed.Id);
        var removed = await _membership.ApplyAsync(removal, struck);
        await Task.Delay(LoadTime, struck); // The others keep committing, so that the removed node falls behind.
        return await RestoreMembersAsync(struck) is { } added ? CombinedFaultEffect.Join(removed, added) : removed;
    }

    private bool Takes(FaultKind kind) => context.System is IOperatedSystem { HasOperator: true } operated && operated.Takes(kind);

    private async Task<INode?> LeaderAsync(CancellationToken cancellation)
    {
        if (!context.System.TellsStatus)
            return null;
        var seen = await Task.WhenAll(context.Nodes.Values.Select(node => context.System.ObserveAsync(node.Endpoint, cancellation)));
        return seen.Where(status => status is { IsLeader: true }).MaxBy(status => status!.Term) is { } leader ? context.Nodes[leader.Node] : null;
    }
}
