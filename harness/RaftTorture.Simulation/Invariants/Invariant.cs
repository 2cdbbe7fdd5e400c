using RaftTorture.Kv;

namespace RaftTorture.Simulation.Invariants;

/// <summary>
/// A property that must hold in every state of every run. Invariants read the real state of all nodes and disks, not what nodes report.
/// </summary>
public abstract class Invariant
{
    public string Name => GetType().Name;

    /// <summary>Returns the steps before a violation, for the exception.</summary>
    public Func<string> Story { get; set; } = () => "";

    /// <summary>True time, milliseconds.</summary>
    public Func<long> Now { get; set; } = () => 0;

    /// <summary>A new instance of each invariant, except those that only whole simulated runs check.</summary>
    public static IReadOnlyList<Invariant> All() =>
    [
        new ElectionSafety(),
        new VoteOnce(),
        new LeaderAppendOnly(),
        new LogMatching(),
        new LeaderCompleteness(),
        new StateMachineSafety(),
        new CommitRule(),
        new CommittedIsDurable(),
        new Monotone(),
        new PersistBeforeSend(),
        new FreshRead(),
        new LeaseDisjoint(),
        new ConfigurationOverlap(),
        new OneChangeAtATime(),
        new SnapshotEquivalence(),
        new IndexOrder(),
        new LeaderCommitsFirst(),
        new AckIsKept(),
        new RestartFidelity(),
        new FollowerProgress(),
        new HonestAck(),
        new TruncationGuard(),
        new NoZombies(),
        new AcknowledgedIsApplied(),
        new ExactlyOnce(),
        new CorrectAnswer(),
        new Convergence(),
    ];

    /// <summary>A node has processed an input and now has this state.</summary>
    public virtual void OnStep(NodeView node, IReadOnlyList<DurableStateView> disks)
    {
    }

    /// <summary>A node starts.</summary>
    /// <param name="node">Its recovered state.</param>
    /// <param name="disk">The durable state of its disk.</param>
    public virtual void OnStart(NodeView node, NodeId? votedFor, DurableStateView disk)
    {
    }

    /// <summary>The durable state of a disk has changed.</summary>
    public virtual void OnFlush(IReadOnlyList<DurableStateView> disks)
    {
    }

    /// <summary>A node sends a message. <paramref name="senders"/> is the durable state of its disk.</summary>
    public virtual void OnSend(Message message, DurableStateView senders)
    {
    }

    /// <summary>A node has applied an entry. The hash covers its whole state.</summary>
    public virtual void OnApply(NodeId node, int incarnation, Entry entry, ulong stateHash)
    {
    }

    /// <summary>A node has applied an entry. The hash covers only the data, without sessions and time.</summary>
    public virtual void OnDataChanged(NodeId node, Entry entry, ulong dataHash)
    {
    }

    /// <summary>A node continues from a snapshot, either its own or a leader's.</summary>
    public virtual void OnRestored(NodeId node, int incarnation, SnapshotView snapshot)
    {
    }

    /// <summary>A node has lost its disk, including all votes and entries that it stored as the member that joined at this index.</summary>
    public virtual void OnWiped(NodeId node, LogIndex joinedAt)
    {
    }

    /// <summary>A leader serves a lease read.</summary>
    /// <param name="node">The leader.</param>
    /// <param name="untilMs">The end of the lease in true time.</param>
    public virtual void OnLease(NodeId node, Term term, long untilMs)
    {
    }

    public virtual void OnReadAsked(long readId)
    {
    }

    /// <param name="readIndex">The read index that the node used.</param>
    /// <param name="applied">The last index that its state machine has applied.</param>
    public virtual void OnReadAnswered(long readId, LogIndex readIndex, LogIndex applied)
    {
    }

    /// <summary>A client is told that its command has succeeded.</summary>
    /// <param name="command">The position of the command in the log.</param>
    /// <param name="applied">The last index that its state machine has applied.</param>
    public virtual void OnWriteAnswered(NodeId node, LogPosition command, LogIndex applied)
    {
    }

    /// <summary>A client is told the value of a key.</summary>
    /// <param name="value">Its value; null if it is absent.</param>
    /// <param name="applied">The last index that the node's state machine has applied.</param>
    public virtual void OnValueAnswered(NodeId node, string key, string? value, LogIndex applied)
    {
    }

    /// <summary>A client is told the result of its command.</summary>
    /// <param name="command">The index of the command.</param>
    public virtual void OnResultAnswered(NodeId node, LogIndex command, KvResult result)
    {
    }

    /// <summary>A client that sent this command gets the result of the entry at this position.</summary>
    public virtual void OnCommandAnswered(NodeId node, LogPosition position, LogCommand asked)
    {
    }

    /// <summary>A client is told that its command failed, although the node had appended it at this position.</summary>
    public virtual void OnWriteRefused(NodeId node, LogPosition command)
    {
    }

    /// <summary>All faults have ended, all members have applied every entry, and all clients are idle.</summary>
    public virtual void OnSettled(IReadOnlyList<(NodeView Node, ulong StateHash)> members)
    {
    }

    protected InvariantBrokenException Broken(string what) => new(Name, what, Story());
}

/// <summary>A run has violated an invariant.</summary>
/// <param name="story">The plan and the steps before the violation.</param>
public sealed class InvariantBrokenException(string invariant, string what, string story) : Exception($"{invariant}: {what}\n{story}")
{
    public string Invariant { get; } = invariant;

    public string What { get; } = what;
}
