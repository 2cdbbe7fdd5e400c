using RaftTorture.Scenarios.Faults.Paced;
using static RaftTorture.Campaigns.English;

namespace RaftTorture.Campaigns;

/// <summary>The one status of each rule, activity and operation, which every report shows, and what the methods have covered.</summary>
/// <param name="results">The cases with new tests. The failures of replays count too, through the ledger.</param>
internal sealed class ValidationCoverage(CampaignPlan plan, Shard part, ILookup<Method, CaseResult> results, ValidationResults ledger)
{
    /// <summary>The label of a step that passed, in the output of <c>target check</c>.</summary>
    public const string PassedStep = "ok   ";

    public ILookup<Method, CaseResult> Results => results;

    public int PassedTests(params Method[] methods) =>
        methods.SelectMany(method => ledger[method].Entries).Where(entry => entry.Outcome is TrialOutcome.Passed).Sum(entry => entry.Count);

    public IReadOnlyList<SubjectStatus> Rules => field ??= Merge(Method.Rules);

    public IReadOnlyList<SubjectStatus> Activities => field ??= Merge(Method.Fuzz);

    /// <summary>A row for each operation test of the shard, including those that never started.</summary>
    public IReadOnlyList<SubjectStatus> Operations => field ??=
        WithFailures(Method.Operations, plan.Methods!.Contains(Method.Operations) ? part.Operations.Select(StatusOfOperation) : []);

    /// <summary>The situations of all real-time tests, each as often as it was listed.</summary>
    public IEnumerable<SituationCoverage> Situations => ResultsOf(Method.Run).SelectMany(result => result.Coverage ?? []);

    /// <summary>The result of <c>target check</c> if it could not start or reach the cluster. Nothing else has run then.</summary>
    public CaseResult? FailedCheck => results[Method.Check].FirstOrDefault(result =>
        !result.IsInterrupted && (result.Validity == Validity.Unknown || result.IsUnusable) && !IsRetried(result));

    /// <summary>The output of <c>target check</c> without the steps that passed, if a step failed that is not a finding.</summary>
    public IReadOnlyList<string> CheckLines => (FailedCheck ?? results[Method.Check].FirstOrDefault())?.Output
        .Where(line => !line.StartsWith(PassedStep, StringComparison.Ordinal)).ToList() ?? [];

    /// <summary>The fault classes of the activities whose steps this validation or an earlier one has counted.</summary>
    public FaultClasses FaultClasses => field ??=
        new((plan.ClassAges?.IntersectBy(part.SearchedActivities, each => each.Key) ?? []).ToDictionary(), Activities);

    public ClassCoverage Classes => field ??= FaultClasses.Total;

    /// <summary>How many fault classes a longer search would cover. It is 0 if the search has covered none.</summary>
    public int OpenClasses => Classes.Covered == 0 ? 0 : Activities.Sum(item => item.Coverage?.Open ?? 0);

    public KnownBugCoverage KnownBugs => KnownBugCoverage.Count(Activities.SelectMany(item => item.KnownBugs?.Values ?? []));

    /// <summary>The settings of the target file that lockstep has ignored.</summary>
    public IEnumerable<string> Notices => results.SelectMany(same => same).SelectMany(each => each.Warnings).Distinct();

    /// <summary>The methods that could not run, each with the reason.</summary>
    public IEnumerable<(Method Method, string Why)> Skipped =>
        results.Where(same => ResultsOf(same.Key) is []).Select(same => (same.Key, same.First().Sentence));

    /// <summary>False if no rule or activity has a result, and something other than time has blocked one.</summary>
    public bool MayTestMore => Rules.Concat(Activities).Where(item => !item.IsSkipped).ToList() is var items
        && (items.Exists(item => item.Validity != Validity.Unknown) || items.TrueForAll(IsLate));

    /// <summary>The results of a method, without the cases that could not run.</summary>
    public IReadOnlyList<CaseResult> ResultsOf(Method method) => [.. results[method].Where(each => !each.IsLeftOut)];

    public IReadOnlyList<SubjectStatus> SubjectsOf(Method method) => method switch
    {
        Method.Rules => Rules,
        Method.Fuzz => Activities,
        Method.Operations => Operations,
        Method.Points => Merge(Method.Points),
        _ => [],
    };

    /// <summary>Returns what a search that starts now must know about each activity.</summary>
    public Dictionary<string, ActivityMemory> Memory() => part.SearchedActivities.ToDictionary(id => id, id =>
    {
        var item = Activities.FirstOrDefault(each => each.Name == id);
        return new ActivityMemory
        {
            Ages = plan.ClassAges?.GetValueOrDefault(id) ?? ActivityMemory.None.Ages,
            Classes = item?.Classes ?? ActivityMemory.None.Classes,
            Inconclusive = [.. ledger[Method.Fuzz].InconclusiveOf(id).Select(entry => entry.Trial)],
        };
    });

