namespace RaftTorture.Raft;

/// <summary>
/// The conditions of the Raft paper as small named functions. The core takes every protocol decision through them, so that a mutant can
/// break exactly one.
/// </summary>
/// <remarks>
/// Sections refer to "In Search of an Understandable Consensus Algorithm (Extended Version)"; "thesis" is Ongaro's dissertation.
/// </remarks>
public class RaftRules
{
    public static readonly RaftRules Paper = new();

    /// <summary>A quorum is a majority of the whole cluster, including the leader (section 5.2).</summary>
    public virtual bool IsQuorum(int count, int members) => count > members / 2;

    /// <summary>The log with the later last term is more up to date. With equal terms, the longer log is (section 5.4.1).</summary>
    public virtual bool IsUpToDate(Term candidateLastTerm, LogIndex candidateLastIndex, Term lastTerm, LogIndex lastIndex) =>
        candidateLastTerm > lastTerm || (candidateLastTerm == lastTerm && candidateLastIndex >= lastIndex);

    /// <summary>Each voter counts once, even if its reply arrives twice (section 5.2).</summary>
    /// <param name="granted">The sender of each granted vote.</param>
    public virtual int CountVotes(IEnumerable<NodeId> granted) => granted.Distinct().Count();

    /// <summary>
    /// A server votes for one candidate per term, first come, first served. A repeated request gets the same answer (section 5.2).
    /// </summary>
    public virtual bool MayVoteFor(NodeId candidate, NodeId? votedFor) => votedFor is null || votedFor == candidate;

    /// <summary>
    /// A vote depends only on the candidate's log. A server that does not know yet that it is a voter must still vote, because its vote may
    /// be needed (thesis 4.2.2).
    /// </summary>
    /// <param name="isVoterHere">Whether this server is a voter in its own configuration.</param>
    public virtual bool MayVote(bool isVoterHere) => true;

    /// <summary>Every election timeout is random, so that candidates do not split the vote for ever (section 5.2).</summary>
    /// <param name="drawnMs">A random value from the configured range.</param>
    /// <param name="shortestMs">The lower end of the range.</param>
    public virtual long ElectionTimeoutMs(long drawnMs, int shortestMs) => drawnMs;

    /// <summary>Granting a vote restarts the election timer; granting a pre-vote or refusing does not (section 5.2).</summary>
    public virtual bool PutsOffElection(bool isGranted, bool isPreVote) => isGranted && !isPreVote;

    /// <summary>A candidate that hears from a leader of its own term becomes a follower (section 5.2).</summary>
    public virtual bool YieldsToLeader(Role role) => true;

    /// <summary>
    /// Only a message from a leader makes a server ignore candidates. Having granted a vote does not (thesis 4.2.3, 9.6).
    /// </summary>
    public virtual bool CountsAsLeadersWord(Message message) => message is Message.AppendEntries or Message.InstallSnapshot;

    /// <summary>
    /// Every message with a higher term makes a server adopt that term (section 5.1). Exceptions are a pre-vote and its grant, because no
    /// server has entered their term yet (thesis 9.6).
    /// </summary>
    public virtual bool EntersTermOf(Message message, Term current) =>
        message.Term > current && message is not (Message.RequestVote { IsPreVote: true } or Message.VoteReply { IsPreVote: true, IsGranted: true });

    /// <summary>A message from a leader of an earlier term is rejected (section 5.1).</summary>
    public virtual bool IsStale(Term leaders, Term current) => leaders < current;

    /// <summary>
    /// A server that has heard from a leader within the shortest election timeout ignores candidates (section 6, thesis 4.2.3).
    /// </summary>
    public virtual bool DisregardsCandidates(long sinceLeaderMs, int electionTimeoutMinMs) => sinceLeaderMs < electionTimeoutMinMs;

    /// <summary>
    /// After a restart, a server continues with exactly the term and vote that it persisted (Figure 2), regardless of its snapshot.
    /// </summary>
    public virtual HardState Recover(HardState durable, SnapshotMeta snapshot) => durable;

    /// <summary>The consistency check: the log holds an entry with this term at the previous index (section 5.3).</summary>
    /// <param name="termThere">This log's term at the previous index; null if there is no such entry.</param>
    /// <param name="previousTerm">The leader's term at that index.</param>
    public virtual bool LogMatches(Term? termThere, Term previousTerm) => termThere == previousTerm;

    /// <summary>
    /// Two entries conflict if they have the same index and different terms. Only then are the entry and all later ones removed (section
    /// 5.3).
    /// </summary>
    public virtual bool Conflicts(Term mine, Term leaders) => mine != leaders;

