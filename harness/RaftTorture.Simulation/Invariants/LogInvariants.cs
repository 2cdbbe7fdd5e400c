using System.Runtime.InteropServices;

namespace RaftTorture.Simulation.Invariants;

/// <summary>A leader never overwrites or deletes entries of its log; it only appends (section 5.3).</summary>
internal sealed class LeaderAppendOnly : Invariant
{
    private readonly PerNode<(Term Term, Entry? Last)> _known = new();

    /// <summary>
    /// Forgets a sole voter's log when it restarts. It may have led a term that it had not persisted yet, and can lead that term again
    /// after a crash.
    /// </summary>
    public override void OnStart(NodeView node, NodeId? votedFor, DurableStateView disk)
    {
        if (node.Configuration.Voters is [var only] && only == node.Id)
            _known[node.Id] = default;
    }

    public override void OnStep(NodeView node, IReadOnlyList<DurableStateView> disks)
    {
        if (node.Role != Role.Leader)
            return;
        // Only the last entry is checked: logs that share it are equal before it (LogMatching).
        ref var known = ref _known[node.Id];
        if (known.Last is { } last && known.Term == node.Term && !node.Holds(last))
            throw Broken($"{node.Id} leads term {node.Term} but has lost its own entry {last}");
        if (node.Log.Count > 0)
            known = (node.Term, node.Log[^1]);
    }
}

/// <summary>Entries with the same index and term have the same command, and the logs before them are equal (section 5.3).</summary>
/// <remarks>
/// It is enough to check that index and term determine the command and the term of the previous entry. The rest follows by induction.
/// </remarks>
public sealed class LogMatching : Invariant
{
    private readonly Dictionary<LogPosition, (Entry Entry, Term Before)> _known = [];
    private readonly PerNode<List<Entry>> _checked = new();

    public override void OnStep(NodeView node, IReadOnlyList<DurableStateView> disks)
    {
        var old = _checked[node.Id] ??= [];
        if (old.Count > 0 && old[0].Index <= node.Start.Index)
            old.RemoveRange(0, (int)Math.Min(old.Count, node.Start.Index.Value - old[0].Index.Value + 1));
        var same = LengthInCommon(old, node.Log);
        old.RemoveRange(same, old.Count - same);
        for (var i = same; i < node.Log.Count; i++)
        {
            Check(node.Id, node.Log[i], i == 0 ? node.Start.Term : node.Log[i - 1].Term);
            old.Add(node.Log[i]);
        }
    }

    /// <summary>Searches from the end, because a log changes only there.</summary>
    private static int LengthInCommon(List<Entry> old, IReadOnlyList<Entry> now)
    {
        var length = Math.Min(old.Count, now.Count);
        while (length > 0 && !ReferenceEquals(old[length - 1], now[length - 1]))
            length--;
        return length;
    }

    private void Check(NodeId node, Entry entry, Term before)
    {
        ref var known = ref CollectionsMarshal.GetValueRefOrAddDefault(_known, new LogPosition(entry.Index, entry.Term), out var isKnown);
        if (!isKnown)
            known = (entry, before);
        if (!known.Entry.Equals(entry))
            throw Broken($"{node} and another node have different commands in entry {entry}");
        if (known.Before != before)
            throw Broken($"{node} has {entry} after an entry of term {before}, but in another log it follows term {known.Before}");
    }
}

/// <summary>
/// A new entry in a follower's log is also in its leader's log. A removed entry returns only if a leader sends it again (section 5.3).
/// </summary>
/// <remarks><see cref="RestartFidelity"/> checks that no entry returns through a restart.</remarks>
internal sealed class NoZombies : Invariant
{
    private readonly CurrentLeaders _leaders = new();
    private readonly PerNode<Entry> _last = new();

    public override void OnStart(NodeView node, NodeId? votedFor, DurableStateView disk)
    {
        _leaders.Note(node);
        _last[node.Id] = LastOf(node);
    }

    public override void OnStep(NodeView node, IReadOnlyList<DurableStateView> disks)
    {
        _leaders.Note(node);
        var last = LastOf(node);
        if (ReferenceEquals(last, _last[node.Id]))
            return;
        _last[node.Id] = last;
        if (last is not null && _leaders.Of(node.Term) is { } leader && !leader.Holds(last))
            throw Broken($"{node.Id} has a new entry {last} in term {node.Term}, but its leader {leader.Id} does not have it");
    }

