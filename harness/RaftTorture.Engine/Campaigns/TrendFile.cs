using System.Text.Json;
using RaftTorture.Campaigns;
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
            TrendPoint[] before = [.. JsonLines.Read<TrendPoint>(path, notice: null).Where(campaign => campaign.Name == plan.Name)];
            var lives = FindingLife.Of(before).ToDictionary(life => (life.System, life.Signature));

            // What was not tried comes first, and stays known until it is. One that is gone gets a single replay.
            var known = before.Reverse().SelectMany(each => each.Replays).Where(each => LifeOf(each)?.Stage == FindingTrend.NotTried)
                .Concat(before.TakeLast(ReplayedFor).Reverse().SelectMany(campaign => campaign.Replays))
                .DistinctBy(finding => (finding.World, finding.System, finding.Signature))
                .Select(each => each with { PassesLeft = LifeOf(each)?.Replays is var (passed, all) ? Math.Max(1, all - passed) : 1 });
            return before.Max(campaign => campaign.NextSeed) is { } seed
                ? plan.ContinueAt(seed, known).ContinueAfter(before[^1].Tried)
                : plan;

            FindingLife? LifeOf(KnownFinding known) => lives.GetValueOrDefault((known.SystemName, known.Signature));
        }
        catch (Exception damage) when (damage is IOException or UnauthorizedAccessException or JsonException)
        {
            return plan; // Add reports that when the campaign ends.
        }
    }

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
            if (replaces is not null && JsonLines.Read<TrendPoint>(path, notice: null) is var old && old.Any(IsReplaced))
                AtomicFile.Write(
                    path, old.Where(each => !IsReplaced(each)).Select(each => $"{JsonSerializer.Serialize(each, RunJson.Line)}\n"));
            if (Path.GetDirectoryName(Path.GetFullPath(path)) is { } folder)
                Directory.CreateDirectory(folder);
            using (var lines = JsonLines.Continue<TrendPoint>(path))
            {
                if (!JsonLines.Read<TrendPoint>(path, notice: null).Any(campaign.IsOfSameCampaignAs))
                    lines.Append(campaign);
            }

            TrendPoint[] campaigns = [.. JsonLines.Read<TrendPoint>(path, notice: null)];
            var trend = UpTo(campaign, campaigns);
            AtomicFile.Write(Path.ChangeExtension(path, ".svg"), TrendChart.Render(campaigns));
            AtomicFile.Write(Path.ChangeExtension(path, ".badge.svg"), FindingLife.Badge(FindingLife.Of(trend)));
            return trend;
        }
        catch (Exception damage) when (damage is IOException or UnauthorizedAccessException or JsonException)
        {
            warn($"the trend chart was not updated: {damage.Message}");
            return [];
        }

        bool IsReplaced(TrendPoint line) => line.Interrupted == replaces;
    }

    /// <returns>All campaigns of the file up to this one; empty if the file does not have it.</returns>
    /// <exception cref="JsonException">The file is damaged.</exception>
    internal static IReadOnlyList<TrendPoint> Read(string path, TrendPoint campaign) =>
        UpTo(campaign, [.. JsonLines.Read<TrendPoint>(path, notice: null)]);

    private static TrendPoint[] UpTo(TrendPoint campaign, TrendPoint[] campaigns) =>
        campaigns[..(Array.FindLastIndex(campaigns, campaign.IsOfSameCampaignAs) + 1)];
}
