using System.Collections.Immutable;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using RaftTorture.Linux.Firewall;
using RaftTorture.Linux.LinkProbes;
using RaftTorture.Linux.Namespaces;
using RaftTorture.Linux.Programs;
using RaftTorture.Scenarios.Faults;
using RaftTorture.TestKit;
using RaftTorture.WorldKit;

namespace RaftTorture.Linux.Tests;

/// <summary>Tests the firewall on a real bridge, with probes that are independent of it.</summary>
[FullTier]
public sealed class FirewallTests
{
    private const int Port = 7000;

    private static readonly ProbeTrain Train = new(Count: 3, GapMs: 5, Bytes: 64, PatienceMs: 200, Enough: 3);

    [Test]
    public async Task An_open_network_delivers_every_probe()
    {
        await using var network = await BridgeNetwork.MakeAsync();
        var seen = await network.ProbeAsync(network.Links, Train);
        TestContext.Out.WriteLine(seen.Total);
        Assert.That(seen.Total, Has.Property("Sent").EqualTo(18).And.Property("Received").EqualTo(18));
    }

    [Test]
    public async Task A_cut_link_drops_everything_and_the_opposite_direction_stays_open()
    {
        await using var network = await BridgeNetwork.MakeAsync();
        var state = await CutAsync(network, Cuts.None with { Packets = [Pair(network, "n1", "n2")] });
        var seen = await network.ProbeAsync(network.Links, Train);
        TestContext.Out.WriteLine($"{state}: {string.Join("; ", seen.Links)}");
        Assert.That(seen.Links.Where(link => link.Arrivals.Received == 0).Select(link => link.Link), Is.EqualTo(new Link[] { new("n1", "n2") }));
        Assert.That((await network.Kernel.AskAsync(new ReadFirewall(), default)).DroppedPackets, Is.EqualTo(3));
    }

    [Test]
    public async Task A_new_cut_replaces_the_old_one_and_an_empty_cut_heals_it()
    {
        await using var network = await BridgeNetwork.MakeAsync();
        await CutAsync(network, Cuts.None with { Packets = [Pair(network, "n1", "n2")] });
        await CutAsync(network, Cuts.None with { Packets = [Pair(network, "n2", "n1")] });
        Assert.That(await SilentAsync(network), Is.EqualTo(new Link[] { new("n2", "n1") }));
        var healed = await CutAsync(network, Cuts.None);
        Assert.That(healed.Elements, Is.Zero);
        Assert.That(await SilentAsync(network), Is.Empty);
    }

    [Test]
    public async Task A_cut_of_requests_drops_connections_in_one_direction_and_nothing_else()
    {
        await using var network = await BridgeNetwork.MakeAsync(2);
        await CutAsync(network, Cuts.None with { Requests = [Pair(network, "n1", "n2")], PeerPort = Port });
        Assert.That(await ConnectAsync(network, "n1", "n2"), Is.EqualTo(ConnectionOutcome.Silent));
        Assert.That(await ConnectAsync(network, "n2", "n1"), Is.EqualTo(ConnectionOutcome.Refused));
        Assert.That(await SilentAsync(network), Is.Empty);
    }

    [Test]
    public async Task A_reset_cut_refuses_connections_at_once()
    {
        await using var network = await BridgeNetwork.MakeAsync(2);
        using var listener = await ListenAsync(network, "n2");
        Assert.That(await ConnectAsync(network, "n1", "n2"), Is.EqualTo(ConnectionOutcome.Connected));
        await CutAsync(network, Cuts.None with { Resets = [Pair(network, "n1", "n2")] });
        Assert.That(await ConnectAsync(network, "n1", "n2"), Is.EqualTo(ConnectionOutcome.Refused));
        Assert.That(await SilentAsync(network), Is.EqualTo(new Link[] { new("n1", "n2") }));
    }

