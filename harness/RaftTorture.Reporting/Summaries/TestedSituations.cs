using RaftTorture.Lockstep;
using RaftTorture.Scenarios.Faults.Paced;
using static RaftTorture.Reporting.Markup.Elements;

namespace RaftTorture.Reporting.Summaries;

/// <summary>Says what one paced run, or many together, have tested, and what they have not.</summary>
internal sealed class TestedSituations(IReadOnlyList<SituationCoverage> situations)
{
    public const string NoCrash = "No node was killed under load.";

    private readonly SituationCoverage[] _built = [.. situations.Where(each => each.WhyNot is null)];

    public bool IsEmpty => situations.Count == 0;

    public int MissingCount => situations.Count - _built.Length;

    /// <summary>Earlier versions recorded only which situations began.</summary>
    private string Verb => situations.Any(each => each.Built is null) ? "began" : "set up";

    private string[] TestedRules => [.. Rule.All.Select(rule => rule.Name).Intersect(_built.SelectMany(each => each.Rules))];

    public static TestedSituations Create(RunRecord run) => new(Coverage.For(run));

    /// <summary>A situation that no run has built keeps the reason of the first.</summary>
    public static TestedSituations Sum(IEnumerable<SituationCoverage> ofRuns) => new(
    [
        .. ofRuns.GroupBy(each => each.Name).Select(same => same.First() with
        {
            Begun = same.Sum(each => each.Begun),
            Built = same.Sum(each => each.Built),
            WhyNot = same.All(each => each.WhyNot is not null) ? same.First().WhyNot : null,
        }),
    ]);

    /// <summary>
    /// Whether a paced run ended its faults without a kill or a power cut. The restart of all nodes at the end is not one.
    /// </summary>
    public static bool HadNoCrash(RunRecord run)
    {
        var healNs = run.Phases.FirstOrDefault(phase => phase.Phase == Phase.Heal)?.TimeNs ?? long.MaxValue;
        return run.Plan.Nemesis.Contains(PlanDefaults.Paced) && !run.Receipts.Any(
            receipt => receipt is { Kind: FaultKind.Kill or FaultKind.Power, IsHeal: false, Confirmed: true } && receipt.StartNs < healNs);
    }

    /// <summary>Such as "set up 9 of 24 situations (12 with repetitions), which test 8 of 21 rules of Raft".</summary>
    public string Sentence() => $"{Verb} {_built.Length} of {situations.Count} situations"
        + (_built.Sum(Count) > _built.Length ? $" ({_built.Sum(Count):N0} with repetitions)" : "")
        + (TestedRules.Length == 0 ? "" : $", which test {TestedRules.Length} of {Rule.All.Length} rules of Raft");

    /// <summary>Named lines for the terminal and for Markdown.</summary>
    public IEnumerable<(string Name, string Text)> Lines()
    {
        if (_built.Length > 0)
            yield return (Verb, string.Join(", ", _built.Select(each => $"{each.Name} ×{Count(each)}")));
        if (TestedRules.Length > 0)
            yield return ("rules tested", string.Join(", ", TestedRules));
        foreach (var (index, (names, why)) in Missing().Index())
            yield return (index == 0 ? "not set up" : "", $"{names}: {why}");
        if (OtherRules() is { } others)
            yield return ("other rules", others);
    }

    /// <summary>The situations that were built in a table, and beside it those that were not.</summary>
    public Html Render(bool namesOtherRules = true)
    {
        var built = Table(null, ["situation", Verb, "tests the rules"], _built.Select(RowOf));
        var missing = Table(null, ["not set up", "why, and what to do"], Missing().Select(each => Row(each.Names, each.Why)));
        var others = namesOtherRules && OtherRules() is { } rules ? $"The rules {rules}." : null;
        return Html.Of($"<div class=\"columns situations\">{built}{missing}</div>{Paragraph(others, "untested")}");
    }

    private static int Count(SituationCoverage situation) => situation.Built ?? situation.Begun;

    private static Html RowOf(SituationCoverage situation) =>
        Row(situation.Name, $"{Count(situation):N0}", situation.Rules.Select(RuleName));

    private static Html RuleName(string rule, int i) =>
        Html.Of($"""{(i == 0 ? "" : ", ")}<abbr title="{Rule.Find(rule)?.Statement}">{rule}</abbr>""");

    private IEnumerable<(string Names, string Why)> Missing() => situations.Where(each => each.WhyNot is not null)
        .GroupBy(each => each.WhyNot!, each => each.Name).Select(same => (string.Join(", ", same), same.Key));

    private string? OtherRules() => Rule.All.Select(rule => rule.Name).Except(TestedRules).ToArray() is [_, ..] rules
        ? $"{FaultWords.Listed(rules)} were not tested; 'raft-torture rules' tests each"
        : null;
}
