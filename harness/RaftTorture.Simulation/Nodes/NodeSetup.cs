using RaftTorture.Replica.Storage;
using RaftTorture.Simulation.Invariants;
using RaftTorture.Simulation.Runs;

namespace RaftTorture.Simulation.Nodes;

/// <summary>The settings that all nodes of a simulated cluster share.</summary>
internal sealed record NodeSetup
{
    public static readonly RunPlan DefaultPlan = new() { Seed = 0, MaxInboxMessages = int.MaxValue, MaxInboxRequests = int.MaxValue };

    /// <summary>The founding members. Other nodes can be added.</summary>
    public required ImmutableArray<NodeId> Founders { get; init; }

    /// <summary>Changes the initial configuration of every node.</summary>
    public Func<RaftConfig, RaftConfig> Configure { get; init; } = static config => config;

    /// <summary>Small segments, so that short runs have several.</summary>
    public StorageOptions Storage { get; init; } = new() { SegmentBytes = 16 * 1024, SnapshotFlushBytes = 4 * 1024 };

    /// <summary>The shortest duration of a flush, microseconds.</summary>
    public int MinFlushUs { get; init; } = 100;

    /// <summary>The longest duration of a flush without disk faults, microseconds.</summary>
    public int MaxFlushUs { get; init; } = 1_000;

    /// <summary>How often a node reads its clock when nothing arrives, microseconds, like the loop of a real node. 0 for never.</summary>
    public int TickUs { get; init; } = 5_000;

    /// <summary>Gives the nodes their start time, clock drift, session lifetime, snapshot pace and inbox limits.</summary>
    public RunPlan Plan { get; init; } = DefaultPlan;

    /// <summary>Records the limits and rare branches that nodes reach; null if coverage is not needed.</summary>
    public Coverage? Coverage { get; init; }

    /// <summary>Invariants to check in addition to <see cref="Invariant.All"/>.</summary>
    public ImmutableArray<Invariant> Invariants { get; init; } = [];

    public ReplicaHooks Hooks { get; init; } = ReplicaHooks.None;

    /// <summary>Injects faults at crash points; null if the plan has none.</summary>
    internal PointWatch? Points { get; init; }

    internal RaftConfig ConfigOf(NodeId id, ulong seed) => Configure(new RaftConfig
    {
        Id = id,
        Members = Founders.Contains(id) ? Founders : [],
        Seed = seed,
    });
}
