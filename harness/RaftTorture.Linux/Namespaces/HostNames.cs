using System.ComponentModel;
using System.Net;
using System.Text;
using RaftTorture.Linux.Disks;

namespace RaftTorture.Linux.Namespaces;

/// <summary>Gives the processes that one thread starts an <c>/etc/hosts</c> that is separate from the machine's.</summary>
/// <remarks>
/// Clusters that run side by side in one process use the same names for different addresses, so they cannot share the file.
/// </remarks>
internal sealed class HostNames : IDisposable
{
    private const string HostsFile = "/etc/hosts", SwitchFile = "/etc/nsswitch.conf", CacheDaemon = "/var/run/nscd";
    private const int NewMounts = 0x20000;
    private const nuint Bind = 0x1000, Recursive = 0x4000, Slave = 0x80000, Shared = 0x100000;

    private readonly SafeFileHandle _file;
    private readonly string[] _names;

    private HostNames(SafeFileHandle file, string[] names) => (_file, _names) = (file, names);

    /// <summary>
    /// Moves the calling thread into a new mount namespace in which these names resolve. The process's later mounts and unmounts propagate
    /// into it, so that a disk can still be unmounted. The process must already have its own mount namespace.
    /// </summary>
    /// <exception cref="KernelException">The namespace cannot be created, or the machine has no such file.</exception>
    public static HostNames SetForThisThread(IReadOnlyDictionary<string, IPAddress> addresses)
    {
        try
        {
            var others = File.ReadLines(HostsFile).Where(line => !line.Split(' ', '\t').Any(addresses.ContainsKey));
            Mount("", "/", Recursive | Shared);
            if (SystemCalls.Unshare(NewMounts) != 0)
                throw SystemCalls.Failure("create a mount namespace");
            Mount("", "/", Recursive | Slave);
            KeepLookupsLocal();
            return new(Cover(HostsFile, [.. addresses.Select(host => LineOf(host.Key, host.Value)), .. others]), [.. addresses.Keys]);
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException or Win32Exception)
        {
            throw new KernelException($"{HostsFile} cannot be replaced: {refused.Message}", refused);
        }
    }

    /// <summary>Whether the hosts file that a running process sees has a name.</summary>
    public static bool Resolves(int pid, string name) =>
        File.ReadLines($"/proc/{pid}/root{HostsFile}").Any(line => line.Split(' ', '\t').Contains(name));

    /// <summary>Gives one of the names another address, or none. Only its line is overwritten, so the others always resolve.</summary>
    public void Update(string name, IPAddress? address)
    {
        var offset = _names.TakeWhile(other => other != name).Sum(other => LineOf(other, null).Length + 1);
        RandomAccess.Write(_file, Encoding.UTF8.GetBytes(LineOf(name, address)), offset);
    }

    public void Dispose() => _file.Dispose();

    /// <summary>Returns a line whose length in bytes depends only on the name.</summary>
    private static string LineOf(string name, IPAddress? address) =>
        address is null ? new(' ', 16 + Encoding.UTF8.GetByteCount(name)) : $"{address,-16}{name}";

    /// <summary>Hides systemd-resolved and nscd. Nodes have no route to a DNS server, but these daemons would ask one for them.</summary>
    private static void KeepLookupsLocal()
    {
        if (File.Exists(SwitchFile))
            Cover(SwitchFile, [.. File.ReadLines(SwitchFile).Select(WithLocalSources)]).Dispose();
        if (Directory.Exists(CacheDaemon))
            Mount("tmpfs", CacheDaemon, flags: 0, "tmpfs");

        // The C library skips myhostname if it is not installed.
        static string WithLocalSources(string line) => line.Split(':')[0].Trim() != "hosts" ? line
            : line.Contains("myhostname") || line.Contains("resolve") ? "hosts: files myhostname"
            : "hosts: files";
    }

    /// <summary>Mounts a new file over a path. The file is deleted at once, so that nothing remains when the namespace ends.</summary>
    private static SafeFileHandle Cover(string path, string[] lines)
    {
        var file = Path.Combine(Path.GetTempPath(), $"raft-torture-hosts-{Guid.NewGuid():n}");
        try
        {
            File.WriteAllLines(file, lines);
            if (OperatingSystem.IsLinux())
                File.SetUnixFileMode(file, File.GetUnixFileMode(path) | UnixFileMode.UserWrite);
            Mount(file, path, Bind);
            return File.OpenHandle(file, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
        }
        finally
        {
            if (File.Exists(file))
                File.Delete(file);
        }
    }

    private static void Mount(string source, string target, nuint flags, string filesystem = "")
    {
        if (SystemCalls.MountAt(source, target, filesystem, "", flags) is var error and not 0)
            throw new Win32Exception(error);
    }
}
