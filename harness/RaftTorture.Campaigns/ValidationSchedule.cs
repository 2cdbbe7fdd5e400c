using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Campaigns;

/// <summary>Decides which case of a campaign starts next, and when a running case must be stopped.</summary>
public interface ICaseSchedule
{
    /// <param name="running">The cases that have begun and not ended.</param>
    /// <param name="limit">How many may run at once.</param>
    /// <returns>Null if no case should start until another has ended. If none is running, the schedule is then finished.</returns>
    CampaignCase? TakeNext(IReadOnlyCollection<CampaignCase> running, int limit);

    /// <summary>Whether a case that is running must be interrupted. Called from any thread.</summary>
    bool MustEnd(CampaignCase each);

    /// <returns>The line for the journal; null for none.</returns>
    CaseResult? Add(CampaignCase each, CaseResult result);
}

/// <summary>Fits the cases of a <see cref="Validation"/> into its budget.</summary>
/// <remarks>
/// One search runs from <c>target check</c> to the end of the budget. The finite lists run beside it, in this order: the replays of known
/// findings, the rules, and the crash points. Real-time tests then use their slots. The operation tests run early, one at a time. The
/// repeat of an inconclusive test runs alone, so the search ends early enough for it.
/// With one job, the rules run first and the search last.
/// </remarks>
public sealed class ValidationSchedule : ICaseSchedule
{
    /// <summary>About how long a case needs to start. A real-time test needs at least this long besides its faults.</summary>
    private const int OverheadSeconds = 15;

    /// <summary>The most time that is reserved for the end of a real-time test, so that one slow test cannot rule out all others.</summary>
    private const int LongOverheadSeconds = 60;

    /// <summary>The time that is reserved for shrinking a real-time test. With less than the minimum, it finds no plan.</summary>
    private const double ShrinkShare = 0.2, MinShrinkSeconds = 90;

    private const int MaxRetriesOfRules = 2, RunsWithoutNews = 6;

    /// <summary>The share of the budget after which the rules pause for the first real-time test.</summary>
    private const double FirstRunShare = 0.45;

    /// <summary>The share of the budget by which it may be exceeded. The search uses it to repeat its last episodes.</summary>
    private const double Overtime = 0.03;

    /// <summary>The share of the jobs' time after which no further operation test begins, if it would keep another case waiting.</summary>
    private const double OperationsShare = 0.1;

    private readonly CampaignPlan _plan;
    private readonly Shard _shard;
    private readonly Func<TimeSpan> _clock;
    private readonly TimeSpan _before;
    private readonly List<CaseResult> _results;
    private readonly List<CampaignCase> _open;
    private readonly Queue<CampaignCase> _repeats = new();
    private readonly HashSet<int> _retried = [];
    private readonly HashSet<string> _replayed = [];
    private readonly List<KnownFinding> _runReplays = [];
    private volatile ValidationSummary _summary;
    private volatile int _reservedSeconds;
    private int _runOverheadSeconds = OverheadSeconds;

    /// <param name="results">The results in the journal. The budget continues from the time that they have used.</param>
    /// <param name="clock">Returns the time since the schedule was created.</param>
    public ValidationSchedule(CampaignPlan plan, Shard shard, IEnumerable<CaseResult> results, Func<TimeSpan> clock)
    {
        (_plan, _shard, _clock, _results) = (plan, shard, clock, [.. results]);
        _before = TimeSpan.FromSeconds(_results.Max(result => result.Details?.SpentSeconds) ?? 0);
        _summary = Summarize();
        _open = [.. _summary.Cases.Where(each => each.Result is null or { Details.IsInterrupted: true }).Select(each => each.Case)];
        var search = _open.Find(IsSearch);
        _open.RemoveAll(each => IsSearch(each) ? each != search : plan.SkippedOperations?.ContainsKey(each.Operation ?? "") is true);
    }

    /// <summary>
    /// How many cases may run besides the limit. The first extra slot is for the search. The second is for an operation test, which has a
    /// light load and mostly waits.
    /// </summary>
    public int ExtraSlots { get; init; }

    /// <summary>The summary of the cases that have ended.</summary>
    public ValidationSummary SoFar => _summary;

    /// <summary>How much of the budget is used, including the time before an interruption.</summary>
    public TimeSpan Elapsed => _before + _clock();

