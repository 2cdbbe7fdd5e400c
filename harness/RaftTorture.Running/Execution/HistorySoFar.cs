using System.Diagnostics;
using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Histories;
using RaftTorture.Running.Clusters;
using RaftTorture.Running.Recording;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Running.Execution;

/// <summary>Checks the history so far, and repeats the last reads of a system with a <see cref="StaleReadPromise"/>.</summary>
internal sealed class HistorySoFar(Plan plan, ICluster cluster, Workload workload, HistoryRecorder recorder, bool allowsStaleReads)
    : IAsyncDisposable
{
    private readonly List<Task> _writes = [];

    public bool AllowsStaleReads => allowsStaleReads;

    /// <summary>Whether a history that ends at any moment can be checked. A queue's or a log's needs its final reads.</summary>
    public bool CanBeChecked => workload is { Model: not null, Drain: null, SettleSeconds: 0 };

    /// <param name="limit">After this time the verdict is unknown.</param>
    public Verdict Check(TimeSpan limit) =>
        Check(allowsStaleReads ? StaleReadPromise.Excuse(recorder.Snapshot()) : recorder.Snapshot(), limit);

    /// <summary>The time to wait before each pass over the keys of a healthy cluster. Fresh reads need only one.</summary>
    /// <param name="node">The node whose responses count; null for all.</param>
    public IEnumerable<long> Passes(string? node)
    {
        var checkLimit = TimeSpan.FromSeconds(plan.CheckSeconds);
        var passes = !allowsStaleReads ? [0] : StaleReadPromise.Passes(
            node, (long)(plan.LivenessSeconds * 1e9), () => recorder.Snapshot(), history => Check(history, checkLimit),
            e => recorder.Record(e));
        foreach (var waitNs in passes)
        {
            if (waitNs > 0)
                _writes.Add(WriteUnreadKeyAsync(node ?? cluster.Nodes[0]));
            yield return waitNs;
        }
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(_writes).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private Verdict Check(IReadOnlyList<HistoryEvent> history, TimeSpan limit)
    {
        var watch = Stopwatch.StartNew();
        return workload.Checker.Check(history, new(plan.CheckBytes, () => watch.Elapsed > limit));
    }

    /// <summary>A node may learn what is committed only with the next write, as when its leader appends no no-op entry.</summary>
    private async Task WriteUnreadKeyAsync(string node)
    {
        using var deadline = new CancellationTokenSource(plan.OperationTimeoutMs);
        await using var client = new FailoverClient(cluster, new ProcessId(0), node);
        await client.InvokeAsync(new(Functions.Write, "unread", Value.Of("0")), deadline.Token).WaitAsync(deadline.Token);
    }
}
