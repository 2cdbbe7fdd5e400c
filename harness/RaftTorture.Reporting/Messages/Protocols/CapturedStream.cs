using RaftTorture.Scenarios.Nodes;

namespace RaftTorture.Reporting.Messages.Protocols;

/// <summary>Reads what one node wrote to one connection. The bytes have gaps where the capture has reached its limits.</summary>
internal sealed class CapturedStream
{
    private readonly List<long> _burstStarts = [], _runStarts = [];

    /// <summary>The stretches between the gaps.</summary>
    private readonly List<ReadOnlyMemory<byte>> _runs = [];

    /// <param name="chunks">At least one, all of the same connection and sender.</param>
    public CapturedStream(IReadOnlyList<TrafficChunk> chunks)
    {
        (From, IsFromCaller) = (chunks[0].From, chunks[0].IsFromCaller);
        var (bytes, length, end) = (new byte[chunks.Sum(chunk => chunk.Data.Length)], 0, -1L);
        foreach (var chunk in chunks.OrderBy(chunk => chunk.Offset))
        {
            if (chunk.OffsetInBurst == 0)
                _burstStarts.Add(chunk.Offset);
            if (chunk.Offset != end)
            {
                _runStarts.Add(chunk.Offset);
                _runs.Add(default);
            }

            chunk.Data.CopyTo(bytes, length);
            _runs[^1] = bytes.AsMemory(length - _runs[^1].Length, _runs[^1].Length + chunk.Data.Length);
            (length, end) = (length + chunk.Data.Length, chunk.End);
        }
    }

    public string From { get; }

    public bool IsFromCaller { get; }

    /// <summary>Counts all bytes that the node has written, also those in gaps.</summary>
    public long Position { get; set; }

    /// <summary>The bytes from the position up to the next gap.</summary>
    public ReadOnlyMemory<byte> Rest => ReadAt(Position);

    public ReadOnlyMemory<byte> ReadAt(long offset)
    {
        var run = CountUpTo(_runStarts, offset) - 1;
        return run < 0 || offset - _runStarts[run] >= _runs[run].Length ? default : _runs[run][(int)(offset - _runStarts[run])..];
    }

    /// <exception cref="InvalidDataException">Some of the bytes were not captured.</exception>
    public ReadOnlyMemory<byte> Read(long count) =>
        ReadOrSkip(count) is var bytes && bytes.Length == count ? bytes : throw new InvalidDataException("The message is incomplete.");

    /// <summary>Advances by the given number of bytes, and returns those before the first gap.</summary>
    public ReadOnlyMemory<byte> ReadOrSkip(long count)
    {
        if (count is < 0 or > uint.MaxValue)
            throw new InvalidDataException("The length is impossible.");
        var rest = Rest;
        Position += count;
        return rest[..(int)Math.Min(count, rest.Length)];
    }

    /// <summary>Where the first burst after an offset begins; null if there is none.</summary>
    public long? NextBurstAfter(long offset) =>
        CountUpTo(_burstStarts, offset) is var next && next < _burstStarts.Count ? _burstStarts[next] : null;

    public bool IsBurstEnd(long offset) => ReadAt(offset).IsEmpty || _burstStarts.BinarySearch(offset) >= 0;

    private static int CountUpTo(List<long> sorted, long value) => sorted.BinarySearch(value) is var at && at >= 0 ? at + 1 : ~at;
}