    private ValidationCoverage Coverage => _summary.Coverage;

    private ValidationVerdict Verdict => _summary.Verdict;

    private int RunSeconds => Validation.TimeLimitSeconds(_plan, Method.Run);

    private double BudgetSeconds => 60.0 * _plan.BudgetMinutes;

    private int OvertimeSeconds => (int)(Overtime * BudgetSeconds);

    private double SecondsLeft => BudgetSeconds - Elapsed.TotalSeconds;

    /// <summary>The rest of the budget, without what is reserved for its end, and for a search that has to wait for its turn.</summary>
    private int SpareSeconds =>
        (int)SecondsLeft - _reservedSeconds - (IsSearchWaiting ? Validation.TimeLimitSeconds(_plan, Method.Fuzz) : 0);

    private bool IsSearchWaiting => ExtraSlots == 0 && Next(Method.Fuzz) is not null;

    private bool RunsSideBySide => WorldCatalog.Find(_plan.Worlds[0]).RunsSideBySide;

    /// <summary>Whether a finding is new, and only paced runs have hit it.</summary>
    public static bool NeedsShrinking(Finding finding) =>
        finding is { Case: { Method: Method.Run, Known: null }, IsBlamed: true, Shrunk: null, Example.IsSecondary: false }
        && finding.GroupedUnder is null;

    public CampaignCase? TakeNext(IReadOnlyCollection<CampaignCase> running, int limit)
    {
        if (running.Count == 0 && _repeats.TryDequeue(out var repeat) && !MustEnd(repeat))
            return repeat;
        if (Coverage.FailedCheck is not null || running.Any(each => each.Method == Method.Check || each.IsRepeat))
            return null;
        while (Choose(running, limit) is { } next)
        {
            _open.Remove(next);
            if (!MustEnd(next) && Fit(next) is { } fitted)
                return fitted with { StartSeconds = Elapsed.TotalSeconds };
        }

        return null;
    }

    public bool MustEnd(CampaignCase each) => SecondsLeft < -OvertimeSeconds || (each.Known is null && Verdict.HasStopped)
        || (each is { Method: Method.Rules, Known: null } && _reservedSeconds > 0 && SecondsLeft < _reservedSeconds);

    /// <summary>
    /// Returns what the running sweeps must know now. A search lasts hours, so it cannot be told everything at its start.
    /// </summary>
    public SweepOrders OrdersFor(IReadOnlyCollection<CampaignCase> running)
    {
        // An expected finding that is fixed must not absorb a new one, so its replay must end before failures are compared with it.
        var pending = _open.Concat(running).SelectMany(each => each.Replays.Append(each.Known)).OfType<KnownFinding>()
            .Where(known => known.Method == Method.Fuzz && Triggers.ParseId(known.Signature) is not null && !SoFar.IsDecided(known));
        return new()
        {
            HasTwoSweeps = running.Count(IsSweep) > 1,
            ReservedSeconds = WithOvertime(_reservedSeconds),
            ReservedWithoutShrinkingSeconds = WithOvertime(_reservedSeconds - SecondsForShrinking()),
            RetrySeconds = OvertimeSeconds,
            Explained = [.. SoFar.ExplainedIds.Except(pending.Select(known => known.Signature))],
            HasFailed = Verdict.HasUnexpected,
        };

        int WithOvertime(int seconds) => seconds > 0 ? seconds + OvertimeSeconds : 0;
    }

