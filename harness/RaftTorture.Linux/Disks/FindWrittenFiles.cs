using RaftTorture.Linux.Cleanup;
using RaftTorture.Linux.Processes;
using RaftTorture.Scenarios.Faults;

namespace RaftTorture.Linux.Disks;

/// <summary>Finds the files that a running node has written lately, apart from its debug logs.</summary>
/// <remarks>Outside its data directory, only the files that it keeps open are seen.</remarks>
/// <param name="Ignored">The name of a file in the data directory that is evidence for the harness, and not the node's data.</param>
/// <param name="Within">How long ago the write may have been. It is no time of day, because the machine may have another clock.</param>
internal sealed record FindWrittenFiles(int Pid, string DataPath, string Ignored, TimeSpan Within) : KernelQuery<WrittenFiles>
{
    /// <inheritdoc cref="MeasureUsage.IsTracer"/>
    public bool IsTracer { get; init; }

    protected override string FileFailure => $"cannot compare the files in {DataPath}";

    protected override WrittenFiles Answer(KernelServices services)
    {
        var since = DateTime.UtcNow - Within;
        var own = DataFiles.Below(DataPath).Select(file => Path.GetRelativePath(DataPath, file.FullName)).ToList();
        var hasData = own.Exists(name => name != Ignored && IsWritten($"{DataPath}/{name}", since));

        // A node in a container sees its data directory at another path, so only the ends of the paths can be compared.
        var elsewhere =
            from pid in ProcessTree.Descendants(Pid).Concat(IsTracer ? [] : [Pid])
            from path in ProcessTree.OpenPathsOf(pid)
            where !own.Exists(name => path.EndsWith($"/{name}", StringComparison.Ordinal))
            where IsWritten($"/proc/{pid}/root{path}", since)
            select path;
        return new WrittenFiles(hasData, [.. elsewhere.Distinct()]);
    }

    private static bool IsWritten(string path, DateTime since)
    {
        using var file = File.Exists(path) ? SystemCalls.TryOpenData(path) : null;
        return file is not null && File.GetLastWriteTimeUtc(file) >= since && RandomAccess.GetLength(file) > 0
            && !DiskSurvey.IsDebugLog(file);
    }
}
