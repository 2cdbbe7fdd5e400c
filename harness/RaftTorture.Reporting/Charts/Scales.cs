namespace RaftTorture.Reporting.Charts;

/// <summary>A vertical axis.</summary>
/// <param name="Fraction">The position of a value: 0 at the bottom, 1 at the top.</param>
/// <param name="Ticks">The values with a grid line and a label, from the bottom up.</param>
public sealed record Scale(Func<double, double> Fraction, IReadOnlyList<(double Value, string Label)> Ticks)
{
    /// <summary>From zero to a round number above the greatest value.</summary>
    public static Scale Linear(double greatest)
    {
        const int steps = 4;
        var step = RoundStep.AtLeast(Math.Max(greatest, 1) / steps);
        var ticks = Enumerable.Range(0, steps + 1).Select(n => (n * step, $"{n * step:#,0.#}"));
        return new(value => Math.Clamp(value / (step * steps), 0, 1), [.. ticks]);
    }

    /// <summary>For durations in nanoseconds. It shows both a millisecond and a timeout.</summary>
    public static Scale Logarithmic(double leastNs, double greatestNs)
    {
        var lowest = (int)Math.Floor(Log(leastNs));
        var decades = Math.Max(1, (int)Math.Ceiling(Log(greatestNs)) - lowest);
        var ticks = Enumerable.Range(lowest, decades + 1).Select(power => Math.Pow(10, power));
        return new(value => Math.Clamp((Log(value) - lowest) / decades, 0, 1), [.. ticks.Select(ns => (ns, Duration.Of(ns)))]);

        static double Log(double ns) => Math.Log10(Math.Max(1, ns));
    }
}

/// <summary>Round step sizes: 1, 2 or 5 times a power of ten.</summary>
internal static class RoundStep
{
    public static double AtLeast(double step)
    {
        var power = Math.Pow(10, Math.Floor(Math.Log10(step)));
        return (step / power) switch
        {
            <= 1 => power,
            <= 2 => 2 * power,
            <= 5 => 5 * power,
            _ => 10 * power,
        };
    }
}
