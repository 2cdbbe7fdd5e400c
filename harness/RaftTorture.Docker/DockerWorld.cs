using System.Collections.Concurrent;
using System.Collections.Immutable;
using Docker.DotNet.Models;
using DotNet.Testcontainers.Containers;
using RaftTorture.Docker.Disks;
using RaftTorture.Docker.Leftovers;
using RaftTorture.Docker.Networks;
using RaftTorture.Docker.Nodes;
using RaftTorture.Linux;
using RaftTorture.Linux.Clocks.Faketime;
using RaftTorture.Linux.Disks;
using RaftTorture.Linux.Firewall;
using RaftTorture.Linux.LinkProbes;
using RaftTorture.Linux.Processes;
using RaftTorture.Running.Clusters;
using RaftTorture.Systems;
using RaftTorture.Worlds;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.Docker;

/// <summary>
/// The <c>docker</c> world. Each start of a node makes a new container, at the node's fixed address on a private bridge, with the node's volume.
/// </summary>
/// <remarks>
/// A restarted container would mix the logs of several starts and lose the exit code of the last one, and a start may need another
/// image or command line. Creating a container takes a few milliseconds.
/// </remarks>
/// <param name="engine">Disposed with this.</param>
/// <param name="kernel">The engine's machine. Disposed with this.</param>
/// <param name="labels">On everything that this makes in the engine.</param>
/// <param name="options">Nodes, images and disks.</param>
internal sealed class DockerWorld(ContainerEngine engine, IKernel kernel, RunLabels labels, DockerWorldOptions options) : IWorld
{
    private static readonly TimeSpan EndInterval = TimeSpan.FromMilliseconds(100);

    private readonly ConcurrentQueue<string> _notices = new();
    private readonly ConcurrentDictionary<string, ContainerProcess> _processes = new();
    private readonly CancellationTokenSource _forgotten = new();
    private Dictionary<string, INodeVolume> _disks = [];
    private NodeContainerFactory? _containers;
    private int _launches;
    private bool _isDisposed;

    public IKernel Kernel => kernel;

    public IReadOnlyList<NodeEndpoint> Endpoints { get; private set; } = [];

    public IReadOnlyList<string> Notices => [.. options.Notices, .. _notices];

    public bool SharesFiles => false;

    public void LogTo(Action<string> write) => engine.Log = new LineLogger(write);

    public async Task PrepareAsync(CancellationToken cancellation)
    {
        if (options.Nodes.Length > Subnet.Room)
            throw new ClusterException($"{options.Nodes.Length} nodes do not fit into one network of containers: at most {Subnet.Room}");
        try
        {
            var nodeReach = await NodeReach.FindAsync(engine.Endpoint, kernel, cancellation);
            var network = ClusterNetwork.CreateAsync(engine, nodeReach, options.Template.PublishesPorts(), labels, cancellation);
            var ports = nodeReach.ReserveAsync(kernel, options.Nodes.Length, options.ServedPorts, cancellation);
            var sysctls = TcpRetrySettings.SysctlsAsync(kernel, cancellation);
            var disks = MakeDisksAsync(cancellation);
            await Task.WhenAll(network, ports, sysctls, disks);
            _disks = await disks;
            _containers = new NodeContainerFactory(engine, await network, labels, await sysctls, options.Faketime) { Template = options.Template };
            Endpoints = [.. options.Nodes.Zip(await ports).Select((each, index) => SiteOf(_containers.Network, each.First, index, each.Second))];
            if (nodeReach is NodeReach.Published { Notice: var notice })
                _notices.Enqueue(notice);
        }
        catch (Exception refused) when (refused is KernelException || refused.IsOfEngine())
        {
            throw new ClusterException($"the cluster's network and volumes cannot be made: {refused.InOneLine()}", refused);
        }
    }

    public async Task<IWorldProcess> LaunchAsync(NodeEndpoint node, NodeLaunch launch, bool isOtherVersion, NodeLog log, CancellationToken cancellation)
    {
        var containers = _containers ?? throw new InvalidOperationException("the world is not prepared");
        var (image, program) = isOtherVersion ? options.Other ?? throw NoOther() : new NodeProgram(options.Image, launch.Program);
        try
        {
            if (_processes.TryRemove(node.Node, out var before))
                await engine.RemoveContainerAsync(before.Container, cancellation);
            var name = $"{labels.Prefix}-{node.Node}-{Interlocked.Increment(ref _launches)}";
            var container = containers.Of(name, image, node, WithFaketime(node.Node, launch) with { Program = program }, VolumeOf(node.Node));
            var publishesPorts = node.Published is not null || options.Template.PublishesPorts();
            await (publishesPorts ? StartPublishedAsync(container, name, cancellation) : container.LaunchAsync(cancellation));
            containers.Network.DemandReach(engine);
            var state = (await engine.Api.Containers.InspectContainerAsync(container.Id, cancellation)).State!;
            var process = new ContainerProcess(engine, container.Id, state.Pid, log, _forgotten.Token);
            _processes[node.Node] = process;
            await kernel.AskAsync(new RegisterProcessIdentity(process.Pid), cancellation);
            if (options.FiltersBridge) // At every start, because Podman's bridge exists only while a container runs.
                await kernel.AskAsync(new FilterBridge($"{node.Address}"), cancellation);
            if (Endpoints.FirstOrDefault(other => other.Node != node.Node) is { } neighbour)
                await kernel.AskAsync(new AnnounceAddress(process.NetworkNamespace, $"{neighbour.Address}"), cancellation);
            return process;
        }
        catch (Exception refused) when (refused.IsOfEngine())
        {
            throw new ClusterException($"node {node.Node} cannot be started from image {image}: {refused.InOneLine()}", refused);
        }
    }

