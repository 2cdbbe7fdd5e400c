using RaftTorture.Linux.Cleanup;
using RaftTorture.Linux.Clocks.Faketime;
using RaftTorture.Linux.Disks;
using RaftTorture.Linux.Memory;
using RaftTorture.Linux.Namespaces;
using RaftTorture.Linux.Programs;
using RaftTorture.Running.Lockstep;
using RaftTorture.Scenarios.Faults.Points;
using RaftTorture.Systems.Reference;

namespace RaftTorture.Worlds.Netns;

/// <summary>The <c>netns</c> world: node processes, each in its own network namespace, connected by a bridge.</summary>
/// <remarks>Everything is inside namespaces that end with the harness (<see cref="NetnsReexec"/>), so a killed harness leaves nothing behind.</remarks>
internal sealed class NetnsWorld : IWorld
{
    private static readonly TimeSpan ExitTimeout = TimeSpan.FromSeconds(5);

    private readonly ClusterSetup _setup;
    private readonly ExportedContainers? _containers;
    private readonly OwnKernel _kernel = new();
    private readonly LauncherThread _launcher = new();
    private readonly INodeNetwork _network;
    private readonly ImageLauncher? _images;
    private readonly Dictionary<string, INodeDisk> _disks = [];
    private readonly ConcurrentBag<NodeProcess> _processes = [];
    private readonly ConcurrentQueue<string> _notices = new();
    private volatile HostNames? _hostNames;
    private volatile int _addressChanges;

    /// <param name="containers">The images in which nodes run; null if they run in this machine's files.</param>
    /// <param name="createNetwork">Null for a bridge.</param>
    public NetnsWorld(ClusterSetup setup, ExportedContainers? containers = null, Func<IKernel, INodeNetwork>? createNetwork = null)
    {
        (_setup, _containers) = (setup, containers);
        _network = createNetwork?.Invoke(_kernel) ?? new NetnsNetwork(_kernel, setup.Plan.Nodes);
        Endpoints = [.. setup.Plan.Nodes.Select(EndpointOf)];
        _images = containers is null ? null : new ImageLauncher(containers, Endpoints, DataOf);
    }

    /// <summary>The program of the other version, with arguments that precede the node's own; null if there is none.</summary>
    public ImmutableArray<string>? OtherProgram { get; init; }

    /// <summary>The nodes' stop signal if the harness itself ignores it, which nodes must not inherit; otherwise null.</summary>
    public Signal? IgnoredStopSignal { get; init; }

    public IKernel Kernel => _kernel;

    public IReadOnlyList<NodeEndpoint> Endpoints { get; }

    public ISteppedWorld? Steps => _network as ISteppedWorld;

    public int AddressChanges => _addressChanges;

    public IReadOnlyList<string> Notices => [.. _notices];

