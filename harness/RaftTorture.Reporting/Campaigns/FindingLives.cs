using System.Text.Json;
using System.Text.Json.Serialization;
using RaftTorture.Campaigns;
using RaftTorture.Checking.Results;
using RaftTorture.Reporting.Exports;
using RaftTorture.Scenarios.Nodes;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Reporting.Campaigns;

/// <summary>The findings of a trend in words, as <c>findings.json</c>, and as a badge.</summary>
public static class FindingLives
{
    /// <summary>The name of the file that <see cref="Json"/> is for.</summary>
    public const string FileName = "findings.json";

    private static readonly JsonSerializerOptions Options =
        new(PublishedJson.Options) { DefaultIgnoreCondition = JsonIgnoreCondition.Never };

    extension(FindingLife life)
    {
        public string Words => $"{life.Status}: {life.System}: {life.What}, first seen {life.FirstSeen:yyyy-MM-dd}, "
            + $"last seen {life.LastSeen:yyyy-MM-dd}{(life.Stage == FindingTrend.NotTried ? $", {life.ReplayWords}" : "")}";

        /// <summary>The signature, or a description if the signature is only the name of a checker.</summary>
        internal string What => InWords(life.Signature);

        /// <summary>The title that it had when it was last seen; its signature in words if it had none.</summary>
        internal string Title => EntryText.Title(life.Reproducer?.Title ?? TitleOf(life.Signature));

        /// <summary>The stage as a word, such as <c>new</c>.</summary>
        internal string Status => life.Stage == FindingTrend.NotTried ? "not tried" : $"{life.Stage}".ToLowerInvariant();

        /// <summary>Says how many replays have passed, which explains why the finding is or is not gone.</summary>
        internal string ReplayWords => life.Stage == FindingTrend.Gone ? $"passed {English.Count(life.Passed, "replay")}"
            : life.FailsOnBuild ? "has failed on this very build, so no replay can show a fix"
            : $"has passed {life.Passed} of the {English.Count(life.Needed, "replay")} needed to count as fixed";
    }

    /// <summary>A signature as the heading of a page: "set LostElement" becomes "lost element in set".</summary>
    internal static string TitleOf(string signature) =>
        signature.Split(' ') is [var checker, var name] && Enum.GetNames<ViolationClass>().Contains(name)
            ? ViolationWords.Name(Enum.Parse<ViolationClass>(name)) + (checker == "linearizable" ? "" : $" in {checker}")
            : InWords(signature);

    private static string InWords(string signature) => signature switch
    {
        StatusVerdict.Name => "nodes reported terms that contradict each other",
        ProcessesVerdict.Name => "a node ended by itself",
        LivenessVerdict.Name => "the cluster did not recover",
        LogsVerdict.Name => "a node logged a failure",
        ResourcesVerdict.Name => "a node used more than its bounds",
        _ => signature,
    };

    /// <exception cref="JsonException">The text is damaged.</exception>
    public static IReadOnlyList<FindingLife> Parse(string json) => JsonSerializer.Deserialize<FindingLife[]>(json, Options) ?? [];

    /// <summary>The content of <c>findings.json</c>.</summary>
    public static string Json(IReadOnlyList<FindingLife> lives) =>
        JsonSerializer.Serialize(lives.Select(life => life with { Reproducer = null }), Options) + "\n";

    /// <summary>
    /// Renders a table for the summary, without findings that were already gone before. It is empty if no finding is left.
    /// </summary>
    public static string Markdown(IReadOnlyList<FindingLife> lives)
    {
        const string header = "\n| finding | | first seen | last seen | campaigns |\n|---|---|---|---|---|\n";
        var rows = lives.Where(life => life.IsNews).Select(life => $"| {MarkdownText.Of($"{life.System}: {life.What}")} | {life.Status} "
            + $"| {life.FirstSeen:yyyy-MM-dd} | {life.LastSeen:yyyy-MM-dd} | {life.Campaigns} |\n");
        return rows.Any() ? header + string.Concat(rows) : "";
    }

    /// <summary>An SVG badge: the verdict of the latest campaign, how many findings it has, and how many of them are new or back.</summary>
    /// <param name="verdict">Null if it is not known. Any finding then counts as invalid.</param>
    public static string Badge(IReadOnlyList<FindingLife> lives, Validity? verdict = null)
    {
        const string label = "raft-torture";
        var present = lives.Count(life => life.Stage < FindingTrend.NotTried);
        var found = present == 0 ? "nothing found" : $"{present} found{Also(FindingTrend.New, "new")}{Also(FindingTrend.Back, "back")}";
        var counts = verdict == Validity.Valid && present > 0 ? $"{present} open" : found + Also(FindingTrend.NotTried, "not tried");
        var text = verdict is { } known ? $"{VerdictWords.Word(known)}, {counts}" : counts;
        var colour = (verdict ?? (present == 0 ? Validity.Valid : Validity.Invalid)) switch
        {
            Validity.Valid => "#2e7d32",
            Validity.Invalid => "#c62828",
            _ => "#946200",
        };
        var (left, right) = (WidthOf(label), WidthOf(text));
        return Html.Of(
            $"""
            <svg xmlns="http://www.w3.org/2000/svg" width="{left + right}" height="20" font-family="Verdana, sans-serif" font-size="11"
            fill="#fff" text-anchor="middle">
            <title>{label}: {text}</title>
            <path fill="#555" d="M0 0h{left}v20H0z"/><path fill="{colour}" d="M{left} 0h{right}v20h-{right}z"/>
            <text x="{left / 2}" y="14">{label}</text><text x="{left + (right / 2)}" y="14">{text}</text>
            </svg>

            """).ToString();

        string Also(FindingTrend stage, string word) =>
            lives.Count(life => life.Stage == stage) is > 0 and var count ? $", {count} {word}" : "";
    }

    private static int WidthOf(string text) => 12 + (text.Length * 7);
}
