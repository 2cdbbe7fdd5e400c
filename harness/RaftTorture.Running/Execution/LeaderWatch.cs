using RaftTorture.Running.Recording;
using RaftTorture.Scenarios.Generators;

namespace RaftTorture.Running.Execution;

/// <summary>Polls the nodes for the current leader and records each change. Also collects what triggers can wait for.</summary>
/// <param name="interval">The time between two polls, which may change.</param>
internal sealed class LeaderWatch(ICluster cluster, RunJournal journal, RunClock clock, Func<TimeSpan> interval)
{
    private readonly SortedDictionary<string, StatusSpanBuilder> _statuses = new(StringComparer.Ordinal);
    private readonly List<StatusSpan> _unsettled = [];
    private volatile LeaderSeen? _last;
    private volatile bool _isLeaderless;
    private volatile string[] _primaries = [];
    private volatile ClusterObservations _observations = ClusterObservations.Nothing;
    private volatile StatusSpan[] _settled = [];
    private string? _problem;

    /// <summary>The last known leader; null before the first.</summary>
    public string? Leader => _last?.Node;

    /// <summary>Whether the last poll found no leader in the latest known term.</summary>
    public bool IsLeaderless => _isLeaderless;

    /// <summary>All nodes that claimed to lead at the last poll, sorted by name.</summary>
    public ImmutableArray<string> Primaries => [.. _primaries];

    /// <summary>Elections, lagging followers and snapshots at the last poll.</summary>
    public ClusterObservations Observations => _observations;

    /// <summary>
    /// The status spans that have ended, in time order. If a leader goes directly on to lead another term, its first span is held back
    /// until the second has ended. Only both together show that the first term may have been reported late.
    /// </summary>
    public IReadOnlyList<StatusSpan> SettledStatuses => _settled;

    /// <summary>The node itself if it claims to lead, or else the leader; null if there is none.</summary>
    public string? LeaderFor(string node) => _primaries.Contains(node) ? node : _isLeaderless ? null : Leader;

    public async Task WatchAsync(CancellationToken stop)
    {
        using var timer = new PeriodicTimer(interval());
        try
        {
            do
            {
                await PollAsync(stop);
                if (interval() is var period && period != timer.Period)
                    timer.Period = period;
            }
            while (await timer.WaitForNextTickAsync(stop));
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            foreach (var node in _statuses.Values)
                journal.Reported(node.Open!);
        }
    }

    /// <summary>A failed poll does not end the run. It is logged, and the next poll tries again.</summary>
    private async Task PollAsync(CancellationToken stop)
    {
        try
        {
            if (cluster.InfersLeader)
            {
                UpdateInferred(await cluster.InferLeaderAsync(stop));
                return;
            }

            var askedNs = clock.NowNs;
            var nodes = await cluster.ObserveAsync(stop);
            RecordStatuses(nodes, askedNs, clock.NowNs);
            Update(nodes);
        }
        catch (Exception thrown)
        {
            stop.ThrowIfCancellationRequested(); // The last poll may fail with any exception, not only by its cancellation.
            _isLeaderless = true;
            if (thrown.Message != _problem)
                journal.Notice($"the leader cannot be determined: {thrown.Message}");
            _problem = thrown.Message;
        }
    }

    private void RecordStatuses(IReadOnlyList<NodeStatus> nodes, long askedNs, long answeredNs)
    {
        foreach (var node in nodes)
        {
            if (!_statuses.TryGetValue(node.Node, out var spans))
                _statuses[node.Node] = spans = new StatusSpanBuilder(node.Node);
            long? applied = node.AppliedIndex == long.MaxValue ? null : node.AppliedIndex;
            var progress = new NodeProgress(applied, node.SnapshotIndex, askedNs);
            var isNew = _observations.Progress.TryGetValue(node.Node, out var before) && node.SnapshotIndex > (before.Snapshot ?? 0);
            if (node.SnapshotIndex is not null)
                journal.Snapshots = (journal.Snapshots ?? 0) + (isNew ? 1 : 0);
            _observations = _observations with { Progress = _observations.Progress.SetItem(node.Node, progress) };
            if (spans.Add(node.Term, node.IsLeader, applied, askedNs, answeredNs) is not { } ended)
                continue;
            journal.Reported(ended);
            _unsettled.Add(ended);
            if (ended.IsLeader && node.IsLeader)
                continue;
            _settled = [.. _settled.Concat(_unsettled.Where(span => span.Node == node.Node)).OrderBy(span => span.FirstNs)];
            _unsettled.RemoveAll(span => span.Node == node.Node);
        }
    }

    /// <summary>
    /// A partitioned leader still believes that it leads for a while, so the leader of the highest term counts (Raft, section 5.1).
    /// </summary>
    private void Update(IReadOnlyList<NodeStatus> nodes)
    {
        UpdateObservations(nodes, clock.NowNs);
        var leader = nodes.Where(node => node.IsLeader).MaxBy(node => node.Term);
        string[] primaries = [.. nodes.Where(node => node.IsLeader).Select(node => node.Node).Order(StringComparer.Ordinal)];
        if (!primaries.SequenceEqual(_primaries))
            journal.Claimed(new LeaderClaims(clock.NowNs, [.. primaries]));
        _primaries = primaries;
        _isLeaderless = leader is null || leader.Term < _last?.Term;
        if (leader is null || leader.Term < _last?.Term || (leader.Node == _last?.Node && leader.Term == _last.Term))
            return;
        Elected(new LeaderSeen(clock.NowNs, leader.Node, leader.Term));
    }

    /// <summary>Updates the guessed leader. It records no claim of leadership, because no node has made one.</summary>
    private void UpdateInferred(string? leader)
    {
        if (leader is not null && (leader != _last?.Node || _isLeaderless))
            Elected(new LeaderSeen(clock.NowNs, leader, Term: 0) { IsInferred = true });
        (_primaries, _isLeaderless) = (leader is null ? [] : [leader], leader is null);
    }

    private void Elected(LeaderSeen leader)
    {
        _last = leader;
        var election = new ElectionObserved(leader.Node, leader.Term, leader.TimeNs);
        _observations = _observations with { Elections = _observations.Elections + 1, Election = election };
        journal.Leads(leader);
    }

    private void UpdateObservations(IReadOnlyList<NodeStatus> nodes, long nowNs)
    {
        var furthest = nodes.Select(node => node.CommitIndex).DefaultIfEmpty().Max();
        _observations = _observations with
        {
            Lags = [.. nodes.Select(node => new LagObserved(node.Node, furthest - node.CommitIndex, nowNs))],
            Snapshots = [.. nodes.SelectMany(node => node.SnapshotTo.Select(to => new SnapshotObserved(node.Node, to, nowNs)))],
        };
    }
}
