using System.ComponentModel;
using System.Diagnostics;
using RaftTorture.TestKit;

namespace RaftTorture.EndToEnd.Tests;

/// <summary>The prerequisites of tests on the machine.</summary>
internal static class Need
{
    /// <summary>Network namespaces, as root or in a user namespace, and nftables.</summary>
    public static void Namespaces() => BeyondSdk.Need(
        () => (Runs("unshare", "-nm", "true") || Runs("unshare", "-Urnm", "true")) && Runs("nft", "--version") && Runs("ip", "-V"),
        "network namespaces", "apt-get install util-linux iproute2 nftables");

    /// <summary>Network namespaces and loop devices, which only root may mount.</summary>
    public static void LoopDisks()
    {
        Namespaces();
        BeyondSdk.Need(() => Environment.IsPrivilegedProcess && System.IO.File.Exists("/dev/loop-control") && Runs("mkfs.ext4", "-V"), "loop disks", "root, and apt-get install e2fsprogs");
    }

    public static void Engine() => BeyondSdk.Need(() => Runs("docker", "version"), "a container engine that answers", "apt-get install docker.io, and start dockerd");

    public static void Compose() => BeyondSdk.Need(
        () => Runs("docker", "compose", "version") || Runs("docker-compose", "version"), "Compose", "apt-get install docker-compose");

    /// <summary>The library that changes clocks where the vDSO cannot be patched.</summary>
    public static void Faketime() => BeyondSdk.Need(() => Runs("sh", "-c", "ls /usr/lib*/*/faketime/libfaketimeMT.so.1 /usr/lib*/faketime/libfaketimeMT.so.1 2> /dev/null | grep -q ."), "libfaketime", "apt-get install libfaketime");

    /// <summary>A program, such as a third-party system or its runtime.</summary>
    public static void Program(string name) => BeyondSdk.Need(() => Runs("sh", "-c", $"command -v {name}"), name, "`.ci/run` names its package");

    /// <summary>A file of a third-party system that is not a command.</summary>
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
