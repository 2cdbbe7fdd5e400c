using System.Buffers.Binary;
using System.Net;
using RaftTorture.Linux.Firewall;
using RaftTorture.Scenarios;

namespace RaftTorture.Linux.Packets;

/// <summary>Takes packets from a kernel queue and returns each when its delay is over. Replaces netem, which many kernels lack.</summary>
/// <remarks>
/// Runs on one thread. Packets stay in the kernel meanwhile, except duplicated and changed ones. They are released in the order of their due times. If the
/// thread dies, the firewall rule lets packets bypass the queue.
/// </remarks>
internal sealed class PacketDaemon : IDisposable
{
    private const double LongestWaitMs = 10;

    private readonly QueueSocket _queue = QueueSocket.Open();
    private readonly Socket? _copies;
    private readonly Dictionary<ulong, PacketShaper> _shapers;
    private readonly PriorityQueue<HeldPacket, (double DueMs, long Serial)> _held = new();
    private readonly long _start = Stopwatch.GetTimestamp();
    private readonly byte[] _message = new byte[70_000];
    private readonly Thread _thread;
    private volatile PacketCounts _counts = PacketCounts.None;
    private volatile bool _isOver;
    private volatile Exception? _failure;

    /// <summary>Starts the thread. Its queue is in the network namespace of the calling thread.</summary>
    /// <exception cref="KernelException">The kernel provides no queue.</exception>
    public PacketDaemon(ImmutableArray<ShapedPair> pairs, SeededRandom random)
    {
        _shapers = pairs.ToDictionary(
            each => Ipv4Packet.DirectionOf(each.Pair), each => new PacketShaper(each.Shape, random.Fork(each.Pair.ToString())));
        if (pairs.Any(each => each.Shape.DuplicatePercent > 0 || each.Shape.CorruptPercent > 0))
            _copies = new Socket(AddressFamily.InterNetwork, SocketType.Raw, ProtocolType.Raw);
        _thread = new Thread(Run) { IsBackground = true, Name = "packets", Priority = ThreadPriority.AboveNormal };
        _thread.Start();
    }

    public ushort Queue => _queue.Number;

    /// <exception cref="KernelException">The thread has died, and packets bypass the queue.</exception>
    public PacketCounts Counts => _failure is null ? _counts : throw new KernelException($"the packet queue has failed: {_failure.Message}", _failure);

    /// <summary>Releases all held packets at once, in order. The rules that fill the queue must be removed first.</summary>
    public void Dispose()
    {
        _isOver = true;
        _thread.Join();
        _copies?.Dispose();
        _queue.Dispose();
    }

    private double NowMs => Stopwatch.GetElapsedTime(_start).TotalMilliseconds;

    /// <summary>
    /// Runs the daemon's thread. A bug here ends the shaping but not the harness: without a reader the rules let all packets pass, and the
    /// probes detect that.
    /// </summary>
    private void Run()
    {
        try
        {
            Serve();
        }
        catch (Exception failure)
        {
            _failure = failure;
            _queue.Dispose();
        }
    }

    private void Serve()
    {
        while (!_isOver)
        {
            Release(NowMs);
            var waitMs = _held.TryPeek(out _, out var next) ? Math.Clamp(next.DueMs - NowMs, 0, LongestWaitMs) : LongestWaitMs;
            if (_queue.Wait(waitMs))
                TakeAll();
        }

        TakeAll();
        Release(double.PositiveInfinity);
    }

    private void TakeAll()
    {
        // Release due packets in between, so that a flood of new ones does not delay them.
        for (var length = _queue.Receive(_message); length > 0; length = _queue.Receive(_message))
        {
            Take(_message.AsSpan(0, length));
            Release(NowMs);
        }
    }

