namespace RaftTorture.Replica;

/// <summary>The settings of a replica apart from <see cref="RaftConfig"/>.</summary>
public sealed record ReplicaOptions
{
    /// <summary>The node's monotonic clock, in milliseconds. Only differences matter.</summary>
    public required Func<long> NowMs { get; init; }

    /// <summary>Maximum bytes of a snapshot written between two batches, so that snapshots do not delay writes.</summary>
    public int SnapshotBytesPerBatch { get; init; } = 128 * 1024;

    /// <summary>Each is told of every event, in this order.</summary>
    public ImmutableArray<IReplicaObserver> Observers { get; init; } = [];

    /// <inheritdoc cref="ReplicaHooks.Effects"/>
    public Func<ImmutableArray<Effect>, ImmutableArray<Effect>> Effects { get; init; } = ReplicaHooks.None.Effects;

    /// <inheritdoc cref="ReplicaHooks.ReplicaRules"/>
    public ReplicaRules Rules { get; init; } = ReplicaRules.AsWritten;
}
