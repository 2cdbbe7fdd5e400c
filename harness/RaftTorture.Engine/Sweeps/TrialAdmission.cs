namespace RaftTorture.Engine.Sweeps;

/// <summary>Admits the trials of a sweep, and admits fewer for a while if the machine is too slow to start their clusters.</summary>
/// <param name="capacity">Returns how many clusters may run now on a machine that keeps up.</param>
internal sealed class TrialAdmission(Func<int> capacity)
{
    public static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(0.2);

    private readonly Lock _gate = new();
    private int _running, _begun, _reductions, _onTime;
    private volatile bool _isClosed;

    /// <summary>How many clusters may run now.</summary>
    public int Limit => Math.Max(1, capacity() - _reductions);

    /// <summary>Whether a cluster has started only when fewer others were running.</summary>
    public bool WasOverloaded { get; private set; }

    /// <summary>Waits until the limit leaves room for a job. The jobs are numbered from 0.</summary>
    /// <returns>False if the sweep has run out of trials meanwhile.</returns>
    public async Task<bool> AwaitTurnAsync(int job, CancellationToken stop)
    {
        while (job >= Limit && !_isClosed)
            await Task.Delay(PollInterval, stop);
        return job < Limit;
    }

    /// <summary>Notes that there are no further trials, so that the waiting jobs end.</summary>
    public void Close() => _isClosed = true;

    /// <summary>
    /// Runs a trial. If its nodes were too slow to start while other clusters were running, this lowers the limit and retries the trial
    /// when there is room. Others run only once the system has started before. If the nodes never become ready, the machine is not to
    /// blame.
    /// </summary>
    /// <param name="timedOutAtStart">Whether the nodes of an attempt were still starting when their time was up.</param>
    /// <param name="discard">Receives each attempt that does not count.</param>
    public async Task<T> RunAsync<T>(Func<Task<T>> attempt, Func<T, bool> timedOutAtStart, Action<T> discard, CancellationToken stop)
    {
        for (var retries = 0; ; retries++)
        {
            var (result, hasShared) = await RunOnceAsync(attempt);
            lock (_gate)
            {
                var hasTimedOut = timedOutAtStart(result);
                if (!hasTimedOut || !hasShared || Limit <= 1)
                {
                    Adjust(retries, hasTimedOut);
                    return result;
                }

                (_reductions, _onTime) = (_reductions + 1, 0);
            }

            while (_running >= Limit && !stop.IsCancellationRequested)
                await Task.Delay(PollInterval, CancellationToken.None);
            if (stop.IsCancellationRequested)
                return result;
            discard(result);
        }
    }

    private async Task<(T Result, bool HasShared)> RunOnceAsync<T>(Func<Task<T>> attempt)
    {
        var (othersRan, number) = (Interlocked.Increment(ref _running) > 1, Interlocked.Increment(ref _begun));
        try
        {
            return (await attempt(), othersRan || _begun > number);
        }
        finally
        {
            Interlocked.Decrement(ref _running);
        }
    }

    /// <summary>
    /// Takes back the reductions that did not help, and one more after some starts on time: a burst must not slow a night.
    /// </summary>
    private void Adjust(int retries, bool hasTimedOut)
    {
        WasOverloaded |= retries > 0 && !hasTimedOut;
        if (hasTimedOut)
            _reductions = Math.Max(0, _reductions - retries);
        else if (_reductions > 0 && ++_onTime > 2 * capacity())
            (_reductions, _onTime) = (_reductions - 1, 0);
    }
}
