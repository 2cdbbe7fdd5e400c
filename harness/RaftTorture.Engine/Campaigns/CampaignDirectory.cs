using System.Text.Json;
using System.Text.Json.Serialization;
using RaftTorture.Campaigns;
using RaftTorture.Engine.Artifacts;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Running.Files;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Engine.Campaigns;

/// <summary>The files of a campaign. Each result is appended when its run ends, so a campaign that was killed can resume.</summary>
public sealed class CampaignDirectory
{
    internal const string CasesFile = "cases.jsonl";
    internal const string RerunsFile = "reruns.jsonl";
    internal const string StoriesFile = "stories.jsonl";

    private const string IdentityFile = "campaign.json";
    private const string Latest = "latest";
    private const string LockFile = "lock";
    private const string TimeFormat = "yyyyMMdd'T'HHmmss.fff'Z'";

    private CampaignDirectory(string path, CampaignIdentity identity) => (Path, Identity) = (path, identity);

    /// <summary>The full path.</summary>
    public string Path { get; }

    public CampaignIdentity Identity { get; }

    /// <summary>Whether the campaign is complete. A complete campaign is not resumed.</summary>
    public bool IsFinished => File.Exists(In("results.json"));

    /// <summary>When the campaign began. Earlier releases did not record that, but wrote the identity only then.</summary>
    public DateTimeOffset Began => Identity.Began ?? File.GetLastWriteTimeUtc(In(IdentityFile));

    /// <summary>The trend file of the campaigns beside this one.</summary>
    public string DefaultTrend => System.IO.Path.GetFullPath(In($"../{TrendFile.DefaultName}"));

    public string In(string file) => System.IO.Path.Combine(Path, file);

    /// <summary>Opens the newest campaign with this identity if it is incomplete, or else creates a new one.</summary>
    /// <remarks>The link <c>latest</c> beside it then leads to it. A retest never resumes, because it asks about today's build.</remarks>
    /// <param name="store">The root of the store.</param>
    /// <param name="name">The name of the campaign.</param>
    /// <param name="identity">The identity of the campaign to run.</param>
    /// <param name="notice">Receives a line if that campaign is not resumed because its system has changed.</param>
    public static CampaignDirectory InStore(
        string store, string name, CampaignIdentity identity, DateTimeOffset now, Action<string>? notice = null)
    {
        var folder = System.IO.Path.GetFullPath(System.IO.Path.Combine(store, name));
        var begun = (Directory.Exists(folder) ? Directory.EnumerateDirectories(folder) : [])
            .Where(path => System.IO.Path.GetFileName(path) != Latest && !identity.Plan.IsRetest)
            .OrderDescending(StringComparer.Ordinal)
            .Select(TryLoad)
            .FirstOrDefault(each => each is not null && (each.Identity with { Fingerprint = null }).DifferenceFrom(identity) is null);
        var change = begun is { IsFinished: false } ? begun.Identity.DifferenceFrom(identity) : null;
        if (change is not null)
            notice?.Invoke($"{begun!.Path} is not resumed: {change}");
        var directory = begun is { IsFinished: false } && change is null
            ? At(begun.Path, identity)
            : At(System.IO.Path.Combine(folder, now.UtcDateTime.ToString(TimeFormat) + Part(identity.Shard)), identity);
        RunDirectory.Link(System.IO.Path.Combine(folder, Latest), directory.Path);
        return directory;
    }

    /// <summary>Opens the campaign in the given directory, or creates it there.</summary>
    /// <exception cref="PlanException">The directory holds another campaign, or another file with a name that this one needs.</exception>
    public static CampaignDirectory At(string path, CampaignIdentity identity)
    {
        var folder = new OutputFolder(path);
        folder.DemandFolders(["runs"]);
        CampaignOutput.DemandRoom(path, identity.Plan);
        if (TryLoad(path) is { } begun)
        {
            if (begun.Identity.DifferenceFrom(identity) is { } difference)
                throw new PlanException($"{path} holds another campaign ({difference}): choose another directory");

            // Its verdict may be about another program.
            return begun is { IsFinished: true, Identity.Fingerprint: null } && identity.Fingerprint is not null
                ? throw new PlanException(
                    $"{path} holds a finished campaign that did not record which program it tested: choose another directory")
                : begun;
        }

        folder.DemandAbsent([IdentityFile, LockFile, CasesFile, RerunsFile, StoriesFile, "calibration.json", .. CampaignFiles.Names]);
        Directory.CreateDirectory(path);
        var directory = new CampaignDirectory(System.IO.Path.GetFullPath(path), identity);
        AtomicFile.Write(directory.In(IdentityFile), identity.Json);
        return directory;
    }

