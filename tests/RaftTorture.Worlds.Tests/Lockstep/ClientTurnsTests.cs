using System.Net;
using RaftTorture.TestKit;
using RaftTorture.Worlds.Lockstep;

namespace RaftTorture.Worlds.Tests.Lockstep;

[Platform("Linux", Reason = "the loop needs epoll"), FullTier]
public sealed class ClientTurnsTests
{
    [Test]
    public void A_step_ends_although_an_idle_client_pings_its_node_every_second()
    {
        const int allPings = 30;
        using var loop = new SocketLoop();
        var turns = new ClientTurns(loop, () => { }, []);
        var clients = new ClientRelays(loop, IPAddress.Loopback, turns);
        var pings = 0;

        Pong();
        turns.TakeTurns(clients);

        Assert.That(pings, Is.InRange(1, allPings / 2));

        void Ping()
        {
            clients.ClientWaitsOrEnds();
            if (++pings < allPings)
                turns.HoldForNode(Pong);
        }

        void Pong() => turns.TryHoldForClient(clients, isResponse: true, () =>
        {
            clients.ClientBegins();
            _ = Task.Delay(TimeSpan.FromSeconds(1)).ContinueWith(_ => loop.Post(Ping), TaskScheduler.Default);
        });
    }
}
