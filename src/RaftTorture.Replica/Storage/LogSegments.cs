namespace RaftTorture.Replica.Storage;

/// <summary>
/// The segment files of the log: the last one grows batch by batch, the earlier ones are closed. See <see cref="StorageFormat"/>.
/// </summary>
internal sealed class LogSegments(IDisk disk, long segmentBytes, DurableMark end, IEnumerable<ClosedSegment> closed) : IDisposable
{
    private readonly IDiskFile _markFile = disk.Open(StorageFormat.MarkName);
    private readonly Queue<ClosedSegment> _closed = new(closed);
    private IDiskFile? _file;
    private DurableMark _end = end;

    public int Count => _closed.Count + 1;

    /// <summary>
    /// Whether the last segment has reached its size limit, so that <see cref="CloseLast"/> and <see cref="Begin"/> must follow.
    /// </summary>
    public bool IsLastFull => _end.EndOffset >= segmentBytes;

    /// <summary>A log without segments. <see cref="Begin"/> creates the first one.</summary>
    public static LogSegments Empty(IDisk disk, long segmentBytes, Incarnation incarnation) =>
        new(disk, segmentBytes, new DurableMark(0, 0, 0, incarnation), []);

    /// <summary>Continues after the last valid batch: truncates a torn tail and flushes the recovered data.</summary>
    public static LogSegments Resume(IDisk disk, long segmentBytes, RecoveredLog recovered)
    {
        var segments = new LogSegments(disk, segmentBytes, recovered.End, recovered.Closed);
        try
        {
            segments.Resume(recovered.UnfinishedSegment);
            return segments;
        }
        catch
        {
            segments.Dispose();
            throw;
        }
    }

    /// <summary>Starts the next segment with its first batch. It is durable on return, so earlier segments may then be deleted.</summary>
    public void Begin(BatchBuffer checkpoint)
    {
        var segment = _end.Segment + 1;
        var name = StorageFormat.SegmentName(segment);
        disk.Delete(name); // A leftover from a power cut while the segment was created.
        _file = disk.Open(name, segmentBytes);
        Span<byte> header = stackalloc byte[SegmentHeader.SizeBytes];
        new SegmentHeader(segment, _end.Incarnation, PreviousBytes: _end.EndOffset).Write(header);
        _file.Write(0, header);
        _file.Flush();
        _end = _end with { Segment = segment, EndOffset = SegmentHeader.SizeBytes };
        Append(checkpoint);
        _markFile.Flush();
    }

    /// <summary>Appends a batch. It is durable on return.</summary>
    public void Append(BatchBuffer batch)
    {
        var bytes = batch.Seal(_end.Segment, _end.EndOffset, out var checksum);
        _file!.Write(_end.EndOffset, bytes);
        _file.Flush();
        _end = _end with { EndOffset = _end.EndOffset + bytes.Length, BatchChecksum = checksum };
        _end.Write(_markFile);
        batch.Clear();
    }

    /// <summary>Closes the last segment.</summary>
    /// <param name="lastIndex">The last index of the log at this point.</param>
    public void CloseLast(LogIndex lastIndex)
    {
        _file!.Dispose();
        _closed.Enqueue(new ClosedSegment(_end.Segment, lastIndex));
    }

    /// <summary>Marks all entries in closed segments as obsolete.</summary>
    public void ForgetClosed()
    {
        for (var i = 0; i < _closed.Count; i++)
            _closed.Enqueue(_closed.Dequeue() with { LastIndex = LogIndex.Zero });
    }

    /// <summary>
    /// Deletes closed segments whose entries are all at or before an index. The oldest goes first, so that a power cut leaves no gap.
    /// </summary>
    public void Compact(LogIndex upTo)
    {
        while (_closed.TryPeek(out var oldest) && oldest.LastIndex <= upTo)
        {
            disk.Delete(StorageFormat.SegmentName(oldest.Segment));
            _closed.Dequeue();
        }
    }

    public void Dispose()
    {
        _file?.Dispose();
        _markFile.Dispose();
    }

    private void Resume(long? unfinishedSegment)
    {
        if (unfinishedSegment is { } unfinished)
            disk.Delete(StorageFormat.SegmentName(unfinished));
        _file = disk.Open(StorageFormat.SegmentName(_end.Segment));
        if (_file.LengthBytes > _end.EndOffset)
            _file.Truncate(_end.EndOffset);

        // If the process was killed between write and flush, its last batch is in the page cache and can be read, but is not durable. It
        // must be flushed before the node acknowledges it.
        _file.Flush();
        _end.Write(_markFile);
        _markFile.Truncate(DurableMark.SizeBytes);
        _markFile.Flush();
    }
}
