using System.Collections.Concurrent;
using System.Text;
using System.Text.Json;

namespace RaftTorture.Linux.Agent;

/// <summary>The kernel of a machine on which an agent runs. Requests travel over a stream; any number can be in flight at once.</summary>
internal sealed class AgentKernel : IKernel
{
    /// <summary>Time limits for the agent to confirm a cancellation, and to confirm at the end that everything is undone.</summary>
    private static readonly TimeSpan CancelTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan UndoTimeout = TimeSpan.FromSeconds(30);

    private readonly Stream _from, _to;
    private readonly MessageWriter<ToAgent> _writer;
    private readonly ConcurrentDictionary<long, TaskCompletionSource<JsonElement>> _pending = [];
    private readonly TaskCompletionSource _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Task<FromAgent.Undone?> _listening;
    private volatile string? _whyGone;
    private long _lastId;
    private bool _isDisposed;

    private AgentKernel(Stream from, Stream to)
    {
        (_from, _to) = (from, to);
        _writer = new MessageWriter<ToAgent>(to);
        _listening = ListenAsync();
    }

    /// <summary>Connects to an agent by its output and input, and returns when it is ready. Takes ownership of the streams.</summary>
    /// <exception cref="KernelException">There is no agent.</exception>
    public static async Task<AgentKernel> OpenAsync(Stream from, Stream to, CancellationToken cancellation)
    {
        var kernel = new AgentKernel(from, to);
        try
        {
            await kernel._ready.Task.WaitAsync(cancellation);
            return kernel;
        }
        catch (Exception)
        {
            await kernel.CloseAsync();
            throw;
        }
    }

    public async Task<TReply> AskAsync<TReply>(KernelRequest<TReply> request, CancellationToken cancellation)
        where TReply : notnull
    {
        cancellation.ThrowIfCancellationRequested();
        var name = request.GetType().Name;
        var id = Interlocked.Increment(ref _lastId);
        var answer = _pending[id] = new(TaskCreationOptions.RunContinuationsAsynchronously);
        try
        {
            // Checked after the request is registered. So either this check sees the end of the stream, or that end sees the request.
            if (_whyGone is { } why)
                throw Gone(why);
            await SendAsync(new ToAgent.Ask(id, name, JsonSerializer.SerializeToElement(request, request.GetType(), AgentJson.Options)));
            return (await AnswerOrCancelAsync(id, answer.Task, cancellation)).Deserialize<TReply>(AgentJson.Options)!;
        }
        finally
        {
            _pending.TryRemove(id, out _);
        }
    }

    /// <summary>Tells the agent to undo everything, and waits for its confirmation.</summary>
    /// <exception cref="KernelException">The agent could not undo everything, or ended without a confirmation.</exception>
    public async ValueTask DisposeAsync()
    {
        if (_isDisposed)
            return;
        _isDisposed = true;
        try
        {
            await SendAsync(new ToAgent.End());
            var end = await _listening.WaitAsync(UndoTimeout)
                ?? throw new KernelException("the agent ended without confirming that it undid everything");
            if (end.Problem is not null)
                throw new KernelException($"the agent could not undo everything: {end.Problem}");
        }
        catch (TimeoutException late)
        {
            throw new KernelException($"the agent did not confirm within {UndoTimeout.TotalSeconds} s that it undid everything", late);
        }
        finally
        {
            await CloseAsync();
        }
    }

    private async Task<JsonElement> AnswerOrCancelAsync(long id, Task<JsonElement> answer, CancellationToken cancellation)
    {
        try
        {
            return await answer.WaitAsync(cancellation);
        }
        catch (OperationCanceledException) when (!answer.IsCompleted)
        {
            // The next request must not run while the canceled one is still half done.
            await SendAsync(new ToAgent.Cancel(id));
            await Task.WhenAny(answer, Task.Delay(CancelTimeout, CancellationToken.None));
            throw;
        }
    }

    private async Task SendAsync(ToAgent message)
    {
        try
        {
            await _writer.WriteAsync(message);
        }
        catch (Exception broken) when (broken is IOException or ObjectDisposedException or InvalidOperationException)
        {
            throw Gone(broken.Message);
        }
    }

    /// <returns>The agent's last message, or null if the stream ended without it.</returns>
    private async Task<FromAgent.Undone?> ListenAsync()
    {
        var why = "its stream ended";
        try
        {
            using var reader = new StreamReader(_from, Encoding.UTF8, leaveOpen: true);
            while (await reader.ReadLineAsync() is { } line)
            {
                var message = JsonSerializer.Deserialize<FromAgent>(line, AgentJson.Options) ?? throw new JsonException("it said null");
                if (message is FromAgent.Undone undone)
                    return undone;
                Handle(message);
            }
        }
        catch (Exception broken)
        {
            // Streams throw different exceptions. Any of them fails the waiting requests.
            why = broken.Message;
        }
        finally
        {
            _whyGone = why;
            foreach (var answer in _pending.Values)
                answer.TrySetException(Gone(why));
            _ready.TrySetException(Gone(why));
        }

        return null;
    }

    private void Handle(FromAgent message) => _ = message switch
    {
        FromAgent.Ready => _ready.TrySetResult(),
        FromAgent.Reply reply => _pending.GetValueOrDefault(reply.Id)?.TrySetResult(reply.Value),
        FromAgent.Refusal refusal => _pending.GetValueOrDefault(refusal.Id)?.TrySetException(new KernelException(refusal.Why)),
        FromAgent.Canceled canceled => _pending.GetValueOrDefault(canceled.Id)?.TrySetCanceled(),
        _ => throw new UnreachableException($"{message}"),
    };

    private async Task CloseAsync()
    {
        await _to.DisposeAsync();
        await _from.DisposeAsync();
    }

    private static KernelException Gone(string why) => new($"the agent is gone: {why}");
}
