using RaftTorture.Lockstep;
using RaftTorture.Reporting.Page;
using Spectre.Console;
using static RaftTorture.Reporting.Terminal.ConsoleSummary;

namespace RaftTorture.Reporting.Rules;

/// <summary>Prints the result of <c>rules</c> or <c>fuzz</c> on the terminal: the table, and the timeline of each finding.</summary>
internal static class RulesSummary
{
    /// <summary>The maximum number of timelines to print, because one bug often breaks several rules. The report has the others.</summary>
    private const int MaxStories = 3;

    public static void Write(
        IAnsiConsole console, RunRecord record, IReadOnlyList<SweepRow> rows, string runDirectory, bool hasReport, string? findings)
    {
        var (_, subject, why) = HeadingsOf(record);
        var table = Plain(subject, "result", why);
        table.Columns[0].NoWrap();
        table.Columns[1].NoWrap();
        foreach (var row in InTable(rows))
        {
            var result = new Text($"{VerdictWords.Symbol(row.Validity)} {row.Word}", StyleOf(row.Validity));
            table.AddRow(Words(row.Name), result, Words(row.Why));
        }

        console.Write(table);

        foreach (var (n, row) in Failed(rows).Index())
        {
            console.Write(new Text($"{row.Title}{(row.Source is "" ? "" : $" ({row.Source})")}\n", StyleOf(row.Validity)));
            var ending = row.Story.TakeLast(row.State == SweepState.Finding ? 1 : 0);
            WriteStory(console, n < MaxStories ? row.Story : [.. ending]);
            foreach (var (name, text) in row.Notes)
                WriteFact(console, name, text);
            if (hasReport)
                WriteFact(console, "report", Path.Combine(runDirectory, $"{row.Directory}", "report.html"));
            WriteFact(console, "repeat", $"{row.Repeat}");
            console.WriteLine();
        }

        foreach (var (name, value) in record.Verdict.Facts)
            WriteFact(console, name, value);
        WriteFiles(console, runDirectory, hasReport, findings);
        console.WriteLine();
        console.Write(VerdictLine(record.Verdict.Validity, record.Verdict.Summary));
    }

    /// <summary>Prints a single test: its timeline, and its result for the rule or the episodes.</summary>
    public static void WriteTrial(IAnsiConsole console, RunRecord record, string runDirectory, bool hasReport, string? findings)
    {
        var validity = record.Verdict.Validity;
        console.WriteLine();
        WriteStory(console, Story.Sentences(record));
        console.WriteLine();
        foreach (var (name, value) in RuleOutcome.SituationOf(record.Verdict)?.Facts ?? [])
        {
            if (name is RuleOutcome.Clocks or RuleOutcome.Times or RuleOutcome.NotChecked or RuleOutcome.Warning)
                WriteFact(console, name, value);
        }

        WriteFiles(console, runDirectory, hasReport, findings);
        WriteFact(console, "repeat", RepeatCommand.For(record));
        var obstacle = validity == Validity.Unknown ? RuleOutcome.BlockerOf(record.Verdict) : null;
        var why = validity == Validity.Invalid
            ? Headline.WithErrorLine(record.Verdict)
            : RuleOutcome.WithBlocker(RuleOutcome.From(record.Verdict, rule: null).Why, obstacle);
        var trial = record.Plan.Episodes is null ? $"test {record.Plan.Trial} of {record.Plan.Rules?[0]}: " : "";
        console.WriteLine();
        console.Write(VerdictLine(validity, trial + why));
    }

    private static void WriteFiles(IAnsiConsole console, string runDirectory, bool hasReport, string? findings)
    {
        WriteFindings(console, findings);
        WriteFact(console, hasReport ? "report" : "files", hasReport ? Path.Combine(runDirectory, "report.html") : runDirectory);
    }

    public static void WriteStory(IAnsiConsole console, IReadOnlyList<string> sentences)
    {
        if (sentences.Count == 0)
            return;
        var grid = new Grid().AddColumn(new GridColumn().RightAligned().NoWrap().PadLeft(2).PadRight(1)).AddColumn();
        foreach (var (n, sentence) in sentences.Index())
            grid.AddRow(Words($"{n + 1}."), Words(sentence));
        console.Write(grid);
    }

    /// <summary>
    /// Lists the failures, broken rules first. Among those, the shortest timeline comes first, because it involves the fewest other rules.
    /// </summary>
    public static IEnumerable<SweepRow> Failed(IReadOnlyList<SweepRow> rows) => rows
        .Where(row => row.Validity == Validity.Invalid && row.State != SweepState.Failed)
        .OrderBy(row => (row.State != SweepState.Broken, row.Story.Count));

    public static IEnumerable<SweepRow> InTable(IReadOnlyList<SweepRow> rows) => rows.Where(row => row.State != SweepState.Finding);

    public static (string Table, string Subject, string Why) HeadingsOf(RunRecord record) =>
        record.Verdict.Checker == SweepVerdict.Rules ? ("Rules", "rule", "why") : ("Activities", "activity", "what was tried");
}

/// <summary>The <c>report.html</c> of <c>rules</c> or <c>fuzz</c>. It links to the reports of the tests that were kept.</summary>
internal static class RulesPage
{
    public static string Render(RunRecord record, IReadOnlyList<SweepRow> rows, IReadOnlyList<(string Address, string Text)> related)
    {
        var validity = record.Verdict.Validity;
        var (heading, subject, why) = RulesSummary.HeadingsOf(record);
        var title = $"{VerdictWords.Symbol(validity)} {record.Plan.Name}";
        var facts = Elements.List("ul", record.Verdict.Facts.Select(fact => $"{fact.Key}: {fact.Value}"));
        var header = PageTemplate.Header(record.Plan.Name, validity, record.Verdict.Summary, facts);
        var table = Elements.Table("rules", [subject, "result", why, "tests"], RulesSummary.InTable(rows).Select(Row));
        var main = Html.Of($"<main>{header}{RulesSummary.Failed(rows).Select(Finding)}{Elements.Section("rules", heading, table)}</main>");
        return PageTemplate.Render(title, [.. related, ("#rules", heading)], PageTemplate.OverviewFiles, main);
    }

    private static Html Finding(SweepRow row) => Html.Of(
        $"""
        <article class="finding">
          <h3>{row.Title} <span class="muted">{row.Source}</span></h3>
          {Elements.List("ol", row.Story)}
          {row.Notes.Select(note => Html.Of($"<p><b>{note.Name}</b> {note.Text}</p>"))}
          <p><a href="{PageTemplate.Address($"{row.Directory}/report.html")}{StorySection.DecisiveAnchor}">The sequence diagram,
            the history and the logs</a></p>
          <pre class="command">{row.Repeat}</pre>
        </article>
        """);

    private static Html Row(SweepRow row) => Html.Of(
        $"""
        <tr>
          <td>{row.Description} <span class="muted">{row.Name}{(row.Source is "" ? "" : "; ")}{row.Source}</span></td>
          <td class="{VerdictWords.Word(row.Validity)}">{VerdictWords.Symbol(row.Validity)} {row.Word}</td>
          <td>{row.Why}</td>
          <td class="count">{row.Tests}</td>
        </tr>
        """);
}
