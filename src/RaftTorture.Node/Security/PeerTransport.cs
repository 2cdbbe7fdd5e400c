using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;

namespace RaftTorture.Node.Security;

/// <summary>Opens and accepts connections between peers, with or without TLS.</summary>
internal sealed class PeerTransport(ClusterTls? tls, RateLimitedLog log)
{
    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(5);

    /// <summary>
    /// A connection attempt that gets no answer is retried after this time. The kernel's own retries back off, so a peer could be back for
    /// a minute before this node notices.
    /// </summary>
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(1);

    /// <summary>
    /// A connection is closed if TCP gets no acknowledgement for this long, because the kernel's retransmissions back off too.
    /// </summary>
    private static readonly TimeSpan AcknowledgeTimeout = TimeSpan.FromSeconds(3);

    /// <summary>Connects to a peer. With TLS, also verifies its identity.</summary>
    /// <exception cref="IOException">Another node answered, or the peer disconnected.</exception>
    /// <exception cref="OperationCanceledException">There was no answer in time.</exception>
    public async Task<Stream> DialAsync(NodeId peer, DnsEndPoint address, CancellationToken stop)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(stop);
        timeout.CancelAfter(ConnectTimeout);
        try
        {
            SetAcknowledgeTimeout(socket);
            await socket.ConnectAsync(address, timeout.Token);
        }
        catch
        {
            socket.Dispose();
            throw;
        }

        var plain = new NetworkStream(socket, ownsSocket: true);
        return tls is null ? plain : await SecureAsync(plain, peer, address, tls, stop);
    }

    /// <summary>Accepts a connection. With TLS, also returns the common name of the caller's certificate.</summary>
    /// <exception cref="AuthenticationException">The caller has no certificate of the cluster's CA.</exception>
    public async Task<(Stream Stream, string? Name)> AcceptAsync(Socket socket, CancellationToken stop)
    {
        var plain = new NetworkStream(socket, ownsSocket: true);
        if (tls is null)
            return (plain, null);
        var secure = new SslStream(plain);
        string? fault = null;
        try
        {
            await secure.AuthenticateAsServerAsync(tls.Server(why => fault = why), stop);
            return (secure, ClusterTls.NameOf(secure.RemoteCertificate));
        }
        catch (Exception e)
        {
            await secure.DisposeAsync();
            if (fault is null)
                throw;
            throw new AuthenticationException(fault, e);
        }
    }

    /// <summary>
    /// Sets TCP_USER_TIMEOUT (tcp(7)), which exists only on Linux. On other systems it takes longer to notice a broken connection.
    /// </summary>
    private static void SetAcknowledgeTimeout(Socket socket)
    {
        const int tcp = 6, userTimeout = 18;
        if (OperatingSystem.IsLinux())
            socket.SetRawSocketOption(tcp, userTimeout, BitConverter.GetBytes((int)AcknowledgeTimeout.TotalMilliseconds));
    }

    private async Task<Stream> SecureAsync(NetworkStream plain, NodeId peer, DnsEndPoint address, ClusterTls security, CancellationToken stop)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(stop);
        timeout.CancelAfter(HandshakeTimeout);
        var secure = new SslStream(plain);
        string? fault = null;
        try
        {
            await secure.AuthenticateAsClientAsync(security.Client(peer.ToString(), why => fault = why), timeout.Token);
            return secure;
        }
        catch (Exception e)
        {
            await secure.DisposeAsync();
            if (e is not AuthenticationException)
                throw;
            log.Write($"{peer} at {address.Host}:{address.Port} failed TLS authentication: {fault ?? e.Message}");
            throw new IOException(e.Message, e);
        }
    }
}
