using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Scenarios.Faults.Paced;
using RaftTorture.Scenarios.Plans;
using static RaftTorture.Campaigns.English;

namespace RaftTorture.Campaigns;

/// <summary>What all methods of a validation have shown together.</summary>
public sealed class ValidationSummary
{
    /// <summary>The name of the check under <c>gaps</c> in a target file.</summary>
    public const string CheckName = "check";

    private readonly CampaignPlan _plan;
    private readonly Shard _shard;
    private readonly ILookup<Method, CaseResult> _results;
    private readonly ReplayTally _replays;
    private readonly Expectations _expected;
    private readonly ValidationLedger _ledger;

    /// <param name="cases">In the campaign's order. The result is null if the case has not run.</param>
    internal ValidationSummary(
        CampaignPlan plan, Shard shard, IReadOnlyList<(CampaignCase Case, CaseResult? Result)> cases, CampaignResults journal)
    {
        (_plan, _shard, _expected) = (plan, shard, plan.Expected ?? Expectations.None);
        (CampaignCase Case, CaseResult Result)[] ended = [.. cases.Where(each => each.Result is not null).Select(e => (e.Case, e.Result!))];
        _results = ended.Where(each => each.Case.Known is null).ToLookup(each => each.Case.Method!.Value, each => each.Result);
        _replays = new(ended);

        // Only the findings of earlier versions lack a trigger. Any other has its own id, which must not pass to a new failure.
        var decided = (plan.Known ?? []).Select(known => (known, _replays.Of(known).FailedAgainAs))
            .Where(each => each.FailedAgainAs is not null || each.known.Trigger is not null || _replays.IsFixed(each.known))
            .DistinctBy(each => each.known.Signature);
        var byNumber = ended.ToDictionary(each => each.Case.Number, each => each.Case);
        _ledger = new(
            [.. journal.Results.Where(line => byNumber.ContainsKey(line.Case)).Select(e => (byNumber[e.Case], e))], _expected,
            decided.ToDictionary(each => each.known.Signature, each => each.FailedAgainAs));
        (Rules, Activities, CrashPoints) = (Merge(Method.Rules), Merge(Method.Fuzz), Merge(Method.Points));
        Findings = [.. FindingGroups.Group(_ledger, journal.Stories, ended.Length)];
        HasUnexpected = _ledger.HasUnexpected;
        var sweeps = _results[Method.Rules].Concat(_results[Method.Fuzz]);
        Gaps = IsRetest ? [] : Prerequisite.Find(this, [.. sweeps.SelectMany(result => result.Details?.Lacks ?? [])]);
    }

    /// <summary>One for each id, in the order of the <see cref="Entries"/>. The first occurrence of each explains it best.</summary>
    public IReadOnlyList<Finding> Findings { get; }

    /// <summary>The findings that look like one bug, in the order in which to fix them. The expected ones come last.</summary>
    public IReadOnlyList<IReadOnlyList<Finding>> Entries =>
        [.. Findings.GroupBy(finding => finding.GroupedUnder ?? finding.Id).Select(entry => entry.ToList())];

    public bool IsRetest => _plan.IsRetest;

    /// <summary>What became of each known finding, the worst first.</summary>
    public IReadOnlyList<RetestResult> Retests =>
    [
        .. (_plan.Known ?? []).Select(known =>
        {
            var seen = Findings.FirstOrDefault(finding => finding.Id == known.Signature)
                ?? Findings.FirstOrDefault(finding => finding.Id == _ledger.NewIdOf(known.Signature));
            return Retest.Decide(known, _replays.Of(known), seen) with { IsExpected = _ledger.WhyExpected(known.Signature) is not null };
        }).OrderBy(result => result.Status),
    ];

    /// <summary>The ids that a search compares its failures with. An expected finding that is fixed must not take in a new one.</summary>
    internal IEnumerable<string> ExplainedIds =>
        Findings.Where(finding => finding.Result.Occurrence!.IsExplained).Select(finding => finding.Id)
        .Union(_expected.Findings.Keys.Except((_plan.Known ?? []).Where(_replays.IsFixed).Select(known => known.Signature)));

    /// <summary>Whether a trial has failed with an id that the target file does not list. The verdict is invalid then.</summary>
    public bool HasUnexpected { get; }

