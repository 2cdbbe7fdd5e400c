namespace RaftTorture.Worlds.Local.Network;

/// <summary>One direction of a link: its current shape, shared by all connections, and its traffic counters.</summary>
public sealed class LinkDirectionState
{
    private ActiveShape _current = new(LinkShape.Open);

    public LinkShape Shape => Current.Shape;

    /// <summary>The traffic of the nodes, without the harness's probes.</summary>
    public LinkCounters Counters { get; } = new();

    private ActiveShape Current => Volatile.Read(ref _current);

    /// <summary>Sets another shape. It also applies to bytes that are currently held.</summary>
    internal void Reshape(LinkShape shape) => Interlocked.Exchange(ref _current, new ActiveShape(shape)).End();

    /// <summary>Returns when bytes of a chunk may be delivered. Takes changes of the shape into account.</summary>
    internal async ValueTask AdmitAsync(Chunk chunk, int bytes, CancellationToken cancellation)
    {
        ActiveShape asked;
        do
            asked = Current;
        while (!await asked.UntilAsync(asked.Departure(chunk, bytes), cancellation));
    }

    /// <summary>Returns when the link is no longer a blackhole. Does not wait for the end of a reset, which leaves no connections.</summary>
    internal async Task UnblockedAsync(CancellationToken cancellation)
    {
        while (Current is { Shape.Cut: CutMode.Blackhole } silent)
            await silent.UntilAsync(ActiveShape.Never, cancellation);
    }
}

/// <summary>A shape during the time that it applies. Calculates when bytes may leave, and signals when the shape is replaced.</summary>
internal sealed class ActiveShape(LinkShape shape)
{
    /// <summary>The departure time on a cut link.</summary>
    public const long Never = long.MaxValue;

    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _line = new();
    private long _lineFreeAt;

    public LinkShape Shape => shape;

    public void End() => _ended.TrySetResult();

    /// <summary>When bytes of a chunk may be delivered, as a Stopwatch timestamp. Reserves their transmission time on the line.</summary>
    public long Departure(in Chunk chunk, int bytes)
    {
        if (shape.Cut is not null)
            return Never;
        var due = chunk.ArrivedAt + Ticks(shape.HoldMs(chunk.JitterSample));
        return shape.BytesPerSecond is null ? due : CrossLine(due, bytes);
    }

    /// <summary>Waits until a time is reached (true) or the shape is replaced (false).</summary>
    public async ValueTask<bool> UntilAsync(long timestamp, CancellationToken cancellation)
    {
        if (timestamp == Never)
        {
            await _ended.Task.WaitAsync(cancellation);
            return false;
        }

        while (timestamp - Stopwatch.GetTimestamp() is var ticks and > 0)
        {
            // Timers count whole milliseconds and may fire early. So round up, and check the clock again.
            var timer = Task.Delay((int)Math.Ceiling(ticks * 1000.0 / Stopwatch.Frequency), cancellation);
            if (await Task.WhenAny(timer, _ended.Task) != timer)
                return false;
            await timer;
        }

        return true;
    }

    private static long Ticks(double ms) => (long)(ms * Stopwatch.Frequency / 1000);

    private long CrossLine(long due, int bytes)
    {
        lock (_line)
        {
            _lineFreeAt = Math.Max(Math.Max(_lineFreeAt, due), Stopwatch.GetTimestamp()) + Ticks(shape.LineMs(bytes));
            return _lineFreeAt;
        }
    }
}

/// <summary>Traffic counters for one direction of a link. Thread-safe; values may be slightly out of date.</summary>
public sealed class LinkCounters
{
    private long _offeredBytes;
    private long _deliveredBytes;
    private long _connections;

    /// <summary>Bytes that the link has received from the sender.</summary>
    public long OfferedBytes => Volatile.Read(ref _offeredBytes);

    public long DeliveredBytes => Volatile.Read(ref _deliveredBytes);

    /// <summary>Bytes received from the sender but not delivered: still held, or lost with their connection.</summary>
    public long HeldBytes => OfferedBytes - DeliveredBytes;

    public long Connections => Volatile.Read(ref _connections);

    internal void Connected() => Interlocked.Increment(ref _connections);

    internal void Offered(int bytes) => Interlocked.Add(ref _offeredBytes, bytes);

    internal void Delivered(int bytes) => Interlocked.Add(ref _deliveredBytes, bytes);
}
