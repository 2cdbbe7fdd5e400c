using static RaftTorture.Reporting.Markup.Elements;

namespace RaftTorture.Reporting.Sections;

/// <summary>The lines that nodes logged again and again. Those about lost connections are folded, so that they hide no others.</summary>
internal static class RepeatedLinesSection
{
    private const int MaxRows = 10;

    /// <param name="lines">In the order in which to show them. If there are none, there is no section.</param>
    public static Html Render(IReadOnlyList<RepeatedLine> lines)
    {
        var (lost, others) = (lines.Where(line => line.IsLostConnection).ToList(), lines.Where(line => !line.IsLostConnection).ToList());
        return lines.Count == 0 ? Html.Empty : Section(
            "repeats",
            WithRemark("Repeated log lines", $"{RepeatedLine.MinCount} times or more on one node, apart from numbers; not a failure"),
            others is [] ? null : TableOf(others),
            lost is [] ? null : Details("log", $"{lost.Count} about lost connections", TableOf(lost)));
    }

    private static Html TableOf(List<RepeatedLine> lines)
    {
        var table = Table("repeats", ["node", "longest burst", "total", "first line of the burst"], lines.Take(MaxRows).Select(RowOf));
        var rest = lines.Count > MaxRows ? $"{lines.Count - MaxRows} more are not shown." : null;
        return Stack(Scrolling("Repeated log lines", table), Hint(rest));
    }

    private static Html RowOf(RepeatedLine line) => Row(
        Html.Of($"<b>{line.Node}</b><br><small>{(line.OtherNodes.Count == 0 ? "" : $"also {string.Join(", ", line.OtherNodes)}")}</small>"),
        Times(line.Burst),
        Times(line.All),
        Html.Of($"<code>{line.Burst.Text}</code> <small>line {line.Burst.FirstLine}</small>"));

    private static Html Times(Repetitions some) =>
        Html.Of($"{some.Count:N0} in {(some.LastNs - some.FirstNs) / 1e9:0.0} s<br><small>from {Duration.Moment(some.FirstNs)}</small>");
}
