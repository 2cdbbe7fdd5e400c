using System.Text.Json.Serialization;
using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep;
using RaftTorture.Lockstep.Fuzz;

namespace RaftTorture.Campaigns;

/// <summary>What one method of a validation has found, what it has tested, and what it lacked.</summary>
public sealed record MethodResult
{
    /// <summary>How much of the budget was used when the case ended. A resumed validation continues from there.</summary>
    public double SpentSeconds { get; init; }

    /// <summary>Whether an interruption or a harness failure ended the case early, so that it must run again.</summary>
    public bool IsInterrupted { get; init; }

    /// <summary>Whether its method cannot run here, or not with this system. The sentence of the result says why.</summary>
    public bool IsLeftOut { get; init; }

    /// <summary>Whether the cluster could not be started or reached. In <c>target check</c>, that ends the validation.</summary>
    public bool IsUnusable { get; init; }

    /// <summary>The first step of <c>target check</c> that failed without being a finding, or null. It rules out a valid verdict.</summary>
    public string? FailedStep { get; init; }

    /// <summary>The outcome of each test. If it is null, <see cref="ValidationLedger"/> derives it from the other fields.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<TestResult>? Ledger { get; init; }

    /// <summary>At least one occurrence of each distinct failure.</summary>
    [JsonPropertyName("sightings")]
    public IReadOnlyList<Occurrence> Occurrences { get; init; } = [];

    /// <summary>For each id, what its replays on the baseline have shown, unless its ledger entries say that; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyDictionary<string, BaselineResult>? Baseline { get; init; }

    /// <summary>The result for each known finding that the case has replayed in lockstep; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ReplayResult>? Replays { get; init; }

    /// <summary>The rules, activities or crash points. For a <c>target check</c> with a failed step, they are its output lines.</summary>
    public IReadOnlyList<TestedItem> Items { get; init; } = [];

    /// <summary>The id of each <see cref="Prerequisite"/> that is missing.</summary>
    public IReadOnlyList<string> Lacks { get; init; } = [];

    /// <summary>The settings of the target file that the world has ignored, such as those of a container.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>The cluster size of a real-time test.</summary>
    public int? Nodes { get; init; }
}

/// <summary>The result of a rule, an activity, an operation or a crash point in one case.</summary>
/// <param name="Why">The evidence, the failure, or why it was not tested.</param>
public sealed record TestedItem(string Name, Validity Validity, string Why)
{
    internal bool HasPassed => Validity == Validity.Valid;

    /// <summary>Whether a prerequisite is missing, so that more time would not test it.</summary>
    public bool IsSkipped { get; init; }

    /// <summary>Whether an operation test has ended with a warning.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasWarning { get; init; }

    /// <summary>Whether a node was crashed at a crash point, but the test does not show whether the cluster is correct.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsInconclusive { get; init; }

    /// <summary>Whether the time was up before it had all its attempts.</summary>
    public bool LackedTime { get; init; }

    /// <summary>How its setup has failed, and what may help; null if it has not. More time would then only bring more attempts.</summary>
    public string? FailedSetup { get; init; }

    /// <summary>The behaviour of the system that was seen to block the test, or null. More time would not remove it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Obstacle { get; init; }

    /// <summary>For each fault, the number of steps of the activity at which it took effect.</summary>
    public IReadOnlyDictionary<string, int> Accidents { get; init; } = new Dictionary<string, int>();

    /// <summary>The number of possible single-fault tests of the activity; 0 if its steps were not counted.</summary>
    public int Pairs { get; init; }

    /// <summary>The single-fault episodes of the activity whose fault took effect. Later searches try them last.</summary>
    public IReadOnlyList<string> Tried { get; init; } = [];

    /// <summary>The number of random fault sequences that took effect in the activity.</summary>
    public int Combined { get; init; }

    /// <summary>The fault classes of the activity; null for other items, and in journals of earlier versions.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ClassCoverage? Coverage { get; init; }

    /// <summary>The state of each of those classes, by its key; null if there is none, and in journals of earlier versions.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal IReadOnlyDictionary<string, ClassState>? Classes { get; init; }

    /// <summary>The result of each of the activity's tests of known bugs, by id; null if there is none.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal IReadOnlyDictionary<string, KnownBugResult>? KnownBugs { get; init; }

    /// <summary>The steps of the activity, from which an interrupted search continues; null if they were not counted.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal CountedSteps? Counted { get; init; }
}
