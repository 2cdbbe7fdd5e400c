namespace RaftTorture.Worlds.Faults.Clocks;

/// <summary>
/// Keeps the clock of a starting node wrong. The process may call exec several times, as <c>nsenter</c> does, and each new program begins with a correct clock.
/// </summary>
internal sealed class ClockKeeper(IClockControl control) : IAsyncDisposable
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>
    /// How long the clock change must keep failing to count as an error. During an exec a process has no vDSO for a moment.
    /// </summary>
    private static readonly TimeSpan FailureTimeout = TimeSpan.FromSeconds(1);

    /// <summary>How long the exit of a process may take to be reported.</summary>
    private static readonly TimeSpan ExitTimeout = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, (CancellationTokenSource End, Task<string?> Kept)> _watches = [];

    /// <summary>Changes the clock, and keeps it wrong until the node is ready.</summary>
    /// <exception cref="KernelException">The clock cannot be changed.</exception>
    public async Task KeepAsync(string node, INodeProcess process, ClockFault wrong, CancellationToken cancellation)
    {
        await StopAsync(node);
        if (!await TrySkewAsync(node, process, wrong, cancellation))
            return;
        var end = new CancellationTokenSource();
        _watches[node] = (end, WatchAsync(node, process, wrong, end.Token));
    }

    /// <summary>Whether monitoring is over, because the node is ready, has exited, or its clock cannot be changed.</summary>
    public bool IsOver(string node) => !_watches.TryGetValue(node, out var watch) || watch.Kept.IsCompleted;

    /// <summary>Ends the monitoring of a node.</summary>
    /// <returns>Why its clock could not be kept wrong, or null if it was.</returns>
    public async Task<string?> StopAsync(string node)
    {
        if (!_watches.TryRemove(node, out var watch))
            return null;
        await watch.End.CancelAsync();
        var why = await watch.Kept;
        watch.End.Dispose();
        return why;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in _watches.Keys)
            await StopAsync(node);
    }

    private async Task<string?> WatchAsync(string node, INodeProcess process, ClockFault wrong, CancellationToken end)
    {
        try
        {
            for (long? refusedAt = null; process.IsAlive; await Task.Delay(PollInterval, end))
            {
                var hasServed = process.HasServed; // Read first: a ready node has finished its last exec.
                var refusal = await WhyNotWrongAsync(node, process, wrong, end);
                if (refusal is null && hasServed)
                    return null;
                refusedAt = refusal is null ? null : refusedAt ?? Stopwatch.GetTimestamp();
                if (refusedAt is { } since && Stopwatch.GetElapsedTime(since) > FailureTimeout)
                    return await process.IsOverWithinAsync(ExitTimeout, CancellationToken.None) ? null : refusal;
            }

            return null;
        }
        catch (OperationCanceledException)
        {
            return null;
        }
    }

    private async Task<string?> WhyNotWrongAsync(string node, INodeProcess process, ClockFault wrong, CancellationToken cancellation)
    {
        try
        {
            if (!await control.HoldsAsync(node, process, cancellation))
                await control.SkewAsync(node, process, wrong, cancellation);
            return null;
        }
        catch (KernelException refused)
        {
            return refused.Message;
        }
    }

    private async Task<bool> TrySkewAsync(string node, INodeProcess process, ClockFault wrong, CancellationToken cancellation)
    {
        for (var start = Stopwatch.GetTimestamp(); ; await Task.Delay(PollInterval, cancellation))
        {
            try
            {
                await control.SkewAsync(node, process, wrong, cancellation);
                return true;
            }
            catch (KernelException) when (process.IsAlive && Stopwatch.GetElapsedTime(start) < FailureTimeout)
            {
                // It may be in the middle of an exec.
            }
            catch (KernelException)
            {
                if (!await process.IsOverWithinAsync(ExitTimeout, cancellation))
                    throw;
                return false;
            }
        }
    }
}
