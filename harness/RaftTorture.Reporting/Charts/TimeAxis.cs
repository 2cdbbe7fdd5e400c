namespace RaftTorture.Reporting.Charts;

/// <summary>The horizontal axis of all charts in a report, in nanoseconds since the start of the run.</summary>
/// <param name="StartNs">The left end. Nothing before it is drawn.</param>
public sealed record TimeAxis(long StartNs, long EndNs)
{
    /// <summary>The width of the drawing in its own units. The browser stretches it to the page.</summary>
    public const int Width = 10_000;

    private const long NsPerSecond = 1_000_000_000;

    /// <summary>The horizontal position of a moment in the drawing.</summary>
    public int X(long timeNs) => (int)(Fraction(timeNs) * Width);

    private double Fraction(long timeNs) => Math.Clamp((double)(timeNs - StartNs) / (EndNs - StartNs), 0, 1);

    /// <summary>The labels below a chart.</summary>
    public Html Labels() => Html.Concat(Ticks().Select(second =>
        Html.Of($"""<span style="left:{100 * Fraction(second * NsPerSecond):0.##}%">{second}<i> s</i></span>""")));

    /// <summary>The vertical lines behind a chart.</summary>
    public Html Grid() => Html.Concat(Ticks().Select(second => Plot.Mark("grid", X(second * NsPerSecond))));

    private IEnumerable<long> Ticks()
    {
        var step = (long)RoundStep.AtLeast(Math.Max(1, (EndNs - StartNs) / (double)NsPerSecond / 8));
        for (var second = (StartNs + (step * NsPerSecond) - 1) / (step * NsPerSecond) * step; second * NsPerSecond <= EndNs; second += step)
            yield return second;
    }
}

/// <summary>Divides a run into about a hundred intervals of equal length, each at least a second long.</summary>
/// <param name="WidthNs">The length of an interval in nanoseconds.</param>
internal sealed record TimeBuckets(long WidthNs, int Count)
{
    private const double NsPerSecond = 1e9;

    public double WidthSeconds => WidthNs / NsPerSecond;

    public static TimeBuckets Over(long endNs)
    {
        var widthNs = (long)(RoundStep.AtLeast(Math.Max(1, endNs / NsPerSecond / 100)) * NsPerSecond);
        return new TimeBuckets(widthNs, (int)(endNs / widthNs) + 1);
    }

    public int IndexOf(long timeNs) => (int)Math.Clamp(timeNs / WidthNs, 0, Count - 1);

    public long MiddleNs(int bucket) => (bucket * WidthNs) + (WidthNs / 2);

    /// <summary>Completed operations by the interval in which they ended.</summary>
    public ILookup<int, OperationSpan> ByCompletion(IEnumerable<OperationSpan> spans) =>
        spans.Where(span => span.Completion is not null).ToLookup(span => IndexOf(span.Completion!.TimeNs));
}
