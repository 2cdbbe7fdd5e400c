using System.Diagnostics;

namespace RaftTorture.Scenarios.Faults;

/// <summary>Generates partitions: a shape, the nodes on each side, and how links are cut.</summary>
public static class PartitionFaultGenerator
{
    /// <summary>Cuts off the leader alone.</summary>
    public const string Primary = "primary";

    public static readonly ImmutableArray<string> Shapes = ["one", "halves", "majority", "majorities-ring", "bridge", "one-way", Primary];

    /// <param name="isOfPackets">Whether single packets can be dropped. Otherwise only whole connections can be blocked or reset.</param>
    public static DrawFault Among(bool isOfPackets, ImmutableArray<string> shapes) =>
        (nodes, cluster, ref random) => Draw(isOfPackets, shapes, nodes, cluster, ref random);

    /// <summary>Whether this number of nodes can form the shape.</summary>
    public static bool IsPossible(string shape, int nodeCount) => nodeCount >= shape switch
    {
        "majorities-ring" => 4,
        "bridge" => 3,
        _ => 2,
    };

    /// <summary>
    /// Returns null if the requested shape is impossible now, instead of choosing a shape that the plan did not ask for. Also returns null
    /// while a partition is active, because a new one would replace it.
    /// </summary>
    private static Fault.Partition? Draw(bool isOfPackets, ImmutableArray<string> shapes, ImmutableArray<string> nodes, ClusterView cluster, ref SeededRandom random)
    {
        ImmutableArray<string> possible = [.. shapes.Where(shape => IsPossible(shape, nodes.Length))];
        if (possible.IsEmpty || cluster.InForce.Any(fault => fault.Kind == FaultKind.Partition))
            return null;
        var shape = random.Pick(possible);
        var cut = Cut(shape, random.Shuffle(nodes), cluster.Leader, ref random);
        return cut.IsEmpty ? null : new Fault.Partition(shape, cut, isOfPackets ? PacketMode(shape, ref random) : StreamMode(shape, ref random));
    }

    private static ImmutableArray<Link> Cut(string shape, string[] order, string? leader, ref SeededRandom random) => shape switch
    {
        "one" => PartitionShapes.Isolate(order, order[0]),
        "halves" => PartitionShapes.Split(order, order.Length / 2),
        "majority" => PartitionShapes.Split(order, NodeTargets.MinorityCount(order.Length, ref random)),
        "majorities-ring" => PartitionShapes.MajoritiesRing(order),
        "bridge" => PartitionShapes.Bridge(order),
        "one-way" => random.Below(2) == 0 ? PartitionShapes.Mute(order, order[0]) : PartitionShapes.Deaf(order, order[0]),
        Primary => leader is null ? [] : PartitionShapes.Isolate(order, leader),
        _ => throw new UnreachableException(),
    };

    /// <summary>Mostly silent drops, which take longest to detect. A reset closes the connection for both ends, so it cannot be one-way.</summary>
    private static CutMode StreamMode(string shape, ref SeededRandom random) =>
        random.Below(4) == 0 && shape != "one-way" ? CutMode.Reset : CutMode.Blackhole;

    /// <summary>
    /// Chooses how to cut the links. Dropping packets in one direction also stops the replies, because TCP needs both. Dropping only
    /// requests is a different fault, so both are generated.
    /// </summary>
    private static CutMode PacketMode(string shape, ref SeededRandom random) =>
        random.Below(2) == 0 && shape == "one-way" ? CutMode.Requests : CutMode.Blackhole;
}
