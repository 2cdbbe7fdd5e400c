using System.Text.Json;
using RaftTorture.Campaigns;
using RaftTorture.Checking.Checkers;
using RaftTorture.Engine.Artifacts;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Running.Files;

namespace RaftTorture.Engine.Campaigns;

/// <summary>A file with a line for each campaign, and beside it a chart and a badge.</summary>
public static class TrendFile
{
    /// <summary>The name of the file beside the campaigns of one name in a store.</summary>
    public const string DefaultName = "trend.jsonl";

    /// <summary>A finding runs again in so many campaigns after the last that found it: one valid run does not show a fix.</summary>
    private const int ReplayedFor = 7;

    /// <summary>The plan of the campaign that follows those of its name in the file; see <see cref="CampaignPlan.ContinueAt"/>.</summary>
    public static CampaignPlan Continue(string path, CampaignPlan plan)
    {
        try
        {
            var before = CampaignsOf(path, plan.Name);
            var recent = before.TakeLast(ReplayedFor).SelectMany(each => each.Replays).Select(each => each.Signature).ToHashSet();

            // What was not tried comes first, and stays known until it is. One that is gone gets a single replay, unless the rules,
            // which every validation tests, are that replay.
            var known =
                from each in FindingsOf(before)
                where each.Life?.Stage == FindingTrend.NotTried || recent.Contains(each.Finding.Signature)
                where each is not { Life.Stage: FindingTrend.Gone, Finding.Method: Method.Rules }
                orderby each.Life?.Stage != FindingTrend.NotTried
                select each.Finding with { PassesLeft = each.Life?.Replays is var (passed, all) ? Math.Max(1, all - passed) : 1 };
            var last = before.LastOrDefault(campaign => campaign.NextSeed is not null);
            if (before.Select(each => each.Baseline).LastOrDefault(each => each?.IsSameBuildAs(plan.Baseline) is true) is { } baseline)
                plan = plan with { Baseline = baseline };
            return last is null && !known.Any() ? plan
                : plan.ContinueAt(before.Max(campaign => campaign.NextSeed) ?? plan.FirstSeed, known)
                    .ContinueAfter(last?.Tried, last?.ClassAges);
        }
        catch (Exception damage) when (damage is IOException or UnauthorizedAccessException or JsonException)
        {
            return plan; // Add reports that when the campaign ends.
        }
    }

    /// <summary>All findings that the campaigns of a name have ever had, and whether each is still open.</summary>
    /// <exception cref="JsonException">The file is damaged.</exception>
    public static IReadOnlyList<(KnownFinding Finding, bool IsOpen)> FindingsOf(string path, string name) =>
        [.. FindingsOf(CampaignsOf(path, name)).Select(each => (each.Finding, each.Life is { Stage: not FindingTrend.Gone }))];

    /// <summary>Whether the file has a campaign of this system in this world. A retest counts only if one of its cases passed.</summary>
    /// <inheritdoc cref="FindingsOf(string, string)" path="/exception"/>
    public static bool HasCampaignOf(string path, CampaignPlan plan) => CampaignsOf(path, plan.Name)
        .SelectMany(each => each.Systems.Where(system => each.NextSeed is not null || system.Valid != 0))
        .Any(system => system.Name == SystemCount.NameOf(plan.Worlds[0], plan.Systems[0], isControl: false));

    /// <summary>Adds a campaign, unless the file has it already: a finished campaign may be run again.</summary>
    /// <param name="path">The file. The chart has the same name with <c>.svg</c>, and the badge with <c>.badge.svg</c>.</param>
    /// <param name="campaign">The line to add.</param>
    /// <param name="warn">Receives the reason if no new chart can be drawn.</param>
    /// <param name="replaces">The <see cref="TrendPoint.Interrupted"/> of a line that this one replaces; null for none.</param>
    /// <returns>All campaigns up to this one.</returns>
    public static IReadOnlyList<TrendPoint> Add(string path, TrendPoint campaign, Action<string> warn, string? replaces = null)
    {
        try
        {
            if (!TrendPath.IsTrend(path))
                throw new IOException(OutputFile.WhyKept(path));
            if (replaces is not null && JsonLines.Read<TrendPoint>(path, notice: null) is var old && old.Any(IsReplaced))
                AtomicFile.Write(
                    OutputFile.Resolve(path).FullName,
                    old.Where(each => !IsReplaced(each)).Select(each => $"{JsonSerializer.Serialize(each, RunJson.Line)}\n"));
            if (Path.GetDirectoryName(Path.GetFullPath(path)) is { } folder)
                Directory.CreateDirectory(folder);
            using (var lines = JsonLines.Continue<TrendPoint>(path))
            {
                if (!JsonLines.Read<TrendPoint>(path, notice: null).Any(campaign.IsOfSameCampaignAs))
                    lines.Append(campaign);
            }

            TrendPoint[] campaigns = [.. JsonLines.Read<TrendPoint>(path, notice: null)];
            var trend = UpTo(campaign, campaigns);
            OutputFile.Chart.Write(TrendPath.ChartOf(path), TrendChart.Render(campaigns));
            OutputFile.Chart.Write(TrendPath.BadgeOf(path), FindingLife.Badge(FindingLife.Of(trend), campaign.Validity));
            return trend;
        }
        catch (Exception damage) when (damage is IOException or UnauthorizedAccessException or JsonException)
        {
            warn($"the trend chart was not updated: {damage.Message}");
            return [];
        }

        bool IsReplaced(TrendPoint line) => line.Interrupted == replaces;
    }

    /// <summary>Gives the badge the verdict of a campaign that has tested nothing, and so adds no line.</summary>
    public static void UpdateBadge(string path, Validity verdict)
    {
        if (File.Exists(path) && TrendPath.IsTrend(path))
            OutputFile.Chart.Write(TrendPath.BadgeOf(path), FindingLife.Badge([], verdict));
    }

    /// <returns>All campaigns of the file up to this one; empty if the file does not have it.</returns>
    /// <exception cref="JsonException">The file is damaged.</exception>
    internal static IReadOnlyList<TrendPoint> Read(string path, TrendPoint campaign) =>
        UpTo(campaign, [.. JsonLines.Read<TrendPoint>(path, notice: null)]);

    private static TrendPoint[] CampaignsOf(string path, string name) =>
        [.. JsonLines.Read<TrendPoint>(path, notice: null).Where(campaign => campaign.Name == name)];

    /// <summary>The latest replay of each, without those that have got a newer id.</summary>
    private static IEnumerable<(KnownFinding Finding, FindingLife? Life)> FindingsOf(TrendPoint[] campaigns)
    {
        var lives = FindingLife.Of(campaigns).ToDictionary(life => new CampaignFinding(life.System, life.Signature));
        var renamed = campaigns.SelectMany(campaign => campaign.Renamed ?? []).Select(each => each.Former).ToHashSet();
        return
            from finding in campaigns.Reverse().SelectMany(each => each.Replays)
                .DistinctBy(each => (each.World, each.System, each.Signature))
            let id = new CampaignFinding(finding.SystemName, finding.Signature)
            where lives.ContainsKey(id) || !renamed.Contains(id)
            select (finding, lives.GetValueOrDefault(id));
    }

    private static TrendPoint[] UpTo(TrendPoint campaign, TrendPoint[] campaigns) =>
        campaigns[..(Array.FindLastIndex(campaigns, campaign.IsOfSameCampaignAs) + 1)];
}
