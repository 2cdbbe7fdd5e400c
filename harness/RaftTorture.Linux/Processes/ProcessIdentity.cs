using System.ComponentModel;
using RaftTorture.Running;

namespace RaftTorture.Linux.Processes;

/// <summary>A process, distinguished from later ones that reuse its id.</summary>
/// <param name="Started">Its start time in a platform-specific format, only for comparison.</param>
internal sealed record ProcessIdentity(int Pid, string Started)
{
    public static ProcessIdentity Own => Of(Environment.ProcessId) ?? throw new UnreachableException();

    /// <summary>Whether this very process is still running.</summary>
    public bool IsAlive => Of(Pid) == this;

    /// <summary>
    /// Whether the process dies within a second. If so, a failure to access it is not an error: a dying process loses its memory and its
    /// root directory before it counts as dead.
    /// </summary>
    public Task<bool> DiesSoonAsync() =>
        Waits.UntilAsync(() => !IsAlive, TimeSpan.FromSeconds(1), TimeSpan.FromMilliseconds(1), CancellationToken.None);

    /// <summary>
    /// Removes the diagnostic sockets and pipes that a killed .NET program leaves in the temporary directory. Their names contain the id
    /// and the start time of the process, so those of other processes are not touched.
    /// </summary>
    public void RemoveDiagnosticFiles()
    {
        foreach (var name in new[] { $"clr-debug-pipe-{Pid}-{Started}-in", $"clr-debug-pipe-{Pid}-{Started}-out", $"dotnet-diagnostic-{Pid}-{Started}-socket" })
        {
            if (OperatingSystem.IsLinux())
                File.Delete(Path.Combine(Path.GetTempPath(), name));
        }
    }

    /// <summary>The process that has an id now, or null. A zombie counts as none.</summary>
    public static ProcessIdentity? Of(int pid) =>
        OperatingSystem.IsLinux() ? OnLinux(pid) : Elsewhere(pid);

    /// <summary>
    /// Reads the identity from /proc, because <see cref="Process.StartTime"/> is an estimate on Linux and differs between observers.
    /// </summary>
    private static ProcessIdentity? OnLinux(int pid) =>
        ProcStat.Read(pid) is { IsDead: false } stat ? new ProcessIdentity(pid, stat.StartTicks) : null;

    private static ProcessIdentity? Elsewhere(int pid)
    {
        try
        {
            using var process = Process.GetProcessById(pid);
            return process.HasExited ? null : new ProcessIdentity(pid, process.StartTime.ToUniversalTime().ToString("O"));
        }
        catch (Exception gone) when (gone is ArgumentException or InvalidOperationException or Win32Exception)
        {
            return null;
        }
    }
}
