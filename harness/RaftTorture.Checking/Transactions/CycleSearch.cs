namespace RaftTorture.Checking.Transactions;

/// <summary>One step of a cycle: why a transaction must come before the next.</summary>
internal readonly record struct CycleStep(int From, int To, Dependency Kind);

/// <summary>A cycle of dependencies, with its class.</summary>
internal sealed record Cycle(ViolationClass Class, IReadOnlyList<CycleStep> Steps);

/// <summary>
/// Finds and classifies the cycles of a dependency graph. Strongly connected components show which classes exist, so none is missed. A
/// short example of each class is then searched for.
/// </summary>
internal sealed class CycleSearch
{
    private const Dependency Reads = Dependency.WriteWrite | Dependency.WriteRead;
    private const Dependency Data = Reads | Dependency.ReadWrite;

    /// <summary>The maximum number of edges to examine for the shortest example of a class.</summary>
    private const int MostSteps = 2_000_000;

    private readonly TransactionTable _table;
    private readonly Deadline _deadline;
    private readonly int[] _nodes;
    private readonly Digraph _graph;
    private readonly Digraph _doubled;

    private CycleSearch(TransactionTable table, Digraph whole, Components cyclic, Deadline deadline)
    {
        (_table, _deadline) = (table, deadline);
        _nodes = [.. Enumerable.Range(0, whole.Count).Where(node => cyclic.Of[node] != Components.Alone)];
        _graph = Cut(whole, cyclic);
        _doubled = _graph.Doubled(deadline);
    }

    /// <summary>Returns one short cycle of each class in the graph. A class is left out if a class that was found implies it.</summary>
    /// <param name="graph">Their dependencies, with real time.</param>
    public static IReadOnlyList<Cycle> Find(TransactionTable table, Digraph graph, Deadline deadline)
    {
        var cyclic = graph.ComponentsOf(Data | Dependency.Session | Dependency.RealTime | Dependency.Relay, deadline);
        return cyclic.Count == 0 ? [] : [.. new CycleSearch(table, graph, cyclic, deadline).Classes()];
    }

    private IEnumerable<Cycle> Classes()
    {
        var (hasG0, hasG1c, hasSingle, hasNonadjacent, hasG2) = (false, false, false, false, false);
        foreach (var order in Enum.GetValues<TransactionOrder>())
        {
            var orders = Dependency.Relay | order switch
            {
                TransactionOrder.Free => Dependency.None,
                TransactionOrder.Session => Dependency.Session,
                _ => Dependency.Session | Dependency.RealTime,
            };
            if (!hasG0 && Shortest(_graph, Dependency.WriteWrite, Dependency.WriteWrite | orders) is { } g0)
            {
                hasG0 = hasG1c = true;
                yield return Classified(g0);
            }

            if (!hasG1c && Shortest(_graph, Dependency.WriteRead, Reads | orders) is { } g1c)
            {
                hasG1c = true;
                yield return Classified(g1c);
            }

            if (!hasSingle && Shortest(_doubled, Dependency.ReadWrite, Data | orders) is { } nonadjacent)
            {
                var single = Shortest(_graph, Dependency.ReadWrite, Reads | orders);
                if (single is not null || !hasNonadjacent)
                    yield return Classified(single ?? nonadjacent);
                hasSingle = single is not null;
                hasNonadjacent = hasG2 = true;
            }

            if (!hasG2 && Shortest(_graph, Dependency.ReadWrite, Data | orders) is { } g2)
            {
                hasG2 = true;
                yield return Classified(g2);
            }
        }
    }

    private static Cycle Classified(IReadOnlyList<CycleStep> steps)
    {
        var kinds = steps.Select(step => step.Kind).ToArray();
        var order = kinds.Contains(Dependency.RealTime) ? TransactionOrder.RealTime : kinds.Contains(Dependency.Session) ? TransactionOrder.Session : TransactionOrder.Free;
        var missed = kinds.Count(kind => kind == Dependency.ReadWrite);
        var isAdjacent = kinds.Zip(kinds.Skip(1).Append(kinds[0])).Any(pair => pair is (Dependency.ReadWrite, Dependency.ReadWrite));
        var cycle = missed switch
        {
            0 => kinds.Contains(Dependency.WriteRead) ? 1 : 0,
            1 => 2,
            _ => isAdjacent ? 4 : 3,
        };
        return new Cycle(AnomalyClass.OfCycle(cycle, order), steps);
    }

    /// <summary>Extracts the part of the graph that lies on cycles, and adds session-order edges.</summary>
    private Digraph Cut(Digraph whole, Components cyclic)
    {
        var number = new Dictionary<int, int>(_nodes.Length);
        for (var i = 0; i < _nodes.Length; i++)
            number[_nodes[i]] = i;
        return new Digraph.Builder().Build(_nodes.Length, edges =>
        {
            var lastOf = new Dictionary<int, int>();
            for (var i = 0; i < _nodes.Length; i++)
            {
                _deadline.Tick();
                var targets = whole.TargetsOf(_nodes[i]);
                var kinds = whole.KindsOf(_nodes[i]);
                for (var edge = 0; edge < targets.Length; edge++)
                {
                    if (cyclic.Join(_nodes[i], targets[edge]))
                        edges.Link(i, number[targets[edge]], kinds[edge]);
                }

                if (_nodes[i] >= _table.Count)
                    continue;
                var process = _table.Calls[_nodes[i]].Process.Number;
                if (lastOf.TryGetValue(process, out var last) && _table.CommittedAt[_nodes[last]] != Call.Never)
                    edges.Link(last, i, Dependency.Session);
                lastOf[process] = i;
            }
        });
    }

