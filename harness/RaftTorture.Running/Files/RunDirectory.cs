using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.RegularExpressions;
using RaftTorture.Checking.Checkers.Logs;
using RaftTorture.Scenarios.Faults.Paced;
using RaftTorture.Scenarios.Nodes;

namespace RaftTorture.Running.Files;

/// <summary>
/// The files of a run, in <c>store/&lt;name&gt;/&lt;UTC time&gt;/</c>. Symbolic links as in Jepsen point to it: <c>store/latest</c>,
/// <c>store/current</c> and <c>store/&lt;name&gt;/latest</c>.
/// </summary>
public sealed partial class RunDirectory
{
    private const string TimeFormat = "yyyyMMdd'T'HHmmss.fff'Z'";

    /// <summary>The name of a trace file in a node's data directory.</summary>
    public const string TraceName = "trace.ndjson";

    /// <summary>A link that a node has made may lead out of the run directory.</summary>
    private static readonly EnumerationOptions WithoutLinks =
        new() { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };

    private static readonly Lock NextGate = new();
    private static long LastMs;

    private readonly ConcurrentQueue<string> _unwritten = new();

    private RunDirectory(string path) => Path = path;

    /// <summary>The full path.</summary>
    public string Path { get; }

    public string Plan => In("plan.yaml");

    public string History => In("history.jsonl");

    public string Faults => In("faults.jsonl");

    public string Leaders => In("leaders.jsonl");

    internal string Claims => In("claims.jsonl");

    internal string Statuses => In("status.jsonl");

    internal string AbsentAnswers => In("absent.jsonl");

    internal string Moves => In("moves.jsonl");

    public string ResultsFile => In("results.json");

    public string Log => In("raft-torture.log");

    public string Report => In("report.html");

    public string CommittedLogs => In("committed.jsonl");

    public string Resources => In("resources.jsonl");

    public string Checks => In("node-checks.json");

    /// <summary>The trace files, one per node; empty unless the nodes were started with tracing.</summary>
    public IReadOnlyList<string> Traces => Directory.Exists(In("nodes"))
        ? [.. Directory.EnumerateFiles(In("nodes"), TraceName, WithoutLinks).Order(StringComparer.Ordinal)]
        : [];

    /// <summary>The files and folders that a run creates without asking whose they are, except for its plan.</summary>
    internal static IEnumerable<string> EvidenceNames =>
    [
        "history.jsonl", "faults.jsonl", "leaders.jsonl", "claims.jsonl", "status.jsonl", "absent.jsonl", "moves.jsonl", "committed.jsonl",
        "resources.jsonl", "node-checks.json", "results.json", "admin-token", "nodes", "shared", "services",
    ];

    /// <summary>Creates a directory for a run that starts now, and points the links to it.</summary>
    /// <param name="store">The root of the store; created if it is missing.</param>
    /// <exception cref="IOException">A run with this name and time exists already, or the store cannot be written.</exception>
    public static RunDirectory Create(string store, string name, DateTimeOffset now)
    {
        var path = System.IO.Path.GetFullPath(System.IO.Path.Combine(store, name, now.UtcDateTime.ToString(TimeFormat)));
        if (Directory.Exists(path))
            throw new IOException($"{path} already exists: start again");
        Make(path);
        var root = System.IO.Path.GetFullPath(store);
        foreach (var link in (string[])["latest", "current", $"{name}/latest"])
            Link(System.IO.Path.Combine(root, link), path);
        return new RunDirectory(path);
    }

