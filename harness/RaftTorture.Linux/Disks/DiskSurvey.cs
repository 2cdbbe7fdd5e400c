using System.Text;
using System.Text.RegularExpressions;
using RaftTorture.Scenarios.Faults;

namespace RaftTorture.Linux.Disks;

/// <summary>
/// Records the files of a killed node before a power cut, and makes the kernel write back the pages that a torn write keeps.
/// </summary>
/// <param name="Path">The node's data directory.</param>
/// <param name="Spared">The name of a file in it that is evidence for the harness and not the node's data. It is restored after the
/// cut.</param>
internal sealed record SurveyDisk(string Path, PowerTail Tail, string Spared) : KernelCommand
{
    protected override string FileFailure => $"cannot compare the files in {Path}";

    protected override void Perform(KernelServices services)
    {
        var image = services.Get<DiskImages>().Find(Path) ?? throw new KernelException($"{Path} is not on a disk of this run");
        image.BeforePowerCut = new DiskSurvey(Path, image, Tail, Spared);
    }
}

/// <summary>Compares a disk that is mounted again with what <see cref="SurveyDisk"/> recorded.</summary>
internal sealed record FindLosses(string Path) : KernelQuery<DiskLosses>
{
    protected override string FileFailure => $"cannot compare the files in {Path}";

    protected override DiskLosses Answer(KernelServices services)
    {
        if (services.Get<DiskImages>().Find(Path) is not { BeforePowerCut: { } survey } image)
            throw new KernelException($"the files in {Path} were not recorded before the power cut");
        image.BeforePowerCut = null;
        return survey.Finish();
    }
}

/// <summary>What a power cut was seen to do to the files of a node.</summary>
/// <param name="Changes">All changes that were lost.</param>
/// <param name="Clauses">Descriptions of the first few, such as <c>the rename of 'a' to 'b' was not fsynced</c>.</param>
/// <param name="IsTorn">Whether a file has kept some of its unflushed pages, and lost others.</param>
internal sealed record DiskLosses(ImmutableArray<LostChange> Changes, ImmutableArray<string> Clauses, bool IsTorn);

/// <summary>The files of a node before a power cut. Comparing them with the files after the cut shows what was lost.</summary>
internal sealed partial class DiskSurvey
{
    private const int MaxClauses = 5;

    private readonly string _directory, _spared;
    private readonly byte[]? _sparedContent;
    private readonly List<(Entry Entry, List<UnflushedPage> Pages)> _before = [];

    /// <summary>
    /// The node's debug logs. They are never fsynced and lose data like any file, but reporting that would distract from the bug.
    /// </summary>
    private readonly HashSet<string> _debugLogs = [];

    public DiskSurvey(string directory, DiskImage image, PowerTail tail, string spared)
    {
        (_directory, _spared) = (directory, spared);
        foreach (var (entry, file) in OpenEach())
        {
            if (entry.Name == spared)
            {
                RandomAccess.Read(file, _sparedContent = new byte[entry.Bytes], 0);
                continue;
            }

            var pages = entry.Bytes > 0 ? image.FindUnflushed(file) : [];
            _before.Add((entry, pages));
            if (entry.Bytes > 0 && IsDebugLog(file))
                _debugLogs.Add(entry.Name);
            foreach (var kept in KeptRanges(pages, tail).Where(range => range.Count > 0))
                SystemCalls.WriteBack(file, kept[0].Offset, kept[^1].Offset - kept[0].Offset + 1);
        }
    }

