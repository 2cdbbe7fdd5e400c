using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Scenarios.Faults;
using RaftTorture.Scenarios.Plans;
using static RaftTorture.Campaigns.English;

namespace RaftTorture.Campaigns;

/// <summary>Compares each method's ledger with what the target file expects, to find what has failed or is undecided.</summary>
internal sealed class ValidationVerdict(CampaignPlan plan, Shard shard, ValidationLedger ledger, ValidationCoverage coverage)
{
    /// <summary>The methods that can leave the verdict unknown.</summary>
    private static readonly Method[] GapMethods = [Method.Check, .. ValidationLedger.MainMethods, Method.Operations, Method.Points];

    private bool? _hasUnexpected;

    /// <summary>The methods, rules, activities and checks that a target file can list under <c>gaps</c>.</summary>
    public static IEnumerable<string> GapNames =>
    [
        .. GapMethods.Select(NameOf), .. Rule.All.Select(rule => rule.Name), .. Activity.Names,
        .. Activity.All.Select(activity => activity.Id), .. Waivers.All.Where(waiver => waiver.Abandons).Select(waiver => waiver.Check.Id),
    ];

    public Expectations Expected => plan.Expected ?? Expectations.None;

    /// <summary>Null unless the validation has a baseline.</summary>
    public BaselineVerdict? Baseline { get; } = plan.Baseline is { } baseline ? new(baseline, ledger) : null;

    /// <summary>
    /// Whether a test has failed with an id that the target file does not list. The verdict is invalid then, but with a baseline only if
    /// the failure is a regression.
    /// </summary>
    public bool HasUnexpected =>
        _hasUnexpected ??= Unexpected.Any(failure => Baseline?.Of(failure).Status is null or BaselineStatus.Regression);

    private IEnumerable<TrialOutcome.Failed> Unexpected => ledger.Failures.Where(failure => WhyExpected(failure.Id) is null);

    /// <summary>Whether a finding has ended the validation, as the user had asked.</summary>
    public bool HasStopped => plan.RunFlags.Contains(Validation.StopFlag) && HasUnexpected;

    /// <summary>The rules that need another attempt. Those that a finding blocks matter only if all findings are expected.</summary>
    public IEnumerable<string> OpenRules => UnexpectedGaps(Method.Rules)
        .Where(rule => rule != Ledger.WholeMethod && !(HasUnexpected && ledger[Method.Rules].Blockers(rule).Any()));

    /// <summary>Whether real-time tests have ended, but none has passed yet, which the verdict requires.</summary>
    public bool LacksRun =>
        !HasUnexpected && coverage.ResultsOf(Method.Run).Count > 0 && !ledger[Method.Run].HasDecidedSubject && !IsExpectedGap(Method.Run);

    /// <summary>The rules, activities and methods that are undecided because their tests fail, with the ids of those failures.</summary>
    /// <remarks>If failures have blocked every test of a method, the method is listed in place of its rules or activities.</remarks>
    public IEnumerable<(Method Method, string Name, string[] Findings)> Blocked =>
        from method in ValidationLedger.MainMethods
        let tests = ledger[method]
        let open = tests.OpenSubjects().Except([Ledger.WholeMethod]).Select(name => (Name: name, Ids: tests.Blockers(name))).ToList()
        from each in tests.HasDecidedSubject || !open.TrueForAll(each => each.Ids.Any())
            ? open
            : [(NameOf(method), tests.Failures.Select(failure => failure.Id).Distinct())]
        where each.Ids.Any() && !HasStopped
        select (method, each.Name, each.Ids.ToArray());

    /// <summary>Gives a reason for each method that is undecided. A test that lacks a prerequisite does not count.</summary>
    public IEnumerable<string> Undecided()
    {
        var reasons = GapMethods.Where(method => !IsExpectedGap(method) && !IsDecided(method, IsExcused)).Select(WhyUndecided)
            .Concat(UndecidedFailures());
        var hasTested = ValidationLedger.MainMethods.Append(Method.Operations).Any(method => ledger[method].HasDecidedSubject);
        return hasTested ? reasons : reasons.DefaultIfEmpty("nothing was tested");
    }

