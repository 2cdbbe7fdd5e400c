using RaftTorture.Checking.Histories;
using RaftTorture.Checking.Transactions;

namespace RaftTorture.Reporting.Violations;

/// <summary>The start of a report: how much is invalid, the options of the system, and one violation.</summary>
/// <param name="Lead">The totals, or the checker's summary if it has nothing else, followed by the options.</param>
/// <param name="Example">One violation, and which one it is, such as "first violation"; null if the lead says it all.</param>
/// <param name="LogTail">The last lines of the log of a node that crashed.</param>
public sealed record Headline(string Lead, (string Which, string Sentence)? Example, IReadOnlyList<string> LogTail)
{
    private const string FirstViolation = "first violation";
    private const string NoKey = $"{SummaryParts.OnlyKey}: ";
    private const int MaxOptionsLength = 200;

    /// <summary>The line of <see cref="LogTail"/> that most likely has the error; null if none looks like one.</summary>
    public string? ErrorLine => LoggedError.FindLine(LogTail);

    /// <param name="plan">Null for a history without a run.</param>
    public static Headline Create(Verdict verdict, Plan? plan)
    {
        var (summary, log) = SplitLog(verdict);
        var (lead, example) = Split(summary, Deciding(verdict));
        return new Headline(lead + Options(plan), example, log);
    }

    /// <summary>
    /// Creates the headline from the run's first incident, if it has one. The incident's size then replaces the totals of keys.
    /// </summary>
    public static Headline Create(RunRecord run)
    {
        var headline = Create(run.Verdict, run.Plan);
        if (run.Incidents is not [var first, ..])
            return headline;
        var example = ViolationContext.InHeadline(run.Verdict) is { } violation
            ? ("example", headline.Example?.Sentence ?? violation.Sentence)
            : ((string, string)?)null;
        var totals = first.Keys.IsEmpty
            || Deciding(run.Verdict).Any(part => part.Summary.Contains(SummaryParts.BeforeExample, StringComparison.Ordinal));
        return totals && headline.Example is not null
            ? headline
            : headline with { Lead = first.Title + Options(run.Plan), Example = example };
    }

    /// <summary>Returns the summary of a verdict, with only the error line in place of all the last log lines.</summary>
    public static string WithErrorLine(Verdict verdict) =>
        SplitLog(verdict) is (var sentence, [_, ..] log) ? $"{new Headline(sentence, null, log)}" : verdict.Summary;

    /// <summary>The sentence of a verdict without the last lines of a log.</summary>
    public static string WithoutLog(Verdict verdict) => SplitLog(verdict).Summary;

    /// <summary>Whether the summary of a verdict contains that of its part, which then need not be repeated.</summary>
    public static bool Repeats(Verdict part, Verdict whole) =>
        part.Validity == whole.Validity && whole.Summary.Contains(part.Summary, StringComparison.Ordinal);

    public override string ToString() => Lead + (Example is var (which, sentence) ? $"; {which}: {sentence}" : "") + LogTail.Count switch
    {
        0 => "",
        > 1 when ErrorLine is { } error => $"; it logged: {LoggedError.Readable(error)}",
        _ => $"; {LoggedError.QuoteTail(LogTail.Select(LoggedError.Readable))}",
    };

    /// <summary>
    /// Returns the chain from an invalid verdict down to the part that decided it. Each step takes the invalid part with the same summary,
    /// or else the first invalid part.
    /// </summary>
    internal static Verdict[] Deciding(Verdict verdict) => verdict.Validity != Validity.Invalid
        ? []
        : [verdict, .. verdict.Parts.Where(IsInvalid).MinBy(part => part.Summary != verdict.Summary) is { } part ? Deciding(part) : []];

    /// <summary>Takes the last lines of a node from the fields of a verdict or its parts, if its summary ends with them.</summary>
    private static (string Summary, IReadOnlyList<string> Log) SplitLog(Verdict verdict)
    {
        foreach (var log in verdict.Parts.Prepend(verdict).SelectMany(part => part.NodeFailures ?? []).Select(failure => failure.Log ?? []))
        {
            if ($"; {LoggedError.QuoteTail(log)}" is var tail && verdict.Summary.EndsWith(tail, StringComparison.Ordinal))
                return (verdict.Summary[..^tail.Length], log);
        }

        return (verdict.Summary, []);
    }

