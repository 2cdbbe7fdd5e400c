using RaftTorture.Simulation.Disks;

namespace RaftTorture.Simulation.Invariants;

/// <summary>
/// Tracks the durable state of a node's disk without reading its bytes at every step. Writes become durable when the simulated disk has no unflushed
/// data left, whatever the node assumes. At each start the disk is read and must agree.
/// </summary>
internal sealed class DurabilityModel(NodeId owner, Configuration founding)
{
    private const string SegmentPrefix = "log-";

    private readonly List<Effect> _written = [];

    public DurableStateView Storage { get; } = new(owner);

    /// <summary>Records the log writes among these effects.</summary>
    public void Write(ImmutableArray<Effect> effects)
    {
        foreach (var effect in effects)
        {
            if (effect is Effect.Persist or Effect.InstallSnapshot or Effect.Compact)
                _written.Add(effect);
        }
    }

    /// <summary>Records that the node has called fsync. Its writes are durable only if the disk has really stored them.</summary>
    public void Flush(MemoryDisk disk)
    {
        if (disk.IsDurable(SegmentPrefix))
            BecomeDurable();
    }

    /// <summary>Records a snapshot as durable. A snapshot gets its final name only after it is fsynced.</summary>
    public void Save(SnapshotMeta snapshot) => Storage.Save(snapshot);

    /// <summary>Records that the disk was replaced.</summary>
    /// <param name="backup">What the new disk holds; null if it is empty.</param>
    public void Wipe(Recovered? backup)
    {
        _written.Clear();
        Storage.Wipe();
        if (backup is null)
            return;
        Storage.Save(backup.Snapshot);
        Storage.StartLogBehind(backup.Snapshot with { LastIndex = backup.LogStart.Index, LastTerm = backup.LogStart.Term });
        Storage.Flush(new Effect.Persist(backup.HardState, backup.Entries));
    }

    /// <summary>
    /// Updates the model after a node has started and read its disk. The batch that was being written is either complete or absent.
    /// </summary>
    public void Settle(Recovered found)
    {
        Storage.Save(found.Snapshot);
        if (!Agrees(found))
            BecomeDurable();
        _written.Clear();
        Storage.Recover(founding);
        if (found.LogStart.Index > Storage.LogStart.Index && found.LogStart.Index <= Storage.SnapshotIndex)
            Storage.CompactTo(found.LogStart.Index); // Old segments may have been deleted without a log write.
    }

    private bool Agrees(Recovered found) =>
        found.HardState == Storage.HardState
        && found.LogStart.Index + found.Entries.Length == Storage.LastIndexAfterCrash
        && (found.Entries.IsEmpty || Storage.Holds(found.Entries[^1]));

    private void BecomeDurable()
    {
        foreach (var effect in _written)
        {
            if (effect is Effect.Persist persist)
                Storage.Flush(persist);
            else if (effect is Effect.InstallSnapshot install)
                Storage.StartLogBehind(install.Snapshot, install.KeepsLog);
            else if (effect is Effect.Compact compact)
                Storage.CompactTo(compact.UpTo);
        }

        _written.Clear();
    }
}
