namespace RaftTorture.Campaigns;

/// <summary>How far the tests of a rule, an activity or an operation have got. The verdict comes from their results.</summary>
/// <param name="Why">The evidence, the failure, or why it was not tested.</param>
public sealed record SubjectStatus(string Name, Validity Validity, string Why)
{
    internal bool HasPassed => Validity == Validity.Valid;

    /// <summary>Whether a prerequisite is missing, so that more time would not test it.</summary>
    public bool IsSkipped { get; init; }

    /// <summary>How many tests of it one case has run. It is not stored.</summary>
    internal int Tests { get; init; }

    /// <summary>Whether an operation test has ended with a warning.</summary>
    public bool HasWarning { get; init; }

    /// <summary>Whether the validation ended before the suite had run all its tests.</summary>
    public bool IsUnfinished { get; init; }

    /// <summary>Stored validations have this in place of <see cref="IsUnfinished"/>. It also stood for an unfinished search.</summary>
    [JsonInclude]
    internal bool LackedTime { init => IsUnfinished = value && !HasPassed; }

    /// <summary>How its setup has failed, and what may help; null if it has not. More time would then only bring more attempts.</summary>
    public string? FailedSetup { get; init; }

    /// <summary>The behaviour of the system that was seen to block the test, or null. More time would not remove it.</summary>
    public string? Obstacle { get; init; }

    /// <summary>The number of possible single-fault tests of the activity; 0 if its steps were not counted.</summary>
    public int Pairs { get; init; }

    /// <summary>The single-fault episodes of the activity whose fault took effect. Later searches try them last.</summary>
    public IReadOnlyList<string> Tried { get; init; } = [];

    /// <summary>The number of random fault sequences that took effect in the activity.</summary>
    public int Combined { get; init; }

    /// <summary>The fault classes of the activity; null for other items, and in journals of earlier versions.</summary>
    public ClassCoverage? Coverage { get; init; }

    /// <summary>The state of each of those classes, by its key; null if there is none, and in journals of earlier versions.</summary>
    [JsonInclude]
    internal IReadOnlyDictionary<string, ClassState>? Classes { get; init; }

    /// <summary>The kinds of faults in the activity's failed tests, whose classes count as covered too; null if there is none.</summary>
    public IReadOnlyList<string>? FailedFaults { get; init; }

    /// <summary>The result of each of the activity's tests of known bugs, by id; null if there is none.</summary>
    [JsonInclude]
    internal IReadOnlyDictionary<string, KnownBugResult>? KnownBugs { get; init; }

    /// <summary>Whether a longer search would cover more of the activity.</summary>
    internal bool HasClassesLeft => IsUnfinished || Coverage is { } classes && classes.Open + classes.Earlier > 0;

    /// <summary>Leaves out all that says whether its part of the suite has passed.</summary>
    internal SubjectStatus OnlyCoverage() => new(Name, Validity.Unknown, "interrupted")
    {
        IsUnfinished = true,
        Pairs = Pairs,
        Tried = Tried,
        Combined = Combined,
        Coverage = Coverage,
        Classes = Classes,
        FailedFaults = FailedFaults,
    };
}
