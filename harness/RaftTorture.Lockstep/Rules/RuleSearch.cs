namespace RaftTorture.Lockstep;

/// <summary>Schedules the trials of each rule, and records their results.</summary>
/// <remarks>
/// A cluster runs one test after another while they pass. A failure on such a reused cluster is confirmed on a new one. If it does not
/// reproduce there, it is reported together with the tests that preceded it.
/// </remarks>
/// <param name="replays">Known findings of these rules.</param>
/// <param name="isComparison">Whether the replays only count failures, to compare two builds.</param>
internal sealed class RuleSearch(Plan plan, IReadOnlyList<Rule> rules, IReadOnlyList<Reproducer>? replays = null, bool isComparison = false)
    : TrialSearch
{
    /// <summary>A pass counts only when its cluster has stopped and the logs are checked, so a cluster must not live too long.</summary>
    private const int MaxTestsPerCluster = 8;

    /// <summary>Makes a snapshot due after a few batches of writes, in systems that take the threshold from the plan.</summary>
    private const int SnapshotThreshold = 50;

    /// <summary>The entries of the ledger. Each failed entry has its failure beside it.</summary>
    private readonly List<(TestResult Entry, RuleFailure? Failure)> _entries = [];

    private readonly Dictionary<Rule, string> _explaining = [];

    /// <summary>For each rule, why a trial used kills instead of power cuts.</summary>
    private readonly Dictionary<Rule, string> _whyNoPowerCut = [];

    /// <summary>The tests that were repeated on a new cluster after their reused cluster had failed.</summary>
    private readonly HashSet<RuleTest> _repeated = [];

    /// <summary>The tests that confirm a failure which <see cref="Triggers.SuggestsWriteBack"/>, and so must not have that.</summary>
    private readonly HashSet<RuleTest> _withoutWriteBack = [];

    /// <summary>The rules whose recorded failure has been run again.</summary>
    private readonly HashSet<Rule> _recorded = [];

    private int _extraTrials;
    private bool _writesBack;

    public ImmutableArray<RuleTally> Tallies { get; } = [.. rules.Select(rule => CreateTally(rule, replays ?? [], isComparison))];

    /// <summary>Whether each case that passes runs once more, unless starts are costly.</summary>
    public bool RepeatsPasses { get; init; }

    /// <remarks>
    /// A failure is named after its rule only when the ledger is read, because later baselines decide whether the rule is to blame.
    /// </remarks>
    public override Ledger Ledger => new([
        .. Tallies.Where(tally => tally.Outcome?.State is null or RuleState.Untestable).Select(tally => new TestResult(
            tally.Rule.Name, tally.Outcome is { } prerequisite
                ? new TrialOutcome.MissingPrerequisite(prerequisite.Why)
                : new TrialOutcome.NotTriggered("it had no trial"))),
        .. _entries.Select(each => each.Failure is { } failure ? each.Entry with { Outcome = OutcomeOf(failure) } : each.Entry),
    ]);

    /// <summary>Each different failure of each rule, and each crash with a message once.</summary>
    public IEnumerable<RuleFailure> Failures => Recorded.Select(Blame)
        .OrderBy(each => each.Failure.Crash is not null || each.Trial != ExplainingTrial(each.Rule))
        .DistinctBy(each => (LoggedError.IsSpecificId(each.Failure.Id) ? null : each.Rule, each.Failure.Id));

    public override bool HasFinding =>
        Failures.Any(each => (each.Failure.Crash is not null || each.After is not []) && IsSettled(each))
        || Tallies.Any(tally => tally.HasFinding);

    public override IEnumerable<string> KeptTrials => _explaining.Values.Union(Failures.Select(each => each.Trial));

    public override IEnumerable<TestResult> ReplayResults => (replays ?? []).GroupBy(known => known.Test).SelectMany(same =>
    {
        var (known, tally) = (same.First(), TallyOf(same.First().Rule!));

        // Outside a comparison, the tests after the first failure look for its cause, so they are no fair sample.
        var recorded = Recorded.Where(each => IsReplayOf(known, each));
        var failures = isComparison
            ? recorded.SelectMany(each => ComparedOutcomesOf(each, same))
            : recorded.Select(OutcomeOf).DistinctBy(failure => failure.Id);
        var whyNoPowerCut = same.Any(each => each.NeedsPowerCut) ? _whyNoPowerCut.GetValueOrDefault(tally.Rule) : null;
        var whyNotSetUp = tally.OutcomeOf(known.Trial) is { State: < RuleState.Held } outcome ? outcome.Why : null;
        return TestResult.OfReplays(known, whyNoPowerCut is null ? tally.PassesOf(known.Trial) : 0, failures, whyNoPowerCut ?? whyNotSetUp);
    });

    /// <summary>Whether a failure is from the case of a rule that a known finding has, in any of its variants.</summary>
    public static bool IsReplayOf(Reproducer known, RuleFailure failure) => failure.Rule == known.Rule
        && (known.Trial is not { } trial || new RuleTest(failure.Rule, trial).Case == new RuleTest(failure.Rule, failure.Number).Case);

    /// <summary>The trial that failed, or the last one that was not set up; null if there is none.</summary>
    public string? ExplainingTrial(Rule rule) => UnconfirmedFailureOf(TallyOf(rule))?.Trial ?? _explaining.GetValueOrDefault(rule);

    /// <summary>What the tests of a rule have shown, including a failure that only a reused cluster has had.</summary>
    public RuleOutcome? OutcomeOf(RuleTally tally) => UnconfirmedFailureOf(tally) is { } each
        ? new(RuleState.FailedEarlier, $"{each.Failure.Part!.Summary} (on a cluster that had run {string.Join(", ", each.After)})")
        : tally.Outcome;

    /// <summary>Skips the cases that an earlier sweep of the same validation has decided. Their entries have the count 0.</summary>
    public void NotePassedEarlier(IEnumerable<TestResult> passes)
    {
        foreach (var pass in passes)
        {
            if (Tallies.FirstOrDefault(each => each.Rule.Name == pass.Subject) is not { } tally)
                continue;
            tally.NotePassedEarlier(pass.Trial);
            _entries.Add((new(pass.Subject, new TrialOutcome.Passed()) { Trial = pass.Trial, Count = 0 }, null));
        }
    }

    /// <summary>Whether the id of a failure is final. A pending baseline may still show that the rule is not to blame.</summary>
    public bool IsSettled(RuleFailure failure) => failure.Suspects is [_, ..] suspects
        ? suspects.All(_repeated.Contains)
        : !TallyOf(failure.Rule).IsSuspected || failure.Failure.Crash is not null || TallyOf(failure.Rule).HasFinding;

    public override SweepTrial? Next()
    {
        if (Wanted().ToList() is not [var first, ..] wanted)
            return null;

        // Only a cluster that begins with a restart rule has disks for power cuts. It can then run the other rules too.
        if (HasCostlyStarts)
            first = wanted.Find(each => each.Order == first.Order && each.Test.Rule.RestartsNodes) ?? first;
        var (choice, rule) = (first.Choice, first.Tally.Rule);
        first.Tally.Begin(choice);
        var name = $"{rule.Name}-{choice.Number}{(choice.Purpose is { } purpose ? $"-{purpose}-{++_extraTrials}" : "")}";
        var replayed = replays?.FirstOrDefault(known => known.Rule == rule);
        var isFirstReplay = !isComparison && replayed?.Trial == choice.Number && _recorded.Add(rule);
        var recording = isFirstReplay ? replayed!.OwnRecording : null;
        var own = recording?.ApplyTo(plan) ?? PlanOf(first);
        List<WantedTest> tests = [first];
        RuleTrial? trial = null;
        return new SweepTrial(name, own, Create, end => choice.IsWeaker ? AddWeaker(first, name, end) : AddAll(tests, name, trial, end))
        {
            Scheduler = replayed?.Scheduler,
            Recording = recording,
            CompletePlan = begun => tests is not [_, .., var last] ? begun : begun with
            {
                Rules = [last.Test.Rule.Name],
                Trial = last.Test.Number,
                AfterRules = [.. tests[..^1].Select(each => $"{each.Test}")],
            },
        };

        SteppedTrial Create(ILockstepCluster cluster, SystemProfile known)
        {
            // The failure to confirm may be a failed restart after a power cut, which would otherwise switch power cuts off.
            known = choice.IsConfirmation ? known with { FailsAfterPowerCut = false } : known;
            var isReused = replays is null && rules.Count > 1 && !choice.RunsAlone;
            trial = new RuleTrial(rule, own, cluster, known, choice.IsBaseline) { AskForNext = isReused ? AskForNext : null };
            trial.Conductor.Processes.WorstCrash = choice.IsKill ? CrashLimit.Kill : CrashLimit.Any;
            return trial;
        }

        RuleTest? AskForNext()
        {
            var before = tests.Count;
            Enter(() => Continue(tests, trial!.Conductor));
            return tests.ElementAtOrDefault(before)?.Test;
        }
    }

    private Plan PlanOf(WantedTest first)
    {
        var (choice, rule) = (first.Choice, first.Tally.Rule);
        var replayed = replays?.Where(known => known.Rule == rule).ToList();
        var confirmsFailedRestart = choice.IsConfirmation && _withoutWriteBack.Contains(first.Test);
        var writesBack = replayed?.TrueForAll(known => known.WritesBack) ?? (_writesBack && !confirmsFailedRestart);
        return plan with
        {
            Rules = [rule.Name],
            Trial = choice.Number,
            AfterRules = replayed?.Find(known => known.AfterRules is not []) is { } reused ? [.. reused.AfterRules] : null,
            Nodes = [.. plan.Nodes.Take(rule.NodeCount)],
            SnapshotThreshold = rule.NeedsSnapshots ? Math.Min(plan.SnapshotThreshold, SnapshotThreshold) : plan.SnapshotThreshold,
            Ext4Defaults = plan.Ext4Defaults || choice.HasExt4Defaults,
            WriteBack = plan.WriteBack || writesBack,
            StopAtViolation = false,
        };
    }

    /// <summary>
    /// Lists the next test of each rule, the most urgent first. Every rule gets one test before any gets a second. A sweep that stops at
    /// its first finding confirms that finding first.
    /// </summary>
    private IEnumerable<WantedTest> Wanted() =>
        from tally in Tallies
        let next = tally.Next(RepeatsPasses && !HasCostlyStarts)
        where next is not null
        let order = (!(plan.StopAtViolation && next.Value.Rank < 0), tally.HasBegun, next.Value.Rank)
        orderby order
        select new WantedTest(tally, next.Value.Choice, order);

    /// <summary>
    /// Gives a cluster another test. If starts are cheap, a retry or a more urgent test gets a new cluster instead. If starts are costly, a
    /// cluster takes every test that fits it, except those that only repeat a pass.
    /// </summary>
    private void Continue(List<WantedTest> tests, Conductor c)
    {
        var (first, isCostly) = (tests[0].Test.Rule, HasCostlyStarts);
        var isFull = tests.Count == (isCostly ? 2 : 1) * MaxTestsPerCluster;
        var wanted = Wanted().Where(each => each.Test.Rule.WhyUntestable(c) is null).ToList();
        if (isFull || wanted.Find(Fits) is not { } next)
            return;
        var isNeededElsewhere = wanted.Exists(each => each.Choice.RunsAlone) || (next.Choice.IsRetry && !wanted[0].Choice.IsRetry);
        if (isCostly && isNeededElsewhere)
            return;
        next.Tally.Begin(next.Choice);
        tests.Add(next);

        bool Fits(WantedTest each)
        {
            if (each.Choice.RunsAlone || !each.Test.Rule.CanShareClusterWith(first))
                return false;
            if (isCostly)
                return first.RestartsNodes || !each.Test.Rule.RestartsNodes;
            return first.RestartsNodes == each.Test.Rule.RestartsNodes && each.Order == wanted[0].Order && !each.Choice.IsRetry;
        }
    }

    /// <summary>Records the tests of a cluster that has stopped.</summary>
    /// <returns>The lines for the log.</returns>
    private string AddAll(List<WantedTest> tests, string name, RuleTrial? trial, TrialEnd end)
    {
        var last = tests[^1];
        if (tests.Count == 1)
            return Add(last, name, trial, end);
        var suspects = FindSuspects(tests, end.Verdict, trial!);
        var lines = tests.Select((each, n) => $"\n    {each.Test}: {AddOrWithdraw(each, n)}").ToList();
        if (suspects is not [])
        {
            var isBroken = suspects is [_] && RuleOutcome.From(end.Verdict, end.Result, last.Test.Rule).State == RuleState.Broken;
            RecordFailures(last.Test, name, trial, end.Verdict, isBroken, [.. suspects.Select(each => each.Test)]);
            Record(last.Test, trial!.Earlier.SelectMany(each => each.Checks).Concat(trial.CheckOutcomes).OfType<TrialOutcome.Warned>());
        }

        return string.Concat(lines);

        string AddOrWithdraw(WantedTest test, int n)
        {
            if (!suspects.Contains(test))
                return test == last ? Add(last, name, trial, end) : AddEarlier(test, trial!, n, end);
            test.Tally.Withdraw(test.Choice);
            return $"to be repeated on a new cluster, {end.Verdict.Summary}";
        }
    }

    /// <summary>
    /// Returns the tests of a reused cluster that must run again on new ones. That is all of them if the checks that run after a cluster
    /// has stopped found something that its last test may not have caused.
    /// </summary>
    private static List<WantedTest> FindSuspects(List<WantedTest> tests, Verdict verdict, RuleTrial trial)
    {
        if (verdict.Validity != Validity.Invalid)
            return RuleOutcome.DoubtAboutAllTests(verdict) is null ? [] : tests;
        var wasLoggedEarlier = TrialFailure.CrashesIn(verdict).Any(each => each.ExitCode is null && each.TimeNs < trial.Earlier[^1].EndNs);
        return trial.HasLastPassed || wasLoggedEarlier ? tests : [tests[^1]];
    }

    /// <summary>Records a test that was not the last of its cluster, and so has not failed.</summary>
    private string AddEarlier(WantedTest test, RuleTrial trial, int index, TrialEnd end)
    {
        var earlier = trial.Earlier[index];
        var result = earlier.Result with { Blockers = end.Result?.Blockers ?? [] };
        var outcome = RuleOutcome.From(result.ToVerdict(), result, test.Test.Rule) with { IsCaseSkipped = SkipsCase(earlier.Checks) };
        test.Tally.Add(test.Choice, outcome);
        SettleIfUntestable(test, outcome);
        Record(test.Test, earlier.Checks.Prepend(result.IsSetUp ? new TrialOutcome.Passed() : new TrialOutcome.NotTriggered(outcome.Why)));
        if (test.Tally.Outcome?.State is RuleState.Held or RuleState.Untestable)
            _explaining.Remove(test.Test.Rule);
        return $"{outcome.State} at {earlier.EndNs / 1e9:0.0} s, {outcome.Why}";
    }

    private static RuleTally CreateTally(Rule rule, IEnumerable<Reproducer> replays, bool isComparison)
    {
        var tally = new RuleTally(rule) { CountsFailures = isComparison };

        // A pass of the recorded run does not count, because another build takes other steps with the same seed.
        foreach (var known in replays.Where(each => each.Rule == rule))
            tally.WantPasses(known.Trial, known.WantedPasses + (known.OwnRecording is null || isComparison ? 0 : 1));
        return tally;
    }

    /// <summary>
    /// Records a trial with kill -9 instead of the power cut, or with ext4's default options. A violation of the rule is the same finding,
    /// and any other failure is a new one.
    /// </summary>
    private string AddWeaker(WantedTest test, string name, TrialEnd end)
    {
        var (tally, choice, _) = test;
        var outcome = RuleOutcome.From(end.Verdict, end.Result, tally.Rule);
        var hasPassed = end is { Verdict.Validity: not Validity.Invalid, WhyStopped: null, Result: { HasReachedTest: true } result }
            && (result.IsSetUp || result.IsUntestable);
        tally.AddWeaker(choice, outcome.State == RuleState.Broken ? true : hasPassed ? false : null);
        var crash = choice.IsKill ? TriggerClass.Restart : TriggerClass.PowerCut;
        foreach (var failure in TrialFailure.AllIn(end.Verdict, episode: null).Skip(outcome.State == RuleState.Broken ? 1 : 0))
        {
            var entry = new TestResult(tally.Rule.Name, new TrialOutcome.Failed(failure.Id, failure.Harm));
            _entries.Add((entry, new(tally.Rule, name, failure, IsBroken: false) { Number = choice.Number, Crashes = crash }));
        }

        return hasPassed ? $"it passes {(choice.IsKill ? "after a kill" : "with ext4's defaults")}" : $"{outcome.State}, {outcome.Why}";
    }

    /// <param name="trial">Null if its cluster was never created.</param>
    private string Add(WantedTest wanted, string name, RuleTrial? trial, TrialEnd end)
    {
        var (tally, choice, test, rule) = (wanted.Tally, wanted.Choice, wanted.Test, wanted.Tally.Rule);
        var checks = trial?.CheckOutcomes ?? [];
        var outcome = RuleOutcome.From(end.Verdict, end.Result, rule) with { IsCaseSkipped = SkipsCase(checks) };
        var isCutShort = end.WhyStopped is not null && outcome is { State: RuleState.NotTested, HasCrashed: false };
        if (!choice.IsBaseline && trial?.WhyInconclusive(end) is { } doubt)
        {
            outcome = new RuleOutcome(RuleState.NotTested, doubt) { IsInconclusive = true };
        }
        else if (isCutShort)
        {
            var blocker = trial?.Conductor.Profile.IsMeasured is true ? null : outcome.Blocker;
            outcome = outcome with { Why = $"{end.WhyStopped}: {outcome.Why}", Blocker = blocker, IsCutShort = true };
        }

        if (tally.Trials == 0 && outcome.State == RuleState.Untestable && trial?.WhyUntestable() is not null)
            tally.Settle(outcome); // All of its cases need this prerequisite.
        SettleIfUntestable(wanted, outcome);
        if (trial?.Conductor.Profile is { SnapshotEntries: 0 } profile)
            SettleSnapshotRules(profile);
        if (choice.IsConfirmation)
            _repeated.Add(test);
        RecordFailures(test, name, trial, end.Verdict, isBroken: outcome.State == RuleState.Broken && !choice.IsBaseline, suspects: []);
        if (!choice.IsBaseline && end.Verdict.Validity != Validity.Invalid)
            Record(test, [WithoutFailure(outcome)]);
        Record(test, checks);
        if (PowerCutCheck.WhyMissed(checks) is { } why)
            _whyNoPowerCut[rule] = why;
        var isIgnored = isCutShort && tally.HasOutcomeOf(choice);
        if (!isIgnored && tally.Add(choice, outcome, CrashesOf(trial)) && !outcome.HasCrashed)
            _explaining[rule] = name;
        else if (tally.Outcome?.State is RuleState.Held or RuleState.Untestable)
            _explaining.Remove(rule);
        return $"{outcome.State}, {(outcome.HasCrashed ? end.Verdict.Summary : outcome.Why)}";
    }

    /// <summary>
    /// Gives up a rule that can no longer pass, because one of its cases lacks a prerequisite. Its other cases could still find a bug, so
    /// they run unless clusters are costly.
    /// </summary>
    private void SettleIfUntestable(WantedTest wanted, RuleOutcome outcome)
    {
        var isWholeCase = wanted.Test.Case is { } name && wanted.Tally.Rule.Cases.Count(each => each == name) == 1;
        if (HasCostlyStarts && isWholeCase && replays is null && outcome is { State: RuleState.Untestable, IsRuledOut: false })
            wanted.Tally.Settle(outcome);
    }

    /// <summary>Gives up the undecided snapshot rules, because a test has shown that the system takes no snapshots.</summary>
    private void SettleSnapshotRules(SystemProfile profile)
    {
        foreach (var tally in Tallies.Where(each => each is { Rule.NeedsSnapshots: true, PassedVariants: 0 }))
            tally.Settle(new(RuleState.Untestable, tally.Rule.WhyUntestable(profile)!));
    }

    private static bool SkipsCase(IEnumerable<TrialOutcome> checks) =>
        checks.OfType<TrialOutcome.Skipped>().Any(each => each.Waiver == Waivers.DiskFaultMissed.Id);

    private static TriggerClass CrashesOf(RuleTrial? trial) => trial?.Conductor.Processes.Crashes.WithoutImplied() ?? TriggerClass.None;

    /// <remarks>One variant may lack a prerequisite that another does not need, so only the tally can declare a rule untestable.</remarks>
    private static TrialOutcome WithoutFailure(RuleOutcome outcome) => outcome switch
    {
        { State: RuleState.Held } => new TrialOutcome.Passed(),
        { IsInconclusive: true } => new TrialOutcome.Inconclusive(outcome.Why),
        _ => new TrialOutcome.NotTriggered(outcome.Why),
    };

    private static TestResult EntryOf(RuleTest test, TrialOutcome outcome) =>
        new(test.Rule.Name, outcome.WithCommand($"rules --rule {test.Rule.Name}")) { Trial = test.Case ?? "optional" };

    private void Record(RuleTest test, IEnumerable<TrialOutcome> outcomes) =>
        _entries.AddRange(outcomes.Select(each => (EntryOf(test, each), (RuleFailure?)null)));

    /// <param name="isBroken">Whether the rule is to blame for the worst failure.</param>
    private void RecordFailures(RuleTest test, string name, RuleTrial? trial, Verdict verdict, bool isBroken, RuleTest[] suspects)
    {
        foreach (var (n, failure) in TrialFailure.AllIn(verdict, episode: null).Index())
        {
            if (!_writesBack && Triggers.SuggestsWriteBack(failure.Id, CrashesOf(trial)))
            {
                _writesBack = true;
                _withoutWriteBack.UnionWith(suspects);
                TallyOf(test.Rule).AllowAnotherCrash(test.Number);
            }

            var entry = EntryOf(test, new TrialOutcome.Failed(failure.Id, failure.Harm));
            _entries.Add((entry, new(test.Rule, name, failure, isBroken && n == 0)
            {
                Number = test.Number,
                Crashes = CrashesOf(trial),
                After = [.. trial?.Earlier.Select(each => $"{each.Test}") ?? []],
                Suspects = suspects,
            }));
            var all = Recorded.ToList();
            _entries.RemoveAll(each => each.Failure is { } earlier && all.Exists(earlier.IsConfirmedBy));
        }
    }

    private IEnumerable<RuleFailure> Recorded => _entries.Select(each => each.Failure).OfType<RuleFailure>();

    private RuleTally TallyOf(Rule rule) => Tallies.First(tally => tally.Rule == rule);

    private RuleFailure? UnconfirmedFailureOf(RuleTally tally) => tally.Outcome?.State > RuleState.Held ? null
        : Recorded.FirstOrDefault(each => each.Rule == tally.Rule && each is { Suspects: not [], Failure.Crash: null });

    private TrialOutcome.Failed OutcomeOf(RuleFailure each) => new(Blame(each).Failure.Id, each.Failure.Harm)
    {
        DecidesSubject = Blame(each).IsBroken || (each.IsBroken && TallyOf(each.Rule) is { IsSuspected: true, HasFinding: true }),
    };

    /// <summary>
    /// A comparison does not look for the cause, so a failure counts under the id of its rule and under that of its symptom.
    /// </summary>
    private IEnumerable<TrialOutcome.Failed> ComparedOutcomesOf(RuleFailure each, IEnumerable<Reproducer> compared)
    {
        var blamed = OutcomeOf(each);
        return new[] { blamed, new(each.Failure.Id, each.Failure.Harm) }.DistinctBy(outcome => outcome.Id)
            .Where(outcome => compared.Any(known => Replays.IsSameFailure(known.Id, outcome.Id)))
            .DefaultIfEmpty(blamed);
    }

    /// <summary>
    /// Blames the rule for a failure once a baseline has passed. The failure has the rule's id from the start, unless a baseline fails,
    /// so that an expected finding is recognized even if the time runs out.
    /// </summary>
    private RuleFailure Blame(RuleFailure each) => each.IsBroken && (each.Suspects is not [] || TallyOf(each.Rule).IsSuspected)
        ? each with { Failure = each.Failure.Breaking(each.Rule), IsBroken = TallyOf(each.Rule).Outcome?.State == RuleState.Broken }
        : each with { IsBroken = false };

    /// <param name="Order">Tests with the same value are equally urgent.</param>
    private sealed record WantedTest(RuleTally Tally, TrialChoice Choice, (bool, bool, int) Order)
    {
        public RuleTest Test => new(Tally.Rule, Choice.Number);
    }
}