    /// <summary>Entries after the last one of a request stay in the log unless they conflict (section 5.3).</summary>
    /// <param name="hasEntries">False for a heartbeat.</param>
    public virtual bool CutsLogBehind(bool hasEntries) => false;

    /// <summary>If a configuration entry is truncated, the previous configuration takes effect again (section 6).</summary>
    public virtual bool FallsWith(LogIndex configuration, LogIndex firstRemoved) => configuration >= firstRemoved;

    /// <summary>matchIndex only increases, because a late reply describes an earlier state (Figure 2).</summary>
    public virtual LogIndex Match(LogIndex known, LogIndex acknowledged) => LogIndex.Max(known, acknowledged);

    /// <summary>
    /// A follower has lost data if it rejects an entry that it had already acknowledged to the same leader. The rejection is known to be
    /// later than the acknowledgement only if it answers a round that started after the acknowledgement arrived. Any other rejection may
    /// just have been delayed.
    /// </summary>
    /// <param name="refusedRound">The round that the rejection answers.</param>
    /// <param name="matchRound">The newest round when the acknowledgement arrived.</param>
    public virtual bool HasLostData(long refusedRound, long matchRound) => refusedRound > matchRound;

    /// <summary>nextIndex is always after matchIndex: entries that a follower has are not sent again (Figure 2).</summary>
    public virtual LogIndex NextToSend(LogIndex next, LogIndex match) => LogIndex.Max(next, match.Next);

    /// <summary>The number of entries sent to a follower and not acknowledged yet.</summary>
    public virtual long InFlight(LogIndex match, LogIndex next) => next.Value - match.Value - 1;

    /// <summary>
    /// A leader accepts a command that fits within its limit of uncommitted bytes. It accepts a command of any size if nothing is
    /// uncommitted, or as the first entry of its term. Without that entry it could never commit those of earlier leaders (section 5.4.2).
    /// </summary>
    public virtual bool HasRoom(long uncommittedBytes, int commandBytes, long maxBytes, bool hasOwnEntry) =>
        uncommittedBytes <= 0 || !hasOwnEntry || uncommittedBytes + commandBytes <= maxBytes;

    /// <summary>Committed entries no longer count for the limit of uncommitted bytes.</summary>
    /// <param name="committed">The entries that were just committed.</param>
    /// <param name="payloadBytes">Their size.</param>
    public virtual long ReleasedBytes(ImmutableArray<Entry> committed, long payloadBytes) => payloadBytes;

    /// <summary>A follower needs a snapshot if the entry before its next one was compacted away (section 7).</summary>
    /// <param name="previousTerm">Term of that entry; null if it was compacted away.</param>
    public virtual bool NeedsSnapshot(Term? previousTerm) => previousTerm is null;

    /// <summary>Only voters count for a quorum. Learners receive the log and never count (thesis 4.2.1).</summary>
    public virtual ImmutableArray<NodeId> WhoCounts(Configuration configuration) => configuration.Voters;

    /// <summary>An entry is committed once a quorum has it on disk (section 5.3).</summary>
    /// <param name="onQuorum">The last entry that a quorum has on disk.</param>
    /// <param name="onOwnDisk">The last entry on this leader's disk.</param>
    public virtual LogIndex Committable(LogIndex onQuorum, LogIndex onOwnDisk) => onQuorum;

    /// <summary>Committing an entry of the leader's own term also commits all earlier entries (section 5.4.2).</summary>
    /// <param name="oldestTerm">Term of the first uncommitted entry.</param>
    public virtual bool BringsOlderAlong(Term oldestTerm, Term currentTerm) => true;

    /// <summary>The commit index only increases (Figure 2).</summary>
    public virtual bool MovesCommit(LogIndex commit, LogIndex to) => to > commit;

    /// <summary>
    /// A leader commits only entries of its own term by counting replicas. Earlier entries are committed indirectly (section 5.4.2, Figure
    /// 8).
    /// </summary>
    public virtual bool MayCommitByCounting(Term entryTerm, Term currentTerm) => entryTerm == currentTerm;

    /// <summary>A leader counts itself for an entry only after its own disk has flushed it (thesis 10.2.1).</summary>
    public virtual LogIndex OwnMatch(LogIndex persisted, LogIndex last) => persisted;

