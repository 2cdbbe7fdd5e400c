using RaftTorture.Running.Recording;

namespace RaftTorture.Running.Execution;

/// <summary>Repeats the last reads of a system with a <see cref="StaleReadPromise"/>, until they are fresh or its time is up.</summary>
internal sealed class ReadPasses(Plan plan, ICluster cluster, HistoryRecorder recorder, HistorySoFar history) : IAsyncDisposable
{
    private readonly List<Task> _writes = [];

    /// <summary>The time to wait before each pass over the keys of a healthy cluster. Fresh reads need only one.</summary>
    /// <param name="node">The node whose responses count; null for all.</param>
    public IEnumerable<long> WaitsNs(string? node) => history.AllowsStaleReads ? WaitsUntilFreshNs(node) : [0];

    public async ValueTask DisposeAsync() => await Task.WhenAll(_writes).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private IEnumerable<long> WaitsUntilFreshNs(string? node)
    {
        var limitNs = (long)(plan.LivenessSeconds * 1e9);
        var checkLimit = TimeSpan.FromSeconds(plan.CheckSeconds);
        var waitsNs = StaleReadPromise.Passes(
            node, limitNs, history: () => recorder.Snapshot(), check: events => history.Check(events, checkLimit),
            record: mark => recorder.Record(mark));
        foreach (var waitNs in waitsNs)
        {
            if (waitNs > 0)
                _writes.Add(WriteUnreadKeyAsync(node ?? cluster.Nodes[0]));
            yield return waitNs;
        }
    }

    /// <summary>A node may learn what is committed only with the next write, as when its leader appends no no-op entry.</summary>
    private async Task WriteUnreadKeyAsync(string node)
    {
        using var deadline = new CancellationTokenSource(plan.OperationTimeoutMs);
        await using var client = new FailoverClient(cluster, new ProcessId(0), node);
        await client.InvokeAsync(new(Functions.Write, "unread", Value.Of("0")), deadline.Token).WaitAsync(deadline.Token);
    }
}
