using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using RaftTorture.Docker.Networks;
using RaftTorture.Linux;
using RaftTorture.Linux.Cleanup;
using RaftTorture.Linux.Ports;
using RaftTorture.Systems;
using RaftTorture.Systems.Reference;
using RaftTorture.WorldKit;
using RaftTorture.Worlds;

namespace RaftTorture.Docker.Tests.Networks;

/// <summary>Tests at which addresses the harness reaches the nodes in containers.</summary>
public sealed class ReachTests
{
    private static readonly CancellationToken None = CancellationToken.None;
    private static readonly NodeReach Far = new NodeReach.Published("build");

    [TestCase("tcp://198.18.0.7:2375", "198.18.0.7")]
    [TestCase("tcp://[fd00::1]:2375", "fd00::1")]
    [TestCase("unix:///var/run/docker.sock", "127.0.0.1")]
    [TestCase("tcp://localhost:2375", "127.0.0.1")]
    public async Task An_engine_in_another_network_publishes_ports_only_on_the_address_by_which_it_is_reached(string engine, string address)
    {
        await using var kernel = new DistantKernel();
        Assert.That(await NodeReach.FindAsync(EngineEndpoint.Parse(engine), kernel, None), Is.EqualTo(new NodeReach.Published(address)));
    }

    [Test]
    public async Task An_engine_that_shares_the_network_of_this_process_is_reached_directly()
    {
        Require.That(OperatingSystem.IsLinux(), "Linux");
        await using var kernel = new OwnKernel();
        Assert.That(await NodeReach.FindAsync(EngineEndpoint.Parse("unix:///x"), kernel, None), Is.TypeOf<NodeReach.Direct>());
        Assert.That(NetworkIdentity.Own().Namespace, Does.StartWith("net:["));
    }

    [Test]
    public async Task Each_node_gets_its_own_free_published_ports()
    {
        await using var kernel = new OwnKernel();
        var published = await Far.ReserveAsync(kernel, 3, [7000, 7002], None);
        var ports = published.SelectMany(node => node!.Ports.Values).ToArray();
        Assert.That(ports, Has.Length.EqualTo(6).And.Unique.And.All.InRange(20_000, 32_767));
        Assert.That(published.Select(node => node!.Ports.Keys), Is.All.EquivalentTo(new[] { 7000, 7002 }));
        Assert.That(await new NodeReach.Direct().ReserveAsync(kernel, 3, [7000], None), Is.EqualTo(new PublishedPorts?[3]));
    }

    [Test]
    public async Task A_port_that_is_in_use_is_skipped()
    {
        await using var kernel = new OwnKernel();
        var first = (await kernel.AskAsync(new FindFreePorts(1, 77), None)).Single();
        using var taken = new TcpListener(IPAddress.Loopback, first);
        taken.Start();
        Assert.That((await kernel.AskAsync(new FindFreePorts(1, 77), None)).Single(), Is.Not.EqualTo(first));
        Assert.That(async () => await kernel.AskAsync(new FindFreePorts(20_000, 0), None), Throws.TypeOf<KernelException>());
    }

    [Test]
    public void A_node_gets_published_addresses_for_clients_and_internal_addresses_for_peers()
    {
        using var system = new ReferenceSystem(new ReferenceSystemOptions { ClusterId = "c" });
        var (one, two) = (SiteOf("n1", 11, 20_000), SiteOf("n2", 12, 20_001));
        var arguments = string.Join(' ', system.LaunchOf(one, [one, two]).Arguments);
        Assert.That(arguments, Does.Contain("--client n2=http://build:20001").And.Contain("--peer n2=198.18.7.12:7001").And.Contain("--bind 198.18.7.11"));
    }

    [Test]
    public void An_IPv6_host_is_written_in_brackets() =>
        Assert.That(new PublishedPorts("fd00::1", ImmutableSortedDictionary<int, int>.Empty.Add(7000, 5)).AuthorityOf(7000), Is.EqualTo("[fd00::1]:5"));

    private static NodeEndpoint SiteOf(string node, byte last, int port) => new(node, new IPAddress([198, 18, 7, last]), "/data")
    {
        Published = new PublishedPorts("build", ImmutableSortedDictionary<int, int>.Empty.Add(7000, port)),
    };
}
