using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Campaigns;

/// <summary>A way to test a system. Each is a command of the same name; <see cref="Check"/> is <c>target check</c>.</summary>
public enum Method
{
    Check,
    Rules,
    Fuzz,
    Run,
    Points,

    /// <summary>The tests of <c>run --operation</c>.</summary>
    Operations,
}

/// <summary>The campaign of <c>validate</c>: its cases, which depend only on the plan.</summary>
/// <remarks>There are more cases than any budget allows. <see cref="ValidationSchedule"/> takes as many as it needs.</remarks>
public static class Validation
{
    public const int DefaultMinutes = 10, MaxMinutes = 7 * 24 * 60;

    /// <summary>The smallest budget that includes <c>points</c>. A system has hundreds of crash points, and each takes seconds.</summary>
    public const int MinutesForPoints = 60;

    /// <summary>The flag that ends the whole validation at the first finding.</summary>
    public const string StopFlag = "--stop-at-violation";

    /// <summary>A GitHub matrix has at most this many jobs.</summary>
    public const int MaxShards = 256;

    /// <summary>
    /// The share of the budget for the replays, and for the crash points. With one job, the search gets at least as much.
    /// </summary>
    internal const double ListShare = 0.35;

    /// <summary>The share of the replays' time in which a finding may be replayed more than once. The rules need the rest.</summary>
    internal const double RepeatShare = 4.0 / 7;

    /// <summary>The longest time for shrinking one real-time test.</summary>
    public static readonly TimeSpan MaxShrinkTime = TimeSpan.FromMinutes(15);

    /// <summary>Cases are numbered in blocks with this many real-time tests, two of each cluster size. Journals depend on that.</summary>
    private const int RunsOfBlock = 6;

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
        Seeds = ((int)minutes + 8) * RunsOfBlock, // This is more than the budget allows.
        Methods = [.. methods.Where(method => method != Method.Points || minutes >= MinutesForPoints)],
    };

    /// <summary>Returns the plan of a validation whose work is divided between shards. It is the same in each of them.</summary>
    /// <exception cref="PlanException">There are too many shards.</exception>
    public static CampaignPlan Divide(CampaignPlan plan, Shard shard) => shard == Shard.Whole ? plan
        : shard.Count <= MaxShards ? plan with { Shards = shard.Count }
        : throw new PlanException($"a validation must have at most {MaxShards} shards, not {shard.Count}");

    public static string Word(this Method method) => method == Method.Check ? "target check" : $"{method}".ToLowerInvariant();

    /// <summary>The usual time limit of a case. The schedule gives the search and the rules more if it can.</summary>
    public static int TimeLimitSeconds(CampaignPlan plan, Method method)
    {
        var budget = (int)(60 * plan.BudgetMinutes);
        return method is Method.Run or Method.Operations ? Math.Min(budget * 15 / 100, 60) : (int)Math.Round(budget * ListShare);
    }

    /// <summary>Lists the cases. Known findings follow <c>target check</c>, so that the time limit never makes one look fixed.</summary>
    internal static IEnumerable<CampaignCase> Cases(CampaignPlan plan)
    {
        var first = new CampaignCase(0, plan.Worlds[0], plan.Systems[0], null, null, plan.FirstSeed);
        var shards = plan.Shards ?? 1;
        var replays = (plan.Known ?? []).Where(finding => plan.Known!.First(finding.SharesReplayWith) == finding).ToList();
        var known =
            from finding in KnownFinding.InTurns(plan)
            where finding.Method != Method.Check
            select first with
            {
                Method = finding.Method,
                Seed = finding.Seed,
                Workload = finding.Workload,
                Nemesis = finding.Nemesis,
                Known = finding,
                Turn = Math.Max(0, replays.FindIndex(finding.SharesReplayWith)) % shards,
            };
        if (plan.IsRetest)
        {
            var checks = plan.Known!.Where(finding => finding.Method == Method.Check).Max(finding => finding.PassesLeft) ?? 0;
            return Enumerable.Repeat(first with { Method = Method.Check }, checks).Concat(known);
        }

        var runs = RunsOfBlock * Math.Clamp((int)plan.BudgetMinutes / DefaultMinutes, 1, 4);
        var blocks =
            from block in Enumerable.Range(0, plan.Seeds / runs * shards)
            from each in Block(block).Index()
            let number = (block * runs) + each.Item.Offset
            let load = each.Item.Method == Method.Run ? LoadOf(plan, number) : null
            select first with
            {
                Method = each.Item.Method,
                Seed = plan.FirstSeed + number,
                Workload = load?.Workload,
                Nemesis = load?.Nemesis,
                Turn = block + each.Index,
            };

        // The operations run early, but are numbered last, so that the other cases have the same numbers in every version.
        var operations = OperationTest.Names.Select((name, n) => first with { Method = Method.Operations, Operation = name, Turn = n });
        return known.Concat(blocks).Concat(operations).Prepend(first with { Method = Method.Check })
            .Where(each => each.Method is { } method && plan.Methods!.Contains(method));

        (Method Method, int Offset)[] Block(int block) =>
        [
            (Method.Rules, 0),
            (Method.Fuzz, 0),
            .. Enumerable.Range(0, runs).Select(offset => (Method.Run, offset)),
            .. block < shards ? [(Method.Points, 0)] : Array.Empty<(Method, int)>(),
        ];
    }

    /// <summary>
    /// Rotates through the default load and the others. The rotation shifts, so that no load always gets the same cluster size.
    /// </summary>
    /// <returns>Null for the default.</returns>
    private static RunLoad? LoadOf(CampaignPlan plan, int number)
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
