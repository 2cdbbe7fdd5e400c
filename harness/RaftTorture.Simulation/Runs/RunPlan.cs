using RaftTorture.Simulation.Clients;
using RaftTorture.Simulation.Faults;
using RaftTorture.Simulation.Networks;

namespace RaftTorture.Simulation.Runs;

/// <summary>
/// Everything that decides a simulated run. <see cref="SwarmPlanGenerator"/> creates one from a seed. Tests and shrinking modify it.
/// </summary>
public sealed record RunPlan
{
    /// <summary>Decides every delay, loss, timeout and command.</summary>
    public required ulong Seed { get; init; }

    /// <summary>The number of founding members.</summary>
    public int Nodes { get; init; } = 3;

    /// <summary>The number of extra servers that run and can be added as members.</summary>
    public int Spares { get; init; }

    public bool PreVoteAndCheckQuorum { get; init; } = true;

    public bool NoOpOnElection { get; init; } = true;

    public ReadMode ReadMode { get; init; } = ReadMode.ReadIndex;

    public bool FollowerReads { get; init; }

    public int MaxEntriesPerAppend { get; init; } = 512;

    /// <summary>
    /// The maximum number of unacknowledged entries to one follower. If the network reorders, each late refusal makes the leader send all of them
    /// again, so a high number is slow.
    /// </summary>
    public int MaxEntriesInFlight { get; init; } = 4_096;

    public int MaxBytesPerAppend { get; init; } = 1024 * 1024;

    public int MaxBytesInFlight { get; init; } = 16 * 1024 * 1024;

    public int MaxUncommittedBytes { get; init; } = 64 * 1024 * 1024;

    /// <summary>The number of applied entries after which a snapshot is taken; 0 for never.</summary>
    public int SnapshotThreshold { get; init; } = 200;

    public int SnapshotThresholdBytes { get; init; } = 32 * 1024 * 1024;

    public int EntriesKept { get; init; } = 20;

    public int SnapshotChunkBytes { get; init; } = 1024;

    public int SegmentBytes { get; init; } = 16 * 1024;

    /// <summary>How much of a snapshot is written between two batches, rounded up to whole blocks.</summary>
    public int SnapshotBytesPerBatch { get; init; } = 16 * 1024;

    public int SessionTtlMs { get; init; } = 60_000;

    /// <summary>How many messages may wait for a busy node until the faults end. It drops further ones.</summary>
    public int MaxInboxMessages { get; init; } = 65_536;

    /// <summary>How many requests may wait for a busy node. It refuses further ones.</summary>
    public int MaxInboxRequests { get; init; } = 16_384;

    public int MaxFlushUs { get; init; } = 1_000;

    public int StartUs { get; init; }

    public int ClockDriftPermille { get; init; }

    public NetworkConditions Climate { get; init; } = NetworkConditions.Calm;

    public ClientSetup Clients { get; init; } = new();

    /// <summary>The operations of the clients before the heal; null if they are random, as <see cref="Clients"/> says.</summary>
    public ImmutableArray<TimedOperation>? Operations { get; init; }

    /// <summary>The length of the fault phase, milliseconds. No fault starts after it.</summary>
    public int FaultsForMs { get; init; } = 8_000;

    /// <summary>The faults, in order of time.</summary>
    public ImmutableArray<TimedFault> Faults { get; init; } = [];

    /// <summary>
    /// The number of nodes that may lose their data; null for the number that the cluster tolerates. Faults that would exceed it are skipped.
    /// </summary>
    public int? MaxDisksLost { get; init; }

    /// <summary>
    /// After the faults, only a quorum of the founders restarts at first, and it must accept requests without the others. Not used with
    /// membership changes, because then the quorum is not known in advance.
    /// </summary>
    public bool HealsQuorumFirst { get; init; }

    /// <summary>
    /// After the faults, the leader receives no messages until the cluster has served a write and a read. A cluster with check-quorum must recover
    /// from this by itself. Not used with <see cref="HealsQuorumFirst"/> or after a lost disk, because then no server can be spared.
    /// </summary>
    public bool LeavesLeaderDeaf { get; init; }

    /// <summary>
    /// After the faults, clients keep writing until all members have caught up. Only some plans do this, because new entries and snapshots
    /// can also unblock a follower that would be stuck forever in an idle cluster.
    /// </summary>
    public bool CatchesUpUnderLoad { get; init; }

    /// <summary>Names of invariants that are disabled, to see which other checks detect a bug.</summary>
    public ImmutableArray<string> Overlooked { get; init; } = [];

    /// <summary>By default a cluster tolerates one lost disk: the other nodes must hold all committed entries and form a quorum.</summary>
    internal int DisksToLose => MaxDisksLost ?? (Nodes >= 3 ? 1 : 0);

    /// <summary>The seed first, then the servers and each setting that differs from its default.</summary>
    public override string ToString() =>
        $"seed {Seed}: {string.Join("; ", RunNarrative.SettingsOf(this).Select(line => line.Trim()))}; "
        + $"{Faults.Length} faults in {FaultsForMs} ms"
        + (Operations is { } operations ? $", {operations.Length} listed operations" : "");

    /// <summary>The same plan with a shorter fault phase. Later faults and operations are removed.</summary>
    /// <param name="ms">The length of the fault phase, milliseconds.</param>
    public RunPlan Until(int ms) => this with
    {
        FaultsForMs = ms,
        Faults = [.. Faults.Where(fault => fault.AtMs < ms)],
        Operations = Operations is { } operations ? [.. operations.Where(operation => operation.AtUs < ms * 1000L)] : null,
    };

    internal RaftConfig Configure(RaftConfig config) => config with
    {
        PreVote = PreVoteAndCheckQuorum,
        CheckQuorum = PreVoteAndCheckQuorum,
        NoOpOnElection = NoOpOnElection,
        ReadMode = ReadMode,
        FollowerReads = FollowerReads,
        MaxEntriesPerAppend = MaxEntriesPerAppend,
        MaxEntriesInFlight = MaxEntriesInFlight,
        MaxBytesPerAppend = MaxBytesPerAppend,
        MaxBytesInFlight = MaxBytesInFlight,
        MaxUncommittedBytes = MaxUncommittedBytes,
        SnapshotThresholdBytes = SnapshotThresholdBytes,
        SnapshotThreshold = SnapshotThreshold,
        EntriesKept = EntriesKept,
        SnapshotChunkBytes = SnapshotChunkBytes,
    };
}

/// <summary>A fault and its start, in milliseconds of virtual time.</summary>
public sealed record TimedFault(int AtMs, Fault Fault)
{
    /// <summary>Returns the same fault with renumbered nodes.</summary>
    /// <param name="to">The new number of a node; null if the node does not exist any more.</param>
    /// <returns>Null if the fault needs a node that does not exist any more.</returns>
    internal TimedFault? WithNodes(Func<NodeId, NodeId?> to) => FaultNodes.Renamed(Fault, to) is { } fault ? this with { Fault = fault } : null;

    public override string ToString() => $"{AtMs} ms: {FaultDescription.Of(Fault)}";
}
