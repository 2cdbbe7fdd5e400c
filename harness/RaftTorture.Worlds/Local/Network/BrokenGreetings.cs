using System.Net.Sockets;

namespace RaftTorture.Worlds.Local.Network;

/// <summary>Opens connections to reference nodes and breaks them during the handshake (the greeting), as a failing link would.</summary>
/// <remarks>A partition alone hardly ever interrupts a real handshake, which takes microseconds.</remarks>
/// <param name="peerPorts">The address on which each node listens for its peers.</param>
internal sealed class BrokenGreetings(IReadOnlyDictionary<string, IPEndPoint> peerPorts) : IDisposable
{
    /// <summary>
    /// How many connections are reset. It exceeds a node's limit of 64 pending handshakes, so a node that leaks their slots runs out.
    /// </summary>
    private const int Resets = 70;

    /// <summary>
    /// How many connections stay silent. It is far below the limit of 64, so that a correct node still has room for its peers.
    /// </summary>
    private const int Silent = 8;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    /// <summary>The start of a greeting: the length of its frame, and the name of the protocol.</summary>
    private static readonly byte[] Start = [32, 0, 0, 0, .. "RTP"u8];

    private readonly List<Socket> _silent = [];

    /// <summary>Connects to each running node. The silent connections stay open until this is called again.</summary>
    /// <returns>A description of what was done, as evidence.</returns>
    public async Task<string> SendAsync(IEnumerable<string> nodes, CancellationToken cancellation)
    {
        Dispose();
        using var timeout = cancellation.WithTimeout(Timeout);
        var calls = await Task.WhenAll(nodes.Select(node => CallAsync(peerPorts[node], timeout.Token)));
        _silent.AddRange(calls.SelectMany(call => call.Silent));
        return $"during the greeting {calls.Sum(call => call.Resets)} connections were reset and {_silent.Count} went silent";
    }

    public void Dispose()
    {
        _silent.ForEach(socket => socket.Abort());
        _silent.Clear();
    }

    private static async Task<(int Resets, List<Socket> Silent)> CallAsync(IPEndPoint node, CancellationToken cancellation)
    {
        var (resets, silent) = (0, new List<Socket>());
        while (resets < Resets && await TryGreetAsync(node, (resets + silent.Count) % (Start.Length + 1), cancellation) is { } socket)
        {
            if (silent.Count < Silent)
            {
                silent.Add(socket);
                continue;
            }

            socket.Abort();
            resets++;
        }

        return (resets, silent);
    }

    /// <returns>Null if the node is down or does not accept in time.</returns>
    private static async Task<Socket?> TryGreetAsync(IPEndPoint node, int bytes, CancellationToken cancellation)
    {
        Socket? socket = null;
        try
        {
            socket = Sockets.Create();
            await socket.ConnectAsync(node, cancellation);
            await socket.SendAsync(Start.AsMemory(0, bytes), cancellation);
            return socket;
        }
        catch (Exception gone) when (gone is SocketException or OperationCanceledException)
        {
            socket?.Dispose();
            return null;
        }
    }
}
