using System.Runtime.InteropServices;
using RaftTorture.Worlds.Files;

namespace RaftTorture.Worlds.Ssh;

/// <summary>What is copied to a host, as a tar archive: the agent, and the files of the node.</summary>
/// <param name="AgentCommand">Starts this harness in the directory in which the archive was unpacked.</param>
internal sealed record HostArchive(ReadOnlyMemory<byte> Bytes, ImmutableArray<string> AgentCommand)
{
    private const string Runtime = "./runtime";

    /// <summary>
    /// Packs the archive. Unless the harness is self-contained, it includes this machine's .NET runtime, so that hosts need none.
    /// </summary>
    /// <exception cref="ClusterException">There is no build of the harness for the platform.</exception>
    public static async Task<HostArchive> PackAsync(string platform, NodeFiles files, CancellationToken cancellation)
    {
        var tree = new FileTree();
        var agent = BuildFor(Application.At(Application.HarnessBesideThis), platform);
        var node = files.Program is null ? null : BuildFor(files.Program, platform);
        agent.AddTo(tree, "agent");
        node?.AddTo(tree, NodeFiles.ProgramPlace);
        if (agent.NeedsDotnet)
            agent.AddPlainRuntimeConfig(tree, "agent");
        if (agent.NeedsDotnet || node is { NeedsDotnet: true })
        {
            var runtime =
                InstalledRuntime.Find() ?? throw new ClusterException("the node needs .NET, which this harness cannot copy to hosts");
            runtime.AddTo(tree, Runtime, withWeb: node is { NeedsDotnet: true });
        }

        foreach (var (relative, source) in files.BesideTarget)
        {
            if (Directory.Exists(source))
                tree.AddDirectory($"{NodeFiles.Place}/{relative}", source);
            else
                tree.AddFile($"{NodeFiles.Place}/{relative}", source);
        }

        using var archive = new MemoryStream();
        await tree.WriteAsync(archive, cancellation);
        return new HostArchive(archive.GetBuffer().AsMemory(0, (int)archive.Length), CommandOf(agent, platform, "agent"));
    }

    /// <summary>The command of a program whose files are in a folder of the archive.</summary>
    public static ImmutableArray<string> CommandOf(Application program, string platform, string place) =>
        [.. BuildFor(program, platform).CommandIn($"./{place}").Select(word => word == "dotnet" ? $"{Runtime}/dotnet" : word)];

    private static Application BuildFor(Application program, string platform)
    {
        var own = OperatingSystem.IsLinux() ? $"linux-{RuntimeInformation.ProcessArchitecture}".ToLowerInvariant() : null;
        if (!program.NeedsDotnet || own == platform)
            return program.For(platform);
        return Application.Archive is { } folder
            ? Application.At(Path.Combine(folder, program.Program)).For(platform)
            : throw new ClusterException(
                $"the hosts run {platform}, which cannot use the .NET of this machine: unpack raft-torture-{platform}.tar.gz, "
                + $"and set {Application.ArchiveVariable} to its folder");
    }
}

/// <summary>What a node needs from this machine. Everything else must be installed on the hosts.</summary>
/// <param name="Program">The reference node; null for other systems.</param>
/// <param name="BesideTarget">Files and directories, by their paths relative to the target file.</param>
internal sealed record NodeFiles(Application? Program, ImmutableSortedDictionary<string, string> BesideTarget)
{
    /// <summary>The folders of <see cref="BesideTarget"/> and of <see cref="Program"/> in the directory of a run.</summary>
    public const string Place = "files", ProgramPlace = "node";

    public static readonly NodeFiles None = new(null, ImmutableSortedDictionary<string, string>.Empty);

    /// <summary>
    /// The files that the command of a node names with <c>{here}</c>, and those of <c>files</c> that are beside the target file.
    /// </summary>
    /// <remarks>For a .NET assembly in a folder, the whole folder is copied, because it has the dependencies.</remarks>
    /// <exception cref="ClusterException">
    /// The command names a file that is missing, or outside the directory of the target file.
    /// </exception>
    public static NodeFiles Find(ISystem system)
    {
        if (system.Image.Here is not { } here)
            return None;
        const string mark = "\uE000";
        NodeEndpoint[] nodes =
            [.. Enumerable.Range(1, 2).Select(n => new NodeEndpoint($"n{n}", IPAddress.Loopback, "/") { CopiedFiles = mark })];
        var named = nodes.Select(node => system.LaunchOf(node, nodes))
            .SelectMany(launch => launch.Program.Concat(launch.Arguments).Concat(launch.Environment.Values))
            .SelectMany(word => word.Split($"{mark}/").Skip(1))
            .Select(rest => FindNamed(here, rest))
            .Select(path => path.EndsWith(".dll", StringComparison.Ordinal) && path.Contains('/') ? path[..path.LastIndexOf('/')] : path);
        var listed =
            system.Image.Needs.Select(need => Path.GetRelativePath(here, Path.Combine(here, need))).Where(path => IsIn(here, path));
        return new NodeFiles(
            null, named.Concat(listed).Distinct().ToImmutableSortedDictionary(path => path, path => Path.Combine(here, path)));
    }

    /// <summary>
    /// Finds the longest existing path at the start of a text. An argument may continue after the path, as in
    /// <c>{here}/lib.jar:more.jar</c>.
    /// </summary>
    private static string FindNamed(string here, string rest) =>
        Enumerable.Range(1, rest.Length).Reverse()
            .Where(length => length == rest.Length || " ,:;'\"".Contains(rest[length]))
            .Select(length => rest[..length])
            .FirstOrDefault(path => IsIn(here, path))
        ?? throw new ClusterException($"{{here}}/{rest} cannot be copied to the hosts: {here} has no such file");

    private static bool IsIn(string here, string path) =>
        !Path.IsPathRooted(path) && !path.Split('/', '\\').Contains("..") && Path.Exists(Path.Combine(here, path));
}
