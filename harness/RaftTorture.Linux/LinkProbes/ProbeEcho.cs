using System.Net;

namespace RaftTorture.Linux.LinkProbes;

/// <summary>Starts the <see cref="ProbeEcho"/> of this machine.</summary>
/// <param name="Address">The address of its node.</param>
/// <param name="Peers">The addresses of the other nodes. Nobody else gets an answer.</param>
/// <returns>Its UDP port.</returns>
internal sealed record StartEcho(string Address, ImmutableArray<string> Peers) : KernelQuery<int>
{
    protected override int Answer(KernelServices services) =>
        services.Get<ProbeEcho>().Start(IPAddress.Parse(Address), [.. Peers.Select(peer => IPAddress.Parse(peer))]);
}

/// <summary>
/// Echoes the probes of other machines unchanged. The return path is exempt from faults, so the sender measures only the outbound path.
/// </summary>
/// <remarks>The receiver cannot measure a delay itself, because two machines have no common clock.</remarks>
internal sealed class ProbeEcho : IDisposable
{
    private const int BufferBytes = 4 * 1024 * 1024;

    private readonly Socket _socket =
        new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp) { ReceiveBufferSize = BufferBytes };

    /// <returns>Its UDP port.</returns>
    public int Start(IPAddress address, IReadOnlyList<IPAddress> peers)
    {
        _socket.Bind(new IPEndPoint(address, 0));
        new Thread(() => Serve(peers)) { IsBackground = true, Name = "probe echo" }.Start();
        return ((IPEndPoint)_socket.LocalEndPoint!).Port;
    }

    public void Dispose() => _socket.Dispose();

    private void Serve(IReadOnlyList<IPAddress> peers)
    {
        var datagram = new byte[64 * 1024];
        EndPoint sender = new IPEndPoint(IPAddress.Any, 0);
        while (true)
        {
            try
            {
                var length = _socket.ReceiveFrom(datagram, ref sender);
                if (peers.Contains(((IPEndPoint)sender).Address))
                    _socket.SendTo(datagram.AsSpan(0, length), sender);
            }
            catch (SocketException)
            {
                // The sender counts the datagram as lost.
            }
            catch (ObjectDisposedException)
            {
                return;
            }
        }
    }
}
