using RaftTorture.Linux.LinkProbes;

namespace RaftTorture.Worlds.Network;

/// <summary>Determines which datagrams must be sent over a number of links to measure a packet fault.</summary>
internal static class ProbeTrainFactory
{
    /// <summary>The minimum number of datagrams over all links, enough for readable percentages.</summary>
    private const int MinTotal = 400;

    /// <summary>The maximum number, to limit the duration. Effects that are too rare for it are not detected.</summary>
    private const int MaxTotal = 10_000;

    private const int MinPerLink = 12;
    private const int Bytes = 200;
    private const int HeaderBytes = 28;
    private const int BurstBytes = 972;
    private const double BurstMs = 300;

    /// <summary>The maximum duration of a burst. The queue of a rate-limited link would drop longer ones.</summary>
    private const double LongestBurstMs = 900;

    /// <summary>The maximum number of datagrams per millisecond over all links.</summary>
    private const double MaxPerMs = 4;

    private const int SlackMs = 500;

    /// <summary>Datagrams to measure effects on single packets. On a slow line they use half of the bandwidth, so that its queue does not drop any.</summary>
    public static ProbeTrain Sparse(Fault.Packet packet, int links)
    {
        var count = Math.Max(MinPerLink, (Total(packet) + links - 1) / links);
        var gapMs = Math.Max(Math.Max(1, links / MaxPerMs), packet.BytesPerSecond is { } rate ? 2000.0 * (Bytes + HeaderBytes) / rate : 0);
        if (packet.BytesPerSecond is not null)
            count = Math.Min(count, Math.Max(MinPerLink, (int)(2000 / gapMs)));
        return new ProbeTrain(count, gapMs, Bytes, SlowestMs(packet) + SlackMs);
    }

    /// <summary>A burst to measure the rate limit. Long enough to keep the line busy for a while.</summary>
    public static ProbeTrain Burst(Fault.Packet packet)
    {
        var count = Math.Clamp((int)(Math.Min(LongestBurstMs, BurstMs + (2 * SpreadMs(packet))) / LineMs(packet)), 4, 200);
        return new ProbeTrain(count, 0, BurstBytes, SlowestMs(packet) + (int)(count * LineMs(packet)) + SlackMs);
    }

    /// <summary>The transmission time between the first and the last arrival, milliseconds.</summary>
    public static double BusyMs(Fault.Packet packet, int received) => (received - 1) * LineMs(packet);

    /// <summary>How much closer together delays alone can bring the first and the last arrival, milliseconds.</summary>
    public static double SpreadMs(Fault.Packet packet) => (2 * packet.JitterMs) + (packet.ReorderPercent > 0 ? packet.DelayMs + packet.JitterMs : 0);

    private static double LineMs(Fault.Packet packet) => (BurstBytes + HeaderBytes) * 1000.0 / (packet.BytesPerSecond ?? int.MaxValue);

    private static int Total(Fault.Packet packet) => new[] { packet.LossPercent, packet.DuplicatePercent, packet.ReorderPercent, packet.CorruptPercent }
        .Where(share => share > 0)
        .Select(share => ProbabilityBounds.CountToSeeOne(share, packet.CorrelationPercent))
        .Append(MinTotal)
        .Max() is var total && total > MaxTotal ? MaxTotal : total;

    private static int SlowestMs(Fault.Packet packet) => packet.DelayMs + packet.JitterMs + (packet.BytesPerSecond is null ? 0 : 1000);
}
