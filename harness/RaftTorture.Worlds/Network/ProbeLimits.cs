using RaftTorture.Linux.LinkProbes;
using RaftTorture.Linux.Packets;

namespace RaftTorture.Worlds.Network;

/// <summary>The number and duration of probes, depending on the current packet fault, which delays and drops some of them.</summary>
internal static class ProbeLimits
{
    /// <summary>How long a cut link must be silent, in addition to the delay of the packet fault, milliseconds.</summary>
    private const int SilenceMs = 100;

    /// <summary>The time limit for an open link, in addition to the same delay. It is generous because the machine may be busy.</summary>
    private const int DeliveryMs = 2000;

    private const int MinTries = 3;
    private const int MaxTries = 400;
    private const int Bytes = 64;
    private const double GapMs = 10;

    /// <summary>Enough attempts that random losses alone do not make a link appear cut.</summary>
    public static int Tries(Fault.Packet? packet) =>
        Math.Clamp(
            packet is null ? 0 : ProbabilityBounds.CountToMissOne(packet.LossPercent + packet.CorruptPercent, packet.CorrelationPercent),
            MinTries, MaxTries);

    /// <summary>The probes for links that should be silent.</summary>
    public static ProbeTrain Silence(Fault.Packet? packet) => new(Tries(packet), GapMs, Bytes, SilentMs(packet));

    /// <summary>The probes for links where one arrival suffices.</summary>
    public static ProbeTrain Seek(Fault.Packet? packet) =>
        new(MaxTries, GapMs, Bytes, SlowestMs(packet) + DeliveryMs, Enough: 1);

    /// <summary>How long a connection attempt must go unanswered to count as cut.</summary>
    public static int SilentMs(Fault.Packet? packet) => (2 * SlowestMs(packet)) + SilenceMs;

    /// <summary>The time limit for a connection on an open link. TCP retransmits after one second and after three.</summary>
    public static int ConnectedMs(Fault.Packet? packet) => (2 * SlowestMs(packet)) + DeliveryMs;

    private static int SlowestMs(Fault.Packet? packet) =>
        packet is null ? 0 : PacketShape.Of(packet).SlowestMs + (packet.BytesPerSecond is null ? 0 : PacketShape.BacklogMs);
}
