using RaftTorture.Campaigns;
using RaftTorture.Cli.Progress;
using RaftTorture.Engine.Campaigns;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Reporting.Summaries;

namespace RaftTorture.Cli.Campaigns;

/// <summary>Writes and prints the result of a campaign, whether it ran on one machine or on several.</summary>
internal static class CampaignResultWriter
{
    /// <param name="directory">The directory for its files; it is created if necessary.</param>
    /// <param name="trend">A file with a line for each campaign, to which this one is added; null for none.</param>
    /// <returns>One of <see cref="ExitCode"/>.</returns>
    public static int Write(
        CampaignSummary outcome, string directory, string? trend, TextWriter output, Action<string> warn, CommandContext commands)
    {
        commands = commands with { UsesSudo = OwnProgram.UsesSudo };
        var (history, summary) = CampaignOutput.Save(outcome, directory, trend, warn, commands);
        if (outcome is ValidationSummary validation)
            ValidationTerminal.Write(Terminal.Open(output), new(validation, history, commands), commands.Directory);
        else
            output.WriteLines(Lines(outcome, history.Findings, directory));
        if (summary is not null)
        {
            CiJobOutput.Summarize(() => summary, warn);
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

    /// <summary>The result, in one line if the campaign is valid. Its files have the details, such as the bugs of controls.</summary>
    private static IEnumerable<string> Lines(CampaignSummary outcome, IReadOnlyList<FindingLife> lives, string directory)
    {
        var rest = outcome.IsComplete ? $"files in {directory}" : outcome.Trouble ?? "interrupted, run the same command again to resume";
        return
        [
            .. outcome.Validity == Validity.Valid ? [] : Details(outcome, directory),
            $"{VerdictWords.Label(outcome.Validity)}: {outcome.Plan.Name}: {outcome.Summary}; {rest}",
            .. lives.Where(life => life.IsNews).Select(life => life.Words),
        ];
    }

    private static IEnumerable<string> Describe(Finding finding, CampaignSummary outcome, string directory) =>
        FindingText.Of(finding, outcome, directory, OwnProgram.UsesSudo is true).Select(line => $"  {line}");

    private static string[] Details(CampaignSummary outcome, string directory) =>
    [
        .. outcome.Findings.Where(finding => !finding.IsControl).SelectMany(finding => (string[])
            ["", $"✗ {finding.SystemName}: {finding.Sentence}", .. Describe(finding, outcome, directory)]),
        "",
        .. outcome.Systems.Select(system => $"{system.Name}: {system.Played} of {English.Count(system.Asked, "run")}, {system.Words}"),
        .. outcome.Reservations,
        $"report: {Path.Combine(directory, CampaignPage.FileName)}",
    ];
}
