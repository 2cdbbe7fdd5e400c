using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using RaftTorture.Scenarios.Nodes;
using RaftTorture.TestKit;
using RaftTorture.WorldKit;
using RaftTorture.Worlds.Lockstep;

namespace RaftTorture.Worlds.Tests.Lockstep;

[Platform("Linux", Reason = "network namespaces need Linux"), FullTier]
public sealed class HeldLinksTests
{
    private const int MiB = 1 << 20, Port = 7000;

    [Test]
    public void A_node_that_never_stops_writing_is_blocked_when_the_held_link_is_full()
    {
        Require.Root();
        Require.Programs("nsenter", "ip");
        using var loop = new SocketLoop();
        using var sender = new SteppedNode("n1", IPAddress.Parse("127.60.0.11"), ownsClock: false);
        using var receiver = new SteppedNode("n2", IPAddress.Parse("127.60.0.12"), ownsClock: false);
        using var up = Process.Start("nsenter", [$"--net={sender.Outside.Path}", "ip", "link", "set", "lo", "up"]);
        up.WaitForExit();
        var links = new HeldLinks(loop, [sender, receiver]) { Capture = new() };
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
        Assert.That(links.Capture.Chunks.Sum(chunk => chunk.Data.Length), Is.EqualTo(TrafficCapture.MaxBurstBytes));
    }

    [Test]
    public void With_small_buffers_a_sender_waits_after_a_few_kilobytes_until_the_limit_is_lifted()
    {
        Require.Root();
        Require.Programs("nsenter", "ip");
        using var loop = new SocketLoop();
        using var sender = new SteppedNode("n1", IPAddress.Parse("198.19.0.11"), ownsClock: false);
        using var receiver = new SteppedNode("n2", IPAddress.Parse("198.19.0.12"), ownsClock: false);
        Ip(sender.Inside.Path, $"link add eth0 type veth peer name eth0 netns {sender.Outside.Path}");
        Ip(sender.Inside.Path, $"addr add {sender.Address}/24 dev eth0", "link set eth0 up");
        Ip(sender.Outside.Path, $"addr add {receiver.Address}/24 dev eth0", "link set eth0 up");
        var links = new HeldLinks(loop, [sender, receiver]);
        links.OpenTcp(Port);
        links.LimitBuffers(4096);
        using var socket = sender.Inside.CreateSocket(SocketType.Stream);
        socket.Blocking = true;
        socket.Connect(receiver.Address, Port);
        socket.Blocking = false;

        Assert.That(Send(), Is.InRange(4096, 32_000));
        Assert.That(links.Held[^1].FillsBuffer, Is.True);
        links.LimitBuffers(null);
        Assert.That(Send(), Is.EqualTo(MiB));

        int Send()
        {
            var (bytes, sent) = (new byte[MiB], 0);
            while (sent < MiB && (loop.Poll() || socket.Poll(0, SelectMode.SelectWrite) || loop.Poll(TimeSpan.FromSeconds(0.5))))
                sent += socket.Send(bytes.AsSpan(sent), SocketFlags.None, out _);
            return sent;
        }

        static void Ip(string space, params string[] commands)
        {
            foreach (var command in commands)
            {
                using var ip = Process.Start("nsenter", [$"--net={space}", "ip", .. command.Split(' ')]);
                ip.WaitForExit();
            }
        }
    }
}