    /// <summary>Finds a short cycle that starts with an edge of the given kind.</summary>
    /// <param name="graph">The graph, or the doubled one.</param>
    /// <param name="through">The kind of the first edge.</param>
    /// <param name="others">The allowed kinds of all other edges.</param>
    /// <returns>
    /// Null if there is none. If <paramref name="through"/> is not among <paramref name="others"/>, it is also null if no cycle was found
    /// within <see cref="MostSteps"/> edges.
    /// </returns>
    private List<CycleStep>? Shortest(Digraph graph, Dependency through, Dependency others)
    {
        var components = graph.ComponentsOf(through | others, _deadline);
        if (components.Count == 0)
            return null;
        var search = new WayBack(graph, components, others, _deadline);
        foreach (var isAtOnce in new[] { true, false })
        {
            for (var from = 0; from < graph.Count; from++)
            {
                var targets = graph.TargetsOf(from);
                var kinds = graph.KindsOf(from);
                for (var edge = 0; edge < targets.Length; edge++)
                {
                    if (kinds[edge] != through || !components.Join(from, targets[edge]))
                        continue;
                    if (isAtOnce)
                        search.TryAtOnce(from, targets[edge], through, IsBefore(targets[edge], from, graph, others));
                    else
                        search.Try(from, targets[edge], through);
                    if (search.Best?.Count == 2 || search.Steps > MostSteps)
                        return Named(search.Best, graph);
                }
            }
        }

        return Named(search.Best, graph);
    }

    /// <summary>
    /// Whether one transaction ended before the other began. This compares their times directly instead of following relays.
    /// </summary>
    private bool IsBefore(int one, int other, Digraph graph, Dependency allowed)
    {
        var half = graph == _doubled ? 2 : 1;
        return (allowed & Dependency.RealTime) != 0 && _nodes[one / half] < _table.Count
            && _table.CommittedAt[_nodes[one / half]] < _table.BeganAt[_nodes[other / half]];
    }

    private List<CycleStep>? Named(List<CycleStep>? steps, Digraph graph)
    {
        var half = graph == _doubled ? 2 : 1;
        return steps is null ? null : [.. steps.Select(step => new CycleStep(_nodes[step.From / half], _nodes[step.To / half], step.Kind))];
    }

    /// <summary>
    /// Breadth-first search for the shortest path from the end of an edge back to its start. Relays do not count as steps.
    /// </summary>
    private sealed class WayBack(Digraph graph, Components components, Dependency allowed, Deadline deadline)
    {
        private readonly int[] _visit = new int[graph.Count];
        private readonly int[] _cameFrom = new int[graph.Count];
        private readonly Dependency[] _cameBy = new Dependency[graph.Count];
        private int _visits;
        private List<int> _layer = [];
        private List<int> _next = [];

        public List<CycleStep>? Best { get; private set; }

        public long Steps { get; private set; }

        /// <summary>Looks only for a cycle of two transactions.</summary>
        /// <inheritdoc cref="Try"/>
        /// <param name="isBefore">Whether the second had ended before the first began.</param>
        public void TryAtOnce(int from, int to, Dependency kind, bool isBefore)
        {
            var targets = graph.TargetsOf(to);
            var kinds = graph.KindsOf(to);
            Steps++;
            for (var edge = 0; edge < targets.Length && !IsRelay(to); edge++)
            {
                if (targets[edge] == from && (kinds[edge] & allowed) != 0)
                    Best = [new CycleStep(from, to, kind), new CycleStep(to, from, kinds[edge])];
            }

            if (isBefore)
                Best ??= [new CycleStep(from, to, kind), new CycleStep(to, from, Dependency.RealTime)];
        }

        /// <param name="from">The transaction where the edge begins.</param>
        /// <param name="to">Where it ends: a transaction or a relay.</param>
        public void Try(int from, int to, Dependency kind)
        {
            _visits++;
            _layer.Clear();
            (_visit[to], _cameFrom[to], _cameBy[to]) = (_visits, from, kind);
            _layer.Add(to);
            for (var length = IsRelay(to) ? 1 : 2; _layer.Count > 0 && (Best is null || length < Best.Count); length++)
            {
                _next.Clear();
                for (var i = 0; i < _layer.Count; i++)
                {
                    if (Expand(_layer[i], from))
                        return;
                }

                (_layer, _next) = (_next, _layer);
            }
        }

        private bool Expand(int node, int goal)
        {
            var targets = graph.TargetsOf(node);
            var kinds = graph.KindsOf(node);
            for (var edge = 0; edge < targets.Length; edge++)
            {
                deadline.Tick();
                Steps++;
                var (target, kind) = (targets[edge], kinds[edge]);
                if ((kind & allowed) == 0 || !components.Join(node, target))
                    continue;
                if (target == goal)
                {
                    Best = StepsTo(goal, node, kind);
                    return true;
                }

                if (_visit[target] == _visits)
                    continue;
                (_visit[target], _cameFrom[target], _cameBy[target]) = (_visits, node, kind);
                (IsRelay(target) ? _layer : _next).Add(target);
            }

            return false;
        }

        /// <summary>Whether a node is a relay. All edges from a relay have the kind Relay, and no other edges do.</summary>
        private bool IsRelay(int node) => graph.KindsOf(node) is [Dependency.Relay, ..];

        private List<CycleStep> StepsTo(int goal, int node, Dependency kind)
        {
            var (steps, end) = (new List<CycleStep>(), goal);
            while (true)
            {
                // A path through relays has the kind of its first edge.
                while (kind == Dependency.Relay)
                    (node, kind) = (_cameFrom[node], _cameBy[node]);
                steps.Add(new CycleStep(node, end, kind));
                if (node == goal)
                    break;
                (end, kind, node) = (node, _cameBy[node], _cameFrom[node]);
            }

            steps.Reverse();
            return steps;
        }
    }
}
