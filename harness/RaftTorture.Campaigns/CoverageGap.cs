using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep;
using RaftTorture.Lockstep.Fuzz;
using RaftTorture.Scenarios.Faults.Paced;
using static RaftTorture.Campaigns.English;

namespace RaftTorture.Campaigns;

/// <summary>Something that a validation has not tested.</summary>
/// <param name="Title">What the user can do to have it tested, or else why it was not tested.</param>
/// <param name="Gain">What is untested, in a few words.</param>
/// <param name="Names">The untested rules, activities and situations.</param>
/// <param name="Sentence">How reports state a major gap; null for a detail, which only the page lists.</param>
public sealed record CoverageGap(string Title, string Gain, IReadOnlyList<string> Names, string? Sentence = null)
{
    private const int MaxInconclusive = 3, MaxReasons = 3, MaxNames = 4;

    public bool IsMajor => Sentence is not null;

    /// <summary>Whether a longer validation would close the gap.</summary>
    public bool NeedsTime { get; private init; }

    public bool IsOfOperations { get; private init; }

    /// <summary>Whether it lists the values of the system's options that were not selected.</summary>
    public bool IsOfOptions { get; private init; }

    /// <summary>Groups what was not tested by its blocker or its missing prerequisite, and the rest by the reason.</summary>
    internal static IReadOnlyList<CoverageGap> Find(ValidationSummary validation)
    {
        var (coverage, blocked) = (validation.Coverage, validation.HasStopped ? [] : validation.Obligations.Blocked.ToList());
        var lacks = coverage.Results.SelectMany(same => same).SelectMany(result => result.Lacks).ToHashSet();
        var missing = Prerequisite.All.Where(each => lacks.Contains(each.Id)).ToList();
        var untested = Untested(coverage).Where(item => !blocked.Exists(each => each.Name == item.Name)).ToList();
        var byPrerequisite = untested.Where(item => item.Blocker is null).ToLookup(item => missing.Find(item.Needs));
        var byReason = byPrerequisite[null].Where(item => !item.LackedTime).GroupBy(e => e.Why).OrderByDescending(e => e.Count()).ToList();
        var decisive = byReason.Where(same => same.Any(item => item.IsRequired)).Take(MaxReasons).ToList();
        var unknownRuns = coverage.ResultsOf(Method.Run).Where(result => result.Validity == Validity.Unknown).ToList();
        return
        [
            .. untested.Where(item => item.Blocker is not null).GroupBy(item => item.Blocker!).Concat(decisive).Select(Because),
            .. coverage.Skipped.Select(e => Major(e.Why, $"all of {e.Method.Word()}", [], $"{e.Method.Word()} was skipped: {e.Why}")),
            .. from each in blocked
               where !each.Findings.SequenceEqual([each.Name]) // A rule that has failed under its own name is a finding, not a gap.
               group each.Name by string.Join(", ", each.Findings) into same
               let names = string.Join(", ", same)
               let claim = names == Method.Run.Word() ? "Real-time tests cannot pass" : $"{names} cannot be tested"
               select Major($"Fix {same.Key}", names, [.. same], $"{claim} until you fix {same.Key}"),
            .. coverage.InconclusiveTests.Where(each => each.IsOpen).Take(MaxInconclusive)
                .Select(each => Major("A test was inconclusive", each.Why, [], $"A test was inconclusive: {each.Why}")),
            .. missing.Where(each => each.AlsoEnables is not null || byPrerequisite.Contains(each))
                .Select(each => Advice(each.Advice, [.. byPrerequisite[each]], each.AlsoEnables)),
            .. coverage.Operations.Where(item => item.Validity == Validity.Unknown && !(item.LackedTime && validation.HasStopped))
                .GroupBy(
                    item => item.LackedTime ? "the time was up: increase --budget" : item.Why,
                    item => new Item(item.Name, item.Why, ("operation", null), _ => false, item.LackedTime))
                .Select(same => Because(same) with { IsOfOperations = true }),
            .. ForLackOfTime(validation, [.. byPrerequisite[null].Where(item => item.LackedTime)])
                .Select(gap => gap with { NeedsTime = true }),
            .. validation.Results.Combined.SkippedChecks().Select(each => NotChecked(each.Check, Count(each.Count, "test"))),
            .. validation.Plan.UntestedOptions is { } options ? [OtherValues(options)] : Array.Empty<CoverageGap>(),
            .. unknownRuns.Take(1).Select(first => new CoverageGap(first.Sentence, Count(unknownRuns.Count, "run"), [])),
            .. coverage.InconclusiveTests.Where(each => !each.IsOpen).Select(each => new CoverageGap(each.Why, "resolved by a rerun", [])),
            .. byReason.Except(decisive).Select(same => Advice(same.Key, [.. same]) with { Sentence = null }),
        ];
    }