    /// <summary>
    /// A follower commits what the leader has committed, but only as far as its log is known to match the leader's (Figure 2).
    /// </summary>
    /// <param name="commit">Commit index of this server.</param>
    /// <param name="lastVerified">The last entry that this request has shown to match.</param>
    /// <param name="last">The last entry in this log.</param>
    public virtual LogIndex FollowerCommit(LogIndex commit, LogIndex leaderCommit, LogIndex lastVerified, LogIndex last) =>
        LogIndex.Max(commit, LogIndex.Min(leaderCommit, lastVerified));

    /// <summary>A leader that has not heard from a quorum for an election timeout steps down (thesis 6.2).</summary>
    public virtual bool HasLostQuorum(long sinceQuorumMs, int electionTimeoutMaxMs) => sinceQuorumMs > electionTimeoutMaxMs;

    /// <summary>
    /// A leader serves a read once a quorum has confirmed its leadership after the read arrived, and an entry of its own term is committed
    /// (thesis 6.4).
    /// </summary>
    public virtual bool MayServeRead(bool isConfirmedByQuorum, bool hasCommittedInTerm) => isConfirmedByQuorum && hasCommittedInTerm;

    /// <summary>Confirming a leader takes a quorum of answers (thesis 6.4, step 3).</summary>
    public virtual bool ConfirmsLeader(int count, int members) => IsQuorum(count, members);

    /// <summary>A server that is not the leader cannot choose the read index by itself (thesis 6.4).</summary>
    /// <param name="knowsLeader">Whether the server knows the current leader.</param>
    public virtual bool MayReadAlone(bool knowsLeader) => false;

    /// <summary>A follower confirms the newest round that it has answered, and no later one (thesis 6.4).</summary>
    public virtual long ConfirmedRound(long answered, long latest) => answered;

    /// <summary>
    /// A lease lasts less than an election timeout from when its round was sent. Until then, no voter that answered the round helps to
    /// elect another leader (thesis 6.4.1).
    /// </summary>
    public virtual bool HoldsLease(long sinceRoundSentMs, int leaseMs) => sinceRoundSentMs < leaseMs;

    /// <summary>
    /// A lease starts when its round was sent, not when the answers arrived: the voters may have received it immediately (thesis 6.4.1).
    /// </summary>
    public virtual long LeaseBeginsMs(long sentMs, long answeredMs) => sentMs;

    /// <summary>
    /// A leader that has started a leadership transfer has no lease any more, because voters ignore vote stickiness in the successor's
    /// election (thesis 3.10, 6.4.1).
    /// </summary>
    public virtual bool MayHoldLease(bool hasHandedOver) => !hasHandedOver;

    /// <summary>A restarted server does not know when it last answered a leader, so it assumes that a lease relies on it.</summary>
    public virtual bool MaySupportLease(bool isRestarted, ReadMode readMode) => isRestarted && readMode == ReadMode.Lease;

    /// <summary>A leader takes no snapshot while a follower downloads the last one, which would have to start again.</summary>
    public virtual bool PostponesSnapshot(bool isBeingFetched) => isBeingFetched;

    /// <summary>A snapshot transfer stops when a newer snapshot replaces its file.</summary>
    public virtual bool MayGoOnSending(LogIndex sent, LogIndex latest) => sent == latest;

    /// <summary>A leader sends the chunk that the follower asks for, also an earlier one: a restarted follower has lost them all.</summary>
    public virtual long NextChunk(long requestedOffset, long lastSentOffset) => requestedOffset;

    /// <summary>
    /// A snapshot is installed only if it covers more than is committed here. An older one would undo committed entries (section 7).
    /// </summary>
    public virtual bool IsNews(LogIndex snapshot, LogIndex commit) => snapshot > commit;

    /// <summary>Chunks belong to the same snapshot if sender, term and stream are equal. A new transfer starts again (section 7).</summary>
    public virtual bool IsSameTransfer((NodeId From, Term Term, long Stream) known, (NodeId From, Term Term, long Stream) heard) => known == heard;

    /// <summary>
    /// One change at a time, and only by a leader that has committed an entry of its own term. Without the second condition, two leaders
    /// could each hold an uncommitted change to the same old configuration, with majorities that do not overlap (Ongaro's correction of
    /// July 2015).
    /// </summary>
    public virtual bool MayChangeMembership(bool isAnotherUncommitted, bool hasCommittedInTerm) => !isAnotherUncommitted && hasCommittedInTerm;

    /// <summary>
    /// A learner becomes a voter only when it has almost caught up. Otherwise a quorum might have to wait for it (thesis 4.2.1).
    /// </summary>
    public virtual bool MayPromote(long entriesBehind, int maxEntriesBehind) => entriesBehind <= maxEntriesBehind;
}
