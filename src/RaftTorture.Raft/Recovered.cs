namespace RaftTorture.Raft;

/// <summary>The state that a server finds on its disk when it starts.</summary>
/// <param name="HardState">Its term and vote.</param>
/// <param name="Snapshot">The latest snapshot, or the initial configuration if there is none.</param>
/// <param name="LogStart">The position just before <paramref name="Entries"/>. Its index is at most the snapshot's.</param>
/// <param name="Entries">The log after <paramref name="LogStart"/>, without gaps. It may start before the snapshot's last index.</param>
public sealed record Recovered(HardState HardState, SnapshotMeta Snapshot, LogPosition LogStart, ImmutableArray<Entry> Entries)
{
    /// <summary>A server that has never run.</summary>
    public static Recovered Nothing(Configuration founding) => Log(founding, HardState.Initial, []);

    /// <summary>A server that has run but never taken a snapshot.</summary>
    public static Recovered Log(Configuration founding, HardState hardState, IEnumerable<Entry> entries) =>
        new(hardState, SnapshotMeta.Founding(founding), LogPosition.Start, [.. entries]);
}

/// <summary>Index and term, which together identify an entry in all logs (section 5.3).</summary>
public readonly record struct LogPosition(LogIndex Index, Term Term)
{
    /// <summary>The position before the first entry.</summary>
    public static readonly LogPosition Start = new(LogIndex.Zero, Term.Zero);
}

/// <summary>
/// The term and vote that must be on disk before the server sends a message that relies on them (Figure 2, persistent state).
/// </summary>
public readonly record struct HardState(Term Term, NodeId? VotedFor)
{
    public static readonly HardState Initial = new(Term.Zero, null);
}

/// <summary>Describes a snapshot, which replaces the log up to and including <paramref name="LastIndex"/> (section 7).</summary>
/// <param name="LastIndex">Index of the last entry that the snapshot covers; 0 if it covers none.</param>
/// <param name="LastTerm">Term of that entry.</param>
/// <param name="Configuration">The configuration at that index; at 0 the initial one.</param>
public sealed record SnapshotMeta(LogIndex LastIndex, Term LastTerm, Configuration Configuration)
{
    /// <summary>The state before the first entry.</summary>
    public static SnapshotMeta Founding(Configuration configuration) => new(LogIndex.Zero, Term.Zero, configuration);
}
