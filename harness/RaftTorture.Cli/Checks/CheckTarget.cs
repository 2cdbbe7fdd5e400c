using System.Text;
using RaftTorture.Checking.Formats;
using RaftTorture.Checking.Histories;

namespace RaftTorture.Cli.Checks;

/// <summary>A history or a run directory to check.</summary>
/// <param name="Name">The name in the table.</param>
/// <param name="Expected">The expected result, if an index has one.</param>
/// <param name="Problem">Why it cannot be checked, worded to follow the path; null if it can.</param>
public sealed record CheckTarget(string Path, string Name, Expectation? Expected, string? Problem = null)
{
    public bool IsRun => File.Exists(System.IO.Path.Combine(Path, "plan.yaml"));
}

/// <summary>A file or folder that is known to hold no history of its own.</summary>
internal sealed record SkippedFile(string File, string Reason);

/// <summary>
/// Finds what to check. In a folder every file counts as a history, unless it is known to be something else. A history with an unexpected
/// name is therefore checked, and a file that cannot be read is an error. In the folder of a Jepsen or Maelstrom run it is the other way
/// round, because a test may store any file there.
/// </summary>
/// <param name="indexFile">The expected results of all files; null to use the <c>index.json</c> of each folder.</param>
/// <exception cref="PlanException">That index cannot be read.</exception>
internal sealed class TargetSearch(string? indexFile)
{
    private const string NoHistory = "it is not a history";

    /// <summary>These files are never read, because they may quote operations.</summary>
    private static readonly string[] PageEndings = [".md", ".html", ".pdf", ".png", ".svg", ".sh", ".py"];
    private static readonly string[] OtherEndings = [".yaml", ".yml"];
    private static readonly string[] OtherStarts = ["README", "LICENSE", ".git", ".DS_Store", "._"];
    private static readonly string[] JepsenCopies = ["history.txt", "jepsen.log"];
    private static readonly string[] JepsenResults = ["results.edn", "test.jepsen", "test.fressian", "history.fressian"];

    private readonly IReadOnlyDictionary<string, Expectation>? _index = indexFile is null ? null : ExpectationIndex.Read(indexFile);
    private readonly List<CheckTarget> _targets = [];
    private readonly List<SkippedFile> _skipped = [];

    /// <summary>The folders of the current argument so far, without links in their paths.</summary>
    private readonly HashSet<string> _visited = [];
    private string _root = "";

    public IReadOnlyList<SkippedFile> Skipped => _skipped;

    /// <returns>The runs and histories in the given paths. In each folder, files come before folders, sorted by name.</returns>
    public IReadOnlyList<CheckTarget> Find(IEnumerable<string> paths)
    {
        var reports = new HashSet<string>();
        foreach (var path in paths)
        {
            // A client's file of an etcd report is not a complete history, so it stands for the report.
            var whole = path == "" ? path : EtcdReport.FolderOr(path);
            if (whole != path && reports.Add(whole))
                _targets.Add(new CheckTarget(whole, whole, null));
            else if (whole == path)
                AddArgument(path);
        }

        return _targets;
    }

    private void AddArgument(string path)
    {
        if (!Directory.Exists(path))
        {
            _targets.Add(Alone(path));
            return;
        }

        var before = _targets.Count;
        _root = path;
        _visited.Clear();
        AddFolder(path, isInJepsenTest: false);
        if (_targets.Count == before)
            _targets.Add(new CheckTarget(path, path, null, "has neither runs nor histories"));
    }

    private CheckTarget Alone(string path)
    {
        try
        {
            var index = _index ?? ExpectationIndex.OfFolder(Path.GetDirectoryName(Path.GetFullPath(path))!);
            return new CheckTarget(path, path, index.GetValueOrDefault(Path.GetFileName(path)));
        }
        catch (PlanException bad)
        {
            return new CheckTarget(path, path, null, $"its index cannot be used: {bad.Message}");
        }
    }

    private void AddFolder(string folder, bool isInJepsenTest)
    {
        try
        {
            if (!_visited.Add(RealPath(folder)))
                return;
            if (Target(folder) is { IsRun: true } run)
            {
                _targets.Add(run);
                return;
            }

            var isEtcdReport = EtcdReport.ClientFiles(folder).Length > 0;
            if (isEtcdReport)
                _targets.Add(Target(folder));
            var names = Directory.GetFileSystemEntries(folder).Select(path => Path.GetFileName(path)).ToHashSet();
            names.RemoveWhere(name => isEtcdReport && EtcdReport.Has(name));
            var hasJepsenHistory = names.Overlaps(["history.edn", "history.edn.gz"]);
            isInJepsenTest |= hasJepsenHistory && names.Overlaps(["jepsen.log", "jepsen.log.gz", .. JepsenResults]);
            var entries = names.Order(StringComparer.Ordinal).Select(name => Path.Combine(folder, name))
                .Where(path => !IsIndex(path) && !IsLinkWithinRoot(path) && !Skip(path, hasJepsenHistory, isInJepsenTest))
                .ToLookup(Directory.Exists);
            AddFiles(folder, entries[false]);
            foreach (var below in entries[true])
                AddFolder(below, isInJepsenTest);
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            _targets.Add(Target(folder) with { Problem = refused.Message });
        }
    }

