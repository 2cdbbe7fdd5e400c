using System.Runtime.InteropServices;

namespace RaftTorture.Simulation.Invariants;

/// <summary>A leader advances its commit index only to entries of its own term (section 5.4.2).</summary>
public sealed class CommitRule : Invariant
{
    private readonly PerNode<(int Incarnation, LogIndex Commit)> _seen = new();

    public override void OnStart(NodeView node, NodeId? votedFor, DurableStateView disk) =>
        _seen[node.Id] = (node.Incarnation, node.CommitIndex);

    public override void OnStep(NodeView node, IReadOnlyList<DurableStateView> disks)
    {
        ref var seen = ref _seen[node.Id];
        var before = seen.Incarnation == node.Incarnation ? seen.Commit : LogIndex.Zero;
        seen = (node.Incarnation, node.CommitIndex);
        if (node.Role == Role.Leader && node.CommitIndex > before && node.TermAt(node.CommitIndex) != node.Term)
            throw Broken($"{node.Id} leads term {node.Term} and commits {node.CommitIndex}@{node.TermAt(node.CommitIndex)}, "
                + "an entry of an earlier term, by counting replicas");
    }
}

/// <summary>
/// A follower commits only entries that a leader has committed before, because it learns the commit index from leaders (Figure 2).
/// </summary>
/// <remarks>This also detects a follower that commits different entries of its own at these indexes.</remarks>
internal sealed class LeaderCommitsFirst : Invariant
{
    private readonly PerNode<bool> _hasLed = new();
    private readonly List<Term> _committed = [];

    private LogIndex Last => new(_committed.Count);

    public override void OnStep(NodeView node, IReadOnlyList<DurableStateView> disks)
    {
        ref var hasLed = ref _hasLed[node.Id]; // A leader that commits its own removal has stepped down at the end of that step.
        if (node.Role == Role.Leader || hasLed)
            Note(node);
        else if (node.CommitIndex > Last)
            throw Broken($"{node.Id} is a follower and has committed {node.CommitIndex}, but no leader has committed more than {Last}");
        else if (node.CommitIndex > LogIndex.Zero && node.TermAt(node.CommitIndex) != _committed[(int)node.CommitIndex.Value - 1])
            throw Broken($"{node.Id} is a follower and has committed {node.CommitIndex}@{node.TermAt(node.CommitIndex)}, "
                + "but a leader has committed another entry there");
        hasLed = node.Role == Role.Leader;
    }

    private void Note(NodeView leader)
    {
        while (Last < leader.CommitIndex)
            _committed.Add(leader.TermAt(Last.Next));
    }
}

/// <summary>All nodes apply the same entries in order (section 5.4.3), each once between restarts, and reach the same states.</summary>
public sealed class StateMachineSafety : Invariant
{
    private readonly Dictionary<LogIndex, (Entry Entry, ulong StateHash)> _applied = [];
    private readonly PerNode<(int Incarnation, LogIndex Index)> _last = new();

    public override void OnRestored(NodeId node, int incarnation, SnapshotView snapshot) =>
        _last[node] = (incarnation, snapshot.Meta.LastIndex);

    public override void OnApply(NodeId node, int incarnation, Entry entry, ulong stateHash)
    {
        var last = _last[node] is var known && known.Incarnation == incarnation ? known.Index : LogIndex.Zero;
        if (entry.Index != last.Next)
            throw Broken($"{node} applies {entry} right after {last}");
        _last[node] = (incarnation, entry.Index);
        ref var first = ref CollectionsMarshal.GetValueRefOrAddDefault(_applied, entry.Index, out var isKnown);
        if (!isKnown)
            first = (entry, stateHash);
        if (!first.Entry.Equals(entry))
            throw Broken($"{node} applies {entry} where {first.Entry} was applied before");
        if (first.StateHash != stateHash)
            throw Broken($"{node} has applied {entry} but its state differs from that of the first node that applied it");
    }
}

/// <summary>
/// A snapshot equals the state, including the configuration, after applying its entries one by one (section 7). Every node
/// that continues from a snapshot is checked, the one that wrote it included.
/// </summary>
internal sealed class SnapshotEquivalence : Invariant
{
    private readonly List<(ulong StateHash, Configuration? Members)> _reference = [(0, null)];

    public override void OnApply(NodeId node, int incarnation, Entry entry, ulong stateHash)
    {
        if (entry.Index.Value != _reference.Count)
            return;
        _reference.Add((stateHash, entry.Kind == EntryKind.Configuration
            ? ConfigurationCodec.Decode(entry.Payload.Span)
            : _reference[^1].Members));
    }

    public override void OnRestored(NodeId node, int incarnation, SnapshotView snapshot)
    {
        var (stateHash, members) = _reference[(int)snapshot.Meta.LastIndex.Value];
        if (snapshot.StateHash != stateHash)
            throw Broken($"{node}'s snapshot up to {snapshot.Meta.LastIndex} differs from the state after applying its entries");
        if (members is not null && !members.Equals(snapshot.Meta.Configuration))
            throw Broken($"{node}'s snapshot up to {snapshot.Meta.LastIndex} has the members {snapshot.Meta.Configuration}, not {members}");
    }
}

/// <summary>When all faults have ended and every entry is applied, all members have the same log, configuration and state.</summary>
internal sealed class Convergence : Invariant
{
    public override void OnSettled(IReadOnlyList<(NodeView Node, ulong StateHash)> members)
    {
        if (members.Count == 0)
            return; // The plan allowed all nodes to lose their disks.
        var (first, state) = members[0];
        foreach (var (node, stateHash) in members)
        {
            if (stateHash != state)
                throw Broken($"{first.Id} and {node.Id} have applied the same entries but reached different states");
            if (node.CommitIndex != first.CommitIndex || node.TermAt(node.CommitIndex) != first.TermAt(first.CommitIndex))
                throw Broken($"{first.Id} has committed up to {EndOf(first)}, but {node.Id} up to {EndOf(node)}");
            if (node.LastIndex == first.LastIndex && !node.Configuration.Equals(first.Configuration))
                throw Broken($"{first.Id} has the members {first.Configuration}, but {node.Id} has {node.Configuration}");
        }
    }

    private static LogPosition EndOf(NodeView node) => new(node.CommitIndex, node.TermAt(node.CommitIndex));
}
