using System.Collections.Concurrent;
using RaftTorture.Docker.Compose;
using RaftTorture.Docker.Nodes;
using RaftTorture.Linux.Containers;
using RaftTorture.Running;
using RaftTorture.Worlds.Netns;

namespace RaftTorture.Docker;

/// <summary>Copies the containers of a system out of their engine, for the <c>lockstep</c> world.</summary>
/// <remarks>
/// The containers are created, read and removed, and never started. This lets the engine and Compose resolve commands, environments and
/// mounts, and none of the user's files has to be mounted later.
/// </remarks>
internal sealed class ContainerExport(ContainerEngine engine, SystemInfoResponse about, CancellationToken cancellation)
{
    private const string DefaultPath = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    private static readonly ConcurrentDictionary<string, Lazy<Task<ExportedContainers>>> Exports = new();

    private readonly RunLabels _labels = RunLabels.Create();
    private readonly Dictionary<string, string> _roots = [];
    private readonly List<string> _notices = [];

    /// <summary>Exports a system's containers, once for all clusters of this process. The process must be in its own namespaces.</summary>
    /// <exception cref="PlanException">The containers cannot run in lockstep. The message says why.</exception>
    /// <exception cref="ClusterException">The engine or the image is missing.</exception>
    public static Task<ExportedContainers> OnceAsync(Plan plan, SystemFactory system, CancellationToken cancellation) =>
        Exports.GetOrAdd(plan.System, new Lazy<Task<ExportedContainers>>(() => ExportAsync(plan, system, cancellation))).Value;

    /// <summary>Creates the error for a feature that needs a container engine, and so is not available in lockstep.</summary>
    public static PlanException Unsteppable(string why) => new($"the nodes cannot run in lockstep: {why}. `raft-torture run` works");

    private static async Task<ExportedContainers> ExportAsync(Plan plan, SystemFactory system, CancellationToken cancellation)
    {
        try
        {
            if (EngineEndpoint.OfEnvironment() is var endpoint && !EngineEndpoint.IsLocal(endpoint))
                throw Unsteppable($"their images are at {endpoint}, and lockstep needs an engine on a local socket");
            if (!ContainerSetup.IsSupported)
                throw Unsteppable("lockstep starts images only on x86-64 and arm64");
            string[] mount = ["mount", "-t", "tmpfs", "-o", "nodev,mode=700", "tmpfs", ExportedContainers.Directory];
            await RunAsync(mount, input: null, cancellation);
            using var engine = await ContainerEngine.ConnectAsync(cancellation);
            var export = new ContainerExport(engine, await engine.Api.System.GetSystemInfoAsync(cancellation), cancellation);
            try
            {
                return await export.ExportAsync(await ClusterImages.FindAsync(engine, plan, system, cancellation));
            }
            finally
            {
                await DockerLeftovers.RemoveAsync(engine, export._labels);
            }
        }
        catch (Exception refused) when (refused.IsOfEngine())
        {
            throw new ClusterException(refused.InOneLine(), refused);
        }
    }

    private async Task<ExportedContainers> ExportAsync(ClusterImages images)
    {
        _notices.AddRange(EngineSettings.DescribeIgnored(about));
        if (images.Compose is not { } project)
        {
            var container = await ExportImageAsync(images.Image, images.Settings?.User, images.Data?.Path);
            return new(_ => container, images.Data?.Path) { Notices = [.. _notices.Distinct()] };
        }

        _notices.AddRange(project.KeepOnlyNodes());
        project.Isolate(_labels, freeSubnet: null);
        await project.RunAsync(engine, _labels, ["up", "--no-start"], cancellation);
        var ids = await ComposeProject.ListContainersAsync(engine, _labels, cancellation);
        var nodes = new Dictionary<string, ExportedContainer>();
        foreach (var node in project.Cluster.Nodes)
        {
            var created = await engine.Api.Containers.InspectContainerAsync(ComposeProject.FindContainer(ids, node), cancellation);
            var container = await ExportAsync(created, created.Config!, project.DataPath, project.HasOwnFiles(node));
            nodes[node] = container with { Names = project.NamesOf(node) with { ExtraHosts = container.Names.ExtraHosts } };
        }

        return new(node => nodes[node], project.DataPath) { Ports = project.Cluster.Ports, Notices = [.. _notices.Distinct()] };
    }