    private static Entry? LastOf(NodeView node) => node.Log.Count > 0 ? node.Log[^1] : null;
}

/// <summary>A follower acknowledges only entries that it shares with its leader (section 5.3).</summary>
/// <remarks>
/// <see cref="PersistBeforeSend"/> checks that they are on its disk. Replies to a deposed leader are not checked, because it does not count
/// them.
/// </remarks>
internal sealed class HonestAck : Invariant
{
    private readonly CurrentLeaders _leaders = new();

    public override void OnStart(NodeView node, NodeId? votedFor, DurableStateView disk) => _leaders.Note(node);

    public override void OnStep(NodeView node, IReadOnlyList<DurableStateView> disks) => _leaders.Note(node);

    public override void OnSend(Message message, DurableStateView senders)
    {
        if (message is not Message.AppendReply { IsSuccess: true } reply || senders.HardState.Term > reply.Term
            || _leaders.Of(reply.Term) is not { } leader)
            return; // In a later term, another leader may have changed its log.
        if (reply.MatchIndex > leader.LastIndex)
            throw Broken($"{reply.From} acknowledges {reply.MatchIndex} in term {reply.Term}, "
                + $"but the log of its leader ends at {leader.LastIndex}");
        if (reply.MatchIndex > leader.Start.Index && !senders.Holds(leader[reply.MatchIndex]))
            throw Broken($"{reply.From} acknowledges {reply.MatchIndex} in term {reply.Term}, "
                + $"but lacks its leader's {leader[reply.MatchIndex]}");
    }
}

/// <summary>
/// During a term, the match index of a follower never decreases, never exceeds the leader's own log, and stays below the next index to send
/// (Figure 2, matchIndex).
/// </summary>
internal sealed class FollowerProgress : Invariant
{
    private readonly PerNode<Matches> _matches = new();

    public override void OnStep(NodeView node, IReadOnlyList<DurableStateView> disks)
    {
        if (node.Followers.IsEmpty)
            return;
        if (_matches[node.Id] is not { } known || known.Of != node.Followers)
            _matches[node.Id] = known = new Matches(node.Followers); // The term or the configuration has changed.
        for (var i = 0; i < known.Of.Length; i++)
        {
            var follower = known.Of[i];
            if (follower.Match >= follower.Next || follower.Match > node.LastIndex)
                throw Broken($"{node.Id} has match index {follower.Match} and next index {follower.Next} for {follower.Peer}, "
                    + $"but its own log ends at {node.LastIndex}");
            if (follower.Match < known.Before[i])
                throw Broken(
                    $"{node.Id} lowers the match index of {follower.Peer} from {known.Before[i]} to {follower.Match} in term {node.Term}");
            known.Before[i] = follower.Match;
        }
    }

    private sealed class Matches(ImmutableArray<Progress> of)
    {
        public ImmutableArray<Progress> Of { get; } = of;

        public LogIndex[] Before { get; } = new LogIndex[of.Length];
    }
}

/// <summary>
/// The log starts at or before the end of the snapshot, the snapshot contains only committed entries, committed entries are in the log, and
/// only they are applied.
/// </summary>
internal sealed class IndexOrder : Invariant
{
    private readonly PerNode<LogIndex> _commits = new();

    public override void OnStep(NodeView node, IReadOnlyList<DurableStateView> disks)
    {
        if (node.Start.Index > node.SnapshotIndex || node.SnapshotIndex > node.CommitIndex || node.CommitIndex > node.LastIndex)
            throw Broken($"{node.Id}'s indexes are out of order: log from {node.Start.Index}, snapshot to {node.SnapshotIndex}, "
                + $"commit {node.CommitIndex}, last {node.LastIndex}");
        _commits[node.Id] = node.CommitIndex;
    }

    public override void OnApply(NodeId node, int incarnation, Entry entry, ulong stateHash)
    {
        if (entry.Index > _commits[node])
            throw Broken($"{node} applies {entry}, but has committed only up to {_commits[node]}");
    }
}
