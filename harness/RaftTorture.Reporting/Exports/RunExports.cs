using RaftTorture.Checking.Formats.Edn;
using RaftTorture.Checking.Results;
using RaftTorture.Reporting.Incidents;
using RaftTorture.Reporting.Rules;

namespace RaftTorture.Reporting.Exports;

/// <summary>The files of a run for other programs.</summary>
public static class RunExports
{
    public const string Summary = "summary.md";

    public const string Script = "repro.sh";

    /// <summary>All names that <see cref="Of"/> may return.</summary>
    public static IReadOnlyList<string> Names => ["history.edn", "elle.edn", "results.edn", "junit.xml", "results.sarif", Summary, Script];

    /// <returns>Names, and texts in pieces, because a history may be long.</returns>
    public static IEnumerable<(string Name, IEnumerable<string> Text)> Of(RunRecord record)
    {
        var trials = RunTestCases.Of(record);
        var seed = KeyValuePair.Create("seed", $"{record.Plan.Seed}");
        yield return ("history.edn", HistoryEdn.Lines(record.History).Select(line => $"{line}\n"));
        if (ElleHistory.Lines(record.History) is { } lines)
            yield return ("elle.edn", lines.Select(line => $"{line}\n"));
        yield return ("results.edn", [ResultsEdn.Render(record.Verdict)]);
        yield return ("junit.xml", [JUnitXml.Render(record.Plan.Name, trials, record.Environment.Prepend(seed))]);
        yield return ("results.sarif", [SarifLog.Render(trials, [record.Plan.System])]);
        yield return (Summary, [RunMarkdown.Render(record)]);
        yield return (Script, [RepeatScript.Render(record)]);
    }
}

/// <summary><c>summary.md</c>: half a page for a CI job or a comment.</summary>
public static class RunMarkdown
{
    public static string Render(RunRecord record)
    {
        var (verdict, plan, summary) = (record.Verdict, record.Plan, RunSummary.Of(record));
        var (total, moment) = (summary.Total, record.Incidents.IsEmpty ? ViolationContext.Of(summary) : null);
        var headline = Headline.Create(record);
        var operations = SweepRow.AllIn(record.Verdict) is [_, ..]
            ? ""
            : $"{total.Total:N0} operations: {total.Ok:N0} ok, {total.Fail:N0} fail, {total.Info:N0} info. ";
        return $"""
            ### {VerdictWords.Label(verdict.Validity)}: {MarkdownText.Of(plan.Name)}, seed {plan.Seed}

            {MarkdownText.Of(moment is null ? $"{headline}" : $"{headline}. {moment}")}{Details(record)}

            | checker | verdict | why |
            |---|---|---|
            {string.Join('\n', verdict.Parts.Select(part => Row(part, verdict)))}

            {operations}Repeat:

            {MarkdownText.Fenced("sh", RepeatCommand.ForClone(record))}
            """.ReplaceLineEndings("\n") + "\n";
    }

    /// <summary>The first incident, or what a valid run has tested.</summary>
    private static string Details(RunRecord record)
    {
        if (record.Incidents is [var first, ..])
            return $"\n\n{IncidentViews.Markdown(first)}";
        if (record.Verdict.Validity != Validity.Valid || TestedSituations.Create(record) is not { IsEmpty: false } tested)
            return "";
        // A line without a name continues the one before it.
        var lines = tested.Lines().Select(line => $"\n{(line.Name == "" ? "  -" : $"- {line.Name}:")} {MarkdownText.Of(line.Text)}");
        var noCrash = TestedSituations.HadNoCrash(record) ? $" {TestedSituations.NoCrash}" : "";
        return $"\n\nThe run {tested.Sentence()}.{noCrash}\n{string.Concat(lines)}";
    }

    private static string Row(Verdict part, Verdict whole) =>
        $"| {MarkdownText.Of(part.Checker)} | {VerdictWords.Label(part.Validity)} "
        + $"| {(Headline.Repeats(part, whole) ? "see above" : MarkdownText.Of(Headline.WithErrorLine(part)))} |";
}

/// <summary><c>repro.sh</c>: repeats the run.</summary>
internal static class RepeatScript
{
    public static string Render(RunRecord record)
    {
        var (program, arguments) = RepeatCommand.Parts(record);
        var folder = Environment.CurrentDirectory;
        arguments = RepeatCommand.ReplaceFolder(arguments, folder, isQuoted => isQuoted ? "'\"$folder\"'" : "\"$folder\"");
        var version = record.TestedVersion;
        return $$"""
            #!/bin/sh
            # Repeats this run: the same operations and faults at the same times. The timing of real processes differs from run to run,
            # so a rare failure may need several attempts: sh repro.sh --test-count 10
            # On another machine, install raft-torture or run this script in a checkout of RaftTorture.{{VersionComment(version)}}
            raft_torture() {
              if command -v raft-torture > /dev/null; then raft-torture "$@"
              elif [ -d harness/RaftTorture.Cli ]; then {{RepeatCommand.FromSources}} "$@"
              else {{program}} "$@"
              fi
            }

            # Where the run was started. On another machine, run this script in the same folder of your clone.
            folder={{RepeatCommand.Quoted(folder)}}
            [ -d "$folder" ] || folder=.
            raft_torture {{arguments}} "$@"

            """.ReplaceLineEndings("\n");
    }

    private static string VersionComment(string? version) =>
        version is null ? "" : $"\n# The version that ran: {VisibleText.Of(version.ReplaceLineEndings(" "))}";
}

/// <summary>The result of a run as test cases, one for each checker.</summary>
public static class RunTestCases
{
    private const double NsPerSecond = 1e9;

    public static IReadOnlyList<Trial> Of(RunRecord record)
    {
        var group = $"{record.Plan.Name} seed {record.Plan.Seed}";
        var seconds = record.Phases.Select(phase => phase.TimeNs / NsPerSecond).DefaultIfEmpty().Max();
        if (SweepRow.AllIn(record.Verdict) is [_, ..] rules)
            return [.. rules.Where(row => row.State != SweepState.Failed).Select(row => row.ToTestCase(group))];
        IReadOnlyList<Verdict> parts = record.Verdict.Parts.Count > 0 ? record.Verdict.Parts : [record.Verdict];
        return [.. parts.Select((part, i) => Of(part, group) with { Seconds = i == 0 ? seconds : 0, Details = DetailsOf(part, record) })];
    }

    private static Trial Of(Verdict verdict, string group)
    {
        var violation = verdict.Violations().FirstOrDefault();
        return new Trial(group, verdict.Checker, verdict.Validity, violation is null ? verdict.Checker : ViolationWords.IdOf(violation.Class), verdict.Summary)
        {
            Line = (violation?.FirstImpossible.Index ?? 0) + 1,
        };
    }

    private static string DetailsOf(Verdict verdict, RunRecord record) =>
        string.Join('\n', [.. verdict.Violations().SelectMany(Story), "", "repeat:", RepeatCommand.ForClone(record)]);

    private static IEnumerable<string> Story(Violation violation) =>
        [violation.Sentence, .. CoreRow.Of(violation).Select(row => $"  {row.Operation} ({row.Role})")];
}
