using System.Numerics;
using RaftTorture.Scenarios.Faults.Points;
using RaftTorture.Simulation.Clients;
using RaftTorture.Simulation.Faults;
using RaftTorture.Simulation.Networks;
using RaftTorture.Simulation.Runs;

namespace RaftTorture.Simulation.Points;

/// <summary>
/// A short run in which crash points are tested. It goes through several steps, such as an election or a snapshot, which the faults in its
/// plan trigger.
/// </summary>
/// <param name="Name">The suffix of its faults' names, such as <c>pieces</c> for <c>in pieces</c>; null for no suffix.</param>
/// <param name="Steps">The steps in order, with their start times in milliseconds.</param>
public sealed record PointScene(string? Name, Func<ulong, RunPlan> PlanOf, params ImmutableArray<(ClusterActivity Step, int AtMs)> Steps)
{
    private const int Founders = 3;

    private static readonly NodeId Added = new(Founders + 1);

    /// <summary>A scene that goes through the steps one after the other, and kills two nodes on the way.</summary>
    public static PointScene StepByStep { get; } = new(
        Name: null,
        PlanStepByStep,
        (ClusterActivity.Start, 0),
        (ClusterActivity.Load, 400),
        (ClusterActivity.Election, 700),
        (ClusterActivity.Snapshot, 1_300),
        (ClusterActivity.Membership, 1_500),
        (ClusterActivity.Restart, 2_200));

    /// <summary>
    /// Scenes in which everything happens at once: many clients, a snapshot after every few entries, lagging followers, and leadership
    /// transfers. No node crashes except at the tested point. One scene sends snapshots in chunks. The other has even more requests, and
    /// sends each snapshot in one message.
    /// </summary>
    public static ImmutableArray<PointScene> Busy { get; } =
    [
        BusyWith("pieces", snapshotChunkBytes: 150, thinkUs: 20_000),
        BusyWith("whole", snapshotChunkBytes: 100_000, thinkUs: 5_000),
    ];

    public static ImmutableArray<PointScene> All { get; } = [.. Busy, StepByStep];

    /// <summary>Finds the scene that a fault belongs to.</summary>
    /// <param name="text">The name of the fault.</param>
    public static PointScene Named(string text) => Busy.FirstOrDefault(scene => text.EndsWith(scene.TextOf(""), StringComparison.Ordinal)) ?? StepByStep;

    /// <summary>Adds this scene's suffix to the name of a fault.</summary>
    public string TextOf(string strike) => Name is null ? strike : $"{strike} in {Name}";

    /// <summary>When a step begins, milliseconds.</summary>
    public int StartOf(ClusterActivity step) => Steps.First(each => each.Step == step).AtMs;

    public ClusterActivity StepAt(long ms) => Steps.Last(step => step.AtMs <= ms).Step;

    /// <summary>
    /// Whether the nth pass of a point within a step is tested. A busy scene tests only the 1st, 4th, 16th pass and so on.
    /// </summary>
    public bool IsStruckAt(int number) => this == StepByStep || (BitOperations.IsPow2(number) && BitOperations.Log2((uint)number) % 2 == 0);

    /// <summary>
    /// Uses small segments and frequent snapshots, so that a short run exercises every file operation. Pipelined commands, slow fsyncs and
    /// late messages put several inputs into one batch, so that a node can crash between them.
    /// </summary>
    private static RunPlan PlanStepByStep(ulong seed) => new()
    {
        Seed = seed,
        Nodes = Founders,
        Spares = 1,
        SnapshotThreshold = 10,
        EntriesKept = 0,
        SnapshotChunkBytes = 40,
        SegmentBytes = 1_024,
        MaxFlushUs = 5_000,
        Climate = NetworkConditions.Calm with { DuplicatePermille = 50, StragglerPermille = 50, StragglerUs = 100_000 },
        Clients = new ClientSetup { Count = 2, ThinkUs = 40_000, ReadPercent = 30, Pipelined = 4 },
        FaultsForMs = 2_600,
        Faults =
        [
            new(700, new Fault.Kill(FaultTarget.Leader, ForMs: 500)),
            .. Enumerable.Range(1, Founders).Select(node => new TimedFault(1_300, new Fault.Snapshot(new FaultTarget(new NodeId(node))))),
            new(1_500, new Fault.ChangeMembers([new MembershipChange.AddLearner(Added, "")])),
            new(1_700, new Fault.ChangeMembers([new MembershipChange.Promote(Added)])),
            new(1_900, new Fault.ChangeMembers([new MembershipChange.Remove(Added)])),
            new(2_200, new Fault.Kill(new FaultTarget(new NodeId(1)), ForMs: 150)),
        ],
    };

    /// <summary>
    /// Sends entries one by one, so that a follower often has some of the entries that a snapshot covers. A node is isolated just before
    /// the load step, and another just before the election step.
    /// </summary>
    private static PointScene BusyWith(string name, int snapshotChunkBytes, int thinkUs) => new(
        name,
        seed => new RunPlan
        {
            Seed = seed,
            Nodes = Founders,
            Spares = 1,
            SnapshotThreshold = 5,
            EntriesKept = 0,
            SnapshotChunkBytes = snapshotChunkBytes,
            SegmentBytes = 1_024,
            MaxFlushUs = 5_000,
            MaxEntriesPerAppend = 1,
            MaxEntriesInFlight = 8,
            Climate = new NetworkConditions(200, 4_000) { DuplicatePermille = 50, StragglerPermille = 50, StragglerUs = 100_000 },
            Clients = new ClientSetup { Count = 8, ThinkUs = thinkUs, ReadPercent = 30 },
            FaultsForMs = 2_000,
            Faults =
            [
                new(500, new Fault.Isolate(new FaultTarget(new NodeId(3)), ForMs: 250)),
                new(850, new Fault.Transfer(Target: null)),
                new(900, new Fault.Isolate(new FaultTarget(new NodeId(2)), ForMs: 250)),
                new(1_250, new Fault.Transfer(Target: null)),
                new(1_500, new Fault.ChangeMembers([new MembershipChange.AddLearner(Added, "")])),
                new(1_700, new Fault.ChangeMembers([new MembershipChange.Promote(Added)])),
            ],
        },
        (ClusterActivity.Start, 0),
        (ClusterActivity.Load, 600),
        (ClusterActivity.Election, 1_000),
        (ClusterActivity.Membership, 1_500));
}
