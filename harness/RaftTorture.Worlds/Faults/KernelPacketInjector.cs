using RaftTorture.Linux.LinkProbes;
using RaftTorture.Worlds.Network;

namespace RaftTorture.Worlds.Faults;

/// <summary>
/// Delays, drops, duplicates, reorders and corrupts packets and limits the rate of links. Probes on these links confirm the fault.
/// </summary>
/// <remarks>
/// Links that a partition cuts cannot be measured. They are left out, and the evidence says so. If a partition cuts all of them, the fault is not confirmed.
/// </remarks>
internal sealed class KernelPacketInjector(KernelNetwork network) : IInjector
{
    /// <summary>Attempts to confirm a heal. Packets that are still delayed may disturb the first.</summary>
    private const int HealTries = 5;

    /// <summary>A fault whose heal was not confirmed. The next heal must check it again.</summary>
    private Fault.Packet? _unconfirmedHeal;

    public Task<FaultEffect> ApplyAsync(Fault fault, CancellationToken cancellation) => fault switch
    {
        Fault.Packet packet => ShapeAsync(packet, cancellation),
        Fault.HealPacket => HealAsync(cancellation),
        _ => throw new UnreachableException($"{fault}"),
    };

    private async Task<FaultEffect> ShapeAsync(Fault.Packet packet, CancellationToken cancellation)
    {
        var measurable = Measurable(packet);
        if (measurable.IsEmpty)
            return new FaultEffect(false, $"a partition cuts all {packet.Links.Length} links: the fault could not be confirmed, so nothing was done");
        var before = await network.SeekAsync(measurable, cancellation);
        var appliedAt = Stopwatch.GetTimestamp();
        var tookMs = await network.ShapeAsync(packet, cancellation);
        var observation = await MeasureAsync(network.WithLatency(packet), measurable, cancellation);
        var counts = await network.CountPacketsAsync(cancellation);
        return new FaultEffect(
            observation.IsSeen,
            $"applied in {tookMs:0.0} ms; {Places(measurable, packet)}, "
            + $"one way {before.Total.MedianMs:0.0} > {observation.Sparse.MedianMs:0.0} ms: {observation}; "
            + $"{counts.Seen} packets shaped, {counts.Lost} of them lost, probes among them")
        {
            AppliedAt = appliedAt,
        };
    }

    private async Task<FaultEffect> HealAsync(CancellationToken cancellation)
    {
        var healed = network.Packet ?? _unconfirmedHeal ?? new Fault.Packet(network.Links, 0, 0);
        var tookMs = await network.ShapeAsync(null, cancellation);
        var measurable = Measurable(healed);
        var (clean, words) = (false, "a partition cuts all of them");
        for (var measured = 0; measured < HealTries && !clean && !measurable.IsEmpty; measured++)
        {
            var seen = await network.ProbeAsync(measurable, ProbeTrainFactory.Sparse(network.WithLatency(healed), measurable.Length), cancellation);
            var bursts = await BurstAsync(network.WithLatency(healed), measurable, cancellation);
            clean = !seen.Links.IsEmpty && HealObservation.IsClean(healed, seen, bursts, network.Latency);
            words = $"{PartitionObservation.Words(seen)}{(bursts.Count > 0 ? $"; bursts took at most {bursts.Max(burst => burst.SpanMs):0.0} ms" : "")}";
        }

        _unconfirmedHeal = clean ? null : healed;
        return new FaultEffect(clean, $"healed in {tookMs:0.0} ms; {Places(measurable, healed)}: {words}");
    }

    private async Task<PacketObservation> MeasureAsync(Fault.Packet packet, ImmutableArray<Link> links, CancellationToken cancellation)
    {
        var sparse = await network.ProbeAsync(links, ProbeTrainFactory.Sparse(packet, links.Length), cancellation);
        return new PacketObservation(packet, sparse.Total, await BurstAsync(packet, links, cancellation));
    }

    private async Task<IReadOnlyList<Arrivals>> BurstAsync(Fault.Packet packet, ImmutableArray<Link> links, CancellationToken cancellation) =>
        packet.BytesPerSecond is null
            ? []
            : [.. (await network.ProbeAsync(links, ProbeTrainFactory.Burst(packet), cancellation)).Links.Select(link => link.Arrivals)];

    private ImmutableArray<Link> Measurable(Fault.Packet packet) => [.. packet.Links.Where(link => !network.IsSilenced(link))];

    private static string Places(ImmutableArray<Link> measurable, Fault.Packet packet) =>
        measurable.Length == packet.Links.Length ? $"{measurable.Length} links" : $"{measurable.Length} of {packet.Links.Length} links (a partition cuts the others)";
}