    public INodeDisk DiskOf(NodeEndpoint node) => _disks[node.Node];

    public FaketimePlace? FaketimeOf(string node) => options.Faketime is null ? null : NodeContainerFactory.FaketimePlace;

    public Task<long?> LimitMemoryAsync(IWorldProcess process, long? bytes, CancellationToken cancellation) =>
        new MemoryLimit(engine, ((ContainerProcess)process).Container).SetAsync(bytes, cancellation);

    /// <summary>Kills the nodes, copies their data to the run directory, and removes everything with this run's labels. Safe to call twice.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_isDisposed)
            return;
        _isDisposed = true;
        try
        {
            await EndLivesAsync();
            if (options.BringsData && Endpoints.Count > 0)
                await Task.WhenAll(options.Nodes.Select(BringAsync));
        }
        finally
        {
            await _forgotten.CancelAsync();
            await DismantleAsync();
            _forgotten.Dispose();
        }
    }

    /// <summary>Starts a container with published ports.</summary>
    /// <remarks>Testcontainers waits 15 s until the ports are bound. If the container has ended by then, they never are, so this also looks for its end.</remarks>
    private async Task StartPublishedAsync(IContainer container, string name, CancellationToken cancellation)
    {
        using var enough = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var starting = container.LaunchAsync(enough.Token);
        while (await Task.WhenAny(starting, Task.Delay(EndInterval, cancellation)) != starting)
        {
            if (await HasEndedAsync(name, cancellation))
                await enough.CancelAsync();
        }

        // Not a failure: the container has ended, and its exit code is reported by <see cref="ContainerProcess.Ended"/>.
        var isCutShort = enough.IsCancellationRequested && !cancellation.IsCancellationRequested;
        await starting.ConfigureAwait(isCutShort ? ConfigureAwaitOptions.SuppressThrowing : ConfigureAwaitOptions.None);
    }

    private async Task<bool> HasEndedAsync(string name, CancellationToken cancellation)
    {
        var ended = new Dictionary<string, IDictionary<string, bool>> { ["name"] = Only(name), ["status"] = Only("exited") };
        return (await engine.Api.Containers.ListContainersAsync(new ContainersListParameters { All = true, Filters = ended }, cancellation)).Count > 0;

        static Dictionary<string, bool> Only(string value) => new() { [value] = true };
    }

    private NodeLaunch WithFaketime(string node, NodeLaunch launch) => FaketimeOf(node) is { } place ? launch.With(place.Environment) : launch;

    private static ClusterException NoOther() => new("there is no other version to start a node from: name one with --other-node-image");

    private static NodeEndpoint SiteOf(ClusterNetwork network, string node, int index, PublishedPorts? published) =>
        new(node, network.Subnet.AddressOf(index), NodeContainerFactory.DataDirectory) { Published = published };

    private string VolumeOf(string node) => $"{labels.Prefix}-{node}-data";

    /// <summary>Gives each node its own file system if the engine's machine can make them, otherwise a plain volume, which cannot lose power.</summary>
    private async Task<Dictionary<string, INodeVolume>> MakeDisksAsync(CancellationToken cancellation)
    {
        if (options.DiskImages is { } place)
        {
            try
            {
                return await MakeAsync(node => new LoopVolumeDisk(engine, kernel, $"{place}/{VolumeOf(node)}", options.DiskBytes, VolumeOf(node), labels.OfNode(node)), cancellation);
            }
            catch (KernelException refused)
            {
                _notices.Enqueue($"the nodes have plain volumes, because separate disks cannot be created: {refused.Message}");
            }
        }

        return await MakeAsync(node => new VolumeDisk(engine, VolumeOf(node), node, labels), cancellation);
    }

    private async Task<Dictionary<string, INodeVolume>> MakeAsync(Func<string, INodeVolume> diskOf, CancellationToken cancellation)
    {
        var disks = options.Nodes.ToDictionary(node => node, diskOf);
        await Task.WhenAll(disks.Values.Select(disk => disk.MakeAsync(cancellation)));
        return disks;
    }

    private async Task EndLivesAsync()
    {
        await Task.WhenAll(_processes.Values.Where(process => process.IsAlive).Select(async process =>
        {
            process.IsEndExpected = true;
            try
            {
                await engine.Api.Containers.KillContainerAsync(process.Container, new ContainerKillParameters { Signal = "KILL" }, CancellationToken.None);
                await process.Ended;
            }
            catch (Exception ended) when (ended.IsOfEngine())
            {
                // It has just ended by itself, or the engine is gone. The removal that follows reports that.
            }
        }));
    }

    private async Task BringAsync(string node)
    {
        try
        {
            var directory = Path.Combine(options.RunDirectory, "nodes", node);
            await new VolumeReader(engine, options.Image, labels).BringAsync(VolumeOf(node), directory, CancellationToken.None);
        }
        catch (Exception lost) when (lost is InvalidDataException || lost.IsOfEngine())
        {
            _notices.Enqueue($"the data of node {node} could not be copied from its volume: {lost.InOneLine()}");
        }
    }

    /// <summary>The kernel services end first, because they may use the volumes' devices. The rest is found by label, so that nothing half made remains.</summary>
    private async Task DismantleAsync()
    {
        try
        {
            await kernel.DisposeAsync();
        }
        finally
        {
            using (engine)
                await DockerLeftovers.RemoveAsync(engine, await DockerLeftovers.AllOfAsync(engine, labels, CancellationToken.None), CancellationToken.None);
        }
    }
}
