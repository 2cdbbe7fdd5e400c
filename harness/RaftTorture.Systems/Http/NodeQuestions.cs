using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using RaftTorture.Running.Lockstep;

namespace RaftTorture.Systems.Http;

/// <summary>HTTP requests of the harness itself, mostly short status queries.</summary>
/// <param name="patience">The time limit for an answer; 300 ms by default.</param>
internal sealed class NodeQuestions(TimeSpan? patience = null) : IDisposable
{
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromMilliseconds(300);

    private readonly TimeSpan _timeout = patience ?? DefaultTimeout;

    private readonly HttpClient _http = new(new SocketsHttpHandler
    {
        AllowAutoRedirect = false,
        UseProxy = false,
        AutomaticDecompression = DecompressionMethods.All,
        ConnectCallback = MemoryConnection.ConnectAsync,
        PooledConnectionIdleTimeout = Timeout.InfiniteTimeSpan, // A node in lockstep would see the close at a varying step.
    })
    { MaxResponseContentBufferSize = HttpOutcome.MaxBodyBytes };

    /// <summary>The answer, whatever its status, or null if none arrives in time.</summary>
    public Task<HttpOutcome.Answered?> GetAsync(NodeEndpoint endpoint, int port, string path, CancellationToken cancellation) =>
        SendAsync(new(HttpMethod.Get, UriOf(endpoint, port, path)), cancellation);

    /// <inheritdoc cref="GetAsync"/>
    public Task<HttpOutcome.Answered?> PostAsync(NodeEndpoint endpoint, int port, string path, string json, CancellationToken cancellation)
    {
        var body = new StringContent(json, Encoding.UTF8, "application/json");
        return SendAsync(new(HttpMethod.Post, UriOf(endpoint, port, path)) { Content = body }, cancellation);
    }

    /// <inheritdoc cref="GetAsync"/>
    /// <param name="request">Is disposed.</param>
    public async Task<HttpOutcome.Answered?> SendAsync(HttpRequestMessage request, CancellationToken cancellation)
    {
        using (request)
            return await NoAnswerErrors.AskWithinAsync(_timeout, AskAsync, cancellation);

        async Task<HttpOutcome.Answered> AskAsync(CancellationToken soon) =>
            await HttpOutcome.Answered.ReadAsync(await _http.SendAsync(request, soon), soon);
    }

    /// <inheritdoc cref="GetAsync"/>
    /// <param name="sendAsync">Sends a request with another client, and gets the time limit.</param>
    public async Task<HttpOutcome.Answered?> AskAsync(Func<CancellationToken, Task<HttpOutcome>> sendAsync, CancellationToken cancellation)
    {
        var outcome = await NoAnswerErrors.AskWithinAsync(_timeout, sendAsync, cancellation);
        cancellation.ThrowIfCancellationRequested();
        return outcome as HttpOutcome.Answered;
    }

    public void Dispose() => _http.Dispose();

    private static Uri UriOf(NodeEndpoint endpoint, int port, string path) => new($"http://{endpoint.ReachOf(port)}{path}");
}

/// <summary>Polls a node's status or readiness page, which may be slow.</summary>
/// <remarks>
/// A poll waits for all nodes, so a long wait for a hung node would hide elections. A caller therefore waits only somewhat longer than the
/// node took last time. The request continues in the background, and if it is answered within the limit, the next caller waits longer.
/// </remarks>
internal sealed class PagePoller(TimeSpan limit) : IDisposable
{
    private readonly NodeQuestions _questions = new(Timeout.InfiniteTimeSpan);
    private readonly ConcurrentDictionary<string, Attempt> _latest = new();

    /// <summary>Whether the node's most recent completed request hit the time limit.</summary>
    public bool HasTimedOut(string node) => _latest.GetValueOrDefault(node).IsTimedOut;

    /// <returns>Null if there is no answer in time.</returns>
    public Task<HttpOutcome.Answered?> AskAsync(string node, HttpRequestMessage request, CancellationToken cancellation) =>
        AskWithAsync(node, (questions, timeout) => questions.SendAsync(request, timeout), cancellation);

    /// <returns>Null if there is no answer in time.</returns>
    public async Task<HttpOutcome.Answered?> AskWithAsync(
        string node, Func<NodeQuestions, CancellationToken, Task<HttpOutcome.Answered?>> askAsync, CancellationToken cancellation)
    {
        if (StepClock.IsInUse)
            return await NoAnswerErrors.AskWithinAsync(limit, soon => askAsync(_questions, soon), cancellation);
        var wait = NodeQuestions.DefaultTimeout + (2 * _latest.GetValueOrDefault(node).Latency);
        try
        {
            return await SendAsync(node, timeout => askAsync(_questions, timeout)).WaitAsync(wait, cancellation);
        }
        catch (TimeoutException)
        {
            return null;
        }
    }

    /// <summary>Also cancels the requests that are still running in the background.</summary>
    public void Dispose() => _questions.Dispose();

    private async Task<HttpOutcome.Answered?> SendAsync(string node, Func<CancellationToken, Task<HttpOutcome.Answered?>> askAsync)
    {
        using var timeout = new CancellationTokenSource(limit);
        var start = Stopwatch.GetTimestamp();
        HttpOutcome.Answered? answer = null;
        try
        {
            answer = await askAsync(timeout.Token);
        }
        catch (OperationCanceledException)
        {
            // The limit was reached, which is recorded below.
        }

        var attempt = answer is null
            ? new Attempt(start, TimeSpan.Zero, timeout.IsCancellationRequested)
            : new Attempt(start, Stopwatch.GetElapsedTime(start), IsTimedOut: false);
        _latest.AddOrUpdate(node, attempt, (_, other) => other.Start > start ? other : attempt);
        return answer;
    }

    /// <param name="Latency">Zero if there was no answer.</param>
    private readonly record struct Attempt(long Start, TimeSpan Latency, bool IsTimedOut);
}
