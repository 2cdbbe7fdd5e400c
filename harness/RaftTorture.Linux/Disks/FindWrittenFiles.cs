using RaftTorture.Linux.Clocks;
using RaftTorture.Linux.Processes;
using RaftTorture.Scenarios.Faults;

namespace RaftTorture.Linux.Disks;

/// <summary>Finds the files that a running node has written lately, apart from its debug logs.</summary>
/// <remarks>Outside its data directory, only its open and mapped files are seen, and those that its tracer has found.</remarks>
/// <param name="Ignored">The name of a file in the data directory that is evidence for the harness, and not the node's data.</param>
/// <param name="Within">How long ago the write may have been. It is no time of day, because the machine may have another clock.</param>
internal sealed record FindWrittenFiles(int Pid, string DataPath, string Ignored, TimeSpan Within) : KernelQuery<WrittenFiles>
{
    /// <summary>The call log, if the process is the tracer of lockstep; otherwise null.</summary>
    public string? CallLog { get; init; }

    protected override string FileFailure => $"cannot compare the files in {DataPath}";

    protected override WrittenFiles Answer(KernelServices services)
    {
        var since = DateTime.UtcNow - Within;
        var own = DataFiles.Below(DataPath).Select(file => Path.GetRelativePath(DataPath, file.FullName)).ToList();
        var hasData = own.Exists(name => name != Ignored && IsWritten($"{DataPath}/{name}", since));

        int[] pids = [.. ProcessTree.Descendants(Pid).Concat(CallLog is null ? [Pid] : [])];
        var open = pids.SelectMany(ProcessTree.OpenPathsOf, (pid, path) => (Pid: pid, Path: path)).ToList();

        // A write to a page that is dirty already leaves the file's time as it is, so a mapped file counts whatever its age.
        var mapped = pids.SelectMany(ProcessTree.MappedPathsOf, (pid, path) => (Pid: pid, Path: path, Since: DateTime.MinValue))
            .Where(file => !IsSharedMemory(file.Path));

        // A node in a container sees its data directory at another path, so only the ends of the paths can be compared.
        var elsewhere =
            from file in open.Select(file => (file.Pid, file.Path, Since: since)).Concat(mapped)
            where !own.Exists(name => file.Path.EndsWith($"/{name}", StringComparison.Ordinal))
            where IsWritten($"/proc/{file.Pid}/root{file.Path}", file.Since)
            select file.Path;

        // A debug log may be open for reading too, so an open file counts only by the rules above.
        var reread =
            from path in CallLog is null ? [] : Timekeeper.FindRereadFiles(CallLog).Except(open.Select(file => file.Path))
            where pids.Any(pid => IsWritten($"/proc/{pid}/root{path}", DateTime.MinValue))
            select path;
        return new WrittenFiles(hasData, [.. elsewhere.Distinct()]) { Reread = [.. reread] };
    }

    /// <summary>Whether a mapping serves only other processes, as the counters of a JVM do.</summary>
    private static bool IsSharedMemory(string path) =>
        path.StartsWith("/dev/", StringComparison.Ordinal) || path.Contains("/hsperfdata_", StringComparison.Ordinal);

    private static bool IsWritten(string path, DateTime since)
    {
        using var file = File.Exists(path) ? SystemCalls.TryOpenData(path) : null;
        return file is not null && File.GetLastWriteTimeUtc(file) >= since && RandomAccess.GetLength(file) > 0
            && !DiskSurvey.IsDebugLog(file);
    }
}
