using System.Collections.Immutable;
using System.Globalization;
using RaftTorture.Checking.Checkers;
using RaftTorture.Reporting.Exports;

namespace RaftTorture.Reporting.Rules;

/// <summary>One result of <c>rules</c> or <c>fuzz</c>. It is stored as a part of the verdict, with these values as its facts.</summary>
public closed record SweepRow
{
    private const string StoryFact = "story ";

    public abstract string Name { get; }

    /// <summary>What it is about, as a sentence.</summary>
    public abstract string Description { get; }

    /// <summary>The section of the paper; empty if it has none.</summary>
    public virtual string Source => "";

    public abstract Validity Validity { get; }

    /// <summary>Whether it needs something that the system, its target file or the machine lacks.</summary>
    public abstract bool IsSkipped { get; }

    /// <summary>The result in a word or two.</summary>
    public abstract string Word { get; }

    /// <summary>The finding, the evidence or the reason.</summary>
    public abstract string Why { get; }

    /// <summary>The result in one sentence.</summary>
    public abstract string Title { get; }

    /// <summary>The labelled notes that are shown below the timeline.</summary>
    public virtual IEnumerable<(string Name, string Text)> Notes => [];

    /// <summary>The number of tests or episodes on which the result is based.</summary>
    public int Trials { get => Number("trials"); init => this["trials"] = $"{value}"; }

    /// <summary>The directory of the test that was kept, relative to the run directory; null if there is none.</summary>
    public string? Directory { get => this["directory"]; init => this["directory"] = value; }

    /// <summary>The command that reproduces the result.</summary>
    public string? Repeat { get => this["repeat"]; init => this["repeat"] = value; }

    /// <summary>The checkers that have a finding in the test that was kept.</summary>
    public IReadOnlyList<string> FoundBy
    {
        get => this["found by"]?.Split(", ") ?? [];
        init => this["found by"] = value.Count == 0 ? null : string.Join(", ", value);
    }

    public IReadOnlyList<string> Story
    {
        get => [.. Facts.Where(fact => fact.Key.StartsWith(StoryFact, StringComparison.Ordinal)).Select(fact => fact.Value)];
        init => Facts = Facts.RemoveAll(fact => fact.Key.StartsWith(StoryFact, StringComparison.Ordinal))
            .AddRange(value.Select((sentence, n) => KeyValuePair.Create($"{StoryFact}{n + 1}", sentence)));
    }

    private protected ImmutableList<KeyValuePair<string, string>> Facts { get; init; } = [];

    /// <summary>The value of a fact; null if the row does not have it.</summary>
    private protected string? this[string name]
    {
        get => Facts.Find(fact => fact.Key == name).Value;
        init => Facts = Facts.RemoveAll(fact => fact.Key == name).AddRange(value is null ? [] : [new(name, value)]);
    }

    /// <summary>Reads the rows from a verdict; empty if it is not a verdict of <c>rules</c> or <c>fuzz</c>.</summary>
    public static IReadOnlyList<SweepRow> AllIn(Verdict run) => [.. RuleRow.AllIn(run), .. FuzzRow.AllIn(run)];

    public Trial ToTestCase(string group) => new(group, Name, Validity, Name, $"{Title} ({Why})")
    {
        IsSkipped = IsSkipped,
        File = Directory is null ? "results.json" : $"{Directory}/history.jsonl",
        Details = string.Join('\n', [
            .. Story.Select((sentence, n) => $"{n + 1}. {sentence}"),
            .. Notes.Select(note => $"{note.Name}: {note.Text}"),
            .. Repeat is null ? [] : (string[])["", "repeat:", Repeat],
        ]),
    };

    /// <summary>Creates a verdict with these rows as its parts. It stays unknown until the ledger decides it.</summary>
    private protected static Verdict Compose(string checker, string summary, IEnumerable<Verdict> rows) =>
        new(checker, Validity.Unknown, summary) { Parts = [.. rows] };

    /// <summary>Reads the state of a row, or returns the default value if this version does not know that state.</summary>
    private protected static T StateOf<T>(Verdict part)
        where T : struct, Enum =>
        Enum.TryParse<T>(part.Facts.FirstOrDefault(fact => fact.Key == "state").Value, ignoreCase: true, out var state) ? state : default;

    private protected int Number(string name) => int.TryParse(this[name], CultureInfo.InvariantCulture, out var number) ? number : 0;

    private protected Verdict ToVerdict(Enum state) => new(Name, Validity, Why) { Facts = [new("state", $"{state}"), .. Facts] };
}
