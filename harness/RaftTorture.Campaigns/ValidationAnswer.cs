using RaftTorture.Checking.Checkers;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Campaigns;

/// <summary>What all methods of a validation have shown together.</summary>
public sealed class ValidationAnswer
{
    private readonly CampaignPlan _plan;
    private readonly Shard _shard;
    private readonly ILookup<Method, CaseResult> _results;

    /// <param name="cases">In the campaign's order. The result is null if the case has not run.</param>
    internal ValidationAnswer(
        CampaignPlan plan, Shard shard, IReadOnlyList<(CampaignCase Case, CaseResult? Result)> cases, CampaignResults journal)
    {
        (_plan, _shard) = (plan, shard);
        (CampaignCase Case, CaseResult Result)[] ended = [.. cases.Where(each => each.Result is not null).Select(e => (e.Case, e.Result!))];
        _results = ended.Where(each => each.Case.Known is null).ToLookup(each => each.Case.Method!.Value, each => each.Result);
        Findings = Group(ended, journal);
        (Rules, Activities, Strikes) = (Merge(Method.Rules), Merge(Method.Fuzz), Merge(Method.Points));
        Gaps = Unlock.Find(this, [.. _results[Method.Fuzz].SelectMany(result => result.Details?.Lacks ?? [])]);
    }

    /// <summary>Each once. The first sighting of each has the shortest story of those that name its cause.</summary>
    public IReadOnlyList<FoundBug> Findings { get; }

    /// <summary>Each with the most that any sweep has shown of it.</summary>
    public IReadOnlyList<TestedItem> Rules { get; }

    /// <inheritdoc cref="Rules"/>
    public IReadOnlyList<TestedItem> Activities { get; }

    /// <inheritdoc cref="Rules"/>
    public IReadOnlyList<TestedItem> Strikes { get; }

    /// <summary>What was not tested, the largest gain first.</summary>
    public IReadOnlyList<Gap> Gaps { get; }

    /// <summary>The check of the description, if that has failed. Nothing else has run then.</summary>
    public CaseResult? FailedCheck => _results[Method.Check].FirstOrDefault(result => result.Validity != Validity.Valid);

