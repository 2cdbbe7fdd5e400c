using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using RaftTorture.Campaigns;
using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Results;
using RaftTorture.Reporting.Exports;
using RaftTorture.Reporting.Markup;
using RaftTorture.Reporting.Summaries;
using RaftTorture.Reporting.Violations;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Nodes;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Reporting.Campaigns;

/// <summary>The status of a finding after the latest campaign that ran its system.</summary>
public enum FindingTrend
{
    /// <summary>Found for the first time.</summary>
    New,

    /// <summary>Found again after a campaign that did not find it.</summary>
    Back,

    /// <summary>Also found by the previous campaign.</summary>
    Ongoing,

    /// <summary>
    /// Not found, but too few of its replays have passed. The others did not run, were not set up, or failed differently.
    /// </summary>
    NotTried,

    /// <summary>Not found any more.</summary>
    Gone,
}

/// <summary>A finding over all campaigns of a trend file.</summary>
/// <param name="Campaigns">The number of campaigns that found it.</param>
public sealed record FindingLife(string System, string Signature, FindingTrend Stage, DateTimeOffset FirstSeen, DateTimeOffset LastSeen, int Campaigns)
{
    private static readonly JsonSerializerOptions Options = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.KebabCaseLower) },
    };

    /// <summary>Whether the latest campaign that ran its system found it, or was the first in which it counted as gone.</summary>
    [JsonIgnore]
    public bool IsNews { get; init; } = true;

    /// <summary>How many of its replays have passed since it was last seen, and how many must before it is gone.</summary>
    [JsonIgnore]
    public (int Passed, int Needed) Replays { get; init; }

    /// <summary>The signature, or a description if the signature is only the name of a checker.</summary>
    [JsonIgnore]
    public string What => InWords(Signature);

    /// <summary>The stage as a word, such as <c>new</c>.</summary>
    internal string Status => Stage == FindingTrend.NotTried ? "not tried" : Stage.ToString().ToLowerInvariant();

    /// <summary>A signature as the heading of a page: "set LostElement" becomes "lost element in set".</summary>
    internal static string TitleOf(string signature) =>
        signature.Split(' ') is [var checker, var name] && Enum.GetNames<ViolationClass>().Contains(name)
            ? ViolationWords.Name(Enum.Parse<ViolationClass>(name)) + (checker == "linearizable" ? "" : $" in {checker}")
            : InWords(signature);

    internal bool IsOf(Finding bug) => System == bug.SystemName && Signature == bug.Id;

    private static string InWords(string signature) => signature switch
    {
        StatusVerdict.Name => "nodes reported terms that contradict each other",
        ProcessesVerdict.Name => "a node ended by itself",
        LivenessVerdict.Name => "the cluster did not recover",
        LogsVerdict.Name => "a node logged a failure",
        ResourcesVerdict.Name => "a node used more than its bounds",
        _ => signature,
    };

    public string Words => $"{Status}: {System}: {What}, first seen {FirstSeen:yyyy-MM-dd}, last seen {LastSeen:yyyy-MM-dd}"
        + (Stage == FindingTrend.NotTried ? $", {ReplayWords}" : "");

    /// <summary>Says how many replays have passed, which explains why the finding is or is not gone.</summary>
    internal string ReplayWords => Stage == FindingTrend.Gone ? $"passed {English.Count(Replays.Passed, "replay")}"
        : $"has passed {Replays.Passed} of the {English.Count(Replays.Needed, "replay")} needed to count as fixed";

    /// <param name="campaigns">In the order of time. Lines of earlier versions have no findings, and are skipped.</param>
    public static IReadOnlyList<FindingLife> Of(IReadOnlyList<TrendPoint> campaigns)
    {
        var known = WithLatestIds([.. campaigns.Where(campaign => campaign.Findings is not null)]);
        var lives = known.SelectMany(campaign => campaign.Findings!).Distinct().Select(finding => Of(finding, known)).OfType<FindingLife>();
        return [.. lives.OrderBy(life => life.Stage).ThenByDescending(life => life.LastSeen)];
    }

    /// <summary>The name of the file that <see cref="Json"/> is for.</summary>
    public const string FileName = "findings.json";

    /// <exception cref="JsonException">The text is damaged.</exception>
    public static IReadOnlyList<FindingLife> Parse(string json) => JsonSerializer.Deserialize<FindingLife[]>(json, Options) ?? [];

    /// <summary>The content of <c>findings.json</c>.</summary>
    public static string Json(IReadOnlyList<FindingLife> lives) => JsonSerializer.Serialize(lives, Options) + "\n";

    /// <summary>
    /// Renders a table for the summary, without findings that were already gone before. It is empty if no finding is left.
    /// </summary>
    public static string Markdown(IReadOnlyList<FindingLife> lives) => !lives.Any(life => life.IsNews) ? "" :
        "\n| finding | | first seen | last seen | campaigns |\n|---|---|---|---|---|\n" + string.Concat(lives.Where(life => life.IsNews).Select(life =>
            $"| {MarkdownText.Of($"{life.System}: {life.What}")} | {life.Status} "
            + $"| {life.FirstSeen:yyyy-MM-dd} | {life.LastSeen:yyyy-MM-dd} | {life.Campaigns} |\n"));

    /// <summary>An SVG badge: the verdict of the latest campaign, how many findings it has, and how many of them are new or back.</summary>
    /// <param name="verdict">Null if it is not known. Any finding then counts as invalid.</param>
    public static string Badge(IReadOnlyList<FindingLife> lives, Validity? verdict = null)
    {
        const string label = "raft-torture";
        var present = lives.Count(life => life.Stage < FindingTrend.NotTried);
        var (fresh, back) = (lives.Count(life => life.Stage == FindingTrend.New), lives.Count(life => life.Stage == FindingTrend.Back));
        var text = present == 0 ? "nothing found" : $"{present} found{(fresh > 0 ? $", {fresh} new" : "")}{(back > 0 ? $", {back} back" : "")}";
        text += lives.Count(life => life.Stage == FindingTrend.NotTried) is > 0 and var untried ? $", {untried} not tried" : "";
        var colour = (verdict ?? (present == 0 ? Validity.Valid : Validity.Invalid)) switch
        {
            Validity.Valid => "#2e7d32",
            Validity.Invalid => "#c62828",
            _ => "#946200",
        };
        text = verdict is not { } known ? text
            : $"{VerdictWords.Word(known)}, {(known == Validity.Valid && present > 0 ? $"{present} open" : text)}";
        var (left, right) = (WidthOf(label), WidthOf(text));
        return Html.Of(
            $"""
            <svg xmlns="http://www.w3.org/2000/svg" width="{left + right}" height="20" font-family="Verdana, sans-serif" font-size="11" fill="#fff" text-anchor="middle">
            <title>{label}: {text}</title>
            <path fill="#555" d="M0 0h{left}v20H0z"/><path fill="{colour}" d="M{left} 0h{right}v20h-{right}z"/>
            <text x="{left / 2}" y="14">{label}</text><text x="{left + (right / 2)}" y="14">{text}</text>
            </svg>

            """).ToString();
    }

    private static int WidthOf(string text) => 12 + (text.Length * 7);

    /// <summary>Replaces former ids with the latest ones, so that a renamed finding keeps its history.</summary>
    private static TrendPoint[] WithLatestIds(TrendPoint[] campaigns)
    {
        var ids = new Dictionary<CampaignFinding, string>();
        for (var n = campaigns.Length - 1; n >= 0; n--)
        {
            var findings = campaigns[n].Findings!.Select(each => each with { Signature = ids.GetValueOrDefault(each, each.Signature) });
            campaigns[n] = campaigns[n] with { Findings = [.. findings] };
            foreach (var renamed in campaigns[n].Renamed ?? [])
                ids[renamed.Former] = renamed.Signature;
        }

        return campaigns;
    }

    /// <returns>Null if it was last seen as part of another finding, which replaces it.</returns>
    private static FindingLife? Of(CampaignFinding finding, TrendPoint[] campaigns)
    {
        bool IsIn(TrendPoint campaign) => campaign.Findings!.Contains(finding);
        TrendPoint[] looked = [.. campaigns.Where(campaign => campaign.Systems.Any(system => system.Name == finding.System))];
        TrendPoint[] found = [.. looked.Where(IsIn)];
        var last = Array.FindLastIndex(looked, IsIn);
        if (looked[last..].Any(campaign => campaign.Merged?.Contains(finding) is true))
            return null;
        var (cleared, passed, needed) = Clearing(last);
        var stage = last < looked.Length - 1 ? (cleared < 0 ? FindingTrend.NotTried : FindingTrend.Gone)
            : found.Length == 1 ? FindingTrend.New
            : Clearing(Array.FindLastIndex(looked[..last], IsIn)).Index >= 0 ? FindingTrend.Back
            : FindingTrend.Ongoing;
        return new FindingLife(finding.System, finding.Signature, stage, found[0].At, found[^1].At, found.Length)
        {
            IsNews = stage != FindingTrend.Gone || cleared == looked.Length - 1,
            Replays = (passed, needed),
        };

        // Finds the first campaign after `seen` in which enough replays had passed. Its index is -1 if there was none before the finding
        // reappeared.
        (int Index, int Passed, int Needed) Clearing(int seen)
        {
            var replay = looked[seen].Replays.FirstOrDefault(each => new CampaignFinding(each.SystemName, each.Signature) == finding);
            var (sum, wanted) = (0, replay?.PassesToClear ?? 1);
            for (var n = seen + 1; n < looked.Length && !IsIn(looked[n]); n++)
            {
                if ((sum += looked[n].PassesOf(finding, wanted, looked[seen])) >= wanted)
                    return (n, sum, wanted);
            }

            return (-1, sum, wanted);
        }
    }
}
