namespace RaftTorture.Running.Lockstep;

/// <summary>
/// The time of the code that starts and queries nodes. Under the seeded scheduler it passes with the cluster's steps, so that a wait takes
/// the same steps on any machine. Everywhere else it is real time.
/// </summary>
/// <param name="world">Treats that code as a client: it is busy from the end of a wait until its next wait or request.</param>
internal sealed class StepClock(ISteppedWorld world)
{
    private static readonly AsyncLocal<StepClock?> Current = new();

    private readonly PriorityQueue<Action, (TimeSpan Due, int Number)> _timers = new();
    private TimeSpan _now;
    private int _lastTimer;

    public static TimeSpan Now => Current.Value?._now ?? Stopwatch.GetElapsedTime(0);

    /// <summary>Whether the caller belongs to a cluster with the seeded scheduler.</summary>
    public static bool IsInUse => Current.Value is not null;

    public static Task DelayAsync(TimeSpan time, CancellationToken cancellation) =>
        Current.Value?.WaitAsync(time, cancellation) ?? Task.Delay(time, cancellation);

    /// <summary>Returns a source that is cancelled with the token, or after the timeout.</summary>
    public static CancellationTokenSource WithTimeout(TimeSpan timeout, CancellationToken cancellation)
    {
        if (Current.Value is not { } clock)
            return cancellation.WithTimeout(timeout);
        var source = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        if (timeout != Timeout.InfiniteTimeSpan)
            clock.Add(timeout, () => clock.Expire(source));
        return source;
    }

    /// <summary>Applies to the calling thread, and to the tasks that it starts from now on.</summary>
    public void Use() => Current.Value = this;

    public void Pass(TimeSpan time)
    {
        _now += time;
        while (TakeDue() is { } fire)
            fire();
    }

    private Task WaitAsync(TimeSpan time, CancellationToken cancellation)
    {
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Add(time, () =>
        {
            if (!cancellation.IsCancellationRequested)
                world.ClientBegins(isSlow: false);
            ended.SetResult();
        });
        world.ClientEnded();
        return ended.Task.WaitAsync(cancellation);
    }

    private void Expire(CancellationTokenSource source)
    {
        try
        {
            if (source.Token.IsCancellationRequested)
                return;
            world.ClientBegins(isSlow: false);
            source.Cancel();
        }
        catch (ObjectDisposedException)
        {
            // Its request has ended in time.
        }
    }

    private void Add(TimeSpan time, Action fire)
    {
        lock (_timers)
            _timers.Enqueue(fire, (_now + time, ++_lastTimer));
    }

    private Action? TakeDue()
    {
        lock (_timers)
            return _timers.TryPeek(out _, out var first) && first.Due <= _now ? _timers.Dequeue() : null;
    }
}
