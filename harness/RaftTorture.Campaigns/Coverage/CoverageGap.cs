using static RaftTorture.Campaigns.English;

namespace RaftTorture.Campaigns;

/// <summary>Everything that a validation has not tested for one reason.</summary>
/// <param name="Gain">What is untested, in a few words.</param>
/// <param name="Names">The untested rules, activities, operations and situations.</param>
internal sealed record CoverageGap(NotTested Why, string Gain, IReadOnlyList<string> Names)
{
    private const int MaxNames = 3;

    /// <summary>What the user can do to have it tested, or else why it was not tested.</summary>
    public string Title => Why.Advice ?? Why.Reason;

    public string Sentence => $"{Gain}: {$"{Why}".TrimEnd('.')}.";

    /// <summary>Returns the gaps in the order in which to close them.</summary>
    public static IReadOnlyList<CoverageGap> Find(ValidationSummary validation)
    {
        var (untested, audience) = (validation.Untested, validation.Plan.Audience);
        var byReason = Subjects(validation).ToLookup(each => untested.Why(each.Method, each.Name));

        // These reasons come first, because they have an order, and concern more than their rules and activities.
        var known = untested.Missing.Select(each => (Why: each.Explain(audience, validation.Expected), Also: each.AlsoEnables))
            .Append((Why: untested.Late, Also: AlsoLate(validation)));
        var others = byReason.Select(same => same.Key).OfType<NotTested>().Select(why => (Why: why, Also: (string?)null));
        var gaps =
            from each in known.UnionBy(others, each => each.Why)
            let subjects = byReason[each.Why].ToList()
            where subjects.Count > 0 || each.Also is not null
            select new CoverageGap(each.Why, Describe(subjects, each.Also), [.. subjects.Select(subject => subject.Name)]);
        return [.. gaps.Concat(OfSingleTests(validation)).OrderBy(gap => gap.Why.Kind).Select(Reword)];

        CoverageGap Reword(CoverageGap gap) => gap with
        {
            Why = new(gap.Why.Kind, audience.Reword(gap.Why.Reason), gap.Why.Advice is { } advice ? audience.Reword(advice) : null),
        };
    }

    /// <summary>Names a few subjects, and counts more, as in "2 rules, 8 activities and power cuts".</summary>
    public static string Describe(IReadOnlyList<(Method Method, string Name)> subjects, string? also = null)
    {
        var parts = subjects.Count <= MaxNames ? subjects.Select(each => each.Name)
            : subjects.CountBy(each => each.Method).Select(each => each.Key switch
            {
                Method.Rules => Count(each.Value, "rule"),
                Method.Fuzz => Count(each.Value, "activity", "activities"),
                Method.Operations => Count(each.Value, "operation test"),
                _ => Count(each.Value, "real-time situation"),
            });
        var all = parts.Append(also).OfType<string>().ToArray();
        return all is [.. [_, ..] first, var last] ? $"{string.Join(", ", first)} and {last}" : string.Concat(all);
    }

    private static IEnumerable<(Method Method, string Name)> Subjects(ValidationSummary validation)
    {
        var coverage = validation.Coverage;
        Method[] methods = [Method.Rules, Method.Fuzz, Method.Operations];
        return methods.SelectMany(coverage.SubjectsOf, (method, item) => (method, item.Name))
            .Union(coverage.Situations.Select(situation => (Method.Run, situation.Name)))
            .Union(coverage.Skipped.Select(each => (each.Method, each.Method.Word())))
            .Union(validation.Obligations.Blocked.Where(_ => !validation.HasStopped).Select(each => (each.Method, each.Name)));
    }

    private static string? AlsoLate(ValidationSummary validation)
    {
        if (validation.HasStopped)
            return "further tests";
        return validation.Coverage.OpenClasses > 0 ? "further faults" : null;
    }

    /// <summary>The gaps that belong to no rule, activity, operation or situation.</summary>
    private static IEnumerable<CoverageGap> OfSingleTests(ValidationSummary validation)
    {
        var runs = validation.Coverage.ResultsOf(Method.Run).Where(result => result.Validity == Validity.Unknown).ToList();
        if (runs.Count > 0)
            yield return new(new(GapKind.Optional, runs[0].Sentence), $"the rest of {Count(runs.Count, "real-time test")}", []);
        foreach (var (skip, count) in validation.Results.Combined.SkippedChecks())
            yield return new(new(GapKind.Optional, skip.Why), $"{skip.Check}, in {Count(count, "test")}", []);
        if (validation.Plan.UntestedOptions is { } options)
            yield return new(new(GapKind.Optional, "not selected", "Select one with --system-option"), string.Join(", ", options), []);
    }
}
