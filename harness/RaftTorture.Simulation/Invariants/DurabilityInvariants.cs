namespace RaftTorture.Simulation.Invariants;

/// <summary>
/// Everything that a message promises is on the sender's disk before it is sent (Figure 2, "updated on stable storage before responding").
/// </summary>
/// <remarks>
/// The entries may also have been on the disk and been replaced by a leader of a later term since. One flush covers a batch, which may
/// contain both.
/// </remarks>
internal sealed class PersistBeforeSend : Invariant
{
    public override void OnSend(Message message, DurableStateView senders)
    {
        if (!IsBacked(message, senders))
            throw Broken($"{message.From} sends {message}, but its disk has {senders.HardState} and a log to {senders.LastIndex}");
    }

    private static bool IsBacked(Message message, DurableStateView disk) => message switch
    {
        Message.RequestVote { IsPreVote: true } or Message.VoteReply { IsPreVote: true } => true,
        Message.RequestVote => IsVoteKept(disk, message.Term, message.From),
        Message.VoteReply { IsGranted: true } => IsVoteKept(disk, message.Term, message.To),
        Message.AppendReply { IsSuccess: true } reply => disk.HardState.Term >= reply.Term && disk.HasReached(reply.MatchIndex, reply.Term),
        _ => disk.HardState.Term >= message.Term,
    };

    private static bool IsVoteKept(DurableStateView disk, Term term, NodeId candidate) =>
        disk.HardState == new HardState(term, candidate) || disk.HardState.Term > term;
}

/// <summary>An entry that a follower has acknowledged stays on its disk until a leader of a later term removes it (section 5.3).</summary>
internal sealed class AckIsKept : Invariant
{
    private readonly PerNode<(int Disk, Entry? Entry, Term Term)> _agreed = new();

    public override void OnSend(Message message, DurableStateView senders)
    {
        if (message is not Message.AppendReply { IsSuccess: true } reply || reply.MatchIndex <= senders.LogStart.Index
            || reply.MatchIndex > senders.LastIndex)
            return;
        ref var before = ref _agreed[senders.Owner];
        if (before.Disk != senders.Disk || before.Entry is not { } entry || before.Term < reply.Term || entry.Index < reply.MatchIndex)
            before = (senders.Disk, senders.Entries[(int)(reply.MatchIndex.Value - senders.LogStart.Index.Value) - 1], reply.Term);
    }

    public override void OnFlush(IReadOnlyList<DurableStateView> disks)
    {
        for (var i = 0; i < disks.Count; i++) // Runs at every flush, so it avoids an enumerator.
        {
            var disk = disks[i];
            var agreed = _agreed[disk.Owner];
            if (agreed.Entry is { } entry && agreed.Disk == disk.Disk && disk.HardState.Term <= agreed.Term && !disk.Holds(entry))
                throw Broken($"{disk.Owner} acknowledged {entry} in term {agreed.Term}, but lost it in term {disk.HardState.Term}");
        }
    }
}

/// <summary>Once any node considers an entry committed, that entry is on the disks of a majority of the voters, and stays there.</summary>
/// <remarks>
/// Only the last committed entry is checked, because logs with the same last entry are equal (<see cref="LogMatching"/>). A voter that lost
/// its disk counts as if it still had its data: the others ignore it, so it cannot help to elect a leader without the entry.
/// </remarks>
internal sealed class CommittedIsDurable : Invariant
{
    private readonly CommitLedger _ledger = new();
    private readonly HashSet<(NodeId Node, LogIndex JoinedAt)> _lost = [];
    private Configuration _deciding = Configuration.Empty;

    public override void OnStep(NodeView node, IReadOnlyList<DurableStateView> disks)
    {
        var known = _ledger.LastIndex;
        _ledger.Note(node);
        if (_ledger.LastIndex == known)
            return;
        _deciding = node.Configuration;
        OnFlush(disks);
    }

    public override void OnFlush(IReadOnlyList<DurableStateView> disks)
    {
        if (_ledger.LastIndex == LogIndex.Zero)
            return;
        var last = _ledger.Committed[^1].Entry;
        var copies = 0;
        foreach (var voter in _deciding.Voters)
            copies += disks[voter.Value - 1].Holds(last) || IsLost(voter) ? 1 : 0;
        if (2 * copies <= _deciding.Voters.Length)
            throw Broken($"{last} is committed, but only on {copies} of {_deciding.Voters.Length} disks");
    }

    public override void OnWiped(NodeId node, LogIndex joinedAt) => _lost.Add((node, joinedAt));

    private bool IsLost(NodeId voter) => _lost.Contains((voter, _deciding.Find(voter)!.JoinedAt));
}

/// <summary>A node restarts with exactly its durable state: term, vote, snapshot and log (Figure 2, persistent state).</summary>
/// <remarks>Its log may start earlier, because entries that are in a snapshot are deleted by whole segments.</remarks>
public sealed class RestartFidelity : Invariant
{
    public override void OnStart(NodeView node, NodeId? votedFor, DurableStateView disk)
    {
        if (new HardState(node.Term, votedFor) != disk.HardState)
            throw Broken($"{node.Id} restarts in term {node.Term} with {(votedFor is null ? "no vote" : $"its vote for {votedFor}")}, "
                + $"its disk has {disk.HardState}");
        if (node.Start.Index > disk.LogStart.Index || !EntriesBehind(disk.LogStart, node).SequenceEqual(disk.Entries))
            throw Broken($"{node.Id} restarts with a log from {node.Start} to {node.LastIndex}, "
                + $"its disk has one from {disk.LogStart} to {disk.LastIndex}");
        if (node.SnapshotIndex != (disk.SnapshotIndex))
            throw Broken($"{node.Id} restarts from a snapshot up to {node.SnapshotIndex}, not {disk.SnapshotIndex}");
    }

    private static IEnumerable<Entry> EntriesBehind(LogPosition start, NodeView node) =>
        node.Log.Skip((int)(start.Index.Value - node.Start.Index.Value));
}
