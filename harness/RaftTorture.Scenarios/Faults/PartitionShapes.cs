namespace RaftTorture.Scenarios.Faults;

/// <summary>The directed links that a partition of each shape cuts. The order of the nodes decides their positions.</summary>
internal static class PartitionShapes
{
    /// <summary>Cuts all links between two sides.</summary>
    public static ImmutableArray<Link> Between(IReadOnlyList<string> side, IReadOnlyList<string> other) =>
        [.. Towards(side, other), .. Towards(other, side)];

    /// <summary>Separates the first nodes from the rest.</summary>
    public static ImmutableArray<Link> Split(IReadOnlyList<string> nodes, int sideCount) =>
        Between([.. nodes.Take(sideCount)], [.. nodes.Skip(sideCount)]);

    /// <summary>Separates one node from all others.</summary>
    public static ImmutableArray<Link> Isolate(IReadOnlyList<string> nodes, string alone) =>
        Between([alone], [.. nodes.Where(node => node != alone)]);

    /// <summary>
    /// Places the nodes on a ring, where each hears only its nearest neighbours on both sides. Every node sees a majority, and no two nodes see the
    /// same one. Cuts nothing if there are fewer than four nodes.
    /// </summary>
    public static ImmutableArray<Link> MajoritiesRing(IReadOnlyList<string> nodes)
    {
        var count = nodes.Count;
        var reach = (count / 2 + 1) / 2; // a majority is count / 2 + 1 nodes: the node itself, and this many on each side (rounded up)
        return
        [
            .. from a in Enumerable.Range(0, count)
               from b in Enumerable.Range(0, count)
               let steps = Math.Min((a - b + count) % count, (b - a + count) % count)
               where steps > reach
               select new Link(nodes[a], nodes[b]),
        ];
    }

    /// <summary>Separates two halves that are connected only through the first node.</summary>
    public static ImmutableArray<Link> Bridge(IReadOnlyList<string> nodes) => Split([.. nodes.Skip(1)], (nodes.Count - 1) / 2);

    /// <summary>One node hears the others but is not heard.</summary>
    public static ImmutableArray<Link> Mute(IReadOnlyList<string> nodes, string mute) =>
        Towards([mute], [.. nodes.Where(node => node != mute)]);

    /// <summary>One node is heard but does not hear the others.</summary>
    public static ImmutableArray<Link> Deaf(IReadOnlyList<string> nodes, string deaf) =>
        Towards([.. nodes.Where(node => node != deaf)], [deaf]);

    private static ImmutableArray<Link> Towards(IReadOnlyList<string> senders, IReadOnlyList<string> receivers) =>
        [.. from sender in senders from receiver in receivers select new Link(sender, receiver)];
}
