using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Net;
using RaftTorture.Linux;
using RaftTorture.Linux.Cleanup;
using RaftTorture.Linux.Processes;
using RaftTorture.Running.Clusters;
using RaftTorture.Scenarios;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Systems;
using RaftTorture.Worlds.Local.Faults;
using RaftTorture.Worlds.Local.Network;
using RaftTorture.Worlds.Loopback;
using RaftTorture.Worlds.Netns;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.Worlds.Local;

/// <summary>Node processes on loopback, with a proxy of the harness for each directed link between peers. Works on every operating system.</summary>
/// <remarks>Clients connect to the nodes directly.</remarks>
internal sealed class LocalWorld(LocalWorldOptions options) : IWorld
{
    /// <summary>Nodes get no libfaketime here, because it would leave files of killed nodes in /dev/shm.</summary>
    public const string WhyNoFaketime = "which only the netns and docker worlds load";

    /// <summary>Whether the kernel can end nodes with this process. Without that, the next run ends those of a killed one.</summary>
    private static readonly bool CanTie = OperatingSystem.IsLinux() && File.Exists("/usr/bin/setpriv");

    /// <summary>Gives a node its own session, where possible: Ctrl-C goes to a process group, and is meant for the harness.</summary>
    private static readonly string[] OwnSession = OperatingSystem.IsLinux() && File.Exists("/usr/bin/setsid") ? ["/usr/bin/setsid"] : [];

    private static readonly Ability Proxies = new(true, "proxies in the harness");

    private static readonly Ability NoPause =
        Ability.Missing(
            "Windows cannot pause a process (SIGSTOP is POSIX)", $"{WorldCatalog.AdviceToOmit("pause")}, or run on Linux or macOS");

    private readonly string _mark = $"{Guid.NewGuid():n}";
    private readonly ProcessLauncher _launcher = new();
    private readonly ConcurrentDictionary<string, WorldProcess> _processes = new();
    private readonly ConcurrentQueue<string> _notices = new();
    private readonly List<PortReservation> _ports = [];
    private LocalNetwork? _network;
    private BrokenGreetings? _greetings;

    public IKernel Kernel { get; } = options.Kernel ?? new OwnKernel();

    public IReadOnlyList<NodeEndpoint> Endpoints { get; private set; } = [];

    public IReadOnlyList<string> Notices => [.. _notices];

    public IReadOnlyDictionary<string, MessagesSeen> Messages => _network?.Messages.Seen ?? ImmutableDictionary<string, MessagesSeen>.Empty;

    /// <param name="factory">A system whose nodes can share an address.</param>
    /// <exception cref="PlanException">The system does not support the plan.</exception>
    public static async Task<PreparedWorld> OpenAsync(Plan plan, SystemFactory factory, CancellationToken cancellation)
    {
        var kinds = NemesisCatalog.Kinds(plan);
        var abilities = await factory.AskAsync(plan, system =>
        {
            WorldAbilities.Demand(plan, system);
            return AbilitiesAsync(system, kinds, cancellation, ClockMethods.Parse(plan.ClockMethod));
        });
        var isReference = plan.System == Plan.ReferenceSystem;
        var world = PreparedWorld.For(plan, factory, abilities, (system, runDirectory, runId) => new LocalWorld(new LocalWorldOptions
        {
            Nodes = plan.Nodes,
            RunDirectory = runDirectory,
            RunId = runId,
            Ports = [.. system.ServedPorts.Append(system.PeerPort).Distinct()],
            PeerPort = system.PeerPort,
            Seed = plan.Seed,
            IsOfOthers = !isReference,
            BreaksGreetings = isReference,
            HasProxies = isReference || kinds.Any(kind => kind is FaultKind.Partition or FaultKind.Packet),
            Watched = SeccompLaunch.Of(plan, system.PeerPort),
        }));
        return isReference && !plan.Nemesis.Contains(FaultKind.Clock.Word()) && abilities.Of(FaultKind.Clock) is { Works: false } clock
            ? world with { Warnings = [$"this run has no clock faults: {clock.Words}"] }
            : world;
    }

    /// <summary>The faults that a system supports here.</summary>
    /// <param name="asked">Crash points and clock faults are probed only if they are among these, because each starts a process.</param>
    public static async Task<WorldAbilities> AbilitiesAsync(
        ISystem system, IEnumerable<FaultKind> asked, CancellationToken cancellation, ClockMethod clockMethod = ClockMethod.Auto)
    {
        await using var kernel = new OwnKernel();
        FaultKind[] kinds =
        [
            FaultKind.Kill, FaultKind.Pause, FaultKind.Transfer, FaultKind.Snapshot, FaultKind.Membership,
            .. asked.Where(kind => kind is FaultKind.Point or FaultKind.Clock),
        ];
        return (await WorldAbilities.ProbeAsync(system, kernel, kinds, cancellation, clockMethod, WhyNoFaketime))
            .With(FaultKind.Partition, Proxies)
            .With(FaultKind.Packet, Proxies with { Words = $"{Proxies.Words}; only delay, jitter and rate" })
            .Except(FaultKind.Pause, OperatingSystem.IsWindows() ? NoPause : null);
    }

