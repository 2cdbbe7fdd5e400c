using RaftTorture.Linux.Programs;

namespace RaftTorture.Linux.Disks;

/// <summary>Appends a block to a probe file with a synchronous write, and measures the result.</summary>
/// <remarks>
/// A separate program does the write. A process that waits for a hanging disk can be neither interrupted nor killed, and the harness must remain killable.
/// Creating a file would block as well, before the measurement starts. So the first probe must run while the disk still works.
/// </remarks>
/// <param name="Path">Any path on the file system.</param>
/// <param name="PatienceMs">The time after which the disk counts as hung, milliseconds.</param>
internal sealed record ProbeDisk(string Path, int PatienceMs) : KernelRequest<DiskReading>
{
    private const string Copied = "copied, ";

    protected override async Task<DiskReading> PerformAsync(KernelServices services, CancellationToken cancellation)
    {
        var mountedFilesystem = MountedFilesystem.Of(Path);
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        timeout.CancelAfter(PatienceMs);
        try
        {
            DiskProbeFile.Make(mountedFilesystem);
            var end = (ProgramEnd)await Write(DiskProbeFile.On(mountedFilesystem)).DoAsync(services, timeout.Token);
            return Parse(end) with { FreeBytes = mountedFilesystem.FreeBytes };
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return new DiskReading(null, null, mountedFilesystem.FreeBytes);
        }
        catch (IOException refused)
        {
            return new DiskReading(null, refused.Message, 0);
        }
    }

    private static RunProgram Write(string file) => new("env", ["LC_ALL=C", "dd", "if=/dev/zero", $"of={file}", "bs=4096", "count=1", "oflag=append,dsync", "conv=notrunc,nocreat"]);

    /// <summary>
    /// Parses lines like <c>4096 bytes (4.1 kB, 4.0 KiB) copied, 0.00142781 s, 2.9 MB/s</c>, or <c>dd: error writing 'x': No space left on device</c>.
    /// </summary>
    /// <remarks>GNU's dd prints its error before its statistics, and that of uutils after them.</remarks>
    internal static DiskReading Parse(ProgramEnd end)
    {
        if (end.Code != 0)
        {
            var lines = end.Error.Split('\n');
            return new DiskReading(null, lines.FirstOrDefault(line => line.StartsWith("dd:", StringComparison.Ordinal), lines[0]), 0);
        }

        var at = end.Error.LastIndexOf(Copied, StringComparison.Ordinal) + Copied.Length;
        var seconds = double.Parse(end.Error[at..end.Error.IndexOf(" s", at, StringComparison.Ordinal)], CultureInfo.InvariantCulture);
        return new DiskReading(seconds * 1000, null, 0);
    }
}

/// <summary>The result of a synchronous write to a disk.</summary>
/// <param name="LatencyMs">How long the write took, milliseconds; null if it did not complete.</param>
/// <param name="Problem">The error message; null if there was none. If the latency is null too, the write timed out.</param>
/// <param name="FreeBytes">The free space that the file system reports.</param>
internal sealed record DiskReading(double? LatencyMs, string? Problem, long FreeBytes)
{
    public bool IsHung => LatencyMs is null && Problem is null;

    public bool IsFull => Problem?.Contains("No space left", StringComparison.Ordinal) is true;

    public bool IsFailing => Problem?.Contains("Input/output error", StringComparison.Ordinal) is true;
}

/// <summary>The file that disk probes write to.</summary>
internal static class DiskProbeFile
{
    public static string On(MountedFilesystem mountedFilesystem) => Path.Combine(mountedFilesystem.OwnDirectory, "probe");

    /// <summary>Creates the file if it is missing.</summary>
    public static void Make(MountedFilesystem mountedFilesystem)
    {
        if (File.Exists(On(mountedFilesystem)))
            return;
        Directory.CreateDirectory(mountedFilesystem.OwnDirectory);
        File.WriteAllBytes(On(mountedFilesystem), []);
    }
}
