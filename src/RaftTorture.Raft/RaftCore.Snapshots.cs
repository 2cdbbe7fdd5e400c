namespace RaftTorture.Raft;

/// <summary>Log compaction and snapshot transfers (section 7).</summary>
public sealed partial class RaftCore
{
    private SnapshotMeta _snapshot;
    private LogIndex? _takingSnapshotAt;
    private IncomingSnapshot? _incoming;

    /// <summary>
    /// The followers that are receiving a snapshot from this leader. Checked after every batch, so the usual empty case does not allocate.
    /// </summary>
    public ImmutableArray<NodeId> SnapshotTo => _leaderState is { } leaderState && leaderState.Followers.Any(follower => follower.Transfer is not null)
        ? [.. leaderState.Followers.Where(follower => follower.Transfer is not null).Select(follower => follower.Peer)]
        : [];

    private LogPosition SnapshotPosition => new(_snapshot.LastIndex, _snapshot.LastTerm);

    private void TakeSnapshotIfDue()
    {
        if (_config.SnapshotThreshold > 0
            && (CommitIndex.Value - _snapshot.LastIndex.Value >= _config.SnapshotThreshold
                || _log.BytesBetween(_snapshot.LastIndex, CommitIndex) >= _config.SnapshotThresholdBytes))
            TakeSnapshot();
    }

    /// <summary>
    /// Starts a snapshot, unless one is in progress, or a follower is making progress downloading the last one. A slow follower would
    /// otherwise have to start over forever. A stalled follower must not block compaction.
    /// </summary>
    private void TakeSnapshot()
    {
        if (_takingSnapshotAt is not null || CommitIndex == _snapshot.LastIndex || _rules.PostponesSnapshot(IsBeingFetched))
            return;
        _takingSnapshotAt = CommitIndex;
        _effects.Add(new Effect.TakeSnapshot(new SnapshotMeta(CommitIndex, _log.TermAt(CommitIndex)!.Value, _configurations.At(CommitIndex))));
    }

    private bool IsBeingFetched =>
        _leaderState?.Followers.Any(follower => follower.Transfer is { } transfer && NowMs - transfer.AdvancedMs <= TransferTimeoutMs) ?? false;

    /// <summary>How long a snapshot transfer may stall and still block the next snapshot, in milliseconds.</summary>
    private long TransferTimeoutMs => 10L * _config.ElectionTimeoutMaxMs;

    private void OnSnapshotTaken(SnapshotMeta taken)
    {
        if (taken.LastIndex == _takingSnapshotAt)
            _takingSnapshotAt = null;
        Adopt(taken);
    }

    /// <summary>Replaces the beginning of the log with a durable snapshot of committed entries.</summary>
    private void Adopt(SnapshotMeta taken)
    {
        if (taken.LastIndex <= _snapshot.LastIndex)
            return; // A newer snapshot arrived meanwhile.
        _snapshot = taken;
        _configurations.CompactTo(taken);
        CompactBehind(taken.LastIndex);

        foreach (var follower in _leaderState?.Followers ?? [])
        {
            if (follower.Transfer is { } transfer && !_rules.MayGoOnSending(transfer.Snapshot.Index, taken.LastIndex))
                follower.Transfer = null; // The next heartbeat finds out what the follower needs now.
        }
    }

    private void CompactBehind(LogIndex snapshot)
    {
        var upTo = LogIndex.Max(_log.Start.Index, new LogIndex(snapshot.Value - _config.EntriesKept));
        while (_log.BytesBetween(upTo, snapshot) > _config.SnapshotThresholdBytes)
            upTo = upTo.Next;
        if (upTo == _log.Start.Index)
            return;
        _log.CompactTo(upTo);
        _effects.Add(new Effect.Compact(upTo));
    }

    /// <summary>
    /// Sends the snapshot to a follower that needs compacted entries. A follower that does not reply gets only heartbeats.
    /// </summary>
    private void SendSnapshot(LeaderState leaderState, Progress follower, bool isHeartbeat)
    {
        if (isHeartbeat)
            SendHeartbeat(leaderState, follower);
        if (follower.IsDoubted || NowMs - follower.HeardMs > _config.ElectionTimeoutMaxMs)
            return;
        if (follower.Transfer is null)
            SendChunk(follower, follower.Transfer = new SnapshotTransfer(++leaderState.LastStream, SnapshotPosition), offset: 0);
        else if (NowMs - follower.Transfer.SentMs >= _config.ElectionTimeoutMinMs)
            SendChunk(follower, follower.Transfer, follower.Transfer.Offset);
    }

    private void SendChunk(Progress follower, SnapshotTransfer transfer, long offset)
    {
        transfer.Send(offset, NowMs);
        _effects.Add(new Effect.SendSnapshot(follower.Peer, Term, transfer.Stream, transfer.Snapshot, offset));
    }

