using System.Collections.Immutable;
using System.Text.Json.Serialization;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Campaigns;

/// <summary>
/// The plan of a campaign. It runs each seed with each system in each world, and in real worlds also with each workload and nemesis.
/// </summary>
public sealed record CampaignPlan
{
    /// <summary>The simulated world, where the seed also decides the workload and the faults.</summary>
    public const string SimulatedWorld = "sim";

    /// <summary>These fields are null unless the plan sets them, so that <see cref="Defaults"/> can fill them in.</summary>
    private readonly ImmutableArray<string>? _worlds, _workloads, _nemeses;
    private readonly long? _firstSeed;
    private readonly IReadOnlyList<KnownFinding>? _known;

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
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal IReadOnlyList<KnownFinding>? Known { get => _known ?? Defaults?.Known; init => _known = value; }

    /// <summary>The <see cref="TriedTests"/> of earlier validations; null for none.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal IReadOnlyList<string>? Tried { get => field ?? Defaults?.Tried; init; }

    /// <summary>For each activity, the <see cref="Lockstep.Fuzz.ActivityMemory.Ages"/> of its fault classes; null for none.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal IReadOnlyDictionary<string, IReadOnlyDictionary<string, int>>? ClassAges { get => field ?? Defaults?.ClassAges; init; }

    /// <summary>The older build with which a validation compares its failures; null for none.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal Baseline? Baseline { get => Defaults?.Baseline is { } known && known.IsSameBuildAs(field) ? known : field; init; }

    /// <summary>The commit of the system that a validation tests; null if it is not known.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal string? Commit { get => Defaults is { Methods: not null } begun ? begun.Commit : field; init; }

    /// <summary>Between how many shards a validation is divided; null for one, and in plans of earlier versions.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal int? Shards { get => Defaults is { Methods: not null } begun ? begun.Shards : field; init; }

    /// <summary>The methods of a <see cref="Validation"/>; null for any other campaign. A plan file cannot set them.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal IReadOnlyList<Method>? Methods { get => field is null ? null : Defaults?.Methods ?? field; init; }

    /// <summary>Whether it is a <see cref="Retest"/>.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    internal bool IsRetest { get; init; }

    /// <summary>The workloads and faults that a validation's real-time tests use besides the default; null for none.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal IReadOnlyList<RunLoad>? Loads { get => Defaults is { Methods: not null } begun ? begun.Loads : field; init; }

    /// <summary>Why a validation cannot run some of the operation tests, by their names; null in any other campaign.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal IReadOnlyDictionary<string, string>? SkippedOperations
    {
        get => Defaults is { Methods: not null } begun ? begun.SkippedOperations : field;
        init;
    }

    /// <summary>The values of the system's options that a validation does not select, as <c>reads=lease</c>; null for none.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal IReadOnlyList<string>? UntestedOptions
    {
        get => Defaults is { Methods: not null } begun ? begun.UntestedOptions : field;
        init;
    }

    /// <summary>The findings and gaps that the target file of a validation expects; null for none.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal Expectations? Expected { get => Defaults is { Methods: not null } begun ? begun.Expected : field; init; }

    /// <summary>Supplies the values that this plan does not set. When a campaign resumes, it is the plan that it began with.</summary>
    internal CampaignPlan? Defaults { get; init; }

    internal bool HasPoints => Methods?.Contains(Method.Points) is true;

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

    /// <summary>The plan with new seeds and the known findings of its systems. Unchanged if it names its first seed.</summary>
    public CampaignPlan ContinueAt(long seed, IEnumerable<KnownFinding> findings)
    {
        KnownFinding[] known = [.. findings.Where(finding => Worlds.Contains(finding.World) && Systems.Contains(finding.System))];
        var defaults = (Defaults ?? new()) with { FirstSeed = seed, Known = known.Length == 0 ? null : known };
        return _firstSeed is null ? this with { Defaults = defaults } : this;
    }

    /// <summary>The plan with saved reproducers among its known findings. They replace those of the trend with the same id.</summary>
    public CampaignPlan WithSaved(IReadOnlyList<KnownFinding> saved) => saved.Count == 0 ? this
        : this with { Defaults = (Defaults ?? new()) with { Known = [.. saved.UnionBy(Known ?? [], finding => finding.Signature)] } };

    /// <summary>
    /// Returns the plan with the tests that earlier validations have tried, which then run last. It is unchanged if it names its first
    /// seed.
    /// </summary>
    internal CampaignPlan ContinueAfter(
        IReadOnlyList<string>? tried, IReadOnlyDictionary<string, IReadOnlyDictionary<string, int>>? ages) =>
        _firstSeed is null ? this with { Defaults = (Defaults ?? new()) with { Tried = tried, ClassAges = ages } } : this;

    public bool IsControl(string system) => Controls.Contains(system);

    /// <summary>Invalid values, one message each. Whether the systems and worlds are available is checked by the runner.</summary>
    public IEnumerable<string> Problems()
    {
        if (!Plan.CanBeFolder(Name))
            yield return $"the name '{Name}' cannot be a folder: use letters, digits and dashes";
        if (Seeds < 1)
            yield return $"seeds must be at least 1, not {Seeds}";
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
