using System.Net;
using System.Net.Sockets;
using RaftTorture.Linux.Ports;

namespace RaftTorture.Linux.Tests.Connections;

[Platform("Linux")]
public class TcpTimeoutsTests
{
    private const int Tcp = 6, UserTimeout = 18;

    [Test]
    public void Keepalive_and_a_user_timeout_are_found_and_the_connection_stays_usable([Values] bool keepalive, [Values] bool userTimeout)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var client = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        client.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, keepalive);
        client.SetRawSocketOption(Tcp, UserTimeout, BitConverter.GetBytes(userTimeout ? 5000 : 0));
        client.Connect(listener.LocalEndpoint);
        using var server = listener.AcceptSocket();

        var found = TcpTimeouts.Find(Environment.ProcessId).Select(ends => ends.Local).ToList();

        Assert.That(found.Contains((IPEndPoint)client.LocalEndPoint!), Is.EqualTo(keepalive || userTimeout));
        Assert.That((client.Send(new byte[1]), server.Receive(new byte[1])), Is.EqualTo((1, 1)));
    }
}
