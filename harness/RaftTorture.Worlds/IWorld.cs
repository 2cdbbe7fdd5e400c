using RaftTorture.Linux.Clocks.Faketime;
using RaftTorture.Linux.Disks;
using RaftTorture.Linux.Memory;
using RaftTorture.Running.Lockstep;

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
    Task<INodeProcess> LaunchAsync(NodeEndpoint node, NodeLaunch launch, bool isOtherVersion, NodeLog log, CancellationToken cancellation);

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

    /// <summary>Limits the memory of a node's process; null removes the limit.</summary>
    /// <exception cref="KernelException">The limit cannot be set.</exception>
    Task LimitMemoryAsync(string node, INodeProcess process, long? bytes, CancellationToken cancellation) =>
        Kernel.For(node).AskAsync(new LimitMemory(process.Pid, bytes), cancellation);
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
