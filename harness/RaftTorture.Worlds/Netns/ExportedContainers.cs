using System.Collections.Immutable;

namespace RaftTorture.Worlds.Netns;

/// <summary>What the containers of a cluster would have, copied out of their engine, so that nodes can run as plain processes.</summary>
/// <param name="ForNode">The container of a node.</param>
/// <param name="DataPath">Where a node keeps its data in its container; null if that is not known.</param>
internal sealed record ExportedContainers(Func<string, ExportedContainer> ForNode, string? DataPath)
{
    /// <summary>
    /// Where the copies are, in a tmpfs of the harness's mount namespace, so that they end with it however it ends. The kernel keeps this
    /// directory empty for a mount, so nothing is created or hidden for it.
    /// </summary>
    public const string Directory = "/proc/fs/nfsd";

    /// <summary>Of a Compose file, by node: maps each port of the target file to the one on which that node listens.</summary>
    public ImmutableSortedDictionary<string, ImmutableSortedDictionary<int, int>>? Ports { get; init; }

    /// <summary>What the user should know, one sentence each.</summary>
    public IReadOnlyList<string> Notices { get; init; } = [];

    /// <summary>A path for something new in <see cref="Directory"/>.</summary>
    public static string NewPath() => $"{Directory}/{Guid.NewGuid():n}";
}

/// <summary>A container as its engine would start it.</summary>
/// <param name="Root">A directory with the files of its image. No node writes there.</param>
/// <param name="Environment">As <c>NAME=value</c>.</param>
internal sealed record ExportedContainer(
    string Root, IReadOnlyList<string> Entrypoint, IReadOnlyList<string> Arguments, IReadOnlyList<string> Environment)
{
    /// <summary>As the kernel limits them.</summary>
    private const int MaxLinks = 40;

    public string WorkingDirectory { get; init; } = "/";

    public (int Uid, int Gid) User { get; init; }

    /// <summary>Null for the name of its node.</summary>
    public string? HostName { get; init; }

    /// <summary>Further names by which other nodes reach it.</summary>
    public IReadOnlyList<string> Aliases { get; init; } = [];

    /// <summary>A copy of each file or directory that it has mounted, and its path in the container.</summary>
    public IReadOnlyList<(string Copy, string Target)> Mounts { get; init; } = [];

    /// <summary>Follows the symbolic links of a path as the container would. An absolute link must not lead out of the image.</summary>
    /// <returns>An absolute path in the container, without links.</returns>
    public string Resolve(string path)
    {
        var (resolved, rest, links) = ("", new Stack<string>(Enumerable.Reverse(path.Split('/'))), 0);
        while (rest.TryPop(out var name))
        {
            if (name is "" or "." or "..")
            {
                resolved = name == ".." ? resolved[..Math.Max(0, resolved.LastIndexOf('/'))] : resolved;
            }
            else if (new FileInfo($"{Root}{resolved}/{name}").LinkTarget is { } target)
            {
                if (++links > MaxLinks)
                    throw new IOException($"{path} in the image has too many levels of symbolic links");
                resolved = target.StartsWith('/') ? "" : resolved;
                foreach (var each in Enumerable.Reverse(target.Split('/')))
                    rest.Push(each);
            }
            else
            {
                resolved += $"/{name}";
            }
        }

        return resolved == "" ? "/" : resolved;
    }
}
