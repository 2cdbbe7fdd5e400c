using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using RaftTorture.Campaigns;
using RaftTorture.Checking.Histories;
using RaftTorture.Engine.Artifacts;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Reporting.Exports;
using RaftTorture.Reporting.Findings;
using RaftTorture.Running.Files;
using RaftTorture.Scenarios.Plans;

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
            plan.Methods is null ? [CampaignFiles.Stories] : [CampaignFiles.Stories, FindingMarkdown.Folder, ReproducerFiles.InValidation]);
    }

    /// <param name="directory">It is created if necessary.</param>
    /// <param name="trend">A file with a line for each campaign; null for none.</param>
    /// <param name="warn">Receives problems with the files, which do not affect the verdict.</param>
    /// <param name="retestFlags">The flags with which <c>retest</c> finds that file.</param>
    /// <returns>The campaigns of the trend up to this one, and the text of <c>summary.md</c> if there is one.</returns>
    public static (IReadOnlyList<TrendPoint> Trend, string? Summary) Save(
        CampaignSummary outcome, string directory, string? trend, Action<string> warn, IReadOnlyList<string>? retestFlags = null)
    {
        // The path is hashed, because a trend file may be published.
        var id = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Path.GetFullPath(directory))))[..16];
        var point = TrendPoint.Of(outcome, DateTimeOffset.UtcNow) with
        {
            Interrupted = outcome is { IsComplete: true, MissingShards: [] } ? null : id,
        };
        var hasTested = outcome is ValidationSummary validation
            ? validation.Findings.Count > 0 || (validation.Coverage.FailedCheck is null && point.Systems.Count > 0)
            : outcome.IsComplete;
        var campaigns = trend is not null && hasTested ? TrendFile.Add(trend, point, warn, replaces: id) : [];
        if (trend is not null && !hasTested && outcome.IsComplete)
            Try(() => TrendFile.UpdateBadge(trend, outcome.Validity), warn);
        var files = CampaignFiles.Of(outcome, campaigns, test => TryLoad(Path.Combine(directory, test)), retestFlags).ToList();
        var folder = new OutputFolder(directory);
        Try(() => Directory.CreateDirectory(Path.Combine(directory, CampaignFiles.Stories)), warn);
        foreach (var finding in outcome is ValidationSummary ? point.Replays : [])
        {
            var name = $"{ReproducerFiles.InValidation}/{ReproducerFiles.NameOf(finding)}";
            Try(() => folder.Write(name, ReproducerYaml.Write(finding)), warn);
        }

        if (outcome is ValidationSummary)
        {
            var findings = outcome.Findings.Select(each => (each.Example with { Id = each.Id }, FindingText.PortableCommandOf(each)));
            FindingFiles.Save(directory, outcome.Plan.Systems[0], findings, warn);
        }

        foreach (var (name, text) in files)
            Try(() => folder.Write(name, text), warn);
        return (campaigns, files.Find(file => file.Name == RunExports.Summary).Text);
    }

    /// <summary>Writes a file that the verdict does not depend on, so a failure is only a warning.</summary>
    public static void Try(Action write, Action<string> warn)
    {
        try
        {
            write();
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            warn(refused.Message);
        }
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
}
