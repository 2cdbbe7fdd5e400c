namespace RaftTorture.Simulation.Invariants;

/// <summary>
/// Each term has at most one leader. A node counts as leader by its role, and by the messages that it sends (section 5.2).
/// </summary>
public sealed class ElectionSafety : Invariant
{
    private readonly Dictionary<Term, NodeId> _leaders = [];

    public override void OnStep(NodeView node, IReadOnlyList<DurableStateView> disks)
    {
        if (node.Role == Role.Leader)
            Lead(node.Term, node.Id);
    }

    public override void OnSend(Message message, DurableStateView senders)
    {
        if (message is Message.AppendEntries or Message.InstallSnapshot)
            Lead(message.Term, message.From);
    }

    private void Lead(Term term, NodeId leader)
    {
        if (!_leaders.TryAdd(term, leader) && _leaders[term] != leader)
            throw Broken($"{_leaders[term]} and {leader} both lead term {term}");
    }
}

/// <summary>
/// A node grants one vote per term, even across restarts, unless it loses its disk. A candidate counts as voting for itself (section 5.2).
/// </summary>
internal sealed class VoteOnce : Invariant
{
    private readonly Dictionary<(NodeId Voter, int Disk, Term Term), NodeId> _votes = [];

    public override void OnSend(Message message, DurableStateView senders)
    {
        if (VoteIn(message) is not { } candidate || _votes.TryAdd((message.From, senders.Disk, message.Term), candidate))
            return;
        var earlier = _votes[(message.From, senders.Disk, message.Term)];
        if (earlier != candidate)
            throw Broken($"{message.From} voted for {earlier} and for {candidate} in term {message.Term}");
    }

    private static NodeId? VoteIn(Message message) => message switch
    {
        Message.RequestVote { IsPreVote: false } => message.From,
        Message.VoteReply { IsPreVote: false, IsGranted: true } => message.To,
        _ => null,
    };
}

/// <summary>A committed entry is in the logs of the leaders of all later terms (section 5.4).</summary>
public sealed class LeaderCompleteness : Invariant
{
    private readonly CommitLedger _ledger = new();
    private readonly HashSet<Term> _ledTerms = [];

    public override void OnStep(NodeView node, IReadOnlyList<DurableStateView> disks)
    {
        if (node.Role == Role.Leader && _ledTerms.Add(node.Term) && Missing(node) is { } entry)
            throw Broken($"{node.Id} leads term {node.Term} without the committed entry {entry}");
        _ledger.Note(node);
    }

    /// <summary>
    /// A candidate may win its election after a later term has already committed entries. Only entries committed in earlier terms are
    /// required.
    /// </summary>
    private Entry? Missing(NodeView leader) =>
        _ledger.Committed.FirstOrDefault(committed => committed.CommittedIn < leader.Term && !leader.Holds(committed.Entry)).Entry;
}

/// <summary>
/// Term, commit index and snapshot index never decrease while a node runs. The term in its messages never decreases even across restarts.
/// </summary>
internal sealed class Monotone : Invariant
{
    private readonly PerNode<(int Incarnation, Term Term, LogIndex CommitIndex, LogIndex Snapshot)> _seen = new();
    private readonly PerNode<(int Disk, Term Term)> _told = new();

    public override void OnStep(NodeView node, IReadOnlyList<DurableStateView> disks)
    {
        ref var before = ref _seen[node.Id];
        if (before.Incarnation != node.Incarnation)
            before = default;
        if (node.Term < before.Term)
            throw Broken($"{node.Id} went back from term {before.Term} to {node.Term}");
        if (node.CommitIndex < before.CommitIndex)
            throw Broken($"{node.Id} went back from commit index {before.CommitIndex} to {node.CommitIndex}");
        if (node.SnapshotIndex < before.Snapshot)
            throw Broken($"{node.Id} went back from a snapshot up to {before.Snapshot} to one up to {node.SnapshotIndex}");
        before = (node.Incarnation, node.Term, node.CommitIndex, node.SnapshotIndex);
    }

    public override void OnSend(Message message, DurableStateView senders)
    {
        if (message is Message.RequestVote { IsPreVote: true } or Message.VoteReply { IsPreVote: true })
            return; // Pre-votes may have a term that no node is in.
        ref var told = ref _told[message.From];
        if (told.Disk == senders.Disk && message.Term < told.Term)
            throw Broken($"{message.From} sent a message in term {told.Term} and now one in {message.Term}");
        told = (senders.Disk, message.Term);
    }
}
