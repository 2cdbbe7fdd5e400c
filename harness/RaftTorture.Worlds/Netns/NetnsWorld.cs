using System.Collections.Concurrent;
using System.Collections.Immutable;
using RaftTorture.Linux;
using RaftTorture.Linux.Cleanup;
using RaftTorture.Linux.Clocks.Faketime;
using RaftTorture.Linux.Disks;
using RaftTorture.Linux.Memory;
using RaftTorture.Linux.Namespaces;
using RaftTorture.Linux.Processes;
using RaftTorture.Linux.Programs;
using RaftTorture.Running.Clusters;
using RaftTorture.Running.Lockstep;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Faults.Points;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Systems;
using RaftTorture.Systems.Reference;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.Worlds.Netns;

/// <summary>The <c>netns</c> world: node processes, each in its own network namespace, connected by a bridge.</summary>
/// <remarks>Everything is inside namespaces that end with the harness (<see cref="NetnsReexec"/>), so a killed harness leaves nothing behind.</remarks>
internal sealed class NetnsWorld : IWorld
{
    private static readonly TimeSpan ExitTimeout = TimeSpan.FromSeconds(5);

    private readonly NetnsOptions _options;
    private readonly OwnKernel _kernel = new();
    private readonly ProcessLauncher _launcher = new();
    private readonly INodeNetwork _network;
    private readonly ImageLauncher? _images;
    private readonly Dictionary<string, INodeDisk> _disks = [];
    private readonly ConcurrentBag<WorldProcess> _processes = [];
    private readonly ConcurrentQueue<string> _notices = new();
    private volatile HostNames? _hostNames;
    private volatile int _addressChanges;

    public NetnsWorld(NetnsOptions options)
    {
        _options = options;
        _network = options.Network?.Invoke(_kernel) ?? new NetnsNetwork(_kernel, options.Nodes);
        Endpoints = [.. options.Nodes.Select(EndpointOf)];
        _images = options.Containers is { } containers ? new ImageLauncher(containers, Endpoints, DataOf) : null;
    }

    public IKernel Kernel => _kernel;

    public IReadOnlyList<NodeEndpoint> Endpoints { get; }

    public ISteppedWorld? Steps => _network as ISteppedWorld;

    public int AddressChanges => _addressChanges;

    public IReadOnlyList<string> Notices => [.. _notices];

    /// <summary>Tests which faults of the plan are available, in the namespaces that this process has entered.</summary>
    /// <param name="otherBinary">The reference node's program in another version; null if there is none.</param>
    /// <exception cref="PlanException">The system does not support the plan.</exception>
    /// <exception cref="ClusterException">There are more nodes than addresses.</exception>
    public static async Task<PreparedWorld> OpenAsync(Plan plan, SystemFactory factory, string? otherBinary, CancellationToken cancellation)
    {
        if (plan.Nodes.Length > NetnsNetwork.MostNodes)
            throw new ClusterException($"the netns world has {NetnsNetwork.MostNodes} addresses: use fewer nodes");
        await using var kernel = new OwnKernel();
        var abilities = await WorldAbilities.ProbeAsync(plan, factory, kernel, cancellation);
        return PreparedWorld.For(plan, factory, abilities, (system, runDirectory, _) => new NetnsWorld(new NetnsOptions
        {
            Nodes = plan.Nodes,
            RunDirectory = runDirectory,
            HasOwnDisks = Has(FaultKind.Power) || Has(FaultKind.Disk) || PlannedStrikes.NeedsDisks(plan),
            DiskSizeMib = factory.DiskSizeMib,
            HasExt4Defaults = plan.Ext4Defaults,
            CountsMemory = Has(FaultKind.Memory),
            IgnoredStopSignal = Signals.Parse(factory.Checks(plan).Operations.StopSignal) is { IsIgnored: true } stop ? stop : null,
            Faketime = abilities.Faketime,
            OtherProgram = otherBinary is null ? null : NodeBinary.ProgramOf(otherBinary),
            Watched = SeccompLaunch.Of(plan, system.PeerPort),
        }));

        bool Has(FaultKind kind) => abilities.Of(kind) is { Works: true };
    }

    public async Task PrepareAsync(CancellationToken cancellation)
    {
        foreach (var sentence in await KernelSweep.EndOfNetnsAsync(_kernel, cancellation))
            _notices.Enqueue(sentence);
        foreach (var node in _options.Nodes)
            _disks[node] = await MakeDiskAsync(node, cancellation);
        if (_options.Faketime is not null)
            await HideSharedMemoryAsync(cancellation);
        _launcher.Prepare(SetHostNames);
        await _network.MakeAsync(cancellation);
    }

