namespace RaftTorture.Worlds.Faults.Clocks;

/// <summary>Reads a node's clock to check that a clock fault has taken effect, or has been healed.</summary>
/// <remarks>
/// The requested offset must be consistent with the readings, and the offset without the fault must not. A change too small to be distinguished from none is
/// not confirmed.
/// </remarks>
/// <param name="baseline">The node's offset while its clock is correct. The clocks of machines differ.</param>
internal sealed class ClockCheck(ClockProbe probe, ClockRange baseline)
{
    private const int FewReadings = 3;
    private const int ManyReadings = 16;

    /// <summary>Tolerance, because either clock may be adjusted between two readings.</summary>
    private const double ToleranceMs = 0.5;

    /// <summary>The relative precision of rate measurements.</summary>
    private const double RatePrecision = 0.25;

    private static readonly TimeSpan CheckTimeout = TimeSpan.FromSeconds(3);

    /// <summary>
    /// The timeout for measuring a drift. It is long because the slower a node answers, the longer a small drift takes to detect.
    /// </summary>
    private static readonly TimeSpan RateTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Measures a correct clock, precisely enough to detect a jump of a few milliseconds. Null if the node does not answer.</summary>
    public static async Task<ClockRange?> MeasureAsync(ClockProbe probe, CancellationToken cancellation)
    {
        ClockRange? seen = null;
        var readings = 0;
        await foreach (var reading in probe.ReadAsync(TimeSpan.FromSeconds(1), cancellation))
        {
            seen = seen?.Narrow(reading.Ahead) ?? reading.Ahead;
            if (++readings >= FewReadings && seen.Value.WidthMs < 3)
                break;
        }

        return seen;
    }

    public Task<FaultEffect> CheckAsync(ClockFault wrong, CancellationToken cancellation) => wrong.Fault switch
    {
        Fault.BumpClock bump => CheckJumpAsync(bump.OffsetMs, cancellation),
        Fault.StrobeClock strobe => CheckStrobeAsync(strobe, cancellation),
        Fault.DriftClock drift => CheckRateAsync("clock", drift.Ppm, drift.Ppm, cancellation),
        _ => throw new UnreachableException($"{wrong.Fault}"),
    };

    /// <summary>Checks whether the clock is correct again. After a strobe it observes two periods.</summary>
    public async Task<FaultEffect> CheckCorrectedAsync(ClockFault? wrong, CancellationToken cancellation)
    {
        var start = ClockProbe.NowMs;
        var watchMs = wrong?.Fault is Fault.StrobeClock strobe ? 2.0 * strobe.PeriodMs : 0;
        var enough = wrong?.Fault is Fault.StrobeClock ? ManyReadings : FewReadings;
        ClockRange? seen = null;
        var readings = 0;
        await foreach (var reading in probe.ReadAsync(CheckTimeout, cancellation))
        {
            var isUnambiguous = IsUnambiguous(reading.Ahead, wrong?.OffsetAtMs(reading.AtMs) ?? 0);
            seen = seen?.Narrow(reading.Ahead) ?? reading.Ahead;
            if (!reading.Ahead.Meets(baseline.Widen(ToleranceMs)))
                return new FaultEffect(false, $"its clock is still wrong: {reading.Ahead} from the harness's, but {baseline} before the fault");
            readings += wrong is null || isUnambiguous ? 1 : 0;
            if (readings >= enough && reading.AtMs - start > watchMs)
                return new FaultEffect(true, $"its clock is right: {seen} from the harness's, {readings} readings");
        }

        return new FaultEffect(false, seen is null ? "it does not report its clock" : $"it is unclear whether its clock is correct: {seen} from the harness's");
    }

    private async Task<FaultEffect> CheckJumpAsync(double offsetMs, CancellationToken cancellation)
    {
        ClockRange? seen = null;
        var readings = 0;
        await foreach (var reading in probe.ReadAsync(CheckTimeout, cancellation))
        {
            seen = seen?.Narrow(reading.Ahead) ?? reading.Ahead;
            if (++readings < FewReadings)
                continue;
            if (!seen.Value.Meets(baseline.Shift(offsetMs).Widen(ToleranceMs)))
                return new FaultEffect(false, $"its clock is {seen} from the harness's, and not {offsetMs:+0;-0} ms");
            if (IsUnambiguous(seen.Value, offsetMs))
                return new FaultEffect(true, $"its clock is {seen} from the harness's, {readings} readings");
        }

        return new FaultEffect(false, seen is null ? "it does not report its clock" : $"a jump of {offsetMs:+0;-0} ms cannot be distinguished from none: its clock is {seen} from the harness's");
    }

