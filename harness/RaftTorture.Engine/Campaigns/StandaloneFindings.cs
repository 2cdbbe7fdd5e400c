using System.Text.Json;
using System.Text.Json.Nodes;
using RaftTorture.Engine.Sweeps;

namespace RaftTorture.Engine.Campaigns;

/// <summary>Records the findings of a standalone <c>rules</c> or <c>fuzz</c> for <c>retest</c>, since those have no trend file.</summary>
public static class StandaloneFindings
{
    internal const string FileName = "replays.jsonl";

    /// <summary>Writes each finding as Markdown, and how to replay it, into the directory of a sweep that has ended.</summary>
    public static void Save(Sweep sweep, TestRunResult result, Action<string> warn)
    {
        var plan = result.Record.Plan;
        var occurrences = sweep.Result.Occurrences.ToList();
        FindingFiles.Save(result.Directory.Path, plan.System, occurrences.Select(seen => (seen, seen.Repeat)), warn);
        var findings = occurrences.Select(seen => seen.Reproducer! with { World = plan.World, System = plan.System });
        var lines = findings.Select(each => $"{JsonSerializer.Serialize(each, RunJson.Line)}\n");
        FileErrors.Try(() => AtomicFile.Write(Path.Combine(result.Directory.Path, FileName), lines), warn);
    }

    /// <summary>Reads the latest record of each finding that the store has for the system of a retest.</summary>
    /// <param name="warn">Receives a line for each file that cannot be read, which is then ignored.</param>
    public static IReadOnlyList<Reproducer> Read(string store, CampaignPlan retest, Action<string> warn)
    {
        // A target file's 'name' replaces its file name in the name of the folder, so the records must say whose they are.
        var findings =
            from method in (Method[])[Method.Rules, Method.Fuzz]
            where Directory.Exists(store)
            let usual = Plan.UsualName(retest.Systems[0], method.Word())
            from folder in new DirectoryInfo(store).EnumerateDirectories($"*-{method.Word()}")
            from run in folder.EnumerateDirectories("*", new EnumerationOptions { IgnoreInaccessible = true })
            where run.LinkTarget is null
            orderby run.Name descending
            from finding in ReadFile(Path.Combine(run.FullName, FileName), warn)
            where folder.Name == usual || Path.GetFileName(finding.System) == Path.GetFileName(retest.Systems[0])
            select finding with { World = retest.Worlds[0], System = retest.Systems[0] };
        return [.. findings.DistinctBy(finding => finding.Id)];
    }

    private static List<Reproducer> ReadFile(string path, Action<string> warn)
    {
        try
        {
            return [.. JsonLines.Read<JsonObject>(path, warn).Select(OlderCampaigns.Finding)];
        }
        catch (Exception damage) when (damage is IOException or UnauthorizedAccessException or JsonException)
        {
            warn($"{path} is ignored: {damage.Message}");
            return [];
        }
    }
}
