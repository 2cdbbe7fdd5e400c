using System.Buffers;

namespace RaftTorture.Checking.Transactions;

/// <summary>Why one transaction must come before another (Adya 1999). Flags, so that searches can allow several.</summary>
[Flags]
internal enum Dependency : byte
{
    None = 0,

    /// <summary>The second overwrote or extended what the first had written.</summary>
    WriteWrite = 1,

    /// <summary>The second read what the first had written.</summary>
    WriteRead = 2,

    /// <summary>The second overwrote or extended what the first had read (an anti-dependency).</summary>
    ReadWrite = 4,

    /// <summary>The same process called them in this order.</summary>
    Session = 8,

    /// <summary>The first had ended before the second began.</summary>
    RealTime = 16,

    /// <summary>An edge from a relay. A relay is a helper node that stands for many edges, each of the kind that leads into it.</summary>
    Relay = 32,
}

/// <summary>A directed graph with labelled edges, stored by their source node.</summary>
internal sealed class Digraph
{
    // These arrays may be longer than the graph needs.
    private readonly int[] _first;
    private readonly int[] _targets;
    private readonly Dependency[] _kinds;

    private Digraph(int count, int[] first, int[] targets, Dependency[] kinds) => (Count, _first, _targets, _kinds) = (count, first, targets, kinds);

    public int Count { get; }

    public ReadOnlySpan<int> TargetsOf(int node) => _targets.AsSpan(_first[node].._first[node + 1]);

    public ReadOnlySpan<Dependency> KindsOf(int node) => _kinds.AsSpan(_first[node].._first[node + 1]);

    /// <summary>Finds strongly connected components: sets of nodes that all reach each other, in little memory (Pearce 2016).</summary>
    /// <param name="allowed">The edges to follow.</param>
    /// <param name="used">An earlier result whose memory is reused. That result becomes invalid.</param>
    /// <returns>
    /// For each node the number of its component, from 0; <see cref="Components.Alone"/> if it is on no cycle. The graph has no edge from a node to itself.
    /// </returns>
    public Components ComponentsOf(Dependency allowed, Deadline deadline, Components? used = null)
    {
        // The earliest node that each one is known to reach, by order of visit from 1. Those of finished components get a larger number.
        var earliest = used?.Of.Length >= Count ? used.Of : new int[Count];
        earliest.AsSpan(0, Count).Clear();

        // The arrays are rented, because they are large and a search for an order needs them several times. "nodes" holds two stacks. Its
        // front is the path from the root, where a node that reaches an earlier one is stored as its complement. Its back holds the visited
        // nodes whose component is not finished.
        var (edge, nodes) = (ArrayPool<int>.Shared.Rent(Count), ArrayPool<int>.Shared.Rent(Count));
        var (path, open, visited, found) = (0, Count, 0, 0);
        for (var root = 0; root < Count; root++)
        {
            deadline.Tick();
            if (earliest[root] == 0)
                Enter(root);
            while (path > 0)
            {
                var node = nodes[path - 1] < 0 ? ~nodes[path - 1] : nodes[path - 1];
                if (edge[node] < _first[node + 1])
                {
                    var at = edge[node]++;
                    if ((_kinds[at] & allowed) == 0)
                        continue;
                    if (earliest[_targets[at]] == 0)
                        Enter(_targets[at]);
                    else
                        Reach(node, _targets[at]);
                    continue;
                }

                if (nodes[--path] < 0)
                    nodes[--open] = node;
                else
                    Finish(node);
                if (path > 0)
                    Reach(nodes[path - 1] < 0 ? ~nodes[path - 1] : nodes[path - 1], node);
            }
        }

        ArrayPool<int>.Shared.Return(edge);
        ArrayPool<int>.Shared.Return(nodes);
        for (var node = 0; node < Count; node++)
            earliest[node] = int.MaxValue - 1 - earliest[node];
        return new Components(earliest, found);

        void Enter(int node)
        {
            deadline.Tick();
            earliest[node] = ++visited;
            edge[node] = _first[node];
            nodes[path++] = node;
        }

        void Reach(int last, int next)
        {
            if (earliest[next] >= earliest[last])
                return;
            earliest[last] = earliest[next];
            nodes[path - 1] = ~last;
        }

        void Finish(int root)
        {
            var isAlone = open == Count || earliest[nodes[open]] < earliest[root];
            var number = int.MaxValue - 1 - (isAlone ? Components.Alone : found++);
            while (open < Count && earliest[nodes[open]] >= earliest[root])
                earliest[nodes[open++]] = number;
            earliest[root] = number;
        }
    }

