namespace RaftTorture.Checking.Objects.Registers.Search;

/// <summary>
/// The moves that led to each configuration of a breadth-first search, as a tree with links to the parents. Dead branches are removed when
/// the tree has doubled. What remains is little more than one path, because configurations share recent ancestors.
/// </summary>
internal sealed class PathTree(SearchBudget budget)
{
    public const int Root = -1;

    private const int FirstNodes = 1024;

    private Node[] _nodes = new Node[FirstNodes];
    private int _count;

    private readonly record struct Node(int Parent, int Time, Move Move);

    /// <summary>Whether to call <see cref="Prune"/> before adding more.</summary>
    public bool IsFull => _count > _nodes.Length / 2;

    /// <returns>The node; <see cref="Root"/> if there is no memory, which the budget records.</returns>
    public int Add(int parent, int time, Move move)
    {
        if (_count == _nodes.Length && !budget.TryGrow(ref _nodes))
            return Root;
        _nodes[_count] = new Node(parent, time, move);
        return _count++;
    }

    /// <summary>Removes all nodes that do not lead to one of the given nodes.</summary>
    /// <param name="ends">The nodes to keep. They are renumbered in place; negative values are not changed.</param>
    public void Prune(params IReadOnlyList<Memory<int>> ends)
    {
        var isLive = new bool[_count];
        foreach (var end in ends.SelectMany(part => part.ToArray()))
        {
            for (var node = end; node >= 0 && !isLive[node]; node = _nodes[node].Parent)
            {
                budget.Deadline.Tick();
                isLive[node] = true;
            }
        }

        var moved = new int[_count];
        var kept = 0;
        for (var node = 0; node < _count; node++)
        {
            budget.Deadline.Tick();
            if (!isLive[node])
                continue;
            var parent = _nodes[node].Parent;
            _nodes[kept] = _nodes[node] with { Parent = parent == Root ? Root : moved[parent] };
            moved[node] = kept++;
        }

        foreach (var part in ends)
        {
            foreach (ref var end in part.Span)
                end = end < 0 ? end : moved[end];
        }

        _count = kept;
        if (IsFull)
            budget.TryGrow(ref _nodes);
    }

    /// <summary>The moves from the root to a node, in order.</summary>
    public IReadOnlyList<(int Time, Move Move)> PathTo(int node)
    {
        var path = new List<(int Time, Move Move)>();
        for (; node != Root; node = _nodes[node].Parent)
            path.Add((_nodes[node].Time, _nodes[node].Move));
        path.Reverse();
        return path;
    }
}
