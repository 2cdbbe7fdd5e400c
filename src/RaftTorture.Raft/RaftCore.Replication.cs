namespace RaftTorture.Raft;

/// <summary>Log replication on the leader (section 5.3).</summary>
public sealed partial class RaftCore
{
    private void OnPropose(ImmutableArray<Proposal> proposals)
    {
        var entries = ImmutableArray.CreateBuilder<Entry>(proposals.Length);
        foreach (var proposal in proposals)
        {
            var hasOwnEntry = entries.Count > 0 || _log.LastTerm == Term;
            var rejection = _leaderState is null ? null : RejectionOf(_leaderState, proposal, hasOwnEntry);
            if (_leaderState is null || rejection is not null)
            {
                _effects.Add(rejection ?? new Effect.RejectProposal(proposal.Id, _leader));
                continue;
            }

            var index = _log.LastIndex + (entries.Count + 1);
            entries.Add(new Entry(index, Term, EntryKind.Command, proposal.Command));
            _leaderState.UncommittedBytes += proposal.Command.Length;
            _effects.Add(new Effect.AcceptProposal(proposal.Id, index, Term));
        }

        if (entries.Count > 0)
            AppendOwn(entries.DrainToImmutable());
    }

    /// <summary>The answer with which this leader refuses a proposal now, or null.</summary>
    private Effect.RejectProposal? RejectionOf(LeaderState leaderState, Proposal proposal, bool hasOwnEntry) =>
        leaderState.LeadershipTransfer is { } transfer ? new(proposal.Id, _leader, $"leadership is being transferred to {transfer.Target}")
        : !_rules.HasRoom(leaderState.UncommittedBytes, proposal.Command.Length, _config.MaxUncommittedBytes, hasOwnEntry)
            ? new(proposal.Id, _leader)
            {
                Reason = $"{leaderState.UncommittedBytes} bytes wait to be committed: the cluster is slower than its clients",
                IsBacklogFull = true,
            }
        : null;

    /// <summary>
    /// Appends to the leader's own log. It sends before it persists, so that its disk works in parallel with those of the followers (thesis
    /// 10.2.1).
    /// </summary>
    private void AppendOwn(ImmutableArray<Entry> entries)
    {
        foreach (var entry in entries)
            Append(entry);
        PersistHardState();
        Broadcast(_leaderState!);
        Persist(entries);
    }

    private void Broadcast(LeaderState leaderState, bool evenIfEmpty = false)
    {
        if (evenIfEmpty)
            leaderState.HeartbeatDueMs = NowMs + _config.HeartbeatMs;
        foreach (var follower in leaderState.Followers)
            Replicate(leaderState, follower, evenIfEmpty);
    }

    /// <summary>
    /// Sends what a follower lacks: a snapshot, a single request while probing, or a stream of entries once the logs match.
    /// </summary>
    private void Replicate(LeaderState leaderState, Progress follower, bool evenIfEmpty = false)
    {
        if (_rules.NeedsSnapshot(_log.TermAt(follower.Next.Previous)))
            SendSnapshot(leaderState, follower, evenIfEmpty);
        else if (!follower.IsProbing || !follower.IsRequestPending)
            SendEntries(leaderState, follower, evenIfEmpty);
    }

    private void SendEntries(LeaderState leaderState, Progress follower, bool evenIfEmpty)
    {
        follower.Transfer = null;
        do
        {
            var entries = EntriesFor(follower);
            if (entries.IsEmpty && !evenIfEmpty)
                return;
            SendAppend(leaderState, follower, follower.Next.Previous, entries);
            evenIfEmpty = false;
            if (follower.IsProbing)
                follower.IsRequestPending = true;
            else
                follower.Next += entries.Length;
        }
        while (!follower.IsProbing);
    }

