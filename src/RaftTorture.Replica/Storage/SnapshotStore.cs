namespace RaftTorture.Replica.Storage;

/// <summary>Stores the latest snapshot, the one being written, and the one being received. See <see cref="StorageFormat"/>.</summary>
public sealed class SnapshotStore : IDisposable
{
    private readonly IDisk _disk;
    private readonly StorageOptions _options;
    private IDiskFile? _file;
    private SnapshotDraft? _draft;
    private AtomicFileWriter? _received;

    private SnapshotStore(IDisk disk, StorageOptions options)
    {
        _disk = disk;
        _options = options;
    }

    /// <summary>The latest complete and durable snapshot; null if there is none.</summary>
    public SnapshotMeta? Latest { get; private set; }

    private LogIndex LatestIndex => Latest?.LastIndex ?? LogIndex.Zero;

    /// <summary>Starts to write a snapshot. An unfinished one is discarded.</summary>
    public SnapshotDraft Begin(SnapshotMeta meta)
    {
        _draft?.Abandon();
        return _draft = new SnapshotDraft(meta, new AtomicFileWriter(_disk, StorageFormat.DraftName, _options.SnapshotFlushBytes), Complete);
    }

    /// <summary>
    /// The verified blocks of the latest snapshot, in order. Each is valid until the next one is requested. Empty if there is no snapshot.
    /// </summary>
    /// <exception cref="CorruptSnapshotException">The snapshot is damaged.</exception>
    public IEnumerable<ReadOnlyMemory<byte>> ReadBlocks() =>
        _file is { } file && Latest is { } latest ? new SnapshotFile(file, PathOf(latest)).ReadBlocks() : [];

    /// <summary>Reads a chunk of the latest snapshot's file for another node; null if the latest snapshot is a different one.</summary>
    /// <param name="snapshot">Position of the requested snapshot.</param>
    /// <param name="offset">Offset of the chunk in the file.</param>
    /// <param name="maxBytes">Maximum size of the chunk.</param>
    public SnapshotPiece? ReadPiece(LogPosition snapshot, long offset, int maxBytes)
    {
        if (_file is not { } file || Latest is not { } latest || PositionOf(latest) != snapshot || offset > file.LengthBytes)
            return null;
        var bytes = new byte[Math.Min(maxBytes, file.LengthBytes - offset)];
        file.Read(offset, bytes);
        return new SnapshotPiece(bytes, IsLast: offset + bytes.Length == file.LengthBytes);
    }

    /// <summary>Stores a chunk of another node's snapshot file.</summary>
    /// <param name="offset">Must be the number of bytes received so far, or 0 to start again.</param>
    /// <param name="bytes">The chunk, of any size.</param>
    /// <exception cref="ArgumentException">The offset is neither of the two.</exception>
    public void Receive(long offset, ReadOnlySpan<byte> bytes)
    {
        if (offset == 0)
        {
            _received?.Abandon();
            _received = new AtomicFileWriter(_disk, StorageFormat.ReceivedName, _options.SnapshotFlushBytes);
        }

        if (_received is not { } part || part.LengthBytes != offset)
            throw new ArgumentException($"a piece at byte {offset} cannot follow {_received?.LengthBytes ?? 0} bytes", nameof(offset));
        part.Append(bytes);
    }

    /// <summary>Called after the last chunk. Verifies the whole file and makes it the latest snapshot, durable on return.</summary>
    /// <returns>Its metadata; null if the file is damaged or not newer than the latest snapshot. It is then deleted.</returns>
    public SnapshotMeta? CompleteReceived()
    {
        if (_received is not { } part)
            return null;
        _received = null;
        if (TryVerify(part) is not { } meta || meta.LastIndex <= LatestIndex)
        {
            part.Abandon();
            return null;
        }

        Adopt(part, meta);
        return meta;
    }

    public void Dispose()
    {
        _file?.Dispose();
        _draft?.Close();
        _received?.Dispose();
    }

    /// <summary>Finds and verifies the latest snapshot without changing anything.</summary>
    /// <exception cref="CorruptSnapshotException">The snapshot is damaged.</exception>
    internal static SnapshotStore Read(IDisk disk, StorageOptions options)
    {
        var store = new SnapshotStore(disk, options);
        try
        {
            if (store.Complete() is [.., var newest])
                store.OpenLatest(newest);
            return store;
        }
        catch
        {
            store.Dispose();
            throw;
        }
    }

    /// <summary>Deletes older and unfinished snapshots that a crash left behind.</summary>
    internal void DeleteLeftovers()
    {
        foreach (var older in Complete().SkipLast(1))
            _disk.Delete(StorageFormat.SnapshotName(older));
        foreach (var part in _disk.List().Where(name => name.EndsWith(StorageFormat.PartSuffix, StringComparison.Ordinal)))
            _disk.Delete(part);
    }

    private static LogPosition PositionOf(SnapshotMeta meta) => new(meta.LastIndex, meta.LastTerm);

    private static SnapshotMeta? TryVerify(AtomicFileWriter part)
    {
        try
        {
            return new SnapshotFile(part.Written, part.Path).Verify();
        }
        catch (Exception e) when (e is CorruptSnapshotException or UnsupportedLogException)
        {
            return null;
        }
    }

    /// <summary>Complete snapshots, newest last. There are two if the power failed before the older one was deleted.</summary>
    private List<LogPosition> Complete() =>
        [.. _disk.List().Select(StorageFormat.SnapshotOf).OfType<LogPosition>().OrderBy(position => position.Index).ThenBy(position => position.Term)];

    private void OpenLatest(LogPosition position)
    {
        var name = StorageFormat.SnapshotName(position);
        _file = _disk.Open(name);
        Latest = new SnapshotFile(_file, _disk.Describe(name)).Verify();
        if (PositionOf(Latest) != position)
            throw new CorruptSnapshotException(_disk.Describe(name), 8, $"it covers the log up to {Latest.LastIndex}@{Latest.LastTerm}, which contradicts its name");
    }

    private void Complete(AtomicFileWriter part, SnapshotMeta meta)
    {
        _draft = null;
        if (meta.LastIndex > LatestIndex)
            Adopt(part, meta);
        else
            part.Abandon();
    }

    private void Adopt(AtomicFileWriter part, SnapshotMeta meta)
    {
        var name = StorageFormat.SnapshotName(PositionOf(meta));
        part.Publish(name);
        _file?.Dispose();
        _file = _disk.Open(name);
        if (Latest is { } older)
            _disk.Delete(StorageFormat.SnapshotName(PositionOf(older)));
        Latest = meta;
    }

    private string PathOf(SnapshotMeta meta) => _disk.Describe(StorageFormat.SnapshotName(PositionOf(meta)));
}

/// <summary>A chunk of a snapshot file, to be sent to another node.</summary>
/// <param name="IsLast">Whether the file ends with this chunk.</param>
public readonly record struct SnapshotPiece(ReadOnlyMemory<byte> Bytes, bool IsLast);
