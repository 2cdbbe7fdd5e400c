using RaftTorture.Checking.Checkers.Logs;

namespace RaftTorture.Running.Execution;

/// <summary>
/// Reads the committed logs after the load. Followers learn the last commit index a moment after the leader, so the reads repeat until all logs
/// agree.
/// </summary>
internal static class CommittedLogReader
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    /// <summary>Reads the logs until all have the same end, or until the time limit.</summary>
    /// <returns>The last answers, with the error of each node that failed; empty if the system reports no logs, or after an interrupt.</returns>
    public static async Task<IReadOnlyList<CommittedLog>> ReadAsync(ICluster cluster, CancellationToken interrupt)
    {
        using var limit = interrupt.WithTimeout(TimeLimit);
        var logs = await ReadOnceAsync(cluster, interrupt);
        while (!limit.IsCancellationRequested && CommittedLog.WhyUnsettled(logs) is not null)
        {
            await Task.Delay(Interval, limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            logs = await ReadOnceAsync(cluster, interrupt);
        }

        return interrupt.IsCancellationRequested ? [] : logs;
    }

    /// <summary>The logs are optional evidence, so an error here does not end the run.</summary>
    private static async Task<IReadOnlyList<CommittedLog>> ReadOnceAsync(ICluster cluster, CancellationToken interrupt)
    {
        try
        {
            return await cluster.ReadLogsAsync(interrupt);
        }
        catch (Exception failure)
        {
            return [new CommittedLog("the cluster", [], failure.Message)];
        }
    }
}
