using System.Collections.Concurrent;
using Docker.DotNet.Models;
using RaftTorture.Docker.Compose;
using RaftTorture.Docker.Leftovers;
using RaftTorture.Docker.Nodes;
using RaftTorture.Running;
using RaftTorture.Running.Clusters;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Systems;
using RaftTorture.Worlds.Netns;

namespace RaftTorture.Docker;

/// <summary>Copies the containers of a system out of their engine, for the <c>lockstep</c> world.</summary>
/// <remarks>
/// The containers are created, read and removed, and never started. So the engine and Compose have resolved commands, environments and
/// mounts, and nothing of the user's is mounted later.
/// </remarks>
internal sealed class ContainerExport(ContainerEngine engine, CancellationToken cancellation)
{
    private const string DefaultPath = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    private static readonly ConcurrentDictionary<string, Lazy<Task<ExportedContainers>>> Exports = new();

    private readonly RunLabels _labels = RunLabels.Create();
    private readonly Dictionary<string, string> _roots = [];

    /// <summary>Exports a system once for all trials of this process, which must be in namespaces of its own.</summary>
    /// <exception cref="PlanException">The containers cannot be stepped. The message says why.</exception>
    /// <exception cref="ClusterException">The engine or the image is missing.</exception>
    public static Task<ExportedContainers> OnceAsync(Plan plan, SystemFactory system, CancellationToken cancellation) =>
        Exports.GetOrAdd(plan.System, new Lazy<Task<ExportedContainers>>(() => ExportAsync(plan, system, cancellation))).Value;

    /// <summary>The refusal of something that only a container engine can do.</summary>
    public static PlanException Unsteppable(string why) => new($"the nodes cannot run in lockstep: {why}. `raft-torture run` works");

    private static async Task<ExportedContainers> ExportAsync(Plan plan, SystemFactory system, CancellationToken cancellation)
    {
        try
        {
            if (EngineEndpoint.OfEnvironment() is var endpoint && !EngineEndpoint.IsLocal(endpoint))
                throw Unsteppable($"their images are at {endpoint}, and lockstep reaches only an engine on a socket");
            await RunAsync(["mount", "-t", "tmpfs", "tmpfs", ExportedContainers.Directory], input: null, cancellation);
            using var engine = await ContainerEngine.ConnectAsync(cancellation);
            var export = new ContainerExport(engine, cancellation);
            try
            {
                return await export.ExportAsync(await ClusterImages.FindAsync(engine, plan, system, cancellation));
            }
            finally
            {
                var created = await DockerLeftovers.AllOfAsync(engine, export._labels, CancellationToken.None);
                await DockerLeftovers.RemoveAsync(engine, created, CancellationToken.None);
            }
        }
        catch (Exception refused) when (refused.IsOfEngine())
        {
            throw new ClusterException(refused.InOneLine(), refused);
        }
    }

    private async Task<ExportedContainers> ExportAsync(ClusterImages images)
    {
        if (images.Compose is not { } project)
        {
            var container = await ExportImageAsync(images.Image, images.Settings?.User, images.Data?.Path);
            return new(_ => container, images.Data?.Path);
        }

        var leftOut = project.KeepOnlyNodes();
        project.Isolate(_labels, freeSubnet: null);
        await project.RunAsync(engine, _labels, ["up", "--no-start"], cancellation);
        var ids = await ComposeProject.ListContainersAsync(engine, _labels, cancellation);
        var nodes = new Dictionary<string, ExportedContainer>();
        foreach (var node in project.Cluster.Nodes)
        {
            var created = await engine.Api.Containers.InspectContainerAsync(ComposeProject.FindContainer(ids, node), cancellation);
            var container = await ExportAsync(created, created.Config!, project.DataPath, project.HasOwnFiles(node));
            nodes[node] = container with { HostName = project.HostNameOf(node), Aliases = project.AliasesOf(node) };
        }

        return new(node => nodes[node], project.DataPath)
        {
            Ports = project.Cluster.Ports,
            Notices = leftOut.Count == 0 ? [] : [$"only the nodes run in lockstep, without the services {string.Join(", ", leftOut)}"],
        };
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

    /// <param name="hasOwnFiles">Whether it has other files than its image.</param>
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

        var container = new ExportedContainer(root, [.. config.Entrypoint ?? []], [.. config.Cmd ?? []], []);
        var mounts = new List<(string Copy, string Target)>();
        foreach (var mount in (created.Mounts ?? []).Where(mount => mount.Type != "tmpfs" && mount.Destination.TrimEnd('/') != dataPath))
            mounts.Add((await CopyAsync(created.ID, mount), mount.Destination));
        var inMemory = (created.Mounts ?? []).Where(mount => mount.Type == "tmpfs").Select(mount => mount.Destination);
        foreach (var target in inMemory.Union(created.HostConfig?.Tmpfs?.Keys ?? []))
        {
            mounts.Add((ExportedContainers.NewPath(), target));
            await RunAsync(["mkdir", "--mode=1777", mounts[^1].Copy], input: null, cancellation);
        }

        var passwd = Read("/etc/passwd");
        var user = ContainerUser.Resolve(string.IsNullOrEmpty(config.User) ? "0" : config.User, passwd, Read("/etc/group"));
        return container with
        {
            Environment = [DefaultPath, $"HOME={ContainerUser.HomeOf(user.Uid, passwd)}", .. config.Env?.Where(e => e.Contains('=')) ?? []],
            WorkingDirectory = string.IsNullOrEmpty(config.WorkingDir) ? "/" : config.WorkingDir,
            User = user,
            Mounts = mounts,
        };

        string Read(string path) => root + container.Resolve(path) is var file && File.Exists(file) ? File.ReadAllText(file) : "";
    }

    /// <returns>The path of the copy.</returns>
    private async Task<string> CopyAsync(string container, MountPoint mount)
    {
        var archive = await engine.Api.Containers.GetArchiveFromContainerAsync(
            container, new ContainerPathStatParameters { Path = mount.Destination }, statOnly: false, cancellation);
        await using var files = archive.Stream!;
        return Directory.GetFileSystemEntries(await ExtractAsync(files)) is [var copy] && new FileInfo(copy).LinkTarget is null
            ? copy
            : throw Unsteppable($"they mount {mount.Source}, which is no file or directory");
    }

    /// <summary>GNU tar keeps owners and absolute links, which the reader of .NET refuses, and follows no link that it made.</summary>
    /// <returns>A new directory with the files.</returns>
    private async Task<string> ExtractAsync(Stream archive, params string[] options)
    {
        var directory = Directory.CreateDirectory(ExportedContainers.NewPath()).FullName;
        var owners = NetnsReexec.IsWithoutRoot ? "--no-same-owner" : "--numeric-owner";
        await RunAsync(["tar", "--extract", owners, "--anchored", .. options, "--directory", directory], archive, cancellation);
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
        if (process.ExitCode != 0)
            throw Unsteppable($"their files cannot be copied into memory ({(await errors).Split('\n')[0]})");
        await copying;
    }
}
