using System.IO.Enumeration;

namespace RaftTorture.Linux.Disks;

/// <summary>Creates a directory and its parents.</summary>
internal sealed record MakeDirectory(string Path) : KernelCommand
{
    /// <summary>The permissions that it gets, even if it exists; null to leave them.</summary>
    public UnixFileMode? Mode { get; init; }

    protected override string FileFailure => $"cannot make {Path}";

    protected override void Perform(KernelServices services)
    {
        // .NET calls mkdir even if the directory exists. On a frozen file system that call blocks until the thaw.
        if (!Directory.Exists(Path))
            Directory.CreateDirectory(Path);
        if (Mode is { } mode && !OperatingSystem.IsWindows())
            File.SetUnixFileMode(Path, mode);
    }
}

/// <summary>Removes the content of a directory, if it exists. The directory keeps its owner and its permissions.</summary>
internal sealed record ClearDirectory(string Path) : KernelCommand
{
    protected override string FileFailure => $"cannot empty {Path}";

    protected override void Perform(KernelServices services)
    {
        foreach (var entry in Directory.Exists(Path) ? new DirectoryInfo(Path).GetFileSystemInfos() : [])
        {
            if (entry is DirectoryInfo { LinkTarget: null } directory)
                directory.Delete(recursive: true);
            else
                entry.Delete();
        }
    }
}

/// <summary>Counts the files below a directory.</summary>
internal sealed record CountFiles(string Path) : KernelQuery<FileCount>
{
    protected override string FileFailure => $"cannot count the files of {Path}";

    protected override FileCount Answer(KernelServices services)
    {
        var files = Directory.Exists(Path) ? DataFiles.Below(Path).ToArray() : [];
        return new FileCount(files.Length, files.Sum(file => file.Length));
    }
}

/// <summary>The number of files and their total size in bytes.</summary>
internal sealed record FileCount(int Files, long Bytes);

/// <summary>Copies the regular files below a directory, with holes for their zeros. Symbolic links stay links.</summary>
/// <param name="Target">The destination. Created if missing.</param>
internal sealed record CopyFiles(string Source, string Target) : KernelCommand
{
    protected override string FileFailure => $"cannot copy {Source} to {Target}";

    protected override void Perform(KernelServices services)
    {
        foreach (var file in DataFiles.WithLinksBelow(Source))
        {
            var copy = Path.Combine(Target, Path.GetRelativePath(Source, file.FullName));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Delete(copy);
            if (file.LinkTarget is { } target)
                File.CreateSymbolicLink(copy, target);
            else if (DataFiles.IsRegular(file))
                SparseFiles.Copy(file, copy);
        }
    }
}

/// <summary>
/// Lists the files of a data directory. Links in it are not followed: they may form a cycle, or lead to the user's files.
/// </summary>
internal static class DataFiles
{
    private static readonly EnumerationOptions All =
        new() { RecurseSubdirectories = true, AttributesToSkip = 0, IgnoreInaccessible = false };

    public static IEnumerable<FileInfo> Below(string directory) => WithLinksBelow(directory).Where(IsRegular);

    /// <summary>A device would be read like the whole disk that it stands for, and a pipe blocks.</summary>
    public static bool IsRegular(FileInfo file) =>
        OperatingSystem.IsLinux() ? SystemCalls.IsRegular(file.FullName) : file.LinkTarget is null;

    public static IEnumerable<FileInfo> WithLinksBelow(string directory, bool hasDirectories = false) =>
        new FileSystemEnumerable<FileInfo>(directory, (ref entry) => new FileInfo(entry.ToFullPath()), All)
        {
            ShouldIncludePredicate = (ref entry) =>
                !entry.IsDirectory || IsLink(ref entry) || (hasDirectories && entry.FileName is not MountedFilesystem.OwnName),
            ShouldRecursePredicate = (ref entry) => !IsLink(ref entry) && entry.FileName is not MountedFilesystem.OwnName,
        };

    private static bool IsLink(ref FileSystemEntry entry) => entry.Attributes.HasFlag(FileAttributes.ReparsePoint);
}
