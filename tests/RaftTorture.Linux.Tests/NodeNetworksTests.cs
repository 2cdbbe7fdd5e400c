using System.Net.Sockets;
using RaftTorture.Linux.LinkProbes;
using RaftTorture.Linux.Programs;
using RaftTorture.TestKit;
using RaftTorture.WorldKit;

namespace RaftTorture.Linux.Tests;

public sealed class NodeNetworksTests
{
    /// <summary>The kernel does not replace an ARP entry that is younger than this (<c>locktime</c> in arp(7)).</summary>
    private static readonly TimeSpan MinimumAge = TimeSpan.FromSeconds(1.1);

    [Test, FullTier]
    public async Task A_node_that_exits_while_it_is_probed_is_probed_again_through_a_substitute_network()
    {
        await using var network = await BridgeNetwork.MakeAsync(2);
        var looks = 0;
        var address = await network.Kernel.InsideAsync(() => NodeNetworks.UseAsync(network.Nodes, OpenAsync, default));

        Assert.That((address, looks), Is.EqualTo((network.AddressOf("n1"), 2)));

        async Task<string> OpenAsync(NodeNetworks networks)
        {
            if (++looks == 1)
                await network.EndAsync("n1");
            using var socket = networks.Open("n1", SocketType.Dgram);
            return $"{((System.Net.IPEndPoint)socket.LocalEndPoint!).Address}";
        }
    }

    [Test, FullTier]
    public async Task Announcing_a_restarted_node_replaces_the_MAC_address_of_its_substitute()
    {
        await using var network = await BridgeNetwork.MakeAsync(3);
        await network.EndAsync("n1");
        await network.Kernel.DemandAsync("ip", ["neigh", "flush", "dev", "br0"], null, default);
        await network.ProbeAsync(network.Links, new ProbeTrain(500, 10, 64, 5000, Enough: 1));
        var standIn = await HardwareOfAsync();
        await Task.Delay(MinimumAge);
        await network.ReturnAsync("n1");

        Assert.That(await HardwareOfAsync(), Is.EqualTo(standIn));
        await network.Kernel.AskAsync(new AnnounceAddress(network.Nodes[0].Namespace, network.AddressOf("n2")), default);
        await Eventually.IsTrueAsync(async () => await HardwareOfAsync() != standIn, "the machine knows the address");

        async Task<string> HardwareOfAsync() =>
            (await network.Kernel.DemandAsync("ip", ["neigh", "show", "to", network.AddressOf("n1")], null, default)).Split("lladdr ")[1].Split(' ')[0];
    }

    [Test]
    public void A_probe_that_fails_in_every_attempt_is_reported()
    {
        var looks = 0;
        Assert.That(
            () => NodeNetworks.UseAsync<int>([], _ => ++looks > 0 ? throw new SocketException((int)SocketError.AddressNotAvailable) : Task.FromResult(0), default),
            Throws.TypeOf<KernelException>().With.Message.Contains("disappeared while it was probed"));
        Assert.That(looks, Is.EqualTo(3));
    }
}