    private async Task<ExportedContainer> ExportImageAsync(string name, string? user, string? dataPath)
    {
        // The engine creates no container without a command.
        var image = (await engine.Api.Images.InspectImageAsync(name, cancellation)).Config;
        var parameters = new CreateContainerParameters
        {
            Image = name,
            Name = $"{_labels.Prefix}-export",
            User = user ?? "",
            Entrypoint = ["none"],
            Labels = new Dictionary<string, string>(_labels.All),
            HostConfig = new() { NetworkMode = "none" },
        };
        var id = (await engine.Api.Containers.CreateContainerAsync(parameters, cancellation)).ID;
        var created = await engine.Api.Containers.InspectContainerAsync(id, cancellation);
        var container = await ExportAsync(created, created.Config!, dataPath, hasOwnFiles: false);
        return container with { Entrypoint = [.. image?.Entrypoint ?? []], Arguments = [.. image?.Cmd ?? []] };
    }

    /// <param name="hasOwnFiles">Whether the container has files that its image does not have.</param>
    private async Task<ExportedContainer> ExportAsync(
        ContainerInspectResponse created, ContainerConfig config, string? dataPath, bool hasOwnFiles)
    {
        var key = hasOwnFiles ? created.ID : created.Image;
        if (!_roots.TryGetValue(key, out var root))
        {
            var image = await engine.Api.Images.InspectImageAsync(created.Image, cancellation);
            if (image.Architecture != engine.About.Arch || !engine.IsLikeThisMachine)
                throw Unsteppable($"their image is for the processor {image.Architecture}");
            await using var files = await engine.Api.Containers.ExportContainerAsync(created.ID, cancellation);
            root = _roots[key] = await ExtractAsync(files, "--exclude=dev/*");
        }

        if (config.Healthcheck?.Test is [not "NONE", ..])
            _notices.Add("lockstep does not run the health checks of containers");
        var host = created.HostConfig!;
        var container = new ExportedContainer(root, [.. config.Entrypoint ?? []], [.. config.Cmd ?? []], []);
        var (name, passwd, groups) = (string.IsNullOrEmpty(config.User) ? "0" : config.User, Read("/etc/passwd"), Read("/etc/group"));
        var user = ContainerUser.Resolve(name, passwd, groups);
        var supplementary = ContainerUser.FindGroups(name, host.GroupAdd ?? [], passwd, groups);
        if (NetnsReexec.IsWithoutRoot && supplementary.Any(group => group != user.Gid))
            _notices.Add("without root, lockstep cannot give nodes their supplementary groups");
        if (NetnsReexec.IsWithoutRoot && user.Uid != 0)
            _notices.Add("without root, lockstep ignores the file capabilities of programs in an image");
        return await AddMountsAsync(created, dataPath, container with
        {
            Environment = [DefaultPath, $"HOME={ContainerUser.HomeOf(user.Uid, passwd)}", .. config.Env?.Where(e => e.Contains('=')) ?? []],
            WorkingDirectory = string.IsNullOrEmpty(config.WorkingDir) ? "/" : config.WorkingDir,
            User = user,
            Groups = supplementary,
            Names = new() { ExtraHosts = EngineSettings.ReadExtraHosts(host, _notices) },
            Rights = EngineSettings.ReadRights(host, about, _notices),
            Sysctls = EngineSettings.ReadSysctls(host, _notices),
        });

        string Read(string path) => root + container.Resolve(path) is var file && File.Exists(file) ? File.ReadAllText(file) : "";
    }

