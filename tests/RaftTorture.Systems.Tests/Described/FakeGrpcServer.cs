using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace RaftTorture.Systems.Tests.Described;

/// <summary>An HTTP/2 server on loopback that records each unary gRPC call, and lets the test answer it.</summary>
internal sealed class FakeGrpcServer : IAsyncDisposable
{
    private const int PrefixBytes = 5;

    private readonly WebApplication _server;

    public FakeGrpcServer()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore()
            .ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0, port => port.Protocols = HttpProtocols.Http2));
        _server = builder.Build();
        _server.Run(ServeAsync);
    }

    public int Port => new Uri(_server.Urls.Single()).Port;

    public ConcurrentQueue<(string Path, byte[] Message)> Calls { get; } = [];

    /// <summary>Is called when the whole request has been recorded.</summary>
    public Func<HttpContext, Task> Answer { get; set; } = call => ReplyAsync(call, []);

    public static async Task ReplyAsync(HttpContext call, byte[] message)
    {
        byte[] framed = [.. new byte[PrefixBytes], .. message];
        BinaryPrimitives.WriteInt32BigEndian(framed.AsSpan(1), message.Length);
        await call.Response.Body.WriteAsync(framed);
        call.Response.AppendTrailer("grpc-status", "0");
    }

    public static Task RefuseAsync(HttpContext call, int status, string message = "")
    {
        call.Response.AppendTrailer("grpc-status", $"{status}");
        call.Response.AppendTrailer("grpc-message", message);
        return Task.CompletedTask;
    }

    public Task StartAsync() => _server.StartAsync();

    public Task StopAsync() => _server.StopAsync();

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    private async Task ServeAsync(HttpContext call)
    {
        using var body = new MemoryStream();
        await call.Request.Body.CopyToAsync(body);
        Calls.Enqueue((call.Request.Path, body.ToArray()[PrefixBytes..]));
        call.Response.ContentType = "application/grpc";
        await Answer(call);
    }
}
