using System.Collections.Immutable;

namespace RaftTorture.Campaigns;

/// <summary>One run of a campaign.</summary>
/// <param name="Number">Its index in the campaign, from 0.</param>
/// <param name="Workload">The workload; null if the seed chooses it, or if the system's default applies.</param>
/// <param name="Nemesis">The faults; null if the seed chooses them, or if the system's default applies.</param>
/// <param name="Seed">The seed from which all other choices are derived.</param>
public sealed record CampaignCase(int Number, string World, string System, string? Workload, string? Nemesis, long Seed)
{
    /// <summary>Decides the shard of a campaign. It shifts by one with each seed, so that each shard gets every system.</summary>
    [JsonIgnore]
    public int Turn { get; init; }

    /// <summary>The findings that it replays; empty for a new test.</summary>
    public IReadOnlyList<Reproducer> Replays { get; init; } = [];

    /// <summary>The first of <see cref="Replays"/>; null for a new test.</summary>
    [JsonIgnore]
    public Reproducer? Known => Replays is [var first, ..] ? first : null;

    /// <summary>Whether its replays are to decide between a regression and an open bug.</summary>
    public bool IsComparison { get; init; }

    public bool IsOnBaseline { get; init; }

    /// <summary>The number of the case that it runs again; null for a first attempt.</summary>
    public int? RetryOf { get; init; }

    /// <summary>The cluster size of a real-time test; null if the flags of the plan decide it.</summary>
    public int? Nodes { get; init; }

    /// <summary>The method of a validation; null in any other campaign. <see cref="World"/> applies only to real-time tests.</summary>
    public Method? Method { get; init; }

    /// <summary>The name of the operation that a case of the method <c>operations</c> tests; otherwise null.</summary>
    public string? Operation { get; init; }

    /// <summary>The time limit of a real-time test, or how long the search may begin episodes; null for any other case.</summary>
    public int? TimeLimitSeconds { get; init; }

    /// <summary>How much of the validation's budget was used when the case started; null before that.</summary>
    public double? StartSeconds { get; init; }

    /// <summary>The shard whose rules or activities the case tests; null for all of them.</summary>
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

    /// <summary>The episodes or real-time situations that earlier cases and validations have tried. They come last.</summary>
    public IReadOnlyList<string> Tried { get; init; } = [];

    /// <summary>For a case of <c>rules</c>: the tests that passed earlier in this validation, and need not run again.</summary>
    public IReadOnlyList<TestResult> Passed { get; init; } = [];

    /// <summary>The ids of expected or explained findings, with which <c>fuzz</c> compares its failures.</summary>
    public IReadOnlyList<string> Explained { get; init; } = [];

    /// <summary>For a case of <c>fuzz</c> with a baseline: the failures and replays of both builds so far.</summary>
    public IReadOnlyList<TestResult> Compared { get; init; } = [];

    /// <summary>Whether it runs many lockstep tests.</summary>
    [JsonIgnore]
    public bool IsSweep => Method is Lockstep.Method.Rules or Lockstep.Method.Fuzz;

    [JsonIgnore]
    public bool IsSearch => Method == Lockstep.Method.Fuzz && Known is null;

    /// <summary>
    /// Lists the cases of a campaign that is no validation, grouped by world. Seeds are the outer loop, so that every system has had the
    /// same number of runs whenever the time is up. Known findings come first, so that the time limit never makes one look fixed.
    /// </summary>
    public static IReadOnlyList<CampaignCase> Of(CampaignPlan plan)
    {
        var cases =
            from world in plan.Worlds
            from seed in Enumerable.Range(0, plan.Seeds)
            let loads = world == CampaignPlan.SimulatedWorld ? [(null, null)] : Loads(plan)
            from kind in plan.Systems.Concat(plan.Controls).SelectMany(system => loads.Select(load => (system, load))).Index()
            let load = kind.Item.load
            let isPaced = load.Nemesis?.Split(',', StringSplitOptions.TrimEntries).Contains(PlanDefaults.Paced) is true
            select new CampaignCase(0, world, kind.Item.system, load.Workload, load.Nemesis, plan.FirstSeed + seed)
            {
                Turn = seed + kind.Index,
                Nodes = isPaced && !plan.SetsNodes ? NodesInTurn(seed).Length : null,
            };
        var known =
            from finding in plan.Known ?? []
            from turn in Enumerable.Range(0, finding.WantedPasses)
            orderby turn
            select Replaying([finding]) with { Nodes = plan.SetsNodes ? null : finding.Nodes };
        return [.. known.Concat(cases).Select((each, number) => each with { Number = number })];
    }

    /// <summary>
    /// The nodes of the n-th run, from 0. The sizes rotate through five, three and four, where half of the nodes are not a majority.
    /// </summary>
    public static ImmutableArray<string> NodesInTurn(long number) =>
        [.. Enumerable.Range(1, (number % 3) switch { 0 => 5, 1 => 3, _ => 4 }).Select(n => $"n{n}")];

    /// <param name="findings">Of one method. In real time they must also have the same test.</param>
    internal static CampaignCase Replaying(IReadOnlyList<Reproducer> findings)
    {
        var first = findings[0];
        return new(0, first.World, first.System, first.Workload, first.Nemesis, first.Seed)
        {
            Method = first.Method,
            Nodes = first.Nodes,
            Replays = findings,
        };
    }

    /// <summary>The reproducer that runs this real-time or simulated case again.</summary>
    public Reproducer ToReproducer(string id) => Known is { } known ? known with { Id = id, IsSaved = false } : new(id, Seed)
    {
        Method = Method is null ? null : Lockstep.Method.Run,
        World = World,
        System = System,
        Workload = Workload,
        Nemesis = Nemesis,
        Nodes = Nodes,
        TimeLimitSeconds = TimeLimitSeconds,
    };

    /// <summary>Leaves out what the suite has derived from earlier results, which would fill the journal.</summary>
    internal CampaignCase WithoutHints() => this with { Memory = null, Tried = [], Passed = [], Explained = [], Compared = [] };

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
