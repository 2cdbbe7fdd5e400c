using RaftTorture.Campaigns;
using RaftTorture.Reporting.Page;
using static RaftTorture.Reporting.Markup.Elements;

namespace RaftTorture.Reporting.Campaigns;

/// <summary><c>report.html</c> of a campaign: the verdict, the findings, what was tested, and the trend. Its links are relative.</summary>
public static class CampaignPage
{
    public const string FileName = "report.html";

    /// <param name="trend">Its trend as it was after this campaign; empty if it has none.</param>
    /// <param name="loadTest">Reads a test from its directory within the campaign, for its diagram. It returns null if it cannot.</param>
    /// <param name="commands">Null in a unit test.</param>
    public static string Render(
        CampaignSummary outcome, Trend trend, Func<string, RunRecord?>? loadTest = null, CommandContext? commands = null)
    {
        if (outcome is ValidationSummary validation)
            return ValidationPage.Render(new(validation, trend, commands), loadTest);
        var lives = trend.Findings;
        var findings = FindingsSection.Render(outcome, lives);
        (string, string)[] links = [("#findings", "Findings"), ("#tested", "What was tested"), ("#trend", "Trend")];
        var header = Header(outcome, FindingsSection.Current(outcome, lives), trend.Nights);
        return PageTemplate.Render(
            $"{VerdictWords.Symbol(outcome.Validity)} {outcome.Plan.Name} · campaign",
            links.Skip(findings == Html.Empty ? 1 : 0),
            PageTemplate.OverviewFiles,
            Html.Of($"<main>{header}{findings}{TestedSection.Render(outcome)}{TrendSection.Render(trend.Nights, lives, outcome)}</main>"));
    }

    /// <summary>A link to the report of a run, or to its results if there are no reports; only the text if it has no files.</summary>
    internal static Html RunLink(CampaignPlan plan, string? directory, string text)
    {
        var file = plan.RunFlags.Contains("--no-report") ? CampaignFiles.Results : FileName;
        return directory is { } run
            ? Html.Of($"""<a href="{PageTemplate.Address($"{run}/{file}")}">{text}</a>""")
            : Html.Of($"<span>{text}</span>");
    }

    private static Html Header(CampaignSummary outcome, IEnumerable<FindingLife> lives, IReadOnlyList<TrendPoint> trend)
    {
        const string incomplete = "the campaign is incomplete: unless it is still running, run the same command again to resume";
        var changes = string.Join(", ", lives.CountBy(life => life.Status).Select(status => $"{status.Value} {status.Key}"));
        var shard = outcome.Shard == Shard.Whole ? "" : $" · shard {outcome.Shard}";
        var time = trend is [.., var last] ? $" · {last.Time}" : "";
        var details = Stack(
            Paragraph(changes == "" ? null : $"Findings: {changes}.", "moment"),
            List("ul", outcome.IsComplete ? outcome.Reservations : outcome.Reservations.Prepend(incomplete)));
        return PageTemplate.Header($"{outcome.Plan.Name} · campaign{shard}{time}", outcome.Validity, outcome.Summary, details);
    }
}
