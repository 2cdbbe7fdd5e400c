namespace RaftTorture.Linux.Disks;

/// <summary>Takes all free blocks of the file system on which a path lies.</summary>
/// <param name="Path">Any path on the file system.</param>
internal sealed record FillDisk(string Path) : KernelCommand
{
    private const long BlockBytes = 4096;

    protected override string FileFailure => $"cannot fill the disk of {Path}";

    protected override void Perform(KernelServices services)
    {
        var mountedFilesystem = MountedFilesystem.ThatMayBeHarmed(Path);
        var filling = System.IO.Path.Combine(mountedFilesystem.OwnDirectory, "filling");
        DiskProbeFile.Make(mountedFilesystem); // It could not be created on a full disk.
        using var file = File.OpenHandle(filling, FileMode.OpenOrCreate, FileAccess.Write);
        var (cleanup, change) = (services.Get<DiskCleanup>(), (DiskCleanupKind.Filling, mountedFilesystem.Device));
        if (!cleanup.Contains(change))
            cleanup.Add(change, Free);
        Take(file, mountedFilesystem);

        void Free()
        {
            // After an unmount there is nothing to free, and a released disk is gone.
            if (Directory.Exists(mountedFilesystem.OwnDirectory))
                File.Delete(filling);
        }
    }

    /// <summary>Allocates all free space at once, then ever smaller pieces, because the allocation map takes blocks too.</summary>
    private static void Take(SafeFileHandle file, MountedFilesystem mountedFilesystem)
    {
        for (var piece = Math.Max(BlockBytes, mountedFilesystem.FreeBytes); piece >= BlockBytes; piece /= 2)
        {
            while (SystemCalls.Allocate(file, RandomAccess.GetLength(file), piece) is var error)
            {
                if (error == SystemCalls.NoSpace)
                    break;
                if (error != 0)
                    throw SystemCalls.Failure($"take the free blocks of {mountedFilesystem.Root}", error);
            }
        }
    }
}

/// <summary>Frees what <see cref="FillDisk"/> took.</summary>
internal sealed record RestoreFreeSpace(string Path) : EndDiskFault(Path, DiskCleanupKind.Filling);
