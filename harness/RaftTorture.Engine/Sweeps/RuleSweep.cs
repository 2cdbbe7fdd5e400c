using RaftTorture.Reporting.Campaigns;
using RaftTorture.Reporting.Rules;

namespace RaftTorture.Engine.Sweeps;

/// <summary>Tests the rules of a plan with a <see cref="RuleSearch"/>, and reports what it has recorded.</summary>
internal sealed class RuleSweep : Sweep
{
    private readonly Lazy<RuleSearch> _search;

    public RuleSweep(TestRun template) : base(template) => _search = new(() =>
    {
        var rules = Rule.All.Where(rule => Plan.Rules?.Contains(rule.Name) ?? true);
        var search = new RuleSearch(Plan, [.. rules], Replays, Case is { IsComparison: true })
        {
            RepeatsPasses = Case is null && AreNamed,
        };
        search.NotePassedEarlier(Case?.Passed ?? []);
        var services = System?.ComposeNodes?.Length;
        var but = services is null ? "" : $", but the Compose file has {services}";
        foreach (var tally in search.Tallies.Where(tally => tally.Rule.NodeCount > Plan.Nodes.Length || tally.Rule.NodeCount < services))
            tally.Settle(new RuleOutcome(RuleState.Untestable, $"needs {tally.Rule.NodeCount} nodes{but}"));
        return search;
    });

    private protected override RuleSearch Search => _search.Value;

    private protected override bool AreNamed => Plan.Rules is not null && (Case?.Part is null || Case.Rules is not null);

    private protected override SweepCounts Tally => new(
        $"{Count(RuleState.Held)} of {Search.Tallies.Length} rules passed, "
        + $"{Count(RuleState.Broken) + Count(RuleState.FailedEarlier)} failed");

    internal override IEnumerable<string> SettledIds => Search.Failures.Where(Search.IsSettled).Select(each => each.Failure.Id);

    private protected override IEnumerable<Occurrence> Failures => Search.Failures.Select(OccurrenceOf);

    private protected override IEnumerable<SubjectStatus> Items(Ledger ledger) =>
        from tally in Search.Tallies
        orderby Rule.All.IndexOf(tally.Rule)
        let outcome = OutcomeOf(tally, ledger)
        let validity = outcome.State > RuleState.Held ? Validity.Invalid
            : outcome.State == RuleState.Held ? Validity.Valid
            : Validity.Unknown
        let isSkipped = outcome.State == RuleState.Untestable
        select new SubjectStatus(tally.Rule.Name, validity, outcome.Why)
        {
            Tests = tally.Trials,
            IsSkipped = isSkipped,
            IsUnfinished = IsCutShort && outcome.State == RuleState.NotTested,
            FailedSetup = outcome.State == RuleState.NotTested && tally.FailedSetup is { } why
                ? Profile.DescribeFailedSetup(why, Audience)
                : null,
            Obstacle = isSkipped && tally.Rule.WhyUntestable(Profile) == Profile.NeedOfTerms ? Profile.TermProblem : outcome.Blocker,
        };

    private protected override Verdict Conclude(Validity validity) => SweepVerdict.OfRules(Result, validity);

    private int Count(RuleState state) => Search.Tallies.Count(tally => Search.OutcomeOf(tally)?.State == state);

    private RuleOutcome OutcomeOf(RuleTally tally, Ledger ledger)
    {
        var outcome = Search.OutcomeOf(tally);
        var hasFailed = outcome?.State > RuleState.Held;
        if (!hasFailed && ledger.InconclusiveOf(tally.Rule.Name).FirstOrDefault()?.Outcome is TrialOutcome.Inconclusive open)
            return new(RuleState.NotTested, $"no result: {open.Why}");
        return outcome switch
        {
            null => new(RuleState.NotTested, WhyNotRun),
            { State: RuleState.Untestable } => outcome with { Why = WhyUntestable(Method.Rules, tally.Rule.Name, outcome.Why) },
            _ => outcome with { Why = RuleOutcome.WithBlocker(outcome.Why, outcome.Blocker) },
        };
    }

    private Occurrence OccurrenceOf(RuleFailure each)
    {
        var tally = Search.Tallies.First(tally => tally.Rule == each.Rule);
        var place = Occurrence.At(each.Rule.Name, FolderOf(each.Trial), RepeatOf(each.Rule, each.Trial)) with
        {
            Rate = new(1, 1 + tally.PassesOf(each.Number)),
        };

        // A replay keeps the test of its finding, although each attempt has another number, so that their results add up.
        var known = Replays?.FirstOrDefault(
            test => RuleSearch.IsReplayOf(test, each) && Lockstep.Replays.IsSameFailure(test.Id, each.Failure.Id));
        return Occurrences.FromRule(Kept(each.Trial), each, tally.Trigger, place).With(known ?? new("", Plan.Seed)
        {
            Method = Method.Rules,
            RuleName = each.Rule.Name,
            Trial = each.Number,
            AfterRules = each.After,
            WritesBack = Kept(each.Trial).Plan.WriteBack,
        });
    }

    /// <summary>Returns the command that tests a rule again. For a reused cluster, it also repeats the earlier tests.</summary>
    private string RepeatOf(Rule rule, string trial)
    {
        var ran = Kept(trial).Plan;
        var alone = Plan with { Rules = [rule.Name], StopAtViolation = false, WriteBack = ran.WriteBack };
        return (Template with { Plan = ran.AfterRules is null ? alone : ran }).Repeat;
    }
}
