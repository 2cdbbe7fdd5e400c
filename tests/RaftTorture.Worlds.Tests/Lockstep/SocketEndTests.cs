using System.Net;
using System.Net.Sockets;
using RaftTorture.Worlds.Lockstep;

namespace RaftTorture.Worlds.Tests.Lockstep;

[Platform("Linux", Reason = "epoll needs Linux")]
public sealed class SocketEndTests
{
    [Test]
    public void A_connection_to_a_node_that_exits_before_accepting_it_reads_as_broken()
    {
        using var loop = new SocketLoop();
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        loop.Connect(socket, IPAddress.Loopback, (IPEndPoint)listener.LocalEndpoint);
        listener.Stop();
        Assert.That(socket.Poll(TimeSpan.FromSeconds(10), SelectMode.SelectRead), Is.True);
        var readLengths = new List<int>();

        var end = new SocketEnd(loop, socket, "n1", data => readLengths.Add(data.Length));
        loop.Poll();

        Assert.That(readLengths, Is.EqualTo([0]));
        Assert.That(end.IsBroken, Is.True);
    }
}