    private static CoverageGap Because(IGrouping<string, Item> same)
    {
        var gap = Advice("", [.. same]);
        var names = gap.Names.Count <= MaxNames ? string.Join(", ", gap.Names) : gap.Gain;
        var reason = $"{(same.Any(item => item is { Blocker: not null, IsRequired: true }) ? "most likely " : "")}because {same.Key}";
        return Major($"Not tested, {reason}", names, gap.Names, $"{names} could not be tested, {reason}");
    }

    private static CoverageGap OtherValues(IReadOnlyList<string> options)
    {
        const string advice = "Select one with --system-option";
        var values = string.Join(", ", options);
        return Major(advice, values, [], $"These values of options were not tested: {values}. {advice}") with { IsOfOptions = true };
    }

    private static CoverageGap NotChecked(TrialOutcome.Skipped skip, string tests) => Major(
        $"Not checked {skip.Check}", $"in {tests}, because {skip.Why}", [], $"{tests} did not check {skip.Check}, because {skip.Why}");

    /// <summary>Lists what more time would test. It advises a larger budget only if tests of this system were seen to work.</summary>
    private static IEnumerable<CoverageGap> ForLackOfTime(ValidationSummary validation, Item[] late)
    {
        var coverage = validation.Coverage;
        if (validation.HasStopped)
        {
            yield return Advice($"Leave out {Validation.StopFlag}", late, "everything after the first finding");
            yield break;
        }

        if (late.Length > 0)
        {
            var advice = coverage.MayTestMore ? $"; {coverage.BudgetAdvice()}" : "";
            var gap = Advice($"The time was up{advice}", late);
            yield return gap with { Sentence = coverage.MayTestMore ? $"There was no time left to test {gap.Gain}{advice}." : null };
        }

        var open = coverage.Activities.Where(item => item.LackedTime).Sum(item => item.Coverage?.Open ?? 0);
        if (open > 0 && coverage.Classes.Covered is > 0 and var covered)
        {
            var minutes = Math.Ceiling(coverage.ResultsOf(Method.Fuzz).Average(result => result.Seconds) / 60 * open / covered);

            // A report gives only one estimate. The one for tests that ran out of time is preferred, because the verdict depends on them.
            var advice = late.Length > 0 ? "Increase --budget"
                : $"Set --budget to about {Math.Ceiling(validation.Plan.BudgetMinutes + Math.Max(1, minutes)):0} minutes";
            yield return Advice(advice, [], Count(open, "more fault class", "more fault classes"));
        }
    }

    private static CoverageGap Major(string title, string gain, IReadOnlyList<string> names, string sentence) =>
        new(title, gain, names, $"{sentence.TrimEnd('.')}.");

    /// <summary>Creates a gap such as "Run as root to test 1 rule, 2 situations and power cuts."</summary>
    private static CoverageGap Advice(string advice, Item[] items, string? also = null)
    {
        var gains = items.CountBy(item => item.Kind).Select(e => Count(e.Value, e.Key.One, e.Key.Many)).Append(also).OfType<string>();
        var gain = gains.ToArray() is [.. [_, ..] first, var last] ? $"{string.Join(", ", first)} and {last}" : string.Concat(gains);
        return Major(advice, gain, [.. items.Select(item => item.Name)], $"{advice} to test {gain}");
    }

    private static IEnumerable<Item> Untested(ValidationCoverage coverage) =>
    [
        .. Untested(coverage.Rules, ("rule", null), (name, each) => Rule.Find(name) is { } rule && each.Rules(rule)),
        .. Untested(coverage.Activities, ("activity", "activities"), (id, each) => Activity.All.Any(e => e.Id == id && each.Activities(e))),
        .. from same in coverage.Situations.GroupBy(each => each.Name, each => each.WhyNot)
           where !same.Contains(null)
           let situation = Situations.All.Where(each => each.Name == same.Key).Take(1)
           select new Item(same.Key, same.First()!, ("situation", null), e => situation.Any(e.Situations), same.Contains(Coverage.NoTurn)),
    ];

    private static IEnumerable<Item> Untested(
        IEnumerable<SubjectStatus> all, (string, string?) kind, Func<string, Prerequisite, bool> needs) =>
        from item in all
        where item.Validity == Validity.Unknown
        let isLate = item is { LackedTime: true, FailedSetup: null }
        select new Item(item.Name, item.Why, kind, each => needs(item.Name, each), isLate, item.Obstacle, !item.IsSkipped);

    /// <summary>An untested rule, activity or situation. It is required if the verdict cannot be valid without it.</summary>
    private sealed record Item(
        string Name, string Why, (string One, string? Many) Kind, Predicate<Prerequisite> Needs, bool LackedTime, string? Blocker = null,
        bool IsRequired = false);
}