    /// <summary>Each with the most that any sweep has shown of it.</summary>
    public IReadOnlyList<TestedItem> Rules { get; }

    /// <inheritdoc cref="Rules"/>
    public IReadOnlyList<TestedItem> Activities { get; }

    /// <inheritdoc cref="Rules"/>
    public IReadOnlyList<TestedItem> CrashPoints { get; }

    /// <summary>What was not tested: first what is in the way, then advice in an order in which each step is possible.</summary>
    public IReadOnlyList<CoverageGap> Gaps { get; }

    /// <summary>The check of the description, if the cluster could not be started or spoken to. Nothing else has run then.</summary>
    public CaseResult? FailedCheck => _results[Method.Check].FirstOrDefault(result =>
        result.Details is not { IsInterrupted: true } && (result.Validity == Validity.Unknown || result.Details is { IsUnusable: true }));

    /// <summary>The steps of the check, if one was wrong that is no finding.</summary>
    public IReadOnlyList<string> CheckLines =>
        [.. (FailedCheck ?? _results[Method.Check].FirstOrDefault())?.Details?.Items.Select(item => item.Why) ?? []];

    /// <summary>Whether a finding has ended the validation, as the user had asked.</summary>
    public bool HasStopped => _plan.RunFlags.Contains(Validation.StopFlag) && HasUnexpected;

    /// <summary>The ids of the known findings of which a replay was built and passed, and that did not show anywhere.</summary>
    public IEnumerable<string> Passed =>
        from known in _plan.Known ?? []
        where ReplaysOf(known) is { Runs: > 0, Failed: 0 } && !WasSeen(known.Signature)
        select known.Signature;

    /// <summary>The known findings that have shown under another id than in the trend, with that id.</summary>
    public IEnumerable<(string Former, string Id)> Renamed =>
        from known in _plan.Known ?? []
        let id = _ledger.NewIdOf(known.Signature)
        where id is not null && Findings.All(finding => finding.Id != known.Signature)
        select (known.Signature, id);

    /// <summary>The rules that another sweep is to decide. Those that a finding blocks matter only if all are expected.</summary>
    internal IEnumerable<string> OpenRules => _ledger.UnexpectedGaps(Method.Rules)
        .Where(rule => rule != Ledger.WholeMethod && !(HasUnexpected && _ledger[Method.Rules].Blockers(rule).Any()));

    /// <summary>Whether runs have ended, and the verdict still waits for one that passes.</summary>
    internal bool LacksRun => !HasUnexpected && ResultsOf(Method.Run).Count > 0 && !_ledger[Method.Run].HasDecidedSubject
        && !_expected.Gaps.ContainsKey(NameOf(Method.Run));

    /// <summary>How many pairs of a step and an accident were seen to hit, and how many the activities have that were counted.</summary>
    public (int Tried, int All) Pairs =>
        (Activities.Sum(item => item.Accidents.Values.Sum()), Activities.Sum(item => Math.Max(item.Pairs, item.Accidents.Values.Sum())));

    /// <summary>Of the activities whose steps were counted. Journals of earlier versions have no classes.</summary>
    public ClassCoverage Classes => ClassCoverage.Sum([.. Activities.Select(item => item.Coverage).OfType<ClassCoverage>()]);

    /// <inheritdoc cref="TestedItem.Combined"/>
    public int Combined => Activities.Sum(item => item.Combined);

    /// <summary>What lockstep has ignored of the system's description.</summary>
    public IEnumerable<string> Warnings => _results.SelectMany(same => same).SelectMany(each => each.Details?.Warnings ?? []).Distinct();

    public bool HasPoints => _plan.Methods!.Contains(Method.Points);

    /// <summary>The methods that could not run, each with the reason.</summary>
    public IEnumerable<(Method Method, string Why)> LeftOut =>
        from results in _results
        where results.All(IsLeftOut)
        select (results.Key, results.First().Sentence);

    /// <summary>The situations of all paced runs, each as often as it was listed.</summary>
    public IEnumerable<SituationCoverage> Situations => ResultsOf(Method.Run).SelectMany(result => result.Coverage ?? []);

