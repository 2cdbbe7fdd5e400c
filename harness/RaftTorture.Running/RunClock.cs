namespace RaftTorture.Running;

/// <summary>The one clock of a run: monotonic, in nanoseconds since the run started.</summary>
public sealed class RunClock
{
    private readonly long _start = Stopwatch.GetTimestamp();

    /// <summary>The start of the run on the machine's monotonic clock, nanoseconds. It aligns the nodes' traces with the history.</summary>
    public long StartNs => (long)(_start * (1e9 / Stopwatch.Frequency));

    public long NowNs => Stopwatch.GetElapsedTime(_start).Ticks * TimeSpan.NanosecondsPerTick;

    /// <summary>The time until a moment, rounded up to the timer resolution of one millisecond; zero if the moment has passed.</summary>
    public TimeSpan Until(long momentNs) => TimeSpan.FromMilliseconds(Math.Max(0, Math.Ceiling((momentNs - NowNs) / 1e6)));
}
