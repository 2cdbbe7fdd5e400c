using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep;

namespace RaftTorture.Reporting.Rules;

/// <summary>The result of one rule in a test of rules.</summary>
public sealed record RuleRow(Rule Rule, RuleOutcome Outcome) : SweepRow
{
    private const string Checker = "rules";

    /// <summary>The number of the scenario's variants in which the situation was set up.</summary>
    public int BuiltVariants { init => this["variants built"] = $"{value}"; }

    public override string Name => Rule.Name;

    public override string Description => Rule.Statement;

    public override string Source => Rule.Source;

    public override bool IsSkipped => Outcome.State == RuleState.Untestable;

    public override Validity Validity => Outcome.State switch
    {
        RuleState.Held => Validity.Valid,
        RuleState.Broken or RuleState.FailedEarlier => Validity.Invalid,
        _ => Validity.Unknown,
    };

    public override string Word => Outcome.State switch
    {
        RuleState.Held => "passed",
        RuleState.Broken when Rule.IsCrash => "found",
        RuleState.Broken => "violated",
        RuleState.FailedEarlier => "failed earlier",
        _ => "not tested",
    };

    public override string Why => Outcome.Why;

    public override string Title => Outcome.State switch
    {
        RuleState.Broken when Rule.IsCrash => Rule.Violation,
        RuleState.Broken => $"{Rule.Name} is violated: {Rule.Violation}",
        RuleState.FailedEarlier => $"The system failed in the {Rule.Name} scenario, but that rule was not shown to be the cause.",
        RuleState.Held => $"{Rule.Name} passed: {Rule.Statement}",
        _ => $"{Rule.Name} was not tested.",
    };

    /// <inheritdoc cref="SweepRow.Compose"/>
    public static Verdict Compose(IReadOnlyList<RuleRow> rows)
    {
        var rules = rows.Where(row => row.Rule.HasScenario).ToList();
        var exits = rows.Except(rules)
            .Select(row => row.Rule.IsCrash ? "a node exited or logged a failure; " : "a node failed to restart; ");
        var counts = string.Join(", ", rules.OrderByDescending(row => row.Outcome.State).GroupBy(row => row.Word).Select(
            group => group.Count() is var count && group.First().Validity == Validity.Invalid
                ? $"{count} {group.Key} ({string.Join(", ", group.Select(row => row.Rule.Name))})"
                : $"{count} {group.Key}"));
        var summary = $"{string.Concat(exits.Distinct())}of {rules.Count} Raft {(rules.Count == 1 ? "rule" : "rules")}: {counts}";
        return Compose(Checker, summary, rows.Select(row => row.ToVerdict(row.Outcome.State)));
    }

    /// <summary>
    /// Reads the rows from a verdict; empty if it is not a verdict of <c>rules</c>. A rule that this version does not know has only its
    /// name.
    /// </summary>
    public static new IReadOnlyList<RuleRow> AllIn(Verdict run) => run.Checker == Checker ? [.. run.Parts.Select(From)] : [];

    private static RuleRow From(Verdict part)
    {
        var rule = Rule.Find(part.Checker) ?? Rule.FindExit(part.Checker) ?? new Rule(part.Checker, "", "");
        return new(rule, new RuleOutcome(StateOf<RuleState>(part), part.Summary)) { Facts = [.. part.Facts] };
    }
}