    /// <summary>
    /// Like <see cref="Create"/>, for runs that start together. Each gets a different millisecond, because worlds use that time in the
    /// names of the resources that they create.
    /// </summary>
    public static RunDirectory CreateNext(string store, string name)
    {
        lock (NextGate)
        {
            LastMs = Math.Max(LastMs + 1, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
            return Create(store, name, DateTimeOffset.FromUnixTimeMilliseconds(LastMs));
        }
    }

    /// <summary>Uses the given directory, without links. It is created if it is missing.</summary>
    /// <exception cref="PlanException">It holds a run already.</exception>
    public static RunDirectory At(string path)
    {
        DemandNoRun(path);
        var directory = new RunDirectory(System.IO.Path.GetFullPath(path));
        Directory.CreateDirectory(directory.Path);
        return directory;
    }

    /// <exception cref="PlanException">The directory holds a run.</exception>
    public static void DemandNoRun(string path)
    {
        if (new RunDirectory(path).Log is var log && System.IO.Path.Exists(log))
            throw new PlanException($"{path} already holds a run, because {log} exists: choose another directory");
    }

    /// <summary>Creates a directory outside of any store. The caller deletes it.</summary>
    public static RunDirectory CreateTemporary(string prefix)
    {
        var directory = Directory.CreateTempSubdirectory(prefix);
        if (!OperatingSystem.IsWindows())
            directory.UnixFileMode |= UnixFileMode.GroupExecute | UnixFileMode.OtherExecute; // A node may work as another user.
        return new RunDirectory(directory.FullName);
    }

    /// <summary>Opens an existing run directory.</summary>
    /// <exception cref="DirectoryNotFoundException">It is not a run directory.</exception>
    public static RunDirectory Open(string path) => File.Exists(System.IO.Path.Combine(path, "plan.yaml"))
        ? new RunDirectory(System.IO.Path.GetFullPath(path))
        : throw new DirectoryNotFoundException($"{path} is not a run directory: it has no plan.yaml");

    /// <summary>Reads a recorded run, so that it can be checked or reported again. Its files, except the plan and the results, may be compressed with gzip.</summary>
    /// <param name="notice">Receives one line for each file that is missing or incomplete because the harness was killed.</param>
    /// <exception cref="DirectoryNotFoundException">There is no run.</exception>
    /// <exception cref="HistoryFormatException">The history is damaged, other than by an incomplete last line.</exception>
    /// <exception cref="PlanException">The plan is invalid. The message has the line and the expected value.</exception>
    /// <exception cref="JsonException">Another file is damaged. The message has the file and the line.</exception>
    public static RunRecord Load(string path, Action<string>? notice = null)
    {
        var directory = Open(path);
        using var bytes = File.OpenRead(TextFile.Find(directory.History));
        var history = HistoryReader.Read(bytes);
        foreach (var assumption in history.Assumptions)
            notice?.Invoke($"{directory.History}: {assumption}");
        if (history.IsTruncated)
        {
            notice?.Invoke(
                $"{directory.History} ends in an incomplete line, which was ignored: the disk was full, or the harness was killed");
        }

        var resultsFile = directory.LoadResults(notice);
        return new RunRecord(
            PlanYaml.Parse(YamlFile.Read(directory.Plan), directory.Plan),
            [.. history.Events],
            [.. JsonLines.Read<Receipt>(directory.Faults, notice).Select(OlderRuns.AddFields)],
            [.. JsonLines.Read<LeaderSeen>(directory.Leaders, notice)],
            resultsFile.Phases,
            OlderRuns.AddFields(resultsFile.Verdict),
            resultsFile.Environment)
        {
            Claims = [.. JsonLines.Read<LeaderClaims>(directory.Claims, notice)],
            Statuses = directory.ReadStatuses(notice),
            Incidents = resultsFile.Incidents,
            Moves = [.. JsonLines.Read<LockstepMove>(directory.Moves, notice).Select(OlderRuns.AddFields)],
            Coverage = resultsFile.Coverage,
        };
    }

    /// <summary>Files that could not be written, each with the reason, such as a full disk.</summary>
    public IReadOnlyList<string> Unwritten => [.. _unwritten];

    /// <summary>Whether a file could not be written because the disk was full.</summary>
    internal bool HasRunOutOfSpace { get; private set; }

    /// <summary>Writes a result file. A failure is only noted in <see cref="Unwritten"/>, because it must not hide the verdict.</summary>
    /// <param name="file">The full path.</param>
    /// <param name="text">The content in pieces.</param>
    /// <returns>Whether it was written.</returns>
    public bool TryWrite(string file, IEnumerable<string> text) => Try(file, () => AtomicFile.Write(file, text));

    /// <inheritdoc cref="TryWrite"/>
    public bool Try(string file, Action write)
    {
        try
        {
            write();
            return true;
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            NoteUnwritten(file, refused);
            return false;
        }
    }

    internal void NoteUnwritten(string file, Exception refused)
    {
        HasRunOutOfSpace |= FullDisk.IsCause(refused);
        _unwritten.Enqueue($"{file} could not be written: {refused.Message.Split(" : '")[0]}"); // Without the path, which .NET appends.
    }

    public void WriteResults(RunRecord record)
    {
        var results = new ResultsFile(record.Verdict, record.Phases, record.Environment)
        {
            Coverage = Coverage.For(record),
            Incidents = record.Incidents,
        };
        TryWrite(ResultsFile, [JsonSerializer.Serialize(results, RunJson.Document)]);
    }

    /// <summary>The committed log that each node reported at the end; empty if the system reports none.</summary>
    /// <exception cref="JsonException">The file is damaged. The message has the line.</exception>
    public IReadOnlyList<CommittedLog> ReadLogs(Action<string>? notice = null) => JsonLines.Read<CommittedLog>(CommittedLogs, notice);

    /// <summary>What the nodes used, in the order of time; empty if nothing was sampled.</summary>
    /// <exception cref="JsonException">The file is damaged. The message has the line.</exception>
    public IReadOnlyList<ResourceSample> ReadResources() => JsonLines.Read<ResourceSample>(Resources, notice: null);

    /// <summary>The checks of the nodes' logs and resources that the run uses; null for a run of a version without them.</summary>
    /// <exception cref="JsonException">The file is damaged. The message has the line.</exception>
    public NodeChecks? ReadChecks() => File.Exists(Checks) ? ReadDocument<NodeChecks>(Checks) : null;

    internal ImmutableArray<StatusSpan> ReadStatuses(Action<string>? notice = null) =>
        [.. JsonLines.Read<StatusSpan>(Statuses, notice).OrderBy(span => span.FirstNs)];

    /// <summary>
    /// Returns the response that the target file interpreted as an absent key; null if none was recorded for this history event.
    /// </summary>
    internal AbsentAnswer? ReadAbsentAnswer(long index) =>
        JsonLines.Read<AbsentAnswer>(AbsentAnswers, notice: null).FirstOrDefault(answer => answer.Index == index) is { } found
            ? found with { Status = found.Status ?? OlderRuns.ParseStatus(found.Answer) }
            : null;

    internal void WriteChecks(NodeChecks checks) => File.WriteAllText(Checks, JsonSerializer.Serialize(checks, RunJson.Document));

    /// <returns>False if the file cannot be written.</returns>
    internal bool TryAppend<T>(string file, IReadOnlyList<T> items) => items.Count == 0 || Try(file, () =>
    {
        using var lines = new JsonLineWriter<T>(file, FileMode.Append);
        foreach (var item in items)
            lines.Append(item);
    });

    internal IEnumerable<LockstepMove> ReadMoves() => JsonLines.Read<LockstepMove>(Moves, _ => { });

    internal void WriteMoves(IEnumerable<LockstepMove> moves) =>
        TryWrite(Moves, moves.Select(move => $"{JsonSerializer.Serialize(move, RunJson.Line)}\n"));

    internal void WritePlan(Plan plan) => File.WriteAllText(Plan, PlanYaml.Write(plan));

    private ResultsFile LoadResults(Action<string>? notice)
    {
        if (File.Exists(ResultsFile))
            return ReadDocument<ResultsFile>(ResultsFile);
        notice?.Invoke($"{ResultsFile} is missing: the run ended before it was checked");
        var unfinished = new Verdict(RunEvidence.Unfinished, Validity.Unknown, "the run ended before it was checked");
        return new ResultsFile(unfinished with { Checker = "run", Parts = [unfinished] }, [], []);
    }

    private static T ReadDocument<T>(string file)
    {
        try
        {
            return JsonSerializer.Deserialize<T>(File.ReadAllBytes(file), RunJson.Document) ?? throw new JsonException("a null");
        }
        catch (JsonException damage)
        {
            throw DamagedFile.At(file, (damage.LineNumber ?? 0) + 1, damage);
        }
    }

    private string In(string file) => System.IO.Path.Combine(Path, file);

    private static void Make(string path)
    {
        try
        {
            Directory.CreateDirectory(path);
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            throw new IOException(
                $"the store cannot be written: creating {path} failed ({refused.Message}); choose another with --store", refused);
        }
    }

    /// <summary>Points a link to a run or a campaign, unless something that is not our link has its name.</summary>
    /// <remarks>Symbolic links are optional: on Windows they need a privilege, and a run works without them.</remarks>
    internal static void Link(string link, string target)
    {
        try
        {
            // Jepsen names its directories and links as we do.
            if (new FileInfo(link).LinkTarget is { } old && OwnLinkTarget().IsMatch(old) && !File.Exists($"{link}/jepsen.log"))
                File.Delete(link);
            Directory.CreateSymbolicLink(link, System.IO.Path.GetRelativePath(System.IO.Path.GetDirectoryName(link)!, target));
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            return;
        }
    }

    [GeneratedRegex(@"^([^/\\]+[/\\])?\d{8}T\d{6}\.\d{3}Z(-\d+-of-\d+)?$")]
    private static partial Regex OwnLinkTarget();
}

/// <summary>A line of <c>absent.jsonl</c>.</summary>
/// <param name="Index">The position of a completed read in the history.</param>
/// <param name="Answer">The status and body of its answer.</param>
/// <param name="Line">The line of the target file with the rule that matched.</param>
internal sealed record AbsentAnswer(long Index, string Answer, long Line)
{
    /// <summary>The status alone; null in a line of an earlier version.</summary>
    public int? Status { get; init; }
}

/// <summary>The content of <c>results.json</c>.</summary>
internal sealed record ResultsFile(
    Verdict Verdict,
    ImmutableArray<PhaseStarted> Phases,
    ImmutableArray<KeyValuePair<string, string>> Environment)
{
    public ImmutableArray<SituationCoverage> Coverage { get; init; } = [];

    public ImmutableArray<Incident> Incidents { get; init; } = [];
}
