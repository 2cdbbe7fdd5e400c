using RaftTorture.Linux.LinkProbes;
using RaftTorture.Worlds.Network;

namespace RaftTorture.Worlds.Faults;

/// <summary>Cuts links with the kernel's firewall, and heals them. Probes from inside the nodes' networks confirm the fault.</summary>
/// <remarks>
/// The cut links must have carried probes before and carry none now, and all other links must still work. A partition that cuts too much is not the requested
/// one. With <see cref="CutMode.Requests"/>, connections to the peer port must fail while datagrams pass.
/// </remarks>
internal sealed class KernelPartitionInjector(KernelNetwork network) : IInjector
{
    public Task<FaultEffect> ApplyAsync(Fault fault, CancellationToken cancellation) => fault switch
    {
        Fault.Partition partition => CutAsync(partition, cancellation),
        Fault.HealPartition => HealAsync(cancellation),
        _ => throw new UnreachableException($"{fault}"),
    };

    private async Task<FaultEffect> CutAsync(Fault.Partition partition, CancellationToken cancellation)
    {
        var earlier = network.Partition?.Cut ?? [];
        var before = await network.SeekAsync([.. partition.Cut.Except(earlier)], cancellation);
        var answered = await ConnectAsync(partition, earlier, ProbeLimits.ConnectedMs(network.Conditions), cancellation);
        var dropped = (await network.ReadAsync(cancellation)).DroppedPackets;
        var cutting = Stopwatch.GetTimestamp();
        var state = await network.CutAsync(partition, cancellation);
        var tookMs = Stopwatch.GetElapsedTime(cutting).TotalMilliseconds;

        if (earlier.RemoveRange(partition.Cut) is { IsEmpty: false } reopened)
            await network.WakeAsync(partition with { Cut = reopened }, cancellation);

        var silence = network.ProbeAsync(partition.Cut, ProbeLimits.Silence(network.Conditions), cancellation);
        var others = network.SeekAsync([.. network.Links.Where(link => !network.IsSilenced(link))], cancellation);
        var unanswered = await ConnectAsync(partition, [], ProbeLimits.SilentMs(network.Conditions), cancellation);
        var observation = new PartitionObservation(partition, before, answered, await silence, unanswered, await others);
        var held = (await network.ReadAsync(cancellation)).DroppedPackets - dropped;
        var evidence = $"applied in {state.TookMs:0.0} ms; {observation}; {held} packets dropped, probes among them";
        return new FaultEffect(observation.IsSeen, evidence) { TookMs = tookMs, AppliedAt = cutting };
    }

    private async Task<FaultEffect> HealAsync(CancellationToken cancellation)
    {
        var healed = network.Partition;
        var healing = Stopwatch.GetTimestamp();
        var state = await network.CutAsync(null, cancellation);
        var tookMs = Stopwatch.GetElapsedTime(healing).TotalMilliseconds;
        var woken = healed is null ? null : await network.WakeAsync(healed, cancellation);
        var start = Stopwatch.GetTimestamp();
        var seen = await network.SeekAsync(network.Links, cancellation);
        var seenMs = Stopwatch.GetElapsedTime(start).TotalMilliseconds;
        var answered = healed is null ? null : await ConnectAsync(healed, [], ProbeLimits.ConnectedMs(network.Conditions), cancellation);
        var isOpen = PartitionObservation.IsOpen(seen) && (healed?.Mode is not CutMode.Requests || answered!.IsAnsweredOnAll);
        return new FaultEffect(
            isOpen && !seen.Links.IsEmpty,
            $"healed in {state.TookMs:0.0} ms, seen within {seenMs:0} ms more; {seen.Links.Length} links: {PartitionObservation.Words(seen)}"
            + (answered is { Tries.IsEmpty: false } ? $"; connections to the peer port: {answered}" : "")
            + (woken is { WasNeeded: true } ? $"; {woken.Count} endpoints of silent connections were closed" : ""))
        {
            TookMs = tookMs,
            StoppedPackets = state.StoppedPackets,
        };
    }

    /// <summary>Probes connections. Does nothing for a blackhole, where datagrams suffice.</summary>
    /// <param name="except">Links that are known to be cut.</param>
    private async Task<ConnectionReport> ConnectAsync(
        Fault.Partition partition, ImmutableArray<Link> except, int patienceMs, CancellationToken cancellation) =>
        partition.Mode == CutMode.Blackhole
            ? new ConnectionReport([])
            : await network.ConnectAsync([.. partition.Cut.Except(except)], ProbeLimits.Tries(network.Conditions), patienceMs, cancellation);
}
