using RaftTorture.Lockstep;
using RaftTorture.Reporting.Markup;
using RaftTorture.Reporting.Violations;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Faults.Paced;
using RaftTorture.Scenarios.Plans;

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
    public IEnumerable<(string Name, string Text)> Lines() =>
    [
        .. _built.Length == 0 ? [] : new[] { (Verb, string.Join(", ", _built.Select(each => $"{each.Name} ×{Count(each)}"))) },
        .. TestedRules.Length == 0 ? [] : new[] { ("rules tested", string.Join(", ", TestedRules)) },
        .. Missing().Select((missing, i) => (i == 0 ? "not set up" : "", $"{missing.Names}: {missing.Why}")),
        .. OtherRules() is { } others ? new[] { ("other rules", others) } : [],
    ];

    /// <summary>The situations that were built in a table, and beside it those that were not.</summary>
    public Html Render(bool namesOtherRules = true) => Html.Of(
        $"""
        <div class="columns situations">
          <table><thead><tr><th>situation</th><th>{Verb}</th><th>tests the rules</th></tr></thead>
            <tbody>{_built.Select(Row)}</tbody></table>
          <table><thead><tr><th>not set up</th><th>why, and what to do</th></tr></thead>
            <tbody>{Missing().Select(missing => Html.Of($"<tr><td>{missing.Names}</td><td>{missing.Why}</td></tr>"))}</tbody></table>
        </div>
        {(namesOtherRules && OtherRules() is { } others ? Html.Of($"<p class=\"untested\">The rules {others}.</p>") : Html.Empty)}
        """);

    private static int Count(SituationCoverage situation) => situation.Built ?? situation.Begun;

    private static Html Row(SituationCoverage situation) =>
        Html.Of($"<tr><td>{situation.Name}</td><td>{Count(situation):N0}</td><td>{situation.Rules.Select(RuleName)}</td></tr>");

    private static Html RuleName(string rule, int i) =>
        Html.Of($"""{(i == 0 ? "" : ", ")}<abbr title="{Rule.Find(rule)?.Statement}">{rule}</abbr>""");

    private IEnumerable<(string Names, string Why)> Missing() => situations.Where(each => each.WhyNot is not null)
        .GroupBy(each => each.WhyNot!, each => each.Name).Select(same => (string.Join(", ", same), same.Key));

    private string? OtherRules() => Rule.All.Select(rule => rule.Name).Except(TestedRules).ToArray() is [_, ..] rules
        ? $"{FaultWords.Listed(rules)} were not tested; 'raft-torture rules' tests each"
        : null;
}