    public CaseResult? Add(CampaignCase each, CaseResult result)
    {
        var details = result.Details ?? new();
        var isOneTest = each.Method is Method.Run or Method.Operations || each.Known is not null;
        var isInconclusive = new Ledger(details.Ledger ?? []).Inconclusive.Any();

        // A search that has worked for a while did not fail because of its setup, and one mishap must not cost the rest of the night.
        if (IsSearch(each) && result.Seconds > LongOverheadSeconds)
            _retried.Remove(each.Number);
        var isRetried = (result.IsHarnessFailure || (isInconclusive && isOneTest)) && !details.IsInterrupted && _retried.Add(each.Number);
        if (isRetried && result.IsHarnessFailure)
            _open.Insert(0, each);
        else if (isRetried)
            _repeats.Enqueue(each with { IsRepeat = true });
        if (each is { Method: Method.Run, Known: null, TimeLimitSeconds: { } limit })
            _runOverheadSeconds = Math.Clamp((int)result.Seconds - limit, OverheadSeconds, LongOverheadSeconds);

        // A test that was stopped before its final reads proves nothing, unless it is invalid or inconclusive.
        var hasNoResult = details.IsInterrupted && result.Validity != Validity.Invalid && !isInconclusive;
        if (hasNoResult && isOneTest)
            return null;
        if (hasNoResult && result.Validity == Validity.Unknown && MustEnd(each) && !Verdict.HasStopped)
            result = result with { Sentence = "the time was up; increase --budget" };
        details = details with
        {
            IsInterrupted = isRetried || (details.IsInterrupted && !MustEnd(each)),
            SpentSeconds = Elapsed.TotalSeconds,
        };
        _results.Add((result with { Details = details }).After(_results, keepsItems: IsSweep(each)));
        _summary = Summarize();
        var limits = _repeats.Select(SecondsOfRepeat).DefaultIfEmpty(Verdict.LacksRun ? RunSeconds + _runOverheadSeconds : 0);
        _reservedSeconds = limits.Sum() + SecondsForShrinking();
        return _results[^1];

        // The time limit of a case that replays findings is far longer than a replay.
        int SecondsOfRepeat(CampaignCase repeat) => Math.Min(repeat.TimeLimitSeconds!.Value, RunSeconds) + _runOverheadSeconds;
    }

    private static bool IsSweep(CampaignCase each) => each.Method is Method.Rules or Method.Fuzz;

    private static bool IsSearch(CampaignCase each) => each is { Method: Method.Fuzz, Known: null };

    private ValidationSummary Summarize() => new(_plan, _shard, new CampaignResults(_results, [], []));

    /// <summary>The next case of a method that replays nothing; null if there is none, or if the method cannot run here.</summary>
    private CampaignCase? Next(Method method) => Coverage.Skipped.Any(each => each.Method == method) ? null
        : _open.Find(each => each.Method == method && each.Known is null);

    private int CountOf(Method method) => Coverage.ResultsOf(method).Count(result => result.Details is not { IsInterrupted: true });

    /// <summary>
    /// No time is reserved while there are explained findings, which are fixed first and may be the cause. Nor is it while rules lack time:
    /// on a system that slow, too few runs would fit to shrink anything.
    /// </summary>
    private int SecondsForShrinking()
    {
        var seconds = Math.Min(ShrinkShare * BudgetSeconds, Validation.MaxShrinkTime.TotalSeconds);
        var isWanted = !_plan.IsRetest && SoFar.Findings.Any(NeedsShrinking) && !Coverage.Rules.Any(ValidationCoverage.IsLate)
            && !SoFar.Findings.Any(each => each is { IsBlamed: true, Example.IsExplained: true });
        return isWanted && seconds >= MinShrinkSeconds ? (int)seconds : 0;
    }

    private CampaignCase? Choose(IReadOnlyCollection<CampaignCase> running, int limit)
    {
        if (_open.Find(each => each.Method == Method.Check) is { } check)
            return running.Count == 0 ? check : null;
        if (ExtraSlots > 0 && Next(Method.Fuzz) is { } search)
            return search;
        var slots = limit + Math.Min(ExtraSlots, 1);
        var hasRoom = running.Count(each => each.Method != Method.Operations || ExtraSlots < 2) < slots;
        var mayRunInRealTime = running.All(each => IsSweep(each) || (RunsSideBySide && each.Method != Method.Points));
        if ((hasRoom || ExtraSlots == 2) && mayRunInRealTime && NextOperation(running, slots) is { } operation)
            return operation;
        if (!hasRoom || (_repeats.Count > 0 && !running.Any(IsSweep)))
            return null;

        // The memory beside the search is enough for another sweep or for the real-time tests.
        var hasOtherSweep = running.Any(each => IsSweep(each) && !IsSearch(each));
        var replay = _open.Find(each => each.Known is not null && (IsSweep(each) ? !hasOtherSweep : mayRunInRealTime));
        if (replay is not null || hasOtherSweep)
            return replay;
        var hasRun = CountOf(Method.Run) > 0 || running.Any(each => each is { Method: Method.Run, Known: null });
        return NextRules(isRunDue: !hasRun && Next(Method.Run) is not null)
            ?? (mayRunInRealTime ? NextInRealTime(running, hasRun) : null)
            ?? (running.Count == 0 ? Next(Method.Fuzz) : null);
    }

