using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep;

namespace RaftTorture.Campaigns;

/// <summary>The <see cref="Ledger"/> of each method of a validation, and the occurrences of its failures.</summary>
internal sealed class ValidationLedger
{
    /// <summary>The methods without which a validation is not valid.</summary>
    public static readonly Method[] MainMethods = [Method.Rules, Method.Fuzz, Method.Run];

    private readonly Dictionary<Method, Ledger> _ledgers;

    /// <param name="lines">Every line of the journal in order, including those of cases that were interrupted or repeated.</param>
    /// <param name="shard">The shard, or all of them together, of a validation that is divided; otherwise null.</param>
    public ValidationLedger(IReadOnlyList<(CampaignCase Case, CaseResult Result)> lines, Shard? shard = null, Baseline? baseline = null)
    {
        var repeated = lines.GroupBy(each => each.Case.Number).SelectMany(same => same.SkipLast(1)).Select(each => each.Result)
            .ToHashSet(ReferenceEqualityComparer.Instance);
        _ledgers = Enum.GetValues<Method>().ToDictionary(method => method, method => new Ledger(
            lines.Where(each => each.Case.Method == method)
                .SelectMany(each => EntriesOf(each.Case, each.Result, isLastAttempt: !repeated.Contains(each.Result))
                    .Select(entry => each.Case.Known is null ? entry : AsReplay(entry, baseline)))));
        if (shard is not null)
        {
            _ledgers[Method.Rules] = WithAll(shard.Rules, this[Method.Rules]);
            _ledgers[Method.Fuzz] = WithAll(shard.Activities, this[Method.Fuzz]);
        }

        Combined = new(MainMethods.SelectMany(method => this[method].Entries));
        Occurrences = lines.OrderBy(each => each.Case.Number)
            .SelectMany(each => OccurrencesOf(each.Case, each.Result), (each, seen) => (each.Case, Seen: seen))
            .DistinctBy(e => (e.Case.Number, e.Seen.Where, e.Seen.Id, e.Seen.Directory)).ToList();
    }

    /// <summary>At least one occurrence for each id that has failed, in the order of the cases.</summary>
    public IReadOnlyList<(CampaignCase Case, Occurrence Seen)> Occurrences { get; }

    /// <summary>The entries of all main methods, for questions about the checks that they share.</summary>
    public Ledger Combined { get; }

    /// <summary>The rules, activities and operation tests that have passed, and the other methods that have passed a test.</summary>
    public IEnumerable<string> PassedTests => (
        from method in _ledgers
        from entry in method.Value.Entries
        where entry.Outcome is TrialOutcome.Passed { CountsForSubject: true } && method.Value.IsDecided(entry.Subject)
        select entry.Subject == Ledger.WholeMethod ? method.Key.Word() : entry.Subject).Distinct();

    /// <summary>The failures of all methods.</summary>
    public IEnumerable<TrialOutcome.Failed> Failures => _ledgers.Values.SelectMany(ledger => ledger.Failures);

    public IEnumerable<TrialOutcome.Warned> Warnings => Combined.Warnings.Concat(this[Method.Operations].Warnings);

    public Ledger this[Method method] => _ledgers[method];

    /// <summary>
    /// Adds the subjects that no case has reported, or the passes of one shard would hide that another never began its rules. A method that
    /// cannot run at all stays as it is.
    /// </summary>
    private static Ledger WithAll(IEnumerable<string> subjects, Ledger ledger) =>
        ledger.AllLackPrerequisites && ledger.Entries.All(entry => entry.Subject == Ledger.WholeMethod) ? ledger : new([
            .. subjects.Except(ledger.Entries.Select(entry => entry.Subject))
                .Select(subject => new TestResult(subject, new TrialOutcome.NotTriggered("its shard did not test it"))),
            .. ledger.Entries,
        ]);