    /// <summary>Compares the files as they are now, and puts the spared one back.</summary>
    public DiskLosses Finish()
    {
        var ignored = _before.Select(each => each.Entry).Where(HasOnlyDebugLogs).Select(entry => entry.Id).ToHashSet();
        _before.RemoveAll(each => ignored.Contains(each.Entry.Id));
        var (before, after, writes) = (_before.ToLookup(each => each.Entry.Id), new List<Entry>(), new List<Loss?>());
        var isTorn = false;
        foreach (var (entry, file) in OpenEach().Where(each => each.Entry.Name != _spared && !ignored.Contains(each.Entry.Id)))
        {
            after.Add(entry);
            foreach (var (earlier, pages) in before[entry.Id].Take(1))
            {
                var areKept = pages.ConvertAll(page => HasPage(file, page));
                isTorn |= areKept.Contains(true) && areKept.Contains(false);
                writes.Add(FindLostContent(earlier, entry.Bytes, areKept));
            }
        }

        RestoreSpared();
        List<Loss> all = [.. FindLostNames(_before.ConvertAll(each => each.Entry), after), .. writes.OfType<Loss>()];
        var clauses = all.ConvertAll(loss => loss.Clause);
        if (clauses.Count > MaxClauses)
            clauses = [.. clauses[..(MaxClauses - 1)], $"{clauses.Count - MaxClauses + 1} more changes were not fsynced"];
        return new([.. all.Select(loss => loss.Change)], [.. clauses], isTorn);
    }

    private static List<UnflushedPage>[] KeptRanges(List<UnflushedPage> pages, PowerTail tail) => pages.Count < 2 ? [] : tail switch
    {
        PowerTail.Head => [pages[..(pages.Count / 2)]],
        PowerTail.Rest => [pages[1..]],
        PowerTail.Gap => [pages[..((pages.Count - 1) / 2)], pages[((pages.Count + 1) / 2)..]],
        _ => [],
    };

    /// <summary>Recognizes a debug log by its first line, because a name such as <c>raft.log</c> may also be the Raft log.</summary>
    public static bool IsDebugLog(SafeFileHandle file)
    {
        var start = new byte[256];
        var line = Encoding.Latin1.GetString(start, 0, RandomAccess.Read(file, start, 0)).Split('\n')[0];
        return !line.Contains('\0') && LogLine().IsMatch(line);
    }

