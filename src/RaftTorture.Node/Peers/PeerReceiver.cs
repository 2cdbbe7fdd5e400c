using System.Buffers;
using System.IO.Pipelines;
using System.Net.Sockets;
using System.Security.Authentication;
using RaftTorture.Node.Security;
using RaftTorture.Replica.Storage;
using RaftTorture.Replica.Wire;

namespace RaftTorture.Node.Peers;

/// <summary>
/// Receives the messages of one peer connection: first the greeting, then messages for the inbox. An invalid message only closes this
/// connection.
/// </summary>
/// <param name="own">This node's greeting. Callers from another cluster or with this node's id are refused.</param>
/// <param name="transport">Accepts plain or TLS connections.</param>
/// <param name="inbox">Receives messages, connects and disconnects.</param>
/// <param name="onHandshake">Called with the handshake of each accepted peer.</param>
/// <param name="log">Logs errors that callers cause, at a limited rate.</param>
internal sealed class PeerReceiver(Greeting own, PeerTransport transport, Inbox inbox, Action<Greeting> onHandshake, RateLimitedLog log)
{
    /// <summary>A caller that has not sent its greeting by then is disconnected.</summary>
    private static readonly TimeSpan GreetingTimeout = TimeSpan.FromSeconds(5);

    private readonly PeerConnections _peerConnections = new(inbox.Post);

    /// <param name="socket">The connection. It is closed on return.</param>
    /// <param name="greeted">Called with true when the handshake is complete, and with false when the connection is closed.</param>
    /// <param name="stop">Closes the connection.</param>
    public async Task ReceiveAsync(Socket socket, Action<bool> greeted, CancellationToken stop)
    {
        var from = socket.RemoteEndPoint;
        try
        {
            await ReceiveFromPeerAsync(socket, greeted, stop);
        }
        catch (Exception e) when (e is IOException or SocketException or OperationCanceledException)
        {
            // The peer disconnected or reconnected, or this node is stopping.
        }
        catch (Exception e) when (e is FormatException or AuthenticationException or TimeoutException)
        {
            log.Write($"peer connection from {from} refused: {e.Message}");
        }
        catch (Exception e) // A caller must never stop this node, even through a bug here. The bug is logged.
        {
            log.Write($"peer connection from {from} could not be read: {e}");
        }
    }

    private async Task ReceiveFromPeerAsync(Socket socket, Action<bool> greeted, CancellationToken stop)
    {
        using var hangUp = CancellationTokenSource.CreateLinkedTokenSource(stop);
        try
        {
            var (stream, reader, greeting) = await GreetAsync(socket, hangUp.Token);
            await using (stream)
            {
                greeted(true);
                await ReceiveMessagesAsync(reader, greeting, hangUp);
            }
        }
        finally
        {
            greeted(false);
            socket.Dispose();
        }
    }

