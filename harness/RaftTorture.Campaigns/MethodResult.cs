using System.Text.Json.Serialization;
using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Campaigns;

/// <summary>What one method of a validation has found, what it has tested, and what it lacked.</summary>
public sealed record MethodResult
{
    /// <summary>How much of the budget was used when it ended. A resumed validation goes on from there.</summary>
    public double SpentSeconds { get; init; }

    /// <summary>Whether it did not come to its end, by an interruption or by a failure of the harness. It runs again.</summary>
    public bool IsInterrupted { get; init; }

    /// <summary>Whether its method cannot run here, or not with this system. The sentence of the result says why.</summary>
    public bool IsLeftOut { get; init; }

    /// <summary>Whether the cluster could not be started or spoken to. After the check, that ends the validation.</summary>
    public bool IsUnusable { get; init; }

    /// <summary>The first wrong step of the check that is no finding, or null. The validation is not valid then.</summary>
    public string? FailedStep { get; init; }

    /// <summary>
    /// What its trials have shown, for the verdict. Null if the other fields say all, as for the check, and in files of earlier versions.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<LedgerEntry>? Ledger { get; init; }

    /// <summary>At least one for each different failure.</summary>
    [JsonPropertyName("sightings")]
    public IReadOnlyList<Occurrence> Occurrences { get; init; } = [];

    /// <summary>Of a sweep that replays known findings: one for each. Null for any other case.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ReplayResult>? Replays { get; init; }

    /// <summary>Its rules, activities or strikes; of the check of a description, the lines of its steps if one was wrong.</summary>
    public IReadOnlyList<TestedItem> Items { get; init; } = [];

    /// <summary>What the system, its description or the machine lacks, by the ids of <see cref="Prerequisite"/>.</summary>
    public IReadOnlyList<string> Lacks { get; init; } = [];

    /// <summary>What its world has ignored of the system's description, such as the settings of a container.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>The size of the cluster of a paced run.</summary>
    public int? Nodes { get; init; }
}

/// <summary>A rule, an activity or a strike, as one case has tested it.</summary>
/// <param name="Why">The evidence, the failure, or why it was not tested.</param>
public sealed record TestedItem(string Name, Validity Validity, string Why)
{
    internal bool HasPassed => Validity == Validity.Valid;

    /// <summary>Whether it needs something that is missing, so that more time would not test it.</summary>
    public bool IsSkipped { get; init; }

    /// <summary>Whether the time was up before it had all its attempts.</summary>
    public bool LackedTime { get; init; }

    /// <summary>A habit or an answer of the system that was seen to be in its way; null for none. More time would not remove it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Obstacle { get; init; }

    /// <summary>Of an activity: for each accident, the steps at which it was seen to hit.</summary>
    public IReadOnlyDictionary<string, int> Accidents { get; init; } = new Dictionary<string, int>();

    /// <summary>Of an activity: how many pairs of a step and an accident it has; 0 if that is not known.</summary>
    public int Pairs { get; init; }

    /// <summary>Of an activity: the episodes of those that were seen to hit. Later searches try them last.</summary>
    public IReadOnlyList<string> Tried { get; init; } = [];

    /// <summary>Of an activity: how many drawn episodes with several accidents were seen to hit. There is no end to those.</summary>
    public int Combined { get; init; }

    /// <summary>Null unless it is an activity. Journals of earlier versions lack it too.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ClassCoverage? Coverage { get; init; }
}

/// <summary>A failure as one method has met it.</summary>
/// <param name="Where">The rule, the episode, the seed or the strike.</param>
/// <param name="Cause">The broken rule or the crash; for a real-time run it may be a guess.</param>
/// <param name="Story">Its last sentence is the failure.</param>
/// <param name="Directory">Its run or trial, relative to the campaign's directory.</param>
/// <param name="Repeat">The command that shows it again.</param>
public sealed record Occurrence(string Where, LikelyCause Cause, IReadOnlyList<string> Story, string Directory, string Repeat)
{
    private static readonly LikelyCause NoCause = new("", "", "", "");

    /// <summary>Made from what was observed. Occurrences with the same id are one finding.</summary>
    public string Id { get => field ?? Cause.Id; init; }

    /// <summary>The symptom that was observed, and the trigger if that was tested.</summary>
    public string Title { get => field ?? Cause.Sentence; init; }

    /// <summary>The ids that earlier versions gave it, which target files and trends may still have.</summary>
    public IReadOnlyList<string> FormerIds { get => field ?? [FormerId ?? Cause.Id]; init; }

    /// <summary>Only journals of earlier versions have it, and keep it when they are merged.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? FormerId { get; init; }

    /// <inheritdoc cref="FormerId"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? ExplainedBy { get; init; }

    /// <summary>Null in journals of earlier versions.</summary>
    public TriggerEvidence? Trigger { get; init; }

    /// <summary>The name of the rule that it breaks; null for any other failure.</summary>
    public string? BrokenRule { get; init; }

    /// <summary>Whether experiments have shown what it takes.</summary>
    [JsonIgnore]
    public bool IsExplained => BrokenRule is not null || Trigger is { IsTested: true };

    /// <summary>The last sentence of its timeline, for places that show no other.</summary>
    [JsonIgnore]
    public string Observation => Story[^1].Replace("Finding: ", "Observed: ", StringComparison.Ordinal);

    /// <summary>What the faults and answers of a real-time run suggest as its cause; null for nothing.</summary>
    public string? Guess { get; init; }

    public Harm Harm { get; init; } = Harm.Other;

    /// <summary>How often its trial failed when it was run again; null if that was not measured.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public FailureRate? Rate { get; init; }

    /// <summary>The file in that directory which shows the failure.</summary>
    public string Report { get; init; } = "report.html";

    /// <summary>The last lines of a node that has ended.</summary>
    public IReadOnlyList<string> Log { get; init; } = [];

    /// <summary>How a description may be wrong, if the system is right after all; null if that is not possible.</summary>
    public string? SecondReading { get; init; }

    /// <summary>Whether its run has another failure, and shrinking keeps only that one.</summary>
    public bool IsSecondary { get; init; }

    /// <summary>The flags of <c>run</c> with which a later campaign tries a trial again.</summary>
    public IReadOnlyList<string> ReplayFlags { get; init; } = [];

    /// <summary>The text of the plan by which it tries a strike again; otherwise null.</summary>
    public string? ReplayPlan { get; init; }

    /// <summary>Only the place of an occurrence, which the failures of one trial or run share.</summary>
    public static Occurrence At(string where, string directory, string repeat) => new(where, NoCause, [], directory, repeat);

    /// <summary>The failure of an invalid case that has recorded no timeline.</summary>
    internal static Occurrence Of(CampaignCase each, CaseResult result) =>
        new($"seed {each.Seed}", result.Cause ?? NoCause, [result.Sentence], result.Directory ?? "", "") { Id = result.Signature ?? "" };
}
