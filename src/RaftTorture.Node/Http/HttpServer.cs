using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using RaftTorture.Node.Security;

namespace RaftTorture.Node.Http;

/// <summary>An HTTP/1.1 port with limits against slow clients, large requests and too many connections.</summary>
/// <remarks>
/// Uses Kestrel directly, without the ASP.NET host, dependency injection and middleware. They would cost start-up time and time per
/// request, and are not needed here.
/// </remarks>
internal sealed class HttpServer : IAsyncDisposable
{
    private static readonly TimeSpan SilenceTimeout = TimeSpan.FromSeconds(5);

    /// <summary>How much of a request is buffered before the node reads it.</summary>
    private const int MaxUnreadBytes = 128 * 1024;

    private readonly KestrelServer _kestrel;
    private readonly HttpApplication _paths;

    /// <param name="endpoint">Address and port.</param>
    /// <param name="maxConnections">Further connections are closed.</param>
    /// <param name="maxBodyBytes">Maximum size of a request body.</param>
    /// <param name="tls">If set, clients need a certificate of the cluster's CA.</param>
    /// <param name="unauthenticatedConnections">Limits connections without the admin token; null if the port needs no token.</param>
    public HttpServer(IPEndPoint endpoint, int maxConnections, long maxBodyBytes, ClusterTls? tls, RequestDelegate handle, UnauthenticatedConnections? unauthenticatedConnections = null)
    {
        var options = new KestrelServerOptions { AddServerHeader = false };
        if (tls is not null)
            options.ApplicationServices = KestrelServices.ForTls();
        Limit(options.Limits, maxConnections, maxBodyBytes);
        options.Listen(endpoint, listen => Configure(listen, tls, unauthenticatedConnections));
        var transport = new SocketTransportFactory(Microsoft.Extensions.Options.Options.Create(new SocketTransportOptions { MaxReadBufferSize = MaxUnreadBytes }), NullLoggerFactory.Instance);
        _kestrel = new KestrelServer(Microsoft.Extensions.Options.Options.Create(options), transport, NullLoggerFactory.Instance);
        _paths = new HttpApplication(handle, IPAddress.IsLoopback(endpoint.Address));
    }

    /// <summary>The port on which it listens, after the start.</summary>
    public int Port => new Uri(_kestrel.Features.GetRequiredFeature<IServerAddressesFeature>().Addresses.Single()).Port;

    /// <exception cref="IOException">The port is in use.</exception>
    public Task StartAsync() => _kestrel.StartAsync(_paths, CancellationToken.None);

    /// <summary>Waits up to two seconds for open requests.</summary>
    public async ValueTask DisposeAsync()
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(2));
        await _kestrel.StopAsync(timeout.Token);
        _kestrel.Dispose();
    }

    private static void Limit(KestrelServerLimits limits, int maxConnections, long maxBodyBytes)
    {
        limits.MaxConcurrentConnections = maxConnections;
        limits.MaxRequestBodySize = maxBodyBytes;
        limits.MaxRequestLineSize = 4 * 1024;
        limits.MaxRequestHeadersTotalSize = 16 * 1024;
        limits.MaxRequestHeaderCount = 64;
        limits.RequestHeadersTimeout = SilenceTimeout;
        limits.MinRequestBodyDataRate = new MinDataRate(bytesPerSecond: 1024, gracePeriod: TimeSpan.FromSeconds(5));
        limits.KeepAliveTimeout = TimeSpan.FromMinutes(2);
    }

    private static void Configure(ListenOptions listen, ClusterTls? tls, UnauthenticatedConnections? unauthenticatedConnections)
    {
        listen.Protocols = HttpProtocols.Http1; // The API needs only single requests and replies.
        if (unauthenticatedConnections is not null)
            listen.Use(next => connection => unauthenticatedConnections.ServeAsync(connection, next));
        if (tls is not null)
        {
            listen.UseHttps(new TlsHandshakeCallbackOptions
            {
                HandshakeTimeout = SilenceTimeout,
                OnConnection = _ => new(tls.Server()),
            });
        }

        listen.Use(next => connection => AfterFirstByteAsync(connection, next));
    }

    /// <summary>Closes a connection that sends nothing. Kestrel's own limit for headers starts with their first byte.</summary>
    private static async Task AfterFirstByteAsync(ConnectionContext connection, ConnectionDelegate serve)
    {
        using var timeout = new CancellationTokenSource(SilenceTimeout);
        try
        {
            var read = await connection.Transport.Input.ReadAsync(timeout.Token);
            connection.Transport.Input.AdvanceTo(read.Buffer.Start); // The byte is left for Kestrel.
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            connection.Abort(new ConnectionAbortedException("the client sent nothing"));
            return;
        }

        await serve(connection);
    }
}

/// <summary>Connects Kestrel to a request handler.</summary>
internal sealed class HttpApplication(RequestDelegate handle, bool isOnLoopback) : IHttpApplication<HttpContext>
{
    public HttpContext CreateContext(IFeatureCollection contextFeatures) => new DefaultHttpContext(contextFeatures);

    public async Task ProcessRequestAsync(HttpContext context)
    {
        try
        {
            await (CrossOriginCheck.WhyRefused(context.Request, isOnLoopback) is { } why
                ? PlainTextAnswer.AnswerAsync(context, StatusCodes.Status403Forbidden, why)
                : handle(context));
        }
        catch (OperationCanceledException) when (context.RequestAborted.IsCancellationRequested)
        {
            // The client has disconnected.
        }
    }

    public void DisposeContext(HttpContext context, Exception? exception)
    {
    }
}

/// <summary>
/// Kestrel's HTTPS needs services that only a dependency injection container can create. One is therefore built, only if TLS is used.
/// </summary>
internal static class KestrelServices
{
    public static IServiceProvider ForTls()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore();
        return builder.Build().Services;
    }
}

/// <summary>Replies with one line of plain text.</summary>
internal static class PlainTextAnswer
{
    public static async Task AnswerAsync(HttpContext context, int status, string line)
    {
        var bytes = Encoding.UTF8.GetBytes(line + "\n");
        context.Response.StatusCode = status;
        context.Response.ContentType = "text/plain; charset=utf-8";
        context.Response.ContentLength = bytes.Length;
        await context.Response.Body.WriteAsync(bytes, context.RequestAborted);
    }
}
