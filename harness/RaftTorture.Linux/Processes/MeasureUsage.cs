using System.ComponentModel;
using RaftTorture.Scenarios.Nodes;

namespace RaftTorture.Linux.Processes;

/// <summary>Measures the memory, disk, open files and threads of a node.</summary>
/// <remarks>
/// The largest value among the process and its descendants counts. The process itself may be only a script, and a sum would count twice the
/// pages that a forked child shares.
/// </remarks>
internal sealed record MeasureUsage(int Pid, string DataPath) : KernelQuery<Usage>
{
    private static readonly EnumerationOptions AllFiles =
        new() { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };

    /// <summary>
    /// Whether the process is the tracer of lockstep, which keeps files open for each thread and is not part of the node.
    /// </summary>
    public bool IsTracer { get; init; }

    protected override Usage Answer(KernelServices services) => Measure();

    public Usage Measure()
    {
        var processes = ProcessTree.Descendants(Pid).Concat(IsTracer ? [] : [Pid]).ToList();
        return new Usage(
            processes.Max(pid => Try(() => ResidentBytes(pid))),
            Try(() => new DirectoryInfo(DataPath).EnumerateFiles("*", AllFiles).Sum(file => Try(() => file.Length) ?? 0)),
            (int?)processes.Max(pid => Try(() => Directory.EnumerateFileSystemEntries($"/proc/{pid}/fd").Count())),
            (int?)processes.Max(pid => Try(() => Directory.EnumerateFileSystemEntries($"/proc/{pid}/task").Count())));
    }

    /// <summary>The resident memory of a process; null if it has exited.</summary>
    private static long? ResidentBytes(int pid)
    {
        if (OperatingSystem.IsLinux())
        {
            var pages = long.Parse(File.ReadAllText($"/proc/{pid}/statm").Split(' ')[1]);
            return pages > 0 ? pages * Environment.SystemPageSize : null;
        }

        using var process = Process.GetProcessById(pid);
        return process.WorkingSet64;
    }

    /// <summary>
    /// Takes a measurement, and returns null if it fails. Processes exit and files are deleted at any moment, a broken disk cannot be read,
    /// and only Linux has <c>/proc</c>.
    /// </summary>
    private static long? Try(Func<long?> measure)
    {
        try
        {
            return measure();
        }
        catch (Exception gone) when (
            gone is IOException or UnauthorizedAccessException or ArgumentException or InvalidOperationException or Win32Exception)
        {
            return null;
        }
    }
}

/// <summary>What a node uses. A value is null if it could not be measured.</summary>
internal sealed record Usage(long? MemoryBytes, long? DiskBytes, int? OpenFiles, int? Threads)
{
    public ResourceSample ToSample(long timeNs, string node) => new(timeNs, node, MemoryBytes, DiskBytes, OpenFiles) { Threads = Threads };
}
