using RaftTorture.Checking.Results;
using Spectre.Console;
using static RaftTorture.Reporting.Terminal.ConsoleSummary;

namespace RaftTorture.Reporting.Terminal;

/// <summary>Explains violations on the terminal: the class and a sentence, the operations that contradict each other, and figures.</summary>
internal static class ViolationSummary
{
    /// <summary>The maximum number of violations to explain, unless an incident summarizes them.</summary>
    private const int MostShown = 3;

    /// <summary>The first violation is shown however large it is. Other large ones would only bury it.</summary>
    private const int MostOfOthers = 10;

    private static readonly Style Wrong = new(Color.Red, decoration: Decoration.Bold);
    private static readonly Style Firm = new(decoration: Decoration.Bold);

    /// <summary>Explains the first violations of a verdict and its parts, and counts the others.</summary>
    /// <param name="summary">The run; null if there is only a history.</param>
    public static void Write(IAnsiConsole console, Verdict verdict, RunSummary? summary)
    {
        var violations = verdict.Violations().ToArray();
        var hasStory = summary?.Record.Incidents is [_, ..];
        var shown = hasStory ? 1 : MostShown;
        foreach (var (index, violation) in violations.Take(shown).Index())
        {
            var rows = CoreRow.Of(violation);
            if (index == 0 || rows.Count <= MostOfOthers)
                Write(console, verdict, violation, rows, summary is null || hasStory ? null : ViolationContext.Of(summary, violation));
            else
                console.Write(new Paragraph().Append(ViolationWords.Name(violation.Class), Wrong).Append($"  {rows.Count} operations show it; results.json and the report have them\n\n"));
        }

        // Not every checker explains what is wrong, but the time and the active faults are always known.
        if (violations.Length == 0 && !hasStory && summary is not null && ViolationContext.Of(summary) is { } moment)
            console.Write(new Text($"  {VisibleText.Sentence(moment)}\n\n"));
        if (violations.Length > shown)
            console.Write(new Text($"  and {violations.Length - shown} more in results.json and in the report\n", Dim));
    }

    private static void Write(IAnsiConsole console, Verdict verdict, Violation violation, IReadOnlyList<CoreRow> rows, string? moment)
    {
        var isInHeadline = verdict.Summary.Contains(violation.Sentence, StringComparison.Ordinal);
        console.Write(new Paragraph()
            .Append($"{ViolationWords.Name(violation.Class)}", Wrong)
            .Append(isInHeadline ? "\n" : $"  {VisibleText.Sentence(violation.Sentence)}\n"));
        if (moment is not null)
            console.Write(new Text($"  {VisibleText.Sentence(moment)}\n"));
        console.Write(Core(rows));
        foreach (var forced in ViolationFacts.Forced(violation))
            console.Write(new Text($"  {VisibleText.Sentence(forced)}\n"));
        foreach (var (name, value) in ViolationFacts.Of(violation))
            console.Write(new Paragraph().Append($"  {name,-17}", Dim).Append($"{value}\n"));
        console.WriteLine();
    }

    private static Table Core(IReadOnlyList<CoreRow> rows)
    {
        var table = Plain("operation", "process", "start", "end", "role");
        table.Columns[2].RightAligned();
        table.Columns[3].RightAligned();
        foreach (var row in rows)
        {
            var style = row.Part switch { OperationRole.Impossible => Wrong, OperationRole.Forcing => Firm, OperationRole.Named => Dim, _ => Style.Plain };
            table.AddRow(
                new Text(row.Operation, style),
                new Text(row.Process),
                new Text(row.Start),
                new Text(row.End),
                new Text(row.Role, style));
        }

        return table;
    }
}
