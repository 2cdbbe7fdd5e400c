using System.Collections.Concurrent;
using RaftTorture.Running.Recording;
using RaftTorture.Scenarios.Generators;

namespace RaftTorture.Running.Execution;

/// <summary>
/// Runs generators in real time. One loop asks the generator for operations, starts them on workers, and reports each outcome to the generator.
/// Operations run concurrently with the loop and record their own completion, so a busy loop does not distort latencies.
/// </summary>
internal sealed class Interpreter : IAsyncDisposable
{
    private readonly RunClock _clock;
    private readonly Action<CompletedOperation> _performed;
    private readonly Worker[] _workers;
    private readonly Task<Outcome<Operation>>?[] _running;
    private readonly List<int> _free;
    private readonly ConcurrentQueue<int> _finished = new();
    private readonly SemaphoreSlim _hasFinished = new(0);
    private long _serial;

    /// <param name="performed">Called when an operation has ended, from many threads.</param>
    /// <param name="invoked">Called before an operation is sent, from many threads.</param>
    /// <param name="router">Chooses the node of each operation; null to keep every client to its home node.</param>
    public Interpreter(
        Plan plan,
        ICluster cluster,
        HistoryRecorder recorder,
        RunClock clock,
        Action<CompletedOperation> performed,
        Action<HistoryEvent>? invoked = null,
        ClientRouter? router = null)
    {
        router ??= new ClientRouter(cluster.Nodes, _ => null, staysHome: true);
        invoked ??= _ => { };
        _clock = clock;
        _performed = performed;
        _workers = [.. Enumerable.Range(0, plan.Concurrency).Select(n => new Worker(n, plan, cluster, router, recorder, clock, invoked))];
        _running = new Task<Outcome<Operation>>?[plan.Concurrency];
        _free = [.. Enumerable.Range(0, plan.Concurrency)];
    }

    /// <summary>Starts the clients that are separate programs.</summary>
    /// <returns>The time that the slowest one needed.</returns>
    public async Task<TimeSpan> StartClientsAsync(CancellationToken cancellationToken)
    {
        await Task.WhenAll(_workers.Select(worker => worker.StartAsync(cancellationToken)));
        return _workers.Max(worker => worker.StartTime);
    }

    /// <summary>
    /// Runs until the generator is done or <paramref name="stop"/> is cancelled. Then it waits for the operations that are still running.
    /// </summary>
    public async Task PlayAsync(IGenerator<Operation> generator, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            while (_hasFinished.Wait(0, CancellationToken.None))
                generator = generator.Observe(await TakeAsync());
            var step = Ask(generator);
            if (step is Step<Operation>.Done)
                break;
            generator = step switch
            {
                Step<Operation>.Emit emit => Start(emit),
                Step<Operation>.Pending pending => await WaitAsync(pending, stop),
                _ => throw new UnreachableException(),
            };
        }

        while (_free.Count < _workers.Length)
        {
            await _hasFinished.WaitAsync(CancellationToken.None);
            await TakeAsync();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_running.OfType<Task>()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach (var worker in _workers)
            await worker.DisposeAsync();
        _hasFinished.Dispose();
    }

    private Step<Operation> Ask(IGenerator<Operation> generator) => _free.Count == 0
        ? new Step<Operation>.Pending(null, generator)
        : generator.Next(new Context(_clock.NowNs, _serial, _free));

    private IGenerator<Operation> Start(Step<Operation>.Emit emit)
    {
        _serial++;
        _free.Remove(emit.Worker);
        _running[emit.Worker] = PerformAsync(emit.Worker, emit.Item);
        return emit.Then;
    }

    private async Task<Outcome<Operation>> PerformAsync(int worker, Operation operation)
    {
        await Task.Yield(); // the synchronous part of a client runs on the thread pool, not in this loop
        try
        {
            var completedOperation = await _workers[worker].PerformAsync(operation);
            _performed(completedOperation);
            return new Outcome<Operation>(worker, operation, completedOperation.Completion)
            {
                AnsweredBy = completedOperation.AnsweredBy,
                SentTo = completedOperation.Invocation.Node,
            };
        }
        finally
        {
            _finished.Enqueue(worker);
            _hasFinished.Release();
        }
    }

    private async Task<IGenerator<Operation>> WaitAsync(Step<Operation>.Pending pending, CancellationToken stop)
    {
        if (pending.UntilNs is null && _free.Count == _workers.Length)
            throw new InvalidOperationException("the generator waits for an operation, but none is running");
        var wait = pending.UntilNs is { } untilNs ? _clock.Until(untilNs) : Timeout.InfiniteTimeSpan;
        return await HasFinishedAsync(wait, stop) ? pending.Then.Observe(await TakeAsync()) : pending.Then;
    }

    private async Task<bool> HasFinishedAsync(TimeSpan wait, CancellationToken stop)
    {
        try
        {
            return await _hasFinished.WaitAsync(wait, stop);
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }

    /// <summary>Frees a worker that has finished. Rethrows failures of the harness itself, such as a full disk.</summary>
    private async Task<Outcome<Operation>> TakeAsync()
    {
        if (!_finished.TryDequeue(out var worker))
            throw new UnreachableException();
        _free.Add(worker);
        return await _running[worker]!;
    }
}
