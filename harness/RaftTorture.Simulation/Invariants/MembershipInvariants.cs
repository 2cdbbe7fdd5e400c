using System.Numerics;

namespace RaftTorture.Simulation.Invariants;

/// <summary>
/// Whenever two successive configurations both make a decision, every quorum of one overlaps every quorum of the other (section 6, thesis
/// 4.1).
/// </summary>
/// <remarks>
/// A decision is a won election or a commit by a leader. Decisions are ordered by term, not by time, because an old leader may learn late
/// that a quorum has agreed.
/// </remarks>
internal sealed class ConfigurationOverlap : Invariant
{
    private readonly SortedList<Term, List<Configuration>> _decided = [];
    private readonly PerNode<(bool IsLeader, Term Term, LogIndex Commit)> _seen = new();

    public override void OnStep(NodeView node, IReadOnlyList<DurableStateView> disks)
    {
        ref var seen = ref _seen[node.Id];
        var (before, isLeader) = (seen, node.Role == Role.Leader);
        seen = (isLeader, node.Term, node.CommitIndex);
        var hasWon = isLeader && !(before.IsLeader && before.Term == node.Term);
        var hasCommitted = before.IsLeader && before.Term == node.Term && node.CommitIndex > before.Commit;
        if (hasWon || hasCommitted)
            Decide(node.Term, node.Configuration);
    }

    private void Decide(Term term, Configuration configuration)
    {
        if (!_decided.TryGetValue(term, out var inTerm))
            _decided[term] = inTerm = [];
        if (inTerm.Count > 0 && inTerm[^1].Equals(configuration))
            return;
        var place = _decided.IndexOfKey(term);
        var ofEarlierTerm = place > 0 ? _decided.Values[place - 1][^1] : null;
        var earlier = inTerm.LastOrDefault() ?? ofEarlierTerm;
        var later = place + 1 < _decided.Count ? _decided.Values[place + 1][0] : null;
        inTerm.Add(configuration);
        foreach (var neighbour in new[] { earlier, later }.OfType<Configuration>())
        {
            if (!EveryQuorumMeets(configuration, neighbour))
                throw Broken($"the successive configurations {configuration} (term {term}) and {neighbour} "
                    + "have quorums that do not overlap");
        }
    }

    private static bool EveryQuorumMeets(Configuration one, Configuration other) =>
        Quorums(one).All(ours => Quorums(other).All(theirs => (ours & theirs) != 0));

    /// <summary>The smallest majorities, as bit sets. If these overlap, so do larger ones.</summary>
    private static IEnumerable<uint> Quorums(Configuration configuration)
    {
        var voters = configuration.Voters.Aggregate(0u, (bits, voter) => bits | (1u << voter.Value));
        var size = (configuration.Voters.Length / 2) + 1;
        for (var subset = voters; subset != 0; subset = (subset - 1) & voters)
        {
            if (BitOperations.PopCount(subset) == size)
                yield return subset;
        }
    }
}

/// <summary>
/// A leader starts a membership change only if no other change is uncommitted, and if it has committed an entry of its own term.
/// </summary>
/// <remarks>Thesis 4.1, with Ongaro's correction of July 2015.</remarks>
internal sealed class OneChangeAtATime : Invariant
{
    public override void OnStep(NodeView node, IReadOnlyList<DurableStateView> disks)
    {
        if (node.Role != Role.Leader)
            return;
        var (first, last) = UncommittedChanges(node);
        if (last?.Term != node.Term)
            return;
        if (first != last)
            throw Broken($"{node.Id} starts the membership change {last} while {first} is uncommitted");
        if (node.TermAt(node.CommitIndex) != node.Term)
            throw Broken($"{node.Id} starts the membership change {last} before it has committed an entry in term {node.Term}");
    }

    private static (Entry? First, Entry? Last) UncommittedChanges(NodeView node)
    {
        Entry? first = null, last = null;
        for (var index = LogIndex.Max(node.CommitIndex, node.Start.Index).Next; index <= node.LastIndex; index = index.Next)
        {
            if (node[index].Kind == EntryKind.Configuration)
                (first, last) = (first ?? node[index], node[index]);
        }

        return (first, last);
    }
}

/// <summary>
/// A leader promotes a learner only when it lacks few entries. Otherwise the next failure of a voter would stop the cluster until the
/// learner has caught up (thesis 4.2.1).
/// </summary>
/// <param name="maxBehind">How many entries the learner may lack, as configured on the nodes.</param>
internal sealed class PromotedHasCaughtUp(int maxBehind) : Invariant
{
    private readonly PerNode<(Term Term, Configuration Members)?> _led = new();

    public override void OnStep(NodeView node, IReadOnlyList<DurableStateView> disks)
    {
        var before = _led[node.Id];
        if (node.Role == Role.Leader && before is var (term, members) && term == node.Term && !ReferenceEquals(members, node.Configuration))
        {
            foreach (var follower in node.Followers)
            {
                var behind = node.LastIndex.Value - 1 - follower.Match.Value; // The promotion itself is the last entry.
                if (behind > maxBehind && node.Configuration.HasVoter(follower.Peer) && members.Find(follower.Peer) is { IsVoter: false })
                    throw Broken($"{node.Id} promotes {follower.Peer}, which lacks {behind} entries");
            }
        }

        if (before is null || !ReferenceEquals(before.Value.Members, node.Configuration) || before.Value.Term != node.Term
            || node.Role != Role.Leader)
            _led[node.Id] = node.Role == Role.Leader ? (node.Term, node.Configuration) : null;
    }
}