    private async Task<FaultEffect> CheckStrobeAsync(Fault.StrobeClock strobe, CancellationToken cancellation)
    {
        var far = baseline.Shift(strobe.DeltaMs).Widen(ToleranceMs);
        var (there, back, neither) = (0, 0, 0);
        await foreach (var reading in probe.ReadAsync(CheckTimeout, cancellation))
        {
            var (isThere, isBack) = (reading.Ahead.Meets(far), reading.Ahead.Meets(baseline.Widen(ToleranceMs)));
            there += isThere && !isBack ? 1 : 0;
            back += isBack && !isThere ? 1 : 0;
            neither += isThere || isBack ? 0 : 1;
            if (there >= FewReadings && back >= FewReadings)
                break;
        }

        return new FaultEffect(
            there >= FewReadings && back >= FewReadings && neither == 0,
            $"its clock was {strobe.DeltaMs:+0;-0} ms from the harness's in {there} readings and correct in {back}"
            + (neither > 0 ? $", and had another offset in {neither}" : ""));
    }

    /// <param name="ppm">The expected rate error, parts per million.</param>
    /// <param name="scalePpm">The largest rate error that must be distinguished from the expected one. Sets the required precision.</param>
    public async Task<FaultEffect> CheckRateAsync(string clock, int ppm, int scalePpm, CancellationToken cancellation)
    {
        var roomPpm = RatePrecision * Math.Abs(scalePpm);
        ClockReading? first = null;
        (double LowPpm, double HighPpm) rate = (double.NegativeInfinity, double.PositiveInfinity);
        await foreach (var reading in probe.ReadAsync(RateTimeout, cancellation))
        {
            first ??= reading;
            if (first == reading)
                continue;
            rate = Narrow(rate, RateBetween(first, reading));
            if (rate.HighPpm - rate.LowPpm <= roomPpm)
                return CompareRate(clock, ppm, roomPpm, rate, reading.AtMs - first.AtMs);

            // One slow answer at the start would otherwise limit the precision of all that follow.
            if (reading.Ahead.WidthMs < first.Ahead.WidthMs / 4)
                first = reading;
        }

        return new FaultEffect(false, first is null ? $"it does not report its {clock}"
            : $"a rate of {ppm:+0;-0;0} ppm cannot be measured in {RateTimeout.TotalSeconds} s: "
                + $"between {rate.LowPpm:0} and {rate.HighPpm:0}");
    }

    private static FaultEffect CompareRate(string clock, int ppm, double roomPpm, (double LowPpm, double HighPpm) rate, double overMs)
    {
        var isSo = ppm >= rate.LowPpm - roomPpm && ppm <= rate.HighPpm + roomPpm;
        return new FaultEffect(isSo, $"its {clock} gained {(rate.LowPpm + rate.HighPpm) / 2:+0;-0;0} ppm (± {(rate.HighPpm - rate.LowPpm) / 2:0}) over {overMs:0} ms");
    }

    /// <summary>The lowest and highest rate that two readings allow.</summary>
    private static (double LowPpm, double HighPpm) RateBetween(ClockReading first, ClockReading last)
    {
        var (gainLowMs, gainHighMs) = (last.Ahead.LowMs - first.Ahead.HighMs, last.Ahead.HighMs - first.Ahead.LowMs);
        var (middleMs, roomMs) = (last.AtMs - first.AtMs, (first.TookMs + last.TookMs) / 2);
        var (shortMs, longMs) = (Math.Max(middleMs - roomMs, 0.001), middleMs + roomMs);
        return (gainLowMs / (gainLowMs > 0 ? longMs : shortMs) * 1e6, gainHighMs / (gainHighMs > 0 ? shortMs : longMs) * 1e6);
    }

    private static (double LowPpm, double HighPpm) Narrow((double LowPpm, double HighPpm) known, (double LowPpm, double HighPpm) newer) =>
        (Math.Max(known.LowPpm, newer.LowPpm), Math.Min(known.HighPpm, newer.HighPpm));

    /// <summary>Whether a reading is consistent with exactly one of the two cases: a correct clock, or one with this offset.</summary>
    private bool IsUnambiguous(ClockRange seen, double offMs) =>
        seen.Meets(baseline.Widen(ToleranceMs)) != seen.Meets(baseline.Shift(offMs).Widen(ToleranceMs));
}
