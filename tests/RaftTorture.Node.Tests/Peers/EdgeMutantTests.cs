using System.Net;
using System.Net.Sockets;
using RaftTorture.MutantNode;
using RaftTorture.Mutants;
using RaftTorture.Node.Peers;
using RaftTorture.Node.Security;
using RaftTorture.Raft;
using RaftTorture.Replica.Storage;
using RaftTorture.TestKit;

namespace RaftTorture.Node.Tests.Peers;

/// <summary>Each of the <see cref="EdgeMutants"/> has a scenario that a correct node completes, and in which the mutant hangs.</summary>
public sealed class EdgeMutantTests
{
    /// <summary>How long to wait for a mutant. It hangs for much longer, so a slow machine cannot fail the test.</summary>
    private static readonly TimeSpan MutantTimeout = TimeSpan.FromMilliseconds(300);

    [Test]
    public async Task A_peer_that_is_down_does_not_block_the_sender([Values] bool isMutant)
    {
        using var peer = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        peer.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        using var log = new RateLimitedLog(_ => { }, TimeSpan.FromHours(1));
        var address = new DnsEndPoint("127.0.0.1", ((IPEndPoint)peer.LocalEndPoint!).Port);
        using var link = new PeerLink(new NodeId(2), address, [], new PeerTransport(tls: null, log), queueMessages: 2)
        {
            Rules = isMutant ? EdgeRules.For(EdgeMutants.WaitsForFullQueue) : PeerRules.AsWritten,
        };
        var message = new Message.TimeoutNow { Term = new Term(1), From = new NodeId(1), To = new NodeId(2) };

        var posting = Task.Run(() => Enumerable.Repeat(message, 3).ToList().ForEach(link.Post));
        var isDone = await EndsAsync(posting, isMutant);

        peer.Listen();
        await posting.WaitAsync(Hang.Limit);
        link.Close();
        await link.Ended;
        Assert.That(isDone, Is.Not.EqualTo(isMutant));
    }

    [Test]
    public async Task A_peer_can_connect_after_many_connections_were_closed_during_the_handshake([Values] bool isMutant) =>
        Assert.That(
            await IsHeardAsync(isMutant ? EdgeMutants.LeaksGreetingPlaces : null, callers: 64, HangUpAsync), Is.Not.EqualTo(isMutant));

    [Test]
    public async Task A_peer_can_connect_while_other_connections_stay_silent([Values] bool isMutant) => Assert.That(
        await IsHeardAsync(isMutant ? EdgeMutants.GreetsOneAtATime : null, callers: 60, _ => Task.CompletedTask), Is.Not.EqualTo(isMutant));

    private static async Task HangUpAsync(TcpClient caller)
    {
        caller.Client.Shutdown(SocketShutdown.Send);
        await caller.Client.ReceiveAsync(new byte[1]).WaitAsync(Hang.Limit); // Waits until the node has closed its side too.
    }

    /// <summary>Opens connections that do not complete the handshake, and then returns whether a peer's handshake is accepted.</summary>
    private static async Task<bool> IsHeardAsync(Mutant? mutant, int callers, Func<TcpClient, Task> misbehave)
    {
        using var port = new TcpListener(IPAddress.Loopback, 0);
        port.Start();
        using var log = new RateLimitedLog(_ => { }, TimeSpan.FromHours(1));
        var (own, heard) = (new Greeting(new NodeId(1), new Incarnation(1), Address: null, "test"), new TaskCompletionSource());
        var receiver = new PeerReceiver(own, new PeerTransport(tls: null, log), new Inbox(10, 10), _ => heard.TrySetResult(), log);
        await using var listener = new PeerListener(port, receiver, log, mutant is null ? PeerRules.AsWritten : EdgeRules.For(mutant));
        listener.Start();
        var connections = Enumerable.Range(0, callers + 1).Select(_ => new TcpClient(AddressFamily.InterNetwork)).ToList();
        try
        {
            foreach (var connection in connections)
            {
                await connection.ConnectAsync((IPEndPoint)port.LocalEndpoint);
                await (connection == connections[^1]
                    ? connection.Client.SendAsync(GreetingCodec.Write(own with { From = new NodeId(2) }))
                    : misbehave(connection));
            }

            return await EndsAsync(heard.Task, mutant is not null);
        }
        finally
        {
            connections.ForEach(connection => connection.Dispose());
        }
    }

    private static async Task<bool> EndsAsync(Task task, bool isMutant)
    {
        await task.WaitAsync(isMutant ? MutantTimeout : Hang.Limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return task.IsCompleted;
    }
}
