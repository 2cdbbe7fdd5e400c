using System.IO.Enumeration;
using RaftTorture.Linux.Cleanup;

namespace RaftTorture.Linux.Disks;

/// <summary>Creates a directory and its parents.</summary>
internal sealed record MakeDirectory(string Path) : KernelRequest<EmptyReply>
{
    /// <summary>The permissions that it gets, even if it exists; null to leave them.</summary>
    public UnixFileMode? Mode { get; init; }

    protected override Task<EmptyReply> PerformAsync(KernelServices services, CancellationToken cancellation)
    {
        try
        {
            // .NET calls mkdir even if the directory exists. On a frozen file system that call blocks until the thaw.
            if (!Directory.Exists(Path))
                Directory.CreateDirectory(Path);
            if (Mode is { } mode && !OperatingSystem.IsWindows())
                File.SetUnixFileMode(Path, mode);
            return Task.FromResult(EmptyReply.It);
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            throw new KernelException($"cannot make {Path}: {refused.Message}", refused);
        }
    }
}

/// <summary>Removes an empty directory.</summary>
internal sealed record RemoveEmptyDirectory(string Path) : KernelRequest<EmptyReply>
{
    protected override Task<EmptyReply> PerformAsync(KernelServices services, CancellationToken cancellation)
    {
        try
        {
            Directory.Delete(Path);
            return Task.FromResult(EmptyReply.It);
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            throw new KernelException($"cannot remove {Path}: {refused.Message}", refused);
        }
    }
}

/// <summary>Removes the content of a directory, if it exists. The directory keeps its owner and its permissions.</summary>
internal sealed record ClearDirectory(string Path) : KernelRequest<EmptyReply>
{
    protected override Task<EmptyReply> PerformAsync(KernelServices services, CancellationToken cancellation)
    {
        try
        {
            foreach (var entry in Directory.Exists(Path) ? new DirectoryInfo(Path).GetFileSystemInfos() : [])
            {
                if (entry is DirectoryInfo { LinkTarget: null } directory)
                    directory.Delete(recursive: true);
                else
                    entry.Delete();
            }

            return Task.FromResult(EmptyReply.It);
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            throw new KernelException($"cannot empty {Path}: {refused.Message}", refused);
        }
    }
}

/// <summary>Counts the files below a directory.</summary>
internal sealed record CountFiles(string Path) : KernelRequest<FileCount>
{
    protected override Task<FileCount> PerformAsync(KernelServices services, CancellationToken cancellation)
    {
        try
        {
            var files = Directory.Exists(Path) ? DataFiles.Below(Path).ToArray() : [];
            return Task.FromResult(new FileCount(files.Length, files.Sum(file => file.Length)));
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            throw new KernelException($"cannot count the files of {Path}: {refused.Message}", refused);
        }
    }
}

/// <summary>The number of files and their total size in bytes.</summary>
internal sealed record FileCount(int Files, long Bytes);

/// <summary>Copies the regular files below a directory, with holes for their zeros. Symbolic links stay links.</summary>
/// <param name="Source">The directory to copy.</param>
/// <param name="Target">The destination. Created if missing.</param>
internal sealed record CopyFiles(string Source, string Target) : KernelRequest<EmptyReply>
{
    protected override Task<EmptyReply> PerformAsync(KernelServices services, CancellationToken cancellation)
    {
        try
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

            return Task.FromResult(EmptyReply.It);
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            throw new KernelException($"cannot copy {Source} to {Target}: {refused.Message}", refused);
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
