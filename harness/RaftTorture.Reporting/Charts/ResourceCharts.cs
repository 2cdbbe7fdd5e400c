using RaftTorture.Campaigns;
using RaftTorture.Scenarios.Nodes;

namespace RaftTorture.Reporting.Charts;

/// <summary>A chart for each resource that was sampled, with a line for each node.</summary>
internal static class ResourceCharts
{
    /// <summary>The number of line styles in <c>report.css</c>.</summary>
    private const int Styles = 7;

    /// <summary>A longer time between two samples is a gap in the line: the node was down.</summary>
    private const long GapNs = 1_900_000_000;

    public static Html Render(RunSummary summary, TimeAxis time, IReadOnlyList<ResourceSample> samples) =>
        Html.Concat(Resource.All.Select(resource => Chart(resource, summary, time, samples)));

    private static Html Chart(Resource resource, RunSummary summary, TimeAxis time, IReadOnlyList<ResourceSample> samples)
    {
        if (samples.MaxBy(resource.Read) is not { } peak || resource.Read(peak) is not { } most)
            return Html.Empty;

        // The scale has no steps below a quarter.
        var (factor, unit) = most < 1 && resource.Unit == "MiB" ? (1024, "KiB") : (1, resource.Unit);
        var scale = Scale.Linear(most * factor);
        var points = samples.Where(sample => resource.Read(sample) is not null)
            .ToLookup(sample => sample.Node, sample => (sample.TimeNs, Y: Plot.Y(scale, resource.Read(sample)!.Value * factor)));
        var (nodes, title) = (summary.Record.Plan.Nodes, English.Capitalized(resource.Name));
        var lines = nodes.Select((node, n) => Html.Of($"""<path class="line node node{n % Styles}" d="{Line(points[node], time)}"/>"""));
        var label = $"At most {(resource with { Unit = unit }).Format(most * factor)}, on {peak.Node} at {peak.TimeNs / 1e9:0} s.";
        return Html.Of(
            $"""
            <h3>{title} <small>of each node{(unit == "" ? "" : $", {unit}")}</small></h3>
            <p class="legend">{nodes.Select((node, n) => Html.Of($"<span class=\"key node node{n % Styles}\"></span>{node} "))}</p>
            {Plot.Render($"{title} over time. {label}", time, scale, summary, Html.Concat(lines))}
            <p>{label}</p>

            """);
    }

    /// <summary>Each piece starts with a stroke of no length, which shows a lone sample as a dot.</summary>
    private static string Line(IEnumerable<(long TimeNs, int Y)> points, TimeAxis time)
    {
        var path = new StringBuilder();
        long? lastNs = null;
        foreach (var (timeNs, y) in points)
        {
            var point = $"{time.X(timeNs)} {y}";
            path.Append(timeNs - lastNs <= GapNs ? $"L{point}" : $"M{point}h0");
            lastNs = timeNs;
        }

        return path.ToString();
    }
}
