using System.Diagnostics;
using RaftTorture.Linux.Cleanup;
using RaftTorture.Linux.Disks;
using RaftTorture.Systems.Reference;

namespace RaftTorture.WorldKit;

/// <summary>A harness process with a disk, for a test to kill. It runs in its own namespaces, as in the netns world.</summary>
internal static class DoomedDisk
{
    public const string Command = "--doomed-disk";

    /// <summary>The flag that makes it freeze the file system before it waits.</summary>
    public const string Frozen = "--frozen";

    /// <summary>The flag that gives it its own <c>/dev</c>, as a container has.</summary>
    public const string OwnDevices = "--own-devices";

    /// <summary>The main function of the child process: creates a disk, prints its device, and waits to be killed.</summary>
    public static async Task<int> RunAsync(string directory, string[] wishes)
    {
        await using var kernel = new OwnKernel();
        var mount = Path.Combine(directory, "disk");
        var disk = await kernel.AskAsync(new MakeLoopDisk(Path.Combine(directory, $"{Path.GetFileName(directory)}.img"), 32L << 20), default);
        await kernel.AskAsync(new MountDisk(disk, mount), default);
        if (wishes.Contains(Frozen))
            await kernel.AskAsync(new FreezeFilesystem(mount), default);
        Console.WriteLine(disk);
        Console.In.ReadToEnd();
        return 0;
    }

    /// <summary>
    /// A command prefix that mounts a new <c>/dev</c> with the devices that a disk needs, and then execs the rest of the command.
    /// </summary>
    private static string[] WithOwnDevices =>
    [
        "sh", "-ec", "mount -t tmpfs none /dev; mknod /dev/loop-control c 10 237; mknod /dev/null c 1 3; mknod /dev/urandom c 1 9; mknod /dev/zero c 1 5; exec \"$@\"", "sh",
    ];

    /// <summary>Starts the process and returns when it has its disk.</summary>
    public static async Task<(Process Harness, string Device)> StartAsync(string directory, params string[] wishes)
    {
        var command = NodeBinary.ToStart(typeof(DoomedDisk).Assembly.Location, [Command, directory, .. wishes]);
        string[] unshare =
        [
            "-nmpf", "--kill-child", "--mount-proc", "--propagation", "slave",
            .. wishes.Contains(OwnDevices) ? WithOwnDevices : [], command.FileName, .. command.ArgumentList,
        ];
        var start = new ProcessStartInfo("unshare", unshare)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        var harness = Process.Start(start)!;
        var said = await harness.StandardOutput.ReadLineAsync();
        if (said?.StartsWith("/dev/loop", StringComparison.Ordinal) is not true)
            Assert.Fail($"the harness said '{said}' and {await harness.StandardError.ReadToEndAsync()}");
        return (harness, said!);
    }
}
