using System.Net.Sockets;

namespace RaftTorture.Worlds.Local.Network;

internal static class Sockets
{
    /// <summary>The size of the kernel buffers. They are small, because shapes do not affect the data in them.</summary>
    private const int KernelBytes = 64 * 1024;

    /// <summary>
    /// Opens and closes a socket, so that .NET loads the necessary code now. Loading needs a file descriptor, and later there may be none left.
    /// </summary>
    static Sockets()
    {
        using var rehearsal = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        rehearsal.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        rehearsal.Listen();
    }

    public static Socket Create() => new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp)
    {
        NoDelay = true,
        ReceiveBufferSize = KernelBytes,
        SendBufferSize = KernelBytes,
    };

    /// <summary>Listens on a free loopback port.</summary>
    public static Socket Listen()
    {
        var listener = Create();
        try
        {
            listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
            listener.Listen();
            return listener;
        }
        catch (SocketException)
        {
            listener.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Opens the given number of listeners, or none if one fails. All are opened before any of them accepts, because canceling an accept
    /// needs a thread, and a new thread needs a file descriptor.
    /// </summary>
    /// <exception cref="SocketException">There are not enough ports or descriptors.</exception>
    public static IReadOnlyList<Socket> Listen(int count)
    {
        var listeners = new List<Socket>(count);
        try
        {
            while (listeners.Count < count)
                listeners.Add(Listen());
            return listeners;
        }
        catch (SocketException)
        {
            listeners.ForEach(static listener => listener.Dispose());
            throw;
        }
    }

    extension(Socket socket)
    {
        public IPEndPoint LocalAddress => (IPEndPoint)socket.LocalEndPoint!;

        /// <summary>Closes the socket with a TCP reset: the other end gets an error instead of an end of stream.</summary>
        public void Abort()
        {
            try
            {
                socket.LingerState = new LingerOption(true, 0);
            }
            catch (Exception gone) when (gone is SocketException or ObjectDisposedException)
            {
                // The socket is closed already.
            }

            socket.Dispose();
        }
    }
}
