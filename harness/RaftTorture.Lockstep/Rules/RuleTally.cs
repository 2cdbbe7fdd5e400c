namespace RaftTorture.Lockstep;

/// <summary>Decides which trials a rule gets, and combines their results.</summary>
/// <remarks>
/// A rule passes if each of its cases was set up. It is violated if a trial fails and its baseline passes: the same scenario without the
/// decisive action. If the failed trial had a power cut, another one with kill -9 shows whether an fsync is missing. If one is, the
/// trial is also replayed with ext4's default mount options.
/// </remarks>
internal sealed class RuleTally(Rule rule)
{
    /// <summary>How often a variant is attempted. Nodes have random timeouts, so one failed setup is not final.</summary>
    private const int MaxAttempts = 6;

    /// <summary>How often a variant is attempted while its setups fail in different ways.</summary>
    private const int MaxAttemptsWithNewFailures = 12;

    /// <summary>How often a variant must lack a prerequisite or crash before it is given up, and how often a passing case is run.</summary>
    private const int FewAttempts = 2;

    /// <summary>How many baselines must pass. One is not enough, because an unrelated bug may be intermittent.</summary>
    private const int WantedBaselines = 2;

    private const int RepeatRank = 100;

    private static readonly RuleOutcome PassedEarlier = new(RuleState.Held, "it passed earlier in this validation");

    private readonly Variant[] _variants =
    [
        .. rule.Cases.Select((name, number) => new Variant(number, name)),
        .. rule.ExtraVariants.Select((_, index) => new Variant((index + 1) * Rule.TrialsPerRange, null)),
    ];

    private RuleOutcome? _failure, _fixed;
    private Suspicion? _suspicion;

    public Rule Rule => rule;

    /// <summary>
    /// Whether it only counts how often a known test fails. It then goes on after a failure, and does not look for its cause.
    /// </summary>
    public bool CountsFailures { get; init; }

    public int Trials { get; private set; }

    /// <summary>Whether its first trial has begun.</summary>
    public bool HasBegun => _variants.Any(variant => variant.Attempts > 0 || variant.IsWithdrawn);

    /// <summary>
    /// The kind of crash that violates the rule, as far as trials have shown; null unless a rule with restarts is violated.
    /// </summary>
    public TriggerEvidence? Trigger => _suspicion switch
    {
        null or { Fault: TriggerClass.None } => null,
        { FailsAfterKill: true } or { Fault: TriggerClass.Restart } => new(TriggerClass.Restart, IsTested: true),
        { FailsAfterKill: null } => new(_suspicion.Fault, IsTested: false),
        _ => new(_suspicion.Fault, IsTested: true)
        {
            PassingTests = [new(TriggerClass.PowerCut, "the same scenario")],
            WithExt4Defaults = _suspicion.Ext4.Result,
        },
    };

    public int PassedVariants => _variants.Count(variant => variant.Passed > 0);

    /// <summary>The last setup failure in a case that has not passed; null if there is none.</summary>
    public string? FailedSetup =>
        OpenSetupFailures.Select(failures => failures.Last).FirstOrDefault(why => why is not (null or VoteScenarios.OnlyMeasured));

    /// <summary>Whether a test has failed after the decisive action, and no baseline has failed.</summary>
    public bool IsSuspected => _suspicion is { Passed: > 0 } or { Crash: null };

    /// <summary>Whether a failure is known, and needs no further baseline.</summary>
    public bool HasFinding => _suspicion is null ? _failure is not null : _suspicion.IsDecided;

    /// <summary>Null before a trial has shown anything.</summary>
    public RuleOutcome? Outcome => _suspicion is { } suspicion ? Broken(suspicion) : _failure ?? _fixed ?? WithoutFailure();

    private IEnumerable<IGrouping<string, Variant>> ByCase => _variants.Where(each => each.Case is not null).GroupBy(each => each.Case!);

    private IEnumerable<SetupFailures> OpenSetupFailures =>
        ByCase.Where(same => same.All(variant => variant.Passed == 0)).SelectMany(same => same.Select(variant => variant.SetupFailures));