    /// <summary>
    /// Builds a graph whose cycles are exactly those that snapshot isolation forbids: cycles without two consecutive anti-dependencies
    /// (Cerone and Gotsman 2016). Node n becomes 2n and 2n + 1. The latter is reached by an anti-dependency, and none leaves it.
    /// </summary>
    public Digraph Doubled(Deadline deadline)
    {
        return new Builder().Build(Count * 2, edges =>
        {
            for (var node = 0; node < Count; node++)
            {
                deadline.Tick();
                for (var edge = _first[node]; edge < _first[node + 1]; edge++)
                {
                    var (target, kind) = (_targets[edge] * 2, _kinds[edge]);
                    edges.Link(node * 2, kind == Dependency.ReadWrite ? target + 1 : target, kind);
                    if (kind != Dependency.ReadWrite)
                        edges.Link((node * 2) + 1, kind == Dependency.Relay ? target + 1 : target, kind);
                }
            }
        });
    }

    /// <summary>Builds a graph in two passes, so that its edges need no temporary copy.</summary>
    internal sealed class Builder
    {
        // For each node: its number of edges in the first pass, and the position of its next edge in the second.
        private int[] _first = [];
        private int[] _targets = [];
        private Dependency[] _kinds = [];
        private bool _isStoring;

        public int Nodes { get; private set; }

        /// <summary>Builds a graph. It reuses the memory of the previous graph, which becomes invalid.</summary>
        /// <param name="nodes">The number of nodes. More can be added.</param>
        /// <param name="link">
        /// Adds all edges, in any order. It is called twice, to count and then to store them, and must add the same edges both times.
        /// </param>
        public Digraph Build(int nodes, Action<Builder> link)
        {
            if (_first.Length <= nodes)
                _first = new int[nodes + 1];
            Array.Clear(_first);
            (Nodes, _isStoring) = (nodes, false);
            link(this);
            for (var node = 0; node < Nodes; node++)
                _first[node + 1] += _first[node];
            if (_targets.Length < _first[Nodes])
                (_targets, _kinds) = (new int[_first[Nodes]], new Dependency[_first[Nodes]]);
            (Nodes, _isStoring) = (nodes, true);
            link(this);

            // Each entry now points to the first edge of the next node, so shift them by one.
            _first.AsSpan(0, Nodes).CopyTo(_first.AsSpan(1));
            _first[0] = 0;
            return new Digraph(Nodes, _first, _targets, _kinds);
        }

        public int AddNode()
        {
            if (Nodes + 1 == _first.Length)
                Array.Resize(ref _first, (_first.Length * 3 / 2) + 1);
            return Nodes++;
        }

        public void Link(int from, int to, Dependency kind)
        {
            if (!_isStoring)
            {
                _first[from + 1]++;
                return;
            }

            var at = _first[from]++;
            (_targets[at], _kinds[at]) = (to, kind);
        }
    }
}

/// <param name="Of">
/// For each node the number of its component, from 0; <see cref="Alone"/> if it is on no cycle. The array may be longer than the graph
/// needs.
/// </param>
/// <param name="Count">The number of components with more than one node.</param>
internal sealed record Components(int[] Of, int Count)
{
    public const int Alone = -1;

    public bool Join(int one, int other) => Of[one] == Of[other] && Of[one] != Alone;
}