    /// <exception cref="PlanException">The directory holds no campaign.</exception>
    public static CampaignDirectory Open(string path) =>
        Load(path) ?? throw new PlanException($"{path} is not the directory of a campaign: it has no {IdentityFile}");

    /// <summary>Whether a directory holds a campaign.</summary>
    public static bool Exists(string path) => File.Exists(System.IO.Path.Combine(path, IdentityFile));

    /// <summary>Its page as the journal is now, with the trend beside it if that has this campaign.</summary>
    /// <exception cref="JsonException">The journal or the trend is damaged.</exception>
    public string RenderPage()
    {
        var outcome = CampaignSummary.Of(Identity.Plan, Identity.Shard, Journal()) with { IsComplete = IsFinished };
        var trend = TrendFile.Read(DefaultTrend, TrendPoint.Of(outcome, now: default));
        return CampaignPage.Render(outcome, trend, test => CampaignOutput.TryLoad(In(test)));
    }

    /// <summary>Reads all results so far, including those of a search that is running or was killed.</summary>
    /// <param name="notice">Receives a message if the last line is incomplete because the process was killed.</param>
    public CampaignResults Journal(Action<string>? notice = null)
    {
        var recorded = RecordedCases(notice);
        return new(
            [.. recorded, .. UnrecordedSweeps.Read(this, recorded)],
            JsonLines.Read<CaseResult>(In(RerunsFile), notice),
            JsonLines.Read<ShrunkFailure>(In(StoriesFile), notice));
    }

    internal IReadOnlyList<CaseResult> RecordedCases(Action<string>? notice = null) => JsonLines.Read<CaseResult>(In(CasesFile), notice);

    /// <summary>Locks the campaign for this process. The lock ends when it is disposed, or when the process exits in any way.</summary>
    /// <exception cref="IOException">Another process runs this campaign.</exception>
    public IDisposable Claim()
    {
        try
        {
            return new FileStream(In(LockFile), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException taken)
        {
            throw new IOException($"{Path} is in use by another process: wait until it ends, or choose another directory with --out", taken);
        }
    }

    /// <summary>Keeps shards that start in the same millisecond in separate directories.</summary>
    private static string Part(Shard shard) => shard == Shard.Whole ? "" : $"-{shard.Index}-of-{shard.Count}";

    /// <returns>Null also if a file of another program has the name of the identity.</returns>
    private static CampaignDirectory? TryLoad(string path)
    {
        try
        {
            return Load(path);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static CampaignDirectory? Load(string path)
    {
        var file = System.IO.Path.Combine(path, IdentityFile);
        return File.Exists(file) && JsonSerializer.Deserialize<CampaignIdentity>(File.ReadAllText(file), RunJson.Document) is { } identity
            ? new CampaignDirectory(System.IO.Path.GetFullPath(path), identity)
            : null;
    }
}

/// <summary>The content of <c>campaign.json</c>. Results belong together only if it is equal.</summary>
/// <param name="Plan">The campaign's plan.</param>
/// <param name="Program">Identifies the build: another build may simulate a seed differently.</param>
/// <param name="Shard">The shard that this directory holds.</param>
public sealed record CampaignIdentity(CampaignPlan Plan, string Program, Shard Shard)
{
    /// <summary>A hash of the programs, images and target files of the systems; null if it is not known.</summary>
    /// <remarks>The hash of a second version is appended. A validation that an earlier release began lacks it, and still resumes.</remarks>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Fingerprint { get; init; }

    /// <summary>When the campaign began; null if it is not known. It does not count as a difference.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? Began { get; init; }

    internal string Json => JsonSerializer.Serialize(this, RunJson.Document);

    /// <summary>Describes the difference; null if there is none. Lists of a plan are compared by content.</summary>
    /// <param name="other">What its plan does not name is taken from this one, so that a campaign resumes as it began.</param>
    public string? DifferenceFrom(CampaignIdentity other) =>
        (this with { Program = "", Shard = other.Shard, Fingerprint = other.Fingerprint, Began = other.Began }).Json
        != (other with { Program = "", Plan = other.Plan with { Defaults = Plan } }).Json ? "the plan differs"
        : Shard != other.Shard ? $"it is shard {Shard}"
        : Fingerprint is not null && other.Fingerprint?.StartsWith(Fingerprint, StringComparison.Ordinal) is not true
            ? "the program or the target file has changed since it began"
        : Program != other.Program && Plan.Worlds.Contains(CampaignPlan.SimulatedWorld) ? "another build started it"
        : null;
}
