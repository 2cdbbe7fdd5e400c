using System.Text.Json;
using System.Text.Json.Nodes;
using RaftTorture.Reporting.Campaigns;

namespace RaftTorture.Engine.Campaigns;

/// <summary>
/// Stores a <see cref="Trend"/>: its state in the first line, and then a line for each campaign. A chart and a badge are beside it.
/// </summary>
/// <remarks>The file is read whole or refused, and is replaced whole, so no kill and no full disk can damage it.</remarks>
public static class TrendFile
{
    /// <summary>The name of the file beside the campaigns of one name in a store.</summary>
    public const string DefaultName = "trend.jsonl";

    /// <summary>How long a campaign waits for another that is replacing the same file.</summary>
    private static readonly TimeSpan MaxLockWait = TimeSpan.FromSeconds(30);

    /// <returns>An empty trend if there is no such file.</returns>
    /// <exception cref="PlanException">The file is damaged, is not a trend, or cannot be read.</exception>
    public static Trend Read(string path)
    {
        try
        {
            if (!Directory.Exists(path) && OutputFile.Resolve(path) is not { Exists: true, Length: > 0 })
                return new();
            using var file = File.OpenRead(path);
            return Parse(LinesOf(file, path));
        }
        catch (Exception damage) when (damage is IOException or UnauthorizedAccessException or JsonException)
        {
            throw new PlanException(
                $"{path} is not a trend file, or is damaged: {damage.Message.TrimEnd('.')}. It was not changed. "
                + "Restore it, move it away to begin a new trend, or give another file with --trend");
        }
    }

    /// <summary>Reads the trend for a plan. Earlier validations may have spelled the path of its target file differently.</summary>
    /// <inheritdoc cref="Read(string)"/>
    public static Trend Read(string path, CampaignPlan plan)
    {
        if (plan.Methods is null)
            return Read(path);
        var system = plan.Systems[0];
        return Read(path).Rename(plan, other => Path.GetFullPath(other) == Path.GetFullPath(system)
            || (Path.GetFileName(other) == Path.GetFileName(system) && !File.Exists(SystemName.Parse(other).Name)));
    }

    /// <summary>Refuses a trend that cannot be read or replaced, or whose images would replace a file of the user's.</summary>
    /// <exception cref="PlanException">A night could not be added.</exception>
    public static void DemandWritable(string path)
    {
        Read(path);
        OutputFile.Chart.Demand(ChartOf(path));
        OutputFile.Chart.Demand(BadgeOf(path));
        try
        {
            var file = OutputFile.Resolve(path);
            var folder = file.Directory!;
            while (!folder.Exists)
                folder = folder.Parent!;
            using var _ = Lock(new(Path.Combine(folder.FullName, file.Name)));
            if (file is { Exists: true, Length: > 0 })
                Replace(file, [File.ReadAllText(file.FullName)]);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new PlanException(
                $"the trend {path} cannot be replaced, so the findings would be lost: {failure.Message.TrimEnd('.')}. "
                + "Make its folder writable, mount that folder in place of the file, or give another file with --trend");
        }
    }

    /// <summary>Adds a campaign, unless the file has it already: a finished campaign may be run again.</summary>
    /// <param name="warn">Receives the reason if a file cannot be written. The trend is then as it was.</param>
    /// <returns>The new trend; an empty one if it could not be stored.</returns>
    /// <param name="folder">The name of the campaign's directory, to which later reports link.</param>
    public static Trend Add(string path, CampaignSummary outcome, Action<string> warn, string? folder = null)
    {
        var trend = new Trend();
        try
        {
            var file = OutputFile.Resolve(path);
            file.Directory!.Create();
            using (Lock(file))
                trend = Write(file, Read(path, outcome.Plan).After(outcome, DateTimeOffset.UtcNow, folder, FindJob()));
            var latest = trend.Nights[^1];
            OutputFile.Chart.Write(ChartOf(path), TrendChart.Render(trend.Nights));
            OutputFile.Chart.Write(BadgeOf(path), FindingLives.Badge(trend.LivesOf(latest.Name), latest.Validity));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or PlanException)
        {
            warn($"the {(trend.Nights.IsEmpty ? "trend" : "trend chart")} was not updated: {failure.Message}");
        }

        return trend;
    }

    /// <summary>Gives the badge the verdict of a campaign that has tested nothing, and so adds no line.</summary>
    public static void UpdateBadge(string path, Validity verdict)
    {
        if (File.Exists(path))
            OutputFile.Chart.Write(BadgeOf(path), FindingLives.Badge([], verdict));
    }

