using System.Text.Json.Serialization;

namespace RaftTorture.Lockstep;

/// <summary>The evidence of one failure in one test.</summary>
/// <param name="Where">The rule, the episode, the seed or the crash point.</param>
/// <param name="Cause">The broken rule or the crash; for a real-time run it may be a guess.</param>
/// <param name="Story">The timeline, whose last sentence is the failure.</param>
/// <param name="Directory">The files of the test, relative to the campaign's directory.</param>
/// <param name="Repeat">The command that runs its test once.</param>
public sealed record Occurrence(string Where, LikelyCause Cause, IReadOnlyList<string> Story, string Directory, string Repeat)
{
    /// <summary>Begins the last sentence of a timeline.</summary>
    public const string FindingLabel = "Finding: ";

    /// <summary>The <see cref="ViolationNumber"/> of a failure that is not a violation in the history.</summary>
    public const int NoViolation = -1;

    private static readonly LikelyCause NoCause = new("", "", "", "");

    /// <summary>Names what was observed, never a guess. In a validation, occurrences with the same id are one finding.</summary>
    public string Id { get => field ?? Cause.Id; init; }

    /// <summary>The symptom that was observed, and the trigger if that was tested.</summary>
    public string Title { get => field ?? Cause.Sentence; init; }

    /// <summary>What is known of the events that the failure needs; null if nothing is.</summary>
    public TriggerEvidence? Trigger { get; init; }

    /// <summary>The name of the rule that it breaks; null for any other failure.</summary>
    public string? BrokenRule { get; init; }

    /// <summary>Whether experiments have shown what causes the failure.</summary>
    [JsonIgnore]
    public bool IsExplained => BrokenRule is not null || Trigger is { IsTested: true };

    /// <summary>The last sentence of its timeline, for places that show no other.</summary>
    [JsonIgnore]
    public string Observation => Story[^1].Replace(FindingLabel, "Observed: ", StringComparison.Ordinal);

    /// <summary>The cause that the faults and responses of a real-time run suggest; null if they suggest none.</summary>
    public string? Guess { get; init; }

    public Harm Harm { get; init; } = Harm.Other;

    /// <summary>How often the test failed when it was replayed; null if that was not measured.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public FailureRate? Rate { get; init; }

    /// <summary>The file in <see cref="Directory"/> that shows the failure.</summary>
    public string Report { get; init; } = "report.html";

    /// <summary>Its position among the violations in the verdict of its test, or <see cref="NoViolation"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? ViolationNumber { get; init; }

    /// <summary>The last log lines of a node that has crashed.</summary>
    public IReadOnlyList<string> Log { get; init; } = [];

    /// <summary>A mistake in the target file that would also explain the failure; null if none could.</summary>
    public string? SecondReading { get; init; }

    /// <summary>Whether its run has another failure, and shrinking keeps only that one.</summary>
    public bool IsSecondary { get; init; }

    /// <summary>The ids that every test of <c>fuzz</c> with this id has also failed with; null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Alongside { get; init; }

    /// <summary>Whether its test ran as root, and has a power cut or another fault that may need that.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool NeedsRoot { get; init; }

    /// <summary>Its test, as far as that was shrunk; null outside a validation or a sweep.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Reproducer? Reproducer { get; init; }

    /// <summary>Creates a template with only the location, which all failures of one test share.</summary>
    public static Occurrence At(string where, string directory, string repeat) => new(where, NoCause, [], directory, repeat);

    /// <summary>Creates the evidence of a failure that has recorded no timeline.</summary>
    public static Occurrence WithoutTimeline(string id, string where, string sentence, string directory, LikelyCause? cause = null) =>
        new(where, cause ?? NoCause, [sentence], directory, "") { Id = id };

    /// <summary>Adds its test, which gets the id, the title, the trigger and the rate of the failure.</summary>
    public Occurrence With(Reproducer test) =>
        this with { Reproducer = test with { Id = Id, Title = Title, Trigger = Trigger, Rate = Rate } };
}
