using RaftTorture.Checking.Histories;
using RaftTorture.Checking.Results;
using static RaftTorture.Reporting.Markup.Elements;

namespace RaftTorture.Reporting.Sections;

/// <summary>A linearization as a folded list. If it is long, only the end is shown, because that is where the violation is.</summary>
internal static class LinearizationList
{
    private const int MostOperations = 200;
    private const int MostKeys = 10;

    public static Html Render(string title, Linearization order, RunSummary summary)
    {
        IReadOnlyList<HistoryEvent> history = summary.Record.History;
        var shown = order.Positions.Skip(order.Positions.Count - MostOperations).Where(position => position >= 0 && position < history.Count).ToArray();
        var cut = order.Positions.Count - shown.Length;
        var rest = cut > 0 ? $"; these are the last {shown.Length}{(summary.HasRun ? ", results.json has all" : "")}" : "";
        return Details(
            "order",
            WithRemark(title, $"{order.Positions.Count:#,0} operations{rest}"),
            Html.Of($"""<ol start="{cut + 1}">{shown.Select(position => Line(SpanOf(history[position], summary)))}</ol>"""));
    }

    /// <summary>The linearizations that prove a valid verdict, for the first few keys.</summary>
    public static Html Render(IReadOnlyList<Linearization> orders, RunSummary summary) => orders.Count == 0 ? Html.Empty : Details(
        "order",
        WithRemark("Linearizations", KeysShown(orders.Count, summary.HasRun)),
        orders.Take(MostKeys).Select(order => Render(order.Key is null ? "the only key" : $"key {order.Key}", order, summary)));

    private static string KeysShown(int count, bool hasRun) =>
        (count == 1 ? "1 key" : $"{count} keys")
        + (count > MostKeys ? $"; these are the first {MostKeys}{(hasRun ? ", results.json has all" : "")}" : "");

    private static Html Line(OperationSpan span) => Html.Of(
        $"""
        <li>
          <a href="#timeline" data-event="{span.Invoke.Index}">{OperationWords.Cut(span.Invoke, span.Completion)}</a>
          <small>process {span.Invoke.Process.ToString()}, {Duration.Moment(span.Invoke.TimeNs)}</small>
        </li>

        """);

    private static OperationSpan SpanOf(HistoryEvent invocation, RunSummary summary)
    {
        var open = new OperationSpan(invocation, null);
        var byIndex = Comparer<OperationSpan>.Create((one, other) => one.Invoke.Index.CompareTo(other.Invoke.Index));
        return summary.Spans.BinarySearch(open, byIndex) is >= 0 and var place ? summary.Spans[place] : open;
    }
}
