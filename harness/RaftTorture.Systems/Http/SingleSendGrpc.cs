using System.Net.Http.Headers;
using Grpc.Core;
using Grpc.Net.Client;

namespace RaftTorture.Systems.Http;

/// <summary>Makes unary gRPC calls to one node. It sends each request at most once, and reports whether it was sent.</summary>
/// <remarks>
/// HttpClient repeats a request by itself after GOAWAY or REFUSED_STREAM. So each call gets one new connection, and its message can be
/// serialized only once. No deadline is sent, because the node would measure it on a clock that lockstep or a fault has changed.
/// </remarks>
/// <param name="authority"><c>host:port</c>.</param>
/// <param name="metadata">The headers of each call.</param>
internal sealed class SingleSendGrpc(string authority, IReadOnlyDictionary<string, string> metadata)
{
    private const int MaxResponseBytes = 256 * 1024 * 1024;

    /// <param name="service">With its package.</param>
    /// <param name="deadline">Ends the wait for a response. The result is then an outcome, not an exception.</param>
    /// <returns>An answer has the status and the error message that the server sent. The response is null unless that is OK.</returns>
    public async Task<(HttpOutcome Outcome, byte[]? Response)> CallAsync(
        string service, string method, byte[] request, CancellationToken deadline)
    {
        Stream connection;
        try
        {
            connection = await NodeConnector.OpenAsync(authority, deadline);
        }
        catch (IOException refused)
        {
            return (new HttpOutcome.NotSent(refused.Message), null);
        }

        var serialize = Once(request);
        var bytes = Marshallers.Create(_ => serialize(), response => response);
        await using (connection)
            return await CallAsync(connection, new(MethodType.Unary, service, method, bytes, bytes), request, deadline);
    }

    private static Func<T> Once<T>(T? value) where T : class => () =>
        Interlocked.Exchange(ref value, null) ?? throw new IOException("the node dropped the call, and requests are never sent twice");

    private async Task<(HttpOutcome, byte[]?)> CallAsync(
        Stream connection, Method<byte[], byte[]> method, byte[] request, CancellationToken deadline)
    {
        var connect = Once(connection);
        using var handler = new MetadataHandler(metadata, new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseProxy = false,
            UseCookies = false,
            ConnectCallback = (_, _) => new(connect()),
        });
        using var channel = GrpcChannel.ForAddress(
            $"http://{authority}", new() { HttpHandler = handler, MaxReceiveMessageSize = MaxResponseBytes });
        try
        {
            using var call = channel.CreateCallInvoker().AsyncUnaryCall(method, null, new(cancellationToken: deadline), request);
            var response = await call.ResponseAsync;
            return (new HttpOutcome.Answered(GrpcStatus.Ok, "", null, null) { Headers = handler.ReadMetadata() }, response);
        }
        catch (RpcException failed)
        {
            return (deadline.IsCancellationRequested ? new HttpOutcome.NoAnswer("no answer in time") : ToOutcome(failed, handler), null);
        }
    }

    /// <summary>
    /// Converts a failed call. The library invents a status for a lost connection too, and that must not reach the rules, because the
    /// server did not send it.
    /// </summary>
    private static HttpOutcome ToOutcome(RpcException failed, MetadataHandler handler)
    {
        var (headers, code) = (handler.ReadMetadata(), (int)failed.StatusCode);
        var isFromServer = headers?.TryGetValues("grpc-status", out var sent) == true && sent.Contains($"{code}");
        var cause = failed.Status.DebugException?.GetBaseException().Message ?? failed.Status.Detail;
        return isFromServer && code != GrpcStatus.Ok && GrpcStatus.IsDefined(code)
            ? new HttpOutcome.Answered(code, failed.Status.Detail, null, null) { Headers = headers }
            : new HttpOutcome.NoAnswer($"no gRPC response: {cause}");
    }

    /// <summary>Adds the request's metadata without validation, and captures the response's metadata.</summary>
    private sealed class MetadataHandler(IReadOnlyDictionary<string, string> metadata, HttpMessageHandler inner) : DelegatingHandler(inner)
    {
        private HttpResponseMessage? _response;

        /// <summary>The headers and the trailers of the response together; null if there was none.</summary>
        public HttpResponseHeaders? ReadMetadata()
        {
            if (_response is null)
                return null;
            using var merged = new HttpResponseMessage();
            foreach (var (name, values) in _response.Headers.Concat(_response.TrailingHeaders))
                merged.Headers.TryAddWithoutValidation(name, values);
            return merged.Headers;
        }

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            foreach (var (name, value) in metadata)
                request.Headers.TryAddWithoutValidation(name, value);
            return _response = await base.SendAsync(request, cancellationToken);
        }
    }
}
