namespace RaftTorture.Linux.Disks;

/// <summary>Blocks all writers of a file system. A blocked process cannot be killed.</summary>
/// <remarks>The kernel flushes the file system first (FIFREEZE), so nothing is lost.</remarks>
/// <param name="Path">Any path on the file system.</param>
internal sealed record FreezeFilesystem(string Path) : KernelCommand
{
    protected override void Perform(KernelServices services)
    {
        var mountedFilesystem = MountedFilesystem.ThatMayBeHarmed(Path);
        var cleanup = services.Get<DiskCleanup>();
        if (cleanup.Contains((DiskCleanupKind.Freeze, mountedFilesystem.Device)))
            return;
        var freeze = new FilesystemFreeze(mountedFilesystem);
        freeze.Freeze();
        cleanup.Add((DiskCleanupKind.Freeze, mountedFilesystem.Device), freeze.Dispose);
    }
}

/// <summary>Unblocks the writers of a frozen file system.</summary>
internal sealed record ThawFilesystem(string Path) : EndDiskFault(Path, DiskCleanupKind.Freeze);

/// <summary>An open handle for freezing and thawing a file system. It stays valid when the path disappears. Disposal thaws.</summary>
internal sealed class FilesystemFreeze(MountedFilesystem mountedFilesystem) : IDisposable
{
    private const uint FreezeRequest = 0xC0045877;
    private const uint ThawRequest = 0xC0045878;

    private readonly SafeFileHandle _root = SystemCalls.OpenForReading(mountedFilesystem.Root);

    /// <exception cref="KernelException">The file system cannot be frozen, or is frozen already.</exception>
    public void Freeze()
    {
        if (SystemCalls.Control(_root, FreezeRequest) != 0)
            throw SystemCalls.Failure($"freeze {mountedFilesystem.Root}");
    }

    /// <returns>False if the file system was not frozen.</returns>
    /// <exception cref="KernelException">The file system cannot be thawed.</exception>
    public bool Thaw()
    {
        if (SystemCalls.Control(_root, ThawRequest) == 0)
            return true;
        return Marshal.GetLastPInvokeError() == SystemCalls.Invalid ? false : throw SystemCalls.Failure($"thaw {mountedFilesystem.Root}");
    }

    public void Dispose()
    {
        if (_root.IsClosed)
            return;
        Thaw();
        _root.Dispose();
    }
}
