namespace RaftTorture.Raft;

/// <summary>A message from one server to another. Requests and replies are both one-way: no sender blocks on an answer.</summary>
public closed record Message
{
    /// <summary>The sender's term. For a pre-vote, the term in which it would start an election.</summary>
    public required Term Term { get; init; }

    public required NodeId From { get; init; }

    public required NodeId To { get; init; }

    /// <summary>
    /// In a reply, the disk id of the server that sent the request (see <see cref="Member.Disk"/>). A server that has since lost that disk
    /// ignores the reply. Null matches any disk.
    /// </summary>
    public ulong? ToDisk { get; init; }

    /// <summary>RequestVote (section 5.2), or a pre-vote that asks whether the vote would be granted (thesis 9.6).</summary>
    /// <param name="LastLogIndex">Index of the candidate's last entry.</param>
    /// <param name="LastLogTerm">Term of that entry.</param>
    /// <param name="IsPreVote">True for a pre-vote, which starts no election.</param>
    /// <param name="IsTransfer">
    /// The old leader asked for this election. Voters then grant votes even if they have heard from a leader recently (thesis 4.2.3).
    /// </param>
    public sealed record RequestVote(LogIndex LastLogIndex, Term LastLogTerm, bool IsPreVote, bool IsTransfer = false) : Message;

    /// <param name="IsGranted">Whether the vote is granted. Granting a pre-vote does not commit the voter to anything.</param>
    /// <param name="IsPreVote">
    /// Which kind of request this answers. A granted pre-vote carries the requested term, a refused one the voter's own.
    /// </param>
    public sealed record VoteReply(bool IsGranted, bool IsPreVote) : Message;

    /// <summary>AppendEntries (section 5.3). Without entries it is a heartbeat.</summary>
    /// <param name="PreviousIndex">The index just before the entries.</param>
    /// <param name="PreviousTerm">The term of that entry in the leader's log.</param>
    /// <param name="Entries">Consecutive entries from PreviousIndex + 1.</param>
    /// <param name="CommitIndex">The leader's commit index.</param>
    /// <param name="ReadRound">
    /// The leader's newest round of leadership confirmation (ReadIndex). The follower echoes it, so that an old reply cannot confirm a
    /// newer read.
    /// </param>
    public sealed record AppendEntries(
        LogIndex PreviousIndex,
        Term PreviousTerm,
        ImmutableArray<Entry> Entries,
        LogIndex CommitIndex,
        long ReadRound) : Message;

    /// <param name="IsSuccess">Whether the follower's durable log matches the leader's up to <paramref name="MatchIndex"/>.</param>
    /// <param name="MatchIndex">
    /// On success, the last index that matches. On refusal, the last index that may match, where the leader should try next.
    /// </param>
    /// <param name="RejectedIndex">
    /// On refusal, the PreviousIndex that was refused, so that the leader can recognise a late refusal; otherwise 0.
    /// </param>
    /// <param name="ReadRound">
    /// The ReadRound of the request. 0 if the request was of an older term, because rounds are counted per term.
    /// </param>
    public sealed record AppendReply(bool IsSuccess, LogIndex MatchIndex, LogIndex RejectedIndex, long ReadRound) : Message;

    /// <summary>
    /// InstallSnapshot (section 7): one chunk of a snapshot file. The chunks of one stream arrive in order; a new stream starts again at
    /// offset 0.
    /// </summary>
    /// <param name="Stream">Identifies the transfer together with term and sender, so that chunks of two transfers never mix.</param>
    /// <param name="Snapshot">The last log position that the snapshot covers.</param>
    /// <param name="Offset">Position of the chunk in the file, in bytes.</param>
    /// <param name="Data">The bytes of the chunk.</param>
    public sealed record InstallSnapshot(long Stream, LogPosition Snapshot, long Offset, ReadOnlyMemory<byte> Data, bool IsLast) : Message;

    /// <summary>
    /// Asks for the next chunk. Once the snapshot is installed, or if it is not needed, the follower sends a successful
    /// <see cref="AppendReply"/> instead.
    /// </summary>
    /// <param name="Stream">The stream of the chunk that this answers.</param>
    /// <param name="NextOffset">The first byte that is missing; 0 to start again.</param>
    public sealed record SnapshotReply(long Stream, long NextOffset) : Message;

    /// <summary>The leader asks its successor to start an election immediately (thesis 3.10).</summary>
    public sealed record TimeoutNow : Message;

    /// <summary>A follower asks for the index at which a read is linearizable (thesis 6.4).</summary>
    /// <param name="ReadId">Chosen by the follower and never reused, not even after a restart.</param>
    public sealed record ReadIndexRequest(long ReadId) : Message;

    /// <param name="Index">The read may be served once this index is applied. Null: the sender is not the leader.</param>
    public sealed record ReadIndexReply(long ReadId, LogIndex? Index) : Message;
}
