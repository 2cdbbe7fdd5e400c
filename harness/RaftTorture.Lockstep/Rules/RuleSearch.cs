using System.Collections.Immutable;
using RaftTorture.Checking.Checkers;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Lockstep;

/// <summary>Gives each rule its trials, and records what they show.</summary>
/// <remarks>For each rule it keeps the trial that explains the outcome, and the first trial of any other failure.</remarks>
/// <param name="comeAgain">See <see cref="RuleTally.ComesAgain"/>.</param>
/// <param name="replays">Known findings of these rules.</param>
internal sealed class RuleSearch(Plan plan, IEnumerable<Rule> rules, bool comeAgain = false, IReadOnlyList<Replay>? replays = null)
    : TrialSearch
{
    /// <summary>Makes a snapshot due after a few batches of writes, in systems that take the threshold from the plan.</summary>
    private const int SnapshotThreshold = 50;

    /// <summary>The entries of the ledger, each with its failure if it is one.</summary>
    private readonly List<(LedgerEntry Entry, RuleFailure? Failure)> _entries = [];

    private readonly Dictionary<Rule, string> _explaining = [];
    private readonly HashSet<Rule> _cutShort = [];

    /// <summary>Why a kill stood in for the power cuts in a trial of a rule.</summary>
    private readonly Dictionary<Rule, string> _whyKilled = [];

    private int _baselines;

    public ImmutableArray<RuleTally> Tallies { get; } = [.. rules.Select(rule => CreateTally(rule, comeAgain, replays ?? []))];

    /// <remarks>
    /// A failure is named after its rule only when the ledger is read, because later baselines decide whether the rule is to blame.
    /// </remarks>
    public override Ledger Ledger => new([
        .. Tallies.Where(tally => tally.Outcome?.State is null or RuleState.Untestable).Select(tally => new LedgerEntry(
            tally.Rule.Name, tally.Outcome is { } prerequisite
                ? new TrialOutcome.MissingPrerequisite(prerequisite.Why)
                : new TrialOutcome.NotTriggered("it had no trial"))),
        .. _entries.Select(each => each.Failure is { } failure && Blame(failure) is { IsBroken: true, Failure: var broken }
            ? each.Entry with { Outcome = new TrialOutcome.Failed(broken.Id, broken.Harm) { DecidesSubject = true } }
            : each.Entry),
    ]);

    /// <summary>Each different failure of each rule, and each different crash once.</summary>
    public IEnumerable<RuleFailure> Failures => _entries.Select(each => each.Failure).OfType<RuleFailure>().Select(Blame)
        .OrderBy(each => each.Failure.Crash is not null || each.Trial != ExplainingTrial(each.Rule))
        .DistinctBy(each => (each.Failure.Crash is null ? each.Rule : null, each.Failure.Id));

    public override bool HasFinding => Failures.Any(each => each.Failure.Crash is not null) || Tallies.Any(tally => tally.HasFinding);

    public override IEnumerable<string> KeptTrials => _explaining.Values.Union(Failures.Select(each => each.Trial));

    public override IEnumerable<ReplayResult> ReplayResults =>
        from known in replays ?? []
        let tally = Tallies.First(each => each.Rule == known.Rule)
        let failures = _entries.Select(each => each.Failure).OfType<RuleFailure>().Where(each => each.Rule == known.Rule).Select(Blame)
        let same = failures.Where(each => each.Failure.FormerIds.Append(each.Failure.Id).Contains(known.Id)).Select(each => each.Failure.Id)
        let whyKilled = known.NeedsPowerCut ? _whyKilled.GetValueOrDefault(tally.Rule) : null
        select new ReplayResult(known.Id, whyKilled is null ? tally.PassesOf(known.Trial) : 0)
        {
            FailedAgainAs = same.FirstOrDefault(),
            OtherFailures = [.. failures.Select(each => each.Failure.Id).Except(same)],
            WhyNotTriggered = whyKilled ?? (tally.OutcomeOf(known.Trial) is { State: < RuleState.Held } outcome ? outcome.Why : null),
        };

    /// <summary>The trial that failed, or the last one that was not set up; null if there is none.</summary>
    public string? ExplainingTrial(Rule rule) => _explaining.GetValueOrDefault(rule);

    /// <summary>Whether a rule was cut short or has attempts left, and nothing else was seen to be in its way.</summary>
    public bool LacksTime(RuleTally tally) => !tally.IsStuck && tally.Outcome?.Blocker is null
        && (_cutShort.Contains(tally.Rule) || tally.Next(elapsedShare: 1) is not null);

    /// <summary>Whether the id of a failure is final. A baseline that is still to come may take the blame from its rule.</summary>
    public bool IsSettled(RuleFailure failure) => !failure.IsBroken || Tallies.First(tally => tally.Rule == failure.Rule).HasFinding;

    public override SweepTrial? Next(double elapsedShare)
    {
        // Every rule gets one trial before any gets a second. A sweep that stops at its first finding confirms that finding first.
        var wanted =
            from each in Tallies
            let next = each.Next(replays is null ? elapsedShare : 1)
            where next is not null
            orderby !(plan.StopAtViolation && next.Value.Rank < 0), each.HasBegun, next.Value.Rank
            select (each, next.Value.Choice);
        if (wanted.FirstOrDefault() is not ({ } tally, { } choice))
            return null;
        tally.Begin(choice);
        var (rule, trial) = (tally.Rule, (RuleTrial?)null);
        var name = $"{rule.Name}-{choice.Number}"
            + (choice.IsBaseline ? $"-baseline-{++_baselines}" : choice.IsKill ? $"-kill-{++_baselines}" : "");
        var own = plan with
        {
            Rules = [rule.Name],
            Trial = choice.Number,
            Nodes = [.. plan.Nodes.Take(rule.NodeCount)],
            SnapshotThreshold = rule.NeedsSnapshots ? Math.Min(plan.SnapshotThreshold, SnapshotThreshold) : plan.SnapshotThreshold,
            StopAtViolation = false,
        };
        return new SweepTrial(
            name, own, Create, end => choice.IsKill ? AddKill(tally, name, choice, end) : Add(tally, choice, name, trial, end));

        SteppedTrial Create(ILockstepCluster cluster, SystemProfile known)
        {
            trial = new RuleTrial(rule, own, cluster, known, choice.IsBaseline);
            trial.Conductor.Processes.WorstCrash = choice.IsKill ? CrashLimit.Kill : CrashLimit.Any;
            return trial;
        }
    }

    private static RuleTally CreateTally(Rule rule, bool comesAgain, IEnumerable<Replay> replays)
    {
        var tally = new RuleTally(rule) { ComesAgain = comesAgain };
        foreach (var known in replays.Where(each => each.Rule == rule))
            tally.WantPasses(known.Trial, known.Passes);
        return tally;
    }

    /// <summary>
    /// Records a trial with kill -9 instead of the power cut. A violation of the rule is the same finding, and any other failure is a new
    /// one.
    /// </summary>
    private string AddKill(RuleTally tally, string name, TrialChoice choice, TrialEnd end)
    {
        var outcome = RuleOutcome.From(end.Verdict, end.Result, tally.Rule);
        var hasPassed = end is { Verdict.Validity: not Validity.Invalid, WhyStopped: null, Result: { HasReachedTest: true } result }
            && (result.IsSetUp || result.IsUntestable);
        tally.AddKill(outcome.State == RuleState.Broken ? true : hasPassed ? false : null);
        foreach (var failure in TrialFailure.AllIn(end.Verdict, episode: null).Skip(outcome.State == RuleState.Broken ? 1 : 0))
        {
            var entry = new LedgerEntry(tally.Rule.Name, new TrialOutcome.Failed(failure.Id, failure.Harm));
            _entries.Add(
                (entry, new(tally.Rule, name, failure, IsBroken: false) { Number = choice.Number, Crashes = TriggerClass.Restart }));
        }

        return hasPassed ? "it passes after a kill" : $"{outcome.State}, {outcome.Why}";
    }

    /// <param name="trial">Null if its cluster was never made.</param>
    private string Add(RuleTally tally, TrialChoice choice, string name, RuleTrial? trial, TrialEnd end)
    {
        var (rule, outcome) = (tally.Rule, RuleOutcome.From(end.Verdict, end.Result, tally.Rule));
        outcome = outcome with { IsCaseSkipped = trial?.SkippedChecks.Any(each => each.Waiver == Waivers.DiskFaultMissed.Id) is true };
        var isCutShort = end.WhyStopped is not null && outcome is { State: RuleState.NotTested, HasCrashed: false };
        if (!choice.IsBaseline && trial?.WhyInconclusive(end) is { } doubt)
        {
            outcome = new RuleOutcome(RuleState.NotTested, doubt) { IsInconclusive = true };
        }
        else if (isCutShort)
        {
            _cutShort.Add(rule);
            var blocker = trial?.Conductor.Profile.IsMeasured is true ? null : outcome.Blocker;
            outcome = outcome with { Why = $"{end.WhyStopped}: {outcome.Why}", Blocker = blocker };
        }

        var crashes = trial?.Conductor.Processes.Crashes.WithoutImplied() ?? TriggerClass.None;
        var own = new LedgerEntry(rule.Name, new TrialOutcome.Passed()) { Trial = rule.Cases[choice.Number % rule.Variants] ?? "optional" };
        foreach (var (n, failure) in TrialFailure.AllIn(end.Verdict, episode: null).Index())
        {
            var isBroken = n == 0 && outcome.State == RuleState.Broken && !choice.IsBaseline;
            var found = new RuleFailure(rule, name, failure, isBroken) { Number = choice.Number, Crashes = crashes };
            _entries.Add((own with { Outcome = new TrialOutcome.Failed(failure.Id, failure.Harm) }, found));
        }

        // One variant may lack a prerequisite that another does not need, so only the tally can declare a rule untestable.
        TrialOutcome[] others = choice.IsBaseline || end.Verdict.Validity == Validity.Invalid ? []
            : outcome.State == RuleState.Held ? [own.Outcome]
            : [outcome.IsInconclusive ? new TrialOutcome.Inconclusive(outcome.Why) : new TrialOutcome.NotTriggered(outcome.Why)];
        var checks = (trial?.CheckOutcomes ?? []).Select(each => each.WithCommand($"rules --rule {rule.Name}"));
        _entries.AddRange(others.Concat(checks).Select(each => (own with { Outcome = each }, (RuleFailure?)null)));
        if (trial?.Conductor is { Processes.CutsPower: false } killing)
            _whyKilled[rule] = Replay.WhyKillIsNotEnough(killing.Abilities);
        if (!(isCutShort && tally.HasOutcomeOf(choice)) && tally.Add(choice, outcome, crashes) && !outcome.HasCrashed)
            _explaining[rule] = name;
        else if (tally.Outcome?.State is RuleState.Held or RuleState.Untestable)
            _explaining.Remove(rule);
        return $"{outcome.State}, {(outcome.HasCrashed ? end.Verdict.Summary : outcome.Why)}";
    }

    /// <summary>Names a failure after its rule, unless a baseline has failed too.</summary>
    private RuleFailure Blame(RuleFailure each) =>
        each.IsBroken && Tallies.First(tally => tally.Rule == each.Rule).Outcome?.State == RuleState.Broken
            ? each with { Failure = each.Failure.Breaking(each.Rule) }
            : each with { IsBroken = false };
}

/// <param name="Trial">The name of the trial that failed.</param>
/// <param name="IsBroken">Whether the rule is to blame.</param>
internal sealed record RuleFailure(Rule Rule, string Trial, TrialFailure Failure, bool IsBroken)
{
    /// <summary>The number that <c>--trial</c> takes.</summary>
    public int Number { get; init; }

    /// <summary>The kinds of crashes and disk errors that the trial had.</summary>
    public TriggerClass Crashes { get; init; }
}
