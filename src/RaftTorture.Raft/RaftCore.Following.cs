namespace RaftTorture.Raft;

/// <summary>Log replication on a follower (section 5.3).</summary>
public sealed partial class RaftCore
{
    private void OnAppendEntries(Message.AppendEntries append)
    {
        if (_rules.IsStale(append.Term, Term) || !_rules.YieldsToLeader(Role))
        {
            Reply(append, isSuccess: false, LogIndex.Zero);
            return;
        }

        FollowLeader(append.From);
        if (append.PreviousIndex < _log.Start.Index)
            Reply(append, isSuccess: true, CommitIndex); // Compacted entries are committed, and every leader's log holds all committed entries (section 5.4.3).
        else if (_rules.LogMatches(_log.TermAt(append.PreviousIndex), append.PreviousTerm))
            Accept(append);
        else
            Reply(append, isSuccess: false, WhereToTryNext(append.PreviousIndex));
    }

    private void Accept(Message.AppendEntries append)
    {
        var lastVerified = append.PreviousIndex + append.Entries.Length;
        Persist(Store(append.Entries));
        if (lastVerified < _log.LastIndex && _rules.CutsLogBehind(!append.Entries.IsEmpty))
            Truncate(lastVerified.Next);
        Reply(append, isSuccess: true, lastVerified);
        CommitTo(_rules.FollowerCommit(CommitIndex, append.CommitIndex, lastVerified, _log.LastIndex));
    }

    /// <summary>
    /// Where the leader should try next. If the log is too short, its end. At a conflict, the index before the conflicting term, so that
    /// one request skips a whole term (section 5.3).
    /// </summary>
    private LogIndex WhereToTryNext(LogIndex previous)
    {
        RaftAssert.Kept(previous > CommitIndex, $"the leader's log differs at {previous}, which is committed here (up to {CommitIndex})");
        return previous > _log.LastIndex ? _log.LastIndex : LogIndex.Max(CommitIndex, _log.BeforeTermAt(previous));
    }

    /// <summary>
    /// Appends new entries and truncates only at a conflict. A late, shorter request must not remove entries that were acknowledged since.
    /// </summary>
    /// <returns>The entries that were not in the log yet.</returns>
    private ImmutableArray<Entry> Store(ImmutableArray<Entry> entries)
    {
        var known = 0;
        while (known < entries.Length && _log.TermAt(entries[known].Index) is { } mine && !_rules.Conflicts(mine, entries[known].Term))
            known++;
        if (known == entries.Length)
            return [];
        if (entries[known].Index <= _log.LastIndex)
            Truncate(entries[known].Index);
        for (var i = known; i < entries.Length; i++)
            Append(entries[i]);
        return entries[known..];
    }

    private void Append(Entry entry)
    {
        _log.Append(entry);
        _configurations.Append(entry);
        if (entry.Kind == EntryKind.Configuration && _leaderState is { } leaderState)
            FollowMembers(leaderState);
    }

    private void Truncate(LogIndex first)
    {
        RaftAssert.Kept(first > CommitIndex, $"{Id} would remove entry {first}, which is committed (up to {CommitIndex})");
        _log.TruncateFrom(first);
        _configurations.TruncateFrom(first);
        _persisted = LogIndex.Min(_persisted, first.Previous);
    }

    /// <remarks>
    /// The reply to a leader of an older term carries the higher term and round 0. If that server is elected again, its rounds restart from
    /// 1, and it would mistake an echoed old round for a new one.
    /// </remarks>
    private void Reply(Message.AppendEntries append, bool isSuccess, LogIndex match) =>
        Send(new Message.AppendReply(isSuccess, match, isSuccess ? LogIndex.Zero : append.PreviousIndex, append.Term == Term ? append.ReadRound : 0)
        {
            Term = Term,
            From = Id,
            To = append.From,
            ToDisk = _senderDisk,
        });
}
