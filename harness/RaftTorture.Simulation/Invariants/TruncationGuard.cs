namespace RaftTorture.Simulation.Invariants;

/// <summary>Only uncommitted entries are removed, and only if conflicting entries replace them (section 5.3).</summary>
/// <remarks>Exception: a snapshot removes the whole log if the log does not contain the snapshot's last entry (section 7).</remarks>
internal sealed class TruncationGuard : Invariant
{
    private readonly PerNode<LastSeenLog> _logs = new();
    private readonly PerNode<LogIndex> _commits = new();

    public override void OnStart(NodeView node, NodeId? votedFor, DurableStateView disk)
    {
        (_logs[node.Id] ??= new LastSeenLog()).Reset(node);
        _commits[node.Id] = node.CommitIndex;
    }

    public override void OnStep(NodeView node, IReadOnlyList<DurableStateView> disks)
    {
        var log = _logs[node.Id] ??= new LastSeenLog();
        var removed = log.Follow(node);
        var committed = _commits[node.Id];
        _commits[node.Id] = node.CommitIndex;
        if (removed is not { } first || !log.HadStart)
            return;
        if (first <= committed)
            throw Broken($"{node.Id} removes its log from {first} on, but has committed up to {committed}");
        if (first > node.LastIndex)
            throw Broken($"{node.Id} removes its log from {first} on without a conflict");
    }
}

/// <summary>
/// The terms of a node's log when it was last seen. Comparing them shows where the log was truncated, because index and term identify an
/// entry.
/// </summary>
internal sealed class LastSeenLog
{
    private readonly List<Term> _terms = [];
    private LogIndex _start;

    /// <summary>
    /// Whether the previous log contained the entry just before the current log's start. If not, a snapshot has replaced the whole log.
    /// </summary>
    public bool HadStart { get; private set; }

    private LogIndex Last => _start + _terms.Count;

    /// <summary>Replaces the recorded terms by those of the current log.</summary>
    public void Reset(NodeView node)
    {
        _terms.Clear();
        _start = node.Start.Index;
        Extend(node);
    }

    /// <summary>Records the current log. The comparison starts at the end, where a log changes, so it usually reads one entry.</summary>
    /// <returns>The first entry that was removed, or null.</returns>
    public LogIndex? Follow(NodeView node)
    {
        if (node.Start.Index > Last || node.Start.Index < _start)
        {
            Reset(node);
            return null;
        }

        HadStart = node.Start.Index == _start || _terms[(int)(node.Start.Index.Value - _start.Value) - 1] == node.Start.Term;
        Compact(node.Start.Index);
        var last = Last;
        var common = LogIndex.Min(last, node.LastIndex);
        while (common > _start && _terms[(int)(common.Value - _start.Value) - 1] != node.TermAt(common))
            common = common.Previous;
        _terms.RemoveRange((int)(common.Value - _start.Value), (int)(last.Value - common.Value));
        Extend(node);
        return common < last ? common.Next : null;
    }

    private void Compact(LogIndex start)
    {
        if (start == _start)
            return;
        _terms.RemoveRange(0, (int)(start.Value - _start.Value));
        _start = start;
    }

    private void Extend(NodeView node)
    {
        while (Last < node.LastIndex)
            _terms.Add(node.TermAt(Last.Next));
    }
}
