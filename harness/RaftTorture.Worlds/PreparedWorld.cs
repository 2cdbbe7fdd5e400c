namespace RaftTorture.Worlds;

/// <summary>A world that is ready for a plan: it declares the faults that work on this machine, and creates the cluster.</summary>
/// <remarks>The cluster takes over whatever the world has started. Without a cluster, disposal removes it.</remarks>
/// <param name="Node">The program or image under test, as the report names it.</param>
/// <param name="WhyUnsupported">See <see cref="ICluster.WhyUnsupported"/>.</param>
public sealed record PreparedWorld(string Node, Func<FaultKind, string?> WhyUnsupported, CreateCluster Create) : IAsyncDisposable
{
    /// <summary>
    /// What the world cannot do here, or leaves out of the system's configuration. They are printed before any node starts.
    /// </summary>
    internal IReadOnlyList<string> Warnings { get; init; } = [];

    private Func<Task> ReleaseAsync { get; init; } = () => Task.CompletedTask;

    public async ValueTask DisposeAsync() => await ReleaseAsync();

    /// <summary>A world whose clusters are <see cref="WorldCluster"/>s.</summary>
    /// <param name="releaseAsync">Removes what was started for the world, unless a cluster has taken it over; null if nothing was.</param>
    internal static PreparedWorld For(
        Plan plan, SystemFactory factory, WorldAbilities abilities, Func<ClusterSetup, IWorld> createWorld, Func<Task>? releaseAsync = null)
    {
        return new(plan.System, abilities.WhyUnsupported, Create) { ReleaseAsync = () => releaseAsync?.Invoke() ?? Task.CompletedTask };

        WorldCluster Create(string runDirectory, string runId)
        {
            var context = new SystemContext(plan) { RunDirectory = Path.GetFullPath(runDirectory), RunId = runId };
            var setup = new ClusterSetup(plan, factory, factory.Make(context), abilities, runDirectory, runId)
            {
                OtherVersion = factory.Other?.Make(context),
            };
            var cluster = new WorldCluster(setup, createWorld(setup));
            releaseAsync = null;
            return cluster;
        }
    }
}

/// <summary>Creates a cluster without starting it.</summary>
/// <param name="runDirectory">Each node gets <c>nodes/ID/data</c> and <c>nodes/ID/node.log</c> here. The files remain after the run.</param>
/// <param name="runId">Unique among all runs; only characters that a file name may have.</param>
public delegate ICluster CreateCluster(string runDirectory, string runId);

/// <summary>What a cluster and its world are created from.</summary>
/// <param name="RunDirectory">Each node gets <c>nodes/ID/data</c> and <c>nodes/ID/node.log</c> here.</param>
internal sealed record ClusterSetup(
    Plan Plan, SystemFactory Factory, ISystem System, WorldAbilities Abilities, string RunDirectory, string RunId)
{
    /// <summary>
    /// The system in another version, which every second node runs at first; null if there is none, or if the world knows it.
    /// </summary>
    public ISystem? OtherVersion { get; init; }

    /// <summary>The time limit for a node to become ready, and for the cluster to elect a leader.</summary>
    public TimeSpan ReadyTimeout { get; init; } = System.ReadyPatience;

    public OperationSettings Operations { get; } = Factory.Checks(Plan).Operations;

    public bool IsReference => Plan.System == Plan.ReferenceSystem;

    public bool HasNetworkFaults => NemesisCatalog.Kinds(Plan).Any(kind => kind is FaultKind.Partition or FaultKind.Packet);

    public string DirectoryOf(string node) => Path.GetFullPath(Path.Combine(RunDirectory, "nodes", node));

    /// <summary>Where the data of a node are after the run.</summary>
    public string DataOf(string node) => Path.Combine(DirectoryOf(node), "data");
}
