namespace RaftTorture.Raft;

/// <summary>
/// Handles followers that have lost entries that they had acknowledged, for example because an old backup of their disk was restored.
/// </summary>
/// <remarks>
/// Committed entries may then be on too few disks, and the follower may have forgotten its votes. Like a member with a replaced disk, it
/// must not count in elections, leadership confirmations or commits. The leader marks it in the configuration, so that all servers know
/// this, also in later terms. The follower still receives the log.
/// </remarks>
public sealed partial class RaftCore
{
    /// <summary>
    /// Checks a rejection which suggests that the follower has fewer entries than it had acknowledged. Usually the rejection is only late,
    /// and a success has overtaken it. But if the follower has accepted nothing for two heartbeats, the leader probes the acknowledged
    /// entry in a new round.
    /// </summary>
    private void DoubtIfItPersists(LeaderState leaderState, Progress follower, Message.AppendReply refusal)
    {
        var mayHold = LogIndex.Min(refusal.MatchIndex, refusal.RejectedIndex.Previous);
        if (mayHold >= follower.Match || follower.MatchTerm is null || NowMs - follower.AgreedMs <= 2 * _config.HeartbeatMs)
            return;
        follower.Next = follower.Match.Next;
        follower.IsDoubted = follower.IsProbing = true;
        follower.IsRequestPending = false;
        if (leaderState.Reads.Round == follower.MatchRound)
            leaderState.Reads.StartRound(NowMs);
    }

    /// <param name="follower">Its progress, which is replaced by one without acknowledgements.</param>
    /// <param name="held">The last entry that it may still hold.</param>
    private void OnDataLost(LeaderState leaderState, ref Progress follower, LogIndex held)
    {
        _effects.Add(new Effect.DataLost(follower.Peer, follower.Match, held));
        var next = LogIndex.Min(held.Next, follower.Match);
        follower = leaderState.StartAgain(follower, new Progress(follower.Peer, next, NowMs, follower.HasLostData || IsDispensable(leaderState, follower.Peer)));
        RecordDataLoss(leaderState);
    }

    /// <summary>
    /// Whether the other voters form a quorum without this one. If they do not, it keeps counting, for what it acknowledges from now on.
    /// That is safe, because every quorum then contains this leader, which has lost nothing. It is also necessary, because the cluster
    /// could otherwise never be repaired.
    /// </summary>
    private bool IsDispensable(LeaderState leaderState, NodeId voter) =>
        Configuration.HasVoter(voter)
        && _rules.IsQuorum(Configuration.Voters.Count(other => other != voter && leaderState.Find(other) is not { HasLostData: true }), Configuration.Voters.Length);

    private bool HasQuorum(Configuration configuration) =>
        _rules.IsQuorum(configuration.Members.Count(member => member is { IsVoter: true, HasLostData: false }), configuration.Voters.Length);

    /// <summary>
    /// Marks followers that have lost data in the configuration. Each heartbeat calls this again, because it must wait until any earlier
    /// membership change is committed.
    /// </summary>
    private void RecordDataLoss(LeaderState leaderState)
    {
        foreach (var follower in leaderState.Followers)
        {
            if (follower.HasLostData
                && Configuration.Find(follower.Peer) is { HasLostData: false } member
                && leaderState.LeadershipTransfer is null
                && _rules.MayChangeMembership(_configurations.CurrentIndex > CommitIndex, HasCommittedInTerm))
                AppendConfiguration(leaderState, Configuration.WithDataLost(member), proposalId: null);
        }
    }
}
