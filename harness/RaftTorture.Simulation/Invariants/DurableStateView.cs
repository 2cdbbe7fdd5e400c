namespace RaftTorture.Simulation.Invariants;

/// <summary>The durable state of a node: what a power cut at this moment would leave.</summary>
public class DurableStateView(NodeId owner)
{
    private readonly List<Entry> _entries = [];

    /// <summary>For each term, the highest log index that was durable in that term. A later leader may have truncated the log since.</summary>
    private readonly Dictionary<Term, LogIndex> _reached = [];

    public NodeId Owner { get; } = owner;

    /// <summary>The number of the disk, which increases with each wipe.</summary>
    public int Disk { get; private set; }

    public HardState HardState { get; private set; } = HardState.Initial;

    /// <summary>The latest snapshot, or null if there is none.</summary>
    public SnapshotMeta? Snapshot { get; private set; }

    /// <summary>The last index of the latest snapshot; 0 if there is none.</summary>
    public LogIndex SnapshotIndex => Snapshot?.LastIndex ?? LogIndex.Zero;

    /// <summary>The position just before <see cref="Entries"/>.</summary>
    public LogPosition LogStart { get; private set; } = LogPosition.Start;

    public IReadOnlyList<Entry> Entries => _entries;

    public LogIndex LastIndex => LogStart.Index + _entries.Count;

    public void Flush(Effect.Persist write)
    {
        HardState = write.HardState ?? HardState;
        if (write.Entries.IsEmpty)
            return;
        var first = OffsetOf(write.Entries[0].Index);
        _entries.RemoveRange(first, _entries.Count - first);
        _entries.AddRange(write.Entries.AsSpan());
        _reached[HardState.Term] = LogIndex.Max(LastIndex, _reached.GetValueOrDefault(HardState.Term));
    }

    /// <summary>Whether the log reaches the index now, or did so in the given term.</summary>
    public bool HasReached(LogIndex index, Term term) => LastIndex >= index || _reached.GetValueOrDefault(term) >= index;

    /// <summary>Replaces an older snapshot. The log does not change.</summary>
    public void Save(SnapshotMeta snapshot)
    {
        if (snapshot.LastIndex > SnapshotIndex)
            Snapshot = snapshot;
    }

    /// <summary>Removes the entries up to and including an index.</summary>
    public void CompactTo(LogIndex upTo)
    {
        if (upTo <= LogStart.Index)
            return;
        var start = new LogPosition(upTo, _entries[OffsetOf(upTo)].Term);
        _entries.RemoveRange(0, OffsetOf(upTo) + 1);
        LogStart = start;
    }

    /// <summary>
    /// Removes the entries that a snapshot replaces. If the log does not contain the snapshot's last entry, it is removed completely (section 7).
    /// </summary>
    /// <param name="keepsLog">Whether the node keeps later entries. If not, the log is removed completely in any case.</param>
    public void StartLogBehind(SnapshotMeta snapshot, bool keepsLog = true)
    {
        if (keepsLog && TermAt(snapshot.LastIndex) == snapshot.LastTerm)
        {
            CompactTo(snapshot.LastIndex);
            return;
        }

        _entries.Clear();
        LogStart = new LogPosition(snapshot.LastIndex, snapshot.LastTerm);
    }

    /// <summary>
    /// The state with which a node starts. If the node crashed between writing a snapshot and truncating the log, the log is truncated now.
    /// </summary>
    public Recovered Recover(Configuration founding)
    {
        var ground = Snapshot ?? SnapshotMeta.Founding(founding);
        if (TermAt(ground.LastIndex) != ground.LastTerm)
            StartLogBehind(ground);
        return new Recovered(HardState, ground, LogStart, [.. _entries]);
    }

    /// <summary>Replaces the disk by an empty one.</summary>
    public virtual void Wipe()
    {
        _entries.Clear();
        _reached.Clear();
        (HardState, Snapshot, LogStart) = (HardState.Initial, null, LogPosition.Start);
        Disk++;
    }

    /// <summary>Whether the disk has the entry, by index and term. Compacted entries are in the snapshot.</summary>
    public bool Holds(Entry entry) => entry.Index < LogStart.Index || TermAt(entry.Index) == entry.Term;

    /// <summary>The last index of the log after a restart. A log that does not contain the snapshot's last entry is removed.</summary>
    public LogIndex LastIndexAfterCrash => MeetsSnapshot ? LastIndex : SnapshotIndex;

    private bool MeetsSnapshot => Snapshot is not { } snapshot || TermAt(snapshot.LastIndex) == snapshot.LastTerm;

    private Term? TermAt(LogIndex index) =>
        index == LogStart.Index ? LogStart.Term
        : index < LogStart.Index || index > LastIndex ? null
        : _entries[OffsetOf(index)].Term;

    private int OffsetOf(LogIndex index) => (int)(index.Value - LogStart.Index.Value - 1);
}
