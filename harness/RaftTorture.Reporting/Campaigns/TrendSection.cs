using RaftTorture.Reporting.Markup;

namespace RaftTorture.Reporting.Campaigns;

/// <summary>The last campaigns side by side: how many runs each had, and which findings.</summary>
internal static class TrendSection
{
    /// <summary>The maximum number of campaigns to show. A month of nightly campaigns still fits on a phone.</summary>
    private const int MaxCampaigns = 30;

    /// <param name="trend">In the order of time; the last one is that of the page.</param>
    /// <param name="lives">Their findings.</param>
    public static Html Render(IReadOnlyList<TrendPoint> trend, IReadOnlyList<FindingLife> lives)
    {
        var content = trend.Count switch
        {
            0 => Html.Of(
                $"""
                <p>This campaign is not in a trend file, so its findings have no status.
                A campaign is added when it ends, if it runs unsharded in a store, or with <code>--trend FILE</code>.</p>
                """),
            1 => Html.Of($"<p>This is the first campaign of its trend.</p>"),
            _ => Campaigns([.. trend.TakeLast(MaxCampaigns)], lives),
        };
        return Html.Of($"""<section id="trend"><h2>Trend</h2>{content}</section>""");
    }

    private static Html Campaigns(TrendPoint[] shown, IReadOnlyList<FindingLife> lives)
    {
        var most = shown.Max(RunsOf);
        return Html.Of(
            $"""
            <div class="nights">
              <span>runs, with controls <small>up to {most:#,0}</small></span>
              <div class="bars">{shown.Select(campaign => Bar(campaign, most))}</div>
              {lives.Where(life => life.LastSeen >= shown[0].At).Select(life => Row(life, shown))}
            </div>
            <p class="hint">A column for each of {shown.Length} campaigns, from {shown[0].Time} on the left to this one on the right.
            Red: found. Grey: not found. Dashed: not tested.</p>
            <details class="more"><summary>Time to detection, and throughput</summary>
            <div class="scroll" tabindex="0">{Html.Trusted(TrendChart.Render(shown))}</div></details>
            """);
    }

    private static int RunsOf(TrendPoint campaign) => campaign.Systems.Sum(system => system.Runs);

    private static Html Bar(TrendPoint campaign, int most) => Html.Of(
        $"""<i style="height:{100L * RunsOf(campaign) / Math.Max(1, most)}%" title="{campaign.Time}: {RunsOf(campaign):#,0} runs"></i>""");

    /// <summary>The rule, the activity or the method that replays a finding; null if that is not known.</summary>
    private static string? TestOf(FindingLife life, TrendPoint[] shown) =>
        shown.SelectMany(campaign => campaign.Replays).LastOrDefault(known => known.Signature == life.Signature)?.Test;

    private static Html Row(FindingLife life, TrendPoint[] shown) => Html.Of(
        $"""
        <span>{FindingLife.TitleOf(life.Signature)} <small>{life.System}</small></span>
        <div>{shown.Select(campaign => Cell(life, campaign, TestOf(life, shown)))}</div>

        """);

    private static Html Cell(FindingLife life, TrendPoint campaign, string? test) =>
        campaign.Findings?.Contains(new(life.System, life.Signature)) is true
            ? Html.Of($"""<i class="found" title="{campaign.Time}: found">✗</i>""")
            : campaign.Systems.Any(system => system.Name == life.System)
                && (campaign.PassesOf(new(life.System, life.Signature), 1) > 0 || campaign.PassedTests?.Contains(test) is true)
            ? Html.Of($"""<i class="absent" title="{campaign.Time}: not found"></i>""")
            : Html.Of($"""<i class="skipped" title="{campaign.Time}: not tested"></i>""");
}
