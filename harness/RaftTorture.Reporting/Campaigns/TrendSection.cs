using RaftTorture.Campaigns;
using static RaftTorture.Reporting.Markup.Elements;

namespace RaftTorture.Reporting.Campaigns;

/// <summary>The last campaigns side by side: the verdict of each, how many runs it had, and which findings.</summary>
internal static class TrendSection
{
    /// <param name="trend">In the order of time; the last one is that of the page.</param>
    public static Html Render(IReadOnlyList<TrendPoint> trend, IReadOnlyList<FindingLife> lives, CampaignSummary outcome)
    {
        var content = trend.Count switch
        {
            0 => Html.Of(
                $"""
                <p>This campaign is not in a trend file, so its findings have no status.
                A campaign is added when it ends, if it runs unsharded in a store, or with <code>--trend FILE</code>.</p>
                """),
            1 => Html.Of($"<p>This is the first campaign of its trend.</p>"),
            _ => Campaigns([.. trend.TakeLast(Trend.DetailedNights)], lives, outcome),
        };
        return Section("trend", "Trend", content);
    }

    /// <summary>Links to the report of an earlier campaign, or else to its CI job; only the text if neither is known.</summary>
    /// <param name="anchor">A place in the report.</param>
    public static Html Link(TrendPoint night, string text, string anchor = "")
    {
        if (night.Folder is { } folder)
            return ValidationPage.Link($"../{folder}", text, anchor: anchor);
        return JobOf(night) is { } job ? Html.Of($"<a href=\"{job}\">{text}</a>") : Html.Of($"{text}");
    }

    /// <summary>The address of a campaign's CI job. A trend may come from anywhere, so only a web address counts.</summary>
    public static string? JobOf(TrendPoint night) =>
        Uri.TryCreate(night.Job, UriKind.Absolute, out var job) && job.Scheme is "https" or "http" ? job.AbsoluteUri : null;

    private static Html Campaigns(TrendPoint[] shown, IReadOnlyList<FindingLife> lives, CampaignSummary outcome)
    {
        var most = shown.Max(RunsOf);
        var rows = lives.Where(life => life.LastSeen >= shown[0].At || life.IsNews).Select(life => Row(life, shown, outcome));
        return Html.Of(
            $"""
            <div class="nights">
              <span>runs, with controls <small>up to {most:#,0}</small></span>
              <div class="bars">{shown.Select(campaign => Bar(campaign, most))}</div>
              <span>verdict</span>
              <div>{shown.Select(Verdict)}</div>
              {rows}
            </div>
            <p class="hint">A column for each of {shown.Length} campaigns, from {shown[0].Time} on the left to this one on the right.
            Red: found. Grey: not found. Dashed: not tested. A mark links to the report of its campaign, if that is still there.</p>
            <details class="more"><summary>Time to detection, and throughput</summary>
            <div class="scroll" tabindex="0">{Html.Trusted(TrendChart.Render(shown))}</div></details>
            """);
    }

    private static string AnchorOf(FindingLife life) => ValidationPage.AnchorOf(life.Signature);

    private static int RunsOf(TrendPoint campaign) => campaign.Systems.Sum(system => system.Runs);

    private static Html Bar(TrendPoint campaign, int most) => Html.Of(
        $"""<i style="height:{100L * RunsOf(campaign) / Math.Max(1, most)}%" title="{campaign.Time}: {RunsOf(campaign):#,0} runs"></i>""");

    private static Html Verdict(TrendPoint campaign)
    {
        var verdict = campaign.Validity ?? Validity.Unknown;
        var (word, link) = (VerdictWords.Word(verdict), Link(campaign, VerdictWords.Symbol(verdict)));
        return Html.Of($"""<i class="{word}" title="{campaign.Time}: {word}">{link}</i>""");
    }

    /// <summary>The title links to the finding on the page. If a validation's page has none, the row is its place.</summary>
    private static Html Row(FindingLife life, TrendPoint[] shown, CampaignSummary outcome)
    {
        var anchor = AnchorOf(life);
        var title = outcome.Findings.Any(life.IsOf) ? Html.Of($"<a href=\"#{anchor}\">{life.Title}</a>")
            : outcome is ValidationSummary ? Html.Of($"<b id=\"{anchor}\">{life.Title}</b>")
            : Html.Of($"{life.Title}");
        return Html.Of($"<span>{title} <small>{life.System}</small></span>\n<div>{shown.Select(each => Cell(life, each))}</div>\n");
    }

    private static Html Cell(FindingLife life, TrendPoint campaign) =>
        campaign.Findings?.Contains(new(life.System, life.Signature)) is true
            ? Html.Of($"""<i class="found" title="{campaign.Time}: found">{Link(campaign, "✗", $"#{AnchorOf(life)}")}</i>""")
            : HasPassed(life, campaign) ? Html.Of($"""<i class="absent" title="{campaign.Time}: not found"></i>""")
            : Html.Of($"""<i class="skipped" title="{campaign.Time}: not tested"></i>""");

    /// <summary>Whether a campaign has passed the replay of a finding, or other tests like the one that hit it.</summary>
    private static bool HasPassed(FindingLife life, TrendPoint campaign)
    {
        if (campaign.Passed?.Contains(new(life.System, life.Signature)) is true)
            return true;
        var system = campaign.Systems.FirstOrDefault(each => each.Name == life.System);
        return life.Reproducer is { Method: { } method } test
            ? system is not null && campaign.PassedTests?.Contains(test.Subject ?? method.Word()) is true
            : system is { Valid: not 0 } && campaign.PassedTests is null && !campaign.IsRetest;
    }
}
