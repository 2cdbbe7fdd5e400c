using System.Collections.Immutable;

namespace RaftTorture.Mutants;

/// <summary>Remains leader although no quorum replies (thesis 6.2 requires it to step down).</summary>
[Mutant("L01", Property.Availability,
    Source = "openraft #2080",
    Bug = "A leader without a quorum does not step down.",
    Exposure = "A leader whose messages arrive but that receives none.")]
public sealed class LeadsUnheard : RaftRules
{
    public override bool HasLostQuorum(long sinceQuorumMs, int electionTimeoutMaxMs) => false;
}

/// <summary>Treats a pre-vote that it has granted as contact with a leader (thesis 4.2.3, 9.6).</summary>
[Mutant("L04", Property.Availability,
    Source = "hashicorp/raft 42d3446, 497108f",
    Bug = "A node that granted a pre-vote ignores the vote request that follows, as if it had heard from a leader.",
    Exposure = "An election with pre-votes.")]
public sealed class TakesPreVotesForLeaders : RaftRules
{
    public override bool CountsAsLeadersWord(Message message) => message is Message.RequestVote { IsPreVote: true } || base.CountsAsLeadersWord(message);
}

/// <summary>Never frees the in-flight window after an entry was acknowledged.</summary>
[Mutant("L10", Property.Availability,
    Source = "etcd e419ba5",
    Bug = "A reply does not release the in-flight limit of its follower.",
    Exposure = "As many entries in flight as the limit allows.")]
public sealed class LeaksWindow : RaftRules
{
    public override long InFlight(LogIndex match, LogIndex next) => next.Value - 1;
}

/// <summary>
/// Commits nothing while entries of an earlier term are uncommitted (by section 5.4.2, committing a new entry commits them too).
/// </summary>
[Mutant("L13", Property.Availability,
    Source = "RaftOS #30",
    Bug = "A leader commits nothing until an earlier leader's entries are committed.",
    Exposure = "A leader that is replaced under load.")]
public sealed class NeverCommitsOldEntries : RaftRules
{
    public override bool BringsOlderAlong(Term oldestTerm, Term currentTerm) => oldestTerm == currentTerm;
}

/// <summary>Rejects the first entry of its term, which it needs to commit those of earlier leaders (section 5.4.2).</summary>
[Mutant("L14", Property.Availability,
    Source = "the reference node of this project, in version 0.1.0",
    Bug = "A new leader refuses all commands, because inherited entries fill its limit of uncommitted bytes.",
    Exposure = "A leader change at that limit, without no-op entries.")]
public sealed class RefusesFirstEntry : RaftRules
{
    public override bool HasRoom(long uncommittedBytes, int commandBytes, long maxBytes, bool hasOwnEntry) =>
        base.HasRoom(uncommittedBytes, commandBytes, maxBytes, hasOwnEntry: true);
}

/// <summary>Counts bytes as uncommitted for ever, until it refuses all commands.</summary>
[Mutant("L15", Property.Availability,
    Source = "invented for this catalog: no known case",
    Bug = "A leader that commits several entries at once releases only the bytes of the last.",
    Exposure = "Concurrent writes.")]
public sealed class LeaksUncommittedBytes : RaftRules
{
    public override long ReleasedBytes(ImmutableArray<Entry> committed, long payloadBytes) => committed[^1].Payload.Length;
}

/// <summary>Forgets the reads that it has not confirmed when its role changes.</summary>
[Mutant("L16", Property.Availability,
    Source = "invented for this catalog: no known case",
    Bug = "A leader that steps down never answers its pending reads.",
    Exposure = "A leader change during a read.")]
public sealed class DropsPendingReads : IHooksMutant
{
    public ReplicaHooks Hooks => new() { Effects = Break };

    private static ImmutableArray<Effect> Break(ImmutableArray<Effect> effects) =>
        effects is [.., Effect.RoleChanged] ? effects.RemoveAll(static effect => effect is Effect.RejectRead) : effects;
}
