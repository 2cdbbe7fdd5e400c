namespace RaftTorture.Raft;

/// <summary>An event that a server handles. The core takes one at a time.</summary>
public closed record Input
{
    /// <summary>Sets the clock without firing timers. Sent before the other inputs of a batch.</summary>
    /// <param name="NowMs">Milliseconds on the node's monotonic clock. Only differences matter.</param>
    /// <remarks>
    /// A lease depends on when a voter last heard its leader. With an outdated clock the voter would record too early a time, and could
    /// vote for a new leader while the lease still holds.
    /// </remarks>
    public sealed record Clock(long NowMs) : Input;

    /// <summary>Time has passed: timers may fire.</summary>
    /// <param name="NowMs">As in <see cref="Clock"/>.</param>
    public sealed record Tick(long NowMs) : Input;

    /// <summary>A message arrived. It may be late, duplicated or out of order.</summary>
    public sealed record Receive(Message Message) : Input
    {
        /// <summary>The id of the sender's disk, if the host knows it.</summary>
        public ulong? Disk { get; init; }
    }

    /// <summary>
    /// Clients ask to append commands. Each is answered by <see cref="Effect.AcceptProposal"/> or <see cref="Effect.RejectProposal"/>.
    /// </summary>
    public sealed record Propose(ImmutableArray<Proposal> Proposals) : Input;

    /// <summary>Clients ask for linearizable reads (section 8, thesis 6.4). One confirmation of leadership serves them all.</summary>
    public sealed record Read(ImmutableArray<long> ReadIds) : Input;

    /// <summary>The log is durable up to this entry. The host sends this after a flush.</summary>
    public sealed record Persisted(LogIndex LastIndex, Term LastTerm) : Input;

    /// <summary>An operator asks for a membership change. It is answered like a proposal.</summary>
    public sealed record ChangeMembership(long ProposalId, MembershipChange Change) : Input;

    /// <summary>
    /// An operator asks the leader to transfer leadership. The answer is <see cref="Effect.TransferEnded"/>, or
    /// <see cref="Effect.RejectProposal"/> if this server is not the leader.
    /// </summary>
    /// <param name="RequestId">Returned in the answer.</param>
    /// <param name="Target">The new leader; null for the voter with the longest log.</param>
    public sealed record TransferLeadership(long RequestId, NodeId? Target) : Input;

    /// <summary>
    /// An operator asks for a snapshot regardless of the threshold. The answer is <see cref="Effect.TakeSnapshot"/>. There is no answer if
    /// nothing new is committed, a snapshot is being written, or a follower is downloading the last one.
    /// </summary>
    public sealed record RequestSnapshot : Input;

    /// <summary>The snapshot requested by <see cref="Effect.TakeSnapshot"/> is durable.</summary>
    public sealed record SnapshotTaken(SnapshotMeta Snapshot) : Input;

    /// <summary>A received snapshot is complete, verified and durable. The state machine has not loaded it yet.</summary>
    public sealed record SnapshotReceived(SnapshotMeta Snapshot) : Input;

    /// <summary>A received snapshot is corrupt. The transfer must start again.</summary>
    public sealed record SnapshotSpoiled(long Stream) : Input;
}

/// <summary>A command that a client wants in the log.</summary>
public readonly record struct Proposal(long Id, ReadOnlyMemory<byte> Command);
