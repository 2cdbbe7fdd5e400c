namespace RaftTorture.Scenarios.Faults;

/// <summary>Divides the fault families of a plan into groups that are active one after the other (<c>--nemesis-stable-period</c>).</summary>
/// <remarks>
/// If many families were active at once, the cluster would hardly ever be available, and the run would show nothing. So a large set is divided into
/// groups of up to four, and each group gets a turn within the time limit. Up to seven families are active at once, unless the plan sets a period.
/// </remarks>
public static class FamilyGroups
{
    /// <summary>Up to this number, all families are active at once if the plan sets no period.</summary>
    public const int MostAtOnce = 7;

    /// <summary>The size of a group if there are more.</summary>
    public const int Usual = 4;

    /// <summary>The longest default period.</summary>
    private const double LongestPeriodSeconds = 30;

    /// <summary>The length of a turn in seconds; 0 if all families are active at once.</summary>
    /// <param name="plan">Its time limit, and its period if it sets one.</param>
    /// <param name="count">The number of fault families and sequences in the plan.</param>
    public static double PeriodSeconds(Plan plan, int count)
    {
        if (count == 0 || plan.NemesisStablePeriodSeconds > 0)
            return count == 0 ? 0 : plan.NemesisStablePeriodSeconds;
        if (count <= MostAtOnce)
            return 0;
        var turns = Turns(count, Usual);
        var rounds = Math.Max(1, Math.Ceiling(plan.TimeLimitSeconds / (turns * LongestPeriodSeconds)));
        return plan.TimeLimitSeconds / (turns * rounds);
    }

    /// <summary>The groups in order, each a list of family indexes. A round contains every family once, and each round is shuffled again.</summary>
    /// <param name="periods">The number of turns. Each family is in at least one of them.</param>
    /// <param name="random">Shuffles the families.</param>
    public static ImmutableArray<ImmutableArray<int>> Divide(int count, int periods, SeededRandom random)
    {
        var size = Math.Max((count + periods - 1) / periods, Math.Min(Usual, (count + 1) / 2));
        var groups = new List<ImmutableArray<int>>();
        while (groups.Count < periods)
            groups.AddRange(Split(random.Shuffle(Enumerable.Range(0, count)), Turns(count, size)));
        return [.. groups.Take(periods)];
    }

    /// <summary>The groups of a plan: one for each full period within its time limit.</summary>
    public static ImmutableArray<ImmutableArray<int>> Divide(Plan plan, int count, SeededRandom random) =>
        Divide(count, Math.Max(1, (int)Math.Floor((plan.TimeLimitSeconds / PeriodSeconds(plan, count)) + 1e-9)), random);

    private static int Turns(int count, int size) => (count + size - 1) / size;

    /// <summary>Parts whose sizes differ by at most one.</summary>
    private static IEnumerable<ImmutableArray<int>> Split(int[] families, int parts) =>
        Enumerable.Range(0, parts).Select(part => ImmutableArray.Create(families.AsSpan((families.Length * part / parts)..(families.Length * (part + 1) / parts))));
}
