using RaftTorture.Linux.Cleanup;
using RaftTorture.Scenarios;
using RaftTorture.Systems.Reference;
using RaftTorture.Worlds.Local.Faults;
using RaftTorture.Worlds.Local.Network;
using RaftTorture.Worlds.Netns;

namespace RaftTorture.Worlds.Local;

/// <summary>
/// Node processes on loopback. They need no privileges, so tests can use this world. Nodes that can share an address run on every operating
/// system, with a proxy of the harness for each directed link. Others get an address each, and have no network faults.
/// </summary>
/// <remarks>Clients connect to the nodes directly.</remarks>
internal sealed class LocalWorld(ClusterSetup setup) : IWorld
{
    /// <summary>Nodes get no libfaketime here, because it would leave files of killed nodes in /dev/shm.</summary>
    private const string WhyNoFaketime = "which only the netns and docker worlds load";

    /// <summary>The environment variable that marks the nodes. Their children inherit it, even in sessions of their own.</summary>
    private const string MarkVariable = "RAFTTORTURE_LOOPBACK";

    private static readonly Ability Proxies = new(true, "proxies in the harness");

    private static readonly Ability NoPause =
        Ability.Missing(
            "Windows cannot pause a process (SIGSTOP is POSIX)", $"{WorldCatalog.AdviceToOmit("pause")}, or run on Linux or macOS");

    private static readonly Ability NoKernel =
        Ability.Missing("processes on loopback have no network or disk of their own", "use --world netns or --world docker");

    private readonly string _mark = $"{Guid.NewGuid():n}";
    private readonly ConcurrentDictionary<string, NodeProcess> _processes = new();
    private readonly List<string> _notices = [];
    private readonly List<PortReservation> _ports = [];
    private LocalNetwork? _network;
    private BrokenGreetings? _greetings;

    public IKernel Kernel { get; init; } = new OwnKernel();

    public RunRegistry RunRegistry { get; init; } = RunRegistry.OfThisMachine;

    public SetLinkShape SetShape { get; init; } = static (proxy, direction, shape) => proxy.Reshape(direction, shape);

    public IReadOnlyList<NodeEndpoint> Endpoints { get; private set; } = [];

    public IReadOnlyList<string> Notices => [.. _notices];

    public IReadOnlyDictionary<string, MessagesSeen> Messages => _network?.Messages.Seen ?? ImmutableDictionary<string, MessagesSeen>.Empty;

    /// <summary>Whether the nodes are not reference nodes, which end with their harness and start no other processes.</summary>
    private bool IsOfOthers => setup.System is not ReferenceSystem;

    /// <exception cref="PlanException">The system does not support the plan.</exception>
    /// <exception cref="ClusterException">The nodes need an address each, and this platform has only one.</exception>
    public static async Task<PreparedWorld> OpenAsync(Plan plan, SystemFactory factory, CancellationToken cancellation)
    {
        var abilities = factory.Ask(plan, system => system.CanShareAddress)
            ? await factory.AskAsync(plan, system =>
            {
                WorldAbilities.Demand(plan, system);
                return AbilitiesAsync(system, NemesisCatalog.Kinds(plan), cancellation, ClockMethods.Parse(plan.ClockMethod));
            })
            : await AbilitiesWithoutProxiesAsync(plan, factory, cancellation);
        var world = PreparedWorld.For(plan, factory, abilities, setup => new LocalWorld(setup));
        var hasDefaultClock = plan.System == Plan.ReferenceSystem && !plan.Nemesis.Contains(FaultKind.Clock.Word());
        return hasDefaultClock && abilities.Of(FaultKind.Clock) is { Works: false } clock
            ? world with { Warnings = [$"this run has no clock faults: {clock.Words}"] }
            : world;
    }

    /// <summary>The faults that a system whose nodes share an address supports here.</summary>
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

    public async Task PrepareAsync(CancellationToken cancellation)
    {
        var isRoot = OperatingSystem.IsLinux() && Environment.IsPrivilegedProcess;
        _notices.AddRange(RunRegistry.End());
        _notices.AddRange(isRoot ? await KernelSweep.EndOfNetnsAsync(Kernel, cancellation) : []);
        try
        {
            Endpoints = setup.System.CanShareAddress ? ShareAddress() : SeparateAddresses();
        }
        catch (Exception failure) when (Shortage.IsCauseOf(failure))
        {
            throw Shortage.ToClusterException(failure);
        }

        foreach (var endpoint in Endpoints)
            Directory.CreateDirectory(endpoint.DataDirectory);
    }

