namespace RaftTorture.Scenarios.Faults.Sequences;

/// <summary>All fault sequences. To add one, list its stages here.</summary>
public static class FaultSequenceCatalog
{
    /// <summary>The smallest cluster with a leader and a majority that excludes it.</summary>
    public const int LeastNodes = PlanDefaults.MinNodesForFailover;

    public static ImmutableArray<FaultSequence> All { get; } =
    [
        // Modelled on the nemesis of the same name in Jepsen's tests of NATS.
        new("pause-kill", [FaultKind.Pause, FaultKind.Kill], OutliveSuccessors(Pause, context => context.Done[0].Holds)),

        // The old leader keeps running, and may serve stale data.
        new("partition-kill", [FaultKind.Partition, FaultKind.Kill], OutliveSuccessors(CutOff, SmallerSide)) { OldName = "part-kill" },
    ];

    /// <summary>
    /// The leader and a minority are away until the others elect a new leader. Then the others are killed, and the old leader returns
    /// first. Its responses must agree with what the others know when they restart.
    /// </summary>
    /// <param name="remove">Takes the leader and its minority away.</param>
    /// <param name="removed">Returns the nodes that it has taken away.</param>
    private static ImmutableArray<Stage> OutliveSuccessors(DrawStage remove, Func<FaultSequenceContext, ImmutableArray<string>> removed) =>
    [
        new Stage.Strike(remove),
        new Stage.Until(context => context.Cluster is { IsLeaderless: false, Leader: { } leader } && !removed(context).Contains(leader)),
        new Stage.Strike((context, ref _) =>
            Available(context).RemoveRange(removed(context)) is { IsEmpty: false } others ? new Fault.Kill(others) : null),
        new Stage.Undo(0),
        new Stage.Rest(0.4),
        new Stage.Undo(1),
    ];

    private static Fault.Pause? Pause(FaultSequenceContext context, ref SeededRandom random) =>
        MinorityOfLeader(context, ref random) is { IsEmpty: false } minority ? new Fault.Pause(minority) : null;

    /// <summary>Null while another partition is in force, because a new one would replace it.</summary>
    private static Fault.Partition? CutOff(FaultSequenceContext context, ref SeededRandom random)
    {
        if (context.Cluster.InForce.Any(fault => fault.Kind == FaultKind.Partition))
            return null;
        return MinorityOfLeader(context, ref random) is { IsEmpty: false } minority
            ? new Fault.Partition("primary-minority", PartitionShapes.Between(minority, context.Nodes.RemoveRange(minority)))
            : null;
    }

    /// <summary>The nodes that the partition cuts off from most others.</summary>
    private static ImmutableArray<string> SmallerSide(FaultSequenceContext context)
    {
        var cut = ((Fault.Partition)context.Done[0]).Cut;
        return [.. context.Nodes.Where(node => cut.Count(link => link.From == node) > context.Nodes.Length / 2)];
    }

    /// <summary>The leader and possibly other nodes, leaving a majority. Empty while there is no leader that can be targeted.</summary>
    private static ImmutableArray<string> MinorityOfLeader(FaultSequenceContext context, ref SeededRandom random)
    {
        var standing = Available(context);
        if (context.Cluster.IsLeaderless || context.Cluster.Leader is not { } leader || !standing.Contains(leader))
            return [];
        var others = random.Shuffle(standing.Remove(leader)).Take(NodeTargets.MinorityCount(context.Nodes.Length, ref random) - 1);
        return [leader, .. others];
    }

    private static ImmutableArray<string> Available(FaultSequenceContext context) => NodeTargets.Available(context.Nodes, context.Cluster);
}
