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

    /// <returns>The line for the journal.</returns>
    CaseResult Add(CampaignCase each, CaseResult result);
}

/// <summary>Chooses the cases of a <see cref="Validation"/> from its results so far, and fits them into its budget.</summary>
/// <remarks>
/// One search runs from <c>target check</c> to the end of the budget. Beside it run the replays of known findings, the rules, and then
/// real-time tests. Comparisons with the baseline come before new tests. The operation tests run early, one at a time. The repeat of an
/// inconclusive test runs alone, so the search ends early enough for it. With one job, the rules run first and the search last.
/// </remarks>
public sealed class ValidationSchedule : ICaseSchedule
{
    /// <summary>About how long a case needs to start. A real-time test needs at least this long besides its faults.</summary>
    internal const int OverheadSeconds = 15;

    /// <summary>The most time that is reserved for the end of a real-time test, so that one slow test cannot rule out all others.</summary>
    private const int LongOverheadSeconds = 60;

    /// <summary>The time that is reserved for shrinking a real-time test. With less than the minimum, it finds no plan.</summary>
    private const double ShrinkShare = 0.2, MinShrinkSeconds = 90;

    private const int MaxRetriesOfRules = 2, RunsWithoutNews = 6;

    /// <summary>The share of the budget after which the rules pause for the first real-time test.</summary>
    internal const double FirstRunShare = 0.45;

    /// <summary>The share of the budget by which it may be exceeded. The search uses it to repeat its last episodes.</summary>
    private const double Overtime = 0.03;

    /// <summary>The time to stop the tests and write the report. A real-time test needs more, because it first heals its faults.</summary>
    private const int StopSeconds = 6, HealSeconds = 10;

    private readonly CampaignPlan _plan;
    private readonly Shard _shard;
    private readonly Func<TimeSpan> _clock;
    private readonly TimeSpan _before;
    private readonly List<CaseResult> _results;
    private volatile ValidationSummary _summary;
    private volatile int _reservedSeconds;
    private int _nextNumber;

