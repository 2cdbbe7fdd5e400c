namespace RaftTorture.Raft;

/// <summary>
/// What a leader knows about its followers and pending requests. It is discarded with the leader's term (Figure 2, volatile state on
/// leaders).
/// </summary>
internal sealed class LeaderState
{
    /// <summary>Every server that receives the log, sorted by id: the members, and a server whose removal is not committed yet.</summary>
    public ImmutableArray<Progress> Followers { get; private set; } = [];

    /// <summary>When the next heartbeat is due, in milliseconds.</summary>
    public long HeartbeatDueMs { get; set; }

    /// <summary>Payload bytes of the uncommitted entries.</summary>
    public long UncommittedBytes { get; set; }

    public LeaderReads Reads { get; } = new();

    /// <summary>The leadership transfer in progress, or null.</summary>
    public LeadershipTransfer? LeadershipTransfer { get; set; }

    /// <summary>The number of the latest snapshot transfer.</summary>
    public long LastStream { get; set; }

    public Progress? Find(NodeId peer)
    {
        foreach (var follower in Followers) // Runs for every reply: a loop avoids a closure.
        {
            if (follower.Peer == peer)
                return follower;
        }

        return null;
    }

    /// <summary>Starts replicating to new members.</summary>
    public void Follow(IEnumerable<Member> members, LogIndex next, long nowMs)
    {
        var added = members.Where(member => Find(member.Id) is null).Select(member => new Progress(member.Id, next, nowMs, member.HasLostData));
        Followers = [.. Followers.Concat(added).OrderBy(follower => follower.Peer)];
    }

    /// <summary>Replaces a follower's progress, which forgets what it has acknowledged, and returns the new one.</summary>
    public Progress StartAgain(Progress follower, Progress fresh)
    {
        Followers = Followers.Replace(follower, fresh);
        return fresh;
    }

    /// <summary>Stops replicating to servers that are no longer members.</summary>
    public void Unfollow(Configuration configuration) =>
        Followers = Followers.RemoveAll(follower => configuration.Find(follower.Peer) is null);
}

/// <summary>A leader's pending reads and its rounds of leadership confirmation (ReadIndex, thesis 6.4).</summary>
internal sealed class LeaderReads
{
    private readonly Queue<(long Round, long SentMs)> _sent = new();

    /// <summary>The newest round sent.</summary>
    public long Round { get; private set; }

    /// <summary>Reads that the current round will confirm; null if no round is in progress.</summary>
    public OpenReads? Confirming { get; set; }

    /// <summary>Reads that arrived after the current round had started. The next round serves them.</summary>
    public List<ReadRequest> Waiting { get; } = [];

    /// <summary>When the newest round that a quorum answered was sent, in milliseconds; null before the first.</summary>
    public long? ConfirmedSentMs { get; private set; }

    /// <summary>
    /// Set once a leadership transfer has started. The successor may win at any time, so this leader has no lease for the rest of its term.
    /// </summary>
    public bool IsLeaseRevoked { get; set; }

    /// <summary>Whether a round was sent that no quorum has answered yet.</summary>
    public bool HasOpenRound => _sent.Count > 0;

    public long StartRound(long nowMs)
    {
        _sent.Enqueue((++Round, nowMs));
        return Round;
    }

    /// <summary>
    /// Records that a quorum has answered this round, and therefore all earlier ones. A lease starts when the round was sent, not when the
    /// replies arrived (JRaft #34).
    /// </summary>
    public void Confirm(long round, long nowMs, RaftRules rules)
    {
        while (_sent.TryPeek(out var oldest) && oldest.Round <= round)
            ConfirmedSentMs = rules.LeaseBeginsMs(_sent.Dequeue().SentMs, nowMs);
    }
}

/// <summary>A read by a client of this server, or a ReadIndex request from the follower <paramref name="Asker"/>.</summary>
internal readonly record struct ReadRequest(long Id, NodeId? Asker);

/// <summary>
/// Reads that wait for a quorum to answer <paramref name="Round"/>. They are then served at <paramref name="ReadIndex"/>.
/// </summary>
internal sealed record OpenReads(ImmutableArray<ReadRequest> Requests, long Round, LogIndex ReadIndex);

/// <summary>
/// A leadership transfer in progress (thesis 3.10). The leader takes no proposals until the successor leads or the deadline has passed.
/// </summary>
internal sealed record LeadershipTransfer(long RequestId, NodeId Target, long DeadlineMs)
{
    /// <summary>Whether the successor was sent TimeoutNow. The next heartbeat repeats it in case the message was lost.</summary>
    public bool IsTimeoutNowSent { get; set; }
}
