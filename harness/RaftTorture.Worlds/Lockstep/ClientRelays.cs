using System.Net.Sockets;
using RaftTorture.Running.Lockstep;
using RaftTorture.Scenarios.Nodes;

namespace RaftTorture.Worlds.Lockstep;

/// <summary>Relays the traffic between clients and nodes without delay, and infers from it whether a client or a node acts next.</summary>
/// <remarks>
/// A client can therefore be any code or program that connects to a node's address. It needs to know nothing about steps.
/// </remarks>
/// <param name="address">The source address that nodes see for clients.</param>
/// <param name="turns">Delays the traffic until it is its turn; null under the kernel's scheduler.</param>
internal sealed class ClientRelays(SocketLoop loop, IPAddress address, ClientTurns? turns = null)
{
    private readonly Dictionary<(SteppedNode Node, int Port), Socket> _listeners = [];
    private Relay? _slow;
    private int _busy;

    /// <summary>Whether a client has just started or received a response, and has neither sent a request since nor finished.</summary>
    public bool IsAnyBusy => Volatile.Read(ref _busy) > 0;

    /// <summary>Whether the next request is relayed without its last byte.</summary>
    public bool IsNextSlow { get; set; }

    /// <summary>Whether HTTP/2 connections carry unary calls. A client program may instead keep one stream open for all requests.</summary>
    public bool ExpectsGrpc { get; init; }

    public void ClientBegins() => Interlocked.Increment(ref _busy);

    /// <summary>Notes that a client has sent its request or has finished. It may be called from any thread.</summary>
    public void ClientWaitsOrEnds()
    {
        if (Interlocked.Decrement(ref _busy) < 0)
            ForgetBusy();
    }

    public void ForgetBusy() => Volatile.Write(ref _busy, 0);

    public bool IsOpen(SteppedNode node, int port) => _listeners.ContainsKey((node, port));

    /// <summary>
    /// Starts relaying a port on which the node listens. Until then clients are refused, as the node itself would refuse them.
    /// </summary>
    public void Open(SteppedNode node, int port)
    {
        if (IsOpen(node, port))
            return;
        var at = new IPEndPoint(node.Address, port);
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        _listeners[(node, port)] = loop.Listen(socket, at, client => Accept(node, at, client));
        MemoryConnection.Listeners[($"{node.Address}", port)] = () => AcceptInMemory(node, at);
    }

    public void Close(SteppedNode node)
    {
        foreach (var (key, listener) in _listeners.Where(each => each.Key.Node == node).ToList())
        {
            _listeners.Remove(key);
            MemoryConnection.Listeners.TryRemove(($"{node.Address}", key.Port), out _);
            loop.Close(listener);
        }
    }

    /// <returns>Whether a byte was held.</returns>
    public bool FinishSlowRequest()
    {
        var slow = _slow;
        _slow = null;
        if (slow is null)
            return false;
        slow.Node.Send(slow.LastByte);
        slow.LastByte = []; // The connection may carry another slow request.
        var wasWaiting = !slow.Node.IsClosed;
        if (slow.HasClientFinished)
            slow.Node.ShutDown();
        return wasWaiting;
    }

    private void Accept(SteppedNode node, IPEndPoint at, Socket client)
    {
        var relay = new Relay { Http2 = ExpectsGrpc ? new() : null };
        if (TryConnect(relay, node, at))
            relay.Client = new SocketEnd(loop, client, node: null, data => FromClient(relay, data));
        else
            client.Dispose();
        turns?.NoteConnection();
    }

    /// <summary>Is called from any thread, so it leaves the work to the loop. It connects with the first request.</summary>
    private MemoryConnection AcceptInMemory(SteppedNode node, IPEndPoint at)
    {
        var relay = new Relay();
        var client = new MemoryConnection(data => loop.Post(() =>
        {
            if (relay.Node is null && !relay.HasClientFinished)
                Connect();
            if (relay.Node is { IsClosed: false })
                FromClient(relay, data);
        }));
        relay.Client = new MemoryEnd(client);
        return client;

        void Connect()
        {
            relay.HasClientFinished = !IsOpen(node, at.Port) || !TryConnect(relay, node, at);
            if (relay.HasClientFinished)
                relay.Client.Close();
            turns?.NoteConnection();
        }
    }