    /// <remarks>
    /// The node runs in its own session, because Ctrl-C is meant for the harness and would end other systems' nodes. Each program in the command replaces the
    /// previous one (execve), so the started process becomes the node.
    /// </remarks>
    public async Task<IWorldProcess> LaunchAsync(NodeEndpoint node, NodeLaunch launch, bool isOtherVersion, NodeLog log, CancellationToken cancellation)
    {
        var place = _network.NamespaceOf(node.Node);
        await _disks[node.Node].OpenAsync(cancellation);
        if (_addressChanges > 0)
            _hostNames!.Update(node.Node, node.Address);
        launch = WithFaketime(node.Node, launch);
        var (copy, program) = _images?.CreateCommand(node.Node, launch, _network.Environment)
            ?? ([], [.. isOtherVersion ? _options.OtherProgram ?? throw NoOther() : launch.InstalledProgram, .. launch.Arguments]);
        var here = SystemCalls.RealPathOf(DataOf(node.Node)) ?? DataOf(node.Node);
        var data = new DataPaths(here, _images is null ? here : _images.DataPathOf(node.Node));
        string[] command = ["setsid", .. copy, .. _network.Wrap(node.Node, data, ["nsenter", $"--net={place}", "--", .. program])];
        command = _options.IgnoredStopSignal is { } stop ? ["env", $"--default-signal={stop.Number}", .. command] : command;
        command = _options.Watched?.Command(command) ?? command;
        var started = _images is null
            ? await _launcher.StartAsync(node.Node, command, launch.Environment, launch.Directory)
            : await _launcher.StartAsync(node.Node, command, environment: []);
        if (launch.HasEmptyInput || _images is not null) // An engine gives its containers no input either.
            started.StandardInput.Close();
        var process = new WorldProcess(started, log, place, DataOf(node.Node)) { IsPidItsOwn = Steps is null };
        _processes.Add(process);
        _network.Started(node.Node, process.Pid);
        if (_options.Watched is { } watched)
            await watched.AttachAsync(_kernel, node, process.Pid, cancellation);
        if (_options.CountsMemory)
            await JoinGroupAsync(process, node.Node, cancellation);
        return process;
    }

    /// <remarks>
    /// The change is confirmed in the hosts file that the other nodes see. The node's next start confirms the new address.
    /// </remarks>
    public async Task<FaultEffect> ChangeAddressAsync(NodeEndpoint node, CancellationToken cancellation)
    {
        if (_hostNames is null || _network is not NetnsNetwork bridge)
            return new(false, "the nodes have no hosts file of their own");
        var old = node.Address;
        _hostNames.Update(node.Node, address: null);
        node.MoveTo(await bridge.ChangeAddressAsync(_options.Nodes.IndexOf(node.Node), cancellation));
        _addressChanges++;
        var isGone = !_processes.Any(peer => peer.IsAlive && HostNames.Resolves(peer.Pid, node.Node));
        return new(isGone, $"its address changed from {old} to {node.Address}, and its name {(isGone ? "no longer" : "still")} resolves");
    }

    public INodeDisk DiskOf(NodeEndpoint node) => _disks[node.Node];

    public FaketimePlace? FaketimeOf(string node) =>
        _options.Faketime is { } library ? new FaketimePlace(library, Path.Combine(DirectoryOf(node), "faketime", "now")) : null;

    public async Task<long?> LimitMemoryAsync(IWorldProcess process, long? bytes, CancellationToken cancellation) =>
        (await _kernel.AskAsync(new LimitMemory(process.Pid, bytes), cancellation)).LimitBytes;

