using RaftTorture.Scenarios.Faults;
using static RaftTorture.Campaigns.English;

namespace RaftTorture.Campaigns;

/// <summary>What the suite must show for a valid verdict. Each obligation is met by a result of this build and this command.</summary>
/// <remarks>Only an expected gap, a prerequisite that the target file lacks, or an open bug that ended the very test removes one.</remarks>
internal sealed class Obligations(CampaignPlan plan, Shard shard, ValidationResults results, ValidationCoverage coverage)
{
    /// <summary>The names that a target file can list under <c>gaps</c>.</summary>
    public static IEnumerable<string> GapNames =>
    [
        .. Enum.GetValues<Method>().Select(NameOf), .. Rule.All.Select(rule => rule.Name), .. Activity.Names, .. OperationTest.Names,
        .. Activity.All.Select(activity => activity.Id), .. Waivers.All.Where(waiver => waiver.Abandons).Select(waiver => waiver.Check.Id),
    ];

    /// <summary>The rules that need another attempt.</summary>
    public IEnumerable<string> OpenRules => OpenSubjects(Method.Rules).Where(rule => rule != Ledger.WholeMethod && !IsExpectedGap(rule));

    /// <summary>The cases of rules that need no further test, because they have passed or an open bug has ended them.</summary>
    public IEnumerable<TestResult> SettledRuleCases => results[Method.Rules].Entries.Where(Settles)
        .Where(entry => results[Method.Rules].InconclusiveOf(entry.Subject).All(open => open.Trial != entry.Trial));

    /// <summary>The rules, activities and methods that are undecided because their tests fail, with the ids of those failures.</summary>
    /// <remarks>If failures have blocked every test of a method, the method is listed in place of its rules or activities.</remarks>
    public IEnumerable<(Method Method, string Name, string[] Findings)> Blocked =>
        from method in ValidationResults.MainMethods
        let tests = results[method]
        let open = tests.OpenSubjects().Except([Ledger.WholeMethod]).Select(name => (Name: name, Ids: tests.Blockers(name))).ToList()
        from each in tests.HasDecidedSubject || !open.TrueForAll(each => each.Ids.Any())
            ? open
            : [(NameOf(method), tests.Failures.Select(failure => failure.Id).Distinct())]
        where each.Ids.Any()
        select (method, each.Name, each.Ids.ToArray());

    /// <summary>Says why the power cuts leave a validation unknown; null if they can run, or if the target file accepts that.</summary>
    public static string? WhyPowerCutsAreMissing(CampaignPlan plan) =>
        plan is { WhyNoPowerCuts: { } why, IsRetest: false } && plan.Expected?.Gaps.ContainsKey(PowerCutVerdict.Name) is not true
            ? WithAdviceToAccept(plan, $"durability is not tested, because {why}", PowerCutVerdict.Name)
            : null;

    /// <summary>Gives a reason for each obligation that is not met.</summary>
    public IEnumerable<string> Unmet(Untested untested)
    {
        var methods = plan.Methods!.Where(method => !IsExpectedGap(method)).Select(method => WhyUnmet(method, IsExpectedGap, untested));
        var reasons = methods.Prepend(WhyPowerCutsAreMissing(plan)).OfType<string>().Distinct();
        return results.Combined.HasDecidedSubject ? reasons : reasons.DefaultIfEmpty("nothing was tested");
    }

    /// <summary>Whether the target file accepts an undecided method. The gap <c>run</c> covers all real-time tests.</summary>
    public bool IsExpectedGap(Method method) => IsExpectedGap(NameOf(method)) || (method == Method.Operations && IsExpectedGap(Method.Run));

    public bool IsExpectedGap(string name) => plan.Expected?.Gaps.Keys.Any(gap => Covers(gap, name)) is true;

    /// <summary>Whether one of the <see cref="GapNames"/> is still untested, so that the target file needs its entry.</summary>
    public bool IsOpen(string gap, Untested untested)
    {
        if (Enum.GetValues<Method>().Where(method => NameOf(method) == gap).ToList() is [var method])
            return WhyUnmet(method, isAccepted: _ => false, untested) is not null;
        if (Waivers.All.Any(waiver => waiver.Check.Id == gap))
            return !results.Combined.HasCompleted(gap);
        string[] subjects = [.. Shard.Whole.Rules, .. Shard.Whole.Activities, .. Shard.Whole.Operations];
        return subjects.Any(
            name => Covers(gap, name) && (!results.Combined.IsDecided(name) || results.Combined.InconclusiveOf(name).Any()));
    }

    private static string NameOf(Method method) => method == Method.Check ? "check" : method.Word();

    private static bool Covers(string gap, string subject) => subject == gap || subject.Split('/')[0] == gap;

    private static string WithAdviceToAccept(CampaignPlan plan, string reason, string gap) =>
        plan.Audience.WithEdit(reason, $"To accept that, list '{gap}' under 'expected.gaps'");