    /// <summary>Gives the rule an outcome without further trials.</summary>
    public void Settle(RuleOutcome outcome) => _fixed = outcome;

    /// <summary>Asks for replays of a known failure, until enough of them have passed.</summary>
    /// <param name="trial">The number of the trial that had failed; null to share the passes among all cases.</param>
    public void WantPasses(int? trial, int passes)
    {
        Variant[] failed = trial is { } number ? [VariantOf(number)] : [.. _variants.DistinctBy(variant => variant.Case)];
        foreach (var variant in failed)
            variant.Wanted = Math.Max(variant.Wanted, (passes + failed.Length - 1) / failed.Length);
        if (trial is { } exact)
            failed[0].FirstNumber = exact;
    }

    /// <summary>Counts the passes of a trial's variant. If the trial is not known, all variants count once the rule has passed.</summary>
    public int PassesOf(int? trial) => trial is { } number ? StandInOf(VariantOf(number)).Passes
        : Outcome is { State: RuleState.Held } or { IsRuledOut: true } ? _variants.Sum(variant => variant.Passes)
        : 0;

    /// <summary>The best outcome of the variant of a trial, or that of the rule if there is none.</summary>
    public RuleOutcome? OutcomeOf(int? trial) => (trial is { } number ? VariantOf(number).Outcome : null) ?? Outcome;

    /// <summary>Skips a case that an earlier sweep of the same validation has passed.</summary>
    public void NotePassedEarlier(string name)
    {
        if (Array.Find(_variants, each => each.Case == name) is { } variant)
            (variant.Attempts, variant.Passed, variant.Outcome) = (1, FewAttempts, PassedEarlier);
    }

    /// <summary>Leaves one crash of a variant uncounted, because its next test avoids the likely cause.</summary>
    public void AllowAnotherCrash(int trial) => VariantOf(trial).Untestable--;

    /// <summary>Withdraws a test whose reused cluster has failed. It runs again soon, on its own cluster.</summary>
    public void Withdraw(TrialChoice choice)
    {
        var variant = VariantOf(choice.Number);
        (variant.Attempts, variant.Running, variant.IsWithdrawn) = (variant.Attempts - 1, variant.Running - 1, true);
    }

    /// <summary>Returns the rule's most urgent trial, with a rank to compare it with other rules; null if no trial is needed.</summary>
    /// <param name="repeatsPasses">Whether a case that has passed runs once more.</param>
    public (TrialChoice Choice, int Rank)? Next(bool repeatsPasses)
    {
        if (_suspicion is not null && !CountsFailures)
            return _suspicion.Next() is { } choice ? (choice, -1) : null;
        var variant = _variants.MinBy(RankOf)!;
        if (_fixed is not null || RankOf(variant) is not { } rank || (rank >= RepeatRank && !repeatsPasses))
            return null;
        var number = variant.FirstNumber + (variant.Attempts * rule.Variants);
        return (new(number) { IsConfirmation = variant.IsWithdrawn, IsRetry = variant.Outcome is { State: not RuleState.Held } }, rank);
    }

    /// <summary>Whether a trial of this variant has finished before.</summary>
    public bool HasOutcomeOf(TrialChoice choice) => choice.IsBaseline || choice.IsWeaker || VariantOf(choice.Number).Outcome is not null;

    public void Begin(TrialChoice choice)
    {
        var attempts = choice.IsBaseline ? _suspicion!
            : choice.IsWeaker ? _suspicion!.Weaker
            : VariantOf(choice.Number);
        attempts.Attempts++;
        attempts.Running++;
        VariantOf(choice.Number).IsWithdrawn &= !choice.IsConfirmation;
    }

    /// <summary>Records a trial in which a kill replaced the power cut, or in which the disks had ext4's default options.</summary>
    /// <param name="hasFailed">Null if it has not reached the test.</param>
    public void AddWeaker(TrialChoice choice, bool? hasFailed)
    {
        Trials++;
        if (_suspicion is not { } suspicion)
            return;
        suspicion.Weaker.Running--;
        if (choice.IsKill)
            suspicion.FailsAfterKill = hasFailed;
        else
            suspicion.Ext4.Add(hasFailed);
    }

