using System.Diagnostics;

namespace RaftTorture.Scenarios.Faults;

/// <summary>Selects the nodes that a fault targets, using the target names of <c>jepsen.nemesis.combined</c>.</summary>
public static class NodeTargets
{
    /// <summary>The values of <c>--db-node-targets</c>. Primaries are all nodes that claim to lead; after a partition there may be two.</summary>
    public static readonly ImmutableArray<string> Choices = ["one", "minority", "minority-third", "majority", "primary", "primaries", "all"];

    /// <summary>
    /// Selects nodes for one of the targets. Nodes under another exclusive fault are skipped, so there may be fewer or none.
    /// </summary>
    /// <remarks>
    /// Two such faults on one node could not both be confirmed: a killed node cannot be seen to pause, and a paused node that is killed cannot
    /// resume.
    /// </remarks>
    public static ImmutableArray<string> Draw(ImmutableArray<string> choices, ImmutableArray<string> nodes, ClusterView cluster, ref SeededRandom random)
    {
        var choice = random.Pick(choices);
        var order = random.Shuffle(nodes.RemoveRange(HeldNodes(cluster)));
        return choice switch
        {
            "primary" => [.. order.Where(node => node == cluster.Leader)],
            "primaries" => [.. order.Where(cluster.Primaries.Contains)],
            _ => [.. order.Take(Count(choice, nodes.Length, ref random))],
        };
    }

    /// <summary>A random number of nodes that leaves a majority; at least one.</summary>
    public static int MinorityCount(int nodeCount, ref SeededRandom random) => 1 + random.Below(Math.Max(1, (nodeCount - 1) / 2));

    /// <summary>
    /// Whether the cluster can probably handle an admin request: it has a leader, and a majority of its members are free of exclusive
    /// faults.
    /// </summary>
    public static bool CanGrantRequests(ImmutableArray<string> nodes, ClusterView cluster) =>
        !cluster.IsLeaderless && Available(nodes, cluster).Length > Members(nodes, cluster).Length / 2;

    /// <summary>The nodes that were not removed from the cluster.</summary>
    public static ImmutableArray<string> Members(ImmutableArray<string> nodes, ClusterView cluster) =>
        nodes.RemoveRange(cluster.InForce.Select(RemovedNode).OfType<string>());

    /// <summary>Whether an active fault excludes other faults on the node.</summary>
    public static bool IsHeld(string node, ClusterView cluster) => HeldNodes(cluster).Contains(node);

    /// <summary>The members on which no active fault excludes others.</summary>
    public static ImmutableArray<string> Available(ImmutableArray<string> nodes, ClusterView cluster) =>
        Members(nodes, cluster).RemoveRange(HeldNodes(cluster));

    private static string? RemovedNode(Fault fault) => fault switch
    {
        Fault.Shrink shrink => shrink.Node,
        Fault.Replace replace => replace.Node,
        _ => null,
    };

    private static int Count(string choice, int nodeCount, ref SeededRandom random) => choice switch
    {
        "one" => 1,
        "minority" => MinorityCount(nodeCount, ref random),
        "minority-third" => Math.Max(1, (nodeCount - 1) / 3),
        "majority" => nodeCount / 2 + 1,
        "all" => nodeCount,
        _ => throw new UnreachableException(),
    };

    private static IEnumerable<string> HeldNodes(ClusterView cluster) =>
        cluster.InForce.SelectMany(fault => fault.Holds).Concat(cluster.Damaged);
}
