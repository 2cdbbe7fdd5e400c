using System.Net.Sockets;
using RaftTorture.Lockstep;
using RaftTorture.Scenarios.Nodes;

namespace RaftTorture.Worlds.Lockstep;

/// <summary>A proxy on every link between nodes, which holds what they send until it is released.</summary>
/// <remarks>It terminates TCP on both sides, because a packet queue would have to cope with the kernel's retransmissions.</remarks>
internal sealed class HeldLinks(SocketLoop loop, IReadOnlyList<SteppedNode> nodes)
{
    /// <summary>
    /// Limits held bytes like a TCP window. A leader that resends all missing entries with each new one would otherwise exhaust memory.
    /// </summary>
    private const int MaxHeldBytes = 8 << 20;

    /// <summary>How long a new connection waits for its port to open, summed over the clocks of its two nodes.</summary>
    private const long MaxListenerWaitNs = 2_000_000_000;

    private readonly List<HeldBurst> _held = [];
    private readonly Dictionary<int, Connection> _connections = [];
    private readonly HashSet<int> _tcpPorts = [];

    /// <summary>The sockets that represent a peer's address in a node's network.</summary>
    private readonly Dictionary<(SteppedNode Node, IPEndPoint Peer), Socket> _udp = [];

    private readonly List<Socket> _listeners = [];
    private int _step, _lastId;
    private int? _bufferBytes;

    public IReadOnlyList<Burst> Held => _held;

    /// <summary>Records everything that nodes send; null if nothing is captured.</summary>
    public TrafficCapture? Capture { get; set; }

    /// <summary>Starts a new step, so that further writes by the nodes form new bursts.</summary>
    public void BeginStep() => _step++;

    /// <summary>Lets every node reach this TCP port on all other nodes.</summary>
    public void OpenTcp(int port)
    {
        if (!_tcpPorts.Add(port))
            return;
        foreach (var node in nodes)
            _listeners.Add(loop.Listen(CreateSocket(node), new IPEndPoint(IPAddress.Any, port), socket => Accept(node, socket)));
    }

    /// <inheritdoc cref="ISteppedNodes.LimitBuffers"/>
    /// <remarks>TCP cannot shrink a window that it has advertised, so a connection that is already open accepts that much more.</remarks>
    public void LimitBuffers(int? bytes)
    {
        _bufferBytes = bytes;
        foreach (var listener in _listeners)
            listener.ReceiveBufferSize = bytes ?? MaxHeldBytes;
        foreach (var node in nodes)
            node.LimitUnsentBytes(bytes);
        foreach (var end in _connections.Values.SelectMany(connection => connection.Ends.Values).OfType<SocketEnd>())
            end.LimitReads(bytes);
    }

    /// <summary>Lets all other nodes reach this UDP port of a node.</summary>
    public void OpenUdp(SteppedNode node, int port)
    {
        foreach (var peer in nodes.Where(peer => peer != node))
            UdpSocket(peer, node, port);
    }

    /// <returns>Whether the bytes arrived.</returns>
    public bool Release(Burst burst, int bytes)
    {
        if (AwaitsListener(burst))
            return false;
        var held = (HeldBurst)burst;
        var data = held.Take(burst.IsDatagram ? burst.Bytes : bytes);
        if (burst.Bytes == 0)
            _held.Remove(held);
        _connections.GetValueOrDefault(burst.Connection)?.Ends.GetValueOrDefault(burst.From)?.ResumeReading();
        return held.Deliver(data);
    }

    public void Cut(int connection, string node)
    {
        _held.RemoveAll(burst => burst.Connection == connection && burst.To == node);
        if (!_connections.TryGetValue(connection, out var open))
            return;
        open.Ends.GetValueOrDefault(node)?.Close();
        open.Ends.TryAdd(node, null);
        foreach (var end in open.Ends.Values)
            end?.ResumeReading();
        if (open.Ends.Count == 2 && open.Ends.Values.All(end => end is not { IsClosed: false }))
            _connections.Remove(connection);
    }

