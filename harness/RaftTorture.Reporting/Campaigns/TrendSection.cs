using RaftTorture.Campaigns;
using RaftTorture.Reporting.Markup;
using static RaftTorture.Reporting.Markup.Elements;

namespace RaftTorture.Reporting.Campaigns;

/// <summary>The last campaigns side by side: how many runs each had, and which findings.</summary>
internal static class TrendSection
{
    /// <param name="trend">In the order of time; the last one is that of the page.</param>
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
            _ => Campaigns([.. trend.TakeLast(Trend.DetailedNights)], lives),
        };
        return Section("trend", "Trend", content);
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

    private static Html Row(FindingLife life, TrendPoint[] shown) => Html.Of(
        $"""
        <span>{FindingLives.TitleOf(life.Signature)} <small>{life.System}</small></span>
        <div>{shown.Select(campaign => Cell(life, campaign))}</div>

        """);

    private static Html Cell(FindingLife life, TrendPoint campaign) =>
        campaign.Findings?.Contains(new(life.System, life.Signature)) is true
            ? Html.Of($"""<i class="found" title="{campaign.Time}: found">✗</i>""")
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
