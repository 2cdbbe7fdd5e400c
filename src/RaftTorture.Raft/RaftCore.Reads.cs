namespace RaftTorture.Raft;

/// <summary>Linearizable reads on the leader, without log entries: ReadIndex and leases (section 8, thesis 6.4).</summary>
/// <remarks>
/// There is one round of confirmation at a time; reads that arrive meanwhile wait for the next. Followers echo the round's number, so that
/// a late reply to an older round cannot confirm a newer read.
/// </remarks>
public sealed partial class RaftCore
{
    private void OnRead(ImmutableArray<long> readIds)
    {
        if (_leaderState is { } leaderState)
        {
            foreach (var id in readIds)
                leaderState.Reads.Waiting.Add(new ReadRequest(id, Asker: null));
            ServeReads(leaderState);
        }
        else if (_config.FollowerReads && _leader is { } leader)
        {
            AskLeader(leader, readIds);
        }
        else
        {
            foreach (var id in readIds)
                _effects.Add(_rules.MayReadAlone(_leader is not null) ? new Effect.AnswerRead(id, CommitIndex) : new Effect.RejectRead(id, _leader));
        }
    }

    private void OnReadIndexRequest(Message.ReadIndexRequest request)
    {
        if (_leaderState is not { } leaderState)
        {
            ReplyIndex(request.From, request.ReadId, index: null);
            return;
        }

        leaderState.Reads.Waiting.Add(new ReadRequest(request.ReadId, request.From));
        ServeReads(leaderState);
    }

    /// <summary>Serves reads if this server is still the leader. Returns false if it has stepped down in the meantime.</summary>
    private bool ServeReadsIfStillLeading(LeaderState leaderState)
    {
        if (!ReferenceEquals(leaderState, _leaderState))
            return false;
        ServeReads(leaderState);
        return true;
    }

    private void ServeReads(LeaderState leaderState)
    {
        var reads = leaderState.Reads;
        if (reads.HasOpenRound)
            reads.Confirm(ConfirmedRound(leaderState), NowMs, _rules);
        ServeConfirming(leaderState);

        // Until an entry of its own term is committed, a leader's commit index may be lower than what an earlier leader acknowledged.
        if (reads.Waiting.Count > 0 && _rules.MayServeRead(isConfirmedByQuorum: true, HasCommittedInTerm))
            ServeWaiting(leaderState);
    }

    private void ServeConfirming(LeaderState leaderState)
    {
        var reads = leaderState.Reads;
        if (reads.Confirming is not { } confirming || !_rules.MayServeRead(ConfirmedRound(leaderState) >= confirming.Round, HasCommittedInTerm))
            return;
        reads.Confirming = null;
        Answer(confirming.Requests, confirming.ReadIndex, leaseEndMs: null);
    }

    private void ServeWaiting(LeaderState leaderState)
    {
        var reads = leaderState.Reads;
        if (LeaseEndMs(reads) is { } leaseEndMs)
        {
            // Only for clients of this server. A follower that asks for an index cannot check the lease against this server's clock.
            Answer([.. reads.Waiting.Where(read => read.Asker is null)], CommitIndex, leaseEndMs);
            reads.Waiting.RemoveAll(read => read.Asker is null);
        }

        if (reads.Waiting.Count == 0 || reads.Confirming is not null)
            return;
        var requests = reads.Waiting.ToImmutableArray();
        reads.Waiting.Clear();
        reads.Confirming = new OpenReads(requests, reads.StartRound(NowMs), CommitIndex);
        foreach (var follower in leaderState.Followers)
            SendHeartbeat(leaderState, follower);
        ServeConfirming(leaderState); // A single-node cluster needs no replies.
    }

    private long ConfirmedRound(LeaderState leaderState) =>
        LargestOnAQuorum(
            leaderState,
            static (follower, rules, reads) => rules.ConfirmedRound(follower.ReadRound, reads.Round),
            leaderState.Reads.Round,
            static (rules, count, members) => rules.ConfirmsLeader(count, members));

    /// <summary>When the current lease ends, or null if there is none.</summary>
    private long? LeaseEndMs(LeaderReads reads) =>
        _config.ReadMode == ReadMode.Lease && _rules.MayHoldLease(reads.IsLeaseRevoked)
        && reads.ConfirmedSentMs is { } sentMs && _rules.HoldsLease(NowMs - sentMs, _config.LeaseMs)
            ? sentMs + _config.LeaseMs
            : null;

    private void Answer(ImmutableArray<ReadRequest> reads, LogIndex readIndex, long? leaseEndMs)
    {
        foreach (var read in reads)
        {
            if (read.Asker is { } asker)
                ReplyIndex(asker, read.Id, readIndex);
            else
                _effects.Add(new Effect.AnswerRead(read.Id, readIndex, leaseEndMs));
        }
    }

    private void RejectReads(LeaderState lost, NodeId? leader)
    {
        foreach (var read in (lost.Reads.Confirming?.Requests ?? []).Concat(lost.Reads.Waiting))
        {
            if (read.Asker is { } asker)
                ReplyIndex(asker, read.Id, index: null);
            else
                _effects.Add(new Effect.RejectRead(read.Id, leader));
        }
    }

    private void ReplyIndex(NodeId asker, long readId, LogIndex? index) =>
        Send(new Message.ReadIndexReply(readId, index) { Term = Term, From = Id, To = asker });
}
