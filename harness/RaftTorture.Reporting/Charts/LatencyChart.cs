namespace RaftTorture.Reporting.Charts;

/// <summary>Every completed operation as a dot, with its latency on a logarithmic scale, and lines for the quantiles of the ok operations.</summary>
internal static class LatencyChart
{
    private const int ColumnWidth = 8;

    private static readonly Outcome[] Drawn = [Outcome.Ok, Outcome.Fail, Outcome.Info];

    private static readonly (double Quantile, string CssClass)[] Lines = [(0.5, "p50"), (0.95, "p95"), (0.99, "p99")];

    /// <param name="label">See <see cref="Label"/>.</param>
    public static Html Render(RunSummary summary, TimeAxis time, string label)
    {
        var latencies = summary.Spans.Select(span => span.LatencyNs).OfType<long>().DefaultIfEmpty(1);
        var scale = Scale.Logarithmic(latencies.Min(), latencies.Max());
        var stretches = Stretches(summary);
        var series = Html.Of(
            $"{Drawn.Select(outcome => Cloud(outcome, summary, time, scale))}{Lines.Select(line => QuantileLine(line, stretches, time, scale))}");
        return Plot.Render(label, time, scale, summary, series);
    }

    /// <summary>The latency quantiles of the ok operations as a sentence.</summary>
    public static string Label(RunSummary summary)
    {
        var ok = Quantiles.OfOk(summary.Spans);
        return ok.IsEmpty
            ? "No operation was ok."
            : $"Latency of ok operations: p50 {Duration.Of(ok.At(0.5))}, p95 {Duration.Of(ok.At(0.95))}, p99 {Duration.Of(ok.At(0.99))}, max {Duration.Of(ok.At(1))}.";
    }

    /// <summary>
    /// The dots are strokes without length, which round caps make visible. Neighbours are joined to one stroke, so that a million operations are drawn as fast
    /// as a thousand.
    /// </summary>
    private static Html Cloud(Outcome outcome, RunSummary summary, TimeAxis time, Scale scale)
    {
        var path = new StringBuilder();
        var (fromX, toX, lastY) = (0, 0, -1);
        var cells = summary.Spans.Where(span => span.Outcome == outcome).Select(span => Cell(span, time, scale)).Distinct();
        foreach (var (x, y) in cells.OrderBy(cell => cell.Y).ThenBy(cell => cell.X))
        {
            if (y != lastY || x != toX + ColumnWidth)
            {
                Stroke();
                (fromX, lastY) = (x, y);
            }

            toX = x;
        }

        Stroke();
        return Html.Of($"""<path class="cloud {outcome.ToString().ToLowerInvariant()}" d="{path.ToString()}"/>""");

        void Stroke()
        {
            if (lastY >= 0)
                path.Append('M').Append(fromX).Append(' ').Append(lastY).Append('h').Append(toX - fromX);
        }
    }

    /// <summary>Rounds to a grid that is finer than a dot, so that overlapping dots are drawn once.</summary>
    private static (int X, int Y) Cell(OperationSpan span, TimeAxis time, Scale scale)
    {
        const int rowHeight = 6;
        return (time.X(span.Completion!.TimeNs) / ColumnWidth * ColumnWidth, Plot.Y(scale, span.LatencyNs!.Value) / rowHeight * rowHeight);
    }

    private static Html QuantileLine(
        (double Quantile, string CssClass) line, (long MiddleNs, Quantiles Ok)[] stretches, TimeAxis time, Scale scale) =>
        Plot.Line(line.CssClass, stretches.Select(stretch => (time.X(stretch.MiddleNs), Plot.Y(scale, stretch.Ok.At(line.Quantile)))));

    private static (long MiddleNs, Quantiles Ok)[] Stretches(RunSummary summary)
    {
        var buckets = TimeBuckets.Over(summary.EndNs);
        return
        [
            .. buckets.ByCompletion(summary.Spans)
                .Select(bucket => (MiddleNs: buckets.MiddleNs(bucket.Key), Ok: Quantiles.OfOk(bucket)))
                .Where(stretch => !stretch.Ok.IsEmpty)
                .OrderBy(stretch => stretch.MiddleNs),
        ];
    }
}