    /// <summary>The worst verdict of the methods' ledgers. It is not valid if nothing was tested.</summary>
    /// <remarks>A retest is valid if nothing unexpected has failed, and each finding that is not expected is fixed.</remarks>
    public Validity Validity => IsRetest
        ? HasUnexpected ? Validity.Invalid : Reservations.Any() ? Validity.Unknown : Validity.Valid
        : Enum.GetValues<Method>().Select(method => _ledger[method].Decide(PolicyOf(method)))
            .Append(FailedCheck is null && HasTested ? Validity.Valid : Validity.Unknown).Max();

    /// <summary>What checks have seen that Raft does not forbid. It does not change the verdict.</summary>
    public IEnumerable<string> CheckWarnings =>
        new Ledger(MainMethods.SelectMany(method => _ledger[method].Entries)).Warnings.Select(warning => warning.Describe());

    /// <summary>
    /// The reasons for an unknown verdict. As in <c>rules</c> and <c>fuzz</c>, what needs something that is missing does not count.
    /// </summary>
    public IEnumerable<string> Reservations
    {
        get
        {
            if (FailedCheck is { } check)
                return [$"target check failed: {check.Sentence}"];
            if (IsRetest)
            {
                return Retests.Where(result => result is { Status: not RetestStatus.Fixed, IsExpected: false })
                    .Select(result => $"{result.Finding.Signature} is {result.Word}. {result.Evidence}");
            }

            var reasons = GapMethods
                .Where(method => _ledger[method].Decide(PolicyOf(method) with { IsExpectedFinding = _ => true }) != Validity.Valid)
                .Select(WhyUndecided).ToList();
            return reasons.Count > 0 || HasTested ? reasons : ["nothing was tested"];
        }
    }

    /// <summary>
    /// A line for each expected gap, and for each expected finding that did not show under that id. It says if one is no longer needed.
    /// </summary>
    public IEnumerable<string> ExpectationNotes => FailedCheck is not null || HasStopped ? [] :
    [
        .. from id in _expected.Findings.Keys
           let today = _ledger.NewIdOf(id)
           where today is not null || ((IsGone(id) || !IsRetest) && !WasSeen(id))
           select today is not null ? $"{id} is now called {today}: list the new id, which is more specific"
               : IsGone(id) ? $"{id} no longer reproduces: remove it from the expected findings"
               : $"{id} did not reproduce, but it has not been replayed often enough to count as fixed",
        .. from gap in _expected.Gaps
           select IsOpen(gap.Key)
               ? $"{gap.Key} was not tested: {gap.Value}"
               : $"{gap.Key} was tested: remove it from the expected gaps",
    ];

    /// <summary>
    /// What the target file must expect so that its findings, and what they keep from being tested, leave the verdict valid. Null if it
    /// does already, or if there is no target file. Ids of earlier versions are replaced by those of today.
    /// </summary>
    public Expectations? ToExpect
    {
        get
        {
            var findings = Findings.Select(each => KeyValuePair.Create(each.Id, each.Expected ?? "open"));
            var unseen = _expected.Findings.Where(each => !WasSeen(each.Key));
            var gaps = Blocked.Where(each => !_ledger.IsExpectedGap(each.Name) && !_expected.Gaps.ContainsKey(NameOf(each.Method)))
                .Select(each => KeyValuePair.Create(each.Name, $"blocked by {string.Join(", ", each.Findings)}")).ToList();
            return !(HasUnexpected || gaps.Count > 0) || IsRetest || !_plan.Methods!.Contains(Method.Check) ? null
                : new(new OrderedDictionary<string, string>([.. findings, .. unseen]),
                    new OrderedDictionary<string, string>([.. _expected.Gaps, .. gaps]));
        }
    }

    /// <summary>The rules, activities and methods that are undecided because their trials fail, with the ids of those failures.</summary>
    internal IEnumerable<(Method Method, string Name, string[] Findings)> Blocked =>
        from method in MainMethods
        let ledger = _ledger[method]
        let open = ledger.OpenSubjects().Except([Ledger.WholeMethod]).Select(name => (Name: name, Ids: ledger.Blockers(name))).ToList()
        from each in ledger.HasDecidedSubject || !open.TrueForAll(each => each.Ids.Any())
            ? open
            : [(NameOf(method), ledger.Failures.Select(failure => failure.Id).Distinct())]
        where each.Ids.Any() && !HasStopped
        select (method, each.Name, each.Ids.ToArray());

