namespace RaftTorture.Raft;

/// <summary>Membership changes, one server at a time (thesis 4.1).</summary>
/// <remarks>
/// Single-server changes, with Ongaro's correction of 2015, instead of joint consensus. Majorities of successive configurations always
/// overlap, so one quorum rule is enough for elections, commitment and leases. Joint consensus could change several servers at once, but
/// needs a second quorum in each of those places. Replacing servers one by one only costs extra round trips.
/// </remarks>
public sealed partial class RaftCore
{
    private void OnChangeMembership(long proposalId, MembershipChange change)
    {
        if (_leaderState is not { } leaderState)
        {
            _effects.Add(new Effect.RejectProposal(proposalId, _leader));
            return;
        }

        RecordDataLoss(leaderState); // This comes first, because the change must leave a quorum of voters that have not lost data.
        var index = _log.LastIndex.Next;
        if (ReasonNotToChange(leaderState, change) is { } reason)
            _effects.Add(new Effect.RejectProposal(proposalId, _leader, reason));
        else if (Configuration.With(change, index) is not { } next)
            _effects.Add(new Effect.RejectProposal(proposalId, _leader, $"{change} is not possible with the members {Configuration}"));
        else if (!HasQuorum(next))
            _effects.Add(new Effect.RejectProposal(proposalId, _leader,
                $"too few voters would be left, because some of the members {Configuration} have lost data: remove those first"));
        else
            AppendConfiguration(leaderState, next, proposalId);
    }

    /// <param name="next">The new configuration.</param>
    /// <param name="proposalId">The operator's request; null if nobody asked.</param>
    private void AppendConfiguration(LeaderState leaderState, Configuration next, long? proposalId)
    {
        var entry = new Entry(_log.LastIndex.Next, Term, EntryKind.Configuration, ConfigurationCodec.Encode(next));
        leaderState.UncommittedBytes += entry.Payload.Length;
        if (proposalId is { } id)
            _effects.Add(new Effect.AcceptProposal(id, entry.Index, Term));
        AppendOwn([entry]);
    }

    private string? ReasonNotToChange(LeaderState leaderState, MembershipChange change)
    {
        if (leaderState.LeadershipTransfer is { } leadershipTransfer)
            return $"leadership is being transferred to {leadershipTransfer.Target}";
        if (!_rules.MayChangeMembership(_configurations.CurrentIndex > CommitIndex, HasCommittedInTerm))
            return "an earlier change, or this leader's first entry, is not committed yet: try again";
        return change is MembershipChange.Promote ? ReasonNotToPromote(leaderState, change.Node) : null;
    }

    private string? ReasonNotToPromote(LeaderState leaderState, NodeId node)
    {
        if (leaderState.Find(node) is not { } learner)
            return $"{node} is not a learner";
        if (learner.HasLostData)
            return $"{node} has lost data: remove it, empty its data directory and add it again";
        var behind = _log.LastIndex.Value - learner.Match.Value;
        var isReachable = NowMs - learner.HeardMs <= _config.ElectionTimeoutMaxMs;

        // While the leader is probing, the learner may never have answered. With a short log, even a silent server would seem to lag only a
        // little.
        return isReachable && !learner.IsProbing && _rules.MayPromote(behind, _config.MaxEntriesPerAppend)
            ? null
            : $"{node} has not caught up: it {(isReachable ? "lacks" : "does not respond and lacks")} {behind} entries; try again later";
    }

    /// <summary>Replication to new members starts at the end of the log. Their replies say how far back they are.</summary>
    private void FollowMembers(LeaderState leaderState) =>
        leaderState.Follow(Configuration.Members.Where(member => member.Id != Id), _log.LastIndex.Next, NowMs);

    /// <summary>
    /// Sends a last message to removed servers, so that they learn of their removal. A leader that removed itself steps down (thesis
    /// 4.2.2).
    /// </summary>
    private void OnConfigurationCommitted(LeaderState leaderState)
    {
        Broadcast(leaderState, evenIfEmpty: true);
        leaderState.Unfollow(Configuration);
        if (Configuration.HasVoter(Id))
            return;
        if (MostUpToDateVoter(leaderState) is { } successor && successor.Match == _log.LastIndex)
            SendTimeoutNow(successor.Peer);
        BecomeFollower(Term, leader: null);
    }
}
