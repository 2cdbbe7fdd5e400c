using RaftTorture.Lockstep;
using RaftTorture.Running.Recording;

namespace RaftTorture.Running.Lockstep;

/// <summary>
/// The clients of a stepped cluster. They run on other threads, and have no timeout: a request is open until it is abandoned.
/// </summary>
internal sealed class LockstepClients(ICluster cluster, ISteppedWorld world, HistoryRecorder recorder, RunJournal journal) : IDisposable
{
    /// <summary>
    /// How long a step waits for a client to process its response. A slower client's result shows only after a later step.
    /// </summary>
    public static readonly TimeSpan AnswerTimeout = TimeSpan.FromMilliseconds(500);

    /// <summary>A client may be a program that has to start first.</summary>
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(10);

    private readonly List<Call> _calls = [];
    private int _processes;

    public Request[] Send(string node, IReadOnlyList<Operation> operations, bool isSlow)
    {
        Call[] calls = [.. operations.Select(operation => Begin(node, operation, isSlow))];
        world.AwaitClients(calls[0].Client is IClientProgram ? StartTimeout : AnswerTimeout, Task.WhenAll(calls.Select(call => call.Task)));
        return [.. calls.Select(call => call.Request)];
    }

    public Request Operate(string node, Operation command)
    {
        var (request, abandon) = (new Request(node, command), new CancellationTokenSource());
        world.ClientBegins(isSlow: false);
        _calls.Add(new Call(request, Process: default, Client: null, abandon, RunAsync()));
        world.AwaitClients(StartTimeout, _calls[^1].Task);
        return request;

        async Task RunAsync()
        {
            var running = cluster.Operator!.RunAsync(node, command.F, command.Key, abandon.Token);
            await ((Task)running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var failure = running.IsCompletedSuccessfully ? running.Result : "no answer";
            request.Completion = failure is null ? new Completion.Ok(Value.Absent) : new Completion.Unknown(failure);
            world.ClientEnded();
        }
    }

    public void Abandon(Request request)
    {
        if (_calls.Find(call => call.Request == request) is not { } call)
            return;
        call.Abandon.Cancel();
        call.Task.GetAwaiter().GetResult();
        if (world.Seed is not null && _calls.Remove(call))
            DisposeCall(call); // A client program must have ended by now, so that the node sees that in this step.
        world.Serve(TimeSpan.Zero); // This closes its connection before a response can arrive that nobody would read.
    }

    /// <summary>Sends a query that a node answers without its peers, such as a status request.</summary>
    /// <returns>Null if the node becomes idle without responding.</returns>
    public T? Ask<T>(Func<CancellationToken, Task<T?>> questionAsync) where T : class
    {
        // A query has a timeout in real time, which a busy machine can exceed although the node responds.
        for (var attempt = 0; attempt < 3; attempt++)
        {
            using var abandon = new CancellationTokenSource();
            var answer = new TaskCompletionSource<T?>();
            world.ClientBegins(isSlow: false);
            var asking = AskAsync(answer, abandon.Token);
            world.AwaitClients(StartTimeout, answer.Task);
            if (!answer.Task.IsCompleted)
                world.Serve(TimeSpan.FromMilliseconds(world.OwnsClocks ? 1 : 20));
            world.AwaitClients(AnswerTimeout, answer.Task);
            var isSilent = !answer.Task.IsCompleted;
            abandon.Cancel();
            asking.GetAwaiter().GetResult();
            if (answer.Task.Result is not null || isSilent)
                return answer.Task.Result;
        }

        return null;

        async Task AskAsync(TaskCompletionSource<T?> answer, CancellationToken abandon)
        {
            var asking = questionAsync(abandon);
            await ((Task)asking).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            answer.SetResult(asking.IsCompletedSuccessfully ? asking.Result : null);
            world.ClientEnded();
        }
    }

    /// <inheritdoc cref="ILockstepCluster.ReadLocally"/>
    public IReadOnlyList<Value>? ReadLocally(string node, IReadOnlyList<string> keys) => Ask<List<Value>>(async abandon =>
    {
        await using var client = cluster.OpenLocalClient(node);
        var values = new List<Value>();
        foreach (var key in keys)
        {
            var read = await client.InvokeAsync(new Operation(Functions.Read, key, Value.Absent), abandon).WaitAsync(abandon);
            if (read is not Completion.Ok ok || (client.AnsweredBy ?? node) != node)
                return null;
            values.Add(ok.Value);
        }

        return values;
    });

    /// <summary>Closes the clients that have no open request, so that their connections do not count as a node's open files.</summary>
    public void CloseIdle()
    {
        var idle = _calls.FindAll(call => call.Task.IsCompleted);
        foreach (var call in idle.Where(_calls.Remove))
            DisposeCall(call);
        if (idle.Count > 0)
            world.Serve(TimeSpan.FromMilliseconds(1));
    }

    /// <inheritdoc cref="ILockstepCluster.RecordPossibleExpiry"/>
    public void RecordPossibleExpiry(string key)
    {
        var (process, unknown) = (new ProcessId(_processes++), new Completion.Unknown("not sent: the key may have expired"));
        var delete =
            recorder.Record(HistoryEventFactory.Invocation(process, cluster.Nodes[0], Operation.Delete(key)));
        recorder.Record(unknown.EventOf(delete));
    }

    public void Dispose()
    {
        foreach (var call in _calls)
            call.Abandon.Cancel();
        foreach (var call in _calls)
            DisposeCall(call);
    }

    private Call Begin(string node, Operation operation, bool isSlow)
    {
        var (process, client) = TakeClient(node);
        var (request, abandon) = (new Request(node, operation), new CancellationTokenSource());
        world.ClientBegins(isSlow);
        _calls.Add(new Call(request, process, client, abandon, PerformAsync(request, process, client, abandon.Token)));
        world.AwaitClient(StartTimeout);
        return _calls[^1];
    }

    /// <summary>
    /// Reuses an idle client or opens one. After an unknown outcome a new process is needed, because the operation may still take effect.
    /// </summary>
    private (ProcessId Process, IClient Client) TakeClient(string node)
    {
        foreach (var call in _calls.FindAll(call => call.Task.IsCompleted && !call.IsReusable))
        {
            _calls.Remove(call);
            DisposeCall(call);
        }

        if (_calls.Find(call => call.Task.IsCompleted && call.IsReusable && call.Request.Node == node) is { } idle)
        {
            _calls.Remove(idle);
            idle.Abandon.Dispose();
            return (idle.Process, idle.Client!);
        }

        var process = new ProcessId(_processes++);
        return (process, cluster.OpenDirectClient(process, node));
    }

    private static void DisposeCall(Call call)
    {
        call.Task.GetAwaiter().GetResult();
        call.Client?.DisposeAsync().AsTask().GetAwaiter().GetResult();
        call.Abandon.Dispose();
    }

    private async Task PerformAsync(Request request, ProcessId process, IClient client, CancellationToken abandon)
    {
        var invocation = request.Operation.IsResent ? null
            : recorder.Record(HistoryEventFactory.Invocation(process, request.Node, request.Operation));
        Completion completion;
        try
        {
            completion = await client.InvokeAsync(request.Operation, abandon).WaitAsync(abandon);
        }
        catch (Exception thrown)
        {
            completion = new Completion.Unknown(abandon.IsCancellationRequested ? "no answer" : thrown.Message);
        }

        if (invocation is not null)
        {
            var answered = invocation with { Node = (completion is Completion.Unknown ? null : client.AnsweredBy) ?? request.Node };
            journal.Completed(invocation, recorder.Record(completion.EventOf(answered)));
        }

        request.Completion = completion;
        world.ClientEnded();
    }

    /// <param name="Client">Null for an operator command.</param>
    private sealed record Call(Request Request, ProcessId Process, IClient? Client, CancellationTokenSource Abandon, Task Task)
    {
        public bool IsReusable => Client is not null && Request.Completion is not Completion.Unknown && !Abandon.IsCancellationRequested;
    }
}
