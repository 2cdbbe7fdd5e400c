using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using RaftTorture.WorldKit;
using RaftTorture.Worlds.Lockstep;

namespace RaftTorture.Worlds.Tests.Lockstep;

[Platform("Linux", Reason = "network namespaces need Linux")]
public sealed class HeldLinksTests
{
    private const int MiB = 1 << 20, Port = 7000;

    [Test]
    public void A_node_that_never_stops_writing_has_to_wait()
    {
        Require.Root();
        Require.Programs("nsenter", "ip");
        using var loop = new SocketLoop();
        using var sender = new SteppedNode("n1", IPAddress.Parse("127.60.0.11"), ownsClock: false);
        using var receiver = new SteppedNode("n2", IPAddress.Parse("127.60.0.12"), ownsClock: false);
        using var up = Process.Start("nsenter", [$"--net={sender.Outside.Path}", "ip", "link", "set", "lo", "up"]);
        up.WaitForExit();
        var links = new HeldLinks(loop, [sender, receiver]);
        links.OpenTcp(Port);
        using var socket = sender.Outside.CreateSocket(SocketType.Stream);
        socket.Blocking = true;
        socket.Connect(receiver.Address, Port);
        socket.Blocking = false;

        var (bytes, sent) = (new byte[MiB / 16], 0);
        while (sent < 64 * MiB && (loop.Poll() || socket.Poll(0, SelectMode.SelectWrite) || loop.Poll(TimeSpan.FromSeconds(0.5))))
            sent += socket.Send(bytes, SocketFlags.None, out _);

        Assert.That(sent, Is.LessThan(64 * MiB));
        Assert.That(links.Held.Sum(burst => burst.Bytes), Is.InRange(8 * MiB, 9 * MiB));
    }
}
