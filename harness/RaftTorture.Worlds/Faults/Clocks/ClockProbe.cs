namespace RaftTorture.Worlds.Faults.Clocks;

/// <summary>One reading of a node's clock.</summary>
/// <param name="AtMs">The time of the reading on the harness's monotonic clock: the middle between request and answer.</param>
/// <param name="TookMs">The time from request to answer.</param>
/// <param name="Ahead">The possible offsets, given that the node read its clock at any moment between request and answer.</param>
internal sealed record ClockReading(double AtMs, double TookMs, ClockRange Ahead);

/// <summary>Reads the clock of a node repeatedly.</summary>
/// <param name="readAsync">Returns the node's clock, or null if it does not answer.</param>
/// <param name="time">The source of the harness's wall clock; null for the system's.</param>
internal sealed class ClockProbe(Func<CancellationToken, Task<DateTimeOffset?>> readAsync, TimeProvider? time = null)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(7);

    public static double NowMs => Stopwatch.GetTimestamp() * 1000.0 / Stopwatch.Frequency;

    /// <summary>Readings for the given duration. Missing answers are skipped.</summary>
    public async IAsyncEnumerable<ClockReading> ReadAsync(
        TimeSpan patience, [System.Runtime.CompilerServices.EnumeratorCancellation] CancellationToken cancellation)
    {
        for (var start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start) < patience;)
        {
            if (await ReadAsync(cancellation) is { } reading)
                yield return reading;
            await Task.Delay(Pause, cancellation);
        }
    }

    private async Task<ClockReading?> ReadAsync(CancellationToken cancellation)
    {
        // The stopwatch starts first. If this thread is preempted between the two calls, the range then widens instead of shifting.
        var askedMs = NowMs;
        var asked = (time ?? TimeProvider.System).GetUtcNow();
        if (await readAsync(cancellation) is not { } clock)
            return null;
        var tookMs = NowMs - askedMs;
        var aheadOfQuestionMs = (clock - asked).TotalMilliseconds;
        return new ClockReading(askedMs + tookMs / 2, tookMs, new ClockRange(aheadOfQuestionMs - tookMs, aheadOfQuestionMs + StepMs(clock)));
    }

    /// <summary>The resolution of a reading. A clock on a whole second probably reports only seconds, as the Date header of HTTP does.</summary>
    private static double StepMs(DateTimeOffset clock) =>
        clock.Ticks % TimeSpan.TicksPerSecond == 0 ? 1000
        : clock.Ticks % TimeSpan.TicksPerMillisecond == 0 ? 1
        : 0.001;
}

/// <summary>The possible offsets of a clock from the harness's clock, milliseconds. Negative means behind.</summary>
internal readonly record struct ClockRange(double LowMs, double HighMs)
{
    public double WidthMs => HighMs - LowMs;

    public double MiddleMs => (LowMs + HighMs) / 2;

    public bool Meets(ClockRange other) => LowMs <= other.HighMs && other.LowMs <= HighMs;

    public ClockRange Shift(double ms) => new(LowMs + ms, HighMs + ms);

    public ClockRange Widen(double ms) => new(LowMs - ms, HighMs + ms);

    /// <summary>The intersection. If there is none, the clock has changed, and the newer range applies.</summary>
    public ClockRange Narrow(ClockRange newer) =>
        Meets(newer) ? new ClockRange(Math.Max(LowMs, newer.LowMs), Math.Min(HighMs, newer.HighMs)) : newer;

    public override string ToString() => WidthMs < 1000 ? $"{MiddleMs:+0.0;-0.0;0.0} ms (± {WidthMs / 2:0.0})" : $"between {LowMs:0} and {HighMs:0} ms";
}
