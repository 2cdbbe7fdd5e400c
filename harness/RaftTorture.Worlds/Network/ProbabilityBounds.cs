namespace RaftTorture.Worlds.Network;

/// <summary>Decides which counts of random events are plausible. It is wrong in about one of a million checks.</summary>
/// <remarks>
/// Uses Bernstein's inequality (1924), which holds for any number of samples, not only for large ones. Correlated samples count less: n samples with
/// correlation r are worth about n (1 - r) / (1 + r).
/// </remarks>
internal static class ProbabilityBounds
{
    /// <summary>The confidence term of the inequality for a two-sided error probability of 10^-6: ln(2 / 10^-6).</summary>
    private const double LogOdds = 14.5;

    /// <summary>The minimum and maximum plausible number of events among a number of samples. The minimum is at least 1.</summary>
    public static (int Least, int Most) Range(int count, double percent, double correlationPercent)
    {
        var (share, worth) = (percent / 100, Worth(correlationPercent));
        var (mean, variance) = (count * share, count * share * (1 - share) / worth);
        var slack = (LogOdds / 3 / worth) + Math.Sqrt((LogOdds * LogOdds / 9 / worth / worth) + (2 * LogOdds * variance));
        return ((int)Math.Max(1, Math.Floor(mean - slack)), (int)Math.Min(count, Math.Ceiling(mean + slack)));
    }

    /// <summary>The number of samples needed to observe the event at least once.</summary>
    public static int CountToSeeOne(double percent, double correlationPercent) =>
        (int)Math.Ceiling(LogOdds * 100 / percent / Worth(correlationPercent));

    /// <summary>The number of samples needed to observe at least one without the event, such as one arrival despite losses.</summary>
    public static int CountToMissOne(double percent, double correlationPercent) =>
        percent <= 0 ? 1 : (int)Math.Ceiling(LogOdds / -Math.Log(Math.Clamp(percent / 100, 1e-6, 0.99)) / Worth(correlationPercent));

    private static double Worth(double correlationPercent)
    {
        var correlation = Math.Clamp(correlationPercent / 100, 0, 0.99);
        return (1 - correlation) / (1 + correlation);
    }
}
