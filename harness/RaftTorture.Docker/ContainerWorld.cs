using System.Collections.Concurrent;
using RaftTorture.Docker.Disks;
using RaftTorture.Docker.Nodes;
using RaftTorture.Linux.Clocks.Faketime;
using RaftTorture.Linux.Disks;
using RaftTorture.Linux.Firewall;
using RaftTorture.Linux.LinkProbes;
using RaftTorture.Linux.Processes;
using RaftTorture.Worlds;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.Docker;

/// <summary>
/// The base of the worlds whose nodes run in containers. It handles their disks, restarts and removal, whether the harness or Compose
/// creates them.
/// </summary>
/// <remarks>A node restarts in the container that it had, so its data survive wherever the image keeps them.</remarks>
/// <param name="engine">The engine. It is disposed with this world.</param>
/// <param name="kernel">The kernel of the engine's machine. It is disposed with this world.</param>
/// <param name="labels">The labels for everything that is created in the engine.</param>
internal abstract class ContainerWorld(ContainerEngine engine, IKernel kernel, RunLabels labels, DockerWorldOptions options) : IWorld
{
    private readonly ConcurrentQueue<string> _notices = new(options.Notices);
    private readonly ConcurrentDictionary<string, ContainerProcess> _processes = new();

    /// <summary>The containers whose memory is limited by a fault.</summary>
    private readonly ConcurrentDictionary<string, bool> _limited = new();
    private readonly CancellationTokenSource _forgotten = new();
    private Dictionary<string, INodeVolume> _disks = [];
    private bool _isDisposed;

    public IKernel Kernel => kernel;

    public IReadOnlyList<NodeEndpoint> Endpoints { get; protected set; } = [];

    public IReadOnlyList<string> Notices => [.. _notices];

    public bool SharesFiles => false;

    protected ContainerEngine Engine => engine;

    protected RunLabels Labels => labels;

    protected DockerWorldOptions Options => options;

    public void LogTo(Action<string> write) => engine.Log = new LineLogger(write);

    public abstract Task PrepareAsync(CancellationToken cancellation);

    public abstract Task<INodeProcess> LaunchAsync(
        NodeEndpoint node, NodeLaunch launch, bool isOtherVersion, NodeLog log, CancellationToken cancellation);

    public INodeDisk DiskOf(NodeEndpoint node) => _disks[node.Node];

    public virtual FaketimePlace? FaketimeOf(string node) => null;

    public Task LimitMemoryAsync(string node, INodeProcess process, long? bytes, CancellationToken cancellation)
    {
        var container = ((ContainerProcess)process).Container;
        _limited[container] = bytes is not null;
        return new MemoryLimit(engine, container).SetAsync(bytes, cancellation);
    }

    public CancellationToken Lost => engine.Watchdog.Lost;

    public Task<string?> WhyLostAsync() => Task.FromResult(engine.Watchdog.WhyLost);

    /// <remarks>
    /// This check is needed because the marker file of a power cut would confirm the fault even on a disk that the node does not use.
    /// </remarks>
    public async Task VerifyDataAsync(CancellationToken cancellation)
    {
        if (options.AttacksData && !(await Task.WhenAll(_processes.Values.Select(HasFilesAsync))).Contains(true))
        {
            throw new ClusterException(
                $"no node has written to {options.Data.Path}, so disk faults would test nothing: "
                + $"set 'data' in the target file to their data directory, or {WorldCatalog.AdviceToOmit("power, disk and corruption")}");
        }

        async Task<bool> HasFilesAsync(ContainerProcess process)
        {
            try
            {
                return (await kernel.AskAsync(new CountFiles(process.DataPath), cancellation)).Files > 0;
            }
            catch (KernelException)
            {
                return true; // A file was deleted while they were counted.
            }
        }
    }