    /// <summary>
    /// Lists the system's options. The arguments of a Maelstrom program are omitted, because they usually name its script.
    /// </summary>
    private static string Options(Plan? plan)
    {
        var arguments = plan is null || plan.Traits().SpeaksMaelstrom ? [] : plan.NodeArguments;
        var options = string.Join(' ', [.. plan?.SystemOptions ?? [], .. arguments]);
        return options.Length == 0 ? "" : $" (with {VisibleText.Of(options, MaxOptionsLength)})";
    }

    private static bool IsInvalid(Verdict verdict) => verdict.Validity == Validity.Invalid;

    private static (string Lead, (string, string)? Example) Split(string summary, Verdict[] deciding)
    {
        if (deciding is not [.., var last])
            return (summary, null);
        var keyed = deciding.FirstOrDefault(verdict => verdict.Parts.Any(part => part.Key is not null));
        if (last.Violation is not { } shown)
            return keyed?.Parts.Count(IsInvalid) > 1 ? (InvalidKeys(keyed), ("one of them", summary)) : (summary, null);

        // The parts of the checker are the other keys, or the other anomalies of transactions.
        var checker = keyed ?? deciding[Math.Max(0, deciding.Length - 2)];
        if (shown.RulesOut is not null && keyed is null)
            return (Anomalies(checker.Parts.Count == 0 ? [last] : checker.Parts), ("worst anomaly", summary));
        var isFirst = checker.Violations().All(other => other.FirstImpossible.Index >= shown.FirstImpossible.Index);
        var (totals, sentence) =
            summary.Split(SummaryParts.BeforeExample, 2) is [var counted, var rest] ? (counted, rest) : (null, summary);
        sentence = sentence.StartsWith(NoKey, StringComparison.Ordinal) ? sentence[NoKey.Length..] : sentence;
        totals ??= keyed is not null && KeyCount(keyed) != 1 ? InvalidKeys(keyed) : null;
        return totals is null ? ($"{FirstViolation}: {sentence}", null) : (totals, (isFirst ? FirstViolation : "one violation", sentence));
    }

    /// <summary>Such as "7 of 12 keys are invalid: stale read on 5, lost write on 2". A key counts with its first violation.</summary>
    private static string InvalidKeys(Verdict checker)
    {
        var invalid = checker.Parts.Count(IsInvalid);
        var atLeast = checker.Parts.Any(part => part.Validity == Validity.Unknown) ? "at least " : "";
        var keys = KeyCount(checker) is { } all ? $" of {all:N0} keys" : invalid == 1 ? " key" : " keys";
        var kinds = checker.Violations().CountBy(violation => violation.Class).OrderByDescending(kind => kind.Value)
            .Select(kind => $"{ViolationWords.Name(kind.Key)} on {kind.Value:N0}").ToArray();
        var list = kinds.Length > 1 ? $": {string.Join(", ", kinds)}" : "";
        return $"{atLeast}{invalid:N0}{keys} {(invalid == 1 ? "is" : "are")} invalid{list}";
    }

    /// <summary>Returns the number of keys; null if it is not known, because a checker may leave out the valid keys.</summary>
    private static int? KeyCount(Verdict checker) =>
        Number(checker, "keys") ?? (checker.Parts.Any(part => part.Validity == Validity.Valid) ? checker.Parts.Count : null);

    /// <summary>Counts the anomalies. The checker does not look for every cycle, so the numbers are lower bounds.</summary>
    private static string Anomalies(IEnumerable<Verdict> parts)
    {
        var kinds = parts.Where(part => part.Violation is not null)
            .Select(part => (Name: AnomalyClass.NameOf(part.Violation!.Class), Count: Number(part, "found") ?? 1)).ToArray();
        var total = kinds.Sum(kind => kind.Count);
        var list = kinds.Length == 1 ? "" : $": {string.Join(", ", kinds.Select(kind => $"{kind.Count:N0} × {kind.Name}"))}";
        return $"the transactions have at least {total:N0} {(total == 1 ? "anomaly" : "anomalies")}{list}";
    }

    private static int? Number(Verdict verdict, string fact) =>
        int.TryParse(verdict.Facts.FirstOrDefault(each => each.Key == fact).Value, out var number) ? number : null;
}
