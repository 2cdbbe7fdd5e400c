namespace RaftTorture.Raft;

/// <summary>An instruction to the host. Effects are an ordered list: the host must complete each one before it starts the next.</summary>
/// <remarks>
/// A reply that promises durability therefore comes after its <see cref="Persist"/>. Only a leader may send new entries before it has
/// persisted them (thesis 10.2.1).
/// </remarks>
public closed record Effect
{
    /// <summary>Write this to disk and flush it.</summary>
    /// <param name="HardState">The new term and vote, or null if they did not change.</param>
    /// <param name="Entries">Entries to store. They replace everything in the log from the first one's index on.</param>
    public sealed record Persist(HardState? HardState, ImmutableArray<Entry> Entries) : Effect;

    public sealed record Send(Message Message) : Effect;

    /// <summary>These entries are committed: apply them to the state machine in order, each exactly once.</summary>
    public sealed record Apply(ImmutableArray<Entry> Entries) : Effect;

    /// <summary>The command or membership change was appended to the leader's log at this index. It is not committed yet.</summary>
    public sealed record AcceptProposal(long ProposalId, LogIndex Index, Term Term) : Effect;

    /// <summary>
    /// The command or membership change was not appended and never will be. Also the answer to a leadership transfer if this server is not
    /// the leader.
    /// </summary>
    /// <param name="ProposalId">Id of the proposal or of the transfer request.</param>
    /// <param name="Leader">The current leader, if this server knows it.</param>
    /// <param name="Reason">Why this leader refuses, as text for people; null if this server is not the leader.</param>
    public sealed record RejectProposal(long ProposalId, NodeId? Leader, string? Reason = null) : Effect
    {
        /// <summary>Whether the leader refuses because it has reached <see cref="RaftConfig.MaxUncommittedBytes"/>.</summary>
        public bool IsBacklogFull { get; init; }
    }

    /// <summary>Answer the read from a state machine that has applied at least this index.</summary>
    /// <param name="ReadIndex">The index that must be applied first.</param>
    /// <param name="LeaseEndMs">
    /// When the lease ends, on this server's clock, if the read relies on one. Read the state first, then check the clock. If the lease has
    /// ended, ask again with a new <see cref="Input.Read"/>. In this order, no pause between the two steps can make the answer stale.
    /// </param>
    public sealed record AnswerRead(long ReadId, LogIndex ReadIndex, long? LeaseEndMs = null) : Effect;

    /// <summary>This server cannot serve the read.</summary>
    public sealed record RejectRead(long ReadId, NodeId? Leader) : Effect;

    /// <summary>Role, term or known leader changed. A host that is no longer leader must report its pending proposals as unknown.</summary>
    public sealed record RoleChanged(Role Role, Term Term, NodeId? Leader) : Effect;

    /// <summary>The current configuration changed, because an entry was appended or truncated, or a snapshot was installed.</summary>
    public sealed record Configured(Configuration Configuration) : Effect;

    /// <summary>A leadership transfer ended.</summary>
    /// <param name="Problem">Why this server is still leader; null if it no longer is.</param>
    public sealed record TransferEnded(long RequestId, string? Problem) : Effect;

    /// <summary>A follower lacks entries that it had acknowledged to this leader. Warn the operator.</summary>
    /// <param name="Acknowledged">The last entry that it had acknowledged.</param>
    /// <param name="Held">The last entry that it may still hold.</param>
    public sealed record DataLost(NodeId Follower, LogIndex Acknowledged, LogIndex Held) : Effect;

    /// <summary>
    /// Write a snapshot of the state machine's current state, which has applied exactly this index. Then send
    /// <see cref="Input.SnapshotTaken"/>.
    /// </summary>
    public sealed record TakeSnapshot(SnapshotMeta Snapshot) : Effect;

    /// <summary>The entries up to and including this index are no longer needed, because a durable snapshot covers them.</summary>
    public sealed record Compact(LogIndex UpTo) : Effect;

    /// <summary>
    /// Send the chunk of the <paramref name="Snapshot"/> file that starts at this offset, as <see cref="Message.InstallSnapshot"/>.
    /// </summary>
    public sealed record SendSnapshot(NodeId To, Term Term, long Stream, LogPosition Snapshot, long Offset) : Effect;

    /// <summary>
    /// Store a chunk of an incoming snapshot. Offset 0 discards an unfinished one. After the last chunk, verify and flush the file, then
    /// send <see cref="Input.SnapshotReceived"/> or <see cref="Input.SnapshotSpoiled"/>.
    /// </summary>
    public sealed record StoreSnapshot(Message.InstallSnapshot Piece) : Effect;

    /// <summary>Replace the state machine's state, and the log up to the snapshot's last index, with the received snapshot.</summary>
    /// <param name="KeepsLog">
    /// Whether the log holds the snapshot's last entry. If so, the entries after it stay; if not, the whole log is discarded (section 7).
    /// </param>
    public sealed record InstallSnapshot(SnapshotMeta Snapshot, bool KeepsLog) : Effect;
}
