namespace RaftTorture.Running.Lockstep;

/// <summary>Takes a cluster's steps while a task on another thread talks to its nodes, such as a start with its readiness checks.</summary>
internal sealed class BackgroundTasks
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(2), ExitTimeout = TimeSpan.FromSeconds(10);

    /// <summary>A wait in steps is no faster than real time after this, because a node may need a timer that is not controlled.</summary>
    private static readonly TimeSpan QuickWait = TimeSpan.FromSeconds(5);

    private readonly ICluster _cluster;
    private readonly ISteppedWorld _world;

    /// <summary>Null under the kernel's scheduler.</summary>
    private readonly StepClock? _clock;

    /// <remarks>It must be created by the thread that takes the steps.</remarks>
    public BackgroundTasks(ICluster cluster, ISteppedWorld world)
    {
        (_cluster, _world, _clock) = (cluster, world, world.Seed is null ? null : new StepClock(world));
        _clock?.Use();
    }

    /// <summary>Starts a task on another thread, and waits until it has ended.</summary>
    /// <param name="meanwhile">Called repeatedly, with the time that has passed outside of its own calls.</param>
    public Task Run(Func<Task> startAsync, Action<TimeSpan> meanwhile) =>
        _clock is null ? RunInRealTime(Task.Run(startAsync), meanwhile) : RunInSteps(startAsync, meanwhile, _clock);

    /// <summary>Ends the wait of the running task.</summary>
    public void Cancel(CancellationTokenSource source)
    {
        if (_clock is not null)
            _world.ClientBegins(isSlow: false);
        source.Cancel();
    }

    private Task RunInRealTime(Task task, Action<TimeSpan> meanwhile)
    {
        var waited = new Stopwatch();
        while (!task.IsCompleted)
        {
            meanwhile(waited.Elapsed);
            var before = waited.Elapsed;
            waited.Start();
            while (!task.IsCompleted && waited.Elapsed - before < PollInterval)
                _world.Serve(PollInterval);
            waited.Stop();
        }

        _world.AwaitClients(TimeSpan.Zero);
        return task;
    }

    /// <summary>Treats the task as a client, so that steps are taken only while it waits for a node or for time.</summary>
    private Task RunInSteps(Func<Task> startAsync, Action<TimeSpan> meanwhile, StepClock clock)
    {
        _world.ClientBegins(isSlow: false);
        var task = Task.Run(startAsync);
        var ending = task.ContinueWith(_ => _world.ClientEnded(), TaskScheduler.Default);
        for (var waited = TimeSpan.Zero; ; waited += PollInterval)
        {
            _world.AwaitClients(PollInterval);
            if (task.IsCompleted)
                break;
            meanwhile(waited);
            _world.AwaitClients(PollInterval);
            AwaitExits();
            if (task.IsCompleted)
                break;
            clock.Pass(PollInterval);
            if (waited > QuickWait)
                Thread.Sleep(PollInterval);
        }

        ending.Wait();
        return task;
    }

    /// <summary>The tracer knows of an exit at once, but the task only when the node's output has been read.</summary>
    private void AwaitExits()
    {
        foreach (var node in _cluster.Nodes.Where(_world.HasEnded))
            SpinWait.SpinUntil(() => _cluster.DownNodes.Contains(node), ExitTimeout);
    }
}
