namespace RaftTorture.Replica.Storage;

/// <summary>The write-ahead log of a node: term, vote and entries. <see cref="StorageFormat"/> describes its files.</summary>
/// <remarks>
/// Writes are collected in memory and written as one batch with the next flush (group commit). After a crash, a batch is either complete or
/// absent. A failed flush is never repeated, because the kernel may have dropped the pages and report success the second time. The log then
/// refuses all further work, and the node must stop.
/// </remarks>
public sealed class LogStore : IDisposable
{
    private readonly LogSegments _segments;
    private readonly SnapshotStore _snapshots;
    private readonly Configuration _founding;
    private readonly DiskBindingTable _bindings;
    private readonly BatchBuffer _batch = new();
    private HardState _hardState;
    private LogPosition _last;
    private LogIndex _start;
    private bool _hasFailed;

    private LogStore(
        LogSegments segments, SnapshotStore snapshots, Configuration founding, DiskBindingTable pins, HardState hardState, LogIndex start, LogPosition last)
    {
        _segments = segments;
        _snapshots = snapshots;
        _founding = founding;
        _bindings = pins;
        _hardState = hardState;
        _start = start;
        _last = last;
    }

    public int SegmentCount => _segments.Count;

    /// <summary>Writes a hard state and entries, in this order. They are durable once the next <see cref="Flush"/> has returned.</summary>
    /// <param name="hardState">The new term and vote, or null if they did not change.</param>
    /// <param name="entries">Consecutive entries. They replace everything in the log from the first one's index on.</param>
    /// <exception cref="ArgumentException">The entries leave a gap, or replace entries that a snapshot covers.</exception>
    public void Write(HardState? hardState, ReadOnlySpan<Entry> entries)
    {
        ThrowIfFailed();
        RequireConsecutive(entries);
        if (hardState is { } state)
        {
            LogRecord.Write(state, _batch);
            _hardState = state;
        }

        foreach (var entry in entries)
            LogRecord.Write(entry, _batch);
        if (!entries.IsEmpty)
            _last = new LogPosition(entries[^1].Index, entries[^1].Term);
    }

    /// <summary>Records the disk of a member. Durable with the next <see cref="Flush"/>.</summary>
    /// <param name="joinedAt">Index of the entry that added it.</param>
    /// <param name="incarnation">The id of its data directory.</param>
    public void BindDisk(NodeId node, LogIndex joinedAt, Incarnation incarnation)
    {
        ThrowIfFailed();
        var diskBinding = new DiskBinding(node, joinedAt, incarnation);
        LogRecord.Write(diskBinding, _batch);
        _bindings.Set(diskBinding);
    }

    /// <summary>The recorded disk of a member; null if it has never connected.</summary>
    public Incarnation? DiskOf(NodeId node, LogIndex joinedAt) => _bindings.Find(node, joinedAt);

    /// <summary>Makes everything written so far durable. Does nothing if there are no new writes.</summary>
    /// <exception cref="IOException">The flush failed. Nothing written since the last successful flush may be relied on.</exception>
    public void Flush()
    {
        ThrowIfFailed();
        if (_batch.IsEmpty)
            return;
        _hasFailed = true;
        _segments.Append(_batch);
        if (_segments.IsLastFull)
        {
            _segments.CloseLast(_last.Index);
            BeginSegment();
        }

        _hasFailed = false;
    }

    /// <summary>Starts the log after an installed snapshot, which must be durable already. Durable on return.</summary>
    /// <param name="position">The last position that the snapshot covers.</param>
    /// <param name="keepsLog">
    /// Whether the log holds that entry. If so, the entries after it stay; if not, the whole log is discarded (section 7).
    /// </param>
    /// <exception cref="ArgumentException">No durable snapshot covers this position.</exception>
    public void StartBehind(LogPosition position, bool keepsLog)
    {
        ThrowIfFailed();
        RequireSnapshot(position.Index);
        if (keepsLog)
            return;
        LogRecord.WriteStart(position, _batch);
        _last = position;
        _start = position.Index;
        Flush();
        _segments.ForgetClosed();
    }

    /// <summary>Deletes segments that hold only entries up to an index. Some of these entries may remain in other segments.</summary>
    /// <param name="upTo">The last index that is not needed.</param>
    /// <exception cref="ArgumentException">No durable snapshot covers it.</exception>
    public void Compact(LogIndex upTo)
    {
        ThrowIfFailed();
        RequireSnapshot(upTo);
        _hasFailed = true;
        _segments.Compact(upTo);
        _hasFailed = false;
    }

    public void Dispose() => _segments.Dispose();

    /// <summary>Creates a log in an empty directory. It is durable on return.</summary>
    internal static LogStore Create(IDisk disk, StorageOptions options, SnapshotStore snapshots, Incarnation incarnation, Configuration founding)
    {
        var segments = LogSegments.Empty(disk, options.SegmentBytes, incarnation);
        var log = new LogStore(segments, snapshots, founding, new DiskBindingTable(), HardState.Initial, LogIndex.Zero, LogPosition.Start);
        try
        {
            log.BeginSegment();
            return log;
        }
        catch
        {
            log.Dispose();
            throw;
        }
    }

    internal static LogStore Open(IDisk disk, StorageOptions options, SnapshotStore snapshots, RecoveredLog recovered)
    {
        var segments = LogSegments.Resume(disk, options.SegmentBytes, recovered);
        var log = recovered.Content;
        return new LogStore(segments, snapshots, recovered.Founding, log.DiskBindings, log.HardState, log.Start.Index, log.Last);
    }

    /// <summary>Repeats the state recorded in earlier segments, so that they can be deleted.</summary>
    private void BeginSegment()
    {
        LogRecord.WriteCheckpoint(_last, _batch);
        LogRecord.Write(_hardState, _batch);
        LogRecord.Write(_founding, _batch);
        foreach (var binding in _bindings.All)
            LogRecord.Write(binding, _batch);
        _segments.Begin(_batch);
    }

    private void ThrowIfFailed()
    {
        if (_hasFailed)
            throw new InvalidOperationException("the log has failed before: its node must stop and recover from disk");
    }

    /// <summary>Throws unless a snapshot covers the index. This is the last check before data is deleted for good.</summary>
    private void RequireSnapshot(LogIndex upTo)
    {
        var included = _snapshots.Latest?.LastIndex ?? LogIndex.Zero;
        if (upTo > included)
            throw new ArgumentException($"the log up to {upTo} is still needed: the latest snapshot ends at {included}", nameof(upTo));
    }

    private void RequireConsecutive(ReadOnlySpan<Entry> entries)
    {
        if (entries.IsEmpty)
            return;
        var expected = entries[0].Index;
        if (expected <= _start || expected > _last.Index.Next)
            throw new ArgumentException($"entry {entries[0]} leaves a gap in a log from {_start.Next} to {_last.Index}", nameof(entries));
        foreach (var entry in entries)
        {
            if (entry.Index != expected)
                throw new ArgumentException($"entry {entry} is at the place of {expected}", nameof(entries));
            expected = expected.Next;
        }
    }
}