    /// <summary>The checks that trials and episodes have left out, and in how many they did.</summary>
    internal IEnumerable<(TrialOutcome.Skipped Check, int Count)> SkippedChecks =>
        new Ledger(MainMethods.SelectMany(method => _ledger[method].Entries)).SkippedChecks();

    /// <summary>Each trial that was unresolved, and whether it still is.</summary>
    internal IEnumerable<(string Why, bool IsOpen)> UnresolvedTrials =>
        from ledger in MainMethods.Select(method => _ledger[method])
        from entry in ledger.Entries.Where(each => each.Outcome is TrialOutcome.Inconclusive).DistinctBy(each => (each.Subject, each.Trial))
        select (((TrialOutcome.Inconclusive)entry.Outcome).Why,
            ledger.InconclusiveOf(entry.Subject).Any(open => open.Trial == entry.Trial));

    /// <summary>Such as "1 finding; 17 rules passed, 210 of 349 fault classes covered, 6 runs valid".</summary>
    public string Summary
    {
        get
        {
            if (FailedCheck is not null && Findings.Count == 0)
                return "nothing was tested, because target check failed";
            if (IsRetest)
                return Retest.Summarize(Retests) + (NewFindings.Count() is > 0 and var news ? $"; {Count(news, "new finding")}" : "");
            var expected = Entries.Count(entry => entry[0].Expected is not null);
            var findings = Entries.Count > expected ? Count(Entries.Count - expected, "finding") : "no finding";
            string[] tested =
            [
                $"{Count(Rules.Count(IsValid), "rule")} passed",
                Classes.All > 0 ? $"{Classes}" : Pairs.All == 0 ? "no fault tried" : $"{Count(Pairs.Tried, "fault")} tried",
                $"{Count(ResultsOf(Method.Run).Count(result => result.Validity == Validity.Valid), "run")} valid",
            ];
            var leftOut = LeftOut.Any() ? $"; skipped: {string.Join(", ", LeftOut.Select(each => each.Method.Word()))}" : "";
            findings += expected > 0 ? $" besides {expected} expected" : "";
            findings += UnresolvedTrials.Count(each => each.IsOpen) is > 0 and var open ? $", {Count(open, "test")} inconclusive" : "";
            return $"{findings}; {string.Join(", ", tested)}{leftOut}";
        }
    }

    /// <summary>The unexpected findings that are none of the known ones.</summary>
    public IEnumerable<Finding> NewFindings => Findings.Where(finding => finding.Expected is null
        && !(_plan.Known ?? []).Any(known => known.Signature == finding.Id || _ledger.NewIdOf(known.Signature) == finding.Id));

    /// <summary>The entries with a new finding, or with a known one whose trigger has just been established.</summary>
    public IEnumerable<IReadOnlyList<Finding>> EntriesWithNewIds => Entries.Where(entry =>
        entry.Any(finding => finding.Expected is null && (_plan.Known ?? []).All(known => known.Signature != finding.Id)));

    /// <summary>False if no rule and no activity has had a result, and something other than time was in the way of one.</summary>
    internal bool MayTestMore => Rules.Concat(Activities).Where(item => !item.IsSkipped).ToList() is var items
        && (items.Exists(item => item.Validity != Validity.Unknown) || items.TrueForAll(IsLate));

    /// <summary>The budget in which all that lacked time would get its turn, at the pace of the slowest method so far.</summary>
    internal string BudgetAdvice
    {
        get
        {
            var situations = Situations.GroupBy(each => each.Name).Select(same => same.Select(each => each.WhyNot).ToList()).ToList();
            (int Done, int Late)[] counts =
            [
                .. new[] { Rules, Activities }
                    .Select(items => (items.Count(item => !item.IsSkipped && !IsLate(item)), items.Count(IsLate))),
                (situations.Count(each => each.Contains(null)),
                    situations.Count(each => !each.Contains(null) && each.Contains(Coverage.NoTurn))),
            ];
            var paced = Array.FindAll(counts, each => each is { Done: > 0, Late: > 0 });
            if (paced is [])
                return $"set --budget to more than {Count(_plan.BudgetMinutes, "minute")}";
            var factor = paced.Max(each => 1 + ((double)each.Late / each.Done));
            return $"set --budget to about {Math.Ceiling(_plan.BudgetMinutes * factor):0} minutes";
        }
    }

