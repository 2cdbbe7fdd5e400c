namespace RaftTorture.Worlds.Faults;

/// <summary>
/// Removes and re-adds members, with their data or as an operator does after losing a disk. Such a replacement has the same name and an
/// empty disk, and joins as a learner. This requires a quorum of the other nodes.
/// </summary>
/// <remarks>At all later starts a replaced node joins the existing cluster instead of founding one.</remarks>
/// <param name="membership">Removes and adds the node. The disk is erased only after the removal is confirmed.</param>
internal sealed class MembershipInjector(
    IReadOnlyDictionary<string, INode> nodes, Func<NodeEndpoint, INodeDisk> diskOf, IStarter starter, MemberChanger membership) : IInjector
{
    private static readonly TimeSpan CatchUpTimeout = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>Nodes whose replacement was not confirmed. Such a node may be down, and its disk may or may not be empty.</summary>
    private readonly HashSet<string> _halfDone = new(StringComparer.Ordinal);

    /// <remarks>A running node is added again as it is, even with an empty disk. A replacement that left it down starts again.</remarks>
    public Task<FaultEffect> ApplyAsync(Fault fault, CancellationToken cancellation) => fault switch
    {
        Fault.Shrink shrink => membership.ShrinkAsync(nodes[shrink.Node], cancellation),
        Fault.Replace replace => ReplaceAsync(nodes[replace.Node], cancellation),
        Fault.Grow grow when _halfDone.Contains(grow.Node) && nodes[grow.Node].Process is not { IsAlive: true } =>
            ReplaceAsync(nodes[grow.Node], cancellation),
        Fault.Grow grow => membership.GrowAsync(nodes[grow.Node], cancellation),
        _ => throw new UnreachableException($"{fault}"),
    };

    /// <summary>Replaces the node. After a failure, the next call continues from the current state.</summary>
    /// <returns>Confirmed if a majority lists the new node as a voter, and it has applied everything that was committed.</returns>
    /// <exception cref="ClusterException">The node cannot be started.</exception>
    /// <exception cref="Kernel.KernelException">Its disk cannot be erased.</exception>
    public async Task<FaultEffect> ReplaceAsync(INode node, CancellationToken cancellation)
    {
        _halfDone.Add(node.Id);
        if (membership.IsRemovalForGood)
            node.AllowCleanExit(); // It exits when it learns of its removal, possibly later than the harness.
        var left = await membership.ShrinkAsync(node, cancellation);
        if (!left.Confirmed)
            return left;
        if (!await node.TryKillAsync(cancellation))
            return new FaultEffect(false, $"{node.Id} (pid {node.Process?.Pid}) is still running after SIGKILL");
        await diskOf(node.Endpoint).WipeAsync(cancellation);
        node.Admin.RenewId();
        var back = await JoinAsync(node, cancellation);
        if (back.Confirmed)
            _halfDone.Remove(node.Id);
        return back with { Evidence = $"{(back.Confirmed ? "replaced: " : "")}{left.Evidence}; its disk was emptied; {back.Evidence}" };
    }

    /// <summary>
    /// Whether a node works without a replacement: it is a voter, and soon applies everything that was committed at the time of the call.
    /// </summary>
    public async Task<FaultEffect> HasCaughtUpAsync(INode node, CancellationToken cancellation)
    {
        var target = (await ClusterStatus.TakeAsync(nodes.Values, cancellation)).HighestCommit;
        for (var start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start) < CatchUpTimeout && node.Process is { IsAlive: true };)
        {
            var seen = await ClusterStatus.TakeAsync(nodes.Values, cancellation);
            var isVoter = seen.Majority(member => member.Voters.Contains(node.Id)) is not null;
            if (isVoter && seen.Of(node.Id) is { } itself && itself.Applied >= target && itself.Term >= seen.Leader!.Term)
                return new FaultEffect(true, $"{node.Id} serves as a voter{ClusterStatus.DescribeProgress(itself, target)}");
            await Task.Delay(PollInterval, cancellation);
        }

        return new FaultEffect(false, $"{node.Id} has not caught up with {target}");
    }

    /// <summary>
    /// Starts an empty node and adds it to the cluster, in the order that the system needs. If that order is not known yet, both are tried.
    /// </summary>
    private async Task<FaultEffect> JoinAsync(INode node, CancellationToken cancellation)
    {
        var added = membership.AddsBeforeStart ? await membership.AddAsync(node, cancellation) : null;
        if (added is { Confirmed: true })
            membership.LearnOrder(addsBeforeStart: true);
        else if (added is not null && membership.KnowsOrder)
            return added;
        try
        {
            await starter.StartAsync(node, new StartHow(Joins: true), cancellation);
        }
        catch (ClusterException failed) when (!membership.KnowsOrder)
        {
            await node.KillAsync(cancellation);
            await diskOf(node.Endpoint).WipeAsync(cancellation);
            if ((added ?? await membership.AddAsync(node, cancellation)) is { Confirmed: false } refused)
                return refused with { Evidence = $"{refused.Evidence}; without that, {failed.Message}" };
            membership.LearnOrder(addsBeforeStart: true);
            await starter.StartAsync(node, new StartHow(Joins: true), cancellation);
        }

        var grown = await membership.GrowAsync(node, cancellation);
        if (grown.Confirmed && !membership.KnowsOrder)
            membership.LearnOrder(addsBeforeStart: false);
        return grown;
    }
}
