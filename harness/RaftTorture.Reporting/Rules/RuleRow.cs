using System.Globalization;
using RaftTorture.Checking.Checkers;
using RaftTorture.Reporting.Exports;
using RaftTorture.Scenarios.Lockstep;

namespace RaftTorture.Reporting.Rules;

/// <summary>The result of one rule in a test of rules. It is stored as a part of the verdict, with these values as its facts.</summary>
public sealed record RuleRow(Rule Rule, RuleOutcome Outcome)
{
    private const string Checker = "rules", StateFact = "state", TrialsFact = "trials", VariantsFact = "variants built";
    private const string DirectoryFact = "directory", RepeatFact = "repeat", FoundByFact = "found by", StoryFact = "story ";

    public int Trials { get; init; }

    /// <summary>For how many of the scenario's guesses the situation was built.</summary>
    public int BuiltVariants { get; init; }

    /// <summary>The trial that was kept, relative to the run directory; null if there is none.</summary>
    public string? Directory { get; init; }

    /// <summary>The command that tests this rule alone.</summary>
    public string? Repeat { get; init; }

    /// <summary>The checkers of that trial that have a finding.</summary>
    public IReadOnlyList<string> FoundBy { get; init; } = [];

    public IReadOnlyList<string> Story { get; init; } = [];

    public Validity Validity => Outcome.State switch
    {
        RuleState.Held => Validity.Valid,
        RuleState.Broken or RuleState.FailedEarlier => Validity.Invalid,
        _ => Validity.Unknown,
    };

    public string Word => Outcome.State switch
    {
        RuleState.Held => "held",
        RuleState.Broken => "broken",
        RuleState.FailedEarlier => "failed earlier",
        _ => "not tested",
    };

    /// <summary>The finding, the evidence or the reason.</summary>
    public string Why => Outcome.Why;

    /// <summary>The result in one sentence.</summary>
    public string Title => Outcome.State switch
    {
        RuleState.Broken => $"{Rule.Name} is broken: {Rule.Violation}",
        RuleState.FailedEarlier => $"The system failed in the scenario of {Rule.Name}, but not because of that rule.",
        RuleState.Held => $"{Rule.Name} held: {Rule.Statement}",
        _ => $"{Rule.Name} was not tested.",
    };

    /// <summary>The verdict of all rules.</summary>
    /// <param name="areNamed">Whether the user has asked for these rules. Otherwise one that cannot be tested here does not count.</param>
    public static Verdict Compose(IReadOnlyList<RuleRow> rows, bool areNamed)
    {
        var counted = rows.Where(row => areNamed || row.Outcome.State != RuleState.Untestable).ToList();
        var validity = counted.Select(row => row.Validity).DefaultIfEmpty(Validity.Unknown).Max();
        var rules = rows.Where(row => row.Rule != Rule.Restart).ToList();
        var restart = rules.Count < rows.Count ? "a node did not start again; " : "";
        var counts = string.Join(", ", rules.OrderByDescending(row => row.Outcome.State).GroupBy(row => row.Word).Select(
            group => group.Count() is var count && group.First().Validity == Validity.Invalid
                ? $"{count} {group.Key} ({string.Join(", ", group.Select(row => row.Rule.Name))})"
                : $"{count} {group.Key}"));
        return new Verdict(Checker, validity, $"{restart}of {rules.Count} {(rules.Count == 1 ? "rule" : "rules")} of Raft: {counts}")
        {
            Parts = [.. rows.Select(row => row.ToVerdict())],
        };
    }

    /// <summary>Empty if the run is no test of rules. A rule that this version does not know has only its name.</summary>
    public static IReadOnlyList<RuleRow> AllIn(Verdict run) => run.Checker == Checker ? [.. run.Parts.Select(From)] : [];

    public Trial ToTestCase(string group) => new(group, Rule.Name, Validity, Rule.Name, $"{Title} ({Why})")
    {
        IsSkipped = Outcome.State == RuleState.Untestable,
        File = Directory is null ? "results.json" : $"{Directory}/history.jsonl",
        Details = string.Join(
            '\n', [.. Story.Select((sentence, n) => $"{n + 1}. {sentence}"), .. Repeat is null ? [] : (string[])["", "repeat:", Repeat]]),
    };

    private static RuleRow From(Verdict part)
    {
        var state = Enum.TryParse<RuleState>(Fact(StateFact), ignoreCase: true, out var known) ? known : RuleState.NotTested;
        var rule = Rule.Find(part.Checker) ?? (part.Checker == Rule.Restart.Name ? Rule.Restart : new Rule(part.Checker, "", ""));
        return new(rule, new RuleOutcome(state, part.Summary))
        {
            Trials = Number(TrialsFact),
            BuiltVariants = Number(VariantsFact),
            Directory = Fact(DirectoryFact),
            Repeat = Fact(RepeatFact),
            FoundBy = Fact(FoundByFact)?.Split(", ") ?? [],
            Story = [.. part.Facts.Where(fact => fact.Key.StartsWith(StoryFact, StringComparison.Ordinal)).Select(fact => fact.Value)],
        };

        string? Fact(string name) => part.Facts.FirstOrDefault(fact => fact.Key == name).Value;

        int Number(string name) => int.TryParse(Fact(name), CultureInfo.InvariantCulture, out var number) ? number : 0;
    }

    private Verdict ToVerdict()
    {
        (string Name, string? Value)[] facts =
        [
            (StateFact, $"{Outcome.State}"), (TrialsFact, $"{Trials}"), (VariantsFact, $"{BuiltVariants}"),
            (DirectoryFact, Directory), (RepeatFact, Repeat), (FoundByFact, FoundBy.Count == 0 ? null : string.Join(", ", FoundBy)),
            .. Story.Select((sentence, n) => ($"{StoryFact}{n + 1}", sentence)),
        ];
        return new Verdict(Rule.Name, Validity, Outcome.Why)
        {
            Facts = [.. facts.Where(fact => fact.Value is not null).Select(fact => KeyValuePair.Create(fact.Name, fact.Value!))],
        };
    }
}
