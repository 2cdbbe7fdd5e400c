using RaftTorture.Scenarios;
using RaftTorture.Scenarios.Faults;

namespace RaftTorture.Linux.Packets;

/// <summary>Decides what happens to the packets of one direction. Deterministic: the same seed, packets and arrival times give the same result.</summary>
internal sealed class PacketShaper(PacketShape shape, SeededRandom random)
{
    private readonly CorrelatedChance _loss = new(shape.LossPercent, shape.CorrelationPercent);
    private readonly CorrelatedChance _duplication = new(shape.DuplicatePercent, shape.CorrelationPercent);
    private readonly CorrelatedChance _reordering = new(shape.ReorderPercent, shape.CorrelationPercent);
    private readonly CorrelatedChance _corruption = new(shape.CorruptPercent, shape.CorrelationPercent);
    private SeededRandom _random = random;
    private double _lineFreeMs;
    private double _lastDueMs;

    /// <param name="nowMs">When it arrived. Never decreases.</param>
    public ShapingDecision Next(int bytes, double nowMs)
    {
        // All four are sampled for every packet, even a dropped one, because the correlation is between consecutive packets and not between
        // the surviving ones.
        var (isLost, isDuplicated, isReordered, isCorrupt) =
            (_loss.Draw(ref _random), _duplication.Draw(ref _random), _reordering.Draw(ref _random), _corruption.Draw(ref _random));
        if (isLost || _lineFreeMs - nowMs > PacketShape.BacklogMs)
            return ShapingDecision.Lost;
        var sentMs = Transmit(bytes, nowMs);
        return new ShapingDecision(false, isReordered ? sentMs : Queue(sentMs), isDuplicated, isCorrupt ? _random.Fraction() : null);
    }

    /// <summary>Returns when the packet's transmission ends. All packets of the direction share the bandwidth.</summary>
    private double Transmit(int bytes, double nowMs) => _lineFreeMs = Math.Max(nowMs, _lineFreeMs) + shape.LineMs(bytes);

    /// <summary>
    /// Returns when the packet is due after its delay. Jitter never reorders packets, because reordering is a separate fault.
    /// </summary>
    private double Queue(double sentMs)
    {
        var holdMs = Math.Max(0, shape.DelayMs + (((2 * _random.Fraction()) - 1) * shape.JitterMs));
        return _lastDueMs = Math.Max(_lastDueMs, sentMs + holdMs);
    }
}

/// <summary>What happens to one packet.</summary>
/// <param name="IsLost">Whether it is dropped. The other values are then irrelevant.</param>
/// <param name="DueMs">When it is released, on the clock of its arrival.</param>
/// <param name="IsDuplicated">Whether a duplicate follows it.</param>
/// <param name="FlipPosition">Selects the bit to flip, as a fraction in [0, 1); null for none.</param>
internal readonly record struct ShapingDecision(bool IsLost, double DueMs, bool IsDuplicated, double? FlipPosition)
{
    public static readonly ShapingDecision Lost = new(true, 0, false, null);
}

/// <summary>A random event that is correlated with its predecessor: with some probability the last outcome is repeated, otherwise a new one is drawn.</summary>
/// <remarks>
/// This is a two-state Markov chain (Gilbert 1960). Its long-run share is the requested one, whatever the correlation. netem's averaging is
/// not used, because it also changes the share.
/// </remarks>
/// <param name="percent">How often the event happens.</param>
/// <param name="correlationPercent">How often the last outcome is repeated.</param>
internal sealed class CorrelatedChance(double percent, double correlationPercent)
{
    private bool? _last;

    public bool Draw(ref SeededRandom random)
    {
        if (percent <= 0)
            return false;
        if (_last is not { } last || random.Fraction() * 100 >= correlationPercent)
            _last = last = random.Fraction() * 100 < percent;
        return last;
    }
}

/// <summary>How the packets of one direction are treated. Times in milliseconds, shares in percent; see <see cref="Fault.Packet"/>.</summary>
internal sealed record PacketShape(
    int DelayMs,
    int JitterMs,
    int? BytesPerSecond,
    double LossPercent,
    double DuplicatePercent,
    double ReorderPercent,
    double CorruptPercent,
    double CorrelationPercent)
{
    /// <summary>The longest backlog of a slow line, milliseconds. Packets beyond it are dropped.</summary>
    public const int BacklogMs = 1000;

    public static PacketShape Of(Fault.Packet packet) => new(
        packet.DelayMs,
        packet.JitterMs,
        packet.BytesPerSecond,
        packet.LossPercent,
        packet.DuplicatePercent,
        packet.ReorderPercent,
        packet.CorruptPercent,
        packet.CorrelationPercent);

    /// <summary>The shortest time that the delay alone holds a packet.</summary>
    public int FastestMs => Math.Max(0, DelayMs - JitterMs);

    /// <summary>The longest time that the delay alone holds a packet.</summary>
    public int SlowestMs => DelayMs + JitterMs;

    /// <summary>The transmission time of a packet.</summary>
    public double LineMs(int bytes) => BytesPerSecond is { } rate ? bytes * 1000.0 / rate : 0;
}
