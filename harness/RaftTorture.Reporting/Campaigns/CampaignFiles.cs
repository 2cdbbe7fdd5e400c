using System.Text;
using RaftTorture.Campaigns;
using RaftTorture.Checking.Checkers;
using RaftTorture.Reporting.Exports;
using RaftTorture.Reporting.Summaries;

namespace RaftTorture.Reporting.Campaigns;

/// <summary>The result files of a campaign, beside its journal.</summary>
public static class CampaignFiles
{
    public const string Results = "results.json";

    /// <summary>The folder for the plan files of shrunk runs.</summary>
    public const string Stories = "stories";

    /// <returns>Names relative to the campaign's directory, and texts. The results come last, so that their presence means that all files are there.</returns>
    /// <param name="outcome">The result.</param>
    /// <param name="trend">The campaigns of its trend file, up to this one; empty if it has none.</param>
    /// <param name="isComplete">False if it was interrupted. It has no results then, so that it can resume.</param>
    public static IEnumerable<(string Name, string Text)> Of(
        CampaignSummary outcome, IReadOnlyList<TrendPoint> trend, bool isComplete = true)
    {
        var (trials, lives) = (CampaignTrials.Of(outcome, isComplete), FindingLife.Of(trend));
        if (!isComplete && outcome.Answer is null)
            return [(CampaignPage.FileName, CampaignPage.Render(outcome, trend, isComplete))];
        return
        [
            .. outcome.Findings.Where(finding => finding.Story is not null).Select(finding => ($"{Stories}/{finding.FileName}.yaml", finding.Story!.Plan)),
            ("junit.xml", JUnitXml.Render(outcome.Plan.Name, trials, [])),
            ("results.sarif", SarifLog.Render(trials, outcome.Plan.Systems)),
            .. lives.Count == 0 ? Array.Empty<(string, string)>() : [(FindingLife.FileName, FindingLife.Json(lives))],
            (RunExports.Summary,
                outcome.Answer is null ? CampaignMarkdown.Render(outcome, lives) : ValidationText.Markdown(outcome, lives, isComplete)),
            (CampaignPage.FileName, CampaignPage.Render(outcome, trend, isComplete)),
            .. isComplete ? [(Results, CampaignJson.Render(outcome))] : Array.Empty<(string, string)>(),
        ];
    }
}

/// <summary><c>summary.md</c> of a campaign: one line if it is valid, else a table of the systems, and each bug. Bugs of controls are expected, and in the other files.</summary>
public static class CampaignMarkdown
{
    public static string Render(CampaignSummary outcome, IReadOnlyList<FindingLife> lives)
    {
        var text = new StringBuilder()
            .Append($"{(outcome.Validity == Validity.Valid ? "" : "### ")}{VerdictWords.Symbol(outcome.Validity)} {VerdictWords.Word(outcome.Validity)}: {MarkdownText.Of(outcome.Plan.Name)}")
            .Append($"{(outcome.Validity == Validity.Valid ? ": " : "\n\n")}{MarkdownText.Of(outcome.Summary)}\n");
        if (outcome.Validity == Validity.Valid)
            return text.Append(FindingLife.Markdown(lives)).ToString();
        text.Append('\n')
            .AppendJoin("", outcome.Reservations.Select(reservation => $"- {MarkdownText.Of(reservation)}\n"))
            .Append("\n| system | played | valid | invalid | unknown | harness failures | first found |\n|---|---|---|---|---|---|---|\n")
            .AppendJoin("", outcome.Systems.Select(Row))
            .Append(FindingLife.Markdown(lives));
        foreach (var mistake in outcome.Findings.Where(mistake => !mistake.IsControl))
        {
            text.Append($"\n#### {MarkdownText.Of($"{mistake.SystemName}: {mistake.Id}")}\n\n")
                .Append($"{MarkdownText.Of(mistake.Result.Sentence)}\n\n")
                .Append(MarkdownText.Fenced("", string.Join('\n', FindingText.Of(mistake))));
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
    public static IReadOnlyList<Trial> Of(CampaignSummary outcome, bool isComplete = true) =>
        outcome.Answer is not null ? ValidationText.TestCases(outcome, isComplete) : OfRuns(outcome);

    private static IReadOnlyList<Trial> OfRuns(CampaignSummary outcome) =>
    [
        .. outcome.Systems.Select(system => OfSystem(system, outcome.Plan.Name)),
        .. outcome.Findings.Where(finding => !finding.IsControl).Select(finding => OfMistake(finding, outcome.Plan.Name)),
        .. outcome.MissingShards.Select(shard =>
            new Trial(outcome.Plan.Name, $"shard {shard}", Validity.Unknown, "missing", "its results are missing") { File = CampaignFiles.Results }),
    ];

    private static Trial OfSystem(SystemCount system, string campaign)
    {
        var words = $"{system.Words} of {system.Played} runs";
        var isSound = system.IsControl ? system.Invalid > 0 : system.Unknown == 0 && system.Played > 0;
        var name = system.IsControl ? $"{system.Name} is found" : $"{system.Name} could be judged";
        return new Trial(campaign, name, isSound ? Validity.Valid : Validity.Unknown, "undecided", words)
        {
            Seconds = system.Seconds,
            File = CampaignFiles.Results,
        };
    }

    private static Trial OfMistake(Finding finding, string campaign) =>
        new(campaign, $"{finding.SystemName}: {finding.Id}", Validity.Invalid, finding.Signature, finding.Result.Sentence)
        {
            Details = string.Join('\n', FindingText.Of(finding)),
            File = finding.Story is null ? $"{finding.Result.Directory}/history.jsonl" : $"{CampaignFiles.Stories}/{finding.FileName}.yaml",
        };
}
