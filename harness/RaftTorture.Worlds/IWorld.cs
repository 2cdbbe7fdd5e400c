using System.Collections.Immutable;
using RaftTorture.Linux;
using RaftTorture.Linux.Clocks.Faketime;
using RaftTorture.Linux.Disks;
using RaftTorture.Linux.Processes;
using RaftTorture.Running.Clusters;
using RaftTorture.Running.Lockstep;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Systems;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.Worlds;

/// <summary>Where nodes run: processes on loopback, network namespaces or containers.</summary>
/// <remarks>Disposal removes everything from the machine: processes, containers, networks, mounts, loop devices and rules.</remarks>
internal interface IWorld : IAsyncDisposable
{
    /// <summary>The kernel of the machine on which the nodes run. Available from the world's preparation to its disposal.</summary>
    IKernel Kernel { get; }

    /// <summary>The endpoints of all nodes, in their order. Available once the world is prepared.</summary>
    IReadOnlyList<NodeEndpoint> Endpoints { get; }

    /// <summary>Messages for the user about the setup, one sentence each.</summary>
    IReadOnlyList<string> Notices { get; }

    /// <inheritdoc cref="ICluster.Messages"/>
    IReadOnlyDictionary<string, MessagesSeen> Messages => ImmutableDictionary<string, MessagesSeen>.Empty;

    /// <summary>The world's own injector for a family of faults; null if the kernel's is used. Available once the world is prepared.</summary>
    IInjector? InjectorOf(FaultKind kind) => null;

    /// <inheritdoc cref="ICluster.Steps"/>
    ISteppedWorld? Steps => null;

    /// <summary>Whether nodes see the files of the harness.</summary>
    bool SharesFiles => true;

    /// <summary>The paths of the libfaketime with which a node is started; null if nodes start without it.</summary>
    FaketimePlace? FaketimeOf(string node) => null;

    /// <inheritdoc cref="ICluster.LogTo"/>
    void LogTo(Action<string> write)
    {
    }

    /// <summary>Creates the network, the data directories or disks, and whatever else nodes need. Starts no node.</summary>
    /// <exception cref="ClusterException">The world cannot be created. The message says in one line what to do.</exception>
    Task PrepareAsync(CancellationToken cancellation);

    /// <summary>Starts a node. Returns when its process runs, whether or not it is ready.</summary>
    /// <param name="isOtherVersion">Whether to use the second image or binary, in runs with two versions.</param>
    /// <exception cref="ClusterException">The node cannot be started.</exception>
    Task<IWorldProcess> LaunchAsync(NodeEndpoint node, NodeLaunch launch, bool isOtherVersion, NodeLog log, CancellationToken cancellation);

    /// <summary>
    /// Checks that the nodes store their data where disk faults can reach it. Called after the cluster has served a client.
    /// </summary>
    /// <exception cref="ClusterException">The data is stored elsewhere.</exception>
    Task VerifyDataAsync(CancellationToken cancellation) => Task.CompletedTask;

    /// <inheritdoc cref="ICluster.Lost"/>
    CancellationToken Lost => CancellationToken.None;

    /// <inheritdoc cref="ICluster.WhyLostAsync"/>
    Task<string?> WhyLostAsync() => Task.FromResult<string?>(null);

    /// <summary>Gives a stopped node a new address. Its name does not resolve until its next start.</summary>
    Task<FaultEffect> ChangeAddressAsync(NodeEndpoint node, CancellationToken cancellation) =>
        Task.FromResult(new FaultEffect(false, "only the netns world can change an address"));

    /// <inheritdoc cref="ICluster.AddressChanges"/>
    int AddressChanges => 0;

    INodeDisk DiskOf(NodeEndpoint node);

    /// <summary>Limits the memory of a running node; null removes the limit.</summary>
    /// <returns>The limit as the kernel reports it, bytes; null for none.</returns>
    /// <exception cref="KernelException">This world does not support it.</exception>
    Task<long?> LimitMemoryAsync(IWorldProcess process, long? bytes, CancellationToken cancellation);
}

/// <summary>A started node.</summary>
internal interface IWorldProcess : INodeProcess
{
    /// <summary>The path of its network namespace on the machine of <see cref="IWorld.Kernel"/>, as <c>nsenter --net=</c> takes it.</summary>
    string NetworkNamespace { get; }

    /// <summary>The path of its data directory on that machine. Valid while the node runs.</summary>
    string DataPath { get; }

    /// <summary>
    /// Whether the kernel killed it because it was out of memory. Known once it has exited; null if only its control group can tell.
    /// </summary>
    bool? RanOutOfMemory => null;

    /// <summary>The id of its container's image; null if it has none.</summary>
    string? ImageId => null;

    /// <summary>The stop signal and the timeout that its container names; null if it has no container.</summary>
    OperationSettings? StopSettings => null;

    /// <summary>Whether the node sees itself under the same process id. It does not in a container.</summary>
    bool IsPidItsOwn => true;

    /// <summary>The process id that is passed to the commands of user-defined faults.</summary>
    int PidForUsers => Pid;

    /// <summary>Returns zeros unless the process is a child of the harness on Linux.</summary>
    ProcessorTime ReadProcessorTime() => default;

    /// <summary>Sets <see cref="INodeProcess.ServerPid"/>. Called when the node has become ready.</summary>
    /// <param name="port">A port on which the server listens.</param>
    Task FindServerAsync(IKernel kernel, int port, CancellationToken cancellation) => Task.CompletedTask;
}

/// <summary>A node in any world. The object stays the same across restarts.</summary>
internal interface IWorldNode : INode
{
    NodeEndpoint Endpoint { get; }

    /// <summary>Like <see cref="INode.Process"/>, with the members that worlds add. Null before the first start.</summary>
    new IWorldProcess? Process { get; }

    /// <summary>Whether its last start was of the second version, in clusters with two.</summary>
    bool RunsOtherVersion => false;

    /// <summary>Lets its current process exit, because it is being removed. A panic or an abort is still a finding.</summary>
    void AllowCleanExit()
    {
    }
}

/// <summary>The disk or directory that holds a node's data. Usable whether or not the node runs.</summary>
internal interface INodeDisk
{
    /// <summary>Whether it has its own file system, which can be filled, frozen or lose power without affecting anything else.</summary>
    bool IsOwnFilesystem { get; }

    /// <summary>Returns a path to the data on the kernel's machine, and mounts the disk if necessary. Works whether or not the node runs.</summary>
    Task<string> OpenAsync(CancellationToken cancellation);

    /// <summary>Undoes the mount of <see cref="OpenAsync"/>, if there was one. Required before the node starts again.</summary>
    Task CloseAsync(CancellationToken cancellation) => Task.CompletedTask;

    /// <summary>Waits until the disk is mounted nowhere, so that the next mount replays the journal. The node must be stopped.</summary>
    Task ReleaseAsync(CancellationToken cancellation) => Task.CompletedTask;

    /// <summary>Erases the data, like a new disk. The node must be stopped.</summary>
    Task WipeAsync(CancellationToken cancellation);

    async Task<FileCount> CountFilesAsync(IKernel kernel, CancellationToken cancellation)
    {
        var count = await kernel.AskAsync(new CountFiles(await OpenAsync(cancellation)), cancellation);
        await CloseAsync(cancellation);
        return count;
    }
}