    private CampaignCase? NextOperation(IReadOnlyCollection<CampaignCase> running, int slots)
    {
        var delaysOthers = ExtraSlots < 2 || !RunsSideBySide;
        var hasHadShare = Coverage.Results[Method.Operations].Sum(each => each.Seconds) > OperationsShare * slots * BudgetSeconds;
        var delaysRules = slots == 1 && CountOf(Method.Rules) == 0 && Next(Method.Rules) is not null;
        var mustWait = delaysRules || (delaysOthers && hasHadShare) || running.Any(each => each.Method == Method.Operations);
        return SpareSeconds <= 0 || mustWait ? null : _open.Find(each => each.Method == Method.Operations);
    }

    /// <summary>
    /// The first case of the rules starts however late it is. Undecided rules are retried after the first real-time test.
    /// </summary>
    private CampaignCase? NextRules(bool isRunDue) =>
        CountOf(Method.Rules) == 0
        || (CountOf(Method.Rules) <= MaxRetriesOfRules && !isRunDue && SpareSeconds > OverheadSeconds && OpenRules() is [_, ..])
            ? Next(Method.Rules)
            : null;

    /// <summary>
    /// The first test starts however late it is. Once one has passed, another starts only if it can finish and be repeated, because an
    /// inconclusive test at the very end would leave the verdict unknown.
    /// </summary>
    private CampaignCase? NextInRealTime(IReadOnlyCollection<CampaignCase> running, bool hasRun)
    {
        var isRunning = running.Any(each => each.Method == Method.Run);
        var needed = RunSeconds + _runOverheadSeconds;
        if (!hasRun && Next(Method.Run) is { } first)
            return first;
        if (Verdict.LacksRun)
            return !isRunning && SpareSeconds + needed >= _runOverheadSeconds + Math.Min(RunSeconds, OverheadSeconds)
                ? Next(Method.Run) : null;
        if (SpareSeconds < 2 * needed)
            return null;
        if (Next(Method.Points) is { } points)
            return isRunning ? null : points;
        return (isRunning || IsSearchWaiting) && !RunsCoverMore() ? null : Next(Method.Run);
    }

    /// <summary>Whether the last runs have set up a new situation. If not, the search makes better use of the cores.</summary>
    private bool RunsCoverMore()
    {
        var runs = Coverage.ResultsOf(Method.Run);
        return runs.Count <= RunsWithoutNews || SituationsOf(runs) > SituationsOf(runs.SkipLast(RunsWithoutNews));

        static int SituationsOf(IEnumerable<CaseResult> runs) =>
            runs.SelectMany(run => run.Coverage ?? []).Where(each => each.WhyNot is null).DistinctBy(each => each.Name).Count();
    }

    /// <returns>The case with its time limit and with what is known so far; null if it is skipped.</returns>
    private CampaignCase? Fit(CampaignCase each)
    {
        if (each.Known is { } known)
            return Coverage.Skipped.Any(e => e.Method == each.Method) ? null
                : IsSweep(each) ? FitReplays(each) : FitReplayOfRun(each, known);
        var seconds = Validation.TimeLimitSeconds(_plan, each.Method!.Value);
        var writesBack = SoFar.Findings.Any(finding => Triggers.SuggestsWriteBack(finding.Example.Id, finding.Trigger?.Classes ?? default));
        each = each with { TimeLimitSeconds = seconds, Part = SoFar.Part, WritesBack = writesBack };
        return each.Method switch
        {
            Method.Check when _plan.IsRetest && _plan.Known!.Where(e => e.Method == Method.Check).All(SoFar.IsDecided) => null,
            Method.Fuzz => FitSearch(each),
            Method.Rules => FitRules(each),
            Method.Points => each with { TimeLimitSeconds = Math.Min(seconds, SpareSeconds - LongOverheadSeconds) },
            Method.Run => each with
            {
                TimeLimitSeconds = Math.Clamp((int)SecondsLeft - _runOverheadSeconds, Math.Min(seconds, OverheadSeconds), seconds),
                Tried = TriedTests.SituationsAfter(SoFar),
            },
            _ => each,
        };
    }

