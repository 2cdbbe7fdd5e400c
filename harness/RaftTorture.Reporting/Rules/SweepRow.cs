using RaftTorture.Lockstep;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Reporting.Exports;

namespace RaftTorture.Reporting.Rules;

/// <summary>Reads one part of a <see cref="SweepVerdict"/>: a rule, an activity or a finding.</summary>
/// <remarks>The names of the facts and of the states are stored, so they cannot change.</remarks>
public sealed record SweepRow(Verdict Part)
{
    internal const string StateFact = "state", TestsFact = "trials", PartialFact = "pairs left", DirectoryFact = "directory",
        RepeatFact = "repeat", HarmFact = "harm", TitleFact = "likely cause", EpisodeFact = "episode", OthersFact = "other failures",
        PassesFact = "passes", IdFact = "id", SeenFact = "repeated", ExactFact = "exact", StoryFact = "story ";

    /// <summary>The facts that are shown below a timeline, with their labels.</summary>
    private static readonly (string Fact, string Label)[] Labels =
        [(OthersFact, "also"), (EpisodeFact, "fails"), (PassesFact, "passes"), (IdFact, "id"), (SeenFact, "seen"), (ExactFact, "exact")];

    public string Name => Part.Checker;

    public Validity Validity => Part.Validity;

    /// <summary>The finding, the evidence or the reason.</summary>
    public string Why => Part.Summary;

    /// <summary>The symptom of its failure; null if it has none.</summary>
    public Harm? Harm => Enum.TryParse<Harm>(this[HarmFact], out var harm) ? harm : null;

    internal SweepState State => Enum.TryParse<SweepState>(this[StateFact], ignoreCase: true, out var state) ? state : default;

    /// <summary>What it is about, as a sentence.</summary>
    internal string Description => Rule?.Statement ?? Activity.Find(Name)?.Description ?? "";

    /// <summary>The section of the paper; empty if it has none.</summary>
    internal string Source => Rule?.Source ?? "";

    /// <summary>The number of tests on which the result is based.</summary>
    internal string? Tests => this[TestsFact];

    /// <summary>The directory of the failed test, relative to the run directory; null if there is none.</summary>
    internal string? Directory => this[DirectoryFact];

    /// <summary>The command that reproduces the failure.</summary>
    internal string? Repeat => this[RepeatFact];

    internal IReadOnlyList<string> Story =>
        [.. Part.Facts.Where(fact => fact.Key.StartsWith(StoryFact, StringComparison.Ordinal)).Select(fact => fact.Value)];

    /// <summary>The result in a word or two.</summary>
    internal string Word => State switch
    {
        SweepState.Held or SweepState.Passed => this[PartialFact] is null ? "passed" : "partly passed",
        SweepState.Broken => Rule is { IsCrash: true } ? "found" : "violated",
        SweepState.FailedEarlier => "failed earlier",
        SweepState.Failed or SweepState.Finding => "failed",
        _ => "not tested",
    };

    /// <summary>The result in one sentence.</summary>
    internal string Title => State switch
    {
        SweepState.Broken when Rule is { IsCrash: true } => Rule.Violation,
        SweepState.Broken => $"{Name} is violated: {Rule?.Violation}",
        SweepState.FailedEarlier => $"The system failed in the {Name} scenario, but that rule was not shown to be the cause.",
        SweepState.Finding => $"{this[TitleFact]}",
        SweepState.Held => $"{Name} passed: {Description}",
        _ => Validity == Validity.Unknown ? $"{Name} was not tested." : $"{Name} {Word}.",
    };

    internal IEnumerable<(string Name, string Text)> Notes =>
        from label in Labels
        from line in this[label.Fact]?.Split('\n', StringSplitOptions.RemoveEmptyEntries) ?? []
        select (label.Label, line);

    private Rule? Rule => State == SweepState.Finding ? null : Rule.Find(Name) ?? Rule.FindExit(Name);

    private string? this[string name] => Part.Facts.FirstOrDefault(fact => fact.Key == name).Value;

    /// <summary>Reads the rows from a verdict; empty if it is not a verdict of <c>rules</c> or <c>fuzz</c>.</summary>
    public static IReadOnlyList<SweepRow> AllIn(Verdict run) =>
        run.Checker is SweepVerdict.Rules or SweepVerdict.Fuzz ? [.. run.Parts.Select(part => new SweepRow(part))] : [];

    internal Trial ToTestCase(string group) => new(group, Name, Validity, Name, $"{Title} ({Why})")
    {
        IsSkipped = State == SweepState.Untestable,
        File = Directory is null ? "results.json" : $"{Directory}/history.jsonl",
        Details = string.Join('\n', [
            .. Story.Select((sentence, n) => $"{n + 1}. {sentence}"),
            .. Notes.Select(note => $"{note.Name}: {note.Text}"),
            .. Repeat is null ? [] : (string[])["", "repeat:", Repeat],
        ]),
    };
}

/// <summary>The results of a rule and of an activity, the worst last.</summary>
internal enum SweepState
{
    NotTested,
    Untestable,

    /// <summary>A rule has passed.</summary>
    Held,

    /// <summary>An activity has passed.</summary>
    Passed,
    FailedEarlier,
    Broken,

    /// <summary>An activity has failed. Its findings have rows of their own.</summary>
    Failed,
    Finding,
}
