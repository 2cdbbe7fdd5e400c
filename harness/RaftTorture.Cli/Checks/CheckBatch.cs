using System.Text.Json;
using RaftTorture.Campaigns;
using RaftTorture.Checking.Histories;
using RaftTorture.Reporting.Markup;
using RaftTorture.Reporting.Page;
using RaftTorture.Reporting.Summaries;
using RaftTorture.Reporting.Terminal;
using Spectre.Console;

namespace RaftTorture.Cli.Checks;

/// <summary>Checks runs and histories one after another. A bad file does not stop the others from being checked.</summary>
/// <param name="mustBeExpected">Whether a file without an expected verdict is an error.</param>
/// <param name="error">Receives a line for each bad file, and notices about omitted lines and assumptions.</param>
internal sealed class CheckBatch(CheckOptions options, bool mustBeExpected, TextWriter error)
{
    /// <summary>The record of the last run that was checked. It is shown in full if it is the only one.</summary>
    private RunRecord? _run;

    /// <summary>The most recent history. Earlier ones are discarded, because there may be thousands.</summary>
    private IReadOnlyList<HistoryEvent> _events = [];

    public IReadOnlyList<CheckedFile> Check(IReadOnlyList<CheckTarget> targets) => [.. targets.Select(Check)];

    /// <summary>Prints a single run or history in full, and several as a table.</summary>
    public void Show(IAnsiConsole console, IReadOnlyList<CheckedFile> files)
    {
        if (files is [{ Verdict: { } verdict, Target.Expected: null } only])
            ShowOnly(console, only, verdict);
        else if (files.Count > 1 || files[0].Verdict is not null)
            CheckTable.Write(console.Profile.Out.Writer, files);
    }

    /// <summary>The HTML report of a single history or run; null if it could not be checked.</summary>
    /// <param name="command">The command line that checked it.</param>
    public string? Report(CheckedFile only, string command) =>
        only.Verdict is null ? null : _run is null ? HistoryReport.Render(only, _events, command) : File.ReadAllText(RunDirectory.Open(only.Target.Path).Report);

    private void ShowOnly(IAnsiConsole console, CheckedFile file, Verdict verdict)
    {
        if (_run is not null)
        {
            ConsoleSummary.Write(console, _run, RunDirectory.Open(file.Target.Path).Path, hasDetails: true);
            return;
        }

        var output = console.Profile.Out.Writer;
        var keys = file.Model!.SpansKeys ? "" : $", {English.Count(file.Keys, "key")}";
        var operations = English.Count(file.Operations, "operation");
        output.WriteLine($"{file.FormatWords}, {operations}{keys}; {VisibleText.Sentence(file.Model.Words)}");
        output.WriteLine(file.Meaning!.Words);
        ConsoleSummary.WriteVerdict(console, verdict);
    }

    private CheckedFile Check(CheckTarget target)
    {
        try
        {
            if (target.Problem is { } problem)
                throw new PlanException(problem);
            if (mustBeExpected && target.Expected is null)
                throw new PlanException("no index has an expected verdict for it");
            CheckedFile file;
            if (target.IsRun)
                (file, _run) = RunCheck.Run(target, options, Say);
            else
                (file, _events) = FileCheck.Run(target, options);
            foreach (var notice in file.Notices)
                Say($"{target.Path}: {notice}");
            return file;
        }
        catch (HistoryFormatException bad)
        {
            return Bad(target, $"line {bad.LineNumber}: {bad.Reason}", bad.LineNumber);
        }
        catch (Exception bad) when (bad is PlanException or IOException or UnauthorizedAccessException or JsonException)
        {
            return Bad(target, bad.Message, line: null);
        }
        catch (TimeoutException limit)
        {
            return Bad(target, limit.Message, line: null) with { ProblemExitCode = ExitCode.Unknown };
        }
        catch (Exception full) when (Failure.IsOutOfMemory(full))
        {
            return Bad(target, "there is not enough memory for this history", line: null) with { ProblemExitCode = ExitCode.Unknown };
        }
        catch (Exception bug)
        {
            return new CheckedFile(target) { Problem = "a bug in raft-torture", ProblemExitCode = Failure.Report(bug, error) };
        }
    }

    private void Say(string notice) => error.WriteLine(VisibleText.Sentence(notice));

    private CheckedFile Bad(CheckTarget target, string problem, long? line)
    {
        var words = problem.ReplaceLineEndings(" ");
        Failure.Say($"{target.Path}: {words}", error);
        return new CheckedFile(target) { Problem = words, ProblemLine = line };
    }
}

/// <summary>Renders the report of a history that has no run, so that nothing is known about its nodes and faults.</summary>
internal static class HistoryReport
{
    /// <summary>More rows would be too thin to see.</summary>
    private const int MaxClients = 200;

    /// <param name="file">Its verdict is not null.</param>
    public static string Render(CheckedFile file, IReadOnlyList<HistoryEvent> events, string command)
    {
        var plan = new Plan
        {
            Seed = 0,
            Name = Path.GetFileName(file.Target.Path),
            Workload = $"{file.Model?.Words}",
            Nodes = [],
            Concurrency = ClientsOf(events),
        };
        return HtmlReport.Render(new RunRecord(
            plan,
            [.. events],
            [],
            [],
            [],
            file.Verdict!,
            [
                new("history", file.Target.Path), new("format", file.FormatWords), new("meaning", $"{file.Meaning?.Words}"),
                new(RepeatCommand.EnvironmentName, command),
            ]));
    }

    /// <summary>
    /// Counts the clients by Jepsen's convention: each starts with its own process number, and gets a new one only after an unknown
    /// outcome.
    /// </summary>
    private static int ClientsOf(IEnumerable<HistoryEvent> events) => Math.Clamp(
        events.TakeWhile(e => e.Type != EventType.Info || e.Process.IsNemesis).Where(e => !e.Process.IsNemesis)
            .Select(e => e.Process.Number + 1).DefaultIfEmpty(1).Max(),
        1, MaxClients);
}
