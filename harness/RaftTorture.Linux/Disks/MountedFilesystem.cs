namespace RaftTorture.Linux.Disks;

/// <summary>The file system on which a path lies.</summary>
/// <param name="Root">The topmost directory above the path that is on the same file system.</param>
/// <param name="Device">Its device number as the kernel writes it, such as <c>7:3</c>. Independent of the path.</param>
internal sealed record MountedFilesystem(string Root, string Device)
{
    /// <summary>The name of <see cref="OwnDirectory"/>.</summary>
    public const string OwnName = ".rafttorture";

    private const int LoopMajor = 7;

    /// <summary>The harness's own directory on the file system. Nodes do not use it.</summary>
    public string OwnDirectory => Path.Combine(Root, OwnName);

    /// <summary>Free space for any user.</summary>
    public long FreeBytes => new DriveInfo(Root).AvailableFreeSpace;

    /// <summary>Finds the file system of any path.</summary>
    /// <exception cref="KernelException">The path does not exist.</exception>
    public static MountedFilesystem Of(string path)
    {
        var device = SystemCalls.DeviceOf(path);
        var root = Path.GetFullPath(path);
        while (Path.GetDirectoryName(root) is { } parent && SystemCalls.DeviceOf(parent) == device)
            root = parent;
        return new MountedFilesystem(root, string.Create(CultureInfo.InvariantCulture, $"{device.Major}:{device.Minor}"));
    }

    /// <summary>
    /// Finds the file system of a path for a destructive fault. It must be on a loop device, because any other could hold the user's data.
    /// </summary>
    /// <exception cref="KernelException">The file system is not on a loop device.</exception>
    public static MountedFilesystem ThatMayBeHarmed(string path) =>
        SystemCalls.DeviceOf(path).Major == LoopMajor
            ? Of(path)
            : throw new KernelException($"{path} is not on a loop device: only those may be damaged");
}
