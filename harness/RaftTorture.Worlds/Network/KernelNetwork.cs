using RaftTorture.Linux.Connections;
using RaftTorture.Linux.Firewall;
using RaftTorture.Linux.LinkProbes;
using RaftTorture.Linux.Packets;

namespace RaftTorture.Worlds.Network;

/// <summary>All directed links of a world, with the current partition and packet fault, which may overlap, and the probes that measure both.</summary>
/// <param name="peerPort">The port on which nodes accept requests of their peers.</param>
/// <param name="seed">Seed for packet faults.</param>
/// <param name="latency">The latency of every link. Faults add to it.</param>
internal sealed class KernelNetwork(
    IKernel kernel, IReadOnlyDictionary<string, INode> nodes, int peerPort, long seed, LinkLatency latency = default)
{
    public ImmutableArray<Link> Links { get; } = LinksBetween([.. nodes.Keys.Order(StringComparer.Ordinal)]);

    public Fault.Partition? Partition { get; private set; }

    /// <summary>The packet fault in force, without the latency of the links.</summary>
    public Fault.Packet? Packet { get; private set; }

    public LinkLatency Latency => latency;

    /// <summary>The packet fault combined with the latency of the links. Null if there is neither.</summary>
    public Fault.Packet? Conditions => Packet is null && latency.DelayMs == 0 ? null : WithLatency(Packet ?? new Fault.Packet(Links, 0, 0));

    public static ImmutableArray<Link> LinksBetween(IReadOnlyList<string> nodes) =>
        [.. from a in nodes from b in nodes where a != b select new Link(a, b)];

    public Fault.Packet WithLatency(Fault.Packet packet) => packet with { DelayMs = packet.DelayMs + latency.DelayMs, JitterMs = packet.JitterMs + latency.JitterMs };

    public Task<FirewallState> ReadAsync(CancellationToken cancellation) => kernel.AskAsync(new ReadFirewall(), cancellation);

    /// <summary>Cuts links, replacing the current partition. Null heals it.</summary>
    /// <exception cref="ArgumentException">The cluster has no such link.</exception>
    public Task<FirewallState> CutAsync(Fault.Partition? partition, CancellationToken cancellation)
    {
        var pairs = PairsOf(partition?.Cut ?? []);
        Partition = partition;
        var otherPorts =
            from node in nodes.Values
            let port = node.Endpoint.ListenPortOf(peerPort)
            where port != peerPort
            from address in node.Endpoint.Addresses
            select KeyValuePair.Create($"{address}", port);
        var cuts = new Cuts(If(CutMode.Blackhole), If(CutMode.Requests), If(CutMode.Reset), peerPort);
        return kernel.AskAsync(new ApplyCuts(cuts with { OtherPeerPorts = otherPorts.ToImmutableSortedDictionary() }), cancellation);

        ImmutableArray<AddressPair> If(CutMode mode) => partition?.Mode == mode ? pairs : [];
    }

    /// <summary>Closes connections that would stay stalled long after a heal. See <see cref="EndStalledConnections"/>.</summary>
    public Task<ConnectionsEnded> WakeAsync(Fault.Partition healed, CancellationToken cancellation) => kernel.AskAsync(
        new EndStalledConnections(
        [
            .. from node in Present
               let peers = PeersOf(node.Node, healed.Cut)
               where !peers.IsEmpty
               select new DisconnectedNode(node.Namespace, peers) { Node = node.Node },
        ]),
        cancellation);

    /// <summary>Applies a packet fault, replacing the current one. Null heals it.</summary>
    /// <exception cref="ArgumentException">The cluster has no such link.</exception>
    /// <returns>How long the change took, milliseconds.</returns>
    public Task<double> ShapeAsync(Fault.Packet? packet, CancellationToken cancellation)
    {
        var impaired = packet?.Links ?? [];
        var pairs = PairsOf(impaired).Select(pair => new ShapedPair(pair, PacketShape.Of(WithLatency(packet!))));
        var others = PairsOf(latency.DelayMs > 0 ? [.. Links.Except(impaired)] : []).Select(pair => new ShapedPair(pair, PacketShape.Of(WithLatency(new Fault.Packet([], 0, 0)))));
        Packet = packet;
        return kernel.AskAsync(new ShapePackets([.. pairs, .. others], seed), cancellation);
    }

    /// <summary>Gives every link its latency. Does nothing if it is 0.</summary>
    public Task SetLatencyAsync(CancellationToken cancellation) => latency.DelayMs > 0 ? ShapeAsync(null, cancellation) : Task.CompletedTask;

    /// <summary>Measures the latency of the links, from inside the networks of the started nodes.</summary>
    /// <returns>Null if every link has the requested latency, or else the measurements.</returns>
    public async Task<string?> WhyNoLatencyAsync(CancellationToken cancellation)
    {
        if (latency.DelayMs == 0)
            return null;
        var asked = WithLatency(new Fault.Packet(Links, 0, 0));
        var seen = await ProbeAsync(Links, ProbeTrainFactory.Sparse(asked, Links.Length), cancellation);
        var observation = new PacketObservation(asked, seen.Total, []);
        return observation.IsSeen ? null : $"{observation}";
    }

    public Task<PacketCounts> CountPacketsAsync(CancellationToken cancellation) => kernel.AskAsync(new CountPackets(), cancellation);

    public Task<ProbeReport> ProbeAsync(ImmutableArray<Link> links, ProbeTrain train, CancellationToken cancellation) =>
        kernel.AskAsync(new ProbeLinks(Present, links, train), cancellation);

    /// <summary>Probes links until each has delivered a datagram. The time limit takes the current packet fault into account.</summary>
    public Task<ProbeReport> SeekAsync(ImmutableArray<Link> links, CancellationToken cancellation) =>
        ProbeAsync(links, ProbeLimits.Seek(Conditions), cancellation);

    public Task<ConnectionReport> ConnectAsync(ImmutableArray<Link> links, int tries, int patienceMs, CancellationToken cancellation) =>
        kernel.AskAsync(new ProbeConnections(Present, links, peerPort, tries, patienceMs), cancellation);

    /// <summary>Whether a partition drops all datagrams on the link.</summary>
    public bool IsSilenced(Link link) => Partition is { Mode: not CutMode.Requests } partition && partition.Cut.Contains(link);

    /// <summary>All nodes that were ever started. The probe finds out whether a node currently has a network.</summary>
    private ImmutableArray<ProbedNode> Present =>
    [
        .. from node in nodes.Values
           let process = node.Process
           where process is not null
           orderby node.Id
           select new ProbedNode(node.Id, $"{node.Endpoint.Address}", process.NetworkNamespace)
           {
               PeerPort = node.Endpoint.ListenPortOf(peerPort),
           },
    ];

    /// <summary>
    /// The addresses of the peers whose connections to a node are cut. A cut in one direction stops both, because acknowledgements are
    /// lost.
    /// </summary>
    private ImmutableArray<string> PeersOf(string node, ImmutableArray<Link> cut) =>
    [
        .. cut.Where(link => link.From == node || link.To == node)
            .SelectMany(link => nodes[link.From == node ? link.To : link.From].Endpoint.Addresses)
            .Select(address => $"{address}")
            .Distinct()
            .Order(StringComparer.Ordinal),
    ];

    private ImmutableArray<AddressPair> PairsOf(ImmutableArray<Link> links) =>
        links.All(Links.Contains)
            ? [.. links.SelectMany(PairsOf)]
            : throw new ArgumentException($"the cluster has no link {links.First(link => !Links.Contains(link))}");

    /// <summary>One pair for each network that the nodes share.</summary>
    private IEnumerable<AddressPair> PairsOf(Link link) =>
        nodes[link.From].Endpoint.Addresses.Zip(nodes[link.To].Endpoint.Addresses, (from, to) => new AddressPair($"{from}", $"{to}"));
}

/// <summary>The latency of links without a fault.</summary>
/// <param name="DelayMs">The mean, milliseconds.</param>
/// <param name="JitterMs">The maximum deviation of a packet from the mean, milliseconds.</param>
internal readonly record struct LinkLatency(int DelayMs, int JitterMs)
{
    /// <summary>The latency that a plan requests. It is zero in the <c>maelstrom</c> world, which delays messages itself.</summary>
    public static LinkLatency Of(Plan plan) =>
        plan.Traits().SpeaksMaelstrom ? default
            : new((int)plan.LatencyMs, plan.LatencyDist == Scenarios.Plans.Latency.Uniform ? (int)plan.LatencyMs : 0);
}