    private async Task<ExportedContainer> AddMountsAsync(ContainerInspectResponse created, string? dataPath, ExportedContainer container)
    {
        var data = dataPath is null ? null : container.Resolve(dataPath);
        var tmpfs = EngineSettings.ReadTmpfs(created.HostConfig!);
        var mounts = new List<ContainerMount>();
        foreach (var mount in (created.Mounts ?? []).Where(mount => mount.Type != "tmpfs"))
        {
            var target = container.Resolve(mount.Destination);
            if (target == data || tmpfs.Exists(each => container.Resolve(each.Target) == target))
                continue;
            if (await FindTmpfsOptionsAsync(mount) is { } options)
                tmpfs.Add((target, $"exec,suid,{options}{(mount.RW ? "" : ",ro")}"));
            else if (mount.RW && data is not null && target.StartsWith($"{data}/", StringComparison.Ordinal))
                mounts.Add(new ContainerMount.OnDisk(target));
            else
                mounts.Add(new ContainerMount.Copied(target, await CopyAsync(created.ID, mount.Destination), IsReadOnly: !mount.RW));
        }

        _notices.AddRange(mounts.OfType<ContainerMount.Copied>().Where(mount => !mount.IsReadOnly).Select(mount =>
            $"lockstep keeps the volume {mount.Target} in memory, where no power cut reaches it: only 'data' is on a node's disk"));
        mounts.Insert(0, EngineSettings.ParseTmpfs("/dev/shm", $"size={created.HostConfig!.ShmSize},mode=1777", null, _notices));
        mounts.AddRange(tmpfs.Select(each => EngineSettings.ParseTmpfs(each.Target, each.Options, ModeAt(each.Target), _notices)));
        return container with
        {
            Mounts = mounts,
            // The engine's copy of a directory includes the volumes mounted inside it.
            InitialData = mounts.OfType<ContainerMount.OnDisk>().Any() ? await CopyAsync(created.ID, data!) : null,
        };

        UnixFileMode? ModeAt(string path) =>
            new DirectoryInfo(container.Root + container.Resolve(path)) is { Exists: true } directory ? directory.UnixFileMode : null;
    }

    /// <returns>Null unless it is a volume whose driver mounts a tmpfs.</returns>
    private async Task<string?> FindTmpfsOptionsAsync(MountPoint mount)
    {
        var options = mount.Type == "volume" ? (await engine.Api.Volumes.InspectAsync(mount.Name!, cancellation)).Options : null;
        return options?.Contains(new("type", "tmpfs")) is not true ? null : options.TryGetValue("o", out var text) ? text : "";
    }

    /// <returns>The path of the copy.</returns>
    private async Task<string> CopyAsync(string container, string path)
    {
        var archive = await engine.Api.Containers.GetArchiveFromContainerAsync(
            container, new ContainerPathStatParameters { Path = path }, statOnly: false, cancellation);
        await using var files = archive.Stream!;
        return Directory.GetFileSystemEntries(await ExtractAsync(files)) is [var copy] && new FileInfo(copy).LinkTarget is null
            ? copy
            : throw Unsteppable($"what they mount at {path} is not a file or a directory");
    }

    /// <summary>
    /// Extracts an archive with GNU tar. It keeps owners and absolute links, which .NET's reader refuses, and does not follow links that it
    /// has created.
    /// </summary>
    /// <returns>A new directory with the files.</returns>
    private async Task<string> ExtractAsync(Stream archive, params string[] options)
    {
        var directory = Directory.CreateDirectory(ExportedContainers.NewPath()).FullName;
        var owners = NetnsReexec.IsWithoutRoot ? "--no-same-owner" : "--numeric-owner";
        string[] capabilities = ["--xattrs", "--xattrs-include=security.capability"];
        string[] tar = ["tar", "--extract", owners, .. capabilities, "--anchored", .. options, "--directory", directory];
        await RunAsync(tar, archive, cancellation);
        return directory;
    }

    private static async Task RunAsync(string[] command, Stream? input, CancellationToken cancellation)
    {
        using var process = System.Diagnostics.Process.Start(ExternalProgram.StartInfo(command))!;
        var errors = process.StandardError.ReadToEndAsync(cancellation);
        var copying = (input ?? Stream.Null).CopyToAsync(process.StandardInput.BaseStream, cancellation);
        await copying.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // If the program has ended, its own message says why.
        process.StandardInput.BaseStream.Dispose();
        await process.WaitForExitAsync(cancellation);
        if (process.ExitCode != 0 && copying.Exception?.InnerException is not EngineException)
            throw Unsteppable($"their files cannot be copied into memory ({(await errors).Split('\n')[0]})");
        await copying;
    }
}
