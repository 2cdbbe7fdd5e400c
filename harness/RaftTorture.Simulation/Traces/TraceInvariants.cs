using RaftTorture.Simulation.Invariants;

namespace RaftTorture.Simulation.Traces;

/// <summary>Runs the invariants that can be checked with traces. An invariant stops after its first violation; the others continue.</summary>
internal sealed class TraceInvariants
{
    private readonly SortedDictionary<string, RequiredTraceData> _needs = new(StringComparer.Ordinal);
    private readonly List<(Invariant Invariant, RequiredTraceData Need)> _watching;
    private readonly SortedDictionary<string, string> _broken = new(StringComparer.Ordinal);
    private readonly SortedDictionary<RequiredTraceData, string> _missing = [];
    private LogIndex _committed;
    private LogIndex _applied;

    public TraceInvariants()
    {
        _watching = [.. Checkable()];
        foreach (var (invariant, need) in _watching)
            _needs.Add(invariant.Name, need);
        Disks = [.. Enumerable.Range(1, TraceNodeIds.Most).Select(number => new DurableStateView(new NodeId(number)))];
    }

    /// <summary>One for each possible node, in order of id.</summary>
    public IReadOnlyList<DurableStateView> Disks { get; }

    /// <summary>The current line.</summary>
    public TracePlace Place { get; set; }

    /// <summary>The line and description of each violation, by the name of the invariant.</summary>
    public IReadOnlyDictionary<string, string> Broken => _broken;

    /// <summary>Why an invariant was not checked to the end; null if it was, or if traces cannot show it.</summary>
    public string? WhyStopped(string invariant) =>
        _needs.TryGetValue(invariant, out var need) ? _missing.FirstOrDefault(missing => missing.Key <= need).Value : null;

    /// <summary>Stops the invariants that need information which is missing here.</summary>
    public void ReportMissing(RequiredTraceData need, string what)
    {
        _missing.TryAdd(need, $"{Place}: {what}");
        _watching.RemoveAll(watching => watching.Need >= need);
    }

    public void Show(Action<Invariant> show)
    {
        for (var i = _watching.Count - 1; i >= 0; i--)
        {
            try
            {
                show(_watching[i].Invariant);
            }
            catch (InvariantBrokenException broken)
            {
                _broken.Add(broken.Invariant, $"{Place}: {broken.What}");
                _watching.RemoveAt(i);
            }
        }
    }

    public void Started(NodeView node, NodeId? votedFor, DurableStateView disk)
    {
        RequireComplete(node);
        Show(invariant => invariant.OnStart(node, votedFor, disk));
        Stepped(node);
    }

    public void Stepped(NodeView node)
    {
        RequireComplete(node);
        _committed = LogIndex.Max(_committed, node.CommitIndex);
        Show(invariant => invariant.OnStep(node, Disks));
    }

    public void Flushed() => Show(invariant => invariant.OnFlush(Disks));

    public void Applied(NodeId node, int life, Entry entry, ulong stateHash)
    {
        if (entry.Index == _applied.Next)
            _applied = entry.Index;
        var traced = entry.Kind == EntryKind.Configuration ? entry with { Kind = EntryKind.Command } : entry; // A trace contains only a hash of the configuration.
        Show(invariant => invariant.OnApply(node, life, traced, stateHash));
    }

    public void Restored(NodeId node, int life, SnapshotView snapshot)
    {
        if (snapshot.Meta.LastIndex > _applied)
            ReportMissing(RequiredTraceData.Everything, $"{node} has a snapshot up to {snapshot.Meta.LastIndex}, but the traces show only {_applied} applied entries");
        Show(invariant => invariant.OnRestored(node, life, snapshot));
    }

    /// <summary>
    /// Stops the invariants that need a complete state if this state is incomplete, because they would read entries that it lacks.
    /// </summary>
    private void RequireComplete(NodeView node)
    {
        if (node.Start.Index > _committed)
            ReportMissing(RequiredTraceData.Everything, $"{node.Id} has a log from {node.Start.Index} on, but the traces show only commits up to {_committed}");
        if (node.CommitIndex > node.LastIndex || node.CommitIndex < node.Start.Index)
            ReportMissing(RequiredTraceData.Log, $"{node.Id} has committed {node.CommitIndex}, but its lines show entries from {node.Start.Index} to {node.LastIndex}");
    }

    private static IEnumerable<(Invariant Invariant, RequiredTraceData Need)> Checkable() =>
    [
        (new ElectionSafety(), RequiredTraceData.State),
        (new VoteOnce(), RequiredTraceData.State),
        (new Monotone(), RequiredTraceData.State),
        (new LeaderAppendOnly(), RequiredTraceData.Log),
        (new LogMatching(), RequiredTraceData.Log),
        (new StateMachineSafety(), RequiredTraceData.Log),
        (new CommitRule(), RequiredTraceData.Log),
        (new IndexOrder(), RequiredTraceData.Log),
        (new TruncationGuard(), RequiredTraceData.Log),
        (new OneChangeAtATime(), RequiredTraceData.Log),
        (new PersistBeforeSend(), RequiredTraceData.Log),
        (new AckIsKept(), RequiredTraceData.Log),
        (new RestartFidelity(), RequiredTraceData.Log),
        (new LeaderCompleteness(), RequiredTraceData.Everything),
        (new LeaderCommitsFirst(), RequiredTraceData.Everything),
        (new HonestAck(), RequiredTraceData.Everything),
        (new NoZombies(), RequiredTraceData.Everything),
        (new ConfigurationOverlap(), RequiredTraceData.Everything),
        (new FreshRead(), RequiredTraceData.Everything),
        (new SnapshotEquivalence(), RequiredTraceData.Everything),
        (new CommittedIsDurable(), RequiredTraceData.Everything),
    ];
}

/// <summary>The information that an invariant needs. Each value includes the ones before it.</summary>
internal enum RequiredTraceData
{
    /// <summary>Roles, terms, votes and commit indexes, which every line has.</summary>
    State,

    /// <summary>The contents of every node's log.</summary>
    Log,

    /// <summary>Every event: a missing line could be the one that explains the others.</summary>
    Everything,
}
