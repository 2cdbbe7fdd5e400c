using System.ComponentModel;
using System.Diagnostics;
using RaftTorture.TestKit;

namespace RaftTorture.EndToEnd.Tests;

/// <summary>What a test needs of the machine.</summary>
internal static class Need
{
    /// <summary>Network namespaces, as root or in a user namespace, and nftables.</summary>
    public static void Namespaces() => BeyondSdk.Need(
        () => (Runs("unshare", "-nm", "true") || Runs("unshare", "-Urnm", "true")) && Runs("nft", "--version") && Runs("ip", "-V"),
        "network namespaces", "apt-get install util-linux iproute2 nftables");

    /// <summary>The same, and filesystems in files, which only root may mount.</summary>
    public static void LoopDisks()
    {
        Namespaces();
        BeyondSdk.Need(() => Environment.IsPrivilegedProcess && System.IO.File.Exists("/dev/loop-control") && Runs("mkfs.ext4", "-V"), "loop disks", "root, and apt-get install e2fsprogs");
    }

    public static void Engine() => BeyondSdk.Need(() => Runs("docker", "version"), "a container engine that answers", "apt-get install docker.io, and start dockerd");

    /// <summary>The library by which clocks are made wrong where no vDSO can be patched.</summary>
    public static void Faketime() => BeyondSdk.Need(() => Runs("sh", "-c", "ls /usr/lib*/*/faketime/libfaketimeMT.so.1 /usr/lib*/faketime/libfaketimeMT.so.1 2> /dev/null | grep -q ."), "libfaketime", "apt-get install libfaketime");

    /// <summary>A system that others have written, or what it runs on.</summary>
    public static void Program(string name) => BeyondSdk.Need(() => Runs("sh", "-c", $"command -v {name}"), name, "`.ci/run` names its package");

    /// <summary>The same of one that is no command.</summary>
    public static void File(string path) => BeyondSdk.Need(() => System.IO.File.Exists(path), path, "`.ci/run` names its package");

    private static bool Runs(string program, params string[] arguments)
    {
        try
        {
            using var process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true })!;
            process.WaitForExit();
            return process.ExitCode == 0;
        }
        catch (Win32Exception)
        {
            return false;
        }
    }
}
