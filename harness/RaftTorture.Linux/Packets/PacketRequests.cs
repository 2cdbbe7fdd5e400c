using RaftTorture.Linux.Firewall;

namespace RaftTorture.Linux.Packets;

/// <summary>Shapes the traffic of these directions and no others. An empty list ends the shaping.</summary>
/// <param name="Seed">Determines what happens to each packet.</param>
/// <returns>How long the change took, milliseconds.</returns>
internal sealed record ShapePackets(ImmutableArray<ShapedPair> Pairs, long Seed) : KernelRequest<double>
{
    protected override Task<double> PerformAsync(KernelServices services, CancellationToken cancellation) =>
        services.Get<PacketQueueService>().ShapeAsync(Pairs, Seed, cancellation);
}

/// <summary>Reads what happened to packets since the last change.</summary>
internal sealed record CountPackets : KernelQuery<PacketCounts>
{
    protected override PacketCounts Answer(KernelServices services) => services.Get<PacketQueueService>().Counts;
}

/// <summary>Removes the queue rules of killed harnesses. Those of running ones stay.</summary>
/// <returns>How many rule chains were removed.</returns>
internal sealed record SweepPacketRules : KernelRequest<int>
{
    protected override Task<int> PerformAsync(KernelServices services, CancellationToken cancellation) =>
        services.Get<PacketQueueService>().SweepAsync(cancellation);
}

/// <summary>Tests whether packets can be shaped, with two unused addresses.</summary>
internal sealed record TryPackets : KernelTrial
{
    private static readonly PacketShape Slow = new(1, 0, null, 0, 1, 0, 0, 0);

    protected override async Task<string> TryAsync(KernelServices services, CancellationToken cancellation)
    {
        await using var queue = new PacketQueueService { Host = services.Get<PacketQueueService>().Host };
        await queue.ShapeAsync([new ShapedPair(new AddressPair("192.0.2.1", "192.0.2.2"), Slow)], 0, cancellation);
        return "NFQUEUE and a shaper in user space";
    }

    protected override string RemedyFor(string failure) =>
        "apt-get install iptables, on a kernel with CONFIG_NETFILTER_NETLINK_QUEUE and NETFILTER_XT_TARGET_NFQUEUE; "
        + BridgeNetfilter.Remedy;
}

/// <summary>One direction between two nodes, and how its packets are treated.</summary>
internal sealed record ShapedPair(AddressPair Pair, PacketShape Shape);

/// <summary>What the queue has done to packets so far, including those of probes.</summary>
/// <param name="Seen">Packets that entered the queue.</param>
internal sealed record PacketCounts(long Seen, long Lost, long Duplicated, long Corrupt)
{
    public static readonly PacketCounts None = new(0, 0, 0, 0);
}
