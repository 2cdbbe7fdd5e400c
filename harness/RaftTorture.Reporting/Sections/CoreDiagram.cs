using RaftTorture.Checking.Histories;
using RaftTorture.Checking.Results;

namespace RaftTorture.Reporting.Sections;

/// <summary>
/// The operations that contradict each other as bars, one in each row. Events have equal distances, because only their order matters for the contradiction;
/// the times are in the labels. Shaded areas show when a value must have been present. Numbered points show where each operation takes effect in the longest
/// order that still works.
/// </summary>
internal static class CoreDiagram
{
    private const int Width = 1000;
    private const int Height = 24;
    private const int BarTop = 6;
    private const int BarHeight = 12;

    private static readonly Html Legend = Html.Of(
        $"""
        <p class="hint">The numbers <span class="point">1</span> show where each operation takes effect in the longest order that still works.
        That order is listed under Checkers.</p>
        """);

    public static Html Render(Violation violation, IReadOnlyList<HistoryEvent> history)
    {
        var rows = CoreRow.Of(violation);
        long[] events = [.. rows.SelectMany(Events).Distinct().Order()];
        var bands = violation.Forced.Select(forced => Band(forced, events)).ToArray();
        var points = PointsOf(violation, rows, history, events);
        return Html.Of(
            $"""
            <ol class="core" aria-label="Operations that contradict each other">{rows.Select(row => Row(row, events, bands, points))}</ol>
            {(points.Count == 0 ? Html.Empty : Legend)}
            """);
    }

    private static IEnumerable<long> Events(CoreRow row) => row.EndedNs is null ? [row.Invocation.Index] : [row.Invocation.Index, row.Completion!.Index];

    private static Html Row(CoreRow row, long[] events, Html[] bands, Dictionary<long, Html> points)
    {
        var from = At(row.Invocation.Index, events);
        var until = row.EndedNs is null ? Width : At(row.Completion!.Index, events);
        var (kind, open) = (row.Part.ToString().ToLowerInvariant(), row.EndedNs is null ? " open" : "");
        return Html.Of(
            $"""
            <li class="{kind}">
              <div>
                <a href="#timeline" data-event="{row.Invocation.Index}">{row.Operation}</a>
                {ReplaySection.Link(row.Invocation.TimeNs)}
                <small>process {row.Process}{(row.Node is { } node ? $", {node}" : "")} · {row.Start} to {row.End} · {row.Role}</small>
              </div>
              <div class="interval">
                <svg viewBox="0 0 {Width} {Height}" preserveAspectRatio="none" aria-hidden="true">
                  {bands}<rect class="bar{open}" x="{from}" y="{BarTop}" width="{until - from}" height="{BarHeight}"/>
                </svg>
                {points.GetValueOrDefault(row.Invocation.Index)}
              </div>
            </li>

            """);
    }

    /// <summary>By the index of the invocation. Points between the same two events are placed side by side.</summary>
    private static Dictionary<long, Html> PointsOf(Violation violation, IReadOnlyList<CoreRow> rows, IReadOnlyList<HistoryEvent> history, long[] events)
    {
        if (violation.LongestPrefix is not { } prefix)
            return [];
        var shown = rows.Where(row => row.Part != OperationRole.Impossible).Select(row => row.Invocation.Index).ToHashSet();
        var inOrder = EffectsOf(prefix, history).Where(point => shown.Contains(point.Invocation)).ToArray();
        var points = new Dictionary<long, Html>();
        foreach (var gap in inOrder.Index().GroupBy(point => At(point.Item.After, events)))
        {
            foreach (var (n, (number, point)) in gap.Index())
                points[point.Invocation] = Point(number + 1, gap.Key + (Gap(events) * (n + 1) / (gap.Count() + 1)));
        }

        return points;
    }

    /// <summary>Places each operation of an order at the earliest moment that the order allows: after the event with this index.</summary>
    private static IEnumerable<(long Invocation, long After)> EffectsOf(Linearization order, IReadOnlyList<HistoryEvent> history)
    {
        var latest = 0L;
        foreach (var position in order.Positions.Where(position => position >= 0 && position < history.Count))
        {
            latest = Math.Max(latest, history[position].Index);
            yield return (history[position].Index, latest);
        }
    }

    private static Html Point(int number, double x) => Html.Of($"""<span class="point" style="left:{100 * x / Width:0.##}%">{number}</span>""");

    private static Html Band(ForcedInterval forced, long[] events)
    {
        var from = forced.From is null ? 0 : At(forced.From.Index, events);
        return Html.Of($"""<rect class="band" x="{from}" y="0" width="{Math.Max(0, At(forced.Until.Index, events) - from)}" height="{Height}"/>""");
    }

    private static double Gap(long[] events) => Width / (events.Length + 1.0);

    private static int At(long index, long[] events)
    {
        var place = Array.BinarySearch(events, index);
        return (place < 0 ? ~place : place + 1) * Width / (events.Length + 1);
    }
}
