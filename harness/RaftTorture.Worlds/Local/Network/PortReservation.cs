using System.Net.Sockets;

namespace RaftTorture.Worlds.Local.Network;

/// <summary>Reserves a free loopback port for a node, also while the node is down.</summary>
/// <remarks>
/// On Linux the reserving socket stays bound but never listens. Both sockets have SO_REUSEADDR, which .NET sets on every bound TCP socket, so the node can
/// listen on the port, while the kernel does not use it for outgoing connections. Other systems do not allow this. There the port is only chosen and then
/// released.
/// </remarks>
internal sealed class PortReservation : IDisposable
{
    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    public PortReservation()
    {
        try
        {
            _socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        }
        catch (SocketException)
        {
            _socket.Dispose();
            throw;
        }

        Address = (IPEndPoint)_socket.LocalEndPoint!;
    }

    public IPEndPoint Address { get; }

    /// <summary>Call this when all ports are chosen, before the first node starts.</summary>
    public void AllowListening()
    {
        if (!OperatingSystem.IsLinux())
            _socket.Dispose();
    }

    public void Dispose() => _socket.Dispose();
}
