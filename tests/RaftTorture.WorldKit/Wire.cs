using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;
using RaftTorture.Scenarios;
using RaftTorture.Scenarios.Faults;
using RaftTorture.TestKit;
using RaftTorture.Worlds.Local.Network;

namespace RaftTorture.WorldKit;

/// <summary>Two plain sockets that are connected through a <see cref="LinkProxy"/>.</summary>
internal sealed class Wire : IAsyncDisposable
{
    private readonly Socket _server = Listen();

    public Wire() => Proxy = new LinkProxy(Sockets.Listen(), (IPEndPoint)_server.LocalEndPoint!, new SeededRandom(7));

    public LinkProxy Proxy { get; }

    /// <summary>The end that connected to the proxy.</summary>
    public Socket Near { get; private set; } = null!;

    /// <summary>The end to which the proxy connected.</summary>
    public Socket Far { get; private set; } = null!;

    public static async Task<Wire> OpenAsync()
    {
        var wire = new Wire();
        wire.Near = await wire.DialAsync();
        wire.Far = await wire._server.AcceptAsync();
        return wire;
    }

    public async Task<Socket> DialAsync()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync(Proxy.Address);
        return socket;
    }

    public Task<Socket> AcceptAsync() => _server.AcceptAsync();

    public void StopListening() => _server.Dispose();

    public static async Task SayAsync(Socket from, string text) => await from.SendAsync(Encoding.ASCII.GetBytes(text));

    /// <summary>Reads the given number of characters, or fewer if the stream ends.</summary>
    public static async Task<string> HearAsync(Socket at, int length)
    {
        var buffer = new byte[length];
        var got = 0;
        using var limit = new CancellationTokenSource(Hang.Limit);
        while (got < length && await at.ReceiveAsync(buffer.AsMemory(got), limit.Token) is var read and > 0)
            got += read;
        return Encoding.ASCII.GetString(buffer, 0, got);
    }

    /// <summary>Sends a text and returns how long it took to arrive, milliseconds.</summary>
    public static async Task<double> TimeAsync(Socket from, Socket to, string text)
    {
        var start = Stopwatch.GetTimestamp();
        await SayAsync(from, text);
        Assert.That(await HearAsync(to, text.Length), Is.EqualTo(text));
        return Stopwatch.GetElapsedTime(start).TotalMilliseconds;
    }

    /// <summary>Whether nothing arrives for a short while. This needs a fixed wait, because an absence cannot be awaited.</summary>
    public static bool IsSilent(Socket at) => !at.Poll(TimeSpan.FromMilliseconds(60), SelectMode.SelectRead);

    public async ValueTask DisposeAsync()
    {
        Near?.Dispose();
        Far?.Dispose();
        await Proxy.DisposeAsync();
        _server.Dispose();
    }

    private static Socket Listen()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        socket.Listen();
        return socket;
    }
}