    private bool TryConnect(Relay relay, SteppedNode node, IPEndPoint at)
    {
        if (loop.Connect(node.Outside.CreateSocket(SocketType.Stream), address, at) is not { } server)
            return false;
        relay.Node = new SocketEnd(loop, server, node.Name, data =>
        {
            if (turns?.TryHoldForClient(relay, relay.IsAsking, () => FromNode(relay, data)) is not true)
                FromNode(relay, data);
        });
        return true;
    }

    private void FromClient(Relay relay, byte[] data)
    {
        if (data.Length == 0)
        {
            ToNode(() => EndOfClient(relay));
            return;
        }

        var (isRequest, lastByte) = relay.Http2?.Read(data, isFromClient: true) is { } chunk
            ? (chunk.EndsStream, chunk.LastDataByte)
            : (true, data.Length - 1);
        if (isRequest && !relay.IsAsking)
            ClientWaitsOrEnds();
        relay.IsAsking |= isRequest;
        if (IsNextSlow && lastByte is not null)
            (_slow, IsNextSlow) = (relay, false);
        if (relay == _slow)
            data = relay.HoldFrom(lastByte, data);
        ToNode(() => relay.Node.Send(data));
    }

    private void ToNode(Action deliver)
    {
        if (turns is null)
            deliver();
        else
            turns.HoldForNode(deliver);
    }

    /// <summary>
    /// Handles end of stream from a client. It may shut down its sending side after a request, and still wait for the response.
    /// </summary>
    private void EndOfClient(Relay relay)
    {
        relay.HasClientFinished = true;
        if (relay.Client.IsBroken)
            relay.Close();
        else if (relay != _slow)
            relay.Node.ShutDown();
    }

    /// <remarks>
    /// A client that has stopped sending may also have disconnected. No step must wait for it then, and only a write to it reveals that.
    /// </remarks>
    private void FromNode(Relay relay, byte[] data)
    {
        var isResponse = data.Length == 0 || relay.Http2?.Read(data, isFromClient: false) is not { EndsStream: false };
        var isClientsTurn = isResponse && relay.IsAsking && (data.Length > 0 || !relay.HasClientFinished);
        relay.IsAsking &= !isResponse;
        if (isClientsTurn)
            ClientBegins();
        if (data.Length == 0)
        {
            relay.Close();
            return;
        }

        relay.Client.Send(data);
        if (!relay.HasClientFinished || !relay.Client.HasLeft)
            return;
        relay.Close();
        if (isClientsTurn)
            ClientWaitsOrEnds();
    }

    private sealed class MemoryEnd(MemoryConnection client) : IClientEnd
    {
        public bool IsBroken => false;

        /// <remarks>It cannot shut down only its sending side.</remarks>
        public bool HasLeft => true;

        public void Send(ReadOnlyMemory<byte> data) => client.Deliver(data);

        public void Close() => client.Deliver(default);
    }

    private sealed class Relay
    {
        public SocketEnd Node { get; set; } = null!;

        public IClientEnd Client { get; set; } = null!;

        /// <summary>Null unless the connection may carry gRPC calls.</summary>
        public Http2Connection? Http2 { get; init; }

        /// <summary>Whether the client waits for a response.</summary>
        public bool IsAsking { get; set; }

        /// <summary>Whether the client has shut down its sending side.</summary>
        public bool HasClientFinished { get; set; }

        /// <summary>The last byte of a slow request, and any HTTP/2 frames that have followed it.</summary>
        public byte[] LastByte { get; set; } = [];

        /// <param name="lastByte">The index from which the data is held; null if none of it belongs to the request's body.</param>
        /// <returns>The bytes that can be relayed now.</returns>
        public byte[] HoldFrom(int? lastByte, byte[] data)
        {
            byte[] all = [.. LastByte, .. data];
            var passed = lastByte is { } index ? LastByte.Length + index : 0;
            LastByte = all[passed..];
            return all[..passed];
        }

        public void Close()
        {
            Node.Close();
            Client.Close();
        }
    }
}

/// <summary>The harness's end of a connection to a client.</summary>
internal interface IClientEnd
{
    bool IsBroken { get; }

    /// <summary>After the client's end of stream and a <see cref="Send"/>: whether it has stopped reading too.</summary>
    bool HasLeft { get; }

    void Send(ReadOnlyMemory<byte> data);

    void Close();
}
