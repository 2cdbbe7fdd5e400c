using RaftTorture.Campaigns;
using RaftTorture.Lockstep;
using RaftTorture.Reporting.Exports;

namespace RaftTorture.Reporting.Campaigns;

/// <summary>The result files of a campaign, beside its journal.</summary>
public static class CampaignFiles
{
    public const string Results = "results.json";

    /// <summary>The folder for the plan files of shrunk runs.</summary>
    public const string Stories = "stories";

    /// <summary>The folder of a validation that has the reproducers of its findings.</summary>
    public const string Reproducers = "reproducers";

    /// <summary>All names that <see cref="Of"/> may return, except for those in <see cref="Stories"/>.</summary>
    public static IReadOnlyList<string> Names =>
        [CampaignPage.FileName, "junit.xml", "results.sarif", FindingLives.FileName, RunExports.Summary, Results];

    /// <summary>Returns each file's name and text. <c>results.json</c> comes last, because it marks the campaign as finished.</summary>
    /// <param name="trend">Its trend as it was after this campaign; empty if it has none.</param>
    /// <param name="loadTest">See <see cref="CampaignPage.Render"/>.</param>
    public static IEnumerable<(string Name, string Text)> Of(
        CampaignSummary outcome, Trend trend, Func<string, RunRecord?>? loadTest = null,
        CommandContext? commands = null)
    {
        var news = outcome is ValidationSummary validation ? new ValidationNews(validation, trend, commands) : null;
        yield return (CampaignPage.FileName, CampaignPage.Render(outcome, trend, loadTest, commands));
        if (outcome is { IsComplete: false } and not ValidationSummary)
            yield break;
        var (trials, lives) = (CampaignTrials.Of(outcome, trend, commands), trend.Findings);
        foreach (var finding in outcome.Findings.Where(finding => finding.Shrunk is not null))
            yield return (ShrunkPlanOf(finding), finding.Shrunk!.Plan);
        var changes = news?.Changes.Select(change => KeyValuePair.Create(change.Status, change.Text));
        yield return ("junit.xml", JUnitXml.Render(outcome.Plan.Name, trials, changes ?? []));
        yield return ("results.sarif", SarifLog.Render(trials, outcome.Plan.Systems));
        if (lives.Count > 0)
            yield return (FindingLives.FileName, FindingLives.Json(lives));
        yield return (RunExports.Summary, news is not null ? ValidationText.Markdown(news) : CampaignMarkdown.Render(outcome, lives));
        if (outcome.IsComplete)
            yield return (Results, CampaignJson.Render(outcome, news));
    }

    public static string PathOf(Reproducer test) => $"{Reproducers}/{test.FileName}";

    internal static string ShrunkPlanOf(Finding finding) => $"{Stories}/{finding.FileName}.yaml";
}

/// <summary>
/// Writes the <c>summary.md</c> of a campaign: one line if it is valid, and otherwise a table of the systems and each bug. The bugs of
/// controls are expected, so only the other files list them.
/// </summary>
internal static class CampaignMarkdown
{
    public static string Render(CampaignSummary outcome, IReadOnlyList<FindingLife> lives)
    {
        var title = $"{VerdictWords.Label(outcome.Validity)}: {MarkdownText.Of(outcome.Plan.Name)}";
        var summary = MarkdownText.Of(outcome.Summary);
        if (outcome.Validity == Validity.Valid)
            return $"{title}: {summary}\n{FindingLives.Markdown(lives)}";

        var text = new StringBuilder($"### {title}\n\n{summary}\n\n")
            .AppendJoin("", outcome.Reservations.Select(reservation => $"- {MarkdownText.Of(reservation)}\n"))
            .Append("\n| system | runs | valid | invalid | unknown | harness failures | first found |\n|---|---|---|---|---|---|---|\n")
            .AppendJoin("", outcome.Systems.Select(Row))
            .Append(FindingLives.Markdown(lives));
        foreach (var finding in outcome.Findings.Where(finding => !finding.IsControl))
        {
            text.Append($"\n#### {MarkdownText.Of($"{finding.SystemName}: {finding.Id}")}\n\n")
                .Append($"{MarkdownText.Of(finding.Sentence)}\n\n")
                .Append(MarkdownText.Fenced("", string.Join('\n', FindingText.Of(finding, outcome))));
        }

        return text.ToString();
    }

    private static string Row(SystemCount system) =>
        $"| {MarkdownText.Of(system.Name)} | {system.Played} of {system.Asked} | {system.Valid} | {system.Invalid} | {system.Unknown - system.HarnessFailures} | {system.HarnessFailures} "
        + $"| {(system.Detection is { } found ? $"run {found.Runs}, {Duration.Of(found.Seconds * 1e9)}" : "")} |\n";
}

/// <summary>The result of a campaign as test cases: one for each system, and one for each bug. Bugs of control systems are expected, and have none.</summary>
public static class CampaignTrials
{
    /// <inheritdoc cref="CampaignFiles.Of" path="/param[@name='trend']"/>
    public static IReadOnlyList<Trial> Of(CampaignSummary outcome, Trend trend, CommandContext? commands = null) =>
        outcome is ValidationSummary all ? ValidationText.TestCases(new(all, trend, commands)) :
    [
        .. outcome.Systems.Select(system => OfSystem(system, outcome)),
        .. outcome.Findings.Where(finding => !finding.IsControl).Select(finding => OfFinding(finding, outcome)),
        .. outcome.MissingShards.Select(shard =>
            new Trial(outcome.Plan.Name, $"shard {shard}", Validity.Unknown, "missing", "its results are missing") { File = CampaignFiles.Results }),
    ];

    private static Trial OfSystem(SystemCount system, CampaignSummary outcome)
    {
        var words = $"{system.Words} of {system.Played} runs";
        var isSound = system.IsControl ? system.Invalid > 0 : system.Unknown == 0 && system.Played > 0;
        var name = system.IsControl ? $"{system.Name} is found" : $"{system.Name} could be judged";
        return new Trial(outcome.Plan.Name, name, isSound ? Validity.Valid : Validity.Unknown, "undecided", words)
        {
            IsSkipped = !isSound && outcome.Validity == Validity.Valid, // Another shard may find the control.
            Seconds = system.Seconds,
            File = CampaignFiles.Results,
        };
    }

    private static Trial OfFinding(Finding finding, CampaignSummary outcome) =>
        new(outcome.Plan.Name, $"{finding.SystemName}: {finding.Id}", Validity.Invalid, finding.Example.Id, finding.Sentence)
        {
            Details = string.Join('\n', FindingText.Of(finding, outcome)),
            File = finding.Shrunk is null ? $"{finding.Directory}/history.jsonl" : CampaignFiles.ShrunkPlanOf(finding),
        };
}