    /// <summary>Returns the reason that the target file gives for an id; null if it does not list it.</summary>
    /// <remarks>An id that occurred only in the very tests of an expected finding is another symptom of that.</remarks>
    public string? WhyExpected(string id) => Expected.Findings.Count == 0 ? null
        : WhyListed(id) ?? (ExpectedCompanionOf(id) is { } other ? $"it failed only in the tests of {other}" : null);

    /// <summary>Whether the target file accepts an undecided method. The gap <c>run</c> covers all real-time tests.</summary>
    public bool IsExpectedGap(Method method) =>
        Expected.Gaps.ContainsKey(NameOf(method)) || (method == Method.Operations && IsExpectedGap(Method.Run));

    public bool IsExpectedGap(string subject) => Expected.Gaps.Keys.Any(gap => Covers(gap, subject));

    /// <summary>Whether one of the <see cref="GapNames"/> is still untested, so that the target file needs its entry.</summary>
    public bool IsOpen(string gap)
    {
        if (GapMethods.Where(method => NameOf(method) == gap).ToList() is [var method])
            return !IsDecided(method, isExcused: _ => false);
        if (Waivers.All.Any(waiver => waiver.Check.Id == gap))
            return !ledger.Combined.HasCompleted(gap);
        var open = ledger[Method.Rules].OpenSubjects(requiresPrerequisites: true)
            .Concat(ledger[Method.Fuzz].OpenSubjects(requiresPrerequisites: true));
        return open.Any(name => Covers(gap, name)) || !coverage.Rules.Concat(coverage.Activities).Any(item => Covers(gap, item.Name));
    }

    private static string NameOf(Method method) => method == Method.Check ? "check" : method.Word();

    private static bool Covers(string gap, string subject) => subject == gap || subject.Split('/')[0] == gap;

    /// <summary>A crash with the same message at the same place is the same bug, so its entry covers the operation tests too.</summary>
    private string? WhyListed(string id) =>
        Expected.Findings.GetValueOrDefault(id)
        ?? (OperationTest.WithoutPrefix(id) is var crash && crash != id && LoggedError.IsSpecificId(crash) ? WhyListed(crash) : null);

    /// <summary>Returns an expected id, if each test that failed with this id also failed with an expected one; otherwise null.</summary>
    /// <remarks>A real-time test has dozens of faults, and <c>target check</c> many steps, so only lockstep tests count.</remarks>
    private string? ExpectedCompanionOf(string id)
    {
        var companions = ledger.Occurrences.Where(each => each.Seen.Id == id).Select(each => (each.Case.Method switch
        {
            Method.Fuzz => each.Seen.Alongside ?? [],
            Method.Rules => ledger.Occurrences.Where(other => other.Seen.Directory == each.Seen.Directory).Select(other => other.Seen.Id),
            _ => [],
        }).FirstOrDefault(other => WhyListed(other) is not null)).ToList();
        return companions.Contains(null) ? null : companions.FirstOrDefault();
    }

    private IEnumerable<string> UndecidedFailures() =>
        from failure in Baseline is null ? [] : Unexpected
        let result = Baseline!.Of(failure)
        where result.Status is BaselineStatus.Undecided or BaselineStatus.NotReproduced
        group result.Basis by failure.Id into same
        select $"{same.Key} may be a regression: {same.First()}";

    private IEnumerable<string> UnexpectedGaps(Method method) =>
        ledger[method].OpenSubjects().Where(subject => !IsExpectedGap(subject) && !IsBlockedByOpenBug(subject));