    /// <summary>
    /// The test of a known open bug has already failed on the baseline. Replays have little time, so it need not fail there every night.
    /// </summary>
    private static TestResult AsReplay(TestResult entry, Baseline? baseline)
    {
        if (entry.Outcome is not TrialOutcome.Failed { Baseline: { Status: BaselineStatus.Undecided } result } failed
            || baseline?.OpenIds.Contains(failed.Id) is not true)
            return entry;
        var open = result with { Status = BaselineStatus.Open, Basis = "its test failed on the baseline in an earlier validation" };
        return entry with { Outcome = failed with { Baseline = open } };
    }

    private static IEnumerable<TestResult> EntriesOf(CampaignCase each, CaseResult result, bool isLastAttempt)
    {
        var details = result.Details ?? new();
        var entries = (details.Ledger ?? EntriesFromFields(each, result, details)).Select(entry =>
            entry.Outcome is TrialOutcome.Failed failed && details.Baseline?.GetValueOrDefault(failed.Id) is { } compared
                ? entry with { Outcome = failed with { Baseline = compared } }
                : entry);

        // A process that crashed may have hit a bug, so it is inconclusive. A run whose cluster did not start has hit none.
        return isLastAttempt && result.IsHarnessFailure && (each.Method != Method.Run || result.Directory is null)
            ? entries.Append(new(Ledger.WholeMethod, new TrialOutcome.Inconclusive(result.Sentence)) { Trial = $"case {each.Number}" })
            : entries;
    }

    /// <summary>Derives entries for a result without a ledger, such as that of <c>target check</c> or of an earlier version.</summary>
    private static IEnumerable<TestResult> EntriesFromFields(CampaignCase each, CaseResult result, MethodResult details)
    {
        var isSweep = each.Method is Method.Rules or Method.Fuzz;
        foreach (var seen in OccurrencesOf(each, result))
        {
            var subject = isSweep && each.Known is null ? seen.Where.Split(':')[0] : Ledger.WholeMethod;
            var decides = each.Known is null && (!isSweep || seen.Id == subject);
            yield return new(subject, new TrialOutcome.Failed(seen.Id, seen.Harm) { DecidesSubject = decides });
        }

        foreach (var item in isSweep && each.Known is null ? details.Items : [])
        {
            TrialOutcome outcome = item.Tried.Count > 0 || item is { Validity: Validity.Valid, Pairs: 0 } ? new TrialOutcome.Passed()
                : item.IsSkipped ? new TrialOutcome.MissingPrerequisite(item.Why)
                : new TrialOutcome.NotTriggered(item.Why);
            foreach (var trial in Rule.Find(item.Name)?.Cases.OfType<string>() ?? [""])
                yield return new(item.Name, outcome) { Trial = trial };
        }

        foreach (var point in details.Items.Where(item => item.IsInconclusive))
            yield return new(Ledger.WholeMethod, new TrialOutcome.Inconclusive($"{point.Name}: {point.Why}")) { Trial = point.Name };

        if (details.FailedStep is { } step)
            yield return new(Ledger.WholeMethod, new TrialOutcome.Inconclusive($"target check reported {step}")) { Trial = step };
        else if (details is { IsLeftOut: true, IsUnusable: false } && each.Known is null)
            yield return new(Ledger.WholeMethod, new TrialOutcome.MissingPrerequisite(result.Sentence));
        else if (result.Validity == Validity.Unknown && details.Items.Count == 0)
            yield return new(Ledger.WholeMethod, new TrialOutcome.NotTriggered(result.Sentence));
        else if (result.Validity == Validity.Valid && !isSweep)
            yield return new(Ledger.WholeMethod, new TrialOutcome.Passed(CountsForSubject: each.Known is null));
    }

    /// <summary>Returns the failures of a result. An invalid result always has one, so that the report cannot omit it.</summary>
    private static IReadOnlyList<Occurrence> OccurrencesOf(CampaignCase each, CaseResult result) =>
        result is { Validity: Validity.Invalid, Details: null or { Occurrences: [] } }
            ? [new($"seed {each.Seed}", new("failure", result.Sentence, "", ""), [result.Sentence], result.Directory ?? "", "")]
            : result.Details?.Occurrences ?? [];
}
