using RaftTorture.Linux.Disks;

namespace RaftTorture.Worlds.Lockstep;

/// <summary>Gives nodes data paths that do not depend on the store, because even a path's length changes a program's run.</summary>
/// <remarks>They are links in a file system that only this process and its children see, mounted on a directory that is empty.</remarks>
internal static class FixedDataPaths
{
    private static readonly string[] MountPoints = ["/var/opt", "/var/local"];
    private static readonly Lazy<string?> Root = new(() => MountPoints.FirstOrDefault(TryMount));

    /// <param name="name">Is unique among the nodes that run at the same time.</param>
    /// <returns>The real path if this machine has no such directory.</returns>
    public static string Link(string name, string data)
    {
        if (Root.Value is not { } root)
            return data;
        var link = Path.Combine(root, name);
        File.Delete(link);
        File.CreateSymbolicLink(link, Path.GetDirectoryName(Path.GetFullPath(data))!);
        return Path.Combine(link, Path.GetFileName(data));
    }

    private static bool TryMount(string directory) =>
        Directory.Exists(directory) && !Directory.EnumerateFileSystemEntries(directory).Any()
        && SystemCalls.MountAt("tmpfs", directory, "tmpfs", "mode=755", 0) == 0;
}
