using System.ComponentModel;
using RaftTorture.Linux.Disks;

namespace RaftTorture.Linux.Packets;

/// <summary>A netlink socket that receives the packets of one queue, in the network namespace of the thread that creates it.</summary>
internal sealed class QueueSocket : IDisposable
{
    private const int Netlink = 16;
    private const int Netfilter = 12;
    private const int Raw = 3;
    private const int SocketLevel = 1;
    private const int ForcedReceiveBuffer = 33;
    private const int NetlinkLevel = 270;
    private const int NoOverrunErrors = 5;
    private const int BufferBytes = 16 * 1024 * 1024;
    private const uint QueueLength = 65536;
    private const int Busy = 16;

    private readonly Socket _socket;
    private readonly byte[] _verdict = new byte[QueueMessages.VerdictBytes];

    private QueueSocket(Socket socket, ushort number) => (_socket, Number) = (socket, number);

    public ushort Number { get; }

    /// <summary>Opens an unused queue.</summary>
    /// <exception cref="KernelException">The kernel has no queues, or refuses one.</exception>
    public static QueueSocket Open()
    {
        var queue = new QueueSocket(OpenNetlink(), (ushort)Random.Shared.Next(1024, ushort.MaxValue));
        try
        {
            queue.SendChecked(QueueMessages.Bind(queue.Number));
            queue.SendChecked(QueueMessages.Configure(queue.Number, QueueLength));
            return queue;
        }
        catch
        {
            queue.Dispose();
            throw;
        }
    }

    /// <summary>Waits for a message, at most this long.</summary>
    public bool Wait(double ms) => SystemCalls.WaitToRead(_socket.SafeHandle, ms) != 0;

    /// <summary>Receives a message if there is one.</summary>
    /// <returns>Its length; 0 if there is none.</returns>
    public int Receive(Span<byte> message)
    {
        var length = _socket.Receive(message, SocketFlags.None, out var problem);
        return problem == SocketError.Success ? length : 0;
    }

    public void SetVerdict(uint packet, bool accept)
    {
        QueueMessages.WriteVerdict(_verdict, Number, packet, accept);
        // The kernel refuses verdicts on packets that it no longer has. That is not an error.
        _socket.Send(_verdict.AsSpan(), SocketFlags.None, out _);
    }

    public void Dispose() => _socket.Dispose();

    private static Socket OpenNetlink()
    {
        var socket = SystemCalls.OpenSocket(Netlink, Raw, Netfilter);
        socket.Blocking = false;
        socket.SetRawSocketOption(NetlinkLevel, NoOverrunErrors, BitConverter.GetBytes(1));
        Enlarge(socket);
        return socket;
    }

    /// <summary>
    /// Enlarges the receive buffer. Without the right to exceed the system's limit, that limit applies. Packets that do not fit pass
    /// unchanged.
    /// </summary>
    private static void Enlarge(Socket socket)
    {
        try
        {
            socket.SetRawSocketOption(SocketLevel, ForcedReceiveBuffer, BitConverter.GetBytes(BufferBytes));
        }
        catch (SocketException)
        {
            socket.ReceiveBufferSize = BufferBytes;
        }
    }

    /// <summary>Sends a message and checks the kernel's acknowledgement.</summary>
    private void SendChecked(byte[] message)
    {
        var answer = new byte[4096];
        _socket.Send(message);
        if (!Wait(2000) || QueueMessages.ReadError(answer.AsSpan(0, Receive(answer))) is not { } error)
            throw new KernelException("the kernel does not answer about packet queues");
        if (error != 0)
            throw new KernelException(error == Busy
                ? $"queue {Number} is taken"
                : $"the kernel provides no packet queue: {new Win32Exception(error).Message}");
    }
}