    /// <summary>
    /// Replaces the file, with its permissions. An empty one has nothing to lose, and may be a device, so it is written in place.
    /// </summary>
    internal static Trend Write(FileInfo file, Trend trend)
    {
        var lines = trend.Nights.Prepend<object>(trend).Select(line => $"{JsonSerializer.Serialize(line, RunJson.Line)}\n");
        file.Refresh();
        if (file is { Exists: true, Length: 0 })
            File.WriteAllText(file.FullName, string.Concat(lines));
        else
            Replace(file, lines);
        return trend;
    }

    /// <summary>The page of this run of a GitHub workflow, which has its summary and its artifact; null elsewhere.</summary>
    private static string? FindJob()
    {
        string[] names = ["GITHUB_SERVER_URL", "GITHUB_REPOSITORY", "GITHUB_RUN_ID"];
        var values = Array.ConvertAll(names, Environment.GetEnvironmentVariable);
        return values is [{ } server, { } repository, { } run] ? $"{server}/{repository}/actions/runs/{run}" : null;
    }

    private static void Replace(FileInfo file, IEnumerable<string> text) => AtomicFile.Write(file.FullName, text, draft =>
    {
        using var written = new FileStream(draft, FileMode.Open, FileAccess.Write);
        written.Flush(flushToDisk: true);
        if (file.Exists && !OperatingSystem.IsWindows())
            File.SetUnixFileMode(draft, file.UnixFileMode);
    });

    private static string ChartOf(string path) => Path.ChangeExtension(path, ".svg");

    private static string BadgeOf(string path) => Path.ChangeExtension(path, ".badge.svg");

    private static Trend Parse(IEnumerable<JsonObject> lines)
    {
        var trend = new Trend();
        foreach (var (index, line) in lines.Index())
        {
            if (index == 0 && line["version"] is JsonValue version && line.ContainsKey("progress"))
            {
                trend = version.ToJsonString() == $"{Trend.CurrentVersion}" ? line.Deserialize<Trend>(RunJson.Line)!
                    : throw new JsonException(
                        $"it has the format {version}, and this version of raft-torture reads {Trend.CurrentVersion}");
            }
            else if (line.ContainsKey("isIncomplete"))
            {
                trend = trend.Progress.IsEmpty && index == 0 ? throw new JsonException("its first line is missing")
                    : trend with { Nights = trend.Nights.Add(line.Deserialize<TrendPoint>(RunJson.Line)!) };
            }
            else
            {
                trend = OlderCampaigns.AddNight(trend, line);
            }
        }

        return trend;
    }

    /// <summary>
    /// Leaves out a last line that was cut off, because the state is in the first. Earlier versions left such lines when they were killed.
    /// </summary>
    private static IEnumerable<JsonObject> LinesOf(Stream file, string path)
    {
        JsonException? cut = null;
        foreach (var (index, text) in BoundedLineReader.ReadWhole(file, path).Index().Where(line => !string.IsNullOrWhiteSpace(line.Item)))
        {
            var line = text.TrimStart('\uFEFF');
            if (cut is not null)
                throw cut;
            if (line.StartsWith("{\"at\":", StringComparison.Ordinal) && JsonLines.IsIncomplete(line))
                cut = new($"line {index + 1} is cut off");
            else
                yield return ObjectOf(line) ?? throw new JsonException($"line {index + 1} is not a JSON object in UTF-8");
        }
    }

    private static JsonObject? ObjectOf(string line) => FileErrors.OrNull(() => JsonNode.Parse(line) as JsonObject);

    /// <summary>Keeps two campaigns from replacing the file at once, which would lose one of them.</summary>
    private static FileStream Lock(FileInfo file)
    {
        const int heldOnLinux = 11, heldOnMac = 35, heldOnWindows = unchecked((int)0x80070020);
        var (path, until) = (Path.Combine(file.DirectoryName!, $".{file.Name}.raft-torture-lock"), DateTime.UtcNow + MaxLockWait);
        new OutputFolder(file.DirectoryName!).DemandNoLinks([Path.GetFileName(path)]);
        while (true)
        {
            try
            {
                return new(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.None, bufferSize: 0, FileOptions.DeleteOnClose);
            }
            catch (IOException refused) when (refused.HResult is heldOnLinux or heldOnMac or heldOnWindows && DateTime.UtcNow < until)
            {
                Thread.Sleep(TimeSpan.FromSeconds(0.05));
            }
        }
    }
}
