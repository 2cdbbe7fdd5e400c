using System.Globalization;
using RaftTorture.Campaigns;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Reporting.Page;
using static RaftTorture.Reporting.Markup.Elements;

namespace RaftTorture.Reporting.Stores;

/// <summary>The store as a web page. The filters are a form, so that each view has its own address and the page needs no script.</summary>
public static class StorePage
{
    private const int MaxSummaryLength = 240;

    private static readonly (string, string) Home = ("/", "All runs");

    /// <param name="lives">The findings of campaigns, each with its newest campaign.</param>
    public static string Render(
        IReadOnlyList<StoreEntry> runs, StoreFilter filter, params IReadOnlyList<(StoreEntry Campaign, FindingLife Life)> lives)
    {
        StoreEntry[] shown = [.. runs.Where(filter.Takes)];
        lives = [.. lives.Where(each => filter.Takes(each.Campaign with { Findings = [each.Life.Signature] }))];
        return Frame("Runs and campaigns", lives.Count == 0 ? [Home] : [Home, ("#findings", "Findings of campaigns")], Html.Of(
            $"""
            <form class="controls">
            <input type="search" name="text" value="{filter.Text}" aria-label="text" placeholder="seed, time, finding">
            {Choice("name", filter.Name, runs.Select(run => run.Name).Distinct().Order(StringComparer.Ordinal))}
            {Choice("verdict", filter.Verdict, StoreFilter.Verdicts)} <button>Show</button>
            <span class="muted">{shown.Length} of {runs.Count} runs</span></form>
            <table class="runs"><thead><tr><th>verdict<th>name<th>started, UTC<th>why<th></thead><tbody>
            {shown.Select(run => Row(run, filter))}</tbody></table>
            {(lives.Count == 0 ? Html.Empty : Findings(lives))}
            """));
    }

    /// <summary>The page of a directory.</summary>
    /// <param name="path">Relative to the store, with slashes.</param>
    /// <param name="files">The names of its files, and their sizes in bytes.</param>
    public static string RenderFolder(string path, IEnumerable<string> folders, IEnumerable<(string Name, long Bytes)> files) =>
        Frame(path, [Home, (Address("zip", path), "Download as zip")], Html.Of(
            $"""
            <table class="numbers"><thead><tr><th>name<th>bytes</thead><tbody>
            {folders.Select(name => Html.Of($"<tr><th>{Link($"{path}/{name}", $"{name}/")}<td>"))}
            {files.Select(file => Html.Of($"<tr><th>{Link($"{path}/{file.Name}", file.Name)}<td>{file.Bytes:N0}"))}</tbody></table>
            """));

    /// <summary>Stands for a page that cannot be made.</summary>
    public static string RenderProblem(string path, string problem) => Frame(path, [Home], Html.Of($"<p>{problem}</p>"));

    private static Html Findings(IReadOnlyList<(StoreEntry Campaign, FindingLife Life)> lives) => Html.Of(
        $"""
        <section id="findings"><h2>Findings of campaigns</h2>
        <table class="runs"><thead><tr><th>status<th>finding<th>seen<th>campaign</thead><tbody>
        {lives.Select(each => Finding(each.Campaign, each.Life))}</tbody></table></section>
        """);

    private static Html Finding(StoreEntry campaign, FindingLife life) => Html.Of(
        $"""
        <tr><td>{Status(life.Status)}
        <td>{Link($"{campaign.Path}/{CampaignPage.FileName}", life.Title, $"#{ValidationPage.AnchorOf(life.Signature)}")}
        <small>{life.System}</small>
        <td>{life.FirstSeen:yyyy-MM-dd} to {life.LastSeen:yyyy-MM-dd}
        <small>in {life.Campaigns} campaign{(life.Campaigns == 1 ? "" : "s")}</small>
        <td>{Link($"{campaign.Path}/{CampaignPage.FileName}", campaign.Name)}

        """);

    /// <summary>A run without a report links to its files.</summary>
    private static Html Row(StoreEntry run, StoreFilter filter) => Html.Of(
        $"""
        <tr><td class="{StoreFilter.WordOf(run)}">{Verdict(run)}
        <td>{Link(run.HasReport ? $"{run.Path}/{CampaignPage.FileName}" : run.Path, run.Name)}
        <small>{Seeds(run)}{(run.HasReport ? "" : ", no report")}</small>
        <td>{Time(run)}<td>{VisibleText.Of(run.Summary, MaxSummaryLength)}
        {run.Findings.Where(filter.Matches).Select(finding => Html.Of($"<small>{finding}</small>"))}
        <td>{Link(run.Path, "files")} · <a href="{Address("zip", run.Path)}">zip</a>

        """);

    internal static string Seeds(StoreEntry run) => run switch
    {
        { Seed: { } seed } => $"seed {seed}",
        { FirstSeed: { } first } => $"campaign from seed {first}",
        _ => "campaign",
    };

    /// <summary>Directories in the store are named after their time, unless the user named them.</summary>
    internal static string Time(StoreEntry run) =>
        DateTime.TryParseExact(run.Time.Split('.')[0], "yyyyMMdd'T'HHmmss", CultureInfo.InvariantCulture, DateTimeStyles.None, out var time)
            ? $"{time:yyyy-MM-dd HH:mm:ss}"
            : run.Time;

    private static string Address(string service, string path) => $"/{service}/{PageTemplate.Address(path)}";

    private static Html Link(string path, string text, string anchor = "") =>
        Html.Of($"""<a href="{Address("files", path)}{anchor}">{text}</a>""");

    private static string Verdict(StoreEntry run) => run.Validity is { } validity ? VerdictWords.Label(validity) : "–";

    private static Html Choice(string name, string chosen, IEnumerable<string> choices) => Html.Of(
        $"""
        <select name="{name}" aria-label="{name}"><option value="">any {name}</option>
        {choices.Select(choice => choice == chosen ? Html.Of($"<option selected>{choice}</option>") : Html.Of($"<option>{choice}</option>"))}</select>
        """);

    private static string Frame(string title, (string, string)[] links, Html body) =>
        PageTemplate.Render($"{title} · RaftTorture", links, ["overview.css"], Html.Of($"<main><h1>{title}</h1>{body}</main>"));
}

/// <summary>Selects runs. An empty field matches all.</summary>
/// <param name="Name">The full name of the run.</param>
/// <param name="Verdict">A word of <see cref="VerdictWords"/>, or <c>none</c>.</param>
/// <param name="Text">A part of the name, time, seed or summary, or of a finding.</param>
public sealed record StoreFilter(string Name = "", string Verdict = "", string Text = "")
{
    public static readonly string[] Verdicts = ["valid", "invalid", "unknown", "none"];

    public bool Takes(StoreEntry run) =>
        (Name.Length == 0 || run.Name == Name)
        && (Verdict.Length == 0 || WordOf(run) == Verdict)
        && (Matches($"{run.Path} {StorePage.Time(run)} {StorePage.Seeds(run)} {run.Summary}") || run.Findings.Any(Matches));

    internal bool Matches(string text) => text.Contains(Text, StringComparison.OrdinalIgnoreCase);

    public static string WordOf(StoreEntry run) => run.Validity is { } validity ? VerdictWords.Word(validity) : "none";
}
