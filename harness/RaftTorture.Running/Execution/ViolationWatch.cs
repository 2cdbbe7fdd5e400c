using System.Threading.Channels;
using RaftTorture.Checking.Streaming;

namespace RaftTorture.Running.Execution;

/// <summary>Checks the history in the background during the run, and asks the run to stop at the first violation.</summary>
internal sealed class ViolationWatch : IAsyncDisposable
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    private readonly IStreamingChecker? _checker;
    private readonly bool _allowsStaleReads;
    private readonly int _operationsPerKey;
    private readonly Channel<HistoryEvent> _events = Channel.CreateUnbounded<HistoryEvent>(new UnboundedChannelOptions { SingleReader = true });
    private readonly Dictionary<string, int> _invokedOf = [];
    private readonly CancellationTokenSource _found = new();
    private readonly Task _watching;

    public ViolationWatch(Plan plan, Workload workload, bool allowsStaleReads)
    {
        _checker = workload.Streaming?.Invoke();
        _allowsStaleReads = allowsStaleReads;
        _operationsPerKey = plan.OperationsPerKey;
        _watching = Task.Run(WatchAsync);
    }

    /// <summary>Cancelled when a violation is certain.</summary>
    public CancellationToken Found => _found.Token;

    /// <summary>The violation in the history that stopped the run, or null.</summary>
    public Verdict? Violation => Finding?.Checker == StreamingCheckers.VerdictName ? Finding : null;

    /// <summary>The failure that stopped the run, or null.</summary>
    public Verdict? Finding { get; private set; }

    /// <summary>Queues the next event. Events after the end are ignored.</summary>
    public void Recorded(HistoryEvent e) => _events.Writer.TryWrite(e);

    /// <summary>Polls for the findings that no streaming checker reports, and stops the run at the first one.</summary>
    /// <param name="finding">Returns null while there is none.</param>
    /// <param name="end">Ends the polls.</param>
    public async Task PollAsync(Func<Verdict?> finding, CancellationToken end)
    {
        while (!Found.IsCancellationRequested && !end.IsCancellationRequested)
        {
            if (finding() is { } found)
                await StopAsync(found);
            await Task.Delay(PollInterval, end).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public Task StopAsync(Verdict finding)
    {
        Finding ??= finding;
        return _found.CancelAsync();
    }

    /// <summary>Checks the remaining events and ends.</summary>
    public Task EndAsync()
    {
        _events.Writer.TryComplete();
        return _watching;
    }

    public async ValueTask DisposeAsync()
    {
        _events.Writer.TryComplete();
        await _watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _found.Dispose();
    }

    private async Task WatchAsync()
    {
        await foreach (var e in _events.Reader.ReadAllAsync())
        {
            if (_checker?.Observe(_allowsStaleReads ? StaleReadPromise.WithoutResult(e) : e) is { } violation)
            {
                _events.Writer.TryComplete();
                await StopAsync(violation);
                return;
            }

            if (e is { Type: EventType.Invoke, Key: { } key } && !MixedWorkload.IsWrittenOnce(key) && !MixedWorkload.IsChain(key))
                Count(key);
        }
    }

    /// <summary>Counts an operation, and drops its key from the checker after the last one. The final reads are not checked here.</summary>
    /// <remarks>Chains and write-once keys have no last operation, because they are read back during the run.</remarks>
    private void Count(string key)
    {
        var invoked = _invokedOf.GetValueOrDefault(key) + 1;
        if (invoked < _operationsPerKey)
        {
            _invokedOf[key] = invoked;
            return;
        }

        _invokedOf.Remove(key);
        _checker?.Retire(key);
    }
}