    [Test]
    public async Task Only_the_packets_of_nodes_count_as_stopped([Values] bool resets)
    {
        await using var network = await BridgeNetwork.MakeAsync(2);
        var pair = Pair(network, "n1", "n2");
        await CutAsync(network, resets ? Cuts.None with { Resets = [pair] } : Cuts.None with { Packets = [pair] });
        await SilentAsync(network);
        await ConnectAsync(network, "n1", "n2");
        using var node = NamespaceThread.Do(network.Nodes[0].Namespace, () => new UdpClient());

        node.Send([1], new IPEndPoint(IPAddress.Parse(pair.Target), Port));

        Assert.That((await CutAsync(network, Cuts.None)).StoppedPackets, Is.EqualTo(1));
    }

    [Test]
    public async Task A_firewall_that_is_disposed_leaves_nothing()
    {
        await using var network = await BridgeNetwork.MakeAsync(2);
        var inside = network.Inside("n1");
        await inside.AskAsync(new ApplyCuts(Cuts.None with { Packets = [Pair(network, "n1", "n2")] }), default);
        Assert.That(await inside.DemandAsync("nft", ["list", "tables"], null, default), Does.Contain("rafttorture_"));
        await inside.AskAsync(new EndWorkshop(), default);
        Assert.That(await inside.DemandAsync("nft", ["list", "tables"], null, default), Is.Empty);
    }

    [Test]
    public async Task A_killed_nft_loses_its_cuts_and_is_restarted_for_the_next_one()
    {
        await using var network = await BridgeNetwork.MakeAsync(2);
        await CutAsync(network, Cuts.None with { Packets = [Pair(network, "n1", "n2")] });
        foreach (var nft in ChildrenIn(network))
        {
            nft.Kill();
            await nft.WaitForExitAsync();
            nft.Dispose();
        }

        Assert.That(await SilentAsync(network), Is.Empty);
        await CutAsync(network, Cuts.None with { Packets = [Pair(network, "n2", "n1")] });
        Assert.That(await SilentAsync(network), Is.EqualTo(new Link[] { new("n2", "n1") }));
    }

    [Test]
    public async Task The_probe_finds_that_the_firewall_works_and_leaves_no_table()
    {
        await using var network = await BridgeNetwork.MakeAsync(1);
        Assert.That(await network.Kernel.AskAsync(new TryFirewall(), default), Has.Property("Works").True);
        Assert.That(await network.Kernel.DemandAsync("nft", ["list", "tables"], null, default), Is.Empty);
    }

    /// <summary>The programs that run in the namespace of the bridge.</summary>
    private static IEnumerable<Process> ChildrenIn(BridgeNetwork network)
    {
        var here = new FileInfo(network.Kernel.Path).LinkTarget;
        return Process.GetProcessesByName("nft").Where(nft => new FileInfo($"/proc/{nft.Id}/ns/net").LinkTarget == here);
    }

    private static AddressPair Pair(BridgeNetwork network, string from, string to) => new(network.AddressOf(from), network.AddressOf(to));

    private static Task<FirewallState> CutAsync(BridgeNetwork network, Cuts cuts) => network.Kernel.AskAsync(new ApplyCuts(cuts), default);

    private static async Task<ImmutableArray<Link>> SilentAsync(BridgeNetwork network) =>
        [.. (await network.ProbeAsync(network.Links, Train)).Links.Where(link => link.Arrivals.Received == 0).Select(link => link.Link)];

    private static async Task<ConnectionOutcome> ConnectAsync(BridgeNetwork network, string from, string to)
    {
        var seen = await network.Kernel.AskAsync(new ProbeConnections(network.Nodes, [new Link(from, to)], Port, Tries: 1, PatienceMs: 300), default);
        return seen.Tries.Single().Outcome;
    }

    private static async Task<IDisposable> ListenAsync(BridgeNetwork network, string node) => (await network.Inside(node).AskAsync(new Listen(Port), default)).Listener;
}