    /// <param name="fault">The worst crash that the trial had.</param>
    /// <returns>Whether this trial is now the one that explains the outcome, so that its files are worth keeping.</returns>
    public bool Add(TrialChoice choice, RuleOutcome outcome, TriggerClass fault = TriggerClass.None)
    {
        Trials++;
        if (choice.IsBaseline)
            return AddBaseline(choice, outcome);
        var variant = VariantOf(choice.Number);
        variant.Running--;
        variant.Passed += outcome.State == RuleState.Held ? 1 : 0;
        variant.Untestable += outcome.State == RuleState.Untestable || outcome.HasCrashed ? 1 : 0;
        variant.RuledOut += outcome.IsRuledOut ? 1 : 0;
        variant.Failed += outcome.State >= RuleState.FailedEarlier ? 1 : 0;
        variant.Inconclusive += outcome.IsInconclusive ? 1 : 0;
        if (outcome is { State: RuleState.NotTested, HasCrashed: false, IsInconclusive: false, IsCutShort: false })
            variant.SetupFailures.Add(outcome.Why);
        foreach (var resolved in _variants.Where(each => each.Case == variant.Case && outcome.State == RuleState.Held))
            resolved.Inconclusive = 0;
        if (outcome.State <= RuleState.Held && !(outcome.State < variant.Outcome?.State))
            variant.Outcome = outcome;
        if (_suspicion is not null)
            return false;
        if (outcome.State == RuleState.Broken)
            _suspicion = new Suspicion(choice.Number, outcome, rule.RestartsNodes ? fault : TriggerClass.None);
        else if (outcome.State == RuleState.FailedEarlier && _failure is null)
            _failure = outcome;
        else
            return _failure is null && outcome.State == RuleState.NotTested && (outcome.IsInconclusive || Outcome?.State == outcome.State);
        return true;
    }

    private bool AddBaseline(TrialChoice choice, RuleOutcome outcome)
    {
        if (_suspicion is not { } suspicion || suspicion.Number != choice.Number)
            return false;
        suspicion.Running--;
        suspicion.Passed += outcome.State == RuleState.Held ? 1 : 0;
        suspicion.Crash ??= outcome.HasCrashed ? outcome : null;
        if (outcome.State < RuleState.FailedEarlier)
            return false;
        (_suspicion, _failure) = (null, new RuleOutcome(RuleState.FailedEarlier,
            $"it also fails without {rule.DecisiveAction}: {outcome.Why}"));
        return true;
    }

    private Variant VariantOf(int trial) =>
        _variants[new RuleTest(rule, trial).Range is > 0 and var range ? rule.Variants + range - 1 : trial % rule.Variants];

    /// <summary>
    /// Returns the variant that replays a failure. After a fix, another variant of its case may be the one that can be set up.
    /// </summary>
    private Variant StandInOf(Variant failed) => failed.Passes == 0 && failed.Attempts - failed.Running >= MaxAttempts
        ? Array.Find(_variants, each => each.Case == failed.Case && each.Passed > 0) ?? failed
        : failed;

    private bool LacksPasses(Variant variant)
    {
        var results = variant.Passes + (CountsFailures ? variant.Failed : 0);
        var isPossible = variant.Untestable - variant.RuledOut < FewAttempts && variant.Attempts < MaxAttempts * (results + 1);
        var wanted = _variants.Where(each => StandInOf(each) == variant).Sum(each => each.Wanted);
        return (_failure is null || CountsFailures) && isPossible && results + variant.Running < wanted;
    }

