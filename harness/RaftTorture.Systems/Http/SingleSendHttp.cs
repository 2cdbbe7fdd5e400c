using System.Net;
using System.Net.Http.Headers;
using Google.Protobuf.Reflection;
using RaftTorture.Running;
using RaftTorture.Running.Lockstep;
using RaftTorture.Scenarios.Masking;

namespace RaftTorture.Systems.Http;

/// <summary>An HTTP client for one request at a time. It sends each request at most once, and reports whether it was sent.</summary>
/// <remarks>
/// A pooled connection may close just as a request is sent, and HttpClient then retries some requests by itself. A write could happen
/// twice, or a rejected retry could hide the first attempt. Each request therefore gets exactly one new connection.
/// </remarks>
internal sealed class SingleSendHttp : IDisposable
{
    /// <summary>
    /// The connect timeout. It is shorter than an operation's deadline, so that an unreachable node gives a definite failure instead of an
    /// unknown outcome.
    /// </summary>
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(1);

    private HttpClient _http;
    private volatile bool _hasConnected;

    public SingleSendHttp() => _http = Fresh();

    /// <summary>Sends a request, reads the whole answer, and disposes the request.</summary>
    /// <param name="deadline">Ends the wait for an answer. The result is then an outcome, not an exception.</param>
    public async Task<HttpOutcome> SendAsync(HttpRequestMessage request, CancellationToken deadline)
    {
        _hasConnected = false;
        using (request)
        {
            try
            {
                return await HttpOutcome.Answered.ReadAsync(await _http.SendAsync(request, deadline), deadline);
            }
            catch (Exception silent) when (NoAnswerErrors.Is(silent))
            {
                Renew();
                var words = silent is OperationCanceledException && deadline.IsCancellationRequested ? "no answer in time" : silent.GetBaseException().Message;
                return _hasConnected ? new HttpOutcome.NoAnswer(words) : new HttpOutcome.NotSent(words);
            }
        }
    }

    public void Dispose() => _http.Dispose();

    /// <summary>
    /// Replaces the HTTP client after a failure. A pending connection attempt may still succeed, and a request that reused that connection
    /// would not be counted as sent.
    /// </summary>
    private void Renew()
    {
        _http.Dispose();
        _http = Fresh();
    }

    private HttpClient Fresh() => new(new SocketsHttpHandler
    {
        AllowAutoRedirect = false,
        UseProxy = false,
        UseCookies = false,
        AutomaticDecompression = DecompressionMethods.All,
        PooledConnectionLifetime = TimeSpan.Zero,
        ConnectCallback = ConnectAsync,
    })
    { Timeout = Timeout.InfiniteTimeSpan, MaxResponseContentBufferSize = HttpOutcome.MaxBodyBytes };

    private async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellation)
    {
        if (_hasConnected)
            throw new IOException("the connection ended, and requests are never sent twice");
        using var connectTimeout = cancellation.WithTimeout(ConnectTimeout);
        try
        {
            var connection = await MemoryConnection.ConnectAsync(context, connectTimeout.Token);
            _hasConnected = true;
            return connection;
        }
        catch (OperationCanceledException late) when (!cancellation.IsCancellationRequested)
        {
            throw new IOException($"no connection within {ConnectTimeout.TotalSeconds} s", late);
        }
    }
}

/// <summary>The outcome of a request.</summary>
internal closed record HttpOutcome
{
    /// <summary>The limit of a body after decompression. A larger one counts as no answer.</summary>
    public const int MaxBodyBytes = 256 << 20;

    /// <summary>The answer, or why there is none, for messages.</summary>
    public string Describe() => this switch
    {
        Answered answer => answer.Quote(),
        NotSent notSent => notSent.Why,
        NoAnswer noAnswer => noAnswer.Why,
    };

    /// <param name="Status">Such as 200, or a <see cref="GrpcStatus"/>.</param>
    /// <param name="Body">Decoded as text.</param>
    /// <param name="Location">The target of a redirect; null if there is none.</param>
    /// <param name="Date">The Date header, whole seconds; null if there is none.</param>
    public sealed record Answered(int Status, string Body, Uri? Location, DateTimeOffset? Date) : HttpOutcome
    {
        private const int MaxQuoted = 200;

        public bool IsGrpc => GrpcStatus.IsDefined(Status);

        /// <summary>The type of the gRPC response from which the body was decoded; null for any other body.</summary>
        public MessageDescriptor? Type { get; init; }

        /// <summary>Null if they are not known.</summary>
        public HttpResponseHeaders? Headers { get; init; }

        /// <summary>The body's content coding, such as <c>compress</c>, if it could not be decoded. The body is then empty.</summary>
        public string? UndecodedCoding { get; init; }

        /// <summary>The status and the start of the body in one line, for messages.</summary>
        public string Quote()
        {
            var body = UndecodedCoding is null ? Body : $"with a body in the encoding '{UndecodedCoding}', which could not be decoded";
            var start = body[..Math.Min(body.Length, 10 * MaxQuoted)]; // A secret that the quotation cuts must still be recognised.
            var line = Secrets.Known.OmitFrom($"{GrpcStatus.Format(Status)} {start}".ReplaceLineEndings(" ").Trim());
            return line.Length <= MaxQuoted ? line : line[..MaxQuoted] + "...";
        }

        /// <summary>Reads the whole answer and disposes it.</summary>
        public static async Task<Answered> ReadAsync(HttpResponseMessage answer, CancellationToken cancellation)
        {
            using (answer)
            {
                var headers = answer.Headers;
                var head = new Answered((int)answer.StatusCode, "", headers.Location, headers.Date) { Headers = headers };

                // The handler removes the codings that it has decoded from this header.
                if (answer.Content.Headers.ContentEncoding.FirstOrDefault(coding => coding != "identity") is { } undecoded)
                    return head with { UndecodedCoding = undecoded };
                return head with { Body = await ReadTextAsync(answer.Content, cancellation) };
            }
        }

        private static async Task<string> ReadTextAsync(HttpContent content, CancellationToken cancellation)
        {
            try
            {
                return await content.ReadAsStringAsync(cancellation);
            }
            catch (InvalidOperationException)
            {
                // The character set is a code page, which is not registered by default, or a misspelling such as "utf8".
                var codePage = CodePagesEncodingProvider.Instance.GetEncoding(content.Headers.ContentType!.CharSet!.Trim('"'));
                return (codePage ?? Encoding.UTF8).GetString(await content.ReadAsByteArrayAsync(cancellation));
            }
        }
    }

    /// <summary>No connection was made, so the node never received the request.</summary>
    public sealed record NotSent(string Why) : HttpOutcome;

    /// <summary>The request was sent, and the node may have received it.</summary>
    public sealed record NoAnswer(string Why) : HttpOutcome;
}
