using RaftTorture.Linux.Containers;

namespace RaftTorture.Worlds.Netns;

/// <summary>
/// The files and settings of a cluster's containers, exported from the container engine so that nodes can run as plain processes.
/// </summary>
/// <param name="DataPath">Where a node keeps its data in its container; null if that is not known.</param>
internal sealed record ExportedContainers(Func<string, ExportedContainer> ForNode, string? DataPath)
{
    /// <summary>
    /// The directory of the exported files. It is a tmpfs in the harness's mount namespace, so the files disappear however the harness
    /// exits. The kernel provides this path as an empty mount point, so nothing has to be created or hidden.
    /// </summary>
    public const string Directory = "/proc/fs/nfsd";

    /// <summary>For each node of a Compose file, maps each port of the target file to the one on which that node listens.</summary>
    public ImmutableSortedDictionary<string, ImmutableSortedDictionary<int, int>>? Ports { get; init; }

    /// <summary>What the user should know, one sentence each.</summary>
    public IReadOnlyList<string> Notices { get; init; } = [];

    /// <summary>A path for something new in <see cref="Directory"/>.</summary>
    public static string NewPath() => $"{Directory}/{Guid.NewGuid():n}";
}

/// <summary>A container as its engine would start it.</summary>
/// <param name="Root">A directory with the files of its image. No node writes there.</param>
/// <param name="Environment">The environment variables, as <c>NAME=value</c>.</param>
internal sealed record ExportedContainer(
    string Root, IReadOnlyList<string> Entrypoint, IReadOnlyList<string> Arguments, IReadOnlyList<string> Environment)
{
    /// <summary>The kernel's limit for symbolic links in one path.</summary>
    private const int MaxLinks = 40;

    public string WorkingDirectory { get; init; } = "/";

    public (int Uid, int Gid) User { get; init; }

    /// <summary>The supplementary groups of its user.</summary>
    public IReadOnlyList<int> Groups { get; init; } = [];

    public ContainerNames Names { get; init; } = new();

    public ContainerRights Rights { get; init; } = new();

    /// <summary>The mounts other than the node's disk.</summary>
    public IReadOnlyList<ContainerMount> Mounts { get; init; } = [];

    /// <summary>A directory with the files that an empty disk begins with; null for those of the image.</summary>
    public string? InitialData { get; init; }

    /// <summary>Settings of its network namespace, by names that begin with <c>net.</c></summary>
    public IReadOnlyList<KeyValuePair<string, string>> Sysctls { get; init; } = [];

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

/// <summary>The host names of a container, and the names by which it reaches others.</summary>
internal sealed record ContainerNames
{
    /// <summary>The host name; null to use the name of its node.</summary>
    public string? Host { get; init; }

    public string? Domain { get; init; }

    /// <summary>Further names by which all nodes reach it.</summary>
    public IReadOnlyList<string> Aliases { get; init; } = [];

    /// <summary>Names by which only this container reaches other nodes.</summary>
    public IReadOnlyList<(string Node, string Alias)> Links { get; init; } = [];

    /// <summary>Further lines of its <c>/etc/hosts</c>.</summary>
    public IReadOnlyList<string> ExtraHosts { get; init; } = [];
}

/// <summary>What the processes of a container may do.</summary>
internal sealed record ContainerRights
{
    /// <summary>The capabilities as a bit mask, indexed by capability number.</summary>
    public ulong Capabilities { get; init; }

    public bool IsRootReadOnly { get; init; }

    public bool ForbidsNewPrivileges { get; init; }

    public bool FiltersSystemCalls { get; init; } = true;
}

/// <param name="Target">Its path in the container.</param>
internal closed record ContainerMount(string Target)
{
    /// <summary>A volume, or a file or directory of the engine's machine. What a node writes there survives its restarts.</summary>
    /// <param name="Copy">Its initial content. No node writes there.</param>
    public sealed record Copied(string Target, string Copy, bool IsReadOnly) : ContainerMount(Target);

    /// <summary>A volume inside the data directory. Its files are on the node's disk, so that faults reach them.</summary>
    public sealed record OnDisk(string Target) : ContainerMount(Target);

    /// <summary>A tmpfs, which is empty at each start.</summary>
    /// <param name="Data">The options of the file system itself, such as its size.</param>
    public sealed record Tmpfs(string Target, MountOptions Options, string Data) : ContainerMount(Target);
}
