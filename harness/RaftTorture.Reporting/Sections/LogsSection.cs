using RaftTorture.Reporting.Page;
using static RaftTorture.Reporting.Markup.Elements;

namespace RaftTorture.Reporting.Sections;

/// <summary>What a node wrote around a moment.</summary>
/// <param name="File">The whole log, relative to the run directory, with slashes.</param>
/// <param name="Before">The last lines before the moment.</param>
/// <param name="After">The first lines after it.</param>
/// <param name="FirstLine">The number of the first of these lines in the file, from 1.</param>
public sealed record LogExcerpt(string Node, string File, IReadOnlyList<string> Before, IReadOnlyList<string> After, int FirstLine);

/// <summary>The nodes' logs around the first violation or crash. The log of the node that responded or crashed is expanded.</summary>
internal static class LogsSection
{
    private const int MostOfLine = 400;

    /// <param name="node">The node that answered or crashed; null if it is not known.</param>
    public static Html Render(IReadOnlyList<LogExcerpt> logs, long atNs, string? node) => logs is [] ? Html.Empty : Section(
        "logs",
        WithRemark("Node logs", $"around {Duration.Moment(atNs)}"),
        logs.OrderBy(log => log.Node != node).Select((log, i) => Log(log, isOpen: i == 0)));

    private static Html Log(LogExcerpt log, bool isOpen) => Details(
        "log",
        Html.Of(
            $"""<b>{log.Node}</b> <small>from line {log.FirstLine} of <a href="{PageTemplate.Address(log.File)}">{log.File}</a></small>"""),
        Html.Of($"""<pre tabindex="0">{log.Before.Select(Line)}<hr aria-label="This moment">{log.After.Select(Line)}</pre>"""),
        isOpen);

    private static Html Line(string line) => Html.Of($"{VisibleText.Of(LoggedError.Readable(line), MostOfLine)}\n");
}
