using RaftTorture.Replica.Storage;

namespace RaftTorture.Replica;

/// <summary>
/// The replaceable parts of a replica. Production uses the defaults. A mutant replaces one of them, to prove that the tests notice.
/// </summary>
public sealed record ReplicaHooks
{
    public static readonly ReplicaHooks None = new();

    public RaftRules Rules { get; init; } = RaftRules.Paper;

    /// <summary>The rules outside the protocol: state machine, snapshots, client answers and disk ids.</summary>
    public ReplicaRules ReplicaRules { get; init; } = ReplicaRules.AsWritten;

    /// <summary>Called with the effects of each step before they are executed. Returns them unchanged by default.</summary>
    public Func<ImmutableArray<Effect>, ImmutableArray<Effect>> Effects { get; init; } = static effects => effects;

    /// <summary>Wraps the disk. Returns it unchanged by default.</summary>
    public Func<IDisk, IDisk> WrapDisk { get; init; } = static disk => disk;

    /// <summary>Adjusts the monotonic clock, in milliseconds. Returns it unchanged by default.</summary>
    public Func<long, long> Clock { get; init; } = static nowMs => nowMs;
}
