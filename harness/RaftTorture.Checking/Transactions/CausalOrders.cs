namespace RaftTorture.Checking.Transactions;

/// <summary>
/// Orders the writes to registers so that each transaction comes after those from which it read, and after those that session or real-time
/// order puts first. For levels without snapshots, any such order is as good as another.
/// </summary>
internal static class CausalOrders
{
    /// <param name="order">The additional order to respect.</param>
    public static ProbableOrders Of(TransactionTable table, TransactionOrder order, Deadline deadline)
    {
        var versions = new VersionOrders(table, [.. table.Keys.Select(_ => Array.Empty<int>())]);
        foreach (var source in table.Sources.Where(source => source != TransactionTable.None))
            versions.Saw(source);
        var graph = DependencyGraph.Of(table, versions, order, deadline);
        return RegisterOrders.InOrder(table, Sorted(graph, deadline).Where(node => node < table.Count && versions.HasHappened(node)).ToList());
    }

    /// <summary>A topological order. Nodes on cycles, and nodes reachable from them, come last.</summary>
    private static List<int> Sorted(Digraph graph, Deadline deadline)
    {
        var (open, sorted) = (new int[graph.Count], new List<int>(graph.Count));
        for (var node = 0; node < graph.Count; node++)
        {
            foreach (var target in graph.TargetsOf(node))
                open[target]++;
        }

        sorted.AddRange(Enumerable.Range(0, graph.Count).Where(node => open[node] == 0));
        for (var i = 0; i < sorted.Count; i++)
        {
            deadline.Tick();
            foreach (var target in graph.TargetsOf(sorted[i]))
            {
                if (--open[target] == 0)
                    sorted.Add(target);
            }
        }

        sorted.AddRange(Enumerable.Range(0, graph.Count).Where(node => open[node] > 0));
        return sorted;
    }
}
