using RaftTorture.Lockstep;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Campaigns;

/// <summary>The campaign of <c>validate</c>. A <see cref="ValidationSchedule"/> chooses its cases.</summary>
public static class Validation
{
    public const int DefaultMinutes = 10, MaxMinutes = 7 * 24 * 60;

    /// <summary>The flag that ends the whole validation at the first finding.</summary>
    public const string StopFlag = "--stop-at-violation";

    /// <summary>A GitHub matrix has at most this many jobs.</summary>
    public const int MaxShards = 256;

    /// <summary>The share of the budget for the replays. With one job, the search gets at least as much.</summary>
    internal const double ListShare = 0.35;

    /// <summary>The share of the replays' time in which a finding may be replayed more than once. The rules need the rest.</summary>
    internal const double RepeatShare = 4.0 / 7;

    /// <summary>The longest time for shrinking one real-time test.</summary>
    public static readonly TimeSpan MaxShrinkTime = TimeSpan.FromMinutes(15);

    /// <param name="world">The world of the real-time tests.</param>
    /// <param name="methods">The methods that the system supports.</param>
    /// <exception cref="PlanException">The budget is out of range.</exception>
    public static CampaignPlan Create(string name, string system, string world, double minutes, IEnumerable<Method> methods) => new()
    {
        Name = name,
        Systems = [system],
        Worlds = [world],
        BudgetMinutes = minutes is >= 1 and <= MaxMinutes
            ? minutes
            : throw new PlanException($"a budget of {minutes} minutes is out of range: give 1 to {MaxMinutes}, which is a week"),
        Methods = [.. methods],
        Subjects = [.. Shard.Whole.Rules, .. Shard.Whole.Activities, .. Shard.Whole.Operations],
    };

    public static string Word(this Method method) => method == Method.Check ? "target check" : $"{method}".ToLowerInvariant();

    /// <summary>The usual time limit of a case. The schedule gives the search and the rules more if it can.</summary>
    public static int TimeLimitSeconds(CampaignPlan plan, Method method)
    {
        var budget = (int)(60 * plan.BudgetMinutes);
        return method is Method.Run or Method.Operations ? Math.Min(budget * 15 / 100, 60) : (int)Math.Round(budget * ListShare);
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
