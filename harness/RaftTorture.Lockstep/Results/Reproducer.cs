using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Serialization;
using RaftTorture.Lockstep.Fuzz;

namespace RaftTorture.Lockstep;

/// <summary>A way to test a system. Each is a command of the same name; <see cref="Check"/> is <c>target check</c>.</summary>
public enum Method
{
    Check,
    Rules,
    Fuzz,
    Run,

    /// <summary>Only stored validations have it.</summary>
    Points,

    /// <summary>The tests of <c>run --operation</c>.</summary>
    Operations,
}

/// <summary>The one test that shows a finding. Users save it as YAML, and the trend keeps it for the next night.</summary>
public sealed record Reproducer(string Id, long Seed)
{
    /// <summary>The entry of <see cref="Needs"/> for a real power cut.</summary>
    public const string PowerCut = "power";

    /// <summary>File systems allow 255 bytes. The id is in the file, so its name may be shorter.</summary>
    private const int MaxNameLength = 200;

    /// <summary>The method that replays it; null for a run of a campaign.</summary>
    public Method? Method { get; init; }

    public string World { get; init; } = "";

    public string System { get; init; } = "";

    public string? Title { get; init; }

    public TriggerEvidence? Trigger { get; init; }

    /// <summary>How often its replays have failed; null if that was not measured.</summary>
    public FailureRate? Rate { get; init; }

    /// <summary>A run of it that failed under the seeded scheduler; null if there is none. Its replays then use the kernel's.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RunRecording? Recording { get; init; }

    /// <summary>The fingerprint of the build on which it last failed; null if that is not known.</summary>
    public string? FailedOn { get; init; }

    /// <summary>The hash of each file that this build read only after its start, by its path; null for none.</summary>
    public IReadOnlyDictionary<string, string>? FailedWith { get; init; }

    /// <summary>The flags for the nodes with which it was found, such as <c>--node-arg=--fast</c>; null for none.</summary>
    public IReadOnlyList<string>? Options { get; init; }

    /// <summary>False if it was an open bug or unconfirmed when it last failed.</summary>
    public bool IsBlamed { get; init; } = true;

    /// <summary>What a replay must have in order to count, such as a power cut; null if that was not recorded.</summary>
    public IReadOnlyList<string>? Needs { get; init; }

    /// <summary>For <c>fuzz</c>: the episodes, which run on one cluster.</summary>
    public IReadOnlyList<string> Episodes { get; init; } = [];

    /// <summary>What the numbered step of each fault was, such as the rename of a snapshot file; empty if that is not known.</summary>
    public IReadOnlyList<string> Steps { get; init; } = [];

    /// <summary>Overrides the snapshot threshold of the plan, unless it is null.</summary>
    public int? SnapshotThreshold { get; init; }

    public string? RuleName { get; init; }

    /// <summary>The number of the rule's trial that has failed; null if that is not known.</summary>
    public int? Trial { get; init; }

    /// <inheritdoc cref="Scenarios.Plans.Plan.AfterRules"/>
    public IReadOnlyList<string> AfterRules { get; init; } = [];

    /// <inheritdoc cref="Scenarios.Plans.Plan.WriteBack"/>
    public bool WritesBack { get; init; }

    /// <summary>The text of a real-time test's plan; null if its seed and the following fields define the test.</summary>
    public string? Plan { get; init; }

    public string? Workload { get; init; }

    public string? Nemesis { get; init; }

    /// <summary>The cluster size of a real-time test; null if the flags of the campaign decide it.</summary>
    public int? Nodes { get; init; }

    public int? TimeLimitSeconds { get; init; }

    /// <summary>Whether it was read from a file, whose id it keeps.</summary>
    public bool IsSaved { get; init; }

    /// <summary>How many replays must pass in the campaign that replays it.</summary>
    public int WantedPasses { get; init; } = 1;

