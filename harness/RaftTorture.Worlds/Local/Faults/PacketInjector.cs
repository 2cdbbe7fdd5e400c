using RaftTorture.Worlds.Local.Network;

namespace RaftTorture.Worlds.Local.Faults;

/// <summary>Slows links down, and restores them. The latency of probes on these links confirms the fault.</summary>
/// <remarks>
/// Links that a partition cuts cannot be measured. They are left out, and the evidence says so. If a partition cuts all of them, the fault is not confirmed.
/// </remarks>
internal sealed class PacketInjector(LocalNetwork network) : IInjector
{
    /// <summary>
    /// The minimum number of probes that confirm a fault. The chance that all of them get the faster half of the jitter is 1 in 4096.
    /// </summary>
    private const int MinProbes = 12;

    /// <summary>How long to wait for a probe in addition to its delay, milliseconds.</summary>
    private const int ProbeTimeoutMs = 1000;

    /// <summary>A fault whose heal was not confirmed. The next heal must check it again.</summary>
    private Fault.Packet? _unconfirmedHeal;

    public Task<FaultEffect> ApplyAsync(Fault fault, CancellationToken cancellation) => fault switch
    {
        Fault.Packet packet => SlowAsync(packet, cancellation),
        Fault.HealPacket => HealAsync(cancellation),
        _ => throw new UnreachableException($"{fault}"),
    };

    /// <summary>Slows links down, replacing the current packet fault.</summary>
    /// <remarks>See <see cref="ExpectedProbeTimes.IsSlow"/>.</remarks>
    private async Task<FaultEffect> SlowAsync(Fault.Packet packet, CancellationToken cancellation)
    {
        var measurable = Measurable(packet.Links);
        if (measurable.IsEmpty)
            return new FaultEffect(false, $"a partition cuts all {packet.Links.Length} links: the fault could not be confirmed, so nothing was done");
        network.Reshape(network.Partition, packet);
        var expected = ExpectedProbeTimes.Of(packet);
        using var probes = await LinkProbes.OpenAsync(network, measurable, cancellation);
        var seen = new List<ProbeResult>();
        while (seen.Count < MinProbes)
            seen.AddRange(await probes.SendAsync(expected.Bytes, ProbeTimeoutMs, cancellation));
        return new FaultEffect(expected.IsSlow(seen), $"{Measured(measurable, packet.Links)}: {ProbeResult.Describe(seen)}; {expected}");
    }

    /// <summary>Restores full speed. Confirmed if every affected link soon delivers a probe faster than the fault allows.</summary>
    private async Task<FaultEffect> HealAsync(CancellationToken cancellation)
    {
        // With nothing to undo, the bound is that of a long delay. A tighter one would measure the machine, not a fault.
        var healed = network.Packet ?? _unconfirmedHeal ?? new Fault.Packet(network.Links, ProbeTimeoutMs, 0);
        network.Reshape(network.Partition, packet: null);
        var (measurable, expected) = (Measurable(healed.Links), ExpectedProbeTimes.Of(healed));
        using var probes = await LinkProbes.OpenAsync(network, measurable, cancellation);
        var seen = await probes.SeekAsync(expected.Bytes, expected.FastMs, expected.FastInARow, cancellation);
        var isFast = seen.Length > 0 && seen.All(link => link.IsFast);
        _unconfirmedHeal = isFast ? null : healed;
        return new FaultEffect(
            isFast,
            $"{Measured(measurable, healed.Links)}: {ProbeResult.Describe([.. seen.Select(link => link.Seen)])}; sought under {expected.FastMs:0.#} ms");
    }

    private ImmutableArray<Link> Measurable(ImmutableArray<Link> links) => [.. links.Where(link => network.ShapeOf(link).Cut is null)];

    private static string Measured(ImmutableArray<Link> measurable, ImmutableArray<Link> touched) =>
        measurable.Length == touched.Length
            ? $"probes on {touched.Length} links"
            : $"probes on {measurable.Length} of {touched.Length} links (a partition cuts the others)";
}

/// <summary>The expected effect of a packet fault on a probe.</summary>
/// <param name="Bytes">The size of the probe, large enough to show a rate limit.</param>
/// <param name="LeastMs">The minimum time of every probe.</param>
/// <param name="MiddleMs">The time that the slowest probe must reach.</param>
/// <param name="MostMs">The maximum time of the median, plus the delay that a busy machine may add.</param>
internal sealed record ExpectedProbeTimes(int Bytes, double LeastMs, double MiddleMs, double MostMs)
{
    /// <summary>The additional delay that a busy machine may cause.</summary>
    public const int SlackMs = 250;

    /// <summary>The maximum size of a probe on a slow line, bytes. Kernel buffers would hide the effect for more.</summary>
    private const int MaxBytes = 32 * 1024;

    /// <summary>The time that a probe may need on an open link of an idle machine.</summary>
    private const int OpenMs = 3;

    /// <summary>Probes that are faster than this show that the fault is over.</summary>
    public double FastMs => Math.Max(LeastMs, OpenMs);

    /// <summary>
    /// How many fast probes in a row confirm the heal: one if the fault allows none to be that fast, and otherwise more than its jitter
    /// could explain.
    /// </summary>
    public int FastInARow => LeastMs >= FastMs ? 1 : 5;

    public static ExpectedProbeTimes Of(Fault.Packet packet)
    {
        var shape = new LinkShape { DelayMs = packet.DelayMs, JitterMs = packet.JitterMs, BytesPerSecond = packet.BytesPerSecond };
        var bytes = packet.BytesPerSecond is null ? 1 : shape.SliceOf(MaxBytes);
        var lineMs = shape.LineMs(bytes);
        return new ExpectedProbeTimes(bytes, shape.FastestMs + lineMs, shape.DelayMs + lineMs, shape.SlowestMs + lineMs);
    }

    /// <summary>
    /// True if all probes arrived, none was too fast, at least one reached the mean delay, a quarter of them came halfway there, and the median was not too
    /// slow. On a busy machine a single probe may be slow without any fault.
    /// </summary>
    public bool IsSlow(IReadOnlyCollection<ProbeResult> seen)
    {
        var delivered = seen.OfType<ProbeResult.Delivered>().Select(each => each.Ms).Order().ToArray();
        return delivered.Length > 0
            && delivered.Length == seen.Count
            && delivered[0] >= LeastMs
            && delivered[^1] >= MiddleMs
            && delivered[^Math.Max(1, delivered.Length / 4)] >= (LeastMs + MiddleMs) / 2
            && delivered[delivered.Length / 2] <= MostMs + SlackMs;
    }

    public override string ToString() => $"asked for {LeastMs:0.#}-{MostMs:0.#} ms with {Bytes} bytes";
}
