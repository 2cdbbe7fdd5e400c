using System.Globalization;
using RaftTorture.Scenarios.Traces;
using RaftTorture.Simulation.Invariants;

namespace RaftTorture.Simulation.Traces;

/// <summary>Replays the trace of one node and reports the resulting states to the invariants.</summary>
internal sealed class TracedNode(NodeId id, DurableStateView storage, TraceNodeIds names, TraceInvariants invariants)
{
    private readonly TracedLog _log = new();
    private readonly TracedDisk _disk = new(storage);
    private readonly HashSet<long> _reads = [];
    private readonly Queue<Entry> _toApply = [];
    private string? _incarnation;
    private int _life;
    private Configuration _members = Configuration.Empty;
    private LogPosition _snapshot = LogPosition.Start;
    private LogPosition? _installed;
    private LogIndex _committed;

    /// <summary>Whether the trace contains flushes. Without them, everything that it reports counts as durable.</summary>
    private bool _reportsFlushes;

    /// <summary>Whether entries were truncated, and the line with their replacements has not come yet.</summary>
    private bool _isTruncated;

    /// <summary>The node has started, perhaps with a new disk.</summary>
    public void Take(TraceHeader header)
    {
        if (_incarnation is not null && _incarnation != header.Incarnation)
        {
            storage.Wipe();
            invariants.Show(invariant => invariant.OnWiped(id, LogIndex.Zero));
        }

        _incarnation = header.Incarnation;
        _life++;
        _reads.Clear();
        _toApply.Clear();
        (_installed, _isTruncated) = (null, false);
    }

    /// <exception cref="FormatException">The line contradicts earlier ones.</exception>
    public void Take(TraceEvent e, TraceExtra extra)
    {
        if (_isTruncated && e.Name != "Append")
            ReportStep(e);
        if (e.Msg is null)
            Change(e, extra);
        else if (e.Name.StartsWith("Send", StringComparison.Ordinal) && TracedMessage.Read(e.Msg, names) is { } sent)
            Send(sent, e);
        if (e.Log != _log.LastIndex.Value)
            invariants.ReportMissing(RequiredTraceData.Log, $"the log ends at {e.Log}, but its lines show entries up to {_log.LastIndex}");
    }

    private void Change(TraceEvent e, TraceExtra extra)
    {
        switch (e.Name)
        {
            case "InitState":
                Start(e, extra);
                break;
            case "Append":
                Append([.. (extra.Entries ?? []).Select(TracedLog.Read)], HardStateOf(e));
                ReportStep(e);
                break;
            case "Truncate":
                _log.CutBehind(new LogIndex(e.Log));
                _isTruncated = true;
                break;
            case "Ready":
                _reportsFlushes = true;
                _disk.Flush(HardStateOf(e));
                invariants.Flushed();
                break;
            case "Applied":
                Apply(new LogIndex(e.Applied), HashOf(extra));
                break;
            case "ApplyConfChange":
                _members = MembersOf(e.Prop?.Cc?.Newconf, extra.Learners);
                ReportStep(e);
                break;
            case "SnapshotTaken" or "SnapshotReceived" or "SnapshotInstalled" or "Compact":
                ChangeStart(e, extra);
                ReportStep(e);
                break;
            case "ReadAsked" or "ReadAnswered":
                Read(e, extra);
                break;
            default:
                ReportStep(e);
                break;
        }
    }

    private void Start(TraceEvent e, TraceExtra extra)
    {
        _members = MembersOf(e.Conf is [var voters, ..] ? voters : null, extra.Learners);
        _snapshot = PositionOf(extra.Snapshot);
        _committed = _snapshot.Index;
        if (extra.Entries is { } entries)
            _log.Begin(PositionOf(extra.LogStart), entries.Select(TracedLog.Read));
        else
            _log.CutBehind(new LogIndex(e.Log)); // Keeps the log from before the restart. If it is too short, Take reports that.
        var found = new Recovered(HardStateOf(e), new SnapshotMeta(_snapshot.Index, _snapshot.Term, _members), _log.Start, [.. _log.Entries]);
        _disk.Settle(found);
        invariants.Started(ViewOf(e), found.HardState.VotedFor, storage);
        _disk.Take(found);
        if (_snapshot.Index > LogIndex.Zero)
            invariants.Restored(id, _life, new SnapshotView(found.Snapshot, HashOf(extra)));
    }

    private void Send(Message message, TraceEvent e)
    {
        if (!_reportsFlushes)
            _disk.Flush(HardStateOf(e));
        invariants.Show(invariant => invariant.OnSend(message, storage));
    }

    private void Append(Entry[] entries, HardState hardState)
    {
        foreach (var entry in entries)
            _log.Append(entry);
        _disk.Write(new Effect.Persist(hardState, [.. entries]));
    }

    private void Apply(LogIndex applied, ulong stateHash)
    {
        while (_toApply.TryPeek(out var skipped) && skipped.Index < applied)
            _toApply.Dequeue(); // A snapshot was installed instead.
        if (_installed is { } snapshot && snapshot.Index == applied)
            invariants.Restored(id, _life, new SnapshotView(new SnapshotMeta(snapshot.Index, snapshot.Term, _members), stateHash));
        else if (_toApply.TryPeek(out var entry) && entry.Index == applied)
            invariants.Applied(id, _life, _toApply.Dequeue(), stateHash);
        else
            invariants.ReportMissing(RequiredTraceData.Log, $"entry {applied} is applied, but no line shows it");
        _installed = null;
    }

