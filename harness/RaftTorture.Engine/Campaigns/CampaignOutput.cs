using System.Text.Json;
using RaftTorture.Checking.Histories;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Reporting.Exports;
using RaftTorture.Reporting.Findings;

namespace RaftTorture.Engine.Campaigns;

/// <summary>Writes the files of a campaign and its line of the trend, for the commands and for unit tests alike.</summary>
public static class CampaignOutput
{
    /// <summary>Refuses a directory in which something of the user's is in the way of <see cref="Save"/>.</summary>
    /// <exception cref="PlanException">A name is taken.</exception>
    public static void DemandRoom(string directory, CampaignPlan plan)
    {
        var folder = new OutputFolder(directory);
        folder.DemandOurs(CampaignFiles.Names);
        folder.DemandFolders(
            plan.Methods is null ? [CampaignFiles.Stories] : [CampaignFiles.Stories, FindingMarkdown.Folder, CampaignFiles.Reproducers]);
    }

    /// <param name="directory">It is created if necessary.</param>
    /// <param name="trend">The trend file; null for none.</param>
    /// <param name="warn">Receives problems with the files, which do not affect the verdict.</param>
    /// <param name="commands">What the printed commands need; null in a unit test.</param>
    /// <returns>The trend as it was after this campaign, and the text of <c>summary.md</c> if there is one.</returns>
    public static (Trend Trend, string? Summary) Save(
        CampaignSummary outcome, string directory, string? trend, Action<string> warn, CommandContext? commands = null)
    {
        var validation = outcome as ValidationSummary;
        var hasTested = validation is null ? outcome.IsComplete
            : outcome.Findings is not [] || (validation.Coverage.FailedCheck is null && outcome.Cases is not []);
        var history = trend is null || !hasTested ? new()
            : UpTo(outcome, TrendFile.Add(trend, outcome, warn, NameOf(directory)), directory);
        if (trend is not null && !hasTested && outcome.IsComplete)
            FileErrors.Try(() => TrendFile.UpdateBadge(trend, outcome.Validity), warn);
        var files = CampaignFiles.Of(outcome, history, test => TryLoad(Path.Combine(directory, test)), commands).ToList();
        var folder = new OutputFolder(directory);
        FileErrors.Try(() => Directory.CreateDirectory(Path.Combine(directory, CampaignFiles.Stories)), warn);
        if (validation is not null)
            SaveFindings(new(validation, history, commands), directory, warn);
        foreach (var (name, text) in files)
            FileErrors.Try(() => folder.Write(name, text), warn);
        return (history, files.Find(file => file.Name == RunExports.Summary).Text);
    }

    /// <summary>Returns the trend as it was after a campaign; an empty one if it does not have that campaign.</summary>
    /// <param name="directory">
    /// That of the campaign. It has the findings of that time, which later campaigns have changed in the trend.
    /// </param>
    internal static Trend UpTo(CampaignSummary outcome, Trend trend, string directory)
    {
        var count = 1 + trend.Nights.FindLastIndex(TrendPoint.Of(outcome, now: default).IsOfSameCampaignAs);
        if (count == 0)
            return new();
        var upTo = new Trend { Nights = trend.Nights.GetRange(0, count).ConvertAll(e => HasReport(e) ? e : e with { Folder = null }) };
        if (trend.Nights.Skip(count).All(later => later.Name != outcome.Plan.Name))
            return upTo with { Findings = trend.LivesOf(outcome.Plan.Name) };
        var stored = Path.Combine(directory, FindingLives.FileName);
        return File.Exists(stored) ? upTo with { Findings = FindingLives.Parse(File.ReadAllText(stored)) } : upTo;

        // A directory with the name of this one was replaced by it, or is in another place.
        bool HasReport(TrendPoint night) => night.Folder is { } name && name != NameOf(directory)
            && File.Exists(Path.Combine(directory, "..", name, CampaignPage.FileName));
    }

    /// <summary>Writes the reproducer and the Markdown of each finding. The commands in the report need these files.</summary>
    internal static void SaveFindings(ValidationNews news, string directory, Action<string> warn)
    {
        var tests = news.Outcome.Findings.ToDictionary(finding => finding.Id, news.Outcome.ReproducerOf);
        foreach (var test in tests.Values)
            FileErrors.Try(() => new OutputFolder(directory).Write(CampaignFiles.PathOf(test), ReproducerYaml.Write(test)), warn);
        var findings =
            from each in news.Outcome.Findings
            select (each.Example with { Id = each.Id }, news.StandaloneCommandOf(each, ReproducerYaml.Write(tests[each.Id])));
        FindingFiles.Save(directory, news.Outcome.Plan.Systems[0], findings, warn);
    }

    /// <summary>Reads a test of a campaign. Returns null if its files are missing or damaged, because they are optional.</summary>
    internal static RunRecord? TryLoad(string path)
    {
        try
        {
            return RunDirectory.Load(path);
        }
        catch (Exception failure)
            when (failure is IOException or UnauthorizedAccessException or JsonException or PlanException or HistoryFormatException)
        {
            return null;
        }
    }

    private static string NameOf(string directory) => new DirectoryInfo(directory).Name;
}