    /// <summary>
    /// Ranks a variant: first attempts of each case come first, then retries of failed setups, and repeats of passes last.
    /// </summary>
    private int? RankOf(Variant variant)
    {
        var ofCase = _variants.Where(each => each.Case == variant.Case).ToArray();
        if (variant.IsWithdrawn)
            return -1;
        if (LacksPasses(variant))
            return variant.Attempts;
        if (CountsFailures && ofCase.All(each => each.Wanted == 0))
            return null;

        // Variants of a case take turns, because one pass is enough. Ruling a situation out needs all variants, but a replay needs only
        // one.
        var ruledOut = Array.FindAll(ofCase, each => each.RuledOut > 0);
        var mustWait = ruledOut is [] ? ofCase.Any(each => each.Running > 0) : variant.Running > 0;
        if (mustWait || ofCase.Any(each => each.Failed > 0) || ruledOut.Any(each => each.Wanted > 0))
            return null;
        if (variant.Untestable >= FewAttempts || variant.RuledOut > 0 || variant.Inconclusive > FewAttempts)
            return null;
        if (variant.Attempts >= MaxAttemptsWithNewFailures)
            return null;
        if (variant.Inconclusive > 0)
            return 1;
        var isExtraSkipped = variant.FirstNumber >= Rule.TrialsPerRange && _failure is not null;
        if (variant.Case is null)
            return variant.Attempts == 0 && !isExtraSkipped ? 1 : null;
        if (ofCase.Sum(each => each.Passed) is > 0 and var built)
            return built < FewAttempts && variant.Passed > 0 ? RepeatRank : null;
        if (ofCase.All(each => each.Attempts == 0))
            return 0;
        if (ruledOut is not [] && variant.Attempts == 0)
            return 1;

        // Each approach may fail twice in the same way. Approaches are the case's variants, the races of candidates, or the two orders of
        // the followers.
        var approaches = ofCase.Length > 1 ? 1 : rule.Prerequisites.HasFlag(RulePrerequisites.Terms) ? 3 : 2;
        return variant.SetupFailures.IsHopeless(approaches) ? null : 1 + variant.Attempts;
    }

    /// <summary>
    /// Returns the outcome of a suspected violation. A crash in a baseline may be unrelated, so it clears the rule only if no baseline has
    /// passed.
    /// </summary>
    private RuleOutcome Broken(Suspicion suspicion) => suspicion switch
    {
        { Passed: > 0 } => suspicion.Outcome,
        { Crash: { } crash } => new(RuleState.FailedEarlier, $"{suspicion.Outcome.Why}; without {rule.DecisiveAction}, {crash.Why}"),
        _ => new(RuleState.FailedEarlier, $"{suspicion.Outcome.Why} (no test has shown whether that needs {rule.DecisiveAction})"),
    };

    /// <summary>Each case has the best outcome of its variants, and the rule has the worst of its cases.</summary>
    private RuleOutcome? WithoutFailure()
    {
        var cases = ByCase.Select(same => (Name: Rule.DescribeCase(same.Key), Outcome: BestOf([.. same.Select(each => each.Outcome)])))
            .OrderBy(each => each.Outcome == PassedEarlier).ToList();
        if (cases.All(each => each.Outcome is null))
            return null;
        if (cases.All(each => each.Outcome?.State == RuleState.Held))
        {
            var names = cases.Skip(1).Where(each => !each.Outcome!.IsCaseSkipped).Select(each => each.Name).ToList();
            var others = names is [] ? "" : $". These cases passed too: {string.Join("; ", names)}";
            return cases[0].Outcome! with { Why = cases[0].Outcome!.Why + others };
        }

        var (name, worst) = cases.MinBy(each => each.Outcome?.State ?? RuleState.NotTested);
        var held = cases.Where(each => each.Outcome is { State: RuleState.Held, IsCaseSkipped: false }).Select(each => each.Name).ToList();
        worst ??= new RuleOutcome(RuleState.NotTested, "no test was run");
        return held.Count == 0 ? worst
            : worst with { Why = $"{worst.Why} (case: {name}). These cases passed: {string.Join("; ", held)}" };

        // A variant that was not set up may be the right one, even if another lacked a prerequisite. A design may prevent the
        // situation only at some sizes, so every variant must rule it out.
        static RuleOutcome? BestOf(RuleOutcome?[] guesses) =>
            guesses.FirstOrDefault(each => each?.State == RuleState.Held)
            ?? guesses.FirstOrDefault(each => each?.State == RuleState.NotTested)
            ?? (guesses.Contains(null) && guesses.Any(each => each is { IsRuledOut: true })
                ? new RuleOutcome(RuleState.NotTested, "not all of its variants were tested")
                : guesses.LastOrDefault(each => each is not null));
    }

