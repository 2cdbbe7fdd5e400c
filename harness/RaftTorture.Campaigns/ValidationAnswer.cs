using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Campaigns;

/// <summary>What all methods of a validation have shown together.</summary>
public sealed class ValidationAnswer
{
    /// <summary>The name of the check under <c>gaps</c> in a target file.</summary>
    public const string CheckName = "check";

    private readonly CampaignPlan _plan;
    private readonly Shard _shard;
    private readonly ILookup<Method, CaseResult> _results;
    private readonly ILookup<string, CaseResult> _replays;
    private readonly Expectations _expected;

    /// <param name="cases">In the campaign's order. The result is null if the case has not run.</param>
    internal ValidationAnswer(
        CampaignPlan plan, Shard shard, IReadOnlyList<(CampaignCase Case, CaseResult? Result)> cases, CampaignResults journal)
    {
        (_plan, _shard, _expected) = (plan, shard, plan.Expected ?? Expectations.None);
        (CampaignCase Case, CaseResult Result)[] ended = [.. cases.Where(each => each.Result is not null).Select(e => (e.Case, e.Result!))];
        _results = ended.Where(each => each.Case.Known is null).ToLookup(each => each.Case.Method!.Value, each => each.Result);
        _replays = ended.Where(each => each.Case is { Known: not null, Method: not Method.Points })
            .ToLookup(each => each.Case.Known!.Signature, each => each.Result);
        (Rules, Activities, Strikes) = (Merge(Method.Rules), Merge(Method.Fuzz), Merge(Method.Points));
        Findings =
        [
            .. FindingGroups.Group(ended, journal).Select(finding => finding with { Expected = WhyExpected(finding) })
                .OrderBy(finding => finding.Expected is not null).ThenBy(finding => finding.Harm).ThenBy(finding => finding.First.Number),
        ];
        Gaps = Unlock.Find(this, [.. _results[Method.Fuzz].SelectMany(result => result.Details?.Lacks ?? [])]);
    }

    /// <summary>Each once, the worst first, and the expected ones last. The first sighting of each has its shortest story.</summary>
    public IReadOnlyList<FoundBug> Findings { get; }

    public bool HasUnexpected => Findings.Any(finding => finding.Expected is null);

    /// <summary>Each with the most that any sweep has shown of it.</summary>
    public IReadOnlyList<TestedItem> Rules { get; }

    /// <inheritdoc cref="Rules"/>
    public IReadOnlyList<TestedItem> Activities { get; }

    /// <inheritdoc cref="Rules"/>
    public IReadOnlyList<TestedItem> Strikes { get; }

    /// <summary>What was not tested, the largest gain first.</summary>
    public IReadOnlyList<Gap> Gaps { get; }

    /// <summary>The check of the description, if the cluster could not be started or spoken to. Nothing else has run then.</summary>
    public CaseResult? FailedCheck => _results[Method.Check].FirstOrDefault(result =>
        result.Details is not { IsInterrupted: true } && (result.Validity == Validity.Unknown || result.Details is { IsUnusable: true }));

    /// <summary>The steps of the check, if one was wrong that is no finding.</summary>
    public IReadOnlyList<string> CheckLines =>
        [.. (FailedCheck ?? _results[Method.Check].FirstOrDefault())?.Details?.Items.Select(item => item.Why) ?? []];

    /// <summary>Whether a finding has ended the validation, as the user had asked.</summary>
    public bool HasStopped => _plan.RunFlags.Contains(Validation.StopFlag) && HasUnexpected;

    /// <summary>The ids of the known findings whose own replay was built and passed, and that did not show elsewhere.</summary>
    public IEnumerable<string> Passed =>
        from known in _plan.Known ?? []
        let replays = known.Method == Method.Check ? _results[Method.Check] : _replays[known.Signature]
        where replays.Any(replay => known.Method == Method.Check ? IsComplete(replay) : replay.Validity == Validity.Valid)
            && (known.Method == Method.Check || replays.All(replay => replay.Validity != Validity.Invalid))
            && !WasSeen(known.Signature)
        select known.Signature;

    /// <summary>How many pairs of a step and an accident were seen to hit, and how many the activities have that were counted.</summary>
    public (int Tried, int All) Pairs =>
        (Activities.Sum(item => item.Accidents.Values.Sum()), Activities.Sum(item => Math.Max(item.Pairs, item.Accidents.Values.Sum())));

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