    private void Take(ReadOnlySpan<byte> message)
    {
        if (!QueueMessages.TryReadPacket(message, out var id, out var packet))
            return;
        if (packet.Length < Ipv4Packet.LeastBytes || !_shapers.TryGetValue(Ipv4Packet.DirectionOf(packet), out var shaper))
        {
            _queue.SetVerdict(id, accept: true);
            return;
        }

        var verdict = shaper.Next(packet.Length, NowMs);
        Count(verdict);
        if (verdict.IsLost)
            _queue.SetVerdict(id, accept: false);
        else
            _held.Enqueue(HeldPacket.Of(id, verdict, packet), (verdict.DueMs, _counts.Seen));
    }

    private void Release(double nowMs)
    {
        while (_held.TryPeek(out var packet, out var due) && due.DueMs <= nowMs)
        {
            _held.Dequeue();
            // A changed copy replaces the packet: in a user namespace, some kernels drop a packet that is changed in its queue.
            _queue.SetVerdict(packet.Id, accept: !packet.IsChanged);
            if (packet.IsChanged)
                SendCopy(packet.Bytes);
            if (packet.IsDuplicated)
                SendCopy(packet.Bytes);
        }
    }

    /// <summary>Sends a copy of a packet from the machine itself, with the original source address, bypassing the queue.</summary>
    private void SendCopy(byte[] packet)
    {
        try
        {
            _copies?.SendTo(packet, new IPEndPoint(Ipv4Packet.TargetOf(packet), 0));
        }
        catch (SocketException)
        {
            // A copy that cannot be sent is simply lost. The probes count what really arrives.
        }
    }

    private void Count(ShapingDecision verdict) => _counts = new PacketCounts(
        _counts.Seen + 1,
        _counts.Lost + (verdict.IsLost ? 1 : 0),
        _counts.Duplicated + (verdict.IsDuplicated ? 1 : 0),
        _counts.Corrupt + (verdict.FlipPosition is null ? 0 : 1));

    /// <param name="Bytes">Empty unless the packet is duplicated or changed.</param>
    private readonly record struct HeldPacket(uint Id, byte[] Bytes, bool IsChanged, bool IsDuplicated)
    {
        public static HeldPacket Of(uint id, ShapingDecision verdict, ReadOnlySpan<byte> packet)
        {
            var bytes = verdict.IsDuplicated || verdict.FlipPosition is not null ? packet.ToArray() : [];
            if (verdict.FlipPosition is { } position)
                Ipv4Packet.Flip(bytes, position);
            return new HeldPacket(id, bytes, verdict.FlipPosition is not null, verdict.IsDuplicated);
        }
    }
}

/// <summary>The parts of an IPv4 packet that the queue needs (RFC 791).</summary>
internal static class Ipv4Packet
{
    public const int LeastBytes = 20;

    private const int Tcp = 6;
    private const int UdpHeaderBytes = 8;

    /// <summary>Source and target address, combined into one number.</summary>
    public static ulong DirectionOf(ReadOnlySpan<byte> packet) => BinaryPrimitives.ReadUInt64BigEndian(packet[12..]);

    /// <inheritdoc cref="DirectionOf(ReadOnlySpan{byte})"/>
    public static ulong DirectionOf(AddressPair pair) => ((ulong)Number(pair.Source) << 32) | Number(pair.Target);

    public static IPAddress TargetOf(ReadOnlySpan<byte> packet) => new(packet[16..20]);

    /// <summary>Flips one bit of the payload, or of the TCP or UDP header if there is no payload. Checksums are not corrected.</summary>
    /// <param name="position">Selects the bit, as a fraction in [0, 1).</param>
    public static void Flip(Span<byte> packet, double position)
    {
        var transport = packet[Math.Min((packet[0] & 0xf) * 4, packet.Length)..];
        var headerBytes = packet[9] != Tcp ? UdpHeaderBytes : transport.Length > 12 ? (transport[12] >> 4) * 4 : 0;
        var target = transport.Length > headerBytes ? transport[headerBytes..] : transport;
        var bit = (int)(position * target.Length * 8);
        if (!target.IsEmpty)
            target[bit / 8] ^= (byte)(1 << (bit % 8));
    }

    private static uint Number(string address) => BinaryPrimitives.ReadUInt32BigEndian(IPAddress.Parse(address).GetAddressBytes());
}
