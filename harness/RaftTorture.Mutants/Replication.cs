namespace RaftTorture.Mutants;

/// <summary>Appends after any entry at the previous index, whatever its term (section 5.3, the consistency check).</summary>
[Mutant("R01", Property.LogMatching,
    Source = "invented for this catalog: no known case",
    Bug = "A follower appends after any entry at the previous index and ignores its term.",
    Exposure = "A partition with writes on both sides, then a heal.")]
public sealed class IgnoresPreviousTerm : RaftRules
{
    public override bool LogMatches(Term? termThere, Term previousTerm) => termThere is not null;
}

/// <summary>Keeps its own entry where it conflicts with the leader's (section 5.3 removes it).</summary>
[Mutant("R02", Property.LogMatching,
    Source = "invented for this catalog: no known case",
    Bug = "A follower keeps its own entry where the leader's differs.",
    Exposure = "A partition with writes on both sides, then a heal.")]
public sealed class OverlooksConflicts : RaftRules
{
    public override bool Conflicts(Term mine, Term leaders) => false;
}

/// <summary>Truncates its log after the entries of a request, even without a conflict (section 5.3 removes only conflicts).</summary>
[Mutant("R03", Property.Durability,
    Source = "hashicorp/raft 0f31a01, openraft 9540c90, willemt/raft 77fb611, CCF #5991",
    Bug = "A follower truncates its log to the end of the request, even without a conflict.",
    Exposure = "A late, shorter request arrives after a longer one was acknowledged.")]
public sealed class TruncatesOnOverlap : RaftRules
{
    public override bool Conflicts(Term mine, Term leaders) => true;
}

/// <summary>Truncates its log at a heartbeat, which says nothing about later entries (section 5.3).</summary>
[Mutant("R04", Property.LeaderCompleteness,
    Source = "CCF #5991: eager rollback, including heartbeats",
    Bug = "A heartbeat removes everything after its previous index.",
    Exposure = "A heartbeat that arrives after a later request with entries.")]
public sealed class CutsAtHeartbeats : RaftRules
{
    public override bool CutsLogBehind(bool hasEntries) => !hasEntries;
}

/// <summary>Lowers matchIndex when an old reply arrives late (Figure 2).</summary>
[Mutant("R06", Property.Availability,
    Source = "PySyncObj #167, RaftOS #25, raft.tla #18, raft-java #53",
    Bug = "A late reply lowers a follower's matchIndex.",
    Exposure = "Replies that arrive out of order.",
    Equivalent = "the commit index does not fall with it, and the next heartbeat's reply corrects it. "
        + "At most a leadership transfer waits until then.")]
public sealed class LowersMatchIndex : RaftRules
{
    public override LogIndex Match(LogIndex known, LogIndex acknowledged) => acknowledged;
}

/// <summary>Does not advance nextIndex when a follower acknowledges more (Figure 2).</summary>
[Mutant("R07", Property.Availability,
    Source = "etcd-raft 6439482",
    Bug = "A leader sends entries again that the follower is known to have.",
    Exposure = "A follower that needs a snapshot, which the leader then resends forever.")]
public sealed class ResendsAcknowledgedEntries : RaftRules
{
    public override LogIndex NextToSend(LogIndex next, LogIndex match) => next;
}

/// <summary>Commits, as a follower, up to the end of its own log (Figure 2 stops at the last entry known to match the leader's).</summary>
[Mutant("R08", Property.StateMachineSafety,
    Source = "WRaft #118.2, DLedger b33b41f",
    Bug = "A follower commits up to the end of its own log, even if the request did not verify it.",
    Exposure = "A follower with diverging entries gets a heartbeat before the leader's entries.")]
public sealed class CommitsItsOwnEnd : RaftRules
{
    public override LogIndex FollowerCommit(LogIndex commit, LogIndex leaderCommit, LogIndex lastVerified, LogIndex last) =>
        LogIndex.Max(commit, LogIndex.Min(leaderCommit, last));
}

/// <summary>
/// Commits, as a follower, all that the leader has committed (Figure 2 stops at the last entry known to match the leader's).
/// </summary>
[Mutant("R09", Property.StateMachineSafety,
    Source = "invented for this catalog: no known case",
    Bug = "A follower takes over the leader's commit index, even for entries that were not verified.",
    Exposure = "A follower with a longer, diverging log gets a heartbeat before the leader's entries.")]
public sealed class CommitsUnverified : RaftRules
{
    public override LogIndex FollowerCommit(LogIndex commit, LogIndex leaderCommit, LogIndex lastVerified, LogIndex last) =>
        LogIndex.Max(commit, leaderCommit);
}

/// <summary>Adopts a lower commit index from a request (by Figure 2, the commit index only increases).</summary>
[Mutant("R10", Property.StateMachineSafety,
    Source = "PySyncObj #166",
    Bug = "The commit index falls when a request has a lower one.",
    Exposure = "An old request that arrives late, or a new leader.")]
public sealed class LowersItsCommit : RaftRules
{
    public override LogIndex FollowerCommit(LogIndex commit, LogIndex leaderCommit, LogIndex lastVerified, LogIndex last) =>
        LogIndex.Min(leaderCommit, lastVerified);

    public override bool MovesCommit(LogIndex commit, LogIndex to) => to != commit;
}

/// <summary>Omits an entry in the middle of a batch (section 5.3 requires consecutive entries).</summary>
[Mutant("R11", Property.LogMatching,
    Source = "LogCabin #160 cf4a659",
    Bug = "A leader leaves one entry out of a batch.",
    Exposure = "A batch of three entries or more.")]
public sealed class SkipsAnEntry : EffectMutant
{
    protected override Effect Break(Effect effect) =>
        effect is Effect.Send { Message: Message.AppendEntries { Entries.Length: > 2 } append }
            ? new Effect.Send(append with { Entries = append.Entries.RemoveAt(1) })
            : effect;
}

/// <summary>Acknowledges one entry more than it has verified (section 5.3).</summary>
[Mutant("R16", Property.Durability,
    Source = "CCF #6016, over-long acknowledgements",
    Bug = "A follower acknowledges more than the request verified.",
    Exposure = "A leader that fails after it has committed.")]
public sealed class AgreesToTooMuch : EffectMutant
{
    protected override Effect Break(Effect effect) => effect is Effect.Send { Message: Message.AppendReply { IsSuccess: true } reply }
        ? new Effect.Send(reply with { MatchIndex = reply.MatchIndex.Next })
        : effect;
}

/// <summary>Treats a missing entry at the previous index as a match (section 5.3, the consistency check).</summary>
[Mutant("R17", Property.LogMatching,
    Source = "WRaft #118.1, etcd 76f1249",
    Bug = "A follower without an entry at the previous index appends as if it had one.",
    Exposure = "Any follower that lags behind.")]
public sealed class TakesMissingForMatching : RaftRules
{
    public override bool LogMatches(Term? termThere, Term previousTerm) => termThere is null || base.LogMatches(termThere, previousTerm);
}
