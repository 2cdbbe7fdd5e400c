namespace RaftTorture.Worlds.Local.Network;

/// <summary>How one direction of a link treats its traffic.</summary>
public sealed record LinkShape
{
    /// <summary>A link without any fault.</summary>
    public static readonly LinkShape Open = new();

    /// <summary>How the link is cut, or null if it is open.</summary>
    public CutMode? Cut { get; init; }

    /// <summary>The additional one-way delay, milliseconds.</summary>
    public int DelayMs { get; init; }

    /// <summary>The uniform spread around the delay, milliseconds.</summary>
    public int JitterMs { get; init; }

    /// <summary>The bandwidth, shared by all connections; null for no limit.</summary>
    public int? BytesPerSecond { get; init; }

    /// <summary>The longest time that the delay alone holds a byte, milliseconds.</summary>
    public int SlowestMs => DelayMs + JitterMs;

    /// <summary>The shortest time that the delay alone holds a byte, milliseconds.</summary>
    public int FastestMs => Math.Max(0, DelayMs - JitterMs);

    /// <summary>How long a chunk is held, milliseconds.</summary>
    /// <param name="jitterSample">The chunk's random value, uniform in [0, 1).</param>
    public double HoldMs(double jitterSample) => Math.Max(0, DelayMs + (((2 * jitterSample) - 1) * JitterMs));

    /// <summary>The transmission time of a number of bytes, milliseconds.</summary>
    public double LineMs(int bytes) => BytesPerSecond is { } rate ? bytes * 1000.0 / rate : 0;

    /// <summary>The maximum number of bytes to deliver at once: 50 ms worth of a slow line, so that data arrives gradually.</summary>
    public int SliceOf(int bytes) => BytesPerSecond is { } rate ? Math.Min(bytes, Math.Max(1, rate / 20)) : bytes;
}
