using System.Collections.Immutable;
using RaftTorture.Linux;
using RaftTorture.Linux.Cleanup;
using RaftTorture.Linux.Processes;
using RaftTorture.Running.Clusters;
using RaftTorture.Running.Execution;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Systems;
using RaftTorture.Systems.Reference;
using RaftTorture.TestKit;
using RaftTorture.Worlds;
using RaftTorture.Worlds.Local;
using RaftTorture.Worlds.Local.Network;
using RaftTorture.Worlds.Nodes;

namespace RaftTorture.WorldKit;

/// <summary>The settings of a cluster in the <c>local</c> world, which has fake nodes by default.</summary>
internal sealed record LocalSetup
{
    public required string Directory { get; init; }

    public int Nodes { get; init; } = 3;

    /// <summary>Whether the system calls of the nodes are watched, so that faults can be injected there.</summary>
    public bool StrikesPoints { get; init; }

    public string NodeBinary { get; init; } = FakeNode.Binary;

    public NodeAbilities Abilities { get; init; } = NodeAbilities.All;

    public int? SnapshotThreshold { get; init; }

    public ImmutableArray<string> NodeArguments { get; init; } = [];

    public ValueShape ValueShape { get; init; } = ValueShape.Scalar;

    public TimeSpan ReadyPatience { get; init; } = Hang.Limit;

    public FaultActuators FaultActuators { get; init; } = FaultActuators.Real;

    public RunRegistry? RunRegistry { get; init; }

    public SignalingKernel Kernel { get; } = new();

    public async Task<WorldCluster> CreateAsync()
    {
        var system = new ReferenceSystem(new ReferenceSystemOptions
        {
            Program = RaftTorture.Systems.Reference.NodeBinary.ProgramOf(NodeBinary),
            Abilities = Abilities,
            ClusterId = Path.GetFileName(Directory),
            Token = new AdminToken(Path.Combine(Directory, "admin-token")),
            SnapshotThreshold = SnapshotThreshold,
            ExtraArguments = NodeArguments,
            ValueShape = ValueShape,
        });
        Kernel.Signal = FaultActuators.Signal;
        ImmutableArray<string> nodes = [.. Enumerable.Range(1, Nodes).Select(number => $"n{number}")];
        var plan = new Plan { Seed = 0, Nodes = nodes, Nemesis = StrikesPoints ? ["point"] : [] };
        var abilities = await LocalWorld.AbilitiesAsync(system, StrikesPoints ? [FaultKind.Point] : [], CancellationToken.None);
        var setup = new ClusterSetup(plan, SystemFactory.Of(system), system, abilities, Directory, Path.GetFileName(Directory))
        {
            ReadyTimeout = ReadyPatience,
        };
        return new WorldCluster(setup, new LocalWorld(setup)
        {
            RunRegistry = RunRegistry ?? new RunRegistry(World.RegistryIn(Directory)),
            SetShape = FaultActuators.Shape,
            Kernel = Kernel,
        });
    }
}

/// <summary>
/// The two actions that cause faults in the <c>local</c> world. Tests replace them with no-ops, to check that faults are then not
/// confirmed.
/// </summary>
/// <param name="Shape">Sets the shape of one direction of a link.</param>
/// <param name="Signal">Sends a signal to a process.</param>
internal sealed record FaultActuators(SetLinkShape Shape, Action<int, Signal> Signal)
{
    public static readonly FaultActuators Real = new(
        static (proxy, direction, shape) => proxy.Reshape(direction, shape),
        static (pid, signal) => signal.SendTo(pid));
}

/// <summary>This machine's kernel with another way to send signals.</summary>
internal sealed class SignalingKernel : IKernel
{
    private readonly OwnKernel _kernel = new();

    public Action<int, Signal> Signal { get; set; } = FaultActuators.Real.Signal;

    public Task<TReply> AskAsync<TReply>(KernelRequest<TReply> request, CancellationToken cancellation)
        where TReply : notnull
    {
        if (request is not SendSignal send)
            return _kernel.AskAsync(request, cancellation);
        Signal(send.Pid, send.Signal);
        return Task.FromResult((TReply)(object)EmptyReply.It);
    }

    public ValueTask DisposeAsync() => _kernel.DisposeAsync();
}

/// <summary>A cluster in the <c>local</c> world, with its own temporary directory and run registry.</summary>
internal sealed class World : IAsyncDisposable
{
    private readonly TemporaryDirectory _directory;
    private readonly SignalingKernel _kernel;

    private World(TemporaryDirectory directory, SignalingKernel kernel, WorldCluster cluster) => (_directory, _kernel, Cluster) = (directory, kernel, cluster);

    public WorldCluster Cluster { get; }

    public string Directory => _directory.Path;

    public static string RegistryIn(string directory) => Path.Combine(directory, "registry");

    public static async Task<World> CreateAsync(Func<LocalSetup, LocalSetup>? with = null)
    {
        var directory = new TemporaryDirectory();
        var setup = new LocalSetup { Directory = directory.Path };
        return new World(directory, setup.Kernel, await (with is null ? setup : with(setup)).CreateAsync());
    }

    public static async Task<World> StartAsync(Func<LocalSetup, LocalSetup>? with = null)
    {
        var world = await CreateAsync(with);
        try
        {
            await world.Cluster.StartAsync(CancellationToken.None);
            return world;
        }
        catch (ClusterException)
        {
            await world.DisposeAsync();
            throw;
        }
    }

    /// <summary>Makes the node exit at once whenever it is started from now on.</summary>
    public void BreakNode(string id) =>
        File.WriteAllText(Path.Combine(System.IO.Directory.CreateDirectory(Path.Combine(Directory, "nodes", id, "data")).FullName, FakeNode.Cheese), "");

    public string LogOf(string id) => File.ReadAllText(Path.Combine(Directory, "nodes", id, "node.log"));

    public async ValueTask DisposeAsync()
    {
        _kernel.Signal = FaultActuators.Real.Signal;
        await Cluster.DisposeAsync();
        _directory.Dispose();
    }
}
