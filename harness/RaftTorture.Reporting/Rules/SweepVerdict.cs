using RaftTorture.Campaigns;
using RaftTorture.Lockstep;
using RaftTorture.Reporting.Campaigns;
using RaftTorture.Reporting.Findings;
using static RaftTorture.Campaigns.English;
using static RaftTorture.Reporting.Rules.SweepRow;

namespace RaftTorture.Reporting.Rules;

/// <summary>Writes the statuses and findings of one case as the verdict of <c>rules</c> or <c>fuzz</c>, and decides nothing.</summary>
internal static class SweepVerdict
{
    public const string Rules = "rules", Fuzz = "fuzz";

    /// <summary>A failure is shown in the row of its rule. A crash, and any further failure of that rule, gets its own.</summary>
    public static Verdict OfRules(CaseResult result, Validity validity)
    {
        var crashes = result.Occurrences.Where(seen => LoggedError.IsCrashId(seen.Id)).ToList();
        var failed = result.Subjects.Where(rule => rule.Validity == Validity.Invalid).Select(rule => rule.Name);
        var first = result.Occurrences.Except(crashes).IntersectBy(failed, seen => seen.Where).ToDictionary(seen => seen.Where);
        var further = result.Occurrences.Except(crashes).Except(first.Values).DistinctBy(seen => seen.Id);
        var exits =
            from same in crashes.GroupBy(seen => LoggedError.IsRestartId(seen.Id) ? Rule.Restart : Rule.Crash)
            from each in same.Index()
            let name = each.Index == 0 ? same.Key.Name : $"{same.Key.Name}-{each.Index + 1}"
            select OfFinding(each.Item, result, name, SweepState.Broken);
        List<Verdict> rules = [.. result.Subjects.Select(OfRule)], others = [.. exits];
        var lead = string.Concat(crashes.Select(Describe).Distinct());
        others.AddRange(further.Select(seen => OfFinding(seen, result, seen.Id, SweepState.Finding)));
        return new(Rules, validity, $"{lead}of {Count(rules.Count, "Raft rule")}: {CountResults(rules)}") { Parts = [.. rules, .. others] };

        Verdict OfRule(SubjectStatus rule)
        {
            if (first.GetValueOrDefault(rule.Name) is not { } seen)
                return OfSubject(rule, rule.HasPassed ? SweepState.Held : SweepState.FailedEarlier);
            var needs = seen is { BrokenRule: not null, Trigger: { } trigger } ? FindingTitle.WhatItTakes(trigger) : "";
            var state = seen.BrokenRule is null ? SweepState.FailedEarlier : SweepState.Broken;
            var row = OfSubject(rule with { Why = rule.Why + needs }, state);
            return row with { Facts = [.. row.Facts, .. Evidence(seen)] };
        }

        static string Describe(Occurrence crash) =>
            LoggedError.IsRestartId(crash.Id) ? "a node failed to restart; " : "a node exited or logged a failure; ";
    }

    /// <param name="counts">How much was tried.</param>
    public static Verdict OfFuzz(CaseResult result, Validity validity, string counts)
    {
        var findings = result.Occurrences.Select(seen => OfFinding(seen, result, seen.Id, SweepState.Finding)).ToList();
        var activities = result.Subjects.Select(each => OfSubject(each, each.HasPassed ? SweepState.Passed : SweepState.Failed)).ToList();
        var ids = findings is [] ? "" : $" ({string.Join(", ", findings.Select(each => each.Checker))})";
        var known = KnownBugCoverage.Count(result.Subjects.SelectMany(each => each.KnownBugs?.Values ?? []));
        var summary = $"{counts}, {Count(findings.Count, "finding")}{ids}{(known.All > 0 ? $"; {known}" : "")}; "
            + $"of {activities.Count} {(activities.Count == 1 ? "activity" : "activities")}: {CountResults(activities)}";
        return new(Fuzz, validity, summary) { Parts = [.. findings, .. activities] };
    }

    /// <summary>Such as "1 violated (one-vote), 21 passed".</summary>
    private static string CountResults(List<Verdict> parts) => string.Join(", ",
        from row in parts.Select(part => new SweepRow(part))
        orderby row.State descending
        group row by row.Word into same
        let hasNames = same.First().State is SweepState.Broken or SweepState.FailedEarlier
        select $"{same.Count()} {same.Key}{(hasNames ? $" ({string.Join(", ", same.Select(row => row.Name))})" : "")}");

    /// <param name="decided">Its state if it was tested.</param>
    private static Verdict OfSubject(SubjectStatus status, SweepState decided)
    {
        var undecided = status.IsSkipped ? SweepState.Untestable : SweepState.NotTested;
        var state = status.Validity == Validity.Unknown ? undecided : decided;
        var isPartial = status.Coverage is { } classes && classes.Covered < classes.All;
        return new(status.Name, status.Validity, status.Why)
        {
            Facts = [.. Facts((StateFact, $"{state}"), (TestsFact, $"{status.Tests}"), (PartialFact, isPartial ? "yes" : null))],
        };
    }

    private static Verdict OfFinding(Occurrence seen, CaseResult result, string name, SweepState state)
    {
        var failed = result.Tests.Where(test => !test.IsReplay && test.Failure?.Id == seen.Id).ToList();
        var (tests, episodes) = (failed.Sum(test => test.Count), seen.Reproducer!.Episodes);
        var rate = seen.Rate is { } replays ? $"It failed in {replays} replays on a new cluster." : "The time was up before a replay.";
        var hits = $"The search hit it in {Count(tests, "test")} of {string.Join(", ", failed.Select(test => test.Subject).Distinct())}.";
        (string, string?)[] ofSearch = episodes is [] ? [] :
        [
            (EpisodeFact, seen.Where + (episodes.Count > 1 ? $", after {episodes.Count - 1} more" : "")),
            (OthersFact, seen.Alongside is { } others ? string.Join("; ", others) : null),
            (SeenFact, $"{rate} {hits} {FindingAssumptions.DescribeExt4(seen.Trigger)}".TrimEnd()),
        ];
        return new(name, Validity.Invalid, seen.Story[^1].Replace(Occurrence.FindingLabel, "", StringComparison.Ordinal).TrimEnd('.'))
        {
            Facts = [.. Facts([(StateFact, $"{state}"), (TestsFact, $"{tests}"), (TitleFact, seen.Title), .. ofSearch]), .. Evidence(seen)],
        };
    }

    private static IEnumerable<KeyValuePair<string, string>> Evidence(Occurrence seen) => Facts([
        (IdFact, seen.Id), (HarmFact, $"{seen.Harm}"), (DirectoryFact, seen.Directory), (RepeatFact, seen.Repeat),
        (PassesFact, string.Join('\n', FindingTitle.PassingTests(seen.Trigger))), (ExactFact, FindingAssumptions.DescribeReplay(seen)),
        .. seen.Story.Select((sentence, n) => ($"{StoryFact}{n + 1}", sentence)),
    ]);

    private static IEnumerable<KeyValuePair<string, string>> Facts(params IEnumerable<(string Name, string? Value)> facts) =>
        facts.Where(fact => !string.IsNullOrEmpty(fact.Value)).Select(fact => KeyValuePair.Create(fact.Name, fact.Value!));
}
