using RaftTorture.Reporting.Incidents;
using RaftTorture.Reporting.Rules;
using Spectre.Console;

namespace RaftTorture.Reporting.Terminal;

/// <summary>The summary of a run on the terminal: the verdict, its reasons, the files, and the command that repeats the run.</summary>
public static class ConsoleSummary
{
    private const int NameWidth = 10;

    internal static readonly Style Dim = new(decoration: Decoration.Dim);

    /// <param name="runDirectory">The run directory, as it is to be shown.</param>
    /// <param name="hasDetails">Whether to list each check, situation and kind of operation. Otherwise a valid run fits one screen.</param>
    /// <param name="findings">The folder with the failures as Markdown, as it is to be shown; null if there is none.</param>
    public static void Write(
        IAnsiConsole console, RunRecord record, string runDirectory, bool hasReport = true, bool hasDetails = false,
        string? findings = null)
    {
        if (SweepRow.AllIn(record.Verdict) is [_, ..] rules)
        {
            RulesSummary.Write(console, record, rules, runDirectory, hasReport, findings);
            return;
        }

        if (record.Plan.Traits().IsStepped)
        {
            RulesSummary.WriteTrial(console, record, runDirectory, hasReport, findings);
            return;
        }

        var summary = RunSummary.Of(record);
        WriteCheckers(console, record.Verdict, summary, hasDetails);
        if (hasDetails)
        {
            if (record.Verdict.Validity == Validity.Valid)
                WriteTested(console, TestedSituations.Create(record));
            console.Write(OutcomeTable(summary));
        }

        WriteLines(console, RunOverview.Lines(summary, sumsUpChecks: !hasDetails));
        WriteFindings(console, findings);
        if (hasDetails || !hasReport)
            WriteFact(console, "history", Path.Combine(runDirectory, "history.jsonl"));
        if (hasReport)
            WriteFact(console, "report", Path.Combine(runDirectory, "report.html"));
        WriteFact(console, "repeat", RepeatCommand.For(record));
        if (record.Incidents is [{ Cause.Command: { } command }, ..])
            WriteFact(console, "rule", command);
        WriteLastLine(console, record.Verdict, VerdictWords.LastLine(record));
    }

    /// <summary>The summary of a history that was not recorded by <c>run</c>: only the verdict.</summary>
    public static void WriteVerdict(IAnsiConsole console, Verdict verdict)
    {
        WriteCheckers(console, verdict, summary: null, hasDetails: true);
        WriteLastLine(console, verdict, VerdictWords.LastLine(verdict));
    }

    private static void WriteCheckers(IAnsiConsole console, Verdict verdict, RunSummary? summary, bool hasDetails)
    {
        console.WriteLine();
        var headline = summary is null ? Headline.Create(verdict, plan: null) : Headline.Create(summary.Record);
        if (summary?.Record.Incidents is [_, ..] incidents)
        {
            console.Write(VerdictLine(verdict.Validity, headline.Lead));
            console.WriteLine();
            var log = headline.LogTail.Select((line, i) => (i == 0 ? "its log ends" : "", line));
            IncidentViews.Write(console, incidents, headline.Example is { } example ? log.Prepend(example) : log);
        }
        else
        {
            console.Write(VerdictLine(verdict.Validity, $"{headline}"));
        }

        var parts = (verdict.Parts.Count == 0 ? [verdict] : verdict.Parts)
            .Where(part => hasDetails || (part.Validity != Validity.Valid && !Headline.Repeats(part, verdict))).ToList();
        if (parts.Count > 0)
            console.Write(CheckerTable(verdict, parts, hasDetails ? SkippedChecks.Read(verdict) : []));
        else
            console.WriteLine();
        ViolationSummary.Write(console, verdict, summary);
    }

    private static void WriteTested(IAnsiConsole console, TestedSituations tested)
    {
        if (tested.IsEmpty)
            return;
        console.Write(new Text($"  The run {tested.Sentence()}.\n"));
        WriteLines(console, tested.Lines());
    }

    /// <summary>Writes named lines, whose text wraps beside the names.</summary>
    private static void WriteLines(IAnsiConsole console, IEnumerable<(string Name, string Text)> lines)
    {
        var grid = new Grid().AddColumn(new GridColumn().NoWrap().PadLeft(2).PadRight(2)).AddColumn();
        foreach (var (name, text) in lines)
            grid.AddRow(new Text(name.PadRight(NameWidth), Dim), Words(text));
        console.Write(grid);
    }

    private static void WriteLastLine(IAnsiConsole console, Verdict verdict, string line)
    {
        console.WriteLine();
        console.Write(new Text(line, StyleOf(verdict.Validity)));
        console.WriteLine();
    }

    internal static Paragraph VerdictLine(Validity validity, string headline) =>
        new Paragraph().Append(VerdictWords.Label(validity), StyleOf(validity)).Append($"  {VisibleText.Sentence(headline)}\n");

    private static Table CheckerTable(Verdict verdict, IEnumerable<Verdict> parts, IEnumerable<(string Check, string Why)> skipped)
    {
        var table = Plain("checker", "verdict", "why");
        foreach (var part in parts)
        {
            var why = Headline.Repeats(part, verdict) ? "see above" : Headline.WithErrorLine(part);
            table.AddRow(Words(part.Checker), new Text(VerdictWords.Label(part.Validity), StyleOf(part.Validity)), Words(why));
        }

        foreach (var (check, why) in skipped)
            table.AddRow(Words(check), new Text("not run", Dim), Words(why));
        return table;
    }

    private static Table OutcomeTable(RunSummary summary)
    {
        var table = Plain("operation", "ok", "fail", "info");
        for (var column = 1; column < table.Columns.Count; column++)
            table.Columns[column].RightAligned();
        foreach (var count in summary.Counts.Append(summary.Total))
            table.AddRow(Words(count.F), Words($"{count.Ok:#,0}"), Words($"{count.Fail:#,0}"), Words($"{count.Info:#,0}"));
        return table;
    }

    internal static void WriteFindings(IAnsiConsole console, string? folder)
    {
        if (folder is not null)
            WriteFact(console, "markdown", $"{folder}/");
    }

    /// <summary>Writes past the renderer, which would wrap paths and commands so that they could not be copied.</summary>
    internal static void WriteFact(IAnsiConsole console, string name, string text)
    {
        console.Write(new Text($"  {name,-NameWidth}  ", Dim));
        console.Profile.Out.Writer.WriteLine(VisibleText.Of(text));
    }

    internal static Table Plain(params string[] columns)
    {
        var table = new Table().Border(TableBorder.Simple);
        foreach (var column in columns)
            table.AddColumn(new TableColumn(new Text(column, Dim)));
        return table;
    }

    internal static Text Words(string text) => new(VisibleText.Sentence(text));

    internal static Style StyleOf(Validity validity) => new(
        validity switch
        {
            Validity.Valid => Color.Green,
            Validity.Invalid => Color.Red,
            _ => Color.Yellow,
        },
        decoration: Decoration.Bold);
}
