namespace RaftTorture.Linux.Disks;

/// <summary>Shuts a file system down as a power cut does: what was not fsynced is lost.</summary>
/// <remarks>
/// Kill its writers first. An fsync that is in progress may return 0 although its data is lost, and a writer would acknowledge that data.
/// </remarks>
/// <param name="Path">Any path on the file system.</param>
/// <param name="KeepsJournal">Whether the journal is flushed first, without the data that it refers to. Otherwise nothing is flushed.</param>
internal sealed record ShutDownFilesystem(string Path, bool KeepsJournal = false) : KernelCommand
{
    protected override void Perform(KernelServices services) =>
        FilesystemShutdown.Run(Path, KeepsJournal ? FilesystemShutdown.FlushJournal : FilesystemShutdown.FlushNothing);
}

/// <summary>Shuts a file system down under running writers, and loses nothing that they have written.</summary>
/// <remarks>The kernel blocks the writers and flushes everything first, so an fsync that is in progress cannot succeed falsely.</remarks>
/// <param name="Path">Any path on the file system.</param>
internal sealed record FailFilesystem(string Path) : KernelRequest<EmptyReply>
{
    protected override async Task<EmptyReply> PerformAsync(KernelServices services, CancellationToken cancellation)
    {
        // End a slow-disk fault first. The kernel blocks the writers with a freeze, and older kernels cannot freeze a file system twice.
        await new RestoreDiskSpeed(Path).DoAsync(services, cancellation);
        FilesystemShutdown.Run(Path, FilesystemShutdown.FlushAll);
        return EmptyReply.It;
    }
}

/// <summary>The shutdown ioctl of ext4. All operations then fail with EIO until the file system is mounted again.</summary>
internal static class FilesystemShutdown
{
    public const byte FlushAll = 0, FlushJournal = 1, FlushNothing = 2;

    private const uint GoingDown = 0x8004587d;

    /// <exception cref="KernelException">The file system is not on a loop device, or the kernel refuses.</exception>
    public static void Run(string path, byte flush)
    {
        using var root = SystemCalls.OpenForReading(MountedFilesystem.ThatMayBeHarmed(path).Root);
        if (SystemCalls.Control(root, GoingDown, [flush, 0, 0, 0]) != 0)
            throw SystemCalls.Failure($"shut down the filesystem of {path}");
    }
}