    /// <summary>Called before a node is killed. Its peers see their connections close when the links are next released.</summary>
    public void Detach(SteppedNode node)
    {
        foreach (var connection in _connections.Values)
            connection.Ends.GetValueOrDefault(node.Name)?.IsBroken = true;
    }

    /// <summary>Finds the open connections that use the given sockets of a node.</summary>
    public IEnumerable<(int Connection, string Peer)> EndsOf(SteppedNode node, HashSet<(IPEndPoint Local, IPEndPoint Remote)> sockets) =>
        from connection in _connections.Values
        let end = connection.Ends.GetValueOrDefault(node.Name)
        where end is { IsClosed: false } && sockets.Contains((end.Remote, end.Local))
        select (connection.Id, nodes.First(peer => peer.Address.Equals(end.Local.Address)).Name);

    /// <summary>Whether a burst stays held because its receiver runs, but does not listen on that port yet.</summary>
    /// <remarks>
    /// A real <c>connect</c> would be refused and retried. Here it has already succeeded, so the caller would mistake a reset for the end
    /// of a session. A ZooKeeper follower would then start another election, each time just before its leader listens.
    /// </remarks>
    private bool AwaitsListener(Burst burst) =>
        _connections.GetValueOrDefault(burst.Connection) is { } connection && !connection.Ends.ContainsKey(burst.To)
        && burst.WaitedNs < MaxListenerWaitNs
        && nodes.First(node => node.Name == burst.To).Ports.ReadTcp() is [_, ..] ports && !ports.Contains(connection.Address.Port);

    private Socket CreateSocket(SteppedNode node)
    {
        var socket = node.Outside.CreateSocket(SocketType.Stream);
        if (_bufferBytes is { } bytes)
            socket.ReceiveBufferSize = bytes;
        return socket;
    }

    private void Accept(SteppedNode caller, Socket socket)
    {
        var address = (IPEndPoint)socket.LocalEndPoint!;
        if (nodes.FirstOrDefault(node => node.Address.Equals(address.Address)) is not { } called)
        {
            socket.Dispose();
            return;
        }

        var connection = _connections[++_lastId] = new Connection(_lastId, address);
        Attach(connection, caller, called, socket);
        Hold(connection, caller, called, [], isEnd: false); // Some protocols begin with a greeting from the server.
        _held[^1].IsOpening = true;
    }

    private void Attach(Connection connection, SteppedNode node, SteppedNode peer, Socket socket)
    {
        var end = new SocketEnd(loop, socket, node.Name, data => Hold(connection, node, peer, data, data.Length == 0));
        connection.Ends[node.Name] = end;
        if (_bufferBytes is not null)
            end.LimitReads(_bufferBytes);
    }

    private void Hold(Connection connection, SteppedNode from, SteppedNode to, byte[] data, bool isEnd)
    {
        if (connection.Ends.TryGetValue(to.Name, out var end) && end is not { IsClosed: false })
            return;
        var last = _held.FindLast(burst => burst.Connection == connection.Id && burst.From == from.Name);
        var offset = connection.SentBytes.GetValueOrDefault(from.Name);
        if (isEnd || last?.Step != _step)
            _held.Add(last = new HeldBurst(connection.Id, from.Name, to.Name, _step, Deliver) { IsEnd = isEnd, Offset = offset });
        connection.SentBytes[from.Name] = offset + data.Length;
        var isFromCaller = to.Address.Equals(connection.Address.Address);
        var chunk = connection.Http2.Read(data, isFromCaller);
        Capture?.Add(new(connection.Id, from.Name, isFromCaller, offset, last.Bytes, data), chunk);
        last.Append(data);
        last.IsControl = chunk is { HasMessage: false } && (last.IsControl || last.Bytes == data.Length);
        last.ControlBytes += data.Length - (chunk?.MessageBytes ?? data.Length);
        var heldBytes = _held.Sum(burst => burst.Connection == connection.Id && burst.From == from.Name ? (long)burst.Bytes : 0);
        last.FillsBuffer = heldBytes >= _bufferBytes;
        if (last.FillsBuffer || heldBytes > MaxHeldBytes)
            connection.Ends[from.Name]?.PauseReading();

        bool Deliver(byte[] bytes) => Pass(connection, from, to, bytes, isEnd);
    }

