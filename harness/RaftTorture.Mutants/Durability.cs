using System.Collections.Immutable;
using RaftTorture.Replica.Storage;

namespace RaftTorture.Mutants;

/// <summary>A disk whose flush does nothing. Acknowledged data survive a killed process but not a power cut.</summary>
[Mutant("D01", Property.Durability,
    Source = "Jepsen: NATS 2.12.1; etcd #14140",
    Bug = "The node acknowledges before it fsyncs.",
    Exposure = "The power fails.")]
public sealed class NeverFlushes : IHooksMutant
{
    public ReplicaHooks Hooks => new() { WrapDisk = static disk => new FlushOverrideDisk(disk, static _ => { }) };
}

/// <summary>Renames a snapshot to its final name before its bytes are flushed, so that a durable name may refer to incomplete data.</summary>
[Mutant("D02", Property.Durability,
    Source = "JRaft 8dc7729",
    Bug = "A snapshot file is renamed before its content is fsynced.",
    Exposure = "The power fails after a snapshot was taken.")]
public sealed class RenamesUnflushedSnapshot : IHooksMutant
{
    private const string UnfinishedSuffix = ".part";

    public ReplicaHooks Hooks => new() { WrapDisk = static disk => new LazyDisk(disk) };

    private sealed class LazyDisk(IDisk disk) : DelegatingDisk(disk)
    {
        private readonly FlushOverrideDisk _lazy = new(disk, static _ => { });

        public override IDiskFile Open(string name, long expectedBytes = 0) =>
            name.EndsWith(UnfinishedSuffix, StringComparison.Ordinal) ? _lazy.Open(name, expectedBytes) : base.Open(name, expectedBytes);
    }
}

/// <summary>Persists a vote before its term (Figure 2 requires both before the reply).</summary>
[Mutant("D03", Property.ElectionSafety,
    Source = "willemt/raft 854a06d",
    Bug = "The vote and its term are written separately, the vote first.",
    Exposure = "The power fails between the two writes.",
    Equivalent = "the node writes everything of a step as one batch, which is complete or absent after a power cut.")]
public sealed class WritesVoteBeforeTerm : IHooksMutant
{
    public ReplicaHooks Hooks => new() { Effects = static effects => [.. effects.SelectMany(Break)] };

    private static Effect[] Break(Effect effect) => effect is Effect.Persist { HardState: { VotedFor: not null } state }
        ? [new Effect.Persist(state with { Term = new Term(state.Term.Value - 1) }, []), effect]
        : [effect];
}

/// <summary>Continues after a failed flush.</summary>
[Mutant("D07", Property.Durability,
    Source = "Rebello et al., ATC 2020: Can Applications Recover from fsync Failures?",
    Bug = "The node treats a failed fsync as successful.",
    Exposure = "A failed fsync, and later a power cut.")]
public sealed class IgnoresFlushErrors : IHooksMutant
{
    public ReplicaHooks Hooks => new() { WrapDisk = static disk => new FlushOverrideDisk(disk, Flush) };

    private static void Flush(IDiskFile file)
    {
        try
        {
            file.Flush();
        }
        catch (IOException)
        {
            // Ignoring the error is the bug.
        }
    }
}

/// <summary>Accepts a member whose disk was wiped, although it has forgotten its promises (Figure 2, persistent state).</summary>
[Mutant("D10", Property.Durability,
    Source = "Vanlightly, on Kafka KRaft and reconfiguration",
    Bug = "The other nodes accept a member with a wiped disk under its old name.",
    Exposure = "A lost disk, and an election in which that member votes.")]
public sealed class TrustsWipedDisks : ReplicaRules
{
    public override bool IsSameDisk(Incarnation pinned, Incarnation presented) => true;
}

/// <summary>Restarts in the term of its snapshot (Figure 2 requires the persisted term).</summary>
[Mutant("D11", Property.ElectionSafety,
    Source = "WRaft #118.4",
    Bug = "The node restarts in the term of its snapshot, which may be an old one.",
    Exposure = "A restart from a snapshot in a later term.")]
public sealed class TakesTermFromSnapshot : RaftRules
{
    public override HardState Recover(HardState durable, SnapshotMeta snapshot) =>
        snapshot.LastIndex > LogIndex.Zero ? new HardState(snapshot.LastTerm, null) : durable;
}

/// <summary>Sends messages before the data that they promise is durable (Figure 2 requires the reverse order).</summary>
[Mutant("D13", Property.Durability,
    Source = "invented for this catalog: no known case",
    Bug = "The node sends messages before the fsync that they depend on.",
    Exposure = "The power fails after the message is sent and before the fsync.")]
public sealed class SendsBeforeItPersists : IHooksMutant
{
    public ReplicaHooks Hooks => new() { Effects = Break };

    private static ImmutableArray<Effect> Break(ImmutableArray<Effect> effects) => [.. effects.OrderBy(static effect => effect is Effect.Persist)];
}

/// <summary>Counts votes that were granted to a server of the same name before its disk was wiped (Figure 2, persistent state).</summary>
[Mutant("D14", Property.ElectionSafety,
    Source = "the reference node of this project, until its own simulator found it in one of 40,000 runs",
    Bug = "A server with a new disk counts votes that it was granted before it lost its disk. "
        + "The simulator found this bug in the reference node.",
    Exposure = "A candidate loses its disk, and a late reply to its old vote request arrives.")]
public sealed class CountsOldDiskVotes : ReplicaRules
{
    public override bool IsForThisDisk(ulong? meant, Incarnation own) => true;
}

/// <summary>Deletes the new snapshot instead of the previous one.</summary>
[Mutant("D15", Property.Durability,
    Source = "invented for this catalog: no known case",
    Bug = "The node deletes its new snapshot instead of the old one.",
    Exposure = "Two snapshots without a restart between them.")]
public sealed class DeletesNewSnapshot : IHooksMutant
{
    public ReplicaHooks Hooks => new() { WrapDisk = static disk => new ConfusedDisk(disk) };

    private sealed class ConfusedDisk(IDisk disk) : DelegatingDisk(disk)
    {
        private string? _older;
        private string? _newer;

        public override void Rename(string from, string to)
        {
            base.Rename(from, to);
            (_older, _newer) = (_newer, to);
        }

        public override void Delete(string name) => base.Delete(name == _older ? _newer! : name);
    }
}

/// <summary>Compacts its log in memory, but not on its disk (section 7).</summary>
[Mutant("D16", Property.Availability,
    Source = "invented for this catalog: no known case",
    Bug = "The node never deletes a log segment.",
    Exposure = "More entries than a few snapshots cover.")]
public sealed class KeepsSegments : EffectMutant
{
    protected override Effect Break(Effect effect) => effect is Effect.Compact ? new Effect.Compact(LogIndex.Zero) : effect;
}
