namespace RaftTorture.Cli.Serving;

/// <summary>Finds the file for a web address. The result is always inside the store, whatever the address contains and wherever links lead.</summary>
internal sealed class StoreFiles(string root)
{
    /// <summary>A longer chain of links is not followed.</summary>
    private const int MaxLinks = 16;

    private readonly string _root = Path.GetFullPath(root);

    /// <param name="path">Relative to the store, with slashes, already decoded.</param>
    /// <returns>An existing file or directory, with all links resolved; null if there is none in the store.</returns>
    public string? Find(string path) => Find(path, MaxLinks);

    private string? Find(string path, int links)
    {
        var found = _root;
        foreach (var part in path.Split('/', StringSplitOptions.RemoveEmptyEntries))
        {
            if (part is "." or ".." || part.AsSpan().IndexOfAny(Path.GetInvalidFileNameChars()) >= 0 || links == 0)
                return null;
            FileSystemInfo next = new FileInfo(Path.Combine(found, part));
            if (next.LinkTarget is { } target)
            {
                var meant = Path.GetRelativePath(_root, Path.GetFullPath(target, found));
                if (Path.IsPathRooted(meant) || Find(meant.Replace(Path.DirectorySeparatorChar, '/'), links - 1) is not { } inside)
                    return null;
                found = inside;
                continue;
            }

            found = next.FullName;
        }

        return Path.Exists(found) ? found : null;
    }
}
