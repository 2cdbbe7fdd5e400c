using System.Collections.Immutable;

namespace RaftTorture.Campaigns;

/// <summary>
/// The plan of a campaign. It runs each seed with each system in each world, and in real worlds also with each workload and nemesis.
/// </summary>
public sealed record CampaignPlan
{
    /// <summary>The simulated world, where the seed also decides the workload and the faults.</summary>
    public const string SimulatedWorld = "sim";

    /// <summary>A campaign lists all its runs in memory before it starts the first. This many fit in 512 MiB.</summary>
    private const int MaxRuns = 500_000;

    /// <summary>These fields are null unless the plan sets them, so that <see cref="Defaults"/> can fill them in.</summary>
    private readonly ImmutableArray<string>? _worlds, _workloads, _nemeses;
    private readonly long? _firstSeed;
    /// <summary>The folder of the campaign in the store.</summary>
    public string Name { get; init; } = "campaign";

    public long FirstSeed { get => _firstSeed ?? Defaults?.FirstSeed ?? 1; init => _firstSeed = value; }

    /// <summary>The maximum number of seeds. The time may be up earlier.</summary>
    public int Seeds { get; init; } = 100;

    public ImmutableArray<string> Worlds { get => _worlds ?? Defaults?.Worlds ?? [SimulatedWorld]; init => _worlds = value; }

    /// <summary>The systems under test.</summary>
    public ImmutableArray<string> Systems { get; init; } = [Plan.ReferenceSystem];

    /// <summary>The versions in which each system is tested. With any, the systems must be target files.</summary>
    public ImmutableArray<string> Versions { get; init; } = [];

    /// <summary>Systems with a known bug. If the campaign does not find those bugs, its valid results prove little.</summary>
    public ImmutableArray<string> Controls { get; init; } = [];

    /// <summary>The workloads of real runs; empty if each system keeps its own default.</summary>
    public ImmutableArray<string> Workloads
    {
        get => _workloads ?? Defaults?.Workloads ?? [PlanDefaults.Mixed];
        init => _workloads = value;
    }

    /// <summary>The values of <c>run --nemesis</c> for real runs; empty if each system keeps its own default.</summary>
    public ImmutableArray<string> Nemeses { get => _nemeses ?? Defaults?.Nemeses ?? [PlanDefaults.Paced]; init => _nemeses = value; }

    /// <summary>The time limit for running and shrinking together, in minutes.</summary>
    public double BudgetMinutes { get; init; } = 60;

    /// <summary>How often a failure in a real world is repeated to measure how often it occurs. The verdict does not change.</summary>
    public int Reruns { get; init; } = 3;

    /// <summary>Flags of <c>run</c> for real worlds, such as <c>--time-limit=30</c>.</summary>
    public ImmutableArray<string> RunFlags { get; init; } = [];

    /// <summary>The findings of earlier campaigns, which are replayed first; null for none. A plan file cannot set them.</summary>
    [JsonInclude]
    internal IReadOnlyList<Reproducer>? Known { get; init; }

    /// <summary>The failures that earlier campaigns have recorded for this build and its baseline; null for none.</summary>
    [JsonInclude]
    internal IReadOnlyList<TestResult>? Earlier { get; init; }

    /// <summary>The <see cref="TriedTests"/> of earlier validations; null for none.</summary>
    [JsonInclude]
    internal IReadOnlyList<string>? Tried { get; init; }

    /// <summary>For each activity, the <see cref="Lockstep.Fuzz.ActivityMemory.Ages"/> of its fault classes; null for none.</summary>
    [JsonInclude]
    internal IReadOnlyDictionary<string, IReadOnlyDictionary<string, int>>? ClassAges { get; init; }

    /// <summary>The fingerprint of the tested build, which each of its results carries.</summary>
    [JsonInclude]
    internal string? Build { get; init; }

    /// <summary>The older build with which a validation compares its failures; null for none.</summary>
    [JsonInclude]
    internal Baseline? Baseline { get; init; }

