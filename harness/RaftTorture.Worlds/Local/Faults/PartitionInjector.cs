using RaftTorture.Worlds.Local.Network;

namespace RaftTorture.Worlds.Local.Faults;

/// <summary>Cuts links and heals them. Probes on these links confirm the fault.</summary>
/// <param name="greetings">Opens broken handshakes to the receivers of cut links; null for a system with another protocol.</param>
internal sealed class PartitionInjector(LocalNetwork network, BrokenGreetings? greetings) : IInjector
{
    /// <summary>How long a cut link must be silent, in addition to the delay of a packet fault.</summary>
    private const int SilenceMs = 100;

    /// <summary>The time limit for delivery on an open link, in addition to that delay. It is generous because the machine may be busy.</summary>
    private const int DeliveryMs = 2000;

    /// <summary>The maximum time of the fastest probe on an open link, in addition to that delay.</summary>
    private const int OpenMs = 40;

    public Task<FaultEffect> ApplyAsync(Fault fault, CancellationToken cancellation) => fault switch
    {
        Fault.Partition partition => CutAsync(partition, cancellation),
        Fault.HealPartition => HealAsync(cancellation),
        _ => throw new UnreachableException($"{fault}"),
    };

    /// <summary>Cuts links, replacing the current partition.</summary>
    /// <remarks>
    /// Confirmed if every cut link stopped two probes: one on a connection that delivered a byte just before, and one on a new connection. Links that were
    /// already cut have only the second.
    /// </remarks>
    private async Task<FaultEffect> CutAsync(Fault.Partition partition, CancellationToken cancellation)
    {
        var open = partition.Cut.Except(network.Partition?.Cut ?? []);
        using var standing = await LinkProbes.OpenAsync(network, open, cancellation);
        var before = await standing.SendAsync(1, DeliveryMs, cancellation);

        var heldBefore = HeldBytes(partition);
        var appliedAt = Stopwatch.GetTimestamp();
        network.Reshape(partition, network.Packet);
        using var fresh = await LinkProbes.OpenAsync(network, partition.Cut, cancellation);
        var halves = await Task.WhenAll(
            standing.SendAsync(1, SilenceMs, cancellation), fresh.SendAsync(1, SilenceMs, cancellation));
        ProbeResult[] after = [.. halves[0], .. halves[1]];
        var receivers = partition.Cut.Select(link => link.To).Distinct();
        var broken = greetings is null ? "" : $"; {await greetings.SendAsync(receivers, cancellation)}";

        return new FaultEffect(
            after.Length > 0 && before.All(Delivers) && after.All(seen => IsStoppedBy(partition.Mode, seen)),
            $"probes on {partition.Cut.Length} cut links: {ProbeResult.Describe(after)}; before the cut: {ProbeResult.Describe(before)}; "
            + $"{HeldBytes(partition) - heldBefore} bytes of the nodes held back{broken}")
        {
            AppliedAt = appliedAt,
        };
    }

    /// <summary>Heals the partition. Confirmed if every link soon delivers a new probe, no later than the current packet fault explains.</summary>
    private async Task<FaultEffect> HealAsync(CancellationToken cancellation)
    {
        network.Reshape(partition: null, network.Packet);
        using var probes = await LinkProbes.OpenAsync(network, network.Links, cancellation);
        var seen = await probes.SeekAsync(1, OpenMs, inARow: 1, cancellation);
        return new FaultEffect(
            seen.All(link => link.IsFast),
            $"probes on all {seen.Length} links: {ProbeResult.Describe([.. seen.Select(link => link.Seen)])}");
    }

    private static bool Delivers(ProbeResult seen) => seen is ProbeResult.Delivered;

    private static bool IsStoppedBy(CutMode mode, ProbeResult seen) => mode switch
    {
        CutMode.Blackhole => seen is ProbeResult.Silent,
        CutMode.Reset => seen is ProbeResult.Reset,
        _ => throw new UnreachableException(),
    };

    private long HeldBytes(Fault.Partition partition) => partition.Cut.Sum(link => network[link].Forward.Counters.HeldBytes);
}
