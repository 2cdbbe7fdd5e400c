using System.Collections.Immutable;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Faults.Points;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Systems;
using RaftTorture.Worlds.Network;

namespace RaftTorture.Worlds;

/// <summary>Options of a cluster, besides its world and system.</summary>
internal sealed record WorldClusterOptions
{
    public static WorldClusterOptions Of(Plan plan, string runDirectory, WorldAbilities abilities) =>
        new()
        {
            RunDirectory = runDirectory,
            Abilities = abilities,
            Seed = plan.Seed,
            Workload = plan.Workload,
            DemandsService = plan.System != Plan.ReferenceSystem,
            VerifiesPause = NemesisCatalog.Kinds(plan).Contains(FaultKind.Pause),
            StartStrike = PlannedStrikes.AtStart(plan),
            Latency = LinkLatency.Of(plan),
            WritesBack = plan.WriteBack,
            IsOperationTest = plan.Operation is not null,
            ServiceTimeout = plan.Operation == OperationTest.SingleNode.Name ? TimeSpan.FromSeconds(plan.LivenessSeconds + 5) : null,
        };

    /// <inheritdoc cref="Plan.WriteBack"/>
    public bool WritesBack { get; init; }

    /// <summary>Each node gets <c>nodes/ID/node.log</c> here.</summary>
    public required string RunDirectory { get; init; }

    /// <inheritdoc cref="Systems.SystemFactory.DiskSizeMib"/>
    public int DiskSizeMib { get; init; } = Systems.SystemFactory.DefaultDiskSizeMib;

    public required WorldAbilities Abilities { get; init; }

    /// <summary>
    /// Whether the start includes a successful read and a test kill. It is true for all systems but the reference system.
    /// </summary>
    public bool DemandsService { get; init; }

    /// <inheritdoc cref="SystemFactory.IsForExperiments"/>
    public bool IsForExperiments { get; init; }

    /// <summary>Whether the start includes a test pause, if the clients do not know which node answers them.</summary>
    public bool VerifiesPause { get; init; }

    /// <summary>The system in another version, which every second node runs at first; null if the world knows the other version, or if there is none.</summary>
    public ISystem? OtherVersion { get; init; }

    /// <summary>Whether all nodes start on the first version, and no node is killed as a test before the load.</summary>
    public bool IsOperationTest { get; init; }

    /// <summary>
    /// Limits the waits for the setup and the first leader, for a system that may be unable to run as a single node; null for the default.
    /// </summary>
    public TimeSpan? ServiceTimeout { get; init; }

    public OperationSettings Operations { get; init; } = new();

    /// <summary>The fault to inject while the nodes start for the first time; null if there is none.</summary>
    public Fault.StrikePoint? StartStrike { get; init; }

    /// <summary>The latency of every link between nodes.</summary>
    public LinkLatency Latency { get; init; }

    /// <summary>The workload, whose operations are built from others if the system lacks them; null to build none.</summary>
    public string? Workload { get; init; }

    /// <summary>Faults besides those that the system has itself.</summary>
    public ImmutableArray<CustomFault> Faults { get; init; } = [];

    public long Seed { get; init; }

    /// <summary>The time limit for a node to become ready, and for the cluster to elect a leader. Null uses the system's value.</summary>
    public TimeSpan? ReadyPatience { get; init; }
}