    /// <summary>
    /// The reasons for an unknown verdict. As in <c>rules</c> and <c>fuzz</c>, what needs something that is missing does not count.
    /// </summary>
    public IEnumerable<string> Reservations
    {
        get
        {
            if (FailedCheck is { } check)
                return [$"the check of the description has failed: {check.Sentence}"];
            var reasons = MainMethods.Prepend(Method.Check).Where(method => !_expected.Gaps.ContainsKey(NameOf(method)))
                .Select(method => WhyUndecided(method, IsExpected)).OfType<string>().ToList();
            var hasTested = Rules.Concat(Activities).Any(item => item.Validity != Validity.Unknown)
                || ResultsOf(Method.Run).Any(result => result.Validity != Validity.Unknown);
            return hasTested || reasons.Count > 0 ? reasons : ["nothing was tested"];
        }
    }

    /// <summary>
    /// A line for each expected gap, and for each expected finding that did not show. It says if one is no longer needed.
    /// </summary>
    public IEnumerable<string> ExpectationNotes => FailedCheck is not null || HasStopped ? [] :
    [
        .. from id in _expected.Findings.Keys
           where !WasSeen(id) && !Findings.Any(finding => finding.Expected is not null && Explanations(finding).Contains(id))
           select Passed.Contains(id) || IsHeld(id)
               ? $"{id} was tried and did not show: remove it from the expected findings"
               : $"{id} did not show, but it was not tried by itself",
        .. from gap in _expected.Gaps
           let method = MainMethods.Prepend(Method.Check).Cast<Method?>().FirstOrDefault(each => NameOf(each!.Value) == gap.Key)
           let items = Rules.Concat(Activities).Where(item => IsNamed(item, gap.Key)).ToList()
           let isOpen = method is { } named ? WhyUndecided(named, _ => false) is not null
               : items.Count == 0 || items.Exists(item => item.Validity == Validity.Unknown)
           select isOpen ? $"{gap.Key} was not decided: {gap.Value}" : $"{gap.Key} was decided: remove it from the expected gaps",
    ];

    /// <summary>Such as "1 finding; 17 rules held, 210 of 349 pairs tried, 6 runs valid".</summary>
    public string Summary
    {
        get
        {
            if (FailedCheck is not null && Findings.Count == 0)
                return "nothing was tested, because the check of the description has failed";
            var expected = Findings.Count(finding => finding.Expected is not null);
            var findings = Findings.Count > expected ? Count(Findings.Count - expected, "finding") : "no finding";
            string[] tested =
            [
                $"{Count(Rules.Count(IsValid), "rule")} held",
                Pairs.All == 0 ? "no accident tried" : $"{Pairs.Tried:N0} of {Count(Pairs.All, "accident")} tried",
                $"{Count(ResultsOf(Method.Run).Count(result => result.Validity == Validity.Valid), "run")} valid",
            ];
            var leftOut = LeftOut.Any() ? $"; left out: {string.Join(", ", LeftOut.Select(each => each.Method.Word()))}" : "";
            return $"{findings}{(expected > 0 ? $" besides {expected} expected" : "")}; {string.Join(", ", tested)}{leftOut}";
        }
    }

    /// <summary>The methods without which a validation is not valid.</summary>
    private static Method[] MainMethods => [Method.Rules, Method.Fuzz, Method.Run];

    /// <summary>All that a target file can list under <c>gaps</c>.</summary>
    public static IEnumerable<string> GapNames =>
    [
        .. MainMethods.Prepend(Method.Check).Select(NameOf), .. Rule.All.Select(rule => rule.Name), .. Activity.Names,
        .. Activity.All.Select(activity => activity.Id),
    ];

    public static string Count(long number, string one, string? many = null) => $"{number:N0} {(number == 1 ? one : many ?? $"{one}s")}";

    /// <summary>Without those of known findings, and those that were left out.</summary>
    public IReadOnlyList<CaseResult> ResultsOf(Method method) => [.. _results[method].Where(result => !IsLeftOut(result))];

    /// <summary>Whether the target file expects that a rule or an activity stays undecided.</summary>
    public bool IsExpected(TestedItem item) => _expected.Gaps.Keys.Any(name => IsNamed(item, name));