    /// <summary>Names the budget that the suite needs if that has not ended, and otherwise one in which the search covers more.</summary>
    public string BudgetAdvice()
    {
        var hasSuiteEnded = plan.RunsToEnd || (Activities is not [] && !Rules.Concat(Activities).Concat(Operations).Any(IsLate));
        if (hasSuiteEnded)
            return $"Set --budget to more than {Count(plan.BudgetMinutes, "minute")}";
        var forecast = results.SelectMany(cases => cases).Max(result => result.Forecast?.Minutes) ?? 0;
        var minutes = forecast > plan.BudgetMinutes ? forecast : 2 * Math.Ceiling(plan.BudgetMinutes);
        return $"Set --budget to about {minutes} minutes, or leave it out";
    }

    /// <summary>Whether only the time limit has kept a test from being decided.</summary>
    public static bool IsLate(SubjectStatus item) =>
        item is { Validity: Validity.Unknown, IsUnfinished: true, Obstacle: null, FailedSetup: null };

    /// <summary>Whether the process of a case has failed for the first time, so that a retry decides.</summary>
    private static bool IsRetried(CaseResult result) => result is { IsHarnessFailure: true, Ran.RetryOf: null };

    private SubjectStatus StatusOfOperation(string name)
    {
        if (results[Method.Operations].LastOrDefault(each => each.Ran!.Operation == name) is { } result)
            return result.Subjects is [var status, ..] ? status : new(name, result.Validity, result.Sentence);
        return plan.SkippedOperations?.GetValueOrDefault(name) is { } why ? new(name, Validity.Unknown, why) { IsSkipped = true }
            : new(name, Validity.Unknown, "the validation ended before this test could start") { IsUnfinished = true };
    }

    /// <summary>Merges all cases. The most conclusive one gives the reason of an item, and the ledger its verdict.</summary>
    private SubjectStatus[] Merge(Method method) => WithFailures(
        method, results[method].SelectMany(result => result.Subjects).GroupBy(item => item.Name).Select(same => Merge(method, same)));

    /// <summary>A rule, activity or operation has failed if any of its tests has, including the replay of a known finding.</summary>
    private SubjectStatus[] WithFailures(Method method, IEnumerable<SubjectStatus> items) =>
    [
        .. from item in items
           let ids = string.Join(", ", ledger.FailuresOf(method, item.Name))
           let isNews = ids != "" && item.Validity != Validity.Invalid
           select isNews ? item with { Validity = Validity.Invalid, Why = $"it failed with {ids}", IsSkipped = false } : item,
    ];

    private SubjectStatus Merge(Method method, IGrouping<string, SubjectStatus> same)
    {
        var best = same.MaxBy(item => (item.Validity == Validity.Invalid, item.HasPassed, item.IsSkipped, !item.IsUnfinished))!;
        if (best.Validity != Validity.Invalid && method != Method.Points)
        {
            best = ledger[method].InconclusiveOf(same.Key).FirstOrDefault()?.Outcome is TrialOutcome.Inconclusive open
                ? best with { Validity = Validity.Unknown, Why = open.Why, IsSkipped = false }
                : best with { Validity = ledger[method].IsDecided(same.Key) ? Validity.Valid : Validity.Unknown };
        }

        var failedSetup = best is { Validity: Validity.Unknown, IsSkipped: false, Obstacle: null }
            && !ledger[method].InconclusiveOf(same.Key).Any()
                ? same.Select(item => item.FailedSetup).LastOrDefault(why => why is not null)
                : null;
        var (pairs, tried) = (same.Max(item => item.Pairs), same.SelectMany(item => item.Tried).Distinct().ToList());
        var combined = same.Sum(item => item.Combined);
        var counts = Count(tried.Count, "distinct fault") + (combined > 0 ? $" and {Count(combined, "random sequence")}" : "");
        var classes = MergeStates(same.Select(item => item.Classes));
        return best with
        {
            Why = (pairs, best.Validity) switch
            {
                ( > 0, Validity.Valid) => $"no finding in {counts}",
                ( > 0, Validity.Invalid) => $"it failed, with {counts} tried",
                _ => failedSetup ?? best.Why,
            },
            FailedSetup = failedSetup,
            Combined = combined,
            Coverage = classes is not null ? ClassCoverage.Count(classes.Values)
                : same.Select(item => item.Coverage).Where(each => each?.All > 0).MinBy(each => each!.Open),
            Classes = classes,
            FailedFaults = [.. same.SelectMany(item => item.FailedFaults ?? []).Distinct()],
            KnownBugs = MergeStates(same.Select(item => item.KnownBugs)),
            IsUnfinished = same.All(item => item.IsUnfinished),
            Pairs = pairs,
            Tried = tried,
        };
    }

    /// <summary>Keeps the greatest state of each key; returns null if there is none.</summary>
    private static Dictionary<string, T>? MergeStates<T>(IEnumerable<IReadOnlyDictionary<string, T>?> parts) where T : struct, Enum =>
        parts.OfType<IReadOnlyDictionary<string, T>>().SelectMany(part => part).GroupBy(each => each.Key, each => each.Value)
            .ToDictionary(states => states.Key, states => states.Max()) is { Count: > 0 } merged ? merged : null;
}
