using RaftTorture.Linux.Disks;

namespace RaftTorture.Engine.Artifacts;

/// <summary>The data directories that the nodes of a run have left.</summary>
internal static class NodeData
{
    private const long MaxBytes = 50L << 20;

    /// <summary>A link may lead out of the run directory.</summary>
    private static readonly EnumerationOptions WithoutLinks =
        new() { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };

    /// <summary>
    /// Deletes the directories if their total size is large. Some systems preallocate hundreds of megabytes, and a night of valid runs
    /// would fill the disk.
    /// </summary>
    /// <inheritdoc cref="Delete(string, Action{string})" path="/param"/>
    public static void DeleteIfLarge(RunDirectory directory, Action<string> warn) => Delete(directory.Path, MaxBytes, warn);

    /// <summary>Deletes the directories of a run and of all runs below it, but keeps the traces for a later check.</summary>
    /// <param name="warn">Receives a line if a file cannot be deleted.</param>
    public static void Delete(string path, Action<string> warn)
    {
        if (!Directory.Exists(path))
            return;
        Delete(path, keptBytes: 0, warn);
        var folders = new DirectoryInfo(path).GetDirectories();
        foreach (var folder in folders.Where(each => each is { LinkTarget: null, Name: not ("nodes" or "shared") }))
            Delete(folder.FullName, warn);
    }

    /// <summary>Frees the space that nodes have preallocated, such as 64 MiB for each log. No data change.</summary>
    public static void FreeZeros(RunDirectory directory)
    {
        var nodes = Path.Combine(directory.Path, "nodes");
        // An empty file may be a device, or a pipe that blocks. After a failure the space stays allocated, which does no other harm.
        foreach (var file in Directory.Exists(nodes) ? new DirectoryInfo(nodes).GetFiles("*", WithoutLinks) : [])
            FileErrors.Try(() => FreeZeros(file), warn: _ => { });

        static void FreeZeros(FileInfo file)
        {
            if (file.Length > 0)
                SparseFiles.FreeZeros(file);
        }
    }

    private static void Delete(string run, long keptBytes, Action<string> warn) =>
        FileErrors.Try(() => DeleteAbove(run, keptBytes), why => warn($"the data of the nodes could not be deleted: {why}"));

    private static void DeleteAbove(string run, long keptBytes)
    {
        var nodes = new DirectoryInfo(Path.Combine(run, "nodes"));
        var data = (nodes.Exists ? nodes.GetDirectories() : []).SelectMany(node => node.GetDirectories("data"));
        var files = data.Where(each => each.LinkTarget is null)
            .SelectMany(each => each.GetFiles("*", WithoutLinks)).Where(file => file.Extension != ".ndjson").ToList();
        if (files.Sum(file => file.Length) is var bytes && bytes <= keptBytes)
            return;
        files.ForEach(file => file.Delete());
        File.WriteAllText(Path.Combine(nodes.FullName, "deleted.txt"), $"{bytes >> 10:N0} KiB of node data were deleted to save space.\n");
    }
}