    /// <summary>The ids of the saved reproducers that the checkout of the baseline lacks; null without such a checkout.</summary>
    [JsonInclude]
    internal IReadOnlyList<string>? AddedReproducers { get; init; }

    /// <summary>The commit of the system under test; null if it is not known.</summary>
    [JsonInclude]
    internal string? Commit { get; init; }

    /// <summary>The working directory, relative to the root of the repository of <see cref="Commit"/>.</summary>
    [JsonInclude]
    internal string? Folder { get; init; }

    /// <summary>Why no power cut can test a system that keeps data, and what to do about it; otherwise null.</summary>
    [JsonInclude]
    internal string? WhyNoPowerCuts { get; init; }

    /// <summary>The methods of a <see cref="Validation"/>; null for any other campaign. A plan file cannot set them.</summary>
    [JsonInclude]
    internal IReadOnlyList<Method>? Methods { get; init; }

    /// <summary>The rules, activities and operations that a validation owes; null if it owes those that its results name.</summary>
    [JsonInclude]
    internal IReadOnlyList<string>? Subjects { get; init; }

    /// <summary>Whether it is a <see cref="Retest"/>.</summary>
    [JsonInclude]
    internal bool IsRetest { get; init; }

    /// <summary>Whether a validation has no hard limit, so that <see cref="BudgetMinutes"/> only ends its search.</summary>
    [JsonInclude]
    internal bool RunsToEnd { get; init; }

    /// <summary>Whether a validation has no search.</summary>
    [JsonInclude]
    internal bool IsQuick { get; init; }

    /// <summary>Whether the trend has a later commit, as during a bisection. A finding that this commit lacks is not fixed then.</summary>
    [JsonInclude]
    internal bool IsBeforeTrend { get; init; }

    /// <summary>The expected ids of real-time findings that were fixed in an earlier validation; null for none.</summary>
    [JsonInclude]
    internal IReadOnlyList<string>? Lapsed { get; init; }

    /// <summary>The workloads and faults that a validation's real-time tests use besides the default; null for none.</summary>
    [JsonInclude]
    internal IReadOnlyList<RunLoad>? Loads { get; init; }

    /// <summary>Why a validation cannot run some of the operation tests, by their names; null in any other campaign.</summary>
    [JsonInclude]
    internal IReadOnlyDictionary<string, string>? SkippedOperations { get; init; }

    /// <summary>The values of the system's options that a validation does not select, as <c>reads=lease</c>; null for none.</summary>
    [JsonInclude]
    internal IReadOnlyList<string>? UntestedOptions { get; init; }

    /// <summary>The findings and gaps that the target file of a validation expects; null for none.</summary>
    [JsonInclude]
    internal Expectations? Expected { get; init; }

    /// <summary>What the user of a validation can change.</summary>
    [JsonInclude]
    internal Audience Audience { get; init; } = new(SystemSource.TargetFile);

    /// <summary>Supplies the values that this plan does not set. When a campaign resumes, it is the plan that it began with.</summary>
    internal CampaignPlan? Defaults { get; init; }

    /// <summary>Whether its flags set the nodes, so that the cluster size does not vary with the seed.</summary>
    internal bool SetsNodes =>
        RunFlags.Any(flag => flag.Split('=')[0] is "--node-count" or "--nodes" or "--nodes-file" or "--node" or "-n" or "--plan");

    /// <summary>The flags of a validation that configure the nodes.</summary>
    internal IEnumerable<string> Options =>
        RunFlags.Where(flag => Methods is not null && flag.Split('=')[0] is "--node-arg" or "--system-option" or "--snapshot-threshold");

    /// <summary>Whether the user has chosen the first seed, so that it does not continue a trend.</summary>
    internal bool NamesFirstSeed => _firstSeed is not null;

    /// <summary>Whether the plan itself sets its worlds, its workloads and its nemeses.</summary>
    internal (bool Worlds, bool Workloads, bool Nemeses) Has => (_worlds is not null, _workloads is not null, _nemeses is not null);

