using System.Collections.Concurrent;
using System.Text;
using System.Text.Json;

namespace RaftTorture.Linux.Agent;

/// <summary>Runs this process as the agent. The helper container runs this.</summary>
public static class AgentHost
{
    /// <summary>The environment variable that sets <see cref="AgentServer.SilenceLimit"/>, in seconds.</summary>
    internal const string SilenceVariable = "RAFTTORTURE_AGENT_SILENCE_SECONDS";

    /// <summary>Serves requests on standard input and output until the input ends or a signal arrives. Undoes all changes before it returns.</summary>
    /// <returns>True if every change was undone.</returns>
    public static async Task<bool> ServeAsync()
    {
        using var end = new CancellationTokenSource();
        using var terminate = EndOn(PosixSignal.SIGTERM, end);
        using var interrupt = EndOn(PosixSignal.SIGINT, end);
        using var hangUp = EndOn(PosixSignal.SIGHUP, end);
        await using var input = Console.OpenStandardInput();
        await using var output = Console.OpenStandardOutput();
        var limit = int.TryParse(Environment.GetEnvironmentVariable(SilenceVariable), out var seconds)
            ? TimeSpan.FromSeconds(seconds)
            : Timeout.InfiniteTimeSpan;
        return await new AgentServer(input, output, new KernelServices()) { SilenceLimit = limit }.ServeAsync(end.Token);
    }

    private static PosixSignalRegistration EndOn(PosixSignal signal, CancellationTokenSource end) =>
        PosixSignalRegistration.Create(signal, context =>
        {
            context.Cancel = true;
            end.Cancel();
        });
}

/// <summary>The agent: performs requests from a stream on its own machine, and undoes all changes when the stream ends.</summary>
/// <remarks>The stream closes whenever the harness dies, however it dies. Requests run concurrently and share the same services.</remarks>
/// <param name="input">Messages from the harness.</param>
/// <param name="output">Messages to the harness.</param>
/// <param name="services">The services that perform the requests. Disposed at the end.</param>
internal sealed class AgentServer(Stream input, Stream output, KernelServices services)
{
    /// <summary>How long canceled requests may take to finish. After that everything is undone regardless.</summary>
    private static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(5);

    private readonly MessageWriter<FromAgent> _writer = new(output);
    private readonly ConcurrentDictionary<long, (CancellationTokenSource Canceling, Task Running)> _open = [];

    /// <summary>How long the harness may send nothing before it counts as gone. A network can fail without ending the stream.</summary>
    public TimeSpan SilenceLimit { get; init; } = Timeout.InfiniteTimeSpan;

    /// <summary>Serves until the stream ends, the harness sends <see cref="ToAgent.End"/>, or the token is canceled. Then undoes everything.</summary>
    /// <returns>True if every change was undone.</returns>
    public async Task<bool> ServeAsync(CancellationToken cancellation)
    {
        await SendAsync(new FromAgent.Ready());
        await ListenAsync(cancellation);
        await CancelAllAsync();
        var problem = await UndoAsync();

        // Writing blocks if nobody reads any more.
        await SendAsync(new FromAgent.Undone(problem))
            .WaitAsync(ShutdownTimeout, CancellationToken.None)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return problem is null;
    }

    private async Task ListenAsync(CancellationToken cancellation)
    {
        using var reader = new StreamReader(input, Encoding.UTF8, leaveOpen: true);
        try
        {
            // A read of standard input cannot be interrupted, so a pending one is abandoned.
            while (await reader.ReadLineAsync(CancellationToken.None).AsTask().WaitAsync(SilenceLimit, cancellation) is { } line)
            {
                var message = JsonSerializer.Deserialize<ToAgent>(line, AgentJson.Options);
                if (message is ToAgent.Ask ask)
                    Begin(ask);
                else if (message is not ToAgent.Cancel cancel)
                    return;
                else if (_open.TryGetValue(cancel.Id, out var request))
                    request.Canceling.Cancel();
            }
        }
        catch (Exception)
        {
            // A signal, silence, a broken stream or invalid input: in every case all that is left is to undo the changes.
        }
    }

    private void Begin(ToAgent.Ask ask)
    {
        var canceling = new CancellationTokenSource();
        // Runs on the thread pool, so that a blocking request does not delay reading the next one.
        var running = Task.Run(() => AnswerAsync(ask, canceling.Token));
        _open[ask.Id] = (canceling, running);
        running.ContinueWith(ended => _open.TryRemove(ask.Id, out _), TaskScheduler.Default);
    }

    private async Task AnswerAsync(ToAgent.Ask ask, CancellationToken cancellation)
    {
        FromAgent answer;
        try
        {
            var reply = await RequestKinds.Read(ask).DoAsync(services, cancellation);
            answer = new FromAgent.Reply(ask.Id, JsonSerializer.SerializeToElement(reply, AgentJson.Options));
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            answer = new FromAgent.Canceled(ask.Id);
        }
        catch (Exception refused)
        {
            answer = new FromAgent.Refusal(ask.Id, refused is KernelException ? refused.Message : $"{refused.GetType().Name}: {refused.Message}");
        }

        await SendAsync(answer);
    }

    private async Task CancelAllAsync()
    {
        foreach (var request in _open.Values)
            await request.Canceling.CancelAsync();
        var running = _open.Values.Select(request => request.Running);
        await Task.WhenAll(running).WaitAsync(ShutdownTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <returns>What could not be undone, or null.</returns>
    private async Task<string?> UndoAsync()
    {
        try
        {
            await services.DisposeAsync();
            return null;
        }
        catch (KernelException problem)
        {
            return problem.Message;
        }
    }

    private async Task SendAsync(FromAgent message)
    {
        try
        {
            await _writer.WriteAsync(message);
        }
        catch (Exception gone) when (gone is IOException or ObjectDisposedException)
        {
            // The harness is gone. The agent continues with the cleanup.
        }
    }
}