    public async Task<INodeProcess> LaunchAsync(
        NodeEndpoint node, NodeLaunch launch, bool isOtherVersion, NodeLog log, CancellationToken cancellation)
    {
        var watched = SeccompLaunch.Of(setup);
        string[] command = [.. launch.InstalledProgram, .. launch.Arguments];
        var environment = launch.Environment.SetItem(MarkVariable, _mark);

        // A reference node ties itself to the thread that starts it, so it too needs the thread that .NET keeps for tied processes.
        var process = ProcessLauncher.Start(node.Node, watched?.Command(command) ?? command, environment, launch.Directory, isTied: true);
        if (launch.HasEmptyInput)
            process.StandardInput.Close();
        var started = new NodeProcess(process, log, node.DataDirectory);
        _processes[node.Node] = started;
        RunRegistry.Register(setup.RunId, _processes.Values.Select(each => each.Identity).OfType<ProcessIdentity>());
        if (watched is not null)
            await watched.AttachAsync(Kernel, node, started, cancellation);
        return started;
    }

    public IInjector? InjectorOf(FaultKind kind) => kind switch
    {
        FaultKind.Partition => new PartitionInjector(_network!, _greetings),
        FaultKind.Packet => new PacketInjector(_network!),
        _ => null,
    };

    public INodeDisk DiskOf(NodeEndpoint node) => new PlainDisk(node.DataDirectory);

    public async ValueTask DisposeAsync()
    {
        try
        {
            foreach (var started in _processes.Values.Where(started => started.IsAlive))
                Signal.Kill.SendTo(started.Pid);
            foreach (var pid in IsOfOthers && OperatingSystem.IsLinux() ? KernelFiles.ListProcesses().Where(HasMark) : [])
                Signal.Kill.SendTo(pid);
            await Task.WhenAll(_processes.Values.Select(started => started.Ended));
            _greetings?.Dispose();
            if (_network is not null)
                await _network.DisposeAsync();
        }
        finally
        {
            _ports.ForEach(port => port.Dispose());
            await Kernel.DisposeAsync();
        }

        RunRegistry.Unregister(setup.RunId);
    }

    private static async Task<WorldAbilities> AbilitiesWithoutProxiesAsync(Plan plan, SystemFactory factory, CancellationToken cancellation)
    {
        if (!OperatingSystem.IsLinux())
            throw new ClusterException("each node needs its own loopback address, which only Linux provides: use --world docker");
        await using var kernel = new OwnKernel();
        var abilities = await WorldAbilities.ProbeAsync(plan, factory, kernel, cancellation, WhyNoFaketime);
        foreach (var kind in Enum.GetValues<FaultKind>().Except([FaultKind.Kill, FaultKind.Pause, FaultKind.Clock, FaultKind.Point]))
            abilities = abilities.Except(kind, kind.IsAsked() ? null : NoKernel);
        return abilities;
    }

    private bool HasMark(int pid) => KernelFiles.ReadText($"/proc/{pid}/environ").Split('\0').Contains($"{MarkVariable}={_mark}");

    /// <summary>The addresses are random, so that concurrent clusters do not use the same ones.</summary>
    private NodeEndpoint[] SeparateAddresses()
    {
        var subnet = $"127.{Random.Shared.Next(1, 255)}.{Random.Shared.Next(255)}";
        return [.. setup.Plan.Nodes.Select((node, n) => new NodeEndpoint(node, IPAddress.Parse($"{subnet}.{n + 1}"), setup.DataOf(node)))];
    }

    /// <summary>Reserves all ports before any node may listen on its own, so that none takes that of another.</summary>
    private NodeEndpoint[] ShareAddress()
    {
        var (nodes, system) = (setup.Plan.Nodes, setup.System);
        var used = system.ServedPorts.Append(system.PeerPort).Distinct();
        var ports = nodes.ToDictionary(node => node, _ => used.ToImmutableSortedDictionary(port => port, _ => Reserve()));
        var peerPorts = ports.ToDictionary(node => node.Key, node => new IPEndPoint(IPAddress.Loopback, node.Value[system.PeerPort]));
        _network = new LocalNetwork(peerPorts, new SeededRandom(setup.Plan.Seed).Fork("links"), SetShape);
        _greetings = setup.IsReference ? new BrokenGreetings(peerPorts) : null;
        _ports.ForEach(port => port.AllowListening());
        return [.. nodes.Select(EndpointOf)];

        NodeEndpoint EndpointOf(string node)
        {
            // With proxies a node has another address for each peer, which not every system accepts.
            var links = _network.Links.Where(link => link.From == node && (setup.HasNetworkFaults || setup.IsReference));
            var proxies = links.ToImmutableSortedDictionary(link => link.To, link => $"{_network[link].Address}");
            return new(node, IPAddress.Loopback, setup.DataOf(node)) { Shared = new(ports[node], proxies) };
        }
    }

    private int Reserve()
    {
        _ports.Add(new PortReservation());
        return _ports[^1].Address.Port;
    }
}