    private void OnSnapshotReply(Message.SnapshotReply reply)
    {
        if (reply.Term != Term || _leaderState?.Find(reply.From) is not { } follower)
            return;
        follower.HeardMs = NowMs;
        if (follower.Transfer is not { } transfer || transfer.Stream != reply.Stream)
            return;

        if (_rules.NextChunk(reply.NextOffset, transfer.Offset) is var offset && offset != transfer.Offset)
            SendChunk(follower, transfer, offset);
    }

    private void OnInstallSnapshot(Message.InstallSnapshot piece)
    {
        if (_rules.IsStale(piece.Term, Term))
        {
            RequestChunk(piece, 0); // The reply carries the higher term.
            return;
        }

        FollowLeader(piece.From);
        if (_rules.IsNews(piece.Snapshot.Index, CommitIndex))
            Receive(piece);
        else
            ReplyInstalled(piece.From);
    }

    private void Receive(Message.InstallSnapshot piece)
    {
        var transfer = (piece.From, piece.Term, piece.Stream);
        if (piece.Offset == 0 && !IsPartOf(_incoming, transfer))
            _incoming = new IncomingSnapshot(transfer);
        if (_incoming is not { IsComplete: false } incoming || !IsPartOf(incoming, transfer) || incoming.NextOffset != piece.Offset)
        {
            RequestChunk(piece, IsPartOf(_incoming, transfer) ? _incoming!.NextOffset : 0);
            return;
        }

        incoming.NextOffset += piece.Data.Length;
        incoming.IsComplete = piece.IsLast;
        _effects.Add(new Effect.StoreSnapshot(piece));
        if (!piece.IsLast)
            RequestChunk(piece, incoming.NextOffset);
    }

    private bool IsPartOf(IncomingSnapshot? incoming, (NodeId From, Term Term, long Stream) transfer) =>
        incoming is not null && _rules.IsSameTransfer(incoming.Transfer, transfer);

    private void OnSnapshotReceived(SnapshotMeta received)
    {
        var incoming = _incoming;
        _incoming = null;
        if (!_rules.IsNews(received.LastIndex, CommitIndex))
            Adopt(received);
        else if (_leaderState is null) // If this server has become leader meanwhile, its log holds all of these entries, and it commits them itself.
            Install(received);
        if (incoming is not null && _leader == incoming.Transfer.From && Term == incoming.Transfer.Term)
            ReplyInstalled(incoming.Transfer.From);
    }

    /// <summary>
    /// Installs a received snapshot, which commits the entries that it covers. Later entries stay only if the log holds the snapshot's last
    /// entry (section 7).
    /// </summary>
    private void Install(SnapshotMeta received)
    {
        var keepsLog = _log.TermAt(received.LastIndex) == received.LastTerm;
        if (keepsLog)
        {
            _log.CompactTo(received.LastIndex);
            _persisted = LogIndex.Max(_persisted, received.LastIndex);
        }
        else
        {
            _log.StartBehind(new LogPosition(received.LastIndex, received.LastTerm));
            _configurations.TruncateFrom(_snapshot.LastIndex.Next);
            _persisted = received.LastIndex;
        }

        _configurations.CompactTo(received);
        _snapshot = received;
        _takingSnapshotAt = null;
        CommitIndex = received.LastIndex;
        _effects.Add(new Effect.InstallSnapshot(received, keepsLog));
        ServeForwardedReads();
    }

    /// <summary>Discards a corrupt snapshot. The leader will resend the last chunk, and the reply then tells it to start over.</summary>
    private void OnSnapshotSpoiled(long stream)
    {
        if (_incoming?.Transfer.Stream == stream)
            _incoming = null;
    }

    private void RequestChunk(Message.InstallSnapshot piece, long nextOffset) =>
        Send(new Message.SnapshotReply(piece.Stream, nextOffset) { Term = Term, From = Id, To = piece.From, ToDisk = _senderDisk });

    /// <summary>
    /// Acknowledges everything up to the commit index. That is safe, because the leader's log holds all committed entries (section 5.4.3).
    /// </summary>
    private void ReplyInstalled(NodeId leader) =>
        Send(new Message.AppendReply(IsSuccess: true, CommitIndex, LogIndex.Zero, ReadRound: 0) { Term = Term, From = Id, To = leader, ToDisk = _senderDisk });

    /// <summary>An incoming snapshot. A new transfer replaces it, so that chunks of two transfers never mix (etcd #18055).</summary>
    private sealed class IncomingSnapshot((NodeId From, Term Term, long Stream) transfer)
    {
        public (NodeId From, Term Term, long Stream) Transfer { get; } = transfer;

        public long NextOffset { get; set; }

        /// <summary>Whether all chunks have arrived. The host then verifies the file.</summary>
        public bool IsComplete { get; set; }
    }
}
