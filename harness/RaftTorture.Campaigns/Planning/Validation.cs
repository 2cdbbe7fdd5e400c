namespace RaftTorture.Campaigns;

/// <summary>The campaign of <c>validate</c>. Its <see cref="Suite"/> lists its cases.</summary>
public static class Validation
{
    public const int DefaultMinutes = 10, MaxMinutes = 7 * 24 * 60;

    /// <summary>The flag that ends the whole validation at the first finding.</summary>
    public const string StopFlag = "--stop-at-violation";

    /// <summary>A GitHub matrix has at most this many jobs.</summary>
    public const int MaxShards = 256;

    /// <summary>The most of a budget that one real-time test may take. As much is left for triage, so that one can be repeated.</summary>
    private const double ShareOfRun = 0.15;

    private const int MaxRunSeconds = 60, MaxTriageMinutes = 5;

    /// <summary>The longest time for shrinking one real-time test.</summary>
    public static readonly TimeSpan MaxShrinkTime = TimeSpan.FromMinutes(15);

    /// <param name="world">The world of the real-time tests.</param>
    /// <param name="minutes">The hard limit; null to run the suite to its end, and the search until the default has passed.</param>
    /// <param name="methods">The methods that the system supports.</param>
    /// <exception cref="PlanException">The budget is out of range.</exception>
    public static CampaignPlan Create(string name, string system, string world, double? minutes, IEnumerable<Method> methods) => new()
    {
        Name = name,
        Systems = [system],
        Worlds = [world],
        RunsToEnd = minutes is null,
        BudgetMinutes = minutes is null or (>= 1 and <= MaxMinutes)
            ? minutes ?? DefaultMinutes
            : throw new PlanException($"a budget of {minutes} minutes is out of range: give 1 to {MaxMinutes}, which is a week"),
        Methods = [.. methods],
        Subjects = [.. Shard.Whole.Rules, .. Shard.Whole.Activities, .. Shard.Whole.Operations],
    };

    public static string Word(this Method method) => method == Method.Check ? "target check" : $"{method}".ToLowerInvariant();

    /// <summary>The time limit of a real-time test, which is shorter in a short budget.</summary>
    public static int RunSeconds(CampaignPlan plan) => Math.Min((int)(ShareOfRun * 60 * plan.BudgetMinutes), MaxRunSeconds);

    /// <summary>When the search begins no further test. A hard limit leaves time to triage the last failures.</summary>
    public static TimeSpan SearchEnd(CampaignPlan plan)
    {
        var triageMinutes = plan.RunsToEnd ? 0 : Math.Min(ShareOfRun * plan.BudgetMinutes, MaxTriageMinutes);
        return TimeSpan.FromMinutes(plan.IsQuick ? 0 : plan.BudgetMinutes - triageMinutes);
    }

    /// <summary>Says what it runs, as in "the suite and a search, for at most 30 min".</summary>
    public static string Describe(CampaignPlan plan)
    {
        var limit = plan.RunsToEnd ? "" : $", for at most {plan.BudgetMinutes} min";
        if (plan.IsQuick)
            return $"only the suite{limit}";
        return plan.RunsToEnd ? $"the suite, and a search until minute {plan.BudgetMinutes}" : $"the suite and a search{limit}";
    }

    /// <summary>
    /// Rotates through the default load and the others. The rotation shifts, so that no load always gets the same cluster size.
    /// </summary>
    /// <returns>Null for the default.</returns>
    internal static RunLoad? LoadOf(CampaignPlan plan, int number)
    {
        var count = 1 + (plan.Loads?.Count ?? 0);
        var turn = (number + (count % 3 == 0 ? number / count : 0)) % count;
        return turn == 0 ? null : plan.Loads![turn - 1];
    }
}

/// <summary>A workload or nemesis that real-time tests use besides the default, because the target file supports it.</summary>
/// <param name="Workload">Null for the default.</param>
/// <param name="Nemesis">As for <c>--nemesis</c>; null for the default.</param>
public sealed record RunLoad(string? Workload, string? Nemesis);
