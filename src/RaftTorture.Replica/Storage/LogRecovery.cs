namespace RaftTorture.Replica.Storage;

/// <summary>
/// Reads the segments of a log up to the last valid batch, without changing them. <see cref="StorageFormat"/> has the rules.
/// </summary>
internal sealed class LogRecovery(IDisk disk)
{
    private readonly LogReplay _replay = new();
    private readonly List<ClosedSegment> _closed = [];
    private DurableMark? _end;
    private long? _unfinishedSegment;
    private long _tornTailBytes;

    /// <summary>The recovered log; null if there are no log files.</summary>
    /// <exception cref="CorruptLogException">Data that was durable cannot be read.</exception>
    /// <exception cref="UnsupportedLogException">A newer release wrote the log.</exception>
    public static RecoveredLog? Read(IDisk disk)
    {
        var recovery = new LogRecovery(disk);
        var segments = disk.List().Select(StorageFormat.SegmentOf).OfType<long>().Order().ToList();
        recovery.RequireNoGap(segments);
        foreach (var segment in segments)
            recovery.Read(segment, isLast: segment == segments[^1]);
        var mark = recovery.ReadMark();
        recovery.RequireMarkedData(mark);
        return recovery._end is { } end ? recovery.Result(end, mark is not null) : null;
    }

    private RecoveredLog Result(DurableMark end, bool isMarkValid)
    {
        Finish(end);
        return new RecoveredLog
        {
            Content = _replay,
            Founding = _replay.Founding ?? throw Corrupt(end.Segment, SegmentHeader.SizeBytes, "the initial configuration is missing"),
            Closed = _closed,
            End = end,
            UnfinishedSegment = _unfinishedSegment,
            TornTailBytes = _tornTailBytes,
            IsMarkValid = isMarkValid,
        };
    }

    private void RequireNoGap(List<long> segments)
    {
        for (var i = 1; i < segments.Count; i++)
        {
            if (segments[i] != segments[i - 1] + 1)
                throw Corrupt(segments[i - 1] + 1, 0, "the segment is missing, although there are later ones");
        }
    }

    private void Read(long segment, bool isLast)
    {
        var file = ReadAll(StorageFormat.SegmentName(segment));
        var endOffset = 0;
        if (SegmentHeader.TryRead(file, PathOf(segment)) is { } header)
        {
            RequireSuccessor(header, segment);
            endOffset = ReadBatches(file, header, isLast);
        }
        else if (!isLast || file.Length > SegmentHeader.SizeBytes)
        {
            throw Corrupt(segment, 0, "a damaged header");
        }

        // A new segment gets a flushed header and then a flushed first batch. Before that it holds nothing that the node relies on.
        if (endOffset <= SegmentHeader.SizeBytes)
            IgnoreUnfinished(segment);
        _tornTailBytes += file.Length - (endOffset <= SegmentHeader.SizeBytes ? 0 : endOffset);
    }

    private void IgnoreUnfinished(long segment)
    {
        if (_end is null && segment != 1)
            throw Corrupt(segment, 0, "its first batch and all earlier segments are missing");
        _unfinishedSegment = segment;
    }

    private void RequireSuccessor(SegmentHeader header, long segment)
    {
        if (header.Segment != segment)
            throw Corrupt(segment, 0, $"the file contains segment {header.Segment}");
        if (_end is not { } end)
            return;
        if (header.Incarnation != end.Incarnation)
            throw Corrupt(segment, 0, $"it belongs to another directory: incarnation {header.Incarnation}, not {end.Incarnation}");
        if (header.PreviousBytes != end.EndOffset)
            throw Corrupt(end.Segment, end.EndOffset, $"it ends here, but had {header.PreviousBytes} bytes when it was closed");
    }

    /// <summary>Reads all batches and returns the end of the last valid one.</summary>
    private int ReadBatches(ReadOnlySpan<byte> file, SegmentHeader header, bool isLast)
    {
        var offset = SegmentHeader.SizeBytes;
        while (offset < file.Length)
        {
            var records = LogBatch.TryRead(file, header.Segment, offset);
            if (records.IsEmpty)
            {
                RequireTornTail(file, header.Segment, offset, isLast);
                break;
            }

            if (offset == SegmentHeader.SizeBytes)
                Close();
            Replay(header.Segment, offset, records);
            var endOffset = offset + LogBatch.HeaderBytes + records.Length;
            _end = new DurableMark(header.Segment, endOffset, LogBatch.ChecksumOf(file, offset), header.Incarnation);
            offset = endOffset;
        }

        return offset;
    }

