namespace RaftTorture.Reporting.Charts;

/// <summary>The frame of a chart: grid, faults behind the data, labels around it.</summary>
/// <remarks>
/// The drawing is stretched to the width of the page. Strokes and labels keep their size, because the labels are HTML and not SVG. So a chart fits small and
/// large screens.
/// </remarks>
internal static class Plot
{
    /// <summary>The height of the drawing in its own units.</summary>
    public const int Height = 1_000;

    /// <param name="label">The text alternative for screen readers.</param>
    public static Html Render(string label, TimeAxis time, Scale scale, RunSummary summary, Html series) => Html.Of(
        $"""
        <div class="plot" role="img" aria-label="{label}">
          <div class="plot-y" aria-hidden="true">{scale.Ticks.Select(tick => YLabel(scale, tick.Value, tick.Label))}</div>
          <svg viewBox="0 0 {TimeAxis.Width} {Height}" preserveAspectRatio="none" aria-hidden="true">
            {Behind(summary, time)}{time.Grid()}{scale.Ticks.Select(tick => GridLine(scale, tick.Value))}{series}
          </svg>
          <div class="plot-x" aria-hidden="true">{time.Labels()}</div>
        </div>

        """);

    /// <summary>The vertical position of a value in the drawing, from the top.</summary>
    public static int Y(Scale scale, double value) => (int)Math.Round((1 - scale.Fraction(value)) * Height);

    /// <summary>A line through points of the drawing.</summary>
    public static Html Line(string cssClass, IEnumerable<(int X, int Y)> points)
    {
        var path = string.Concat(points.Select((at, n) => $"{(n == 0 ? 'M' : 'L')}{at.X} {at.Y}"));
        return Html.Of($"""<path class="line {cssClass}" d="{path}"/>""");
    }

    /// <summary>A vertical line across the drawing.</summary>
    public static Html Mark(string cssClass, int x) => Html.Of($"""<path class="{cssClass}" d="M{x} 0V{Height}"/>""");

    private static Html YLabel(Scale scale, double value, string label) =>
        Html.Of($"""<span style="bottom:{100 * scale.Fraction(value):0.#}%">{label}</span>""");

    private static Html GridLine(Scale scale, double value) =>
        Html.Of($"""<path class="grid" d="M0 {Y(scale, value)}H{TimeAxis.Width}"/>""");

    /// <summary>Shades the time of each fault, and marks each change of leader and the violation with a line.</summary>
    private static Html Behind(RunSummary summary, TimeAxis time) => Html.Concat(
    [
        .. summary.Faults.Select(fault => Band(fault, time)),
        .. summary.Record.Leaders.Skip(1).Select(leader => Mark("leader", time.X(leader.TimeNs))),
        ViolationContext.PlaceOf(summary.Record) is var (atNs, _) ? Mark("wrong", time.X(atNs)) : Html.Empty,
    ]);

    private static Html Band(FaultPeriod fault, TimeAxis time)
    {
        var (from, to) = (time.X(fault.StartNs), time.X(fault.EndNs));
        return Html.Of($"""<rect class="fault {fault.Kind.Word()}" x="{from}" width="{Math.Max(1, to - from)}" height="{Height}"/>""");
    }
}