    /// <summary>The subjects that a method owes. If it cannot run at all, it owes them only as a whole.</summary>
    private IEnumerable<string> SubjectsOf(Method method) => method switch
    {
        _ when results[method].LacksPrerequisite(Ledger.WholeMethod) => [],
        _ when plan.Subjects is null => results[method].Entries.Select(entry => entry.Subject).Except([Ledger.WholeMethod]),
        Method.Rules => shard.Rules.Intersect(plan.Subjects),
        Method.Fuzz => shard.Activities.Intersect(plan.Subjects),
        Method.Operations => shard.Operations.Intersect(plan.Subjects).Except(plan.SkippedOperations?.Keys ?? []),
        _ => [],
    };

    public IEnumerable<string> OpenSubjects(Method method) =>
        results[method].Inconclusive.Select(entry => entry.Subject).Union(SubjectsOf(method).Where(subject => !IsMet(method, subject)));

    private bool IsMet(Method method, string subject)
    {
        var tests = results[method];
        if (tests.LacksPrerequisite(subject))
            return true;
        if (method == Method.Operations)
            return tests[subject].Any(entry => entry.Outcome is TrialOutcome.Passed or TrialOutcome.Failed);
        if (method == Method.Fuzz && coverage.Activities.Any(each => each.Name == subject && each.IsUnfinished))
            return false;
        if (!tests[subject].Any(IsOpenBug))
            return tests.IsDecided(subject);

        // An open bug has ended only some tests of its rule or activity, and the others may show a regression.
        if (method == Method.Fuzz)
            return tests.IsDecided(subject) || coverage.Activities.Any(each => each.Name == subject);
        return !(Rule.Find(subject)?.Cases.OfType<string>() ?? []).Except(tests[subject].Where(Settles).Select(entry => entry.Trial)).Any();
    }

    private bool Settles(TestResult entry) => entry.Outcome is TrialOutcome.Passed { CountsForSubject: true } || IsOpenBug(entry);

    private bool IsOpenBug(TestResult entry) => entry.Failure is { } failure && results.Compare(failure.Id) is { IsExcused: true };

    /// <summary>Whether a method has a test with a result. One whose prerequisites are missing need not, if lockstep has another.</summary>
    private bool HasResult(Method method) => method switch
    {
        Method.Operations or Method.Points => true,
        Method.Check => results[method].Entries.Any(entry => entry.Outcome is TrialOutcome.Passed or TrialOutcome.Failed),
        _ when results[method].HasDecidedSubject => true,
        Method.Run => results[method].AllLackPrerequisites,
        _ => results[method].AllLackPrerequisites && (results[Method.Rules].HasDecidedSubject || results[Method.Fuzz].HasDecidedSubject),
    };

    /// <returns>Null if the method has met its obligations.</returns>
    private string? WhyUnmet(Method method, Func<string, bool> isAccepted, Untested untested)
    {
        var (tests, name) = (results[method], method.Word());
        var subjects = OpenSubjects(method).Where(subject => !isAccepted(subject)).ToList();
        if (subjects.SelectMany(tests.InconclusiveOf).FirstOrDefault() is { Outcome: TrialOutcome.Inconclusive doubt } entry)
            return method == Method.Check ? doubt.Why : $"{name} had a test{Of(entry.Subject)} with an unknown result: {doubt.Why}";
        if (!coverage.Results[method].Any() && (subjects is not [] || !HasResult(method)))
            return $"{name} finished no test: {untested.Late}";
        if (subjects is not [])
            return WhyUntested(method, subjects, untested);
        if (tests.AbandonedChecks.FirstOrDefault(IsOwed) is { } abandoned)
            return WithAdviceToAccept(plan, Ledger.Describe(abandoned), abandoned.AbandonedCheck!);
        if (HasResult(method))
            return null;
        var first = coverage.Results[method].First();
        return first.IsLeftOut ? WithAdviceToAccept(plan, $"{name} could not run: {first.Sentence}", NameOf(method))
            : $"{name} passed no test in {Count(coverage.Results[method].Count(), "attempt")}: {first.Sentence}";

        static string Of(string subject) => subject == Ledger.WholeMethod ? "" : $" of {subject}";

        bool IsOwed(TrialOutcome.Skipped skipped) => skipped.AbandonedCheck is { } check && !isAccepted(check)
            && !results.Combined.HasCompleted(check) && (check != PowerCutVerdict.Name || plan.WhyNoPowerCuts is null);
    }

    /// <summary>Names the open subjects, with the most urgent of their reasons.</summary>
    private string WhyUntested(Method method, List<string> subjects, Untested untested)
    {
        var (first, why) = subjects.Select(name => (Name: name, Why: Explain(name))).MinBy(each => each.Why.Kind);
        var isShared = subjects.TrueForAll(name => Explain(name) == why);
        return $"{method.Word()} did not test {string.Join(", ", subjects)}{(isShared ? "" : $". The reason for {first}")}: {why}";

        NotTested Explain(string name)
        {
            var status = coverage.SubjectsOf(method).FirstOrDefault(each => each.Name == name);
            if (status is { IsUnfinished: true, Validity: not Validity.Unknown })
                return untested.Late;
            if (results[method][name].FirstOrDefault(IsOpenBug) is { Failure.Id: var bug })
                return new(GapKind.Finding, $"the open bug {bug} ended some of its tests, and the others came to no result");
            return untested.Why(method, name) ?? new(GapKind.Finding, status!.Why);
        }
    }
}