    private bool HasTested => MainMethods.Any(method => _ledger[method].HasDecidedSubject);

    /// <summary>The methods without which a validation is not valid.</summary>
    private static Method[] MainMethods => [Method.Rules, Method.Fuzz, Method.Run];

    /// <summary>Those that a target file can list under <c>gaps</c>.</summary>
    private static Method[] GapMethods => [Method.Check, .. MainMethods];

    /// <summary>All that a target file can list under <c>gaps</c>.</summary>
    public static IEnumerable<string> GapNames =>
    [
        .. GapMethods.Select(NameOf), .. Rule.All.Select(rule => rule.Name), .. Activity.Names,
        .. Activity.All.Select(activity => activity.Id), .. Waivers.All.Where(waiver => waiver.Abandons).Select(waiver => waiver.Check.Id),
    ];

    /// <summary>Without those of known findings, and those that were left out.</summary>
    public IReadOnlyList<CaseResult> ResultsOf(Method method) => [.. _results[method].Where(result => !IsLeftOut(result))];

    /// <summary>Whether a failure has this id, or had it in earlier versions.</summary>
    public bool WasSeen(string id) => _ledger.NewIdOf(id) is not null || Findings.Any(finding => finding.Id == id);

    /// <inheritdoc cref="CampaignSummary.ReplaysOf"/>
    internal FailureRate ReplaysOf(KnownFinding known) => _replays.RateOf(known);

    /// <summary>Whether further replays of a known finding would change nothing.</summary>
    internal bool IsDecided(KnownFinding known) => WasSeen(known.Signature) || _replays.IsFixed(known) || ReplaysOf(known).Failed > 0;

    private static bool IsLeftOut(CaseResult result) => result.Details is { IsLeftOut: true };

    private static bool IsValid(TestedItem item) => item.Validity == Validity.Valid;

    private static bool IsLate(TestedItem item) => item is { Validity: Validity.Unknown, LackedTime: true, Obstacle: null };

    private static string NameOf(Method method) => method == Method.Check ? CheckName : method.Word();

    private bool IsGone(string id) => _plan.Known?.FirstOrDefault(each => each.Signature == id) is { } known
        ? _replays.IsFixed(known) && !WasSeen(id)
        : Rules.Any(item => item.Name == id && IsValid(item));

    private bool IsOpen(string gap)
    {
        if (GapMethods.Where(method => NameOf(method) == gap).ToList() is [var method])
            return _ledger[method].Decide(new VerdictPolicy { IsExpectedFinding = _ => true, NeedsResult = NeedsResult(method) })
                != Validity.Valid;
        if (Waivers.All.Any(waiver => waiver.Check.Id == gap))
            return !HasCompleted(gap);
        var open = _ledger[Method.Rules].OpenSubjects(requiresPrerequisites: true)
            .Concat(_ledger[Method.Fuzz].OpenSubjects(requiresPrerequisites: true));
        return open.Any(IsNamed) || !Rules.Concat(Activities).Select(item => item.Name).Any(IsNamed);

        bool IsNamed(string subject) => ValidationLedger.IsNamed(subject, gap);
    }