    /// <summary>Whether a gap is expected, is blocked by an open bug, or is a check that another method has completed.</summary>
    private bool IsExcused(string gap) => IsExpectedGap(gap) || IsBlockedByOpenBug(gap) || ledger.Combined.HasCompleted(gap);

    /// <summary>Whether a rule or an activity is undecided only because a bug of the baseline has ended its tests.</summary>
    private bool IsBlockedByOpenBug(string subject) => Baseline is not null && subject != Ledger.WholeMethod
        && !ledger.Combined.InconclusiveOf(subject).Any() && HasOpenBug(ledger.Combined.Entries.Where(entry => entry.Subject == subject));

    private bool HasOpenBug(IEnumerable<TestResult> entries) =>
        entries.Any(entry => entry.Outcome is TrialOutcome.Failed failure && Baseline?.Of(failure).Status == BaselineStatus.Open);

    /// <summary>Whether a method would be valid if all its findings were expected.</summary>
    private bool IsDecided(Method method, Func<string, bool> isExcused) => method is Method.Operations or Method.Points
        ? !ledger[method].Inconclusive.Any() // An operation or a crash point that could not be tested is only listed.
        : Validity.Valid == ledger[method].Decide(
            new VerdictPolicy { IsExpectedFinding = _ => true, IsExpectedGap = isExcused, NeedsResult = NeedsResult(method) });

    /// <summary>A method whose prerequisites are missing need not pass, unless that leaves all of lockstep untested.</summary>
    private bool NeedsResult(Method method)
    {
        var hasEveryMethod = shard == Shard.Whole || plan.Shards is not null;
        var isPlanned = coverage.Results[method].Any() || (hasEveryMethod && plan.Methods!.Contains(method));
        var hasLockstep = ledger[Method.Rules].HasDecidedSubject || ledger[Method.Fuzz].HasDecidedSubject;
        return method != Method.Check && isPlanned && !HasOpenBug(ledger[method].Entries)
            && !(ledger[method].AllLackPrerequisites && (hasLockstep || method == Method.Run));
    }

    /// <summary>Explains why the ledger of a method is neither valid nor invalid.</summary>
    private string WhyUndecided(Method method)
    {
        var (tests, name, subjects) = (ledger[method], method.Word(), UnexpectedGaps(method).ToList());
        if (subjects.SelectMany(tests.InconclusiveOf).FirstOrDefault() is { Outcome: TrialOutcome.Inconclusive doubt } entry)
            return method == Method.Check ? doubt.Why : $"{name} had an inconclusive test{Of(entry.Subject)}: {doubt.Why}";
        if (subjects.Count > 0)
        {
            var (names, items) = (string.Join(", ", subjects), method == Method.Rules ? coverage.Rules : coverage.Activities);
            var first = items.Where(item => subjects.Contains(item.Name))
                .MinBy(item => (item.Obstacle is null, ValidationCoverage.IsLate(item)));
            return first is null || ValidationCoverage.IsLate(first)
                ? $"{name} did not test {names}, because the time was up{(coverage.MayTestMore ? $": {coverage.BudgetAdvice()}" : "")}"
                : $"{name} did not test {names}{(subjects is [_] ? "" : $". It could not test {first.Name}")}, because {first.Why}";
        }

        if (tests.AbandonedChecks.FirstOrDefault(each => !IsExcused(each.AbandonedCheck!)) is { } abandoned)
            return $"{Ledger.Describe(abandoned)}. To accept that, list '{abandoned.AbandonedCheck}' under 'expected.gaps'";
        if (coverage.Results[method].ToList() is not [var result, ..] results)
            return $"{name} finished no test, because the time was up";
        return result.Details is { IsLeftOut: true }
            ? $"{name} could not run: {result.Sentence}. To accept that, list '{name}' under 'expected.gaps'"
            : $"{name} passed no test in {Count(results.Count, "attempt")}: {result.Sentence}";

        static string Of(string subject) => subject == Ledger.WholeMethod ? "" : $" of {subject}";
    }
}
