using RaftTorture.Linux.Containers;

namespace RaftTorture.Worlds.Netns;

/// <summary>Starts the nodes of one cluster in containers as Docker would make them, without a container engine.</summary>
/// <remarks>
/// The root of a node is an overlay on its image. As in the <c>docker</c> world, what a node writes there survives restarts, unless its
/// command line changes.
/// </remarks>
/// <param name="dataOf">The data directory of a node on this machine.</param>
internal sealed class ImageLauncher(ExportedContainers containers, IReadOnlyList<NodeEndpoint> nodes, Func<string, string> dataOf)
    : IDisposable
{
    private const MountOptions Inert = MountOptions.NoSetuid | MountOptions.NoDevices | MountOptions.NoExec;

    private static readonly string[] Devices = ["/dev/null", "/dev/zero", "/dev/full", "/dev/random", "/dev/urandom", "/dev/tty"];

    private static readonly (string Path, string Target)[] DeviceLinks =
    [
        ("/dev/fd", "/proc/self/fd"), ("/dev/stdin", "/proc/self/fd/0"), ("/dev/stdout", "/proc/self/fd/1"),
        ("/dev/stderr", "/proc/self/fd/2"), ("/dev/ptmx", "pts/ptmx"),
    ];

    /// <summary>The paths that Docker makes read-only by default. <see cref="HiddenPaths"/> is Docker's default too.</summary>
    private static readonly string[] ReadOnlyPaths = ["/proc/bus", "/proc/fs", "/proc/irq", "/proc/sys", "/proc/sysrq-trigger"];

    private static readonly string[] HiddenPaths =
    [
        "/proc/acpi", "/proc/asound", "/proc/interrupts", "/proc/kcore", "/proc/keys", "/proc/latency_stats", "/proc/sched_debug",
        "/proc/scsi", "/proc/timer_list", "/proc/timer_stats", "/sys/devices/virtual/powercap", "/sys/firmware",
    ];

    private readonly string _directory = ExportedContainers.NewPath();
    private readonly DateTime _created = DateTime.UtcNow;

    /// <summary>For each node, its last command line and the directory of its writable layer.</summary>
    private readonly ConcurrentDictionary<string, (string[] Command, string Layer)> _started = new();

    /// <summary>
    /// Builds the two parts of the command that starts a node: one copies its files, and the other enters its container. A wrapper that the
    /// caller puts between them still sees the machine's files, and must enter the node's network namespace.
    /// </summary>
    /// <exception cref="ClusterException">The image has no program, or the nodes keep their data elsewhere.</exception>
    public (string[] Copy, string[] Enter) CreateCommand(string node, NodeLaunch launch, IEnumerable<string> moreEnvironment)
    {
        var container = containers.ForNode(node);
        string[] command = !launch.Program.IsEmpty ? [.. launch.Program, .. launch.Arguments]
            : [.. container.Entrypoint, .. launch.Arguments.IsEmpty ? container.Arguments : launch.Arguments];
        if (command.Length == 0)
            throw new ClusterException($"the image of {node} has no entry point: name the program in 'command'");
        if (_started.TryGetValue(node, out var last))
            CheckDataWritten();
        var isNew = last.Command?.SequenceEqual(command) is not true;
        var layer = isNew ? CreateLayer(node, container) : last.Layer;
        _started[node] = (command, layer);

        var overlay = $"lowerdir={container.Root},upperdir={layer}/upper,workdir={layer}/work";
        var setup = new ContainerSetup($"{layer}/root", NetnsReexec.IsWithoutRoot ? $"{overlay},userxattr" : overlay);
        var hostName = container.Names.Host ?? node;
        setup.SetHostName(hostName, container.Names.Domain ?? "(none)");
        MountKernelFiles(setup, container);
        MountOwnFiles(setup, node, layer, launch.SharedDirectory);
        setup.ChangeDirectory(launch.Directory ?? container.WorkingDirectory);
        DropRights(setup, container);
        var environment = new Dictionary<string, string>();
        foreach (var variable in moreEnvironment.Append($"HOSTNAME={hostName}").Concat(container.Environment))
            environment[variable.Split('=')[0]] = variable.Split('=', 2)[1];
        foreach (var (name, value) in launch.Environment)
            environment[name] = value;
        setup.Run(command, environment);

        var copies = FillData(container, dataOf(node)).Concat(isNew ? CopyVolumes(container, layer) : []);
        var script = string.Concat(copies.Select(words => $"{string.Join(' ', words.Select(Quote))}\n"));
        return (["sh", "-ec", $"{script}exec \"$@\"", "sh"], ["env", "-i", .. setup.Save($"{layer}/steps")]);
    }

    /// <summary>The path of a node's disk inside its container, with symbolic links resolved; empty if it has none.</summary>
    public string DataPathOf(string node) => containers.DataPath is { } path ? containers.ForNode(node).Resolve(path) : "";

    public void Dispose()
    {
        if (Directory.Exists(_directory))
            Directory.Delete(_directory, recursive: true);
    }

    private static string Quote(string word) => $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    /// <summary>
    /// Mounts <c>/dev</c>, <c>/sys</c> and <c>/proc</c>. This comes first, so that no other mount can redirect these paths before they are
    /// protected.
    /// </summary>
    private static void MountKernelFiles(ContainerSetup setup, ExportedContainer container)
    {
        setup.Mount("tmpfs", "/dev", MountOptions.NoSetuid | MountOptions.NoDevices, "mode=755,size=64m");
        // A read-only mount lets a node use a device, but not change its owner or mode on the machine.
        foreach (var device in Devices.Where(File.Exists))
            setup.Bind(device, device, MountOptions.ReadOnly);
        foreach (var (path, target) in DeviceLinks)
            setup.Link(path, target);
        setup.Mount("devpts", "/dev/pts", MountOptions.NoSetuid | MountOptions.NoExec, "newinstance,ptmxmode=0666,mode=0620");
        setup.Mount("mqueue", "/dev/mqueue", Inert);
        setup.Mount("sysfs", "/sys", Inert | MountOptions.ReadOnly);
        setup.Mount("proc", "/proc", Inert);
        setup.Write("/proc/sys/net/ipv4/ip_unprivileged_port_start", "0");
        foreach (var (name, value) in container.Sysctls)
            setup.Write($"/proc/sys/{name.Replace('.', '/')}", value);
        foreach (var path in ReadOnlyPaths)
            setup.Protect(path);
        foreach (var path in HiddenPaths)
            setup.Hide(path);
    }

    private void MountOwnFiles(ContainerSetup setup, string node, string layer, string? sharedDirectory)
    {
        var container = containers.ForNode(node);
        List<(string Target, Action<string> MountAt)> mounts =
        [
            Bind($"{layer}/hosts", "/etc/hosts", container.Rights.IsRootReadOnly),
            Bind($"{layer}/hostname", "/etc/hostname", container.Rights.IsRootReadOnly),
        ];
        if (containers.DataPath is { } data)
            mounts.Add(Bind(dataOf(node), data, isReadOnly: false));
        if (sharedDirectory is not null)
            mounts.Add(Bind(sharedDirectory, sharedDirectory, isReadOnly: false));
        mounts.AddRange(container.Mounts.Select((mount, n) => mount switch
        {
            ContainerMount.Copied copied => Bind(copied.IsReadOnly ? copied.Copy : VolumeIn(layer, n), mount.Target, copied.IsReadOnly),
            ContainerMount.OnDisk => (mount.Target, setup.Rebind),
            ContainerMount.Tmpfs tmpfs => (mount.Target, path => setup.Mount("tmpfs", path, tmpfs.Options, tmpfs.Data)),
        }));
        var resolved = mounts.Select(each => each with { Target = container.Resolve(each.Target) });
        foreach (var (path, mountAt) in resolved.OrderBy(each => each.Target.Length))
            mountAt(path);

        (string, Action<string>) Bind(string source, string target, bool isReadOnly) =>
            (target, path => setup.Bind(source, path, MountOptions.NoDevices | (isReadOnly ? MountOptions.ReadOnly : MountOptions.None)));
    }

    private static void DropRights(ContainerSetup setup, ExportedContainer container)
    {
        var ((uid, gid), rights) = (container.User, container.Rights);
        if (rights.IsRootReadOnly)
            setup.MakeRootReadOnly();
        var isMapped = NetnsReexec.IsWithoutRoot && (uid, gid) != (0, 0);
        if (isMapped)
            setup.MapRootTo(uid, gid);
        foreach (var group in NetnsReexec.IsWithoutRoot ? [] : container.Groups.Prepend(gid).Distinct())
            setup.AddGroup(group);
        if (rights.FiltersSystemCalls)
            setup.FilterSystemCalls();
        // The memory of a program that gains capabilities belongs to root. In a user namespace without root, the tracer could not read it.
        if (rights.ForbidsNewPrivileges || isMapped)
            setup.ForbidNewPrivileges();
        setup.SetUser(uid, gid, rights.Capabilities);
    }

    private static string VolumeIn(string layer, int index) => $"{layer}/mount-{index}";

    private static IEnumerable<string[]> CopyVolumes(ExportedContainer container, string layer)
    {
        foreach (var (n, mount) in container.Mounts.Index())
        {
            if (mount is ContainerMount.Copied { IsReadOnly: false } volume)
                yield return ["cp", "-a", volume.Copy, VolumeIn(layer, n)];
        }
    }

    /// <summary>
    /// Returns the commands that fill an empty disk with the container's files at the data path, and give it to the node's user.
    /// </summary>
    private IEnumerable<string[]> FillData(ExportedContainer container, string disk)
    {
        if (containers.DataPath is not { } path || Directory.EnumerateFileSystemEntries(disk).Any())
            yield break;
        var initial = container.InitialData ?? container.Root + container.Resolve(path);
        yield return Directory.Exists(initial) ? ["cp", "-a", $"{initial}/.", disk] : ["chmod", "777", disk];
        if (container.User.Uid != 0 && !NetnsReexec.IsWithoutRoot)
            yield return ["chown", $"{container.User.Uid}:{container.User.Gid}", disk];
        if (!NetnsReexec.IsWithoutRoot)
            yield return ["sync", "--file-system", disk];
    }

    /// <returns>The directory of the new layer.</returns>
    private string CreateLayer(string node, ExportedContainer container)
    {
        var layer = $"{_directory}/{Guid.NewGuid():n}";
        foreach (var name in (string[])["root", "upper", "work"])
            Directory.CreateDirectory($"{layer}/{name}");
        File.WriteAllLines($"{layer}/hosts", ListHosts(node, container.Names));
        File.WriteAllLines($"{layer}/hostname", [container.Names.Host ?? node]);
        if (OperatingSystem.IsLinux())
        {
            // The umask of the harness must not keep the image's user out.
            File.SetUnixFileMode($"{layer}/upper", (UnixFileMode)0b111_101_101);
            foreach (var name in (string[])["hosts", "hostname"])
                File.SetUnixFileMode($"{layer}/{name}", (UnixFileMode)0b110_100_100);
        }

        return layer;
    }

    /// <summary>The lines of a node's <c>/etc/hosts</c>, which also has the names that Docker's DNS server would resolve.</summary>
    private IEnumerable<string> ListHosts(string node, ContainerNames names)
    {
        string[] fullName = names.Domain is null ? [] : [$"{names.Host ?? node}.{names.Domain}"];
        var peers = nodes.Select(peer => string.Join(' ', [
            $"{peer.Address}", .. peer.Node == node ? fullName : [], peer.Node, .. containers.ForNode(peer.Node).Names.Aliases,
            .. names.Links.Where(link => link.Node == peer.Node).Select(link => link.Alias),
        ]));
        return ["127.0.0.1 localhost", .. names.ExtraHosts, .. peers];
    }

    /// <summary>Throws if no node has written to the data directory, because a power cut of an unused disk would test nothing.</summary>
    private void CheckDataWritten()
    {
        var options = new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };
        var files = nodes.Select(each => new DirectoryInfo(dataOf(each.Node))).Where(disk => disk.Exists)
            .SelectMany(disk => disk.EnumerateFiles("*", options));
        if (containers.DataPath is { } path && !files.Any(file => file.LastWriteTimeUtc >= _created))
            throw new ClusterException($"no node has written to {path}: set 'data' in the target file to their data directory");
    }
}
