using RaftTorture.Scenarios.Faults;

namespace RaftTorture.Scenarios.Generators;

/// <summary>The observations of a cluster that triggers can wait for. All times are nanoseconds since the run started.</summary>
public sealed record ClusterObservations
{
    public static readonly ClusterObservations Nothing = new();

    /// <summary>The number of times that a new term had a leader.</summary>
    public long Elections { get; init; }

    /// <summary>The last election; null before the first.</summary>
    public ElectionObserved? Election { get; init; }

    /// <summary>How many entries each answering node was behind the most advanced one at the last poll.</summary>
    public ImmutableArray<LagObserved> Lags { get; init; } = [];

    /// <summary>The last status of each node that has ever reported one.</summary>
    internal ImmutableDictionary<string, NodeProgress> Progress { get; init; } = ImmutableDictionary<string, NodeProgress>.Empty;

    /// <summary>Snapshots that were being sent at the last poll.</summary>
    public ImmutableArray<SnapshotObserved> Snapshots { get; init; } = [];

    /// <summary>Messages that have passed between nodes, by kind; empty if the harness cannot read them.</summary>
    public ImmutableSortedDictionary<string, MessageObserved> Messages { get; init; } = ImmutableSortedDictionary<string, MessageObserved>.Empty;

    /// <summary>Writes that have been sent and not yet answered, in no particular order.</summary>
    public ImmutableArray<WriteObserved> Writes { get; init; } = [];

    /// <summary>The latest log line that matched each pattern of a trigger, by pattern.</summary>
    public ImmutableDictionary<string, LogLineObserved> LogLines { get; init; } = ImmutableDictionary<string, LogLineObserved>.Empty;
}

public sealed record ElectionObserved(string Node, long Term, long AtNs);

/// <summary>The number of entries that another node has committed and this one has not.</summary>
public sealed record LagObserved(string Node, long Entries, long AtNs);

/// <summary>The applied index and the snapshot index of a node. Each is null if the node did not report it.</summary>
internal sealed record NodeProgress(long? Applied, long? Snapshot, long AskedNs);

public sealed record SnapshotObserved(string From, string To, long AtNs);

/// <summary>The number of messages of a kind, and the time of the last one.</summary>
public sealed record MessageObserved(long Count, long LastNs);

public sealed record LogLineObserved(string Node, string Text, long AtNs);

/// <summary>A write that has been sent and not yet answered.</summary>
public sealed record WriteObserved(string Key, string Node, long AtNs);

/// <summary>The state of a cluster as seen from outside.</summary>
/// <param name="Leader">The last known leader, or null.</param>
/// <param name="InForce">Faults that were applied and not yet healed, oldest first.</param>
public sealed record ClusterView(string? Leader, ImmutableArray<Fault> InForce)
{
    /// <summary>Whether no running node currently claims to be the leader, so that the cluster cannot handle admin requests.</summary>
    /// <remarks>A leader that was just stopped may still be the last known one.</remarks>
    public bool IsLeaderless
    {
        get => field || (Leader is not null && InForce.Any(
            fault => fault is { Kind: FaultKind.Kill } or Fault.CutPower or Fault.StrikePoint or Fault.Pause
                && fault.Holds.Contains(Leader)));
        init;
    }

    /// <summary>All nodes that claim to lead now, sorted by name.</summary>
    public ImmutableArray<string> Primaries { get; init; } = [];

    /// <summary>The kinds of faults that have been confirmed so far in the run.</summary>
    public ImmutableArray<FaultKind> Effective { get; init; } = [];

    /// <summary>
    /// Nodes whose data stays corrupted for the rest of the run. They may exit at any time, so only corruption faults target them.
    /// </summary>
    public ImmutableArray<string> Damaged { get; init; } = [];

    /// <summary>The observations that triggers can wait for.</summary>
    public ClusterObservations Observations { get; init; } = ClusterObservations.Nothing;

    /// <summary>The nodes whose process has exited, for whatever reason.</summary>
    internal ImmutableArray<string> Down { get; init; } = [];

    /// <summary>The confirmation of the last fault or heal; null before the first.</summary>
    internal Receipt? LastReceipt { get; init; }

    /// <summary>Whether the last fault or heal started a node that is running but did not become ready in time.</summary>
    internal bool HasSlowStart { get; init; }

    public static readonly ClusterView Nothing = new(null, []);
}
