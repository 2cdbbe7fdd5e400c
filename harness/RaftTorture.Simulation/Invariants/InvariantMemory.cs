namespace RaftTorture.Simulation.Invariants;

/// <summary>All entries that any node has ever considered committed, with the term in which that was first seen.</summary>
internal sealed class CommitLedger
{
    private readonly List<(Entry Entry, Term CommittedIn)> _committed = [];

    public IReadOnlyList<(Entry Entry, Term CommittedIn)> Committed => _committed;

    public LogIndex LastIndex => new(_committed.Count);

    public void Note(NodeView node)
    {
        while (LastIndex < node.CommitIndex)
            _committed.Add((node[LastIndex.Next], node.Term));
    }
}

/// <summary>The current leader of each term, with its log.</summary>
internal sealed class CurrentLeaders
{
    private readonly PerNode<NodeView> _leaders = new();

    public void Note(NodeView node) => _leaders[node.Id] = node.Role == Role.Leader ? node : null;

    /// <summary>The current leader of a term; null if it has none.</summary>
    public NodeView? Of(Term term)
    {
        foreach (var leader in _leaders.All)
        {
            if (leader?.Term == term)
                return leader;
        }

        return null;
    }
}

/// <summary>One value for each node, in an array: invariants read it at every step, and hashing would be slower.</summary>
internal sealed class PerNode<T>
{
    private T?[] _values = new T?[8];

    public ref T? this[NodeId node]
    {
        get
        {
            if (node.Value >= _values.Length)
                Array.Resize(ref _values, 2 * node.Value);
            return ref _values[node.Value];
        }
    }

    /// <summary>In order of ids, with the default value for unset nodes.</summary>
    public ReadOnlySpan<T?> All => _values;
}
