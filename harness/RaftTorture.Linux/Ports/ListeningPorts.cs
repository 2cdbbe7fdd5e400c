using System.Buffers.Binary;
using RaftTorture.Linux.Namespaces;

namespace RaftTorture.Linux.Ports;

/// <summary>Lists the ports that are open in a network namespace, by sock_diag(7).</summary>
/// <remarks>Reading <c>/proc/net/tcp</c> would be slow, because it walks through all connections of the machine.</remarks>
internal sealed class ListeningPorts(TemporaryNetNamespace space) : IDisposable
{
    private const int Netlink = 16, SocketDiagnosis = 4, HeaderBytes = 16, InodeOffset = 68;
    private const ushort ByFamily = 20, DumpRequest = 0x301, Error = 2, Done = 3;
    private const byte Ipv4 = 2, Ipv6 = 10, Tcp = 6, Udp = 17;
    private const int Listening = 1 << 10, Unconnected = 1 << 7;

    private readonly Socket _socket = space.CreateSocket(SocketType.Dgram, Netlink, SocketDiagnosis);
    private readonly byte[] _reply = new byte[1 << 15];

    /// <exception cref="KernelException">The kernel lacks the module <c>tcp_diag</c>.</exception>
    public IReadOnlyList<int> ReadTcp() => [.. ReadListeners().Select(listener => listener.Port)];

    public IReadOnlyList<int> ReadUdp() =>
        [.. (Read(Ipv4, Udp, Unconnected) ?? []).Concat(Read(Ipv6, Udp, Unconnected) ?? []).Select(socket => socket.Port)];

    /// <summary>The inode of the oldest socket that listens on a TCP port; 0 if none does. It changes when the process restarts.</summary>
    public long InodeOf(int port) => ReadListeners().Where(each => each.Port == port).Select(each => each.Inode).DefaultIfEmpty().Min();

    public void Dispose() => _socket.Dispose();

    private IEnumerable<(int Port, long Inode)> ReadListeners() =>
    [
        .. Read(Ipv4, Tcp, Listening) ?? throw new KernelException("the kernel does not list sockets: modprobe tcp_diag"),
        .. Read(Ipv6, Tcp, Listening) ?? [],
    ];

    /// <returns>Null if the kernel refuses.</returns>
    private List<(int Port, long Inode)>? Read(byte family, byte protocol, int states)
    {
        var request = new byte[HeaderBytes + 56];
        BitConverter.TryWriteBytes(request, request.Length);
        BitConverter.TryWriteBytes(request.AsSpan(4), ByFamily);
        BitConverter.TryWriteBytes(request.AsSpan(6), DumpRequest);
        (request[HeaderBytes], request[HeaderBytes + 1]) = (family, protocol);
        BitConverter.TryWriteBytes(request.AsSpan(HeaderBytes + 4), states);
        _socket.Send(request);
        for (var ports = new List<(int, long)>(); ;)
        {
            var rest = _reply.AsSpan(0, _socket.Receive(_reply));
            for (; !rest.IsEmpty; rest = rest[((BitConverter.ToInt32(rest) + 3) & ~3)..])
            {
                if (BitConverter.ToUInt16(rest[4..]) is Done or Error)
                    return BitConverter.ToInt32(rest[HeaderBytes..]) < 0 ? null : ports;
                var socket = rest[HeaderBytes..];
                ports.Add((BinaryPrimitives.ReadUInt16BigEndian(socket[4..]), BitConverter.ToUInt32(socket[InodeOffset..])));
            }
        }
    }
}
