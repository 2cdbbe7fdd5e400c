using System.CommandLine;
using RaftTorture.Campaigns;
using RaftTorture.Checking.Checkers;
using RaftTorture.Cli.Progress;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Reporting.Markup;
using RaftTorture.Reporting.Summaries;

namespace RaftTorture.Cli.Campaigns;

/// <summary>Writes and prints the result of a campaign, whether it ran on one machine or on several.</summary>
internal static class CampaignResultWriter
{
    /// <param name="directory">The directory for its files; it is created if necessary.</param>
    /// <param name="trend">A file with a line for each campaign, to which this one is added; null for none.</param>
    /// <param name="error">Receives problems with the files, which do not affect the verdict.</param>
    /// <returns>One of <see cref="ExitCode"/>.</returns>
    public static int Write(
        CampaignSummary outcome, string directory, string? trend, TextWriter output, TextWriter error,
        CommandContext commands)
    {
        var (history, summary) = CampaignOutput.Save(outcome, directory, trend, line => Failure.Say(line, error), commands);
        if (outcome is ValidationSummary validation)
            ValidationTerminal.Write(Terminal.Open(output), new(validation, history, commands), commands.Directory);
        else
            Print(outcome, history.Findings, directory, output);
        if (summary is not null)
        {
            CampaignOutput.Try(() => CiJobOutput.Summarize(summary), line => Failure.Say(line, error));
            CiJobOutput.Annotate(CampaignTrials.Of(outcome, history, commands), output);
        }

        return ExitCode.Of(outcome.Validity);
    }

    /// <summary>
    /// Repeats flags that name a store or a trend. A path below the working directory is relative, so that it fits a clone.
    /// </summary>
    public static string[] RetestFlags(ParseResult parsed, params Option[] options) =>
    [
        .. from option in options
           from token in parsed.GetResult(option)?.Tokens ?? []
           select $"{option.Name}={RunConclusion.Shown(Path.GetFullPath(token.Value))}",
    ];

    /// <summary>
    /// Prints the result, in one line if the campaign is valid. Its files have the details, such as the bugs found in control mutants.
    /// </summary>
    private static void Print(CampaignSummary outcome, IReadOnlyList<FindingLife> lives, string directory, TextWriter output)
    {
        var rest = outcome.IsComplete ? $"files in {directory}" : outcome.Trouble ?? "interrupted, run the same command again to resume";
        var verdict = $"{VerdictWords.Symbol(outcome.Validity)} {VerdictWords.Word(outcome.Validity)}";
        if (outcome.Validity != Validity.Valid)
            PrintDetails(outcome, directory, output);
        output.WriteLine(VisibleText.Of($"{verdict}: {outcome.Plan.Name}: {outcome.Summary}; {rest}"));
        foreach (var life in lives.Where(life => life.IsNews))
            output.WriteLine(VisibleText.Of(life.Words));
    }

    private static void PrintDetails(CampaignSummary outcome, string directory, TextWriter output)
    {
        foreach (var finding in outcome.Findings.Where(finding => !finding.IsControl))
        {
            output.WriteLine();
            output.WriteLine(VisibleText.Of($"✗ {finding.SystemName}: {finding.Sentence}"));
            foreach (var line in FindingText.Of(finding, outcome, directory))
                output.WriteLine(VisibleText.Of($"  {line}"));
        }

        output.WriteLine();
        foreach (var system in outcome.Systems)
            output.WriteLine(VisibleText.Of($"{system.Name}: {system.Played} of {English.Count(system.Asked, "run")}, {system.Words}"));

        foreach (var reservation in outcome.Reservations)
            output.WriteLine(VisibleText.Of(reservation));
        output.WriteLine(VisibleText.Of($"report: {Path.Combine(directory, CampaignPage.FileName)}"));
    }
}
