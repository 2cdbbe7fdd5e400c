using RaftTorture.Campaigns;
using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Reporting.Incidents;
using RaftTorture.Reporting.Rules;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Systems;

namespace RaftTorture.Engine.Sweeps;

/// <summary>Tests the rules of a plan. For each it keeps the trial that failed, or the last one that was not built.</summary>
/// <remarks>It also keeps the first trial of each error with which a node has ended.</remarks>
internal sealed class RuleSweep : Sweep
{
    /// <summary>For the systems that take it from the plan. A snapshot is then due after a few batches of writes.</summary>
    private const int SnapshotThreshold = 50;

    /// <summary>A situation is built for a second time only within this share of the time limit.</summary>
    private const double ShareForRepeats = 0.15;

    private readonly RuleTally[] _tallies;
    private readonly Dictionary<Rule, TestRunResult> _kept = [];
    private readonly List<(RuleRow Row, Sighting Seen, TestRunResult Trial)> _crashes = [];
    private readonly HashSet<Rule> _cutShort = [];
    private int _baselines;

    public RuleSweep(TestRun template) : base(template)
    {
        _tallies = [.. Rule.All.Where(rule => Plan.Rules?.Contains(rule.Name) ?? true).Select(rule => new RuleTally(rule))];
        var services = (template.System is { } system ? system.ComposeNodes : SystemCatalog.ComposeNodesOf(Plan))?.Length;
        var but = services is null ? "" : $", but the Compose file has {services}";
        foreach (var tally in _tallies.Where(tally => tally.Rule.NodeCount > Plan.Nodes.Length || tally.Rule.NodeCount < services))
            tally.Settle(new RuleOutcome(RuleState.Untestable, $"needs {tally.Rule.NodeCount} nodes{but}"));
    }

    private protected override bool HasFinding => _crashes.Count > 0 || _tallies.Any(tally => tally.HasFinding);

    private protected override string Tally => $"{Count(RuleState.Held)} of {_tallies.Length} rules held, {Count(RuleState.Broken)} broken";

    private protected override IEnumerable<Sighting> Failures =>
    [
        .. from tally in _tallies
           where tally.Outcome?.State >= RuleState.FailedEarlier
           let kept = _kept[tally.Rule]
           select Sightings.FromRule(
               kept.Record, tally.Rule, tally.Outcome!.State == RuleState.Broken, PlaceOf(tally.Rule, kept)),
        .. _crashes.Select(crash => crash.Seen),
    ];

    private protected override IEnumerable<TestedItem> Items =>
        from tally in _tallies
        let row = new RuleRow(tally.Rule, OutcomeOf(tally))
        let isBlocked = row.Outcome.HasCrashed || (tally.Outcome is null && !IsCutShort && Failures.Any())
        select new TestedItem(row.Name, row.Validity, row.Why)
        {
            IsSkipped = row.IsSkipped || isBlocked,
            LackedTime = IsCutShort && row.Outcome.State == RuleState.NotTested
                && (_cutShort.Contains(tally.Rule) || tally.Next(mayRepeat: false) is not null),
        };

    private protected override SweepTrial? Next()
    {
        // Every rule has a trial before any has a second. Only a sweep that is to stop at a finding first confirms that.
        var wanted =
            from each in _tallies
            let next = each.Next(mayRepeat: ElapsedShare < ShareForRepeats)
            where next is not null
            orderby !(Plan.StopAtViolation && next.Value.Choice.IsBaseline), each.HasBegun, next.Value.Rank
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

    private protected override Verdict Conclude()
    {
        var rows = _tallies.Select(tally => Row(tally.Rule, OutcomeOf(tally), KeptFor(tally)) with
        {
            Trials = tally.Trials,
            BuiltVariants = tally.BuiltVariants,
        });
        return RuleRow.Compose([.. rows, .. _crashes.Select(crash => crash.Row)], areNamed: Plan.Rules is not null);
    }

    private int Count(RuleState state) => _tallies.Count(tally => tally.Outcome?.State == state);

    private RuleOutcome OutcomeOf(RuleTally tally) => tally.Outcome ?? new(RuleState.NotTested, WhyNotRun);

    private Sighting PlaceOf(Rule rule, TestRunResult trial) =>
        Sighting.At(rule.Name, FolderOf(trial), (Template with { Plan = PlanOf(rule) }).Repeat) with
        {
            ReplayFlags = ["--rule", rule.Name],
        };

    private Plan PlanOf(Rule rule) => Plan with { Rules = [rule.Name], StopAtViolation = false };

    private TestRunResult? KeptFor(RuleTally tally) => _kept.GetValueOrDefault(tally.Rule);

    private string Add(RuleTally tally, TrialChoice choice, TestRunResult result, string? whyStopped)
    {
        var verdict = result.Record.Verdict;
        var outcome = RuleOutcome.From(verdict, tally.Rule);
        var isCutShort = whyStopped is not null && outcome is { State: RuleState.NotTested, HasCrashed: false };
        if (isCutShort)
        {
            _cutShort.Add(tally.Rule);
            outcome = outcome with { Why = $"{whyStopped}: {outcome.Why}" };
        }

        var explains = !(isCutShort && tally.HasOutcomeOf(choice)) && tally.Add(choice, outcome) && !outcome.HasCrashed;
        AddCrashes(tally.Rule, result);
        if ((explains || tally.Outcome?.State is RuleState.Held or RuleState.Untestable) && _kept.Remove(tally.Rule, out var replaced))
            DiscardUnlessCrash(replaced);
        if (explains)
            _kept[tally.Rule] = result;
        else
            DiscardUnlessCrash(result);
        return $"{outcome.State}, {(outcome.HasCrashed ? verdict.Summary : outcome.Why)}";
    }

    private void AddCrashes(Rule rule, TestRunResult trial)
    {
        var failures = Failure.OfNodes(trial.Record.Verdict).Zip(Sightings.FromCrashes(trial.Record, PlaceOf(rule, trial)));
        foreach (var (failure, seen) in failures.Where(each => !_crashes.Exists(known => known.Seen.Cause.Id == each.Second.Cause.Id)))
        {
            var kind = failure.IsAtStart ? Rule.Restart : Rule.Crash;
            var earlier = _crashes.Count(known => known.Row.Rule.IsCrash == kind.IsCrash);
            var row = Row(rule, new(RuleState.Broken, LoggedError.Describe(failure, failure.Node)), trial) with
            {
                Rule = earlier == 0 ? kind : kind with { Name = $"{kind.Name}-{earlier + 1}" },
                Trials = 1,
                Story = seen.Story,
            };
            _crashes.Add((row, seen, trial));
        }
    }

    private void DiscardUnlessCrash(TestRunResult trial)
    {
        if (!_crashes.Exists(crash => ReferenceEquals(crash.Trial, trial)))
            Discard(trial);
    }

    private RuleRow Row(Rule rule, RuleOutcome outcome, TestRunResult? kept) => kept is null ? new(rule, outcome) : new(rule, outcome)
    {
        Directory = FolderOf(kept),
        Repeat = (Template with { Plan = PlanOf(rule) }).Repeat,
        FoundBy = [.. kept.Record.Verdict.Parts.Where(part => part.Validity == Validity.Invalid).Select(part => part.Checker)],
        Story = Story.Sentences(kept.Record),
    };
}