    /// <summary>Delivers data on a connection. The accepting node sees the connection only when its first burst is delivered.</summary>
    private bool Pass(Connection connection, SteppedNode from, SteppedNode to, byte[] data, bool isEnd)
    {
        if (!connection.Ends.ContainsKey(to.Name))
        {
            if (!isEnd && loop.Connect(CreateSocket(to), from.Address, connection.Address) is { } socket)
            {
                Attach(connection, to, from, socket);
            }
            else
            {
                Cut(connection.Id, from.Name);
                Cut(connection.Id, to.Name);
                return false;
            }
        }

        var (sender, receiver) = (connection.Ends[from.Name], connection.Ends[to.Name]);
        if (!isEnd)
        {
            receiver?.Send(data);
            var hasArrived = receiver?.IsTaken() is true;
            if (receiver is { IsBroken: true } && !_held.Exists(burst => burst.Connection == connection.Id && burst.From == to.Name))
                Cut(connection.Id, from.Name);
            return hasArrived;
        }

        if (sender is { IsBroken: false, IsClosed: false })
        {
            receiver?.ShutDown();
        }
        else
        {
            Cut(connection.Id, to.Name);
            Cut(connection.Id, from.Name);
        }

        return true;
    }

    /// <summary>Returns the socket through which a node talks to one port of a peer.</summary>
    private Socket UdpSocket(SteppedNode node, SteppedNode peer, int port)
    {
        var address = new IPEndPoint(peer.Address, port);
        if (_udp.TryGetValue((node, address), out var known))
            return known;
        var socket = node.Outside.CreateSocket(SocketType.Dgram);
        loop.Watch(socket, () => HoldDatagram(socket, node, peer, port));
        socket.ReceiveBufferSize = 1 << 22;
        socket.Bind(address);
        return _udp[(node, address)] = socket;
    }

    private void HoldDatagram(Socket socket, SteppedNode from, SteppedNode to, int port)
    {
        EndPoint source = new IPEndPoint(IPAddress.Any, 0);
        var count = socket.ReceiveFrom(loop.Buffer, ref source);
        var burst = new HeldBurst(++_lastId, from.Name, to.Name, _step, Deliver) { IsDatagram = true };
        var datagram = loop.Buffer[..count];
        Capture?.Add(new(burst.Connection, from.Name, IsFromCaller: true, Offset: 0, OffsetInBurst: 0, datagram));
        burst.Append(datagram);
        _held.Add(burst);

        bool Deliver(byte[] data)
        {
            UdpSocket(to, from, ((IPEndPoint)source).Port).SendTo(data, new IPEndPoint(to.Address, port));
            loop.Woken.Add(to.Name);
            return true;
        }
    }

    /// <param name="Address">The address to which the calling node has connected.</param>
    private sealed record Connection(int Id, IPEndPoint Address)
    {
        public Http2Connection Http2 { get; } = new();

        /// <summary>
        /// The socket of each node. The accepting node has no entry until the first delivery, and null if the connection was cut before.
        /// </summary>
        public Dictionary<string, SocketEnd?> Ends { get; } = [];

        /// <summary>How many bytes each node has written.</summary>
        public Dictionary<string, long> SentBytes { get; } = [];
    }

    private sealed class HeldBurst(int connection, string from, string to, int step, Func<byte[], bool> deliver)
        : Burst(connection, from, to)
    {
        private readonly List<byte> _data = [];

        public int Step => step;

        public Func<byte[], bool> Deliver => deliver;

        public override int Bytes => _data.Count;

        public void Append(byte[] data) => _data.AddRange(data);

        public byte[] Take(int bytes)
        {
            byte[] taken = [.. _data[..Math.Min(bytes, Bytes)]];
            _data.RemoveRange(0, taken.Length);
            Offset += taken.Length;
            return taken;
        }
    }
}
