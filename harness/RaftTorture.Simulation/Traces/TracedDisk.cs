using RaftTorture.Simulation.Invariants;

namespace RaftTorture.Simulation.Traces;

/// <summary>The durable state of a node as its trace reports it: written data count as durable when the node reports the flush.</summary>
internal sealed class TracedDisk(DurableStateView storage)
{
    private readonly List<Effect> _written = [];

    public DurableStateView Storage { get; } = storage;

    /// <summary>Records a write of entries or a compaction.</summary>
    public void Write(Effect effect) => _written.Add(effect);

    /// <summary>
    /// Records an installed snapshot, which replaces the log either up to its last entry or completely. In the second case all pending
    /// writes are dropped.
    /// </summary>
    public void Install(Effect.InstallSnapshot install)
    {
        if (install.KeepsLog)
        {
            _written.Add(install);
            return;
        }

        _written.Clear();
        Storage.StartLogBehind(install.Snapshot, install.KeepsLog);
    }

    public void Flush(HardState hardState)
    {
        foreach (var effect in _written)
            Carry(effect);
        _written.Clear();
        Storage.Flush(new Effect.Persist(hardState, [])); // Last, because the term may have changed after entries were written.
    }

    /// <summary>
    /// Updates the state after a node has restarted and read its disk. A killed node has often written more than its trace shows, so what
    /// it found is accepted. But if it found less than the trace reported, the reported state is kept, and <see cref="RestartFidelity"/>
    /// detects the difference.
    /// </summary>
    public void Settle(Recovered found)
    {
        _written.Clear();
        if (!IsOlder(found))
            Take(found);
    }

    /// <summary>Replaces the state by what was found on the disk.</summary>
    public void Take(Recovered found)
    {
        Storage.Save(found.Snapshot);
        if (found.LogStart.Index > Storage.LogStart.Index)
            Storage.StartLogBehind(new SnapshotMeta(found.LogStart.Index, found.LogStart.Term, found.Snapshot.Configuration));
        Storage.Flush(new Effect.Persist(found.HardState, [.. found.Entries.Where(entry => entry.Index > Storage.LogStart.Index)]));
    }

    /// <summary>Whether the disk has an older term, another vote, an older snapshot, or a shorter log than reported.</summary>
    private bool IsOlder(Recovered found)
    {
        var (was, now) = (Storage.HardState, found.HardState);
        var last = found.LogStart.Index + found.Entries.Length;
        return now.Term < was.Term
            || (now.Term == was.Term && was.VotedFor is not null && now.VotedFor != was.VotedFor)
            || found.Snapshot.LastIndex < Storage.SnapshotIndex
            || (last < Storage.LastIndexAfterCrash && (found.Entries.IsEmpty || Storage.Holds(found.Entries[^1])));
    }

    private void Carry(Effect effect)
    {
        if (effect is Effect.Persist persist)
            Storage.Flush(persist);
        else if (effect is Effect.InstallSnapshot install)
            Storage.StartLogBehind(install.Snapshot);
        else if (effect is Effect.Compact compact && compact.UpTo <= Storage.LastIndex)
            Storage.CompactTo(compact.UpTo);
    }
}
