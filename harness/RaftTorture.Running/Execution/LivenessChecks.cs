using RaftTorture.Scenarios;
using RaftTorture.Scenarios.Generators;

namespace RaftTorture.Running.Execution;

/// <summary>Waits until every member answers and has applied everything that was committed when the faults were healed.</summary>
/// <remarks>
/// Clients cannot show this, because they switch to another node when one does not answer. Systems whose nodes report no status are not checked.
/// </remarks>
/// <param name="members">The current members. Removed nodes and nodes with damaged files need not catch up.</param>
internal sealed class CatchUpCheck(ICluster cluster, Func<IReadOnlyList<string>> members)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    /// <summary>The last answer of each node. On a busy machine, not all nodes answer the same poll in time.</summary>
    private readonly Dictionary<string, long> _applied = [];

    /// <summary>Why the last answer of a node had no applied index, although it should.</summary>
    private readonly Dictionary<string, string> _unreadable = [];

    /// <summary>The nodes whose progress is still unknown when the wait ends, each with the reason.</summary>
    private readonly SortedDictionary<string, string> _undecided = new(StringComparer.Ordinal);
    private long? _target;

    /// <summary>Members that do not answer or have not caught up, sorted by name.</summary>
    public IReadOnlyList<string> Behind => [.. Awaited.Except(_undecided.Keys)];

    /// <summary>Whether nodes have reported their applied index. If not, nothing is known about catching up.</summary>
    public bool HasSeenProgress => _target is not null && !_applied.ContainsValue(long.MaxValue);

    private IEnumerable<string> Awaited => _target is null ? [] : members().Except(cluster.DamagedNodes)
        .Where(node => !_applied.TryGetValue(node, out var applied) || applied < _target)
        .Order(StringComparer.Ordinal);

    /// <summary>Completes when every member has caught up, or at the limit.</summary>
    public async Task WaitAsync(CancellationToken limit)
    {
        if (!cluster.TellsStatus)
            return;
        while (!limit.IsCancellationRequested)
        {
            Update(await StatusesAsync(limit));
            if (_target is not null && !Awaited.Any())
                return;
            await Task.Delay(Interval, limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        foreach (var node in Awaited)
        {
            var late = cluster.WhyStatusIsLate(node) is { } why && !_applied.ContainsKey(node) ? $"{node}: {why}" : null;
            if ((_unreadable.GetValueOrDefault(node) ?? late) is { } reason)
                _undecided[node] = reason;
        }
    }

    /// <summary>Adds the progress of each lagging node to a verdict. If a node's progress is unknown, valid becomes unknown.</summary>
    public Verdict Explain(Verdict verdict)
    {
        verdict = LivenessVerdict.WithLags(verdict, Behind, _applied, _target ?? 0);
        if (_undecided.Count == 0)
            return verdict;
        var doubt = $"it is not known whether {string.Join(", ", _undecided.Keys)} caught up; {_undecided.Values.First()}";
        return verdict.Validity == Validity.Valid
            ? verdict with { Validity = Validity.Unknown, Summary = doubt }
            : verdict with { Summary = $"{verdict.Summary}; {doubt}" };
    }

    private void Update(IReadOnlyList<NodeStatus> statuses)
    {
        if (statuses.Count == 0)
            return;
        _target ??= statuses.Max(status => status.CommitIndex);
        foreach (var status in statuses)
        {
            _unreadable.Remove(status.Node);
            if (status.WhyNoApplied is { } why)
                _unreadable[status.Node] = why;
            else
                _applied[status.Node] = status.AppliedIndex;
        }
    }

    private async Task<IReadOnlyList<NodeStatus>> StatusesAsync(CancellationToken limit)
    {
        try
        {
            return [.. (await cluster.ObserveAsync(limit)).ExceptBy(cluster.DamagedNodes, status => status.Node)];
        }
        catch (Exception) // An error counts as no answer. LeaderWatch logs the reason.
        {
            return [];
        }
    }
}

/// <summary>Waits until the cluster accepts requests again: a write has succeeded, and the clients of every node have a response.</summary>
/// <remarks>
/// A refusal counts as a response, because Raft lets a follower refuse. But if all nodes accepted requests before, all must do so again.
/// </remarks>
internal sealed class ClientsServedCheck(IEnumerable<string> nodes, ClientRouter router)
{
    private readonly TaskCompletionSource _allServed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _gate = new();
    private ImmutableSortedSet<string> _unserved = nodes.ToImmutableSortedSet(StringComparer.Ordinal);

    /// <summary>The nodes at which no write has failed yet. One of them may be the leader.</summary>
    private ImmutableSortedSet<string> _untried = [];
    private volatile bool _hasWrites;
    private bool _hasWritten, _hasFailedWrite, _hasUnreadableWrite;
    private long _sinceNs = long.MaxValue;

    /// <summary>Nodes whose clients still wait, sorted by name.</summary>
    public IReadOnlyList<string> Unserved => _unserved;

    /// <summary>Whether a write has succeeded. It is also valid without any writes, and unknown if the responses do not show it.</summary>
    public Validity Writes => _hasWritten || !_hasWrites ? Validity.Valid
        : _hasFailedWrite && !_hasUnreadableWrite && (router.StaysHome(isWrite: true) || _untried.IsEmpty) ? Validity.Invalid
        : Validity.Unknown;

    /// <summary>The error of the last failed operation since the wait began; null if there was none.</summary>
    public string? LastError { get; private set; }

    /// <summary>Completes when the cluster accepts requests again.</summary>
    /// <param name="sinceNs">Operations that started earlier do not count: they may have been answered before the heal.</param>
    /// <param name="excused">Nodes that need not respond. At least one node must remain.</param>
    public Task WaitAsync(long sinceNs, params IEnumerable<string> excused)
    {
        _untried = _unserved = _unserved.Except(excused);
        Volatile.Write(ref _sinceNs, sinceNs);
        return _allServed.Task;
    }

    public void Saw(CompletedOperation operation)
    {
        if (operation.IsWrite)
            _hasWrites = true;
        if (operation.Invocation.TimeNs < Volatile.Read(ref _sinceNs))
            return;
        lock (_gate)
        {
            var isOk = operation.Completion is Completion.Ok;
            var isFailure = operation.Completion is Completion.Unknown || operation.Completion.IsRefusal;
            if (isFailure)
                LastError = operation.Completed.Error;
            if (operation.IsWrite && isFailure)
                (_hasFailedWrite, _untried) = (true, _untried.Remove(operation.Invocation.Node!));
            var isUnreadable = operation.Completion is Completion.Unknown { IsUnreadable: true };
            _hasWritten |= operation.IsWrite && isOk;
            _hasUnreadableWrite |= operation.IsWrite && isUnreadable;
            if (isOk || isUnreadable || (!router.StaysHome(operation.IsWrite) && !operation.IsTimedOut))
                _unserved = _unserved.Remove(operation.Home);
            if (_unserved.IsEmpty && Writes == Validity.Valid)
                _allServed.TrySetResult();
        }
    }
}

/// <summary>The final reads: every key of the history is read until a read succeeds. Ends early if no read succeeds for some time.</summary>
internal sealed class FinalReadsCheck(Plan plan, ICluster cluster) : IDisposable
{
    /// <summary>The mean gap between final reads, whatever the rate of the load was. Reads that fail back off.</summary>
    private const long MeanGapNs = 1_000_000;

    private readonly SortedSet<string> _unread = new(StringComparer.Ordinal);
    private CancellationTokenSource _noProgress = new();
    private Func<HistoryEvent, IEnumerable<string>> _keysOf = _ => [];
    private TimeSpan _timeLimit;

    /// <summary>The results of the final reads of a stream so far; null before they begin, and for a workload with keys.</summary>
    private HashSet<Value>? _answers;

    /// <summary>Whether an operation has succeeded since the time limit last began.</summary>
    private bool _isServed;

    /// <summary>Whether the workload drains a queue or reads a stream instead of keys.</summary>
    public bool IsStream { get; private set; }

    /// <summary>Whether all final reads of a stream have failed for the whole time limit.</summary>
    public bool HasStalled => IsStream && _noProgress.IsCancellationRequested && !_isServed;

    /// <summary>Keys without a successful read so far, sorted by name.</summary>
    public IReadOnlyList<string> UnreadKeys()
    {
        lock (_unread)
            return [.. _unread];
    }

    /// <summary>The keys that the clients of a history have used.</summary>
    public static List<string> KeysOf(Workload workload, IReadOnlyList<HistoryEvent> history) =>
        [.. history.Where(e => !e.Process.IsNemesis).SelectMany(workload.KeysOf).Distinct()];

    /// <param name="timeLimit">The longest time without a newly read key, or without a new answer if the workload reads a stream.</param>
    public async Task PlayAsync(
        Interpreter interpreter, Workload workload, IReadOnlyList<HistoryEvent> history, TimeSpan timeLimit, CancellationToken interrupt)
    {
        _timeLimit = timeLimit;
        var keys = KeysOf(workload, history);
        lock (_unread)
        {
            _noProgress.Dispose();
            _noProgress = new();
            (IsStream, _isServed) = (keys.Count == 0 && workload.Commits is not null, false);
            _answers = IsStream ? [] : null;
            _unread.UnionWith(keys);
            _keysOf = workload.KeysOf;
        }

        // Clients of a damaged node may never be served.
        ImmutableArray<int> workers =
            [.. Enumerable.Range(0, plan.Concurrency).Where(worker => !cluster.DamagedNodes.Contains(Worker.NodeOf(worker, cluster)))];
        var reads = new OnWorkers<Operation>(workers, workload.Drain?.Invoke(history) ?? workload.Final(keys, workers.Length));
        var paced = new Stagger<Operation>(MeanGapNs, new SeededRandom(plan.Seed).Fork("final reads"), reads);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(interrupt, _noProgress.Token);
        _noProgress.CancelAfter(_timeLimit);
        await interpreter.PlayAsync(paced, stop.Token);
        _noProgress.CancelAfter(Timeout.InfiniteTimeSpan);
    }

    /// <summary>Each newly read key restarts the time limit, because a long run has many keys.</summary>
    public void Saw(CompletedOperation completedOperation)
    {
        if (completedOperation.Completed.Type != EventType.Ok)
            return;
        lock (_unread)
        {
            var before = _unread.Count;
            _unread.ExceptWith(_keysOf(completedOperation.Completed));
            var isNew = _unread.Count < before || _answers?.Add(completedOperation.Completed.Value) == true;
            _isServed = !isNew;
            if (isNew)
                _noProgress.CancelAfter(_timeLimit);
        }
    }

    public void Dispose() => _noProgress.Dispose();
}
