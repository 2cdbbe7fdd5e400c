using System.Diagnostics;

namespace RaftTorture.Scenarios.Plans;

/// <summary>The neighbours that the workload <c>broadcast</c> suggests to nodes, with Maelstrom's names and shapes.</summary>
public static class Topology
{
    /// <summary>The default: as square as possible, with at most four neighbours for each node.</summary>
    public const string Grid = "grid";

    /// <summary>The number after <c>tree</c> is that of the children of a node; without one it is 2.</summary>
    public static ImmutableArray<string> Names { get; } = [Grid, "line", "total", "tree", "tree2", "tree3", "tree4"];

    /// <param name="name">One of <see cref="Names"/>.</param>
    /// <param name="node">The position of a node, from 0.</param>
    /// <returns>The positions of its neighbours.</returns>
    public static IEnumerable<int> Neighbors(string name, int node, int count)
    {
        var side = (int)Math.Ceiling(Math.Sqrt(count));
        IEnumerable<int> around = name switch
        {
            Grid => [node + side, node - side, node % side < side - 1 ? node + 1 : -1, node % side > 0 ? node - 1 : -1],
            "line" => [node - 1, node + 1],
            "total" => Enumerable.Range(0, count),
            "tree" or "tree2" => InTree(2),
            "tree3" => InTree(3),
            "tree4" => InTree(4),
            _ => throw new UnreachableException(name),
        };
        return around.Where(other => other >= 0 && other < count && other != node);

        IEnumerable<int> InTree(int children) => Enumerable.Range((node * children) + 1, children).Prepend((node - 1) / children);
    }
}
