using System.Net;
using System.Net.Sockets;
using System.Text;

namespace RaftTorture.WorldKit;

/// <summary>
/// An HTTP server that answers the first few requests and closes the connection on all later ones, like a node that crashes during a
/// request.
/// </summary>
internal sealed class SlammingServer : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly Task _serving;
    private readonly int _answers;
    private readonly string _contentType;
    private int _heard;

    public SlammingServer(int answers, string contentType = "text/plain")
    {
        (_answers, _contentType) = (answers, contentType);
        _listener.Start();
        _serving = ServeAsync();
    }

    /// <summary>The body of each answer.</summary>
    public byte[] Body { get; init; } = "ok"u8.ToArray();

    /// <summary>The content coding that each answer declares; null for none.</summary>
    public string? Coding { get; init; }

    /// <summary>How many requests have arrived.</summary>
    public int Heard => _heard;

    public Uri Address => new($"http://{_listener.LocalEndpoint}");

    public async ValueTask DisposeAsync()
    {
        _listener.Stop();
        await _serving;
    }

    private async Task ServeAsync()
    {
        try
        {
            while (true)
            {
                using var connection = await _listener.AcceptTcpClientAsync();
                await TalkAsync(connection.GetStream());
            }
        }
        catch (Exception stopped) when (stopped is SocketException or InvalidOperationException)
        {
            // The server was stopped.
        }
    }

    private async Task TalkAsync(NetworkStream stream)
    {
        var room = new byte[4096];
        while (await stream.ReadAsync(room) > 0)
        {
            if (++_heard > _answers)
                return;
            var coding = Coding is null ? "" : $"Content-Encoding: {Coding}\r\n";
            var head = $"HTTP/1.1 200 OK\r\nContent-Type: {_contentType}\r\n{coding}Content-Length: {Body.Length}\r\n\r\n";
            await stream.WriteAsync(Encoding.ASCII.GetBytes(head).Concat(Body).ToArray());
        }
    }
}