    private async Task<(Stream Stream, PipeReader Reader, Greeting Greeting)> GreetAsync(Socket socket, CancellationToken stop)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(stop);
        timeout.CancelAfter(GreetingTimeout);
        try
        {
            var (stream, name) = await transport.AcceptAsync(socket, timeout.Token);
            var reader = PipeReader.Create(stream, new StreamPipeReaderOptions(bufferSize: 64 * 1024, leaveOpen: true));
            var greeting = await ReadGreetingAsync(reader, timeout.Token);
            Check(greeting, name);
            return (stream, reader, greeting);
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            throw new TimeoutException($"the caller did not identify itself within {GreetingTimeout.TotalSeconds:0} s");
        }
    }

    private static async Task<Greeting> ReadGreetingAsync(PipeReader reader, CancellationToken stop)
    {
        while (true)
        {
            var result = await reader.ReadAsync(stop);
            var buffer = result.Buffer;
            var greeting = GreetingCodec.TryRead(ref buffer);
            reader.AdvanceTo(buffer.Start, greeting is null ? buffer.End : buffer.Start); // Messages after the greeting may already be in the buffer.
            if (greeting is not null)
                return greeting;
            if (result.IsCompleted)
                throw new IOException("the caller disconnected before it identified itself");
        }
    }

    /// <summary>
    /// Validates a handshake. Any node id is accepted, not only those of members, because a joining node does not know the leader yet. The
    /// replica decides what to do with the messages.
    /// </summary>
    private void Check(Greeting greeting, string? certifiedName)
    {
        if (greeting.ClusterId != own.ClusterId)
            throw new FormatException($"the caller belongs to cluster '{Shortened(greeting.ClusterId)}', this one is '{own.ClusterId}'");
        if (greeting.From == own.From || greeting.From.Value < 1)
            throw new FormatException($"the caller claims to be {greeting.From}, but this node is {own.From}");
        if (certifiedName is not null && certifiedName != greeting.From.ToString())
            throw new FormatException($"the caller claims to be {greeting.From}, but its certificate is for '{certifiedName}'");
    }

    private async Task ReceiveMessagesAsync(PipeReader reader, Greeting peer, CancellationTokenSource hangUp)
    {
        _peerConnections.Enter(peer.From, peer.Incarnation, hangUp);
        try
        {
            onHandshake(peer);
            while (true)
            {
                var result = await reader.ReadAsync(hangUp.Token);
                var buffer = result.Buffer;
                while (FrameReader.TryReadFrame(ref buffer, out var frame))
                    PostMessage(frame, peer);
                reader.AdvanceTo(buffer.Start, buffer.End);
                if (result.IsCompleted)
                    break;
            }
        }
        finally
        {
            _peerConnections.Leave(peer.From, peer.Incarnation, hangUp);
            await reader.CompleteAsync();
        }
    }

    private void PostMessage(in ReadOnlySequence<byte> frame, Greeting peer)
    {
        var message = MessageCodec.Decode(frame);
        if (message.From != peer.From || message.To != own.From)
            throw new FormatException($"{peer.From} sent a message from {message.From} to {message.To}, but this is {own.From}");
        inbox.Post(new Received(message, peer.Incarnation));
    }

    private static string Shortened(string text) => text.Length <= 64 ? text : text[..64] + "...";
}

/// <summary>The open connections from peers. Their number is limited, in total and per peer.</summary>
/// <param name="publish">
/// Receives an event when a peer connects, and when the last connection with the same disk id closes. It is called under the lock, so that
/// the events are in order.
/// </param>
/// <remarks>
/// If a peer connects again, its old connection is dead even if this node has not noticed yet. The oldest connection is therefore closed.
/// </remarks>
internal sealed class PeerConnections(Action<Greeted> publish)
{
    public const int MaxPeers = 64;
    public const int MaxConnectionsEach = 2;

    private readonly object _gate = new();
    private readonly SortedDictionary<NodeId, List<Connection>> _connections = [];

    /// <exception cref="FormatException">Too many peers are connected.</exception>
    public void Enter(NodeId peer, Incarnation disk, CancellationTokenSource hangUp)
    {
        lock (_gate)
        {
            if (!_connections.TryGetValue(peer, out var open))
            {
                if (_connections.Count >= MaxPeers)
                    throw new FormatException($"{MaxPeers} peers are already connected, so {peer} is refused");
                _connections[peer] = open = [];
            }

            open.Add(new Connection(disk, hangUp));
            publish(new Greeted(peer, disk));
            if (open.Count > MaxConnectionsEach)
                HangUpOldest(open);
        }
    }

    public void Leave(NodeId peer, Incarnation disk, CancellationTokenSource hangUp)
    {
        lock (_gate)
        {
            if (!_connections.TryGetValue(peer, out var open) || !open.Remove(new Connection(disk, hangUp)))
                return; // It was closed because newer connections exist.
            if (!open.Exists(other => other.Disk == disk))
                publish(new Greeted(peer, disk) { IsGone = true });
            if (open.Count == 0)
                _connections.Remove(peer);
        }
    }

    private static void HangUpOldest(List<Connection> open)
    {
        var oldest = open[0];
        open.RemoveAt(0);
        oldest.HangUp.Cancel(); // Under the lock, so that the source is not disposed of meanwhile: its owner calls Leave first.
    }

    private readonly record struct Connection(Incarnation Disk, CancellationTokenSource HangUp);
}
