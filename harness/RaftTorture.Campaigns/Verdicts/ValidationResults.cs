namespace RaftTorture.Campaigns;

/// <summary>The test results of a validation, sorted by method and by build.</summary>
/// <remarks>A failure counts wherever it is from. Any other result counts only for the build that produced it.</remarks>
internal sealed class ValidationResults
{
    /// <summary>The methods without which a validation is not valid.</summary>
    public static readonly Method[] MainMethods = [Method.Rules, Method.Fuzz, Method.Run];

    private readonly Dictionary<Method, Ledger> _ledgers;
    private readonly Dictionary<string, BaselineResult?> _comparisons;

    /// <param name="lines">One for each case, in order.</param>
    public ValidationResults(CampaignPlan plan, IReadOnlyList<CaseResult> lines)
    {
        var own = lines.Where(line => !line.Ran!.IsOnBaseline).SelectMany(line => TestsOf(line, lines), (line, test) => (line.Ran!, test))
            .Where(each => each.test is { IsReplay: false, Count: > 0 } && (each.test.Build == plan.Build || each.test.Failure is not null))
            .ToList<(CampaignCase Case, TestResult Test)>();
        var byMethod = own.ToLookup(each => each.Case.Method, each => each.Test);
        _ledgers = Enum.GetValues<Method>().ToDictionary(method => method, method => new Ledger(byMethod[method]));
        Combined = new(MainMethods.Append(Method.Operations).SelectMany(method => this[method].Entries));
        Failures = [.. own.Select(each => each.Test).Where(test => test.Failure is not null)];
        var shown = own.Where(each => each.Test.Evidence is not null).Select(each => (each.Case, Seen: each.Test.Evidence!)).ToList();
        var bare = own.Where(each => each.Test.Failure is not null)
            .ExceptBy(shown.Select(each => each.Seen.Id), each => each.Test.Failure!.Id);
        Occurrences = [.. shown, .. bare.Select(each => (each.Case, WithoutEvidence(each.Case, each.Test.Failure!, lines)))];

        var all = lines.SelectMany(line => line.Tests).ToList();
        HasOtherBuild = all.Exists(test => test.Build != plan.Build && (plan.Baseline is null || test.Build != plan.Baseline.Fingerprint));
        Unfinished = [.. lines.Where(line => line.HasOnlyBegun).Select(line => line.Ran!)];
        Replays = new(
            plan.Earlier ?? [], [.. all.Where(test => test.IsReplay || test.Failure is not null)], plan.Build, plan.Baseline?.Fingerprint);

        _comparisons = Failures.GroupBy(test => test.Failure!.Id).ToDictionary(same => same.Key, Decide);

        IEnumerable<TestResult> TestsOf(CaseResult line, IReadOnlyList<CaseResult> others) =>
            ImpliedOutcome(line, others) is { } outcome
                ? line.Tests.Append(new(Ledger.WholeMethod, outcome) { Trial = $"case {line.Case}", Build = plan.Build })
                : line.Tests;
    }

    public IReadOnlyList<TestResult> Failures { get; }

    /// <summary>At least one occurrence for each id that has failed.</summary>
    public IReadOnlyList<(CampaignCase Case, Occurrence Seen)> Occurrences { get; }

    /// <summary>The results of all methods with faults, for questions about the checks that they share.</summary>
    public Ledger Combined { get; }

    public Replays Replays { get; }

    /// <summary>Whether a result is from neither the tested build nor its baseline.</summary>
    public bool HasOtherBuild { get; }

    /// <summary>The cases that have begun, and have no result.</summary>
    public IReadOnlyList<CampaignCase> Unfinished { get; }

    /// <summary>The rules, activities and operation tests that have passed, and the other methods that have passed a test.</summary>
    public IEnumerable<string> PassedTests => (
        from method in _ledgers
        from entry in method.Value.Entries
        where entry.Outcome is TrialOutcome.Passed { CountsForSubject: true } && method.Value.IsDecided(entry.Subject)
        select entry.Subject == Ledger.WholeMethod ? method.Key.Word() : entry.Subject).Distinct();

    public Ledger this[Method method] => _ledgers[method];

    /// <summary>Whether the baseline has the bug with this id too; null without a baseline.</summary>
    public BaselineResult? Compare(string id) => _comparisons[id];

    /// <summary>The ids with which the tests of a rule, an activity or an operation have failed.</summary>
    public IEnumerable<string> FailuresOf(Method method, string subject)
    {
        var recorded = this[method][subject].Select(test => test.Failure?.Id).OfType<string>();
        return recorded.Union(Occurrences.Where(each => IsIn(each, method, subject)).Select(each => each.Seen.Id));
    }

    /// <summary>Whether a failure is from a test of a rule, an activity or an operation. A real-time test replays an operation.</summary>
    public static bool IsIn((CampaignCase Case, Occurrence Seen) failure, Method method, string subject) =>
        (failure.Case.Method == method || (failure.Case.Method, method) is (Method.Run, Method.Operations))
        && failure.Seen.Where.Split(':', ' ')[0] == subject;

    /// <summary>Gives a bug the most telling answer of its tests.</summary>
    private BaselineResult? Decide(IEnumerable<TestResult> failures) => Replays.Baseline is null ? null
        : failures.DistinctBy(test => (test.Test, test.Failure!.StoredComparison))
            .Select(test => test.Failure!.StoredComparison ?? Replays.Compare(test.Test, test.Failure.Id))
            .MinBy(result => (result.Status, !result.IsFinal));

    /// <summary>Returns what the line of a case says besides its tests; null for nothing.</summary>
    private static TrialOutcome? ImpliedOutcome(CaseResult line, IReadOnlyList<CaseResult> lines)
    {
        if (line.Validity == Validity.Invalid && line.Tests.All(test => test.IsReplay || test.Failure is null))
            return new TrialOutcome.Failed("failure", Harm.Other);

        // A process that crashed may have hit a bug, so only one retry makes up for it. A cluster that did not start has hit none.
        var hasCrashed = line.IsHarnessFailure && (line.Ran!.Method != Method.Run || line.Directory is null);
        var isMadeUp = hasCrashed && line.Ran!.RetryOf is null
            && lines.Any(other => other.Ran!.RetryOf == line.Case && !other.IsInterrupted);
        return hasCrashed && !isMadeUp ? new TrialOutcome.Inconclusive(line.Sentence) : null;
    }

    private static Occurrence WithoutEvidence(CampaignCase each, TrialOutcome.Failed failure, IReadOnlyList<CaseResult> lines)
    {
        var line = lines.First(line => line.Case == each.Number);
        var seen = Occurrence.WithoutTimeline(failure.Id, $"seed {each.Seed}", line.Sentence, line.Directory ?? "");
        return seen with { Title = line.Sentence, Harm = failure.Harm };
    }
}
