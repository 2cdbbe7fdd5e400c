using System.ComponentModel;
using System.Net;
using System.Runtime.InteropServices;
using System.Text;

namespace RaftTorture.Linux.Namespaces;

/// <summary>Gives the processes that one thread starts an <c>/etc/hosts</c> of their own.</summary>
/// <remarks>Clusters that run side by side in one process have the same names for other addresses, so they cannot share the file.</remarks>
internal static class HostNames
{
    private const string HostsFile = "/etc/hosts";
    private const int NewMounts = 0x20000;
    private const nuint Bind = 0x1000, Recursive = 0x4000, Slave = 0x80000, Shared = 0x100000;

    /// <summary>
    /// Moves the calling thread into a new mount namespace in which these names resolve. Later mounts and unmounts of the process reach
    /// it, so that a disk can still be taken away. The process must have a mount namespace of its own already.
    /// </summary>
    /// <exception cref="KernelException">The namespace cannot be created, or the machine has no such file.</exception>
    public static void SetForThisThread(IReadOnlyDictionary<string, IPAddress> addresses)
    {
        var file = Path.Combine(Path.GetTempPath(), $"raft-torture-hosts-{Guid.NewGuid():n}");
        try
        {
            var others = File.ReadLines(HostsFile).Where(line => !line.Split(' ', '\t').Any(addresses.ContainsKey));
            File.WriteAllLines(file, [.. addresses.Select(host => $"{host.Value} {host.Key}"), .. others]);
            Check(Mount(null, Text("/"), null, Recursive | Shared, 0));
            Check(Unshare(NewMounts));
            Check(Mount(null, Text("/"), null, Recursive | Slave, 0));
            Check(Mount(Text(file), Text(HostsFile), null, Bind, 0));
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException or Win32Exception)
        {
            throw new KernelException($"{HostsFile} cannot be replaced: {refused.Message}", refused);
        }
        finally
        {
            if (File.Exists(file))
                File.Delete(file);
        }
    }

    private static byte[] Text(string text) => Encoding.UTF8.GetBytes($"{text}\0");

    private static void Check(int result)
    {
        if (result != 0)
            throw new Win32Exception(Marshal.GetLastPInvokeError());
    }

    [DllImport("libc", EntryPoint = "unshare", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Unshare(int kinds);

    [DllImport("libc", EntryPoint = "mount", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Mount(byte[]? source, byte[] target, byte[]? filesystem, nuint flags, nint options);
}
