using RaftTorture.Running;

namespace RaftTorture.Linux.Disks;

/// <summary>Mounts a disk, unless it is mounted there already. Replays the journal if necessary.</summary>
/// <param name="Target">The mount point. Created if missing.</param>
internal sealed record MountDisk(string Device, string Target) : KernelCommand
{
    /// <summary>Whether the disk is mounted with the defaults of its file system, instead of <see cref="Options"/>.</summary>
    public bool HasDefaultOptions { get; init; }

    protected override void Perform(KernelServices services)
    {
        var cleanup = services.Get<DiskCleanup>();
        if (cleanup.Contains((DiskCleanupKind.Mount, Target)))
            return;
        Directory.CreateDirectory(Target);
        var error = SystemCalls.MountAt(Device, Target, "ext4", HasDefaultOptions ? "" : Options);
        if (error != 0)
            throw SystemCalls.Failure($"mount {Device} at {Target}", error);
        cleanup.Add((DiskCleanupKind.Mount, Target), () => UnmountDisk.UnmountAsync(Target, CancellationToken.None));
    }

    /// <summary>
    /// The mount options that prevent writes which the node did not request: by default ext4 commits its journal every 5 s and flushes
    /// renamed files at once.
    /// </summary>
    public const string Options = "commit=300,noauto_da_alloc";
}

/// <summary>Unmounts what <see cref="MountDisk"/> mounted. Waits a few seconds for processes that still use it.</summary>
internal sealed record UnmountDisk(string Target) : KernelRequest<EmptyReply>
{
    private static readonly TimeSpan UnmountTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(5);

    /// <summary>
    /// Whether the empty mount point is removed too. That also removes the copies of the mount in mount namespaces that were created
    /// meanwhile. They would keep a shut-down file system alive, and the next mount would get that unreadable file system again.
    /// </summary>
    public bool RemovesTarget { get; init; }

    protected override string FileFailure => $"cannot remove {Target}";

    protected override async Task<EmptyReply> PerformAsync(KernelServices services, CancellationToken cancellation)
    {
        var wasMounted = await services.Get<DiskCleanup>().UndoAsync((DiskCleanupKind.Mount, Target));
        if (RemovesTarget && wasMounted && !Directory.EnumerateFileSystemEntries(Target).Any())
            Directory.Delete(Target);
        return EmptyReply.It;
    }

    /// <exception cref="KernelException">Nothing is mounted there, or it is still in use.</exception>
    internal static async Task UnmountAsync(string target, CancellationToken cancellation)
    {
        var start = Stopwatch.GetTimestamp();
        while (SystemCalls.UnmountFrom(target) is var error and not 0)
        {
            if (error != SystemCalls.Busy || Stopwatch.GetElapsedTime(start) > UnmountTimeout)
                throw SystemCalls.Failure($"unmount {target}", error);
            await Task.Delay(PollInterval, cancellation);
        }
    }
}

/// <summary>
/// Waits until a disk is mounted in no mount namespace of the machine. Only the first mount after that replays the journal. The kernel lists a mounted file
/// system in <c>/sys/fs</c>.
/// </summary>
/// <param name="Device">Such as <c>/dev/loop3</c>.</param>
internal sealed record AwaitUnmounted(string Device) : KernelRequest<EmptyReply>
{
    private const string Mounted = "/sys/fs/ext4";
    private static readonly TimeSpan UnmountTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(2);

    public static bool IsMounted(string device) => Directory.Exists($"{Mounted}/{Path.GetFileName(device)}");

    protected override async Task<EmptyReply> PerformAsync(KernelServices services, CancellationToken cancellation)
    {
        if (!Directory.Exists(Mounted))
            throw new KernelException($"the kernel does not show which file systems are mounted: {Mounted} is missing");
        return await Waits.UntilAsync(() => !IsMounted(Device), UnmountTimeout, PollInterval, cancellation)
            ? EmptyReply.It
            : throw new KernelException($"{Device} is still mounted after {UnmountTimeout.TotalSeconds} s");
    }
}
