using System.Net.Sockets;

namespace RaftTorture.Worlds.Lockstep;

/// <summary>The harness's end of a TCP connection to a node or a client. It never blocks.</summary>
internal sealed class SocketEnd : IClientEnd
{
    private const int Tcp = 6, WindowClamp = 10, QuickAck = 12;

    /// <summary>The smallest send buffer on Linux. A smaller read cannot have woken a node that was waiting for buffer space.</summary>
    private const int MinBufferBytes = 2048;

    private readonly SocketLoop _loop;
    private readonly Socket _socket;
    private readonly string? _node;
    private readonly Queue<ReadOnlyMemory<byte>> _unsent = new();
    private readonly Action _read;
    private int _sentOfFirst;
    private int? _maxReadBytes;
    private bool _mustShutDown, _mustClose, _hasReadEnd;

    /// <param name="node">Null for a client.</param>
    /// <param name="received">Receives what the other side has written, or an empty array at the end of the stream.</param>
    public SocketEnd(SocketLoop loop, Socket socket, string? node, Action<byte[]> received)
    {
        (_loop, _socket, _node) = (loop, socket, node);
        (Local, Remote) = ((IPEndPoint)socket.LocalEndPoint!, PeerOf(socket) ?? new(IPAddress.None, 0));
        socket.Blocking = false;
        socket.NoDelay = true;
        loop.Watch(socket, _read = () => Read(received));
        WakeNode();
    }

    public IPEndPoint Local { get; }

    public IPEndPoint Remote { get; }

    public bool IsClosed { get; private set; }

    /// <summary>
    /// Whether the other side is known to have stopped reading. After a mere end of stream it may still wait for a response.
    /// </summary>
    public bool IsBroken { get; set; }

    /// <remarks>A write to a closed socket is answered by a TCP reset, which arrives at once on loopback.</remarks>
    public bool HasLeft => IsBroken || _socket.Poll(0, SelectMode.SelectError);

    public void Send(ReadOnlyMemory<byte> data)
    {
        _unsent.Enqueue(data);
        Flush();
    }

    /// <summary>Whether the other side has accepted what was sent. If it has closed its socket, it sends a reset at once.</summary>
    public bool IsTaken()
    {
        IsBroken |= !IsClosed && _socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.Error) is not 0;
        return !IsClosed && !IsBroken;
    }

    /// <summary>Stops reading, so that the other side's send buffer fills up.</summary>
    public void PauseReading() => _loop.StopReading(_socket);

    public void ResumeReading()
    {
        if (!IsClosed && !_hasReadEnd)
            _loop.Watch(_socket, _read);
    }

    /// <summary>Limits the bytes of each read. Null removes the limit, and enlarges a small receive buffer.</summary>
    public void LimitReads(int? bytes)
    {
        _maxReadBytes = bytes;
        if (bytes is null && !IsClosed && _socket.ReceiveBufferSize < ushort.MaxValue)
        {
            _socket.ReceiveBufferSize = _loop.Buffer.Length;
            _socket.SetRawSocketOption(Tcp, WindowClamp, BitConverter.GetBytes(_loop.Buffer.Length));
        }

        ResumeReading();
    }

    /// <summary>Shuts down the sending side once all queued data is sent.</summary>
    public void ShutDown()
    {
        _mustShutDown = true;
        Flush();
    }

    /// <summary>Closes the socket once all queued data is sent.</summary>
    public void Close()
    {
        _mustClose = true;
        Flush();
    }

    /// <returns>Null if the connection has been reset, for example because the node exited before it accepted it.</returns>
    private static IPEndPoint? PeerOf(Socket socket)
    {
        try
        {
            return socket.RemoteEndPoint as IPEndPoint;
        }
        catch (SocketException reset) when (reset.SocketErrorCode == SocketError.NotConnected)
        {
            return null;
        }
    }

    private void WakeNode()
    {
        if (_node is not null)
            _loop.Woken.Add(_node);
    }

    private void Read(Action<byte[]> received)
    {
        var count = _socket.Receive(_loop.Buffer.AsSpan(0, _maxReadBytes ?? _loop.Buffer.Length), SocketFlags.None, out var error);
        if (error == SocketError.WouldBlock)
            return;
        if (count is <= 0 or >= MinBufferBytes || _maxReadBytes is not null)
            WakeNode();
        IsBroken |= error != SocketError.Success;
        if (count > 0)
        {
            // Acknowledge at once. Otherwise Nagle's algorithm holds back the rest of a burst in a node that looks idle.
            _socket.SetRawSocketOption(Tcp, QuickAck, BitConverter.GetBytes(1));
        }
        else
        {
            _hasReadEnd = true;
            _loop.StopReading(_socket);
        }

        if (!_mustClose)
            received(_loop.Buffer[..Math.Max(count, 0)]);
        if (_hasReadEnd)
            Flush();
    }

    private void Flush()
    {
        if (IsClosed)
            return;
        WakeNode();
        while (!IsBroken && _unsent.TryPeek(out var first))
        {
            _sentOfFirst += Math.Max(0, _socket.Send(first.Span[_sentOfFirst..], SocketFlags.None, out var error));
            if (error == SocketError.WouldBlock)
            {
                _loop.AwaitSpace(_socket, Flush);
                return;
            }

            IsBroken = error != SocketError.Success;
            if (_sentOfFirst == first.Length)
                (_, _sentOfFirst) = (_unsent.Dequeue(), 0);
        }

        if (_mustClose || (_mustShutDown && _hasReadEnd))
        {
            IsClosed = true;
            _loop.Close(_socket);
        }
        else if (_mustShutDown && !IsBroken)
        {
            TryShutDown();
        }
    }

    private void TryShutDown()
    {
        try
        {
            _socket.Shutdown(SocketShutdown.Send);
        }
        catch (SocketException)
        {
            IsBroken = true;
        }
    }
}
