using RaftTorture.Systems;

namespace RaftTorture.Engine.Methods;

/// <summary>A build of a system: the files that its nodes execute, map or read outside their data, its images, and its settings.</summary>
public sealed class TestedBuild
{
    /// <summary>Stands for the build of results during which a file has changed.</summary>
    internal const string Changed = "changed";

    private readonly Dictionary<string, (DateTime Written, string? Hash)> _files;

    /// <param name="settings">The ids of its images, and the flags for its nodes.</param>
    /// <param name="commit">The source that it was built from; null if that is not known.</param>
    public TestedBuild(IEnumerable<string> files, IReadOnlyList<string> settings, SourceCommit? commit)
    {
        _files = files.Select(Path.GetFullPath).Distinct()
            .ToDictionary(file => file, file => (File.GetLastWriteTimeUtc(file), Installation.HashOf(file)));
        Hash = SystemFactory.Combine([.. settings, .. ContentsOf(_files.Keys)]);
        var products = commit?.Products(_files.Keys) ?? [];
        var names = products.Select(file => Path.GetRelativePath(commit!.Root, file));
        Id = products is []
            ? Hash
            : SystemFactory.Combine([.. settings, commit!.Hash, .. names, .. ContentsOf(_files.Keys.Except(products))]);
    }

    /// <summary>Differs if any file or setting does, wherever the files are.</summary>
    public string Hash { get; }

    /// <summary>Names it in results. All builds of one clean commit have the same id, so they need not be reproducible.</summary>
    public string Id { get; }

    /// <summary>The full paths.</summary>
    public IReadOnlyCollection<string> Files => _files.Keys;

    /// <summary>Whether a file has other contents now, for example because the user has built again.</summary>
    public bool HasChanged() =>
        _files.Any(file => File.GetLastWriteTimeUtc(file.Key) != file.Value.Written && Installation.HashOf(file.Key) != file.Value.Hash);

    private IEnumerable<string> ContentsOf(IEnumerable<string> files) =>
        files.Select(file => _files[file].Hash ?? file).Distinct().Order(StringComparer.Ordinal);
}
