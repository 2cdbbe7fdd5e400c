using RaftTorture.Lockstep;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Campaigns;

/// <summary>
/// Makes a finding of the occurrences of each id, and puts the findings that look like one bug into one entry of the report.
/// </summary>
/// <remarks>Entries only shape the report. Each id keeps its own place in the verdict, under <c>expected</c> and in the trend.</remarks>
internal static class FindingGroups
{
    /// <param name="played">The number of cases that have ended.</param>
    /// <returns>Entry by entry, in the order in which to fix them. The first finding of an entry gives it its title.</returns>
    public static IEnumerable<Finding> Group(ValidationLedger ledger, IReadOnlyList<ShrunkFailure> stories, int played)
    {
        var entries = new List<List<Finding>>();
        foreach (var finding in FindingsOf(ledger, stories, played).OrderBy(RankAsTitle).ThenBy(finding => finding.First.Number))
        {
            var alike = entries.FindAll(entry => entry[0].Expected is null == finding.Expected is null);
            var entry = alike.Find(entry => entry.Exists(other => HaveOneCause(finding, other)))
                ?? alike.Find(entry => entry.Exists(other => MayBeSymptomOf(finding, other)));
            if (entry is null)
                entries.Add([finding]);
            else
                entry.Add(finding with { GroupedUnder = entry[0].Id });
        }

        return entries.OrderBy(RankToFix).SelectMany(entry => entry);
    }

    private static IEnumerable<Finding> FindingsOf(ValidationLedger ledger, IReadOnlyList<ShrunkFailure> stories, int played)
    {
        var byId = ledger.Occurrences.ToLookup(each => each.Seen.Id, each => (each.Case, Result: each.Result with
        {
            Signature = each.Seen.Id,
            Cause = each.Seen.Cause,
            Sentence = each.Seen.Story[^1],
            Directory = each.Seen.Directory,
            Details = new() { Occurrences = [each.Seen] },
        }));
        return byId.Select(same =>
        {
            // The timeline of a trial has every step that matters. That of a run has only what was seen from outside.
            var runs = same.OrderBy(each => (each.Result.Occurrence!.Trigger is not { IsTested: true }, each.Result.Occurrence.Rate is null))
                .ThenBy(each => each.Case.Method is not (Method.Rules or Method.Fuzz))
                .ThenBy(each => each.Result.Occurrence!.IsSecondary).ThenBy(each => each.Result.Occurrence!.Story.Count).ToList();
            var shrunk = runs.Where(each => !each.Result.Occurrence!.IsSecondary && each.Case.Method == runs[0].Case.Method)
                .SelectMany(each => stories.Where(story => story.Case == each.Case.Number));
            return new Finding([new(same.Key, runs, Reruns: [], shrunk.FirstOrDefault())], played, IsControl: false)
            {
                Expected = ledger.WhyExpected(same.Key),
            };
        });
    }

    /// <summary>A broken rule names its cause best. It comes before the rules that follow from it.</summary>
    private static (int, int, Harm) RankAsTitle(Finding finding) =>
        (RuleOf(finding) is not null ? 0 : IsExplained(finding) ? 1 : 2, OriginsOf(RuleOf(finding)).Count(), finding.Harm);

    /// <summary>A failure without any fault ends all other tests. Then come the worst, and of those the easiest to trigger.</summary>
    private static (bool, bool, bool, Harm, int) RankToFix(List<Finding> entry) => (
        entry[0].Expected is not null, !IsExplained(entry[0]), entry[0].Trigger is not { IsTested: true, Classes: TriggerClass.None },
        entry.Min(finding => finding.Harm), entry[0].Trigger?.Classes.Count() ?? 0);

    /// <summary>Whether one test had both, a rule follows from the other, or experiments have given both the same trigger.</summary>
    private static bool HaveOneCause(Finding finding, Finding other)
    {
        if (finding.Result.Directory is { Length: > 0 } directory && OccurrencesOf(other).Any(seen => seen.Directory == directory))
            return true;
        if (RuleOf(other) is { } rule && (RuleOf(finding) == rule || OriginsOf(RuleOf(finding)).Contains(rule)))
            return true;
        return finding.Trigger is { IsTested: true } trigger && trigger.Classes == other.Trigger?.Classes
            && (other.Trigger.IsTested || RuleOf(other)?.Prevents.Contains(finding.Harm) is true);
    }

    /// <summary>A failure that nothing has narrowed down goes with one that does the same harm, and whose trigger it contains.</summary>
    /// <remarks>Crashes with different errors are told apart by those.</remarks>
    private static bool MayBeSymptomOf(Finding finding, Finding other) =>
        !IsExplained(finding) && finding.Harm != Harm.NodeEnds && finding.Harm == other.Harm && finding.Trigger is { } own
        && (IsExplained(other)
            ? own.Classes.WithImplied().HasFlag(other.Trigger?.Classes ?? TriggerClass.None)
            : SymptomOf(finding) == SymptomOf(other));

    private static string SymptomOf(Finding finding) => Triggers.ParseId(finding.Id)?.Symptom ?? finding.Id;

    private static bool IsExplained(Finding finding) => finding.Result.Occurrence!.IsExplained;

    private static Rule? RuleOf(Finding finding) => Rule.Find(finding.Result.Occurrence!.BrokenRule);

    private static IEnumerable<Rule> OriginsOf(Rule? rule) =>
        (rule?.FollowsFrom ?? []).Select(Rule.Find).SelectMany(origin => OriginsOf(origin).Prepend(origin!));

    private static IEnumerable<Occurrence> OccurrencesOf(Finding finding) => finding.Seen[0].Runs.Select(each => each.Result.Occurrence!);
}