    /// <summary>Gives the search the rest of the time, and its state if it was interrupted.</summary>
    private CampaignCase? FitSearch(CampaignCase each) => CountOf(Method.Fuzz) > 0 && SpareSeconds < LongOverheadSeconds ? null : each with
    {
        TimeLimitSeconds = Math.Max(OverheadSeconds, (int)SecondsLeft + OvertimeSeconds),
        Tried = [.. TriedFaults.Episodes(_plan.Tried), .. Coverage.Activities.SelectMany(activity => activity.Tried)],
        Memory = Coverage.Memory(),
    };

    /// <summary>Limits a further case of <c>rules</c> to the undecided rules, because rules hardly depend on the seed.</summary>
    private CampaignCase FitRules(CampaignCase each)
    {
        var isFirst = CountOf(Method.Rules) == 0 || Coverage.Rules.Count == 0;
        var open = isFirst ? null : OpenRules();
        var untilRun = CountOf(Method.Run) == 0 && Next(Method.Run) is not null && isFirst
            ? (FirstRunShare * BudgetSeconds) - Elapsed.TotalSeconds
            : SpareSeconds;
        var wanted = open is null || open.Any(LackedTime) ? untilRun
            : Math.Max(LongOverheadSeconds, each.TimeLimitSeconds!.Value * open.Length / Rule.All.Length);
        return each with
        {
            Rules = open,
            Passed = [.. Coverage.PassedRuleCases.Where(pass => open?.Contains(pass.Subject) is true)],
            Tried = TriedTests.RulesAfter(SoFar),
            TimeLimitSeconds = Math.Max(OverheadSeconds, (int)Math.Min(wanted, SpareSeconds)),
        };
    }

    /// <summary>The undecided rules that are tried again. Failed setups are retried only while the verdict is open.</summary>
    private string[] OpenRules() => [.. Verdict.OpenRules.Where(rule => !Verdict.HasUnexpected || LackedTime(rule))];

    private bool LackedTime(string rule) => Coverage.Rules.Any(item => item.Name == rule && item.LackedTime);

    /// <summary>Gives one case all known findings of its method to replay in parallel. Their other cases are skipped.</summary>
    private CampaignCase? FitReplays(CampaignCase each)
    {
        if (each.Replays.Count > 0)
            return each; // This is a retry, so the case already has its replays.
        var own = SoFar.Replayed.Where(known => known.Method is Method.Rules or Method.Fuzz).ToList();
        KnownFinding[] open =
            [.. own.Where(known => known.Method == each.Method && !SoFar.IsDecided(known) && _replayed.Add(known.Signature))];
        var isShared = own.Exists(known => !_replayed.Contains(known.Signature));
        var seconds = (int)((_plan.IsRetest ? 1 : Validation.ListShare) * BudgetSeconds - Elapsed.TotalSeconds) / (isShared ? 2 : 1);
        return open is [] || (seconds <= 0 && !Verdict.HasStopped) ? null
            : each with { Replays = open, TimeLimitSeconds = Math.Max(seconds, OverheadSeconds), Explained = [.. SoFar.ExplainedIds] };
    }

    private CampaignCase? FitReplayOfRun(CampaignCase each, KnownFinding known)
    {
        var sharing = _plan.Known!.Where(known.SharesReplayWith).ToList();
        var begun = _runReplays.Count(known.SharesReplayWith);
        var isLate = !_plan.IsRetest && (begun == 0
            ? Elapsed.TotalSeconds > Validation.ListShare * BudgetSeconds && !Verdict.HasStopped
            : Elapsed.TotalSeconds > Validation.RepeatShare * Validation.ListShare * BudgetSeconds || Verdict.HasStopped);
        var isDone = sharing.TrueForAll(SoFar.IsDecided) || begun >= sharing.Max(e => e.PassesLeft ?? 1);
        if (!_retried.Contains(each.Number) && (isLate || isDone))
            return null;
        _runReplays.Add(known);
        return each with { TimeLimitSeconds = known.TimeLimitSeconds ?? RunSeconds };
    }
}