    private void ChangeStart(TraceEvent e, TraceExtra extra)
    {
        if (e.Name == "Compact")
        {
            _log.CompactTo(new LogIndex(extra.UpTo));
            _disk.Write(new Effect.Compact(new LogIndex(extra.UpTo)));
            return;
        }

        var snapshot = PositionOf(extra.Snapshot);
        var meta = new SnapshotMeta(snapshot.Index, snapshot.Term, _members);
        storage.Save(meta);
        if (e.Name == "SnapshotTaken" || (e.Name == "SnapshotReceived" && snapshot.Index.Value <= e.State.Commit))
            _snapshot = snapshot.Index > _snapshot.Index ? snapshot : _snapshot;
        if (e.Name != "SnapshotInstalled")
            return;
        (_snapshot, _installed) = (snapshot, snapshot);
        _disk.Install(new Effect.InstallSnapshot(meta, extra.KeepsLog));
        if (extra.KeepsLog)
            _log.CompactTo(snapshot.Index);
        else
            _log.Begin(snapshot, []);
    }

    /// <remarks>Reads by a lease are skipped, because only true time could show whether the lease was still valid.</remarks>
    private void Read(TraceEvent e, TraceExtra extra)
    {
        if (e.Name == "ReadAsked")
        {
            foreach (var read in extra.Reads ?? [])
            {
                _reads.Add(read);
                invariants.Show(invariant => invariant.OnReadAsked(NumberOf(read)));
            }
        }
        else if (_reads.Remove(extra.Read) && extra.LeaseEndMs is null)
        {
            var index = new LogIndex(extra.ReadIndex);
            invariants.Show(invariant => invariant.OnReadAnswered(NumberOf(extra.Read), index, applied: index));
        }
    }

    /// <summary>Makes read numbers unique, because each node restarts its count at every start.</summary>
    private long NumberOf(long read) => (((read * 10_000) + _life) * (TraceNodeIds.Most + 1)) + id.Value;

    private void ReportStep(TraceEvent e)
    {
        _isTruncated = false;
        if (!_reportsFlushes)
            _disk.Flush(HardStateOf(e));
        invariants.Stepped(ViewOf(e));
        while (_committed.Value < e.State.Commit)
        {
            _committed = _committed.Next;
            if (_log.Holds(_committed))
                _toApply.Enqueue(_log.At(_committed)); // It may be compacted before it is applied.
        }
    }

    private NodeView ViewOf(TraceEvent e) => new(id, _life, RoleOf(e), new Term(e.State.Term), new LogIndex(e.State.Commit), _log.Entries)
    {
        Start = _log.Start,
        SnapshotIndex = _snapshot.Index,
        Configuration = _members,
    };

    private Configuration MembersOf(string[]? voters, string[]? learners) => new(
    [
        .. (voters ?? []).Select(name => new Member(names.Of(name), IsVoter: true, LogIndex.Zero, "")),
        .. (learners ?? []).Select(name => new Member(names.Of(name), IsVoter: false, LogIndex.Zero, "")),
    ]);

    private HardState HardStateOf(TraceEvent e) => new(new Term(e.State.Term), names.OfVote(e.State.Vote));

    private static Role RoleOf(TraceEvent e) => e.Role switch
    {
        "StateFollower" => Role.Follower,
        "StatePreCandidate" => Role.PreCandidate,
        "StateCandidate" => Role.Candidate,
        "StateLeader" => Role.Leader,
        _ => throw new FormatException($"{e.Role} is not a role"),
    };

    private static LogPosition PositionOf(TracePosition? position) => new(new LogIndex(position?.Index ?? 0), new Term(position?.Term ?? 0));

    private static ulong HashOf(TraceExtra extra) =>
        ulong.TryParse(extra.StateHash, NumberStyles.HexNumber, null, out var hash) ? hash : 0;
}

/// <summary>Converts traced messages, as far as invariants need them.</summary>
internal static class TracedMessage
{
    /// <summary>Null for messages that promise nothing, such as pre-votes. Entries are left out, because a trace has only their number.</summary>
    public static Message? Read(TraceMessage message, TraceNodeIds names)
    {
        var (term, from, to) = (new Term(message.Term), names.Of(message.From), names.Of(message.To));
        var (index, logTerm, commit) = (new LogIndex(message.Index), new Term(message.LogTerm), new LogIndex(message.Commit));
        return message.Type switch
        {
            "MsgApp" or "MsgHeartbeat" => new Message.AppendEntries(index, logTerm, [], commit, 0) { Term = term, From = from, To = to },
            "MsgAppResp" => new Message.AppendReply(!message.Reject, index, LogIndex.Zero, 0) { Term = term, From = from, To = to },
            "MsgVote" => new Message.RequestVote(index, logTerm, IsPreVote: false) { Term = term, From = from, To = to },
            "MsgVoteResp" => new Message.VoteReply(!message.Reject, IsPreVote: false) { Term = term, From = from, To = to },
            "MsgSnap" => new Message.InstallSnapshot(0, new LogPosition(new LogIndex(message.Entries), Term.Zero), 0, default, IsLast: false)
            {
                Term = term,
                From = from,
                To = to,
            },
            _ => null,
        };
    }
}