    /// <summary>Whether a finding has ended the validation, as the user had asked.</summary>
    public bool HasStopped => _plan.RunFlags.Contains(Validation.StopFlag) && Findings.Count > 0;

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
            Method[] main = [Method.Rules, Method.Fuzz, Method.Run];
            var reasons = main.Select(WhyUndecided).OfType<string>().ToList();
            if (_results[Method.Check].FirstOrDefault()?.Details?.FailedStep is { } step)
                reasons.Insert(0, $"target check reported {step}");
            var hasTested = main.SelectMany(ResultsOf).Any(result => result.Validity != Validity.Unknown);
            return hasTested || reasons.Count > 0 ? reasons : ["nothing was tested"];
        }
    }

    /// <summary>Such as "1 finding; 17 rules held, 15 activities passed, 6 runs".</summary>
    public string Summary
    {
        get
        {
            if (FailedCheck is not null)
                return "nothing was tested, because the check of the description has failed";
            string[] tested =
            [
                $"{Count(Rules.Count(IsValid), "rule")} held",
                $"{Count(Activities.Count(IsValid), "activity", "activities")} passed",
                $"{Count(ResultsOf(Method.Run).Count(result => result.Validity == Validity.Valid), "run")} valid",
            ];
            var leftOut = LeftOut.Any() ? $"; left out: {string.Join(", ", LeftOut.Select(each => each.Method.Word()))}" : "";
            return $"{(Findings.Count == 0 ? "no finding" : Count(Findings.Count, "finding"))}; {string.Join(", ", tested)}{leftOut}";
        }
    }

    public static string Count(long number, string one, string? many = null) => $"{number:N0} {(number == 1 ? one : many ?? $"{one}s")}";

    /// <summary>Without those of known findings, and those that were left out.</summary>
    public IReadOnlyList<CaseResult> ResultsOf(Method method) => [.. _results[method].Where(result => !IsLeftOut(result))];

    private static bool IsLeftOut(CaseResult result) => result.Details is { IsLeftOut: true };

    private static bool IsValid(TestedItem item) => item.Validity == Validity.Valid;

    private static FoundBug[] Group((CampaignCase Case, CaseResult Result)[] ended, CampaignResults journal)
    {
        var byCause = ended.SelectMany(each => (each.Result.Details?.Sightings ?? []).Select(seen => (each.Case, Result: each.Result with
        {
            Signature = seen.Cause.Id,
            Cause = seen.Cause,
            Sentence = seen.Story[^1],
            Directory = seen.Directory,
            Details = new() { Sightings = [seen] },
        }))).ToLookup(each => each.Result.Cause!.Id);
        var groups = byCause.Select(same =>
        {
            // The story of a trial has every move that matters. That of a run has only what was seen from outside.
            var runs = same.OrderBy(e => e.Case.Method is Method.Run or Method.Points).ThenBy(e => e.Result.Sighting!.Story.Count).ToList();
            var first = runs[0].Case.Number;
            return new FailureGroup(
                same.Key, runs, [.. journal.Reruns.Where(e => e.Case == first)], journal.Stories.FirstOrDefault(e => e.Case == first));
        });
        return
        [
            .. groups.GroupBy(group => RootOf(group.Signature))
                .Select(same => new FoundBug([.. same.OrderBy(group => group.Signature != same.Key)], ended.Length, IsControl: false))
                .OrderBy(finding => finding.First.Number),
        ];

        // A cause is merged only if each of its sightings has another explanation.
        string RootOf(string id)
        {
            var chain = new List<string> { id };
            while (byCause[chain[^1]].Select(each => Explanation(each.Result.Sighting!, chain)).ToList() is var others
                && others.All(e => e is not null))
                chain.Add(others[0]!);
            return chain[^1];
        }

        string? Explanation(Sighting seen, List<string> chain) => seen.ExplainedBy
            .SelectMany(id => id == Sighting.Any ? byCause.Where(same => same.Any(e => !IsVague(e.Result))).Select(same => same.Key) : [id])
            .FirstOrDefault(id => byCause.Contains(id) && !chain.Contains(id));

        static bool IsVague(CaseResult result) => result.Sighting!.ExplainedBy.Contains(Sighting.Any);
    }

    private TestedItem[] Merge(Method method) =>
    [
        .. _results[method].SelectMany(result => result.Details?.Items ?? []).GroupBy(item => item.Name).Select(same =>
        {
            var best = same.MaxBy(item => (item.Validity == Validity.Invalid, IsValid(item), item.IsSkipped, item.Accidents.Values.Sum()))!;
            var hits = same.SelectMany(item => item.Accidents).AggregateBy(each => each.Key, 0, (sum, each) => sum + each.Value);
            return best with { Accidents = hits.ToDictionary() };
        }),
    ];

    private string? WhyUndecided(Method method)
    {
        var results = ResultsOf(method);
        if (!_results.Contains(method))
            return _shard == Shard.Whole && _plan.Methods!.Contains(method) ? $"{method.Word()} has not run" : null;
        var undecided = results.Where(result => result.Validity == Validity.Unknown).ToList();
        var items = method == Method.Rules ? Rules : method == Method.Fuzz ? Activities : [];
        if (items.Count == 0)
        {
            return 2 * undecided.Count < Math.Max(1, results.Count) ? null
                : $"{method.Word()} was undecided in {undecided.Count} of {results.Count}: {undecided[0].Sentence}";
        }

        return items.Where(item => item.IsUndecided).ToList() is [var first, ..] open
            ? $"{method.Word()} did not decide {string.Join(", ", open.Select(item => item.Name))}, which a larger budget may. "
                + $"{first.Name}: {first.Why}"
            : null;
    }
}