    /// <summary>Adds the previous segment to the closed ones.</summary>
    private void Close()
    {
        if (_end is { } end)
            _closed.Add(new ClosedSegment(end.Segment, _replay.Last.Index));
    }

    private void RequireTornTail(ReadOnlySpan<byte> file, long segment, int offset, bool isLast)
    {
        if (!isLast)
            throw Corrupt(segment, offset, "a damaged batch in a closed segment");
        if (LogBatch.Find(file, segment, offset + 1) is { } later)
            throw Corrupt(segment, offset, $"a damaged batch before a valid one at byte {later}");
    }

    private void Replay(long segment, int offset, ReadOnlySpan<byte> records)
    {
        try
        {
            _replay.Add(records);
        }
        catch (FormatException e)
        {
            // The checksums are correct, so the invalid content was written by a bug or by hand.
            throw Corrupt(segment, offset, e.Message);
        }
    }

    private void Finish(DurableMark end)
    {
        try
        {
            _replay.Finish();
        }
        catch (FormatException e)
        {
            throw Corrupt(end.Segment, end.EndOffset, e.Message);
        }
    }

    private DurableMark? ReadMark() =>
        disk.List().Contains(StorageFormat.MarkName) ? DurableMark.TryRead(ReadAll(StorageFormat.MarkName)) : null;

    private void RequireMarkedData(DurableMark? mark)
    {
        if (mark is not { } durable)
            return;
        if (_end is not { } end)
            throw Corrupt(durable.Segment, 0, "the log is gone");
        if (durable.Incarnation != end.Incarnation)
            throw new CorruptLogException(
                disk.Describe(StorageFormat.MarkName), 0,
                $"it belongs to another directory: incarnation {durable.Incarnation}, not {end.Incarnation}");
        if (durable.Segment > end.Segment)
            throw Corrupt(durable.Segment, 0, "it was durable, and is now missing or damaged from its first batch on");
        if (durable.Segment < end.Segment || durable.EndOffset < end.EndOffset || durable == end)
            return;
        throw durable.EndOffset > end.EndOffset
            ? Corrupt(end.Segment, end.EndOffset, $"a damaged batch, although the log was durable up to byte {durable.EndOffset}")
            : Corrupt(end.Segment, end.EndOffset, "the last batch is not the one that was durable");
    }

    private byte[] ReadAll(string name)
    {
        using var file = disk.Open(name);
        if (file.LengthBytes > Array.MaxLength)
            throw new CorruptLogException(disk.Describe(name), 0, $"{file.LengthBytes} bytes are too many for a log file");
        var bytes = new byte[file.LengthBytes];
        return file.Read(0, bytes) == bytes.Length
            ? bytes
            : throw new IOException($"{disk.Describe(name)}: the file shrank while it was read");
    }

    private string PathOf(long segment) => disk.Describe(StorageFormat.SegmentName(segment));

    private CorruptLogException Corrupt(long segment, long offset, string reason) => new(PathOf(segment), offset, reason);
}

/// <summary>The contents of the log files.</summary>
internal sealed record RecoveredLog
{
    public required LogReplay Content { get; init; }

    public required Configuration Founding { get; init; }

    /// <summary>All segments but the last, oldest first.</summary>
    public required IReadOnlyList<ClosedSegment> Closed { get; init; }

    /// <summary>The end of the last valid batch, where the log continues.</summary>
    public required DurableMark End { get; init; }

    /// <summary>A segment that was being created when the node stopped. It holds nothing durable and must be deleted.</summary>
    public required long? UnfinishedSegment { get; init; }

    /// <summary>Bytes after <see cref="End"/> whose flush never returned.</summary>
    public required long TornTailBytes { get; init; }

    public required bool IsMarkValid { get; init; }
}

/// <summary>A closed segment.</summary>
/// <param name="Segment">Its number.</param>
/// <param name="LastIndex">The last index of the log when the segment was closed. The segment holds no valid entry after it.</param>
internal readonly record struct ClosedSegment(long Segment, LogIndex LastIndex);
