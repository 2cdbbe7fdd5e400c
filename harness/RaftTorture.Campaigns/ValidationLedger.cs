using RaftTorture.Checking.Checkers;
using RaftTorture.Lockstep;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Campaigns;

/// <summary>The <see cref="Ledger"/> of each method of a validation, and what the target file excuses of it.</summary>
/// <remarks>It reads every line of the journal, also those of cases that were interrupted or repeated.</remarks>
internal sealed class ValidationLedger
{
    private readonly Dictionary<Method, Ledger> _ledgers;
    private readonly Expectations _expected;
    private readonly Dictionary<string, string> _renamed;

    /// <param name="lines">In the order of the journal.</param>
    /// <param name="replayed">
    /// For each known finding whose new id must not be guessed: the id under which its own replay has failed again, or else null.
    /// </param>
    public ValidationLedger(
        IReadOnlyList<(CampaignCase Case, CaseResult Result)> lines, Expectations expected, IReadOnlyDictionary<string, string?> replayed)
    {
        _expected = expected;
        var repeated = lines.GroupBy(each => each.Case.Number).SelectMany(same => same.SkipLast(1)).Select(each => each.Result)
            .ToHashSet(ReferenceEqualityComparer.Instance);
        _ledgers = Enum.GetValues<Method>().ToDictionary(method => method, method => new Ledger(
            lines.Where(each => each.Case.Method == method)
                .SelectMany(each => EntriesOf(each.Case, each.Result, isLastAttempt: !repeated.Contains(each.Result)))));
        Occurrences =
        [
            .. lines.OrderBy(each => each.Case.Number)
                .SelectMany(each => OccurrencesOf(each.Case, each.Result).Select(seen => (each.Case, each.Result, Seen: seen)))
                .DistinctBy(
                each => (each.Case.Number, each.Seen.Where, each.Seen.Id, string.Join(' ', each.Seen.FormerIds), each.Seen.Directory)),
        ];

        // A former id may have stood for several of today's. It keeps one: that of its own replay, or else the least harmful.
        var guessed =
            from each in Occurrences
            from former in each.Seen.FormerIds
            where former != each.Seen.Id && !replayed.ContainsKey(former)
            orderby each.Seen.Harm descending
            group each.Seen by former into same
            select (Former: same.Key, Id: same.Where(seen => seen.Harm == same.First().Harm).Select(seen => seen.Id)
                .Min(StringComparer.Ordinal));
        _renamed = guessed.Concat(replayed.Select(each => (Former: each.Key, Id: each.Value)))
            .Where(each => each.Id is not null && each.Id != each.Former).ToDictionary(each => each.Former, each => each.Id!);
    }

    /// <summary>At least one for each id that has failed, in the order of the cases.</summary>
    public IReadOnlyList<(CampaignCase Case, CaseResult Result, Occurrence Seen)> Occurrences { get; }

    public bool HasUnexpected => _ledgers.Values.SelectMany(each => each.Failures).Any(failure => WhyExpected(failure.Id) is null);

    public Ledger this[Method method] => _ledgers[method];

    /// <summary>The rules or activities of a method that are undecided, and not listed as gaps.</summary>
    public IEnumerable<string> UnexpectedGaps(Method method) => this[method].OpenSubjects().Where(subject => !IsExpectedGap(subject));

    public bool IsExpectedGap(string subject) => _expected.Gaps.Keys.Any(gap => IsNamed(subject, gap));

    public static bool IsNamed(string subject, string gap) => subject == gap || subject.Split('/')[0] == gap;

    /// <summary>The reason that the target file gives for an id, or for a former id that names it; null if it has none.</summary>
    public string? WhyExpected(string id) =>
        _expected.Findings.GetValueOrDefault(id) ?? _expected.Findings.FirstOrDefault(entry => NewIdOf(entry.Key) == id).Value;

    /// <summary>The id of the failure that an earlier version named so; null if no failure with another id was.</summary>
    public string? NewIdOf(string former) => _renamed.GetValueOrDefault(former);

    private static IEnumerable<LedgerEntry> EntriesOf(CampaignCase each, CaseResult result, bool isLastAttempt)
    {
        var details = result.Details ?? new();
        var entries = details.Ledger ?? EntriesFromFields(each, result, details);

        // A process that has failed may have met anything. A run whose cluster did not start has a record, and has met nothing.
        return isLastAttempt && result.IsHarnessFailure && (each.Method != Method.Run || result.Directory is null)
            ? entries.Append(new(Ledger.WholeMethod, new TrialOutcome.Inconclusive(result.Sentence)) { Trial = $"case {each.Number}" })
            : entries;
    }

    /// <summary>The entries of a result that has no ledger of its own.</summary>
    private static IEnumerable<LedgerEntry> EntriesFromFields(CampaignCase each, CaseResult result, MethodResult details)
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

        if (details.FailedStep is { } step)
            yield return new(Ledger.WholeMethod, new TrialOutcome.Inconclusive($"target check reported {step}")) { Trial = step };
        else if (details is { IsLeftOut: true, IsUnusable: false } && each.Known is null)
            yield return new(Ledger.WholeMethod, new TrialOutcome.MissingPrerequisite(result.Sentence));
        else if (result.Validity == Validity.Unknown && details.Items.Count == 0)
            yield return new(Ledger.WholeMethod, new TrialOutcome.NotTriggered(result.Sentence));
        else if (result.Validity == Validity.Valid && !isSweep)
            yield return new(Ledger.WholeMethod, new TrialOutcome.Passed(CountsForSubject: each.Known is null));
    }

    /// <summary>An invalid result that has named no failure gets an occurrence too.</summary>
    private static IReadOnlyList<Occurrence> OccurrencesOf(CampaignCase each, CaseResult result) =>
        result is { Validity: Validity.Invalid, Details: null or { Occurrences: [] } }
            ? [new($"seed {each.Seed}", new("failure", result.Sentence, "", ""), [result.Sentence], result.Directory ?? "", "")]
            : result.Details?.Occurrences ?? [];
}