    /// <summary>Whether each node gets its own disk, which power cuts and disk faults need. That requires root.</summary>
    private bool HasOwnDisks =>
        _setup.Abilities.HasAny(FaultKind.Power, FaultKind.Disk)
        || (_setup.Abilities.HasAny(FaultKind.Point) && PlannedStrikes.NeedsDisks(_setup.Plan));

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
        return PreparedWorld.For(plan, factory, abilities, setup => new NetnsWorld(setup)
        {
            IgnoredStopSignal = Signals.Parse(setup.Operations.StopSignal) is { IsIgnored: true } stop ? stop : null,
            OtherProgram = otherBinary is null ? null : NodeBinary.ProgramOf(otherBinary),
        });
    }

    public async Task PrepareAsync(CancellationToken cancellation)
    {
        foreach (var sentence in await KernelSweep.EndOfNetnsAsync(_kernel, cancellation))
            _notices.Enqueue(sentence);
        foreach (var node in _setup.Plan.Nodes)
            _disks[node] = await MakeDiskAsync(node, cancellation);
        if (_setup.Abilities.Faketime is not null)
            await HideSharedMemoryAsync(cancellation);
        _hostNames = await _launcher.RunAsync(SetHostNames);
        await _network.MakeAsync(cancellation);
    }

    /// <remarks>
    /// Each program in the command replaces the previous one (execve), so the started process becomes the node. It is not tied to the
    /// harness, because it ends with the harness's PID namespace.
    /// </remarks>
    public async Task<INodeProcess> LaunchAsync(
        NodeEndpoint node, NodeLaunch launch, bool isOtherVersion, NodeLog log, CancellationToken cancellation)
    {
        var place = _network.NamespaceOf(node.Node);
        await _disks[node.Node].OpenAsync(cancellation);
        if (_addressChanges > 0)
            _hostNames!.Update(node.Node, node.Address);
        launch = WithFaketime(node.Node, launch);
        if (isOtherVersion && OtherProgram is null && _images is null)
            throw new ClusterException("there is no other version of the node: set one with --other-node-binary");
        var (copy, program) = _images?.CreateCommand(node.Node, launch, _network.Environment)
            ?? ([], [.. isOtherVersion ? OtherProgram!.Value : launch.InstalledProgram, .. launch.Arguments]);
        var here = SystemCalls.RealPathOf(DataOf(node.Node)) ?? DataOf(node.Node);
        var data = new DataPaths(here, _images is null ? here : _images.DataPathOf(node.Node));
        string[] command = [.. copy, .. _network.Wrap(node.Node, data, ["nsenter", $"--net={place}", "--", .. program])];
        command = IgnoredStopSignal is { } stop ? ["env", $"--default-signal={stop.Number}", .. command] : command;
        var watched = SeccompLaunch.Of(_setup);
        command = watched?.Command(command) ?? command;
        var started = await _launcher.RunAsync(() => _images is null
            ? ProcessLauncher.Start(node.Node, command, launch.Environment, launch.Directory, isTied: false)
            : ProcessLauncher.Start(node.Node, command, environment: [], directory: null, isTied: false));
        if (launch.HasEmptyInput || _images is not null) // An engine gives its containers no input either.
            started.StandardInput.Close();
        var process = new NodeProcess(started, log, DataOf(node.Node)) { NetworkNamespace = place, IsPidItsOwn = Steps is null };
        _processes.Add(process);
        _network.Started(node.Node, process.Pid);
        if (watched is not null)
            await watched.AttachAsync(_kernel, node, process, cancellation);
        if (_setup.Abilities.HasAny(FaultKind.Memory))
            await process.KillIfFailsAsync(_kernel.AskAsync(new JoinMemoryGroup(process.Pid, node.Node), cancellation));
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
        node.MoveTo(await bridge.ChangeAddressAsync(_setup.Plan.Nodes.IndexOf(node.Node), cancellation));
        _addressChanges++;
        var isGone = !_processes.Any(peer => peer.IsAlive && HostNames.Resolves(peer.Pid, node.Node));
        return new(isGone, $"its address changed from {old} to {node.Address}, and its name {(isGone ? "no longer" : "still")} resolves");
    }

    public INodeDisk DiskOf(NodeEndpoint node) => _disks[node.Node];

    public FaketimePlace? FaketimeOf(string node) =>
        _setup.Abilities.Faketime is { } library ? new(library, Path.Combine(_setup.DirectoryOf(node), "faketime", "now")) : null;

    public async ValueTask DisposeAsync()
    {
        try
        {
            foreach (var process in _processes.Where(process => process.IsAlive))
                Signal.Kill.SendTo(process.Pid);
            // A process that waits for a frozen disk exits only after the thaw, which follows below.
            await AllEndedAsync().EndsWithinAsync(ExitTimeout);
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

    private NodeEndpoint EndpointOf(string node, int index) => _containers is not { } containers
        ? new(node, _network.AddressOf(index), _network.DataPathOf(index, DataOf(node)))
        : new(node, _network.AddressOf(index), containers.DataPath ?? "")
        {
            Shared = containers.Ports is { } ports ? new(ports[node], ImmutableSortedDictionary<string, string>.Empty) : null,
        };

    /// <summary>
    /// Lets the nodes resolve each other's names. A failure is only a notice, because most nodes know each other by address.
    /// </summary>
    private HostNames? SetHostNames()
    {
        try
        {
            return HostNames.SetForThisThread(Endpoints.ToDictionary(endpoint => endpoint.Node, endpoint => endpoint.Address));
        }
        catch (KernelException refused)
        {
            _notices.Enqueue($"nodes cannot find each other by name: {refused.Message}");
            return null;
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

    private Task<int[]> AllEndedAsync() => Task.WhenAll(_processes.Select(process => process.Ended));

    private string DataOf(string node) => HasOwnDisks ? NetnsDisk.DataIn(_setup.DirectoryOf(node)) : _setup.DataOf(node);

    private async Task<INodeDisk> MakeDiskAsync(string node, CancellationToken cancellation)
    {
        if (!HasOwnDisks)
            return new PlainDisk(Directory.CreateDirectory(DataOf(node)).FullName);
        var disk = new NetnsDisk(_kernel, _setup.DirectoryOf(node), _setup.Factory.DiskSizeMib, _setup.Plan.Ext4Defaults);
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
                await ((NetnsDisk)disk).LeaveDataAsync(_setup.DataOf(node), CancellationToken.None);
            }
            catch (KernelException lost)
            {
                _notices.Enqueue($"the data of node {node} could not be saved: {lost.Message}");
            }
        }
    }
}
