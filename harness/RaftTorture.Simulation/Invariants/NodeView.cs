namespace RaftTorture.Simulation.Invariants;

/// <summary>The real state of a node, as the simulator sees it. It is updated with each step. The log is the node's own list, not a copy.</summary>
public sealed record NodeView(NodeId Id, int Incarnation, Role Role, Term Term, LogIndex CommitIndex, IReadOnlyList<Entry> Log)
{
    public Role Role { get; set; } = Role;

    public Term Term { get; set; } = Term;

    public LogIndex CommitIndex { get; set; } = CommitIndex;

    /// <summary>The position just before the log.</summary>
    public LogPosition Start { get; set; } = LogPosition.Start;

    /// <summary>The last index of its latest snapshot.</summary>
    public LogIndex SnapshotIndex { get; set; }

    public Configuration Configuration { get; set; } = Configuration.Empty;

    /// <summary>A leader's state for each follower; empty for other roles. This is the node's own array, not a copy.</summary>
    public ImmutableArray<Progress> Followers { get; set; } = [];

    public LogIndex LastIndex => Start.Index + Log.Count;

    public Entry this[LogIndex index] => Log[(int)(index.Value - Start.Index.Value) - 1];

    /// <summary>The term at an index in the log or just before it.</summary>
    public Term TermAt(LogIndex index) => index == Start.Index ? Start.Term : this[index].Term;

    /// <summary>Whether its log has the entry, by index and term, or had it before compaction.</summary>
    public bool Holds(Entry entry) => entry.Index < Start.Index || (entry.Index <= LastIndex && TermAt(entry.Index) == entry.Term);

    public static NodeView Of(RaftCore core, int incarnation)
    {
        var view = new NodeView(core.Id, incarnation, core.Role, core.Term, core.CommitIndex, core.Entries);
        view.Look(core);
        return view;
    }

    /// <summary>Reads the current state of the node.</summary>
    public void Look(RaftCore core)
    {
        (Role, Term, CommitIndex) = (core.Role, core.Term, core.CommitIndex);
        (Start, SnapshotIndex) = (core.LogStart, core.Snapshot.LastIndex);
        (Configuration, Followers) = (core.Configuration, core.Followers);
    }
}

/// <summary>The contents of a snapshot, as the simulator sees them.</summary>
/// <param name="Meta">The entries that it replaces.</param>
public sealed record SnapshotView(SnapshotMeta Meta, ulong StateHash);
