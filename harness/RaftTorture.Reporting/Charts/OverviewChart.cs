namespace RaftTorture.Reporting.Charts;

/// <summary>The picture with which a report opens: faults, leaders and the results of clients on one time axis.</summary>
internal static class OverviewChart
{
    private const int Columns = 100, ColumnWidth = TimeAxis.Width / Columns, Gap = ColumnWidth / 8;

    /// <summary>From the bottom to the top of a column.</summary>
    private static readonly Outcome[] Stacked = [Outcome.Ok, Outcome.Fail, Outcome.Info];

    public static Html Render(RunSummary summary)
    {
        var time = new TimeAxis(summary.LoadStartNs, summary.EndNs);
        var columns = summary.Spans.Where(span => span.Completion is not null)
            .ToLookup(span => Math.Min(Columns - 1, time.X(span.Completion!.TimeNs) / ColumnWidth), span => span.Outcome);
        var tallest = columns.Select(column => column.Count()).DefaultIfEmpty(1).Max();
        var total = summary.Total;
        return Html.Of(
            $"""
            <figure id="overview">
              {FaultLanes.Render(summary, time)}
              <div class="plot" role="img" aria-label="The results of the clients' operations over time">
                <div class="plot-y" aria-hidden="true"><span style="bottom:50%">clients</span></div>
                <svg viewBox="0 0 {TimeAxis.Width} {Plot.Height}" preserveAspectRatio="none" aria-hidden="true">
                  {time.Grid()}{columns.Select(column => Column(column, tallest))}
                </svg>
                <div class="plot-x" aria-hidden="true">{time.Labels()}</div>
              </div>
              <figcaption class="legend">
                <span><span class="key dot square ok"></span>{total.Ok:#,0} succeeded</span>
                <span><span class="key dot square fail"></span>{total.Fail:#,0} failed</span>
                <span><span class="key dot square info"></span>{total.Info:#,0} with an unknown result</span>
              </figcaption>
            </figure>
            """);
    }

    /// <summary>The height is the square root of the rate, because a burst of reads would otherwise flatten all other columns.</summary>
    private static Html Column(IGrouping<int, Outcome> column, int tallest)
    {
        var heightOfOne = Plot.Height / Math.Sqrt((double)column.Count() * tallest);
        var (bars, top) = (new List<Html>(), (double)Plot.Height);
        foreach (var same in column.CountBy(outcome => outcome).OrderBy(same => Array.IndexOf(Stacked, same.Key)))
        {
            var (name, height) = ($"{same.Key}".ToLowerInvariant(), same.Value * heightOfOne);
            top -= height;
            bars.Add(Html.Of(
                $"""<rect class="{name}" x="{column.Key * ColumnWidth}" y="{top:0}" width="{ColumnWidth - Gap}" height="{height:0}"/>"""));
        }

        return Html.Concat(bars);
    }
}
