namespace RaftTorture.Running.Files;

/// <summary>Detects that the store's disk is full. Nodes keep their data there too, so they then fail through no fault of theirs.</summary>
public static class FullDisk
{
    /// <summary>With less, a node may run out of space between two looks at the disk.</summary>
    private const long MinFreeBytes = 4 << 20;

    private const int NoSpace = 28;

    /// <summary>Returns a sentence that names the disk if it is full, and null otherwise.</summary>
    /// <param name="folder">It need not exist yet.</param>
    public static string? Find(string folder) => FreeBytes(folder) < MinFreeBytes ? Describe(folder) : null;

    /// <summary>Whether a write has failed because a disk or a quota is used up.</summary>
    public static bool IsCause(Exception? failure)
    {
        const int overQuota = 122, noSpaceOnWindows = unchecked((int)0x80070070);
        return failure is IOException { HResult: NoSpace or overQuota or noSpaceOnWindows }
            || (failure?.InnerException is { } inner && IsCause(inner));
    }

    /// <summary>Creates an exception for which <see cref="IsCause"/> is true.</summary>
    internal static IOException Failure(string problem) => new(problem, NoSpace);

    internal static string Describe(string folder) =>
        $"the disk of {Path.GetFullPath(folder)} is full: free space, or choose another --store";

    /// <returns>Null if the file system does not report its size.</returns>
    internal static long? FreeBytes(string folder)
    {
        var existing = new DirectoryInfo(folder);
        while (existing is { Exists: false, Parent: { } parent })
            existing = parent;
        var disk = new DriveInfo(existing.FullName);
        return disk.TotalSize > 0 ? disk.AvailableFreeSpace : null;
    }
}
