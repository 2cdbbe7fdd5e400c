using System.Text.Json;
using System.Text.Json.Nodes;
using RaftTorture.Engine.Methods;
using RaftTorture.Reporting.Campaigns;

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

    private static readonly string[] OwnNames =
        [IdentityFile, LockFile, CasesFile, RerunsFile, StoriesFile, .. CampaignFiles.Names];

    /// <summary>The content of its identity file if an earlier version wrote that; otherwise null.</summary>
    private readonly JsonObject? _older;

    private CampaignDirectory(string path, CampaignIdentity identity, JsonObject? older = null) =>
        (Path, Identity, _older) = (path, identity, older);

    /// <summary>The full path.</summary>
    public string Path { get; }

    public CampaignIdentity Identity { get; private set; }

    /// <summary>Whether the campaign is complete. A complete campaign is not resumed.</summary>
    public bool IsFinished => File.Exists(In("results.json"));

    /// <summary>When the campaign began. Earlier releases did not record that, but wrote the identity only then.</summary>
    public DateTimeOffset Began => Identity.Began ?? File.GetLastWriteTimeUtc(In(IdentityFile));

    public string DefaultTrend => System.IO.Path.GetFullPath(In($"../{TrendFile.DefaultName}"));

    /// <summary>Names the disk once it has filled up under the campaign; otherwise null.</summary>
    internal string? Trouble { get; set; }

    public string In(string file) => System.IO.Path.Combine(Path, file);

    /// <summary>Opens the newest campaign with this identity if it is incomplete, or else creates a new one.</summary>
    /// <remarks>The link <c>latest</c> beside it then leads to it. A retest never resumes, because it asks about today's build.</remarks>
    /// <param name="notice">Receives a line if that campaign is not resumed because its system has changed.</param>
    public static CampaignDirectory InStore(
        string store, string name, CampaignIdentity identity, DateTimeOffset now, Action<string>? notice = null)
    {
        var folder = System.IO.Path.GetFullPath(System.IO.Path.Combine(store, name));
        var begun = (Directory.Exists(folder) ? Directory.EnumerateDirectories(folder) : [])
            .Where(path => System.IO.Path.GetFileName(path) != Latest && !identity.Plan.IsRetest)
            .OrderDescending(StringComparer.Ordinal)
            .Select(TryLoad)
            .FirstOrDefault(
                each => each is not null && each.Identity.DifferenceInPlan(identity) is null && each.Identity.Shard == identity.Shard);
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
        folder.DemandNoLinks(OwnNames); // A campaign that resumes appends to its journal.
        CampaignOutput.DemandRoom(path, identity.Plan);
        if (TryLoad(path) is { } begun && !begun.MakeRoomFor(identity))
        {
            if (begun.Identity.DifferenceFrom(identity) is { } difference)
                throw new PlanException($"{path} holds another campaign ({difference}): choose another directory");

            // Its verdict may be about another program.
            return begun is { IsFinished: true, Identity.Fingerprint: null } && identity.Fingerprint is not null
                ? throw new PlanException(
                    $"{path} holds a finished campaign that did not record which program it tested: choose another directory")
                : begun;
        }

        folder.DemandAbsent(OwnNames);
        Directory.CreateDirectory(path);
        var directory = new CampaignDirectory(System.IO.Path.GetFullPath(path), identity);
        AtomicFile.Write(directory.In(IdentityFile), identity.Json);
        return directory;
    }

    /// <exception cref="PlanException">The directory holds no campaign.</exception>
    public static CampaignDirectory Open(string path) =>
        Load(path) ?? throw new PlanException($"{path} is not the directory of a campaign: it has no {IdentityFile}");

    /// <summary>Gives an unfinished validation today's plan, with its own seeds and findings. Its suite then starts over.</summary>
    /// <remarks>The caller must have claimed the directory.</remarks>
    public void Resume(CampaignPlan today)
    {
        if (IsFinished || Summarize(isComplete: false) is not ValidationSummary { Lines: [.., var last] } before)
            return;
        var (plan, found) = (Identity.Plan, before.Findings.Select(before.ReproducerOf));
        today = today with
        {
            FirstSeed = plan.FirstSeed,
            Build = plan.Build,
            Baseline = plan.Baseline,

            // All shards must agree on the list that they divide.
            Known = Identity.Shard == Shard.Whole ? [.. (today.Known ?? []).UnionBy(found, known => known.Id)] : plan.Known,
        };
        Identity = Identity with { Plan = today, ResumedAt = last.Case + 1 };
        AtomicFile.Write(In(IdentityFile), Identity.Json);
    }

    public static bool Exists(string path) => File.Exists(System.IO.Path.Combine(path, IdentityFile));

    /// <summary>Its page as the journal is now, with the trend beside it if that has this campaign. Its commands have full paths.</summary>
    /// <exception cref="JsonException">The journal is damaged.</exception>
    /// <exception cref="PlanException">The trend is damaged.</exception>
    public string RenderPage()
    {
        var outcome = Summarize(IsFinished);
        var trend = CampaignOutput.UpTo(outcome, TrendFile.Read(DefaultTrend), Path);
        return CampaignPage.Render(outcome, trend, test => CampaignOutput.TryLoad(In(test)), new(Path, [$"--trend={DefaultTrend}"]));
    }

    public CampaignSummary Summarize(bool isComplete, Action<string>? notice = null) =>
        CampaignSummary.Of(Identity.Plan, Identity.Shard, Journal(notice)) with
        {
            IsComplete = isComplete,
            Began = [Began],
            Trouble = Trouble,
        };

    /// <summary>Whether its journal has fewer results than it had when the campaign was finished.</summary>
    public bool HasLostResults() => IsFinished
        && JsonNode.Parse(File.ReadAllText(In(CampaignFiles.Results)))?["systems"]?.AsArray().Sum(system => (int?)system?["played"])
        > Summarize(isComplete: true).Systems.Sum(system => system.Played);

    /// <summary>Reads all results so far, including those of the cases that are running or were killed.</summary>
    /// <param name="notice">Receives a message if the last line is incomplete because the process was killed.</param>
    public CampaignResults Journal(Action<string>? notice = null)
    {
        var recorded = RecordedCases(notice);
        var journal = new CampaignResults(
            [.. recorded, .. IsFinished ? [] : CutOff(recorded)],
            JsonLines.Read<CaseResult>(In(RerunsFile), notice),
            JsonLines.Read<ShrunkFailure>(In(StoriesFile), notice));
        return journal.ResumedAt(Identity.ResumedAt);
    }

    internal IReadOnlyList<CaseResult> RecordedCases(Action<string>? notice = null) => _older is null || Identity.Plan.Methods is null
        ? JsonLines.Read<CaseResult>(In(CasesFile), notice)
        : OlderCampaigns.Journal(_older, Identity, JsonLines.Read<JsonObject>(In(CasesFile), notice));

    /// <summary>Returns what each case that has only begun has reported so far, as the line of an interrupted case.</summary>
    internal IEnumerable<CaseResult> CutOff(IReadOnlyList<CaseResult> recorded) =>
        from same in recorded.GroupBy(line => line.Case)
        where same.All(line => line.HasOnlyBegun)
        let each = same.First().Ran!
        let folder = In($"runs/{RealCases.NameOf(each)}")
        let files = Directory.Exists(folder) ? Directory.GetDirectories(folder).Where(MethodRun.HasReport).Max() : null
        let result = files is null
            ? new(each.Number, Validity.Unknown)
            : WithOwnPaths(MethodRun.ReadReport(RunDirectory.Open(files))!.Result, files)
        select result with { Ran = each, IsInterrupted = true, SpentSeconds = each.StartSeconds!.Value + result.Seconds };

    /// <summary>Makes the paths of a result relative to this directory.</summary>
    internal CaseResult WithOwnPaths(CaseResult result, string files) =>
        result.WithPaths(path => System.IO.Path.GetRelativePath(Path, System.IO.Path.Combine(files, path)));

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

    /// <summary>
    /// Lets an unfinished campaign with the same plan start again, if it has no result, or is a validation of an earlier version. Its files
    /// move to a folder of their own.
    /// </summary>
    /// <returns>False if it stays as it is.</returns>
    private bool MakeRoomFor(CampaignIdentity next)
    {
        var isEmpty = !File.Exists(In(CasesFile)) || new FileInfo(In(CasesFile)).Length == 0;
        var isOver = Identity.DifferenceFrom(next) is not null && (isEmpty || Identity is { IsOlder: true, Plan.Methods: not null });
        if (IsFinished || !isOver || Identity.DifferenceInPlan(next) is not null || Identity.Shard != next.Shard)
            return false;
        Claim().Dispose();
        var aside = Directory.CreateDirectory(In($"begun-{Began.UtcDateTime.ToString(TimeFormat)}")).FullName;
        foreach (var name in OwnNames.Append("runs").Where(name => System.IO.Path.Exists(In(name))))
            Directory.Move(In(name), System.IO.Path.Combine(aside, name));
        return true;
    }

    /// <summary>Keeps shards that start in the same millisecond in separate directories.</summary>
    private static string Part(Shard shard) => shard == Shard.Whole ? "" : $"-{shard.Index}-of-{shard.Count}";

    /// <returns>Null also if a file of another program has the name of the identity.</returns>
    private static CampaignDirectory? TryLoad(string path) => FileErrors.OrNull(() => Load(path));

    private static CampaignDirectory? Load(string path)
    {
        var file = System.IO.Path.Combine(path, IdentityFile);
        if (!File.Exists(file) || JsonNode.Parse(File.ReadAllText(file)) is not JsonObject stored)
            return null;
        var older = stored.ContainsKey("version") ? null : stored;
        var identity = older is null ? stored.Deserialize<CampaignIdentity>(RunJson.Document)! : OlderCampaigns.Identity(older);
        return identity.Version <= CampaignIdentity.CurrentVersion ? new(System.IO.Path.GetFullPath(path), identity, older)
            : throw new PlanException($"{path} was written by a later version of raft-torture: use that version");
    }
}