    /// <summary>Identifies what it runs. Reproducers with the same test share their replays.</summary>
    [JsonIgnore]
    public string Test => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Method switch
    {
        Lockstep.Method.Fuzz => $"{string.Join(';', Episodes)} {WritesBack}",
        Lockstep.Method.Rules => $"{RuleName} {Trial} {string.Join(',', AfterRules)} {WritesBack}",
        Lockstep.Method.Check => Id, // The check goes on after a failed step, so it can pass for one finding and fail for another.
        null => $"{World} {System} {Seed} {Workload} {Nemesis}",
        _ => Plan ?? $"{Seed} {Workload} {Nemesis} {Nodes}",
    })), 0, 8);

    /// <summary>The rule, the activity or the operation that it tests; null for any other test.</summary>
    [JsonIgnore]
    public string? Subject => RuleName ?? (Episodes is [.., var last] ? last.Split(':', ' ')[0] : null)
        ?? OperationTest.Names.FirstOrDefault(name => Id.StartsWith($"{name}-", StringComparison.Ordinal));

    [JsonIgnore]
    public string FileName => $"{Id[..Math.Min(Id.Length, MaxNameLength)]}.yaml";

    /// <summary>Whether <c>fuzz</c> hit it, but no replay did. Passing replays then say nothing about a fix.</summary>
    [JsonIgnore]
    public bool NeverReproduced => this is { Method: Lockstep.Method.Fuzz, Rate: { Runs: > 0, Failed: 0 } };

    /// <summary>How many replays must pass on one build. One simulated run is enough, because the simulator is deterministic.</summary>
    [JsonIgnore]
    public int PassesToClear => World == "sim"
        ? 1
        : FailureRate.PassesToClear(Method == Lockstep.Method.Check ? new(3, 3) : Rate);

    /// <summary>The <see cref="Recording"/>, unless a user has changed the test since.</summary>
    [JsonIgnore]
    public RunRecording? OwnRecording => Recording?.Test == Test ? Recording : null;

    /// <summary>Whether its recording has the same steps as another one's. Such a replay says nothing about a rate.</summary>
    public bool Repeats(Reproducer? earlier) => Recording is not null && Recording.Steps == earlier?.Recording?.Steps;

    /// <summary>The scheduler under which it has failed, and with which its rate was measured.</summary>
    internal string Scheduler => Recording is null ? Schedulers.Kernel : Schedulers.Seeded;

    internal Rule? Rule => Lockstep.Rule.Find(RuleName);

    /// <summary>Whether a pass in lockstep needs a real power cut. With kill -9 in its place, it would pass even without a fix.</summary>
    internal bool NeedsPowerCut
    {
        get
        {
            if (Episodes is not [])
                return EpisodeTriggers.Of(ParseEpisodes()).WithImplied().HasFlag(TriggerClass.PowerCut);

            // A reproducer that does not say what its rule's restart was may have had a power cut.
            var isRestartUnknown = Rule is { RestartsNodes: true } && Trigger is { Classes: TriggerClass.None, IsTested: false };
            return (Needs?.Contains(PowerCut) ?? isRestartUnknown) || Trigger?.Classes.WithImplied().HasFlag(TriggerClass.PowerCut) is true;
        }
    }

    internal ImmutableArray<Episode> ParseEpisodes() => [.. Episodes.Select(Episode.Parse)];
}

/// <summary>How many runs of a test have failed, out of how many.</summary>
public sealed record FailureRate(int Failed, int Runs)
{
    /// <summary>
    /// Returns how many replays must pass to confirm a fix. A bug that is still there passes them all with a probability below 5%.
    /// </summary>
    /// <param name="rate">Null if it was not measured. The default is 3 of 10.</param>
    public static int PassesToClear(FailureRate? rate)
    {
        const double falseShare = 0.05, maxPasses = 30;
        var (failed, runs) = rate is { Runs: > 0 } ? rate : new(3, 10);

        // One run is added, so that a rate such as 3 of 3 does not count as certain.
        return (int)Math.Min(Math.Ceiling(Math.Log(falseShare) / Math.Log(1 - (Math.Max(failed, 0.5) / (runs + 1)))), maxPasses);
    }

    /// <summary>Such as <c>7 of 10</c>.</summary>
    public override string ToString() => $"{Failed} of {Runs}";
}
