using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text;

namespace RaftTorture.Systems.Http;

/// <summary>HTTP requests of the harness itself, mostly short status queries.</summary>
/// <param name="patience">The time limit for an answer; 300 ms by default.</param>
internal sealed class NodeQuestions(TimeSpan? patience = null) : IDisposable
{
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromMilliseconds(300);

    private readonly TimeSpan _patience = patience ?? DefaultTimeout;

    private readonly HttpClient _http = new(new SocketsHttpHandler { AllowAutoRedirect = false, UseProxy = false });

    /// <summary>The answer, whatever its status, or null if none arrives in time.</summary>
    public Task<HttpOutcome.Answered?> GetAsync(NodeEndpoint endpoint, int port, string path, CancellationToken cancellation) =>
        SoonAsync(async soon => await HttpOutcome.Answered.ReadAsync(await _http.GetAsync(UriOf(endpoint, port, path), soon), soon), cancellation);

    /// <inheritdoc cref="GetAsync"/>
    public async Task<HttpOutcome.Answered?> PostAsync(NodeEndpoint endpoint, int port, string path, string json, CancellationToken cancellation)
    {
        using var body = new StringContent(json, Encoding.UTF8, "application/json");
        return await SoonAsync(async soon => await HttpOutcome.Answered.ReadAsync(await _http.PostAsync(UriOf(endpoint, port, path), body, soon), soon), cancellation);
    }

    /// <inheritdoc cref="GetAsync"/>
    /// <param name="request">Is disposed.</param>
    public async Task<HttpOutcome.Answered?> SendAsync(HttpRequestMessage request, CancellationToken cancellation)
    {
        using (request)
            return await SoonAsync(AskAsync, cancellation);

        async Task<HttpOutcome.Answered> AskAsync(CancellationToken soon) =>
            await HttpOutcome.Answered.ReadAsync(await _http.SendAsync(request, soon), soon);
    }

    /// <inheritdoc cref="GetAsync"/>
    /// <param name="sendAsync">Sends a request with another client, and gets the time limit.</param>
    public async Task<HttpOutcome.Answered?> AskAsync(Func<CancellationToken, Task<HttpOutcome>> sendAsync, CancellationToken cancellation)
    {
        var outcome = await SoonAsync(sendAsync, cancellation);
        cancellation.ThrowIfCancellationRequested();
        return outcome as HttpOutcome.Answered;
    }

    public void Dispose() => _http.Dispose();

    private async Task<T?> SoonAsync<T>(Func<CancellationToken, Task<T>> askAsync, CancellationToken cancellation)
        where T : class
    {
        using var soon = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        soon.CancelAfter(_patience);
        try
        {
            return await askAsync(soon.Token);
        }
        catch (Exception silent) when (NoAnswerErrors.Is(silent))
        {
            cancellation.ThrowIfCancellationRequested();
            return null;
        }
    }

    private static Uri UriOf(NodeEndpoint endpoint, int port, string path) => new($"http://{endpoint.ReachOf(port)}{path}");
}

/// <summary>Asks nodes for a page that may be slow, again and again.</summary>
/// <remarks>
/// A poll waits for all nodes, so waiting long for one that hangs would hide elections. A caller therefore waits only somewhat longer than
/// the node needed last time. The request goes on without it, and an answer within the limit makes the next caller wait longer.
/// </remarks>
internal sealed class PagePoller(TimeSpan limit) : IDisposable
{
    private readonly NodeQuestions _questions = new(Timeout.InfiniteTimeSpan);
    private readonly ConcurrentDictionary<string, Attempt> _latest = new();

    /// <summary>Whether the last request to a node that has ended was ended by the limit.</summary>
    public bool HasTimedOut(string node) => _latest.GetValueOrDefault(node).IsTimedOut;

    /// <returns>Null if there is no answer in time.</returns>
    public Task<HttpOutcome.Answered?> AskAsync(string node, HttpRequestMessage request, CancellationToken cancellation) =>
        AskWithAsync(node, (questions, timeout) => questions.SendAsync(request, timeout), cancellation);

    /// <returns>Null if there is no answer in time.</returns>
    public async Task<HttpOutcome.Answered?> AskWithAsync(
        string node, Func<NodeQuestions, CancellationToken, Task<HttpOutcome.Answered?>> askAsync, CancellationToken cancellation)
    {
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

    /// <summary>Also ends the HTTP requests that nobody waits for.</summary>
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
