using System.Net;
using RaftTorture.Linux.Points;
using RaftTorture.Linux.Processes;

namespace RaftTorture.Linux.Ports;

/// <summary>Finds the connections for which a program has asked the kernel to detect a dead peer.</summary>
internal static class TcpTimeouts
{
    private const int Tcp = 6, UserTimeout = 18;

    /// <summary>The connected sockets of a process and its descendants that have <c>SO_KEEPALIVE</c> or <c>TCP_USER_TIMEOUT</c>.</summary>
    public static IEnumerable<(IPEndPoint Local, IPEndPoint Remote)> Find(int pid) =>
        from process in ProcessTree.Descendants(pid).Prepend(pid)
        from open in KernelFiles.ListDescriptors(process)
        where open.Target.StartsWith("socket:", StringComparison.Ordinal)
        let ends = Read(process, open.Number)
        where ends is not null
        select ends.Value;

    /// <summary>Reads the options from a copy of the descriptor. It only reads, so the program notices nothing.</summary>
    private static (IPEndPoint Local, IPEndPoint Remote)? Read(int pid, int descriptor)
    {
        try
        {
            using var copy = OtherProcess.TakeDescriptor(pid, descriptor);

            // The socket must not own the handle, because it would then shut the connection down when it is disposed.
            using var socket = new Socket(new SafeSocketHandle(copy.DangerousGetHandle(), ownsHandle: false));
            if (socket is not { SocketType: SocketType.Stream, LocalEndPoint: IPEndPoint local, RemoteEndPoint: IPEndPoint remote })
                return null;
            Span<byte> timeoutMs = stackalloc byte[sizeof(int)];
            socket.GetRawSocketOption(Tcp, UserTimeout, timeoutMs);
            var hasKeepalive = socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive) is not 0;
            return hasKeepalive || BitConverter.ToInt32(timeoutMs) > 0 ? (ToIpv4(local), ToIpv4(remote)) : null;
        }
        catch (Exception gone) when (gone is KernelException or SocketException)
        {
            return null;
        }
    }

    private static IPEndPoint ToIpv4(IPEndPoint end) => end.Address.IsIPv4MappedToIPv6 ? new(end.Address.MapToIPv4(), end.Port) : end;
}
