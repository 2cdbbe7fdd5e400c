using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep;
using RaftTorture.Reporting.Rules;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Systems;

namespace RaftTorture.Engine.Sweeps;

/// <summary>Tests the rules of a plan. For each it keeps the trial that failed, or the last one that was not built.</summary>
internal sealed class RuleSweep : Sweep
{
    /// <summary>For the systems that take it from the plan. A snapshot is then due after a few batches of writes.</summary>
    private const int SnapshotThreshold = 50;

    /// <summary>A situation is built for a second time only within this share of the time limit.</summary>
    private const double ShareForRepeats = 0.15;

    private readonly RuleTally[] _tallies;
    private readonly Dictionary<Rule, TestRunResult> _kept = [];
    private RuleRow? _failedRestart;
    private int _baselines;

    public RuleSweep(TestRun template) : base(template)
    {
        _tallies = [.. Rule.All.Where(rule => Plan.Rules?.Contains(rule.Name) ?? true).Select(rule => new RuleTally(rule))];
        var services = (template.System is { } system ? system.ComposeNodes : SystemCatalog.ComposeNodesOf(Plan))?.Length;
        var but = services is null ? "" : $", but the Compose file has {services}";
        foreach (var tally in _tallies.Where(tally => tally.Rule.NodeCount > Plan.Nodes.Length || tally.Rule.NodeCount < services))
            tally.Settle(new RuleOutcome(RuleState.Untestable, $"needs {tally.Rule.NodeCount} nodes{but}"));
    }

    private protected override bool HasFinding => _failedRestart is not null || _tallies.Any(tally => tally.HasFinding);

    private protected override string Tally => $"{Count(RuleState.Held)} of {_tallies.Length} rules held, {Count(RuleState.Broken)} broken";

    private protected override IEnumerable<string> Findings =>
        _tallies.Where(tally => tally.HasFinding).Select(tally => tally.Rule.Name).Append(_failedRestart?.Name).OfType<string>();

    private protected override SweepTrial? Next()
    {
        var wanted =
            from each in _tallies
            let next = each.Next(mayRepeat: ElapsedShare < ShareForRepeats)
            where next is not null
            orderby next.Value.Rank
            select (each, next.Value.Choice);
        if (wanted.FirstOrDefault() is not ({ } tally, { } choice))
            return null;
        tally.Begin(choice);
        var rule = tally.Rule;
        var plan = PlanOf(rule) with { Trial = choice.Number, Nodes = [.. Plan.Nodes.Take(rule.NodeCount)] };
        return new SweepTrial(
            $"{rule.Name}-{choice.Number}{(choice.IsBaseline ? $"-baseline-{++_baselines}" : "")}",
            rule.NeedsSnapshots ? plan with { SnapshotThreshold = Math.Min(plan.SnapshotThreshold, SnapshotThreshold) } : plan,
            (cluster, known) => new RuleTrial(rule, plan, cluster, known, choice.IsBaseline),
            (result, whyStopped) => Add(tally, choice, result, whyStopped));
    }

    private protected override Verdict Conclude(string whyNotRun)
    {
        var rows = _tallies.Select(tally => Row(tally.Rule, tally.Outcome ?? new(RuleState.NotTested, whyNotRun), KeptFor(tally)) with
        {
            Trials = tally.Trials,
            BuiltVariants = tally.BuiltVariants,
        });
        return RuleRow.Compose([.. rows.Append(_failedRestart).OfType<RuleRow>()], areNamed: Plan.Rules is not null);
    }

    private int Count(RuleState state) => _tallies.Count(tally => tally.Outcome?.State == state);

    private Plan PlanOf(Rule rule) => Plan with { Rules = [rule.Name], StopAtViolation = false };

    private TestRunResult? KeptFor(RuleTally tally) => _kept.GetValueOrDefault(tally.Rule);

    private string Add(RuleTally tally, TrialChoice choice, TestRunResult result, string? whyStopped)
    {
        var verdict = result.Record.Verdict;
        var outcome = RuleOutcome.From(verdict);
        var isCutShort = whyStopped is not null && outcome.State == RuleState.NotTested;
        outcome = isCutShort ? outcome with { Why = $"{whyStopped}: {outcome.Why}" } : outcome;
        var explains = !(isCutShort && tally.HasOutcomeOf(choice)) && tally.Add(choice, outcome);
        if (_failedRestart is null && RuleOutcome.IsFailedRestart(verdict))
        {
            _failedRestart = Row(tally.Rule, new(RuleState.Broken, verdict.Summary), result) with { Rule = Rule.Restart, Trials = 1 };
            return $"{RuleState.Broken}, {verdict.Summary}";
        }

        if ((explains || tally.Outcome?.State is RuleState.Held or RuleState.Untestable) && _kept.Remove(tally.Rule, out var replaced))
            Discard(replaced);
        if (explains)
            _kept[tally.Rule] = result;
        else
            Discard(result);
        return $"{outcome.State}, {outcome.Why}";
    }

    private RuleRow Row(Rule rule, RuleOutcome outcome, TestRunResult? kept) => kept is null ? new(rule, outcome) : new(rule, outcome)
    {
        Directory = FolderOf(kept),
        Repeat = (Template with { Plan = PlanOf(rule) }).Repeat,
        FoundBy = [.. kept.Record.Verdict.Parts.Where(part => part.Validity == Validity.Invalid).Select(part => part.Checker)],
        Story = Story.Sentences(kept.Record),
    };
}
