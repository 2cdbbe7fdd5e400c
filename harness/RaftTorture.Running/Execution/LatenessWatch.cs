namespace RaftTorture.Running.Execution;

/// <summary>Notices when the harness's own timers fire late. The machine is then overloaded, and the nodes are late too.</summary>
internal sealed class LatenessWatch : IAsyncDisposable
{
    private const long TickNs = 20_000_000;

    /// <summary>A shorter delay is below the timeouts of any cluster, and may come from the garbage collector.</summary>
    private const long StallNs = 50_000_000;

    private readonly RunClock _clock;
    private readonly List<(long FromNs, long UntilNs)> _stalls = [];
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _watching;
    private long _dueNs;

    public LatenessWatch(RunClock clock)
    {
        (_clock, _dueNs) = (clock, clock.NowNs + TickNs);
        _watching = WatchAsync();
    }

    /// <summary>The share of the time in which timers were overdue, from the start of a phase until now.</summary>
    /// <param name="phases">The phases of the run. If it never reached the given phase, the whole run counts.</param>
    public int PercentSince(Phase phase, IEnumerable<PhaseStarted> phases)
    {
        var sinceNs = phases.FirstOrDefault(started => started.Phase == phase)?.TimeNs ?? 0;
        return (int)(100 * LateNsSince(sinceNs) / Math.Max(1, _clock.NowNs - sinceNs));
    }

    /// <inheritdoc cref="StallWait.EndRound"/>
    /// <param name="wait">The wait whose round ends now.</param>
    /// <param name="limit">The length of the round.</param>
    public bool EndRound(StallWait wait, TimeSpan limit)
    {
        var limitNs = (long)limit.TotalNanoseconds;
        return wait.EndRound(LateNsSince(_clock.NowNs - limitNs), limitNs);
    }

    /// <summary>Makes the stall that has just ended a lockstep test unknown if its steps may have ended early, for lack of CPU.</summary>
    /// <param name="part">Any part of the verdict.</param>
    /// <param name="limit">Earlier overload explains nothing, because the stall has outlasted it.</param>
    public Verdict ExcuseLockstep(Verdict part, TimeSpan limit)
    {
        const long minLateNs = 3_000_000_000, minPercent = 30;
        var periodNs = Math.Min(_clock.NowNs, (long)limit.TotalNanoseconds);
        var isStarved = LateNsSince(_clock.NowNs - periodNs) >= Math.Max(minLateNs, periodNs * minPercent / 100);
        return isStarved && part is { Checker: LivenessVerdict.Name, Validity: Validity.Invalid }
            ? part with { Validity = Validity.Unknown, Summary = LivenessVerdict.Overloaded(part.Summary) }
            : part;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _watching;
        _stop.Dispose();
    }

    /// <summary>A timer that is overdue now counts too, because after a stall another one may fire before it.</summary>
    private long LateNsSince(long sinceNs)
    {
        lock (_stalls)
        {
            return _stalls.Append((FromNs: _dueNs, UntilNs: _clock.NowNs)).Where(stall => stall.UntilNs - stall.FromNs >= StallNs)
                .Sum(stall => Math.Max(0, stall.UntilNs - Math.Max(stall.FromNs, sinceNs)));
        }
    }

    private async Task WatchAsync()
    {
        while (!_stop.IsCancellationRequested)
        {
            await Task.Delay(_clock.Until(_dueNs), _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            lock (_stalls)
            {
                var nowNs = _clock.NowNs;
                if (nowNs - _dueNs >= StallNs)
                    _stalls.Add((_dueNs, nowNs));
                _dueNs = nowNs + TickNs;
            }
        }
    }
}
