using RaftTorture.Linux.LinkProbes;
using RaftTorture.Linux.Packets;

namespace RaftTorture.Worlds.Network;

/// <summary>Compares the effects of a packet fault, as measured by probes, with the requested ones.</summary>
/// <param name="Sparse">The results of datagrams sent one at a time, summed over all links.</param>
/// <param name="Bursts">The results of datagrams sent in a burst, for each link. Empty if the fault has no rate limit.</param>
internal sealed record PacketObservation(Fault.Packet Asked, Arrivals Sparse, IReadOnlyList<Arrivals> Bursts)
{
    /// <summary>The additional delay that a busy machine may cause, milliseconds.</summary>
    private const int SlackMs = 250;

    /// <summary>Tolerance for kernel queues, which round to the resolution of their clock.</summary>
    private const double RoundingMs = 1;

    private const double RateSlack = 0.9;

    private PacketShape Shape => PacketShape.Of(Asked);

    /// <summary>The requested effects that were not observed, with their values. Empty if all were.</summary>
    public IReadOnlyList<string> Missing =>
    [
        .. Asked.DelayMs + Asked.JitterMs > 0 && !IsSlow ? [$"delay of {Asked.DelayMs} ms ± {Asked.JitterMs} ms"] : Array.Empty<string>(),
        .. Unseen("lost", Asked.LossPercent, Sparse.Lost, Sparse.Sent, mayBeMore: Asked.BytesPerSecond is not null || Asked.CorruptPercent > 0),
        .. Unseen("doubled", Asked.DuplicatePercent, Sparse.Duplicated, Sparse.Received),
        .. Unseen("corrupt", Asked.CorruptPercent, Sparse.Corrupt, Sparse.Received + Sparse.Corrupt),
        .. Asked.ReorderPercent > 0 && Asked.DelayMs == 0 ? ["reordering, which requires a delay"] : Array.Empty<string>(),
        .. Asked.DelayMs == 0 ? [] : Unseen("reordered", Asked.ReorderPercent, Sparse.Reordered > 0 ? Early : 0, Sparse.Received),
        .. Asked.BytesPerSecond is { } rate && !IsNarrow ? [$"rate of {rate} B/s"] : Array.Empty<string>(),
    ];

    public bool IsSeen => Sparse.Received > 0 && Missing.Count == 0;

    public override string ToString() =>
        $"{Sparse}{BurstWords}" + (Missing.Count > 0 ? $"; not as requested: {string.Join(", ", Missing)}" : "");

    /// <summary>Datagrams that arrived before the minimum delay, because they were reordered.</summary>
    private int Early => Sparse.DelaysMs.Count(ms => ms < Shape.FastestMs - RoundingMs || (Asked.JitterMs >= Asked.DelayMs && ms < RoundingMs));

    /// <summary>
    /// Whether the delay was observed: no datagram was too fast except by reordering, at least one reached the mean delay, and the median
    /// is not too slow.
    /// </summary>
    private bool IsSlow =>
        Sparse.Received > 0
        && (Asked.ReorderPercent > 0 || Sparse.LeastMs >= Shape.FastestMs - RoundingMs)
        && Sparse.MostMs >= Asked.DelayMs - RoundingMs
        && Sparse.MedianMs <= Shape.SlowestMs + (Asked.BytesPerSecond is null ? 0 : PacketShape.BacklogMs) + SlackMs;

    /// <summary>Whether the rate limit was observed: no link delivered a burst faster than its rate limit allows.</summary>
    private bool IsNarrow =>
        Bursts.Any(burst => ProbeTrainFactory.BusyMs(Asked, burst.Received) > ProbeTrainFactory.SpreadMs(Asked))
        && Bursts.All(burst => burst.Received < 2 || burst.SpanMs >= RateSlack * (ProbeTrainFactory.BusyMs(Asked, burst.Received) - ProbeTrainFactory.SpreadMs(Asked)));

    private string BurstWords => Bursts.Where(burst => burst.Received > 1).ToArray() is { Length: > 0 } bursts
        ? $"; bursts took {bursts.Min(burst => burst.SpanMs):0}-{bursts.Max(burst => burst.SpanMs):0} ms "
            + $"where the rate limit requires {ProbeTrainFactory.BusyMs(Asked, bursts.Max(burst => burst.Received)):0}"
        : "";

    private IEnumerable<string> Unseen(string fate, double percent, int seen, int count, bool mayBeMore = false)
    {
        if (percent <= 0)
            yield break;
        var (least, most) = ProbabilityBounds.Range(count, percent, Asked.CorrelationPercent);
        if (seen < least || (seen > most && !mayBeMore))
            yield return $"{percent} % {fate}, which would be {least}-{most} of {count}";
    }
}

/// <summary>Checks by probes that a packet fault is over.</summary>
internal static class HealObservation
{
    /// <summary>
    /// True if no effect of the fault is left: there are no losses, duplicates, corruption or reordering, every link is fast, and no link is rate-limited.
    /// </summary>
    /// <param name="latency">The latency of the links without a fault.</param>
    public static bool IsClean(Fault.Packet healed, ProbeReport seen, IReadOnlyList<Arrivals> bursts, LinkLatency latency = default) =>
        seen.Total is { Lost: 0, Duplicated: 0, Corrupt: 0 }
        && (healed.ReorderPercent <= 0 || seen.Total.Reordered == 0)
        && (healed.DelayMs + healed.JitterMs == 0 || seen.Links.All(link => DelayMs(link.Arrivals, latency) < FastMs(healed)))
        && bursts.All(burst => burst.Received > 1 && burst.SpanMs < ProbeTrainFactory.BusyMs(healed, burst.Received) / 2);

    /// <summary>
    /// The median delay beyond the maximum latency. The maximum is subtracted because packets do not overtake each other, so in dense
    /// traffic most take nearly that long.
    /// </summary>
    private static double DelayMs(Arrivals arrivals, LinkLatency latency) => arrivals.MedianMs - latency.DelayMs - latency.JitterMs;

    /// <summary>A delay below this shows that the fault is over.</summary>
    private static double FastMs(Fault.Packet healed) => Math.Clamp(PacketShape.Of(healed).FastestMs / 2.0, 3, 50);
}