    private void AddFiles(string folder, IEnumerable<string> files)
    {
        try
        {
            var index = _index ?? ExpectationIndex.OfFolder(folder);

            // The files that a folder's own index names must exist.
            var listed = _index is null ? index.Keys.Select(name => Path.Combine(folder, name)) : [];
            foreach (var path in files.Union(listed).Order(StringComparer.Ordinal))
            {
                var expected = index.GetValueOrDefault(Path.GetFileName(path));

                // A pipe has no length either, and opening it would block.
                var isEmpty = expected is null && new FileInfo(RealPath(path)) is { Exists: true, Length: 0 };
                _targets.Add(Target(path) with { Expected = expected, Problem = isEmpty ? "the file is empty" : null });
            }
        }
        catch (PlanException bad)
        {
            // The index says how to read the files of this folder, so none of them can be checked without it.
            var path = Path.Combine(folder, ExpectationIndex.FileName);
            _targets.Add(Target(path) with { Problem = bad.Message.Replace($"{path}, ", "", StringComparison.Ordinal) });
        }
    }

    /// <summary>Adds an entry to <see cref="Skipped"/> if it holds no history of its own.</summary>
    private bool Skip(string path, bool hasJepsenHistory, bool isInJepsenTest)
    {
        if (WhySkipped(path, hasJepsenHistory, isInJepsenTest) is not { } reason)
            return false;
        _skipped.Add(new SkippedFile(path, reason));
        return true;
    }

    private static string? WhySkipped(string path, bool hasJepsenHistory, bool isInJepsenTest)
    {
        var name = Path.GetFileName(path.EndsWith(".gz", StringComparison.Ordinal) ? path[..^3] : path);
        var isCopy = isInJepsenTest && (name == "independent" || (hasJepsenHistory && JepsenCopies.Contains(name)));
        if (isCopy)
            return "it repeats history.edn";
        if (Directory.Exists(path))
            return name == ".git" ? NoHistory : null;
        if (hasJepsenHistory && JepsenResults.Contains(name))
            return "it belongs to the test whose history is history.edn";
        var ending = Path.GetExtension(name).ToLowerInvariant();
        if (PageEndings.Contains(ending))
            return NoHistory;
        var isArtifact = isInJepsenTest && !name.StartsWith("history.", StringComparison.Ordinal);
        var isOther = OtherEndings.Contains(ending) || OtherStarts.Any(start => name.StartsWith(start, StringComparison.Ordinal));
        return (isArtifact || isOther) && !HoldsHistory(path) ? NoHistory : null;
    }

    /// <summary>
    /// Whether a file is a history in spite of its name, even a damaged one. An empty file is not opened, because it may be a pipe.
    /// </summary>
    private static bool HoldsHistory(string path)
    {
        if (new FileInfo(RealPath(path)) is not { Exists: true, Length: > 0 })
            return false;
        using var bytes = File.OpenRead(path);
        try
        {
            return HistoryFile.Read(bytes).Events.Count > 0;
        }
        catch (HistoryFormatException damage)
        {
            return damage.LineNumber > 1 && BeginsWithOperation(path);
        }
    }

    private static bool BeginsWithOperation(string path)
    {
        using var line = new MemoryStream(Encoding.UTF8.GetBytes(BoundedLineReader.ReadCut(path).FirstOrDefault("")));
        try
        {
            return HistoryFile.Read(line).Events.Count > 0;
        }
        catch (HistoryFormatException)
        {
            return false;
        }
    }

    private bool IsIndex(string path) =>
        Path.GetFileName(path) == ExpectationIndex.FileName || (indexFile is not null && RealPath(indexFile) == RealPath(path));

    /// <summary>Whether it is a link to something that is found under its own name, such as <c>latest</c> in a store.</summary>
    private bool IsLinkWithinRoot(string path) =>
        new FileInfo(path).LinkTarget is not null
        && RealPath(path) is var target
        && Path.Exists(target)
        && target.StartsWith(RealPath(_root) + Path.DirectorySeparatorChar, StringComparison.Ordinal);

    private CheckTarget Target(string path) => new(path, path == _root ? path : Path.GetRelativePath(_root, path), null);

    /// <summary>The full path, with each link in it resolved.</summary>
    /// <exception cref="IOException">Links form a cycle.</exception>
    private static string RealPath(string path)
    {
        var full = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        if (Path.GetDirectoryName(full) is not { } parent)
            return full;
        var entry = new FileInfo(Path.Combine(RealPath(parent), Path.GetFileName(full)));
        return entry.LinkTarget is null ? entry.FullName : RealPath(entry.ResolveLinkTarget(returnFinalTarget: true)!.FullName);
    }
}