    private class Attempted
    {
        public int Attempts { get; set; }

        public int Running { get; set; }
    }

    private sealed class Variant(int number, string? name) : Attempted
    {
        /// <summary>The number of its first test. A replay starts with the one that failed, because that selects the setup.</summary>
        public int FirstNumber { get; set; } = number;

        public string? Case => name;

        public int Passed { get; set; }

        public int RuledOut { get; set; }

        /// <summary>The trials that count for a replay. They ran the whole scenario, and nothing failed.</summary>
        public int Passes => Passed + RuledOut;

        /// <summary>How many passes the replay of a known failure needs.</summary>
        public int Wanted { get; set; }

        public int Untestable { get; set; }

        public int Failed { get; set; }

        public bool IsWithdrawn { get; set; }

        public SetupFailures SetupFailures { get; } = new();

        /// <summary>The number of inconclusive trials since the case last passed.</summary>
        public int Inconclusive { get; set; }

        /// <summary>The best outcome so far. Among equal ones it is the latest.</summary>
        public RuleOutcome? Outcome { get; set; }
    }

    /// <summary>A failure after the decisive action, which baselines have yet to attribute to that action.</summary>
    private sealed class Suspicion(int number, RuleOutcome outcome, TriggerClass fault) : Attempted
    {
        public int Number => number;

        public RuleOutcome Outcome => outcome;

        public int Passed { get; set; }

        public RuleOutcome? Crash { get; set; }

        public TriggerClass Fault => fault;

        public Attempted Weaker { get; } = new();

        public Ext4Replays Ext4 { get; } = new();

        /// <summary>Null until a trial with a kill has reached the test.</summary>
        public bool? FailsAfterKill { get; set; }

        public bool IsDecided =>
            !WantsKill && !WantsExt4Defaults && (Passed >= WantedBaselines || (Attempts >= MaxAttempts && Running == 0));

        private bool WantsKill => fault > TriggerClass.Restart && FailsAfterKill is null && Weaker.Attempts - Weaker.Running < FewAttempts;

        private bool WantsExt4Defaults => FailsAfterKill is false && Ext4.IsWanted;

        public TrialChoice? Next()
        {
            if (Passed + Running < WantedBaselines && Attempts < MaxAttempts)
                return new(number, IsBaseline: true);
            if (Weaker.Running > 0 || !(WantsKill || WantsExt4Defaults))
                return null;
            return new(number) { IsKill = WantsKill, HasExt4Defaults = WantsExt4Defaults };
        }
    }
}

/// <param name="Number">As for <c>--trial</c>.</param>
/// <param name="IsBaseline">Whether it leaves out the decisive action.</param>
internal sealed record TrialChoice(int Number, bool IsBaseline = false)
{
    /// <summary>Whether a kill replaces its power cut.</summary>
    public bool IsKill { get; init; }

    /// <inheritdoc cref="Scenarios.Plans.Plan.Ext4Defaults"/>
    public bool HasExt4Defaults { get; init; }

    /// <summary>Whether it repeats a failed test with a milder crash.</summary>
    public bool IsWeaker => IsKill || HasExt4Defaults;

    /// <summary>Whether it repeats a test whose reused cluster has failed.</summary>
    public bool IsConfirmation { get; init; }

    /// <summary>Whether an earlier test of its variant was not set up. It then starts on a new cluster.</summary>
    public bool IsRetry { get; init; }

    /// <summary>How it investigates a failure, for the name of its trial; null if it does not.</summary>
    public string? Purpose => IsBaseline ? "baseline"
        : IsKill ? "kill"
        : HasExt4Defaults ? "ext4"
        : IsConfirmation ? "alone"
        : null;

    /// <summary>Whether it has its cluster to itself.</summary>
    public bool RunsAlone => Purpose is not null;
}