    /// <summary>The words are those of the sweep that has shown most. Whether an item has passed is for the ledger to say.</summary>
    private TestedItem[] Merge(Method method) =>
    [
        .. _results[method].SelectMany(result => result.Details?.Items ?? []).GroupBy(item => item.Name).Select(same =>
        {
            var best = same.MaxBy(item => (item.Validity == Validity.Invalid, IsValid(item), item.IsSkipped, !item.LackedTime))!;
            if (best.Validity != Validity.Invalid && method != Method.Points)
            {
                best = _ledger[method].InconclusiveOf(same.Key).FirstOrDefault()?.Outcome is TrialOutcome.Inconclusive open
                    ? best with { Validity = Validity.Unknown, Why = open.Why, IsSkipped = false }
                    : best with { Validity = _ledger[method].IsDecided(same.Key) ? Validity.Valid : Validity.Unknown };
            }

            var hits = same.SelectMany(item => item.Accidents).AggregateBy(each => each.Key, 0, (sum, each) => sum + each.Value);
            var (pairs, tried) = (same.Max(item => item.Pairs), same.SelectMany(item => item.Tried).Distinct().ToList());
            var combined = same.Sum(item => item.Combined);
            var counts = Count(tried.Count, "distinct fault") + (combined > 0 ? $" and {Count(combined, "random sequence")}" : "");
            return best with
            {
                Why = pairs > 0 && IsValid(best) ? $"no finding in {counts}" : best.Why,
                Combined = combined,
                Coverage = same.Select(item => item.Coverage).Where(each => each?.All > 0).MinBy(each => each!.Open),
                LackedTime = same.All(item => item.LackedTime),
                Accidents = hits.ToDictionary(),
                Pairs = pairs,
                Tried = tried,
            };
        }),
    ];

    /// <summary>
    /// What the target file excuses of a method. Points never leave the verdict unknown, because they only fill spare time.
    /// </summary>
    private VerdictPolicy PolicyOf(Method method)
    {
        var isExcused = !GapMethods.Contains(method) || _expected.Gaps.ContainsKey(NameOf(method));
        return new()
        {
            IsExpectedFinding = id => _ledger.WhyExpected(id) is not null,
            IsExpectedGap = gap => isExcused || _ledger.IsExpectedGap(gap) || HasCompleted(gap),
            NeedsResult = !isExcused && NeedsResult(method),
        };
    }

    private bool HasCompleted(string check) => MainMethods.Any(method => _ledger[method].HasCompleted(check));

    /// <summary>A method whose prerequisites are missing need not pass, unless that leaves all of lockstep untested.</summary>
    private bool NeedsResult(Method method)
    {
        var isPlanned = _results[method].Any() || (_shard == Shard.Whole && _plan.Methods!.Contains(method));
        var hasLockstep = _ledger[Method.Rules].HasDecidedSubject || _ledger[Method.Fuzz].HasDecidedSubject;
        return method != Method.Check && isPlanned && !(_ledger[method].AllLackPrerequisites && (hasLockstep || method == Method.Run));
    }

    /// <summary>Explains why the ledger of a method is neither valid nor invalid.</summary>
    private string WhyUndecided(Method method)
    {
        var (ledger, name, subjects) = (_ledger[method], method.Word(), _ledger.UnexpectedGaps(method).ToList());
        if (subjects.SelectMany(ledger.InconclusiveOf).FirstOrDefault() is { Outcome: TrialOutcome.Inconclusive doubt } entry)
            return method == Method.Check ? doubt.Why : $"{name} had an inconclusive test{Of(entry.Subject)}: {doubt.Why}";
        if (subjects.Count > 0)
        {
            var (names, items) = (string.Join(", ", subjects), method == Method.Rules ? Rules : Activities);
            var first = items.Where(item => subjects.Contains(item.Name)).MinBy(item => (item.Obstacle is null, item.LackedTime));
            return first is null or { LackedTime: true, Obstacle: null }
                ? $"{name} did not test {names}, because the time was up{(MayTestMore ? $": {BudgetAdvice}" : "")}"
                : $"{name} did not test {names}{(subjects is [_] ? "" : $". It could not test {first.Name}")}, because {first.Why}";
        }

        if (ledger.AbandonedChecks.FirstOrDefault(each => !PolicyOf(method).IsExpectedGap(each.AbandonedCheck!)) is { } abandoned)
            return $"{Ledger.Describe(abandoned)}. To accept that, list '{abandoned.AbandonedCheck}' under 'expected.gaps'";
        if (_results[method].ToList() is not [var result, ..] results)
            return $"{name} did not run, because the time was up";
        return IsLeftOut(result) ? $"{name} could not run: {result.Sentence}. To accept that, list '{name}' under 'expected.gaps'"
            : $"{name} passed no test in {Count(results.Count, "attempt")}: {result.Sentence}";

        static string Of(string subject) => subject == Ledger.WholeMethod ? "" : $" of {subject}";
    }
}