    /// <summary>
    /// Returns the same plan with one system for each version, such as <c>my-raft.yaml@1.3</c> and <c>my-raft.yaml@1.4</c>.
    /// </summary>
    public CampaignPlan InVersions() => Versions.IsEmpty ? this : this with
    {
        Systems = [.. Systems.SelectMany(system => Versions.Select(version => $"{system}@{version}"))],
        Versions = [],
    };

    /// <summary>The plan with saved reproducers among its known findings. They replace those of the trend with the same id.</summary>
    public CampaignPlan WithSaved(IReadOnlyList<Reproducer> saved) =>
        saved is [] ? this : this with { Known = [.. saved.UnionBy(Known ?? [], finding => finding.Id)] };

    /// <summary>Only what the user has chosen. The rest comes from the trend, the build and the machine.</summary>
    internal CampaignPlan Choices() => new()
    {
        Name = Name,
        FirstSeed = FirstSeed,
        Seeds = Methods is null ? Seeds : 0,
        Worlds = Worlds,
        Systems = Systems,
        Controls = Controls,
        Workloads = Workloads,
        Nemeses = Nemeses,
        BudgetMinutes = BudgetMinutes,
        Reruns = Reruns,
        RunFlags = RunFlags,
        IsRetest = IsRetest,
        IsQuick = IsQuick,
        Baseline = Baseline is null ? null : new(Baseline.Version, null),
    };

    /// <summary>The options with which a finding was found, and which this plan lacks. Its replays then show no fix.</summary>
    internal IEnumerable<string> MissingOptions(Reproducer known) => (known.Options ?? []).Except(Options);

    public bool IsControl(string system) => Controls.Contains(system);

    /// <summary>Invalid values, one message each. Whether the systems and worlds are available is checked by the runner.</summary>
    public IEnumerable<string> Problems()
    {
        if (!Plan.CanBeFolder(Name))
            yield return $"the name '{Name}' cannot be a folder: use letters, digits and dashes";
        if (Seeds < 1)
            yield return $"seeds must be at least 1, not {Seeds}";
        var runsPerSeed = CampaignCase.Of(InVersions() with { Seeds = 1, Known = null }).Count;
        if ((long)Seeds * runsPerSeed > MaxRuns)
            yield return $"seeds must be at most {MaxRuns / runsPerSeed}, not {Seeds}, because a campaign has at most {MaxRuns} runs";
        if (FirstSeed < 0)
            yield return $"first-seed must be at least 0, not {FirstSeed}";
        if (BudgetMinutes is not (>= 1 and <= int.MaxValue))
            yield return $"budget-minutes must be at least 1 and at most {int.MaxValue}, not {BudgetMinutes}";
        if (Reruns < 0)
            yield return $"reruns must be at least 0, not {Reruns}";
        if (Systems.IsEmpty && Controls.IsEmpty)
            yield return "the plan has no system: list one under 'systems', such as reference";
        foreach (var (field, names) in new[] { ("worlds", Worlds), ("workloads", Workloads), ("nemeses", Nemeses) })
        {
            if (names.IsEmpty)
                yield return $"{field} is empty: name at least one, or leave it out";
        }

        foreach (var twice in Systems.Concat(Controls).GroupBy(name => name, StringComparer.Ordinal).Where(group => group.Count() > 1))
            yield return $"the system {twice.Key} is named twice";
        foreach (var world in Worlds.Where(world => world != SimulatedWorld && !WorldCatalog.Names.Contains(world)))
            yield return $"unknown world '{world}': choose one of {SimulatedWorld}, {string.Join(", ", WorldCatalog.Names)}";
    }
}

/// <summary>An older build with which a validation compares its failures.</summary>
/// <param name="Version">As after the <c>@</c> of a system: a version, an image tag or a path.</param>
/// <param name="Fingerprint">Names that build in results, because a path may hold another one tomorrow.</param>
public sealed record Baseline(string Version, string? Fingerprint);