    /// <summary>A time of day with a log level, or the first line of a log of glog, LevelDB or RocksDB.</summary>
    [GeneratedRegex(
        @"^(?=.*\d\d:\d\d:\d\d)(.*\b(trace|debug|dbg|info|notice|warn|warning|error)\b|[IWEF]\d{4,8} |Log file created|\d{4}/\d\d/\d\d-)",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex LogLine();

    private static bool HasPage(SafeFileHandle file, UnflushedPage page)
    {
        var now = new byte[page.Cached.Length];
        return RandomAccess.Read(file, now, page.Offset) == now.Length && now.AsSpan().SequenceEqual(page.Cached);
    }

    /// <summary>Finds the lost creations, renames and deletions. A change to a directory stands for everything in it.</summary>
    private static IEnumerable<Loss> FindLostNames(List<Entry> before, List<Entry> after)
    {
        var undone = before.ExceptBy(after.Select(each => (each.Id, each.Name)), each => (each.Id, each.Name)).ToList();
        var back = after.ExceptBy(before.Select(each => (each.Id, each.Name)), each => (each.Id, each.Name)).ToList();
        var (backById, changed) = (back.ToLookup(each => each.Id), undone.Concat(back).Select(each => each.Name).ToHashSet());
        foreach (var entry in undone.Where(IsOutermost))
        {
            yield return backById[entry.Id].FirstOrDefault() is { } old
                ? new(new(FileChange.Rename, old.Name, entry.Name), $"the rename of '{old.Name}' to '{entry.Name}' was not fsynced")
                : new(new(FileChange.Creation, entry.Name), $"the creation of '{entry.Name}' was not fsynced");
        }

        var deleted = back.ExceptBy(undone.Select(each => each.Id), each => each.Id).ExceptBy(undone.Select(e => e.Name), e => e.Name);
        foreach (var entry in deleted.Where(IsOutermost))
            yield return new(new(FileChange.Unlink, entry.Name), $"the unlink of '{entry.Name}' was not fsynced");

        bool IsOutermost(Entry entry) => !changed.Contains(Path.GetDirectoryName(entry.Name)!);
    }

    /// <param name="areKept">For each page that was not flushed, whether the file has it now.</param>
    /// <returns>Null if nothing is lost.</returns>
    private static Loss? FindLostContent(Entry before, long bytes, List<bool> areKept)
    {
        var (name, first, lost) = (before.Name, areKept.IndexOf(false), areKept.Count(isKept => !isKept));
        var rest = bytes == before.Bytes ? "the file keeps its length, with zeros or old bytes there"
            : bytes == 0 ? "the file is empty"
            : $"the file has {bytes:N0} of its {before.Bytes:N0} bytes";
        var pages = lost == 1 ? $"page {first + 1} of {areKept.Count} is lost"
            : $"{lost} of {areKept.Count} pages are lost, starting at page {first + 1}";
        var write = new LostChange(FileChange.Write, name);
        return bytes > before.Bytes ? new(new(FileChange.Truncation, name), $"the truncation of '{name}' was not fsynced")
            : lost > 0 && lost < areKept.Count ? new(write, $"a write to '{name}' is torn: {pages}, and {rest}")
            : lost > 0 || bytes < before.Bytes ? new(write, $"a write to '{name}' was not fsynced, and {rest}")
            : null;
    }

    /// <summary>Whether an entry is a debug log, or a directory that contains nothing else.</summary>
    private bool HasOnlyDebugLogs(Entry entry) => _debugLogs.Contains(entry.Name)
        || (_debugLogs.Any(log => log.StartsWith($"{entry.Name}/", StringComparison.Ordinal))
            && _before.Where(each => Path.GetDirectoryName(each.Entry.Name) == entry.Name).All(each => HasOnlyDebugLogs(each.Entry)));

    private IEnumerable<(Entry Entry, SafeFileHandle File)> OpenEach()
    {
        const uint getGeneration = 0x80087601;
        var all = Directory.Exists(_directory) ? DataFiles.WithLinksBelow(_directory, hasDirectories: true) : [];
        foreach (var path in all.Select(each => each.FullName).Order(StringComparer.Ordinal))
        {
            using var file = SystemCalls.TryOpenData(path);
            var generation = new byte[sizeof(long)];
            if (file is null || SystemCalls.InodeOf(path) is not { } inode || SystemCalls.Control(file, getGeneration, generation) != 0)
                continue;
            var bytes = Directory.Exists(path) ? 0 : RandomAccess.GetLength(file);
            yield return (new(Path.GetRelativePath(_directory, path), (inode, BitConverter.ToInt64(generation)), bytes), file);
        }
    }

    /// <summary>
    /// Restores the spared file. If the file itself was lost, it is created again as world-writable, because the node may run as any user.
    /// </summary>
    private void RestoreSpared()
    {
        const UnixFileMode everybodyMayWrite = (UnixFileMode)0b110_110_110;
        if (_sparedContent is null || !OperatingSystem.IsLinux())
            return;
        var path = Path.Combine(Directory.CreateDirectory(_directory).FullName, _spared);
        if (SystemCalls.InodeOf(path) is null || new FileInfo(path).LinkTarget is not null)
        {
            File.Delete(path);
            File.WriteAllBytes(path, []);
            File.SetUnixFileMode(path, everybodyMayWrite);
        }

        using var file = File.OpenHandle(path, FileMode.Open, FileAccess.Write);
        RandomAccess.Write(file, _sparedContent, 0);
        RandomAccess.SetLength(file, _sparedContent.Length);
    }

    private sealed record Loss(LostChange Change, string Clause);

    /// <param name="Id">Identifies the file across renames. The generation distinguishes a new file from a deleted one whose inode it
    /// reuses.</param>
    /// <param name="Bytes">0 for a directory.</param>
    private sealed record Entry(string Name, (ulong Inode, long Generation) Id, long Bytes);
}