    /// <summary>The next entries for a follower, within the limits for entries in flight.</summary>
    /// <remarks>
    /// While the leader probes, the entries between the match index and the next index do not count as in flight, because a new leader's
    /// match indexes start at 0.
    /// </remarks>
    private ImmutableArray<Entry> EntriesFor(Progress follower)
    {
        var settled = follower.IsProbing ? follower.Next.Previous : follower.Match;
        var inFlight = _rules.InFlight(settled, follower.Next);
        var roomBytes = _config.MaxBytesInFlight - _log.BytesBetween(settled, follower.Next.Previous);
        return inFlight >= _config.MaxEntriesInFlight || roomBytes <= 0
            ? []
            : _log.From(follower.Next, (int)Math.Min(_config.MaxEntriesInFlight - inFlight, _config.MaxEntriesPerAppend), Math.Min(roomBytes, _config.MaxBytesPerAppend));
    }

    /// <summary>
    /// Sends an empty AppendEntries, which prevents elections and confirms this leader. A follower that is behind the start of this log
    /// rejects it, and the rejection says where its log ends.
    /// </summary>
    private void SendHeartbeat(LeaderState leaderState, Progress follower) =>
        SendAppend(leaderState, follower, PreviousOfHeartbeat(follower), []);

    private LogIndex PreviousOfHeartbeat(Progress follower) => follower.IsDoubted ? follower.Match : LogIndex.Max(follower.Next.Previous, _log.Start.Index);

    private void SendAppend(LeaderState leaderState, Progress follower, LogIndex previous, ImmutableArray<Entry> entries) =>
        Send(new Message.AppendEntries(previous, (_log.TermAt(previous) ?? follower.MatchTerm)!.Value, entries, CommitIndex, leaderState.Reads.Round)
        {
            Term = Term,
            From = Id,
            To = follower.Peer,
        });

    private void OnAppendReply(Message.AppendReply reply)
    {
        if (_leaderState is not { } leaderState || reply.Term != Term || leaderState.Find(reply.From) is not { } follower)
            return;
        if (!reply.IsSuccess)
            DoubtIfItPersists(leaderState, follower, reply);
        follower.HeardMs = NowMs;
        follower.ReadRound = Math.Max(follower.ReadRound, reply.ReadRound);
        if (reply.IsSuccess)
            Advance(leaderState, follower, reply.MatchIndex);
        else if (reply.RejectedIndex <= follower.Match && _rules.HasLostData(reply.ReadRound, follower.MatchRound))
            OnDataLost(leaderState, ref follower, reply.MatchIndex);
        else
            MoveBack(follower, reply);
        if (ServeReadsIfStillLeading(leaderState))
        {
            SendTimeoutNowIfCaughtUp(leaderState);
            Replicate(leaderState, follower);
        }
    }

    private void Advance(LeaderState leaderState, Progress follower, LogIndex match)
    {
        RaftAssert.Kept(match <= _log.LastIndex, $"{follower.Peer} claims entry {match}, but the log ends at {_log.LastIndex}");
        if (match > follower.Match)
            (follower.MatchTerm, follower.MatchRound) = (_log.TermAt(match), leaderState.Reads.Round);
        follower.Match = _rules.Match(follower.Match, match);
        follower.Next = _rules.NextToSend(follower.Next, follower.Match);
        follower.IsProbing = false;
        follower.IsDoubted = false;
        follower.AgreedMs = NowMs;
        if (follower.Transfer?.Snapshot.Index <= follower.Match)
            follower.Transfer = null;
        AdvanceCommit(leaderState);
    }

    /// <summary>
    /// Moves the follower's next index back after a rejection. It ignores a rejection that a later success has overtaken, and, while
    /// probing, one that does not answer the current probe. On a network that reorders messages, each of those would cause all later
    /// entries to be sent again.
    /// </summary>
    private void MoveBack(Progress follower, Message.AppendReply refusal)
    {
        if (refusal.RejectedIndex <= follower.Match || (follower.IsProbing && refusal.RejectedIndex != PreviousOfHeartbeat(follower)))
            return;
        var agreed = LogIndex.Min(refusal.MatchIndex, refusal.RejectedIndex.Previous);
        follower.Next = LogIndex.Max(follower.Match, agreed).Next;
        follower.IsProbing = true;
        follower.IsRequestPending = false;
    }
}
