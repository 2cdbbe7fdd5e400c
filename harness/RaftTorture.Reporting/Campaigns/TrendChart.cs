using RaftTorture.Campaigns;
using RaftTorture.Reporting.Charts;

namespace RaftTorture.Reporting.Campaigns;

/// <summary>An SVG chart of a trend file: a line for each system, a point for each campaign.</summary>
public static class TrendChart
{
    private const int Width = 900, Height = 240;
    private const int Left = 70, Right = 220, Top = 40;

    private static readonly string[] Colours = ["#3578c0", "#d8731f", "#3a9a4b", "#b0437c", "#7a63c4", "#8a6d3b", "#2a9aa8", "#777777"];

    /// <param name="points">In the order of time; at least one.</param>
    public static string Render(IReadOnlyList<TrendPoint> points)
    {
        string[] names = [.. points.SelectMany(point => point.Systems.Select(system => system.Name)).Distinct()];
        return Html.Of(
            $"""
            <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {Width} {2 * Height}" font-family="system-ui, sans-serif" font-size="12" fill="#888">
            <title>{points[^1].Name}: {points.Count} campaigns from {points[0].At:yyyy-MM-dd} to {points[^1].At:yyyy-MM-dd}</title>
            {Panel("time to detection, seconds", points, names, system => system.DetectionSeconds, 0)}
            {Panel("throughput, operations per second", points, names, system => system.OperationsPerSecond, Height)}
            </svg>

            """).ToString();
    }

    private static Html Panel(string title, IReadOnlyList<TrendPoint> points, string[] names, Func<SystemTrendPoint, double?> value, int y)
    {
        double?[][] lines = [.. names.Select(name => points.Select(point => ValueOf(point, name)).ToArray())];
        var scale = Scale.Linear(lines.SelectMany(line => line).Max() ?? 1);
        var shown = names.Index().Where(name => lines[name.Index].Any(each => each is not null)).Select(name => name.Index).ToArray();
        return Html.Of(
            $"""
            <g transform="translate(0 {y})"><text x="{Left}" y="20" font-weight="bold">{title}</text>
            {scale.Ticks.Select(tick => GridLine(Y(scale, tick.Value), tick.Label))}
            {points.Index().Where(point => point.Item.Found > 0).Select(point => BadNight(X(point.Index, points.Count), point.Item))}
            <text x="{Left}" y="{Height - 4}">{points[0].At:yyyy-MM-dd}</text><text x="{Width - Right}" y="{Height - 4}" text-anchor="end">{points[^1].At:yyyy-MM-dd}</text>
            {shown.Select((name, row) => Line(lines[name], scale, Colours[name % Colours.Length], names[name], row))}</g>

            """);

        double? ValueOf(TrendPoint point, string name) => point.Systems.Where(each => each.Name == name).Select(value).FirstOrDefault();
    }

    private static Html GridLine(int y, string label) =>
        Html.Of($"""<path d="M{Left} {y}H{Width - Right}" stroke="#8884"/><text x="{Left - 6}" y="{y + 4}" text-anchor="end">{label}</text>""");

    private static Html BadNight(int x, TrendPoint point) =>
        Html.Of(
            $"""
            <path d="M{x} {Top}V{Height - 20}" stroke="#c62828" stroke-dasharray="2 3">
            <title>{point.At:yyyy-MM-dd}: {point.Found} found</title></path>
            """);

    /// <summary>Draws the line of one system. A campaign without a value leaves a gap.</summary>
    private static Html Line(double?[] values, Scale scale, string colour, string name, int row)
    {
        var dots = values.Index()
            .Where(value => value.Item is not null)
            .Select(value => (X: X(value.Index, values.Length), Y: Y(scale, value.Item!.Value), value.Index))
            .ToArray();
        var joined = dots.Zip(dots.Skip(1))
            .Where(pair => pair.Second.Index == pair.First.Index + 1)
            .Select(pair => Html.Of($"""<path d="M{pair.First.X} {pair.First.Y}L{pair.Second.X} {pair.Second.Y}"/>"""));
        return Html.Of(
            $"""
            <g stroke="{colour}" fill="{colour}">{joined}{dots.Select(dot => Html.Of($"""<circle cx="{dot.X}" cy="{dot.Y}" r="2.5"/>"""))}
            <text stroke="none" x="{Width - Right + 16}" y="{Top + 8 + (row * 16)}">{name}</text></g>
            """);
    }

    private static int X(int index, int count) => Left + 8 + ((Width - Left - Right - 16) * index / Math.Max(1, count - 1));

    private static int Y(Scale scale, double value) => (int)(Height - 20 - (scale.Fraction(value) * (Height - 20 - Top)));
}
