using System.Globalization;
using System.Text;

namespace RaftTorture.Node.Http;

/// <summary>A Prometheus histogram of durations. Thread-safe.</summary>
internal sealed class Histogram
{
    private static readonly double[] BoundsSeconds =
        [0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 10];

    /// <summary>One for each bound, and one for longer durations.</summary>
    private readonly long[] _counts = new long[BoundsSeconds.Length + 1];

    private long _sumTicks;

    public void Observe(TimeSpan duration)
    {
        var place = Array.BinarySearch(BoundsSeconds, duration.TotalSeconds);
        Interlocked.Increment(ref _counts[place < 0 ? ~place : place]);
        Interlocked.Add(ref _sumTicks, duration.Ticks);
    }

    public void Write(StringBuilder text, string name, string help)
    {
        var (culture, count) = (CultureInfo.InvariantCulture, 0L);
        text.Append(culture, $"# HELP {name} {help}\n# TYPE {name} histogram\n");
        for (var i = 0; i < _counts.Length; i++)
        {
            count += Interlocked.Read(ref _counts[i]);
            var bound = i < BoundsSeconds.Length ? BoundsSeconds[i].ToString("0.#####", culture) : "+Inf";
            text.Append(culture, $"{name}_bucket{{le=\"{bound}\"}} {count}\n");
        }

        var sum = TimeSpan.FromTicks(Interlocked.Read(ref _sumTicks));
        text.Append(culture, $"{name}_sum {sum.TotalSeconds:0.#######}\n{name}_count {count}\n");
    }
}