    public async ValueTask DisposeAsync()
    {
        try
        {
            foreach (var process in _processes.Where(process => process.IsAlive))
                Signal.Kill.SendTo(process.Pid);
            // A process that waits for a frozen disk exits only after the thaw, which follows below.
            await ((Task)AllEndedAsync()).WaitAsync(ExitTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await LeaveDataAsync();
            await _kernel.DisposeAsync();
            await AllEndedAsync().WaitAsync(ExitTimeout);
            await _network.RemoveAsync();
            _images?.Dispose();
        }
        finally
        {
            _network.Dispose();
            _launcher.Dispose();
            _hostNames?.Dispose();
        }
    }

    private NodeEndpoint EndpointOf(string node, int index) => _options.Containers is not { } containers
        ? new(node, _network.AddressOf(index), DataOf(node))
        : new(node, _network.AddressOf(index), containers.DataPath ?? "")
        {
            Shared = containers.Ports is { } ports ? new(ports[node], ImmutableSortedDictionary<string, string>.Empty) : null,
        };

    /// <summary>
    /// Lets the nodes resolve each other's names. A failure is only a notice, because most nodes know each other by address.
    /// </summary>
    private void SetHostNames()
    {
        try
        {
            _hostNames = HostNames.SetForThisThread(Endpoints.ToDictionary(endpoint => endpoint.Node, endpoint => endpoint.Address));
        }
        catch (KernelException refused)
        {
            _notices.Enqueue($"nodes cannot find each other by name: {refused.Message}");
        }
    }

    /// <summary>Adds libfaketime to a launch if clock faults need it. Every start begins with the correct time.</summary>
    private NodeLaunch WithFaketime(string node, NodeLaunch launch)
    {
        if (FaketimeOf(node) is not { } place)
            return launch;
        Directory.CreateDirectory(Path.GetDirectoryName(place.File)!);
        File.WriteAllText(place.File, FaketimePlace.Truth);
        return launch.With(place.Environment);
    }

    /// <summary>
    /// Mounts a private /dev/shm. libfaketime creates files there that are named after its process id. Ids in a PID namespace are low, so
    /// other runs could use the same names, and killed processes leave their files. A separate mount avoids both, and disappears with the
    /// namespaces.
    /// </summary>
    private async Task HideSharedMemoryAsync(CancellationToken cancellation) =>
        await _kernel.DemandAsync("mount", ["-t", "tmpfs", "-o", "mode=1777", "tmpfs", "/dev/shm"], null, cancellation);

    /// <summary>
    /// Moves a process into its node's memory cgroup. If that fails, the process is killed, because the caller never gets its handle.
    /// </summary>
    private async Task JoinGroupAsync(WorldProcess process, string node, CancellationToken cancellation)
    {
        try
        {
            await _kernel.AskAsync(new JoinMemoryGroup(process.Pid, node), cancellation);
        }
        catch
        {
            Signal.Kill.SendTo(process.Pid);
            throw;
        }
    }

    private Task<int[]> AllEndedAsync() => Task.WhenAll(_processes.Select(process => process.Ended));

    private string DirectoryOf(string node) => Path.GetFullPath(Path.Combine(_options.RunDirectory, "nodes", node));

    private string DataOf(string node) => _options.HasOwnDisks ? NetnsDisk.DataIn(DirectoryOf(node)) : PlainDataOf(node);

    private string PlainDataOf(string node) => Path.Combine(DirectoryOf(node), "data");

    private async Task<INodeDisk> MakeDiskAsync(string node, CancellationToken cancellation)
    {
        if (!_options.HasOwnDisks)
            return new PlainDisk(Directory.CreateDirectory(DataOf(node)).FullName);
        var disk = new NetnsDisk(_kernel, DirectoryOf(node), _options.DiskSizeMib) { HasExt4Defaults = _options.HasExt4Defaults };
        await disk.MakeAsync(cancellation);
        return disk;
    }

    /// <summary>
    /// Copies the data of each disk to the run directory. Data that cannot be read, as on a failed disk, is skipped so that the cleanup
    /// continues.
    /// </summary>
    private async Task LeaveDataAsync()
    {
        foreach (var (node, disk) in _disks.Where(disk => disk.Value is NetnsDisk))
        {
            try
            {
                await ((NetnsDisk)disk).LeaveDataAsync(PlainDataOf(node), CancellationToken.None);
            }
            catch (KernelException lost)
            {
                _notices.Enqueue($"the data of node {node} could not be saved: {lost.Message}");
            }
        }
    }

    private static ClusterException NoOther() => new("there is no other version of the node: set one with --other-node-binary");
}

internal sealed record NetnsOptions
{
    public required ImmutableArray<string> Nodes { get; init; }

    /// <summary>Each node gets <c>nodes/ID/data</c> here. The data remain after the run.</summary>
    public required string RunDirectory { get; init; }

    /// <summary>
    /// Whether each node gets a memory control group, which memory faults need. An empty group is the only thing that a killed harness leaves behind.
    /// </summary>
    public bool CountsMemory { get; init; }

    /// <summary>Whether each node gets its own disk, which power and disk faults need. Requires root.</summary>
    public bool HasOwnDisks { get; init; }

    public int DiskSizeMib { get; init; } = Systems.SystemFactory.DefaultDiskSizeMib;

    /// <inheritdoc cref="Plan.Ext4Defaults"/>
    public bool HasExt4Defaults { get; init; }

    /// <summary>
    /// The nodes' stop signal if the harness itself ignores it, in which case nodes must not inherit that; otherwise null.
    /// </summary>
    public Signal? IgnoredStopSignal { get; init; }

    /// <summary>The images in which nodes run; null if they run in this machine's files.</summary>
    public ExportedContainers? Containers { get; init; }

    /// <summary>Creates the network; null for a bridge.</summary>
    public Func<IKernel, INodeNetwork>? Network { get; init; }

    /// <summary>The libfaketime with which nodes are started; null if clock faults do not need it.</summary>
    public string? Faketime { get; init; }

    /// <summary>How to start nodes so that faults can be injected at their system calls; null if the plan has no such faults.</summary>
    public SeccompLaunch? Watched { get; init; }

    /// <summary>The program of the other version, with arguments that precede the node's own; null if there is none.</summary>
    public ImmutableArray<string>? OtherProgram { get; init; }
}
