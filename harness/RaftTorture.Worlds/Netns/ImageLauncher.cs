using System.Collections.Concurrent;
using RaftTorture.Running;
using RaftTorture.Running.Clusters;
using RaftTorture.Systems;

namespace RaftTorture.Worlds.Netns;

/// <summary>Starts the nodes of one cluster in the files of their images, without a container engine.</summary>
/// <remarks>
/// Each start has a mount namespace of its own, with an overlay on the image as its root. As in the <c>docker</c> world, what a node writes
/// there survives its restarts, until it needs another command line.
/// </remarks>
/// <param name="dataOf">The data directory of a node on this machine.</param>
internal sealed class ImageLauncher(ExportedContainers containers, IReadOnlyList<NodeEndpoint> nodes, Func<string, string> dataOf)
    : IDisposable
{
    /// <summary>Those that Docker grants by default, without MKNOD: no control group keeps a node from the machine's devices.</summary>
    private const string Capabilities =
        "-all,+chown,+dac_override,+fowner,+fsetid,+kill,+setgid,+setuid,+setpcap,+setfcap,+net_bind_service,+net_raw,+sys_chroot";

    /// <summary>A link in a mounted copy or on the disk is not known in advance, and might lead to the machine's own files.</summary>
    private const string CheckNoLinks =
        """no_links() { [ "$(realpath -m "$1")" = "${1%/}" ] || { echo "$2 is behind a symbolic link in a mount" >&2; exit 126; }; }""";

    private static readonly string[] Devices = ["null", "zero", "full", "random", "urandom"];

    private readonly string _directory = ExportedContainers.NewPath();
    private readonly DateTime _created = DateTime.UtcNow;

    /// <summary>By node, its last command line, and the directory with what it has written.</summary>
    private readonly ConcurrentDictionary<string, (string[] Command, string Layer)> _started = new();

    /// <summary>The two parts of the command that starts a node. What goes between them still sees the machine's files.</summary>
    /// <exception cref="ClusterException">The image has no program, or the nodes keep their data elsewhere.</exception>
    public (string[] Mount, string[] Enter) CreateCommand(string node, NodeLaunch launch, IEnumerable<string> moreEnvironment)
    {
        var container = containers.ForNode(node);
        string[] command = !launch.Program.IsEmpty ? [.. launch.Program, .. launch.Arguments]
            : [.. container.Entrypoint, .. launch.Arguments.IsEmpty ? container.Arguments : launch.Arguments];
        if (command.Length == 0)
            throw new ClusterException($"the image of {node} has no entry point: name the program in 'command'");
        if (_started.TryGetValue(node, out var last))
            CheckDataWritten();
        var isNew = last.Command?.SequenceEqual(command) is not true;
        var layer = isNew ? Directory.CreateDirectory($"{_directory}/{Guid.NewGuid():n}").FullName : last.Layer;
        _started[node] = (command, layer);

        var (uid, gid) = container.User;
        string[] user = !NetnsReexec.IsWithoutRoot ? [$"--setuid={uid}", $"--setgid={gid}"]
            : (uid, gid) == (0, 0) ? []
            : [$"--map-user={uid}", $"--map-group={gid}"];
        var lines = Script(node, container, launch, layer, isNew).Select(words => string.Join(' ', words.Select(Quote)));
        var script = string.Join('\n', lines.Prepend(CheckNoLinks));
        return (
            ["unshare", "--mount", "--uts", "--propagation=slave", "sh", "-ec", $"{script}\nexec \"$@\"", "sh"],
            [
                "setpriv", $"--bounding-set={Capabilities}", "env", "-i", .. moreEnvironment, $"HOSTNAME={container.HostName ?? node}",
                .. container.Environment, .. launch.Environment.Select(each => $"{each.Key}={each.Value}"),
                ExternalProgram.Locate("unshare")!, .. user, $"--root={layer}/root",
                $"--wd={launch.Directory ?? container.WorkingDirectory}", "--", .. command,
            ]);
    }

    public void Dispose()
    {
        if (Directory.Exists(_directory))
            Directory.Delete(_directory, recursive: true);
    }

    private static string Quote(string word) => $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    /// <summary>The commands that build the root of a node.</summary>
    private IEnumerable<string[]> Script(string node, ExportedContainer container, NodeLaunch launch, string layer, bool isNew)
    {
        var root = $"{layer}/root";
        if (isNew)
            CreateLayer(layer);
        var layers = $"lowerdir={container.Root},upperdir={layer}/upper,workdir={layer}/work";
        yield return ["mount", "-t", "overlay", "-o", NetnsReexec.IsWithoutRoot ? $"{layers},userxattr" : layers, "overlay", root];
        yield return ["hostname", container.HostName ?? node];

        List<(string Source, string Target, bool IsFile)> binds =
        [
            ($"{layer}/hosts", "/etc/hosts", true), ($"{layer}/dev", "/dev", false),
            .. Devices.Select(name => ($"/dev/{name}", $"/dev/{name}", true)),
        ];
        foreach (var (n, (copy, target)) in container.Mounts.Index())
        {
            if (isNew)
                yield return ["cp", "-a", copy, $"{layer}/mount-{n}"];
            binds.Add(($"{layer}/mount-{n}", target, !Directory.Exists(copy)));
        }

        if (containers.DataPath is { } data)
        {
            foreach (var command in FillData(container, data, dataOf(node)))
                yield return command;
            binds.Add((dataOf(node), data, false));
        }

        if (launch.SharedDirectory is { } shared)
            binds.Add((shared, shared, false));
        var outerFirst = binds.Select(bind => bind with { Target = Inside(bind.Target) }).OrderBy(bind => bind.Target.Length);
        foreach (var (source, target, isFile) in outerFirst)
        {
            var isDevice = isFile && source.StartsWith("/dev/", StringComparison.Ordinal);
            if (!isDevice)
                yield return ["no_links", target, target[root.Length..]];
            if (isFile && !isDevice)
                yield return ["install", "-D", "/dev/null", target];
            yield return ["mount", "--bind", .. isFile ? [] : (string[])["-o", "X-mount.mkdir"], source, target];
        }

        var directory = launch.Directory ?? container.WorkingDirectory;
        yield return ["no_links", Inside(directory), directory];
        yield return ["mkdir", "-p", Inside(directory), Inside("/proc"), Inside("/sys")];
        yield return ["mount", "-t", "proc", "proc", Inside("/proc")];
        yield return ["mount", "--bind", "-o", "ro,nosuid,nodev,noexec", Inside("/proc/sys"), Inside("/proc/sys")];
        yield return ["mount", "--rbind", "-o", "ro,nosuid,nodev,noexec", "/sys", Inside("/sys")];

        string Inside(string path) => root + container.Resolve(path);
    }

    /// <summary>An empty disk begins with the image's files at its path, and belongs to the node's user.</summary>
    private static IEnumerable<string[]> FillData(ExportedContainer container, string path, string disk)
    {
        if (Directory.EnumerateFileSystemEntries(disk).Any())
            yield break;
        var ofImage = container.Root + container.Resolve(path);
        yield return Directory.Exists(ofImage) ? ["cp", "-a", $"{ofImage}/.", disk] : ["chmod", "777", disk];
        if (container.User.Uid != 0 && !NetnsReexec.IsWithoutRoot)
            yield return ["chown", $"{container.User.Uid}:{container.User.Gid}", disk];
        if (!NetnsReexec.IsWithoutRoot)
            yield return ["sync", "--file-system", disk];
    }

    private void CreateLayer(string layer)
    {
        foreach (var name in (string[])["root", "upper", "work", "dev/shm"])
            Directory.CreateDirectory($"{layer}/{name}");
        foreach (var device in Devices)
            File.WriteAllText($"{layer}/dev/{device}", "");
        foreach (var (name, target) in ((string, string)[])[("fd", ""), ("stdin", "/0"), ("stdout", "/1"), ("stderr", "/2")])
            File.CreateSymbolicLink($"{layer}/dev/{name}", $"/proc/self/fd{target}");
        var hosts = nodes.Select(each => string.Join(' ', [$"{each.Address}", each.Node, .. containers.ForNode(each.Node).Aliases]));
        File.WriteAllLines($"{layer}/hosts", ["127.0.0.1 localhost", .. hosts]);
        if (OperatingSystem.IsLinux())
        {
            // The umask of the harness must not keep the image's user out.
            foreach (var name in (string[])["upper", "dev", "hosts"])
                File.SetUnixFileMode($"{layer}/{name}", (UnixFileMode)0b111_101_101);
            File.SetUnixFileMode($"{layer}/dev/shm", (UnixFileMode)0b1_111_111_111);
        }
    }

    /// <summary>A power cut of a disk that nobody uses would test nothing.</summary>
    private void CheckDataWritten()
    {
        var options = new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };
        var files = nodes.Select(each => new DirectoryInfo(dataOf(each.Node))).Where(disk => disk.Exists)
            .SelectMany(disk => disk.EnumerateFiles("*", options));
        if (containers.DataPath is { } path && !files.Any(file => file.LastWriteTimeUtc >= _created))
            throw new ClusterException($"no node has written to {path}: name the directory of their data with 'data' in the target file");
    }
}