    /// <param name="results">The results in the journal. The budget continues from the time that they have used.</param>
    /// <param name="clock">Returns the time since the schedule was created.</param>
    public ValidationSchedule(CampaignPlan plan, Shard shard, IEnumerable<CaseResult> results, Func<TimeSpan> clock)
    {
        (_plan, _shard, _clock, _results) = (plan, shard, clock, [.. results]);
        _before = TimeSpan.FromSeconds(_results.Max(result => (double?)result.SpentSeconds) ?? 0);
        _nextNumber = _results.Max(result => (int?)result.Case + 1) ?? 0;
        _summary = Summarize();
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

    private IEnumerable<CaseResult> Finished => _results.Where(result => result is { IsInterrupted: false, HasOnlyBegun: false });

    private int RunSeconds => Validation.TimeLimitSeconds(_plan, Method.Run);

    /// <summary>How much longer than its time limit the last real-time test took.</summary>
    private int RunOverheadSeconds => Coverage.ResultsOf(Method.Run) is [.., { Ran.TimeLimitSeconds: { } limit } last]
        ? Math.Clamp((int)last.Seconds - limit, OverheadSeconds, LongOverheadSeconds)
        : OverheadSeconds;

    private double BudgetSeconds => 60.0 * _plan.BudgetMinutes;

    private int OvertimeSeconds => Math.Max(0, (int)(Overtime * BudgetSeconds) - StopSeconds);

    private double SecondsLeft => BudgetSeconds - Elapsed.TotalSeconds;

    /// <summary>The rest of the budget, without what is reserved for its end, and for a search that has to wait for its turn.</summary>
    private int SpareSeconds =>
        (int)SecondsLeft - _reservedSeconds - (IsSearchWaiting ? Validation.TimeLimitSeconds(_plan, Method.Fuzz) : 0);

    private bool IsSearchWaiting => ExtraSlots == 0 && MayRun(Method.Fuzz) && CountOf(Method.Fuzz) == 0;

    private bool RunsSideBySide => WorldCatalog.Find(_plan.Worlds[0]).RunsSideBySide;

    /// <summary>Whether real-time tests have ended, but none has had a result yet, which the verdict requires.</summary>
    private bool LacksRun => CountOf(Method.Run) > 0 && !SoFar.Results[Method.Run].HasDecidedSubject
        && !SoFar.HasBlamed && !SoFar.Obligations.IsExpectedGap(Method.Run);

    /// <summary>The single tests that were inconclusive, and must be repeated alone.</summary>
    private IEnumerable<CampaignCase> Repeats =>
        from line in Finished
        where line is { IsHarnessFailure: false, Ran: { IsRepeat: false, IsComparison: false } each } && IsOneTest(each)
        where line.IsInconclusive && !IsRetried(line)
        select line.Ran! with { IsRepeat = true, RetryOf = line.Case };

    /// <summary>Whether a finding is new, and only paced runs have hit it.</summary>
    public static bool NeedsShrinking(Finding finding) =>
        finding is { Case: { Method: Method.Run, Known: null }, IsBlamed: true, Shrunk: null, Example.IsSecondary: false }
        && finding.GroupedUnder is null;

    public CampaignCase? TakeNext(IReadOnlyCollection<CampaignCase> running, int limit)
    {
        if (running.Any(each => each is { Method: Method.Check, Known: null } or { IsRepeat: true }))
            return null;
        if (Candidates(running, limit).FirstOrDefault(each => each is not null && !MustEnd(each)) is not { } next)
            return null;
        return next with
        {
            Number = _nextNumber++,
            StartSeconds = Elapsed.TotalSeconds,
            Compared = next.Method == Method.Fuzz && _plan.Baseline is not null
                ? Trend.Compact([.. _plan.Earlier ?? [], .. SoFar.Replays.Current])
                : [],
        };
    }

    public bool MustEnd(CampaignCase each) => SecondsLeft < -(each.IsSweep ? OvertimeSeconds : Math.Max(0, OvertimeSeconds - HealSeconds))
        || (SoFar.HasStopped && (each.Known is null || each.IsComparison))
        || (each is { Method: Method.Rules, Known: null } && _reservedSeconds > 0 && SecondsLeft < _reservedSeconds);

    /// <summary>
    /// Returns what the running sweeps must know now. A search lasts hours, so it cannot be told everything at its start.
    /// </summary>
    public SweepOrders OrdersFor(IReadOnlyCollection<CampaignCase> running)
    {
        // An expected finding that is fixed must not absorb a new one, so its replay must end before failures are compared with it.
        var pending = running.SelectMany(each => each.Replays).Concat(ReplaySchedule.InLockstep(Method.Fuzz)?.Replays ?? [])
            .Where(known => known.Method == Method.Fuzz && Triggers.ParseId(known.Id) is not null && !SoFar.IsDecided(known));
        return new()
        {
            HasTwoSweeps = running.Count(each => each.IsSweep) > 1,
            ReservedSeconds = WithOvertime(_reservedSeconds),
            ReservedWithoutShrinkingSeconds = WithOvertime(_reservedSeconds - SecondsForShrinking()),
            RetrySeconds = OvertimeSeconds,
            Explained = [.. SoFar.ExplainedIds.Except(pending.Select(known => known.Id))],
            HasFailed = SoFar.HasBlamed,
        };

        int WithOvertime(int seconds) => seconds > 0 ? seconds + OvertimeSeconds : 0;
    }

    public CaseResult Add(CampaignCase each, CaseResult result)
    {
        // A test that was stopped before its final reads proves nothing, unless it is invalid or inconclusive.
        var hasNoResult = result is { IsInterrupted: true, Validity: not Validity.Invalid, IsInconclusive: false };
        var isVoid = hasNoResult && (IsOneTest(each) || result.Tests is []) && !result.Tests.Any(test => test.Failure is not null);
        if (hasNoResult && result.Validity == Validity.Unknown && MustEnd(each) && !SoFar.HasStopped)
            result = result with { Sentence = "the time was up; increase --budget" };
        _results.Add(result with
        {
            Ran = each.WithoutHints(),
            Tests = isVoid ? [] : result.Tests,
            IsInterrupted = isVoid || (result.IsInterrupted && !MustEnd(each)),
            SpentSeconds = Elapsed.TotalSeconds,
        });
        _summary = Summarize();

        // The time limit of a case that replays findings is far longer than a replay.
        var limits = Repeats.Select(repeat => Math.Min(repeat.TimeLimitSeconds!.Value, RunSeconds) + RunOverheadSeconds);
        _reservedSeconds = limits.DefaultIfEmpty(LacksRun ? RunSeconds + RunOverheadSeconds : 0).Sum() + SecondsForShrinking();
        return _results[^1];
    }

    private ReplaySchedule ReplaySchedule => new(SoFar, Elapsed.TotalSeconds);

    private static bool IsOneTest(CampaignCase each) => each.Method is Method.Run or Method.Operations || each.Known is not null;

    /// <summary>Whether it is an operation test, or replays one.</summary>
    private static bool IsOperation(CampaignCase each) =>
        each is { Method: Method.Operations } or { Method: Method.Run, Known.Subject: not null };

    private ValidationSummary Summarize() => new(_plan, _shard, new CampaignResults(_results, [], []));

    private bool IsRetried(CaseResult line) => Finished.Any(other => other.Ran!.RetryOf == line.Case);

    private bool MayRun(Method method) =>
        !_plan.IsRetest && _plan.Methods!.Contains(method) && Coverage.Skipped.All(each => each.Method != method);

    /// <summary>How many cases of a method have come to their end, besides replays.</summary>
    private int CountOf(Method method) => Finished.Count(line => line.Ran!.Method == method && line.Ran.Known is null);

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

    /// <summary>Lists the cases that could start now, the most urgent first. An entry is null if there is none of its kind.</summary>
    private IEnumerable<CampaignCase?> Candidates(IReadOnlyCollection<CampaignCase> running, int limit)
    {
        var (retries, replays) = (Retries(running).ToList(), ReplaySchedule);
        yield return retries.Find(each => each is { Method: Method.Check, Known: null });
        yield return MayRun(Method.Check) && CountOf(Method.Check) == 0 ? Create(Method.Check) : null;
        yield return running.Count == 0 ? Repeats.FirstOrDefault() : null;
        if (Coverage.FailedCheck is not null)
        {
            yield return running.Count == 0 ? replays.Comparison(Method.Check, running) : null;
            yield break;
        }

        var search = running.Any(each => each.IsSearch) ? null : NextSearch(retries.Find(each => each.IsSearch));
        yield return ExtraSlots > 0 ? search : null;
        var slots = limit + Math.Min(ExtraSlots, 1);
        var hasRoom = running.Count(each => !IsOperation(each) || ExtraSlots < 2) < slots;
        var mayRunInRealTime = RunsSideBySide || running.All(each => each.IsSweep);
        if ((hasRoom || ExtraSlots == 2) && mayRunInRealTime && !running.Any(IsOperation))
        {
            yield return NextOperation(slots);
            CampaignCase?[] again = ExtraSlots == 2 ? [replays.InRealTime(running), RealTimeComparison(running)] : [];
            yield return again.FirstOrDefault(each => each is not null && IsOperation(each));
        }

        if (!hasRoom || (Repeats.Any() && running.Count > 0 && !running.Any(each => each.IsSweep)))
            yield break;

        // The memory beside the search is enough for another sweep or for the real-time tests.
        var hasOtherSweep = running.Any(each => each is { IsSweep: true, IsSearch: false });
        CampaignCase?[] urgent =
        [
            .. retries.Where(each => !each.IsSearch), replays.InLockstep(Method.Rules), replays.InLockstep(Method.Fuzz),
            replays.Comparison(Method.Check, running), replays.Comparison(Method.Rules, running), replays.InRealTime(running),
        ];
        foreach (var each in urgent.OfType<CampaignCase>())
        {
            var mayRun = each.IsSweep ? !hasOtherSweep : mayRunInRealTime;
            yield return mayRun ? each : null;
        }

        if (hasOtherSweep)
            yield break;
        var isRunDue = MayRun(Method.Run) && CountOf(Method.Run) == 0 && !running.Any(each => each is { Method: Method.Run, Known: null });
        yield return NextRules(isRunDue);
        yield return mayRunInRealTime ? NextInRealTime(running, isRunDue) : null;
        yield return running.Count == 0 ? search : null;
    }

    /// <summary>
    /// The cases whose process has failed, and that get another attempt. A search that has worked for a while always gets one, because a
    /// mishap must not cost the rest of the night.
    /// </summary>
    private IEnumerable<CampaignCase> Retries(IReadOnlyCollection<CampaignCase> running) =>
        from line in Finished
        where line.IsHarnessFailure && !IsRetried(line) && running.All(each => each.RetryOf != line.Case)
        where line.Ran!.RetryOf is null || (line.Ran.IsSearch && line.Seconds > LongOverheadSeconds)
        select line.Ran! with { RetryOf = line.Case };

    /// <param name="attempt">How many cases of its method this shard has begun. Each gets a seed that no other shard has.</param>
    private CampaignCase Create(Method method, int attempt = 0) =>
        new(0, _plan.Worlds[0], _plan.Systems[0], null, null, _plan.FirstSeed + ((long)attempt * _shard.Count) + _shard.Index - 1)
        {
            Method = method,
            TimeLimitSeconds = Validation.TimeLimitSeconds(_plan, method),
            Part = _shard == Shard.Whole ? null : _shard,
            WritesBack = SoFar.Findings.Any(each => Triggers.SuggestsWriteBack(each.Example.Id, each.Trigger?.Classes ?? default)),
        };

    /// <summary>Gives the search the rest of the time, and its state if it was interrupted.</summary>
    private CampaignCase? NextSearch(CampaignCase? retry)
    {
        var isWanted = MayRun(Method.Fuzz) && (CountOf(Method.Fuzz) == 0 || retry is not null);
        return !isWanted ? null : Create(Method.Fuzz) with
        {
            RetryOf = retry?.RetryOf,
            TimeLimitSeconds = Math.Max(OverheadSeconds, (int)SecondsLeft + OvertimeSeconds),
            Tried = [.. TriedFaults.Episodes(_plan.Tried), .. Coverage.Activities.SelectMany(activity => activity.Tried)],
            Memory = Coverage.Memory(),
        };
    }

    private CampaignCase? NextOperation(int slots)
    {
        var delaysRules = slots == 1 && MayRun(Method.Rules) && CountOf(Method.Rules) == 0;
        if (!MayRun(Method.Operations) || SpareSeconds <= 0 || delaysRules)
            return null;
        var done = Finished.Select(line => line.Ran!.Operation).Concat(_plan.SkippedOperations?.Keys ?? []);
        return _shard.Operations.Except(done).FirstOrDefault() is { } name ? Create(Method.Operations) with { Operation = name } : null;
    }

    /// <summary>
    /// The first case of the rules starts however late it is. Further ones come after the first real-time test, and have only the
    /// undecided rules, because rules hardly depend on the seed.
    /// </summary>
    private CampaignCase? NextRules(bool isRunDue)
    {
        var (attempts, settled) = (CountOf(Method.Rules), SoFar.Obligations.SettledRuleCases.ToList());
        string[] open = [.. SoFar.Obligations.OpenRules.Where(rule => !SoFar.HasBlamed || LackedTime(rule))];

        // A failure ends the tests of its rule, so each case that an open bug has ended needs one more attempt.
        var retries = MaxRetriesOfRules + settled.Where(each => each.Failure is not null && open.Contains(each.Subject))
            .DistinctBy(each => (each.Subject, each.Trial)).CountBy(each => each.Subject).Select(each => each.Value).DefaultIfEmpty().Max();
        if (!MayRun(Method.Rules) || (attempts > 0 && (attempts > retries || isRunDue || SpareSeconds <= OverheadSeconds || open is [])))
            return null;
        var (each, isFirst) = (Create(Method.Rules, attempts), attempts == 0 || Coverage.Rules.Count == 0);
        var wanted = isFirst && isRunDue ? (FirstRunShare * BudgetSeconds) - Elapsed.TotalSeconds
            : isFirst || open.Any(LackedTime) ? SpareSeconds
            : Math.Max(LongOverheadSeconds, each.TimeLimitSeconds!.Value * open.Length / Rule.All.Length);
        return each with
        {
            Rules = isFirst ? null : open,
            Passed = isFirst ? [] : [.. settled.Where(test => open.Contains(test.Subject)).Select(test => test with { Evidence = null })],
            Tried = TriedTests.RulesAfter(SoFar),
            TimeLimitSeconds = Math.Max(OverheadSeconds, (int)Math.Min(wanted, SpareSeconds)),
        };

        bool LackedTime(string rule) => Coverage.Rules.Any(status => status.Name == rule && status.LackedTime);
    }

    /// <summary>
    /// The first test starts however late it is. Once one has passed, another starts only if it can finish and be repeated, because an
    /// inconclusive test at the very end would leave the verdict unknown.
    /// </summary>
    private CampaignCase? NextInRealTime(IReadOnlyCollection<CampaignCase> running, bool isRunDue)
    {
        var (isRunning, needed) = (running.Any(each => each.Method == Method.Run), RunSeconds + RunOverheadSeconds);
        if (isRunDue)
            return CreateRun(running);
        if (RealTimeComparison(running) is { } comparison)
            return comparison;
        var fits = LacksRun
            ? !isRunning && SpareSeconds + needed >= RunOverheadSeconds + Math.Min(RunSeconds, OverheadSeconds)
            : SpareSeconds >= 2 * needed && (!(isRunning || IsSearchWaiting) || RunsCoverMore());
        return fits && MayRun(Method.Run) ? CreateRun(running) : null;
    }

    private CampaignCase? RealTimeComparison(IReadOnlyCollection<CampaignCase> running) =>
        SecondsLeft >= RunSeconds ? ReplaySchedule.Comparison(Method.Run, running) : null;

    private CampaignCase CreateRun(IReadOnlyCollection<CampaignCase> running)
    {
        var seeds = Finished.Select(line => line.Ran!).Concat(running).Where(each => each is { Method: Method.Run, Known: null });
        var taken = seeds.Select(each => each.Seed).ToHashSet();
        var each = Enumerable.Range(0, taken.Count + 1).Select(attempt => Create(Method.Run, attempt))
            .First(run => !taken.Contains(run.Seed));
        var turn = (int)(each.Seed - _plan.FirstSeed);
        return each with
        {
            Workload = Validation.LoadOf(_plan, turn)?.Workload,
            Nemesis = Validation.LoadOf(_plan, turn)?.Nemesis,
            Nodes = _plan.SetsNodes ? null : CampaignCase.NodesInTurn(turn).Length,
            TimeLimitSeconds = Math.Clamp((int)SecondsLeft - RunOverheadSeconds, Math.Min(RunSeconds, OverheadSeconds), RunSeconds),
            Tried = TriedTests.SituationsAfter(SoFar),
        };
    }

    /// <summary>Whether the last runs have set up a new situation. If not, the search makes better use of the cores.</summary>
    private bool RunsCoverMore()
    {
        var runs = Coverage.ResultsOf(Method.Run);
        return runs.Count <= RunsWithoutNews || SituationsOf(runs) > SituationsOf(runs.SkipLast(RunsWithoutNews));

        static int SituationsOf(IEnumerable<CaseResult> runs) =>
            runs.SelectMany(run => run.Coverage ?? []).Where(each => each.WhyNot is null).DistinctBy(each => each.Name).Count();
    }
}
