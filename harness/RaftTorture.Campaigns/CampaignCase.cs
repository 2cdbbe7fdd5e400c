using System.Collections.Immutable;
using System.Text.Json.Serialization;
using RaftTorture.Lockstep;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Campaigns;

/// <summary>One run of a campaign.</summary>
/// <param name="Number">Its index in the campaign, from 0. The same plan always has the same cases.</param>
/// <param name="World">The world it runs in.</param>
/// <param name="System">The system under test.</param>
/// <param name="Workload">The workload; null if the seed chooses it, or if the system's default applies.</param>
/// <param name="Nemesis">The faults; null if the seed chooses them, or if the system's default applies.</param>
/// <param name="Seed">The seed from which all other choices are derived.</param>
public sealed record CampaignCase(int Number, string World, string System, string? Workload, string? Nemesis, long Seed)
{
    /// <summary>Decides the shard. It shifts by one with each seed, so that each shard gets every system.</summary>
    public int Turn { get; init; }

    /// <summary>The finding of an earlier campaign that this case replays; null for a new seed.</summary>
    public KnownFinding? Known { get; init; }

    /// <summary>The known findings that a case of <c>rules</c> or <c>fuzz</c> replays together. The schedule sets them.</summary>
    public IReadOnlyList<KnownFinding> Replays { get; init; } = [];

    /// <summary>The method of a validation; null in any other campaign. <see cref="World"/> applies only to real-time tests.</summary>
    public Method? Method { get; init; }

    /// <summary>The name of the operation that a case of the method <c>operations</c> tests; otherwise null.</summary>
    public string? Operation { get; init; }

    /// <summary>The time that the schedule of a validation gives the case when it starts; null before that.</summary>
    public int? TimeLimitSeconds { get; init; }

    /// <summary>How much of the validation's budget was used when the case started; null before that.</summary>
    public double? StartSeconds { get; init; }

    /// <summary>The shard whose rules, activities or crash points the case tests; null for all of them.</summary>
    public Shard? Part { get; init; }

    /// <summary>For the search: what is known about each activity, by its id.</summary>
    [JsonInclude]
    internal IReadOnlyDictionary<string, ActivityMemory>? Memory { get; init; }

    /// <summary>Whether an earlier finding suggests <see cref="Scenarios.Plans.Plan.WriteBack"/> for it.</summary>
    public bool WritesBack { get; init; }

    /// <summary>Whether the case runs a second time, and alone, because its first attempt was inconclusive.</summary>
    public bool IsRepeat { get; init; }

    /// <summary>The rules that a further case of <c>rules</c> tests, because they are still undecided; null for all rules.</summary>
    public IReadOnlyList<string>? Rules { get; init; }

    /// <summary>The episodes, rules or real-time situations that earlier cases and validations have tried. They come last.</summary>
    public IReadOnlyList<string> Tried { get; init; } = [];

    /// <summary>For a case of <c>rules</c>: the tests that passed earlier in this validation, and need not run again.</summary>
    public IReadOnlyList<TestResult> Passed { get; init; } = [];

    /// <summary>The ids of expected or explained findings, with which the replays of <c>fuzz</c> compare their failures.</summary>
    public IReadOnlyList<string> Explained { get; init; } = [];

    /// <summary>
    /// Lists all cases, grouped by world. Seeds are the outer loop, so that every system has had the same number of runs whenever the time
    /// is up. Known findings come first, so that the time limit never makes one look fixed.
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
    /// The nodes of the n-th run, from 0. The sizes rotate through five, three and four, where half of the nodes are not a majority.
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