    /// <summary>
    /// Kills the nodes, saves their files in the run directory, and removes everything with this run's labels. Safe to call twice.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (_isDisposed)
            return;
        _isDisposed = true;
        try
        {
            await Task.WhenAll(_processes.Values.Where(process => process.IsAlive).Select(KillAsync));
            await SaveFilesAsync();
        }
        finally
        {
            await _forgotten.CancelAsync();
            await DismantleAsync(engine, kernel, labels);
            _forgotten.Dispose();
        }
    }

    /// <summary>
    /// Removes everything of the run. The kernel services end first, because they may use the volumes' devices. The rest is found by label,
    /// so that half-created resources are removed too.
    /// </summary>
    public static async Task DismantleAsync(ContainerEngine engine, IKernel? kernel, RunLabels labels)
    {
        try
        {
            await (kernel?.DisposeAsync() ?? ValueTask.CompletedTask);
        }
        finally
        {
            using (engine)
                await DockerLeftovers.RemoveAsync(engine, labels);
        }
    }

    protected void Notice(string sentence) => _notices.Enqueue(sentence);

    /// <summary>The container in which a node ran last; null before its first start.</summary>
    protected string? ContainerOf(string node) => _processes.GetValueOrDefault(node)?.Container;

    protected string VolumeOf(string node) => $"{labels.Prefix}-{node}-data";

    /// <summary>
    /// Gives each node its own file system if the engine's machine can make them, otherwise a plain volume, which cannot lose power.
    /// </summary>
    protected async Task MakeDisksAsync(CancellationToken cancellation)
    {
        if (options.DiskImages is { } place)
        {
            try
            {
                await MakeAsync(node => new LoopVolumeDisk(engine, kernel, SpecOf(node), $"{place}/{VolumeOf(node)}", options.DiskBytes));
                return;
            }
            catch (KernelException refused)
            {
                Notice($"the nodes have plain volumes, because separate disks cannot be created: {refused.Message}");
            }
        }

        await MakeAsync(node => new VolumeDisk(engine, kernel, SpecOf(node)));

        VolumeSpec SpecOf(string node) => new(VolumeOf(node), labels.OfNode(node), options.Data.Subdirectory);

        async Task MakeAsync(Func<string, INodeVolume> diskOf)
        {
            var disks = options.Nodes.ToDictionary(node => node, diskOf);
            await Task.WhenAll(disks.Values.Select(disk => disk.MakeAsync(cancellation)));
            _disks = disks;
        }
    }

    /// <summary>Lets the user of a container that was created, and not yet started, write to its disk.</summary>
    /// <exception cref="ClusterException">The image lacks that user, or another volume would hide data from the faults.</exception>
    protected async Task PrepareDataAsync(string container, CancellationToken cancellation)
    {
        var details = await engine.Api.Containers.InspectContainerAsync(container, cancellation);
        var inner = details.Mounts?.FirstOrDefault(mount =>
            mount.RW && mount.Destination?.StartsWith($"{options.Data.Path}/", StringComparison.Ordinal) is true);
        if (options.AttacksData && inner is not null)
        {
            throw new ClusterException(
                $"{inner.Destination} is a separate volume inside {options.Data.Path}, so disk faults would miss it: "
                + $"write 'data: {inner.Destination}' in the target file, or {WorldCatalog.AdviceToOmit("power, disk and corruption")}");
        }

        await new ContainerFiles(engine, container).GrantDataAsync(options.Data, details.Config?.User, cancellation);
    }

    /// <summary>Starts the last container of a node again.</summary>
    protected async Task<INodeProcess> RestartAsync(NodeEndpoint node, NodeLog log, CancellationToken cancellation)
    {
        var container = _processes[node.Node].Container;
        if (_limited.TryRemove(container, out var isLimited) && isLimited)
            await new MemoryLimit(engine, container).SetAsync(null, cancellation);

        // Attach to the output, because the engine's log also has the lines of earlier starts.
        var streams = new ContainerAttachParameters { Stream = true, Stdout = true, Stderr = true };
        var output = await engine.Api.Containers.AttachContainerAsync(container, streams, cancellation);
        try
        {
            await engine.Api.Containers.StartContainerAsync(container, new ContainerStartParameters(), cancellation);
            return await FollowAsync(node, container, log, output, cancellation);
        }
        catch
        {
            output.Dispose();
            throw;
        }
    }

    /// <summary>Registers a started container as the process of a node, and follows its output.</summary>
    /// <param name="output">Its output since the start; null to read the engine's log.</param>
    protected async Task<INodeProcess> FollowAsync(
        NodeEndpoint node, string container, NodeLog log, MultiplexedStream? output, CancellationToken cancellation)
    {
        var inspected = await engine.Api.Containers.InspectContainerAsync(container, cancellation);
        var process = new ContainerProcess(engine, container, inspected.State!.Pid, log, output, _forgotten.Token)
        {
            Data = options.Data,
            ImageId = inspected.Image,
            StopSettings = ContainerProcess.ReadStopSettings(inspected.Config, Engine),
        };
        _processes[node.Node] = process;
        await kernel.AskAsync(new RegisterProcessIdentity(process.Pid), cancellation);

        // This is repeated at every start, because Podman's bridge exists only while a container runs.
        foreach (var address in options.FiltersBridge ? node.Addresses : [])
            await kernel.AskAsync(new FilterBridge($"{address}"), cancellation);
        foreach (var neighbour in Endpoints.FirstOrDefault(other => other.Node != node.Node)?.Addresses ?? [])
            await kernel.AskAsync(new AnnounceAddress(process.NetworkNamespace, $"{neighbour}"), cancellation);
        return process;
    }

    /// <summary>Copies the nodes' files to the run directory, after the nodes have exited.</summary>
    protected virtual Task SaveFilesAsync() => Task.WhenAll(_disks.Keys.Where(_processes.ContainsKey).Select(SaveDataAsync));

    private async Task SaveDataAsync(string node)
    {
        try
        {
            var target = Path.Combine(options.RunDirectory, "nodes", node, "data");
            await new ContainerFiles(engine, _processes[node].Container).CopyOutAsync(options.Data.Path, target, CancellationToken.None);
        }
        catch (Exception lost) when (lost is InvalidDataException || lost.IsOfEngine())
        {
            Notice($"the data of node {node} could not be copied from its volume: {lost.InOneLine()}");
        }
    }

    private async Task KillAsync(ContainerProcess process)
    {
        process.IsEndExpected = true;
        try
        {
            var kill = new ContainerKillParameters { Signal = "KILL" };
            await engine.Api.Containers.KillContainerAsync(process.Container, kill, CancellationToken.None);
            await process.Ended;
        }
        catch (Exception ended) when (ended.IsOfEngine())
        {
            // The container has just exited by itself, or the engine is gone. The removal that follows reports a missing engine.
        }
    }
}