    /// <summary>Whether a finding has this id, or has taken in a failure with it.</summary>
    public bool WasSeen(string id) => Findings.Any(finding => finding.Seen.Any(seen => seen.Signature == id));

    private static bool IsLeftOut(CaseResult result) => result.Details is { IsLeftOut: true };

    private static bool IsValid(TestedItem item) => item.Validity == Validity.Valid;

    private static bool IsComplete(CaseResult check) =>
        check is { Validity: not Validity.Unknown, Details: null or { IsUnusable: false, IsInterrupted: false, FailedStep: null } }
        && check.Details?.Sightings.Any(seen => seen.Harm == Harm.NodeEnds) is not true;

    private static bool IsNamed(TestedItem item, string name) => item.Name == name || item.Name.Split('/')[0] == name;

    private static string NameOf(Method method) => method == Method.Check ? CheckName : method.Word();

    private bool IsHeld(string rule) => Rules.Any(item => item.Name == rule && IsValid(item));

    /// <summary>The causes that would explain all sightings of a finding, unless they are rules that have held.</summary>
    private IEnumerable<string> Explanations(FoundBug finding) => finding.Seen[0].Runs.Select(run => run.Result.Sighting!.ExplainedBy)
        .Aggregate<IEnumerable<string>>((some, others) => some.Intersect(others))
        .Where(id => Rule.Find(id) is not null && !IsHeld(id));

    /// <summary>The sweep of rules may miss an expected rule, whose other effects are expected all the same.</summary>
    private string? WhyExpected(FoundBug finding) =>
        Explanations(finding).Prepend(finding.Id).Select(_expected.Findings.GetValueOrDefault).FirstOrDefault(why => why is not null);

    private TestedItem[] Merge(Method method) =>
    [
        .. _results[method].SelectMany(result => result.Details?.Items ?? []).GroupBy(item => item.Name).Select(same =>
        {
            var best = same.MaxBy(item => (item.Validity == Validity.Invalid, IsValid(item), item.IsSkipped, !item.LackedTime))!;
            var hits = same.SelectMany(item => item.Accidents).AggregateBy(each => each.Key, 0, (sum, each) => sum + each.Value);
            var (pairs, tried) = (same.Max(item => item.Pairs), same.SelectMany(item => item.Tried).Distinct().ToList());
            return best with
            {
                Why = pairs > 0 && IsValid(best) ? $"no finding in {tried.Count} of {Math.Max(pairs, tried.Count)} pairs" : best.Why,
                LackedTime = same.All(item => item.LackedTime),
                Accidents = hits.ToDictionary(),
                Pairs = pairs,
                Tried = tried,
            };
        }),
    ];

    /// <param name="isExcused">Whether an item may stay undecided.</param>
    private string? WhyUndecided(Method method, Func<TestedItem, bool> isExcused)
    {
        var results = ResultsOf(method);
        if (method == Method.Check)
            return results.Select(result => result.Details?.FailedStep).FirstOrDefault() is { } step
                ? $"target check reported {step}"
                : null;
        if (!_results.Contains(method))
            return _shard == Shard.Whole && _plan.Methods!.Contains(method) ? $"{method.Word()} has not run: the time was up" : null;
        if (results.Count == 0 && _results[method].FirstOrDefault(result => result.Details is { IsUnusable: true }) is { } unusable)
            return $"{method.Word()} could not run: {unusable.Sentence}";
        var undecided = results.Where(result => result.Validity == Validity.Unknown).ToList();
        var items = method == Method.Rules ? Rules : method == Method.Fuzz ? Activities : [];
        if (items.Count == 0)
        {
            return 2 * undecided.Count < Math.Max(1, results.Count) ? null
                : $"{method.Word()} was undecided in {undecided.Count} of {results.Count}: {undecided[0].Sentence}";
        }

        if (items.Where(item => item.IsUndecided && !isExcused(item)).OrderBy(item => item.LackedTime).ToList() is not [var first, ..] open)
            return null;
        var names = string.Join(", ", open.Select(item => item.Name));
        return first.LackedTime
            ? $"the time was up before {method.Word()} had decided {names}: give a larger budget"
            : $"{method.Word()} did not decide {names}. {first.Name}: {first.Why}";
    }
}
