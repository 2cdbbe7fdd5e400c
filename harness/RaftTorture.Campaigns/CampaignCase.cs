using System.Collections.Immutable;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Campaigns;

/// <summary>One run of a campaign.</summary>
/// <param name="Number">Its index in the campaign, from 0. The same plan always has the same cases.</param>
/// <param name="World">The world it runs in.</param>
/// <param name="System">The system under test.</param>
/// <param name="Workload">The workload; null if the seed decides it, or it is the default of its system.</param>
/// <param name="Nemesis">The faults; null if the seed decides them, or they are the default of its system.</param>
/// <param name="Seed">The seed of everything else.</param>
public sealed record CampaignCase(int Number, string World, string System, string? Workload, string? Nemesis, long Seed)
{
    /// <summary>
    /// Decides the shard of the case. It shifts by one with each seed, so that a shard does not get the same systems for every seed.
    /// </summary>
    public int Turn { get; init; }

    /// <summary>The finding of an earlier campaign that it runs again; null for a new seed.</summary>
    public KnownFinding? Known { get; init; }

    /// <summary>Of a sweep of known findings, as it is run: all that it replays. Empty for any other case.</summary>
    public IReadOnlyList<KnownFinding> Replays { get; init; } = [];

    /// <summary>Null unless the campaign is a <see cref="Validation"/>. The world is that of its paced runs, for all methods.</summary>
    public Method? Method { get; init; }

    /// <summary>Of a case with a method, as it is run; null before that.</summary>
    public int? TimeLimitSeconds { get; init; }

    /// <summary>Whether it runs for a second time and alone, because the first was unresolved.</summary>
    public bool IsRepeat { get; init; }

    /// <summary>Of a sweep of rules, as it is run: those that earlier ones have left undecided; null for all.</summary>
    public IReadOnlyList<string>? Rules { get; init; }

    /// <summary>Of a search of <c>fuzz</c>, as it is run: the episodes that earlier ones have tried.</summary>
    public IReadOnlyList<string> Tried { get; init; } = [];

    /// <summary>Of a search of <c>fuzz</c>, as it is run: the ids of the findings that are expected, or were explained before.</summary>
    public IReadOnlyList<string> Explained { get; init; } = [];

    /// <summary>
    /// All cases, grouped by world. Seeds are the outer loop, so that every system has had the same number of runs whenever the time is up.
    /// Known findings come first, so that the time limit never makes one look gone.
    /// </summary>
    public static IReadOnlyList<CampaignCase> Of(CampaignPlan plan)
    {
        if (plan.Methods is not null)
            return [.. Validation.Cases(plan).Select((each, number) => each with { Number = number })];
        var cases =
            from world in plan.Worlds
            from seed in Enumerable.Range(0, plan.Seeds)
            let loads = world == CampaignPlan.SimulatedWorld ? [(null, null)] : Loads(plan)
            from kind in plan.Systems.Concat(plan.Controls).SelectMany(system => loads.Select(load => (system, load))).Index()
            let load = kind.Item.load
            select new CampaignCase(0, world, kind.Item.system, load.Workload, load.Nemesis, plan.FirstSeed + seed)
            {
                Turn = seed + kind.Index,
            };
        var known = KnownFinding.InTurns(plan).Select(finding =>
            new CampaignCase(0, finding.World, finding.System, finding.Workload, finding.Nemesis, finding.Seed) { Known = finding });
        return [.. known.Concat(cases).Select((each, number) => each with { Number = number })];
    }

    /// <summary>
    /// The cluster of the n-th run, from 0: the default size, the smallest, and an even one, in which half is not a majority.
    /// </summary>
    public static ImmutableArray<string> NodesInTurn(long number) =>
        [.. Enumerable.Range(1, (number % 3) switch { 0 => 5, 1 => 3, _ => 4 }).Select(n => $"n{n}")];

    /// <summary>The number of nodes, which varies with the seed if the nemesis is paced; null if the flags of the plan decide it.</summary>
    public int? NodesIn(CampaignPlan plan) =>
        (Method == Campaigns.Method.Run || Nemesis?.Split(',', StringSplitOptions.TrimEntries).Contains(PlanDefaults.Paced) is true)
        && !plan.RunFlags.Any(flag => flag.Split('=')[0] is "--node-count" or "--nodes" or "--nodes-file" or "--node" or "-n" or "--plan")
            ? (Known is null ? NodesInTurn(Seed - plan.FirstSeed).Length : Known.Nodes)
            : null;

    /// <summary>The flags of <c>run</c> for its world, seed, workload and nemesis.</summary>
    public IEnumerable<string> Flags() =>
    [
        "--world", World, "--seed", $"{Seed}",
        .. Workload is null ? [] : (string[])["--workload", Workload],
        .. Nemesis is null ? [] : (string[])["--nemesis", Nemesis],
    ];

    private static IEnumerable<(string? Workload, string? Nemesis)> Loads(CampaignPlan plan) =>
        plan.Workloads.DefaultIfEmpty().SelectMany(workload => plan.Nemeses.DefaultIfEmpty().Select(nemesis => (workload, nemesis)));

    public override string ToString() =>
        string.Join(' ', new[] { Method?.Word() ?? World, System, Workload, Nemesis, $"seed {Seed}" }.OfType<string>())
        + (Known is null ? "" : " (a known finding)");
}
