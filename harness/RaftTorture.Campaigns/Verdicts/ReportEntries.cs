namespace RaftTorture.Campaigns;

/// <summary>Groups the findings of a validation that look like one bug into one entry of the report.</summary>
/// <remarks>Entries only shape the report. Each id keeps its own place in the verdict, under <c>expected</c> and in the trend.</remarks>
internal static class ReportEntries
{
    private const string StaleRead = "stale-read", FailedWriteApplied = "failed-write-applied";

    /// <summary>Returns the entries in the order in which to fix them. The first finding of an entry gives it its title.</summary>
    public static IEnumerable<List<Finding>> Group(IEnumerable<Finding> findings)
    {
        var entries = new List<List<Finding>>();
        foreach (var finding in findings.OrderBy(RankAsTitle).ThenBy(each => (each.Case.Method == Method.Run, each.Case.Number)))
        {
            var alike = entries.FindAll(entry => RankOfStatus(entry[0]) == RankOfStatus(finding));
            var entry = Find(HaveOneCause) ?? Find(HaveOneSymptom) ?? Find(MayBeSymptomOf)
                ?? alike.Find(entry => ShareTest(finding, entry[0]));
            if (entry is null)
                entries.Add([finding]);
            else
                entry.Add(finding with { GroupedUnder = entry[0].Id });

            List<Finding>? Find(Func<Finding, Finding, bool> fits) => alike.Find(entry => entry.Exists(other => fits(finding, other)));
        }

        return entries.OrderBy(RankToFix);
    }

    /// <summary>What decides the verdict comes first, and never shares an entry with what does not.</summary>
    private static int RankOfStatus(Finding finding) => finding.IsBlamed ? 0 : !finding.IsAccepted ? 1 : finding.Expected is null ? 2 : 3;

    /// <summary>A broken rule names its cause best. It comes before the rules that follow from it.</summary>
    private static (int, int, Harm) RankAsTitle(Finding finding) =>
        (RuleOf(finding) is not null ? 0 : finding.Example.IsExplained ? 1 : 2, OriginsOf(RuleOf(finding)).Count(), finding.Harm);

    /// <summary>
    /// Ranks a failure that needs no fault first, because it blocks all tests. The most severe and the easiest to trigger follow.
    /// </summary>
    private static (int, bool, bool, Harm, int) RankToFix(List<Finding> entry) => (
        RankOfStatus(entry[0]), !entry[0].Example.IsExplained,
        entry[0].Trigger is not { IsTested: true, Classes: TriggerClass.None },
        entry.Min(finding => finding.Harm), entry[0].Trigger?.Classes.Count() ?? 0);

    /// <summary>
    /// Whether both failed in one test, one rule follows from the other, or experiments have given both the same trigger.
    /// </summary>
    private static bool HaveOneCause(Finding finding, Finding other)
    {
        // A real-time test has dozens of faults, so its failures may well come from different bugs. But a crash explains its stall.
        if ((finding.Case.Method != Method.Run || (finding.Harm, other.Harm) is (Harm.Stall, Harm.NodeEnds)) && ShareTest(finding, other))
            return true;
        if (RuleOf(other) is { } rule && (RuleOf(finding) == rule || OriginsOf(RuleOf(finding)).Contains(rule)))
            return true;
        return finding.Trigger is { IsTested: true } trigger && trigger.Classes == other.Trigger?.Classes
            && (other.Trigger.IsTested || RuleOf(other)?.Prevents.Contains(finding.Harm) is true);
    }

    private static bool ShareTest(Finding finding, Finding other) => other.Occurrences.Any(e => e.Seen.Directory == finding.Directory);

    private static bool HaveOneSymptom(Finding finding, Finding other) => SymptomOf(finding) == SymptomOf(other) && Fits(finding, other);

    /// <summary>Whether an explained bug could also have this other symptom. A bug in reads or responses damages no data.</summary>
    private static bool MayBeSymptomOf(Finding finding, Finding other) => other.Example.IsExplained && Fits(finding, other)
        && SymptomOf(other) is not (StaleRead or FailedWriteApplied) && SymptomOf(finding) != FailedWriteApplied;

    /// <summary>
    /// Whether an unexplained failure has the same severity as another finding, and occurred in a test that contained its trigger.
    /// </summary>
    /// <remarks>
    /// Two crashes match only if they have the same signal or exit code and no message, because messages tell crashes apart.
    /// </remarks>
    private static bool Fits(Finding finding, Finding other) =>
        finding is { Example.IsExplained: false, Trigger: { } own } && finding.Harm == other.Harm
        && (finding.Harm != Harm.NodeEnds || SymptomOf(finding) == SymptomOf(other))
        && (!other.Example.IsExplained || own.Classes.WithImplied().HasFlag(other.Trigger?.Classes ?? TriggerClass.None));

    /// <summary>Gives a symptom one name, although each method has its own ids for it.</summary>
    private static string SymptomOf(Finding each) => OperationTest.WithoutPrefix(Triggers.ParseId(each.Id)?.Symptom ?? each.Id) switch
    {
        "inversion" or "follower-read" or "early-read" or "first-read" or "deposed-read" or "read-quorum" => StaleRead,
        "aborted-read" => FailedWriteApplied,
        "lost-write" or "replicas" => TrialFailure.WrongData,
        var symptom => symptom,
    };

    private static Rule? RuleOf(Finding finding) => Rule.Find(finding.Example.BrokenRule);

    private static IEnumerable<Rule> OriginsOf(Rule? rule) =>
        (rule?.FollowsFrom ?? []).Select(Rule.Find).SelectMany(origin => OriginsOf(origin).Prepend(origin!));
}
