namespace RaftTorture.Replica.Storage;

/// <summary>The data directory of a node: its log and its snapshots. <see cref="StorageFormat"/> describes the files.</summary>
public sealed class ReplicaStorage : IDisposable
{
    private ReplicaStorage(LogStore log, SnapshotStore snapshots, Recovered recovered, Incarnation incarnation)
    {
        Log = log;
        Snapshots = snapshots;
        Recovered = recovered;
        Incarnation = incarnation;
    }

    public LogStore Log { get; }

    public SnapshotStore Snapshots { get; }

    /// <summary>The state found when the directory was opened. Later writes do not change it.</summary>
    public Recovered Recovered { get; }

    /// <summary>The id of this directory.</summary>
    public Incarnation Incarnation { get; }

    /// <summary>Bytes that were truncated from the log's end because their flush never returned; 0 after a clean stop.</summary>
    public long TornTailBytes { get; private init; }

    /// <summary>
    /// Whether the <c>durable</c> file was missing or damaged, as a power cut may leave it, and has been rewritten. Without it, recovery
    /// cannot tell a corrupt last batch from a torn write.
    /// </summary>
    public bool WasMarkUnsound { get; private init; }

    /// <summary>
    /// Opens a data directory and recovers its state, or initialises an empty one. Nothing is changed until everything has been verified.
    /// </summary>
    /// <param name="disk">The data directory.</param>
    /// <param name="founding">
    /// The initial configuration. It is stored when the directory is initialised; later the stored one takes precedence.
    /// </param>
    /// <param name="newIncarnation">A random id, used if the directory is initialised now.</param>
    /// <param name="options">The defaults if null.</param>
    /// <exception cref="CorruptLogException">Data that was durable cannot be read. The node must not start.</exception>
    /// <exception cref="CorruptSnapshotException">The snapshot cannot be read. The node must not start.</exception>
    /// <exception cref="UnsupportedLogException">Another release wrote the directory.</exception>
    public static ReplicaStorage Open(IDisk disk, Configuration founding, ulong newIncarnation, StorageOptions? options = null)
    {
        options ??= new StorageOptions();
        if (disk.List().Contains(StorageFormat.Version1Log))
            throw new UnsupportedLogException(
                $"{disk.Describe(StorageFormat.Version1Log)}: log version 1 is from before the first release and cannot be read; move the data directory away");
        var snapshots = SnapshotStore.Read(disk, options);
        try
        {
            return LogRecovery.Read(disk) is { } log
                ? Resume(disk, options, snapshots, log)
                : Initialize(disk, options, snapshots, founding, new Incarnation(newIncarnation));
        }
        catch
        {
            snapshots.Dispose();
            throw;
        }
    }

    public void Dispose()
    {
        Log.Dispose();
        Snapshots.Dispose();
    }

    private static ReplicaStorage Initialize(IDisk disk, StorageOptions options, SnapshotStore snapshots, Configuration founding, Incarnation incarnation)
    {
        if (snapshots.Latest is { } latest)
            throw new CorruptLogException(disk.Describe(StorageFormat.SegmentName(1)), 0, $"the log is missing, although there is a snapshot at {latest.LastIndex}");
        snapshots.DeleteLeftovers();
        var log = LogStore.Create(disk, options, snapshots, incarnation, founding);
        return new ReplicaStorage(log, snapshots, Recovered.Nothing(founding), incarnation);
    }

    private static ReplicaStorage Resume(IDisk disk, StorageOptions options, SnapshotStore snapshots, RecoveredLog found)
    {
        var snapshot = snapshots.Latest ?? SnapshotMeta.Founding(found.Founding);
        var position = new LogPosition(snapshot.LastIndex, snapshot.LastTerm);
        RequireNoGap(disk, found, position);
        snapshots.DeleteLeftovers();
        var log = LogStore.Open(disk, options, snapshots, found);

        // The power failed after the snapshot was installed and before the log started after it (section 7).
        var isBehind = !found.Content.Holds(position);
        if (isBehind)
            log.StartBehind(position, keepsLog: false);
        var recovered = isBehind
            ? new Recovered(found.Content.HardState, snapshot, position, [])
            : new Recovered(found.Content.HardState, snapshot, found.Content.Start, [.. found.Content.Entries]);
        return new ReplicaStorage(log, snapshots, recovered, found.End.Incarnation)
        {
            TornTailBytes = found.TornTailBytes,
            WasMarkUnsound = !found.IsMarkValid,
        };
    }

    /// <summary>
    /// Checks that the snapshot covers all entries whose segments were deleted. If it does not, a newer snapshot was lost.
    /// </summary>
    private static void RequireNoGap(IDisk disk, RecoveredLog log, LogPosition snapshot)
    {
        if (log.Content.Start.Index <= snapshot.Index)
            return;
        var oldest = log.Closed.Count > 0 ? log.Closed[0].Segment : log.End.Segment;
        throw new CorruptLogException(
            disk.Describe(StorageFormat.SegmentName(oldest)),
            SegmentHeader.SizeBytes,
            $"the log starts after entry {log.Content.Start.Index}, but the latest snapshot ends at {snapshot.Index}: "
            + "earlier segments or a snapshot are missing");
    }
}

/// <summary>Sizes used in a data directory. They do not affect durability.</summary>
public sealed record StorageOptions
{
    /// <summary>Size at which a log segment is closed and the next one started.</summary>
    public long SegmentBytes { get; init; } = 16 * 1024 * 1024;

    /// <summary>
    /// Bytes of a snapshot written between two flushes of its file. A single flush at the end would delay the log, which is on the same
    /// disk.
    /// </summary>
    public long SnapshotFlushBytes { get; init; } = 1024 * 1024;
}
