using RaftTorture.Simulation.Invariants;

namespace RaftTorture.Simulation.Guided;

/// <summary>
/// The protocol states that a run has reached. States are abstracted so far that all runs together reach only thousands of them. A run that
/// reaches a new one has exercised something that no earlier run has.
/// </summary>
/// <remarks>
/// After each step, the node is compared with each other running node by role, term, log, commit index and members. The input of the step
/// and a summary of the whole cluster are recorded as separate states, because the combination of all three would be new in nearly every
/// run.
/// </remarks>
public sealed class ReachedStates
{
    private readonly HashSet<int> _states = [];
    private readonly PerNode<NodeView> _running = new();

    /// <summary>The distinct states. The numbers only identify them, and have no other meaning.</summary>
    public IReadOnlyCollection<int> All => _states;

    internal void Stopped(NodeId node) => _running[node] = null;

    /// <param name="node">Its state after the step.</param>
    internal void Stepped(NodeView node, Role roleBefore, Term termBefore, Input input, ImmutableArray<Effect> effects)
    {
        _running[node.Id] = node;
        _states.Add(new StateBits(1).And(KindOf(input), 32).And((int)roleBefore, 4).And((int)node.Role, 4)
            .And(input is Input.Receive { Message.Term: var term } ? Compare(term, termBefore) : 0, 3)
            .And(node.Term > termBefore ? 1 : 0, 2).And(Uncommitted(node), 3).And(HasOpenChange(node) ? 1 : 0, 2).Value);
        var (running, leaders, candidates, later) = (0, 0, 0, 0);
        foreach (var other in _running.All)
        {
            if (other is null)
                continue;
            running++;
            leaders += other.Role == Role.Leader ? 1 : 0;
            candidates += other.Role is Role.Candidate or Role.PreCandidate ? 1 : 0;
            later += other.Term > node.Term ? 1 : 0;
            if (other != node)
                _states.Add(Relation(node, other));
        }

        _states.Add(new StateBits(2).And(KindOf(input), 32).And((int)node.Role, 4).And(Math.Min(running, 7), 8)
            .And(Math.Min(leaders, 3), 4).And(Math.Min(candidates, 3), 4).And(Math.Min(later, 3), 4).And(ReadIn(effects), 3).Value);
    }

    /// <summary>Returns 0 if the step answers no read, 1 for a ReadIndex read, and 2 for a lease read.</summary>
    private static int ReadIn(ImmutableArray<Effect> effects)
    {
        foreach (var effect in effects)
        {
            if (effect is Effect.AnswerRead read)
                return read.LeaseEndMs is null ? 1 : 2;
        }

        return 0;
    }

    private static int Relation(NodeView node, NodeView other) => new StateBits(3)
        .And((int)node.Role, 4)
        .And((int)other.Role, 4)
        .And(2 + (int)Math.Clamp(node.Term.Value - other.Term.Value, -2, 2), 5)
        .And(CompareLogs(node, other), 7)
        .And(Compare(node.CommitIndex, other.CommitIndex), 3)
        .And(Standing(node, other.Id), 3)
        .And(Standing(other, node.Id), 3)
        .Value;

    /// <summary>
    /// Classifies how two logs differ. Comparing one entry is enough, because logs that agree at an index also agree before it.
    /// </summary>
    private static int CompareLogs(NodeView node, NodeView other)
    {
        var common = LogIndex.Min(node.LastIndex, other.LastIndex);
        if (common < node.Start.Index)
            return 0; // The other one needs a snapshot.
        if (common < other.Start.Index)
            return 1;
        if (node.TermAt(common) == other.TermAt(common))
            return 2 + Compare(node.LastIndex, other.LastIndex);
        return node.TermAt(node.LastIndex) > other.TermAt(other.LastIndex) ? 5 : 6;
    }

    private static int Standing(NodeView node, NodeId other) => node.Configuration.Find(other) switch { null => 0, { IsVoter: false } => 1, _ => 2 };

    private static int Uncommitted(NodeView node) => (int)Math.Min(2, node.LastIndex.Value - node.CommitIndex.Value);

    private static bool HasOpenChange(NodeView node)
    {
        for (var index = node.LastIndex; index > node.CommitIndex && index > node.Start.Index; index = new LogIndex(index.Value - 1))
        {
            if (node[index].Kind == EntryKind.Configuration)
                return true;
        }

        return false;
    }

    private static int Compare<T>(T one, T other)
        where T : IComparable<T> => 1 + Math.Sign(one.CompareTo(other));

    private static int KindOf(Input input) => input switch
    {
        Input.Receive { Message: var message } => 16 + KindOf(message),
        Input.Clock => 0,
        Input.Tick => 1,
        Input.Propose => 2,
        Input.Read => 3,
        Input.Persisted => 4,
        Input.ChangeMembership => 5,
        Input.TransferLeadership => 6,
        Input.RequestSnapshot => 7,
        Input.SnapshotTaken => 8,
        Input.SnapshotReceived => 9,
        _ => 10,
    };

    private static int KindOf(Message message) => message switch
    {
        Message.RequestVote { IsPreVote: true } => 0,
        Message.RequestVote { IsTransfer: true } => 1,
        Message.RequestVote => 2,
        Message.VoteReply { IsGranted: true } => 3,
        Message.VoteReply => 4,
        Message.AppendEntries { Entries.IsEmpty: true } => 5,
        Message.AppendEntries => 6,
        Message.AppendReply { IsSuccess: true } => 7,
        Message.AppendReply => 8,
        Message.InstallSnapshot => 9,
        Message.SnapshotReply => 10,
        Message.TimeoutNow => 11,
        _ => 12,
    };

    /// <summary>Packs small numbers into one.</summary>
    private readonly record struct StateBits(int Value)
    {
        /// <param name="number">From 0 to one less than <paramref name="count"/>.</param>
        /// <param name="count">How many such numbers there are.</param>
        public StateBits And(int number, int count) => new((Value * count) + number);
    }
}
