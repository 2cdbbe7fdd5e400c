using RaftTorture.Kv;

namespace RaftTorture.Simulation.Invariants;

/// <summary>
/// A client gets a success reply only after its own entry is committed, and applied by the node that replies (section 5.3).
/// </summary>
internal sealed class AcknowledgedIsApplied : Invariant
{
    private readonly CommitLedger _ledger = new();

    public override void OnStep(NodeView node, IReadOnlyList<DurableStateView> disks) => _ledger.Note(node);

    public override void OnWriteAnswered(NodeId node, LogPosition command, LogIndex applied)
    {
        if (command.Index > _ledger.LastIndex)
            throw Broken($"{node} acknowledges {command}, but only {_ledger.LastIndex} is committed");
        if (_ledger.Committed[(int)command.Index.Value - 1].Entry is var committed && committed.Term != command.Term)
            throw Broken($"{node} acknowledges {command}, but {committed} is committed there");
        if (applied < command.Index)
            throw Broken($"{node} acknowledges {command}, but has applied only up to {applied}");
    }
}

/// <summary>A command is never applied if its client was told that it failed.</summary>
/// <remarks>The history cannot show a violation, because clients retry such a command in their session until it succeeds.</remarks>
public sealed class RefusalIsFinal : Invariant
{
    private readonly Dictionary<LogPosition, NodeId> _refused = [];

    /// <summary>The term of each applied entry from index 1 on.</summary>
    private readonly List<Term> _applied = [];

    public override void OnWriteRefused(NodeId node, LogPosition command)
    {
        _refused[command] = node;
        if (command.Index.Value <= _applied.Count && _applied[(int)command.Index.Value - 1] == command.Term)
            throw Broken($"{node} tells a client that the command in {command} failed, but it has been applied");
    }

    public override void OnApply(NodeId node, int incarnation, Entry entry, ulong stateHash)
    {
        if (entry.Index.Value != _applied.Count + 1)
            return;

        _applied.Add(entry.Term);
        if (_refused.TryGetValue(new LogPosition(entry.Index, entry.Term), out var refuser))
            throw Broken($"{node} applies {entry}, but {refuser} told its client that it failed");
    }
}

/// <summary>A command of a session changes the data once, however often it is in the log (section 8, thesis 6.3).</summary>
/// <remarks>
/// Only the first node that applies an entry is checked. <see cref="StateMachineSafety"/> checks that the others reach the same state,
/// replies included.
/// </remarks>
public sealed class ExactlyOnce : Invariant
{
    private readonly Dictionary<long, long> _lastOfSession = [];
    private LogIndex _applied;
    private ulong _data;

    public override void OnDataChanged(NodeId node, Entry entry, ulong dataHash)
    {
        if (entry.Index != _applied.Next)
            return;
        var before = _data;
        (_applied, _data) = (entry.Index, dataHash);
        if (entry.Kind != EntryKind.Command || CommandCodec.Decode(entry.Payload.Span).Command is not LogCommand.InSession command)
            return;
        if (command.Sequence > _lastOfSession.GetValueOrDefault(command.Session))
            _lastOfSession[command.Session] = command.Sequence;
        else if (dataHash != before)
            throw Broken($"{node} executes command {command.Sequence} of session {command.Session} again, in entry {entry}");
    }
}

/// <summary>
/// A read sees everything that any node had committed when the read was requested. This detects many linearizability violations without a
/// search.
/// </summary>
internal sealed class FreshRead : Invariant
{
    private readonly Dictionary<long, LogIndex> _committedWhenAsked = [];
    private LogIndex _committed;

    public override void OnStep(NodeView node, IReadOnlyList<DurableStateView> disks) =>
        _committed = LogIndex.Max(_committed, node.CommitIndex);

    public override void OnReadAsked(long readId) => _committedWhenAsked[readId] = _committed;

    public override void OnReadAnswered(long readId, LogIndex readIndex, LogIndex applied)
    {
        var committed = _committedWhenAsked[readId];
        if (readIndex < committed)
            throw Broken($"a read is answered at index {readIndex}, but {committed} was already committed when it arrived");
        if (applied < readIndex)
            throw Broken($"a read at index {readIndex} is answered, but the state machine has applied only up to {applied}");
    }
}

/// <summary>
/// No node becomes leader while a leader of an earlier term can still serve lease reads, measured in true time (thesis 6.4.1).
/// </summary>
/// <remarks>A leader gives up its lease when it sends TimeoutNow to its successor, and when it steps down.</remarks>
internal sealed class LeaseDisjoint : Invariant
{
    private readonly SortedList<Term, (NodeId Leader, long UntilMs)> _leases = [];
    private readonly HashSet<Term> _ledTerms = [];

    public override void OnLease(NodeId node, Term term, long untilMs) =>
        _leases[term] = (node, Math.Max(untilMs, _leases.GetValueOrDefault(term).UntilMs));

    public override void OnSend(Message message, DurableStateView senders)
    {
        if (message is Message.TimeoutNow)
            _leases.Remove(message.Term);
    }

    public override void OnStep(NodeView node, IReadOnlyList<DurableStateView> disks)
    {
        if (node.Role == Role.Leader && _ledTerms.Add(node.Term))
            Check(node);
        else if (node.Role != Role.Leader && _leases.Count > 0)
            GiveUp(node.Id);
    }

    private void GiveUp(NodeId leader)
    {
        for (var i = _leases.Count - 1; i >= 0; i--) // Runs for every step of a follower: a loop allocates nothing.
        {
            if (_leases.GetValueAtIndex(i).Leader == leader)
                _leases.RemoveAt(i);
        }
    }

    private void Check(NodeView node)
    {
        foreach (var (term, (leader, untilMs)) in _leases)
        {
            if (term < node.Term && untilMs > Now())
                throw Broken($"{node.Id} leads term {node.Term} at {Now()} ms, "
                    + $"but the lease of {leader} in term {term} ends at {untilMs} ms");
        }
    }
}
