using RaftTorture.Running.Recording;

namespace RaftTorture.Running.Execution;

/// <summary>
/// One client slot: it performs one operation at a time and records it. After an operation with an unknown outcome it continues as a new process with
/// a new client, because the old operation may still take effect (Jepsen's rule).
/// </summary>
/// <param name="number">From 0 to the plan's concurrency - 1. Also selects the home node.</param>
/// <param name="invoked">Called before an operation is sent.</param>
internal sealed class Worker(
    int number, Plan plan, ICluster cluster, ClientRouter router, HistoryRecorder recorder, RunClock clock, Action<HistoryEvent> invoked)
    : IAsyncDisposable
{
    private readonly string _home = NodeOf(number, cluster);

    /// <summary>The clients of the process, by node. The client of the home node is always open.</summary>
    private readonly Dictionary<string, IClient> _clients =
        new() { [NodeOf(number, cluster)] = cluster.OpenClient(new ProcessId(number), NodeOf(number, cluster)) };
    private CancellationTokenSource _deadline = new();
    private ProcessId _process = new(number);

    /// <summary>The node of the last successful operation, whose client may hold a message or a lock.</summary>
    private string _servedBy = NodeOf(number, cluster);
    private bool _wasRefused;
    private int _addressChanges;

    /// <summary>How long its client needs to start; zero unless the client is a separate program.</summary>
    public TimeSpan StartTime { get; private set; }

    /// <summary>The home node of a worker.</summary>
    public static string NodeOf(int number, ICluster cluster) => cluster.Nodes[number % cluster.Nodes.Count];

    /// <summary>Starts the first client, while the cluster is healthy.</summary>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        if (ClientOf(_home) is IClientProgram program)
            StartTime = await program.StartAsync(cancellationToken);
    }

    /// <summary>Performs one operation, which ends at the timeout at the latest.</summary>
    /// <returns>Its invocation, its completion, and its outcome.</returns>
    public async Task<CompletedOperation> PerformAsync(Operation operation)
    {
        if (_addressChanges != cluster.AddressChanges)
        {
            _addressChanges = cluster.AddressChanges;
            await CloseClientsAsync(other => _clients[other] is IClientProgram);
        }

        var node = NodeFor(operation);
        var client = ClientOf(node);
        if (client is IClientProgram program)
            await program.RestartAsync(StartTime);
        var invocation = recorder.Record(HistoryEventFactory.Invocation(_process, node, operation));
        invoked(invocation);
        router.Sending(node, invocation.TimeNs);
        var completion = await InvokeAsync(client, operation);
        var answeredBy = completion is Completion.Unknown ? null : client.AnsweredBy;
        var completed = recorder.Record(completion.EventOf(invocation with { Node = answeredBy ?? node }));
        var result = new CompletedOperation(invocation, completed, completion, answeredBy)
        {
            Home = _home,
            AbsentAnswer = completed is { Type: EventType.Ok, F: Functions.Read, Value: Value.Nil } ? client.LastAnswer : null,
            IsWrite = operation.IsWrite,
            IsTimedOut = completion is not Completion.Ok && _deadline.IsCancellationRequested,
        };
        router.Saw(result);
        (_servedBy, _wasRefused) = (completion is Completion.Ok ? node : _servedBy, completion.IsRefusal);
        if (completion is Completion.Unknown)
            await StartNewProcessAsync();
        else if (_clients.Count > 1)
            await CloseClientsAsync(other => other != _home && other != node && other != _servedBy);
        return result;
    }

    public async ValueTask DisposeAsync()
    {
        _deadline.Dispose();
        await CloseClientsAsync(_ => true);
    }

    /// <summary>Only the client that got a message can acknowledge it. A lock is released where it was acquired, if possible.</summary>
    private string NodeFor(Operation operation) =>
        operation.F == Functions.Acknowledge || (operation.F == Functions.Release && !_wasRefused)
            ? _servedBy
            : operation.StaysHome ? _home
            : router.Choose(_home, operation.IsWrite, clock.NowNs, (long)StartTime.TotalNanoseconds);

    private IClient ClientOf(string node) =>
        _clients.TryGetValue(node, out var client) ? client : _clients[node] = cluster.OpenClient(_process, node);

    private async Task CloseClientsAsync(Func<string, bool> isUnused)
    {
        foreach (var node in _clients.Keys.Where(isUnused).ToArray())
        {
            _clients.Remove(node, out var client);
            await client!.DisposeAsync();
        }
    }

    /// <summary>An exception means an unknown outcome. Only the client itself can say that an operation failed for certain.</summary>
    private async Task<Completion> InvokeAsync(IClient client, Operation operation)
    {
        var deadline = StartDeadline();
        try
        {
            return await client.InvokeAsync(operation, deadline).WaitAsync(deadline);
        }
        catch (OperationCanceledException) when (deadline.IsCancellationRequested)
        {
            return new Completion.Unknown("timeout");
        }
        catch (Exception thrown)
        {
            return new Completion.Unknown(thrown.Message);
        }
    }

    private CancellationToken StartDeadline()
    {
        if (!_deadline.TryReset())
        {
            _deadline.Dispose();
            _deadline = new CancellationTokenSource();
        }

        _deadline.CancelAfter(plan.OperationTimeoutMs);
        return _deadline.Token;
    }

    private async Task StartNewProcessAsync()
    {
        await CloseClientsAsync(_ => true);
        _process = new ProcessId(_process.Number + plan.Concurrency);
        ClientOf(_home);
    }
}

/// <param name="AnsweredBy">The node that gave the answer; null if there was none, or the client does not know.</param>
internal sealed record CompletedOperation(HistoryEvent Invocation, HistoryEvent Completed, Completion Completion, string? AnsweredBy)
{
    /// <summary>The home node of its client. The invocation has the node that it was sent to.</summary>
    public required string Home { get; init; }

    /// <summary>The response that the target file interpreted as an absent key; null for any other response.</summary>
    public RawAnswer? AbsentAnswer { get; init; }

    /// <inheritdoc cref="Operation.IsWrite"/>
    public bool IsWrite { get; init; }

    /// <summary>Whether it timed out without a response.</summary>
    public bool IsTimedOut { get; init; }
}