    /// <remarks>All ports are reserved before any node may listen on its own, so that none takes that of another.</remarks>
    public async Task PrepareAsync(CancellationToken cancellation)
    {
        foreach (var sentence in options.RunRegistry.End())
            _notices.Enqueue(sentence);
        foreach (var sentence in OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess ? await KernelSweep.EndOfNetnsAsync(Kernel, cancellation) : [])
            _notices.Enqueue(sentence);
        try
        {
            var ports = options.Nodes.ToDictionary(node => node, _ => options.Ports.ToImmutableSortedDictionary(port => port, _ => Reserve()));
            var peerPorts = ports.ToDictionary(node => node.Key, node => new IPEndPoint(IPAddress.Loopback, node.Value[options.PeerPort]));
            _network = new LocalNetwork(peerPorts, new SeededRandom(options.Seed).Fork("links"), options.SetShape);
            _greetings = options.BreaksGreetings ? new BrokenGreetings(peerPorts) : null;
            Endpoints = [.. options.Nodes.Select(node => EndpointOf(node, new SharedAddress(ports[node], ProxiesOf(node, _network))))];
        }
        catch (Exception failure) when (Shortage.IsCauseOf(failure))
        {
            throw Shortage.ToClusterException(failure);
        }

        _ports.ForEach(port => port.AllowListening());
    }

    public async Task<IWorldProcess> LaunchAsync(NodeEndpoint node, NodeLaunch launch, bool isOtherVersion, NodeLog log, CancellationToken cancellation)
    {
        string[] tie = options.IsOfOthers && CanTie ? ["setpriv", "--pdeathsig", "KILL"] : [];
        string[] command = [.. OwnSession, .. tie, .. launch.InstalledProgram, .. launch.Arguments];
        var environment = launch.Environment.SetItem(MarkedProcesses.Variable, _mark);
        var process = await _launcher.StartAsync(node.Node, options.Watched?.Command(command) ?? command, environment, launch.Directory);
        if (launch.HasEmptyInput)
            process.StandardInput.Close();
        var started = new WorldProcess(process, log, "/proc/self/ns/net", node.DataDirectory);
        _processes[node.Node] = started;
        options.RunRegistry.Register(options.RunId, _processes.Values.Select(each => each.Identity).OfType<ProcessIdentity>());
        if (options.Watched is { } watched)
            await watched.AttachAsync(Kernel, node, started.Pid, cancellation);
        return started;
    }

    public IInjector? InjectorOf(FaultKind kind) => kind switch
    {
        FaultKind.Partition => new PartitionInjector(_network!, _greetings),
        FaultKind.Packet => new PacketInjector(_network!),
        _ => null,
    };

    public INodeDisk DiskOf(NodeEndpoint node) => new PlainDisk(node.DataDirectory);

    public Task<long?> LimitMemoryAsync(IWorldProcess started, long? bytes, CancellationToken cancellation) =>
        throw new KernelException("the local world cannot limit memory");

    public async ValueTask DisposeAsync()
    {
        try
        {
            foreach (var started in _processes.Values.Where(started => started.IsAlive))
                Signal.Kill.SendTo(started.Pid);
            if (options.IsOfOthers && OperatingSystem.IsLinux())
                MarkedProcesses.Kill(_mark);
            await Task.WhenAll(_processes.Values.Select(started => started.Ended));
            _greetings?.Dispose();
            if (_network is not null)
                await _network.DisposeAsync();
        }
        finally
        {
            _ports.ForEach(port => port.Dispose());
            _launcher.Dispose();
            await Kernel.DisposeAsync();
        }

        options.RunRegistry.Unregister(options.RunId);
    }

    private int Reserve()
    {
        _ports.Add(new PortReservation());
        return _ports[^1].Address.Port;
    }

    private NodeEndpoint EndpointOf(string node, SharedAddress shared)
    {
        var data = Path.GetFullPath(Path.Combine(options.RunDirectory, "nodes", node, "data"));
        Directory.CreateDirectory(data);
        return new NodeEndpoint(node, IPAddress.Loopback, data) { Shared = shared };
    }

    private ImmutableSortedDictionary<string, string> ProxiesOf(string node, LocalNetwork network) =>
        options.Nodes.Where(peer => peer != node && options.HasProxies).ToImmutableSortedDictionary(peer => peer, peer => $"{network[new Link(node, peer)].Address}");
}

internal sealed record LocalWorldOptions
{
    public required ImmutableArray<string> Nodes { get; init; }

    /// <summary>Each node gets <c>nodes/ID/data</c> here. The data remain after the run.</summary>
    public required string RunDirectory { get; init; }

    /// <summary>Identifies the run in the registry.</summary>
    public required string RunId { get; init; }

    /// <summary>All ports of the system. Each node gets others in their place.</summary>
    public required ImmutableArray<int> Ports { get; init; }

    /// <summary>The one of them that peers connect to.</summary>
    public required int PeerPort { get; init; }

    /// <summary>Whether nodes connect to each other through proxies, which partitions and packet faults need. A node then has another address for each peer.</summary>
    public bool HasProxies { get; init; } = true;

    /// <summary>Whether the nodes are no reference nodes, which end with their harness by themselves and start no other processes.</summary>
    public bool IsOfOthers { get; init; }

    /// <summary>Whether each partition also leaves <see cref="BrokenGreetings"/> behind, for reference nodes.</summary>
    public bool BreaksGreetings { get; init; }

    /// <summary>How to start nodes whose system calls are struck; null if none are.</summary>
    public SeccompLaunch? Watched { get; init; }

    /// <summary>Seed for the jitter of links.</summary>
    public long Seed { get; init; }

    public RunRegistry RunRegistry { get; init; } = RunRegistry.OfThisMachine;

    public SetLinkShape SetShape { get; init; } = static (proxy, direction, shape) => proxy.Reshape(direction, shape);

    /// <summary>Sends the signals of faults; null for this machine's own kernel. The world disposes it.</summary>
    public IKernel? Kernel { get; init; }
}
