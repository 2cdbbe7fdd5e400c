using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Verdicts;

namespace RaftTorture.Checking.Transactions;

/// <summary>
/// Checks transactions over many keys. It infers which transactions must come before others, and finds cycles among them, as Elle does (Kingsbury and
/// Alvaro, VLDB 2020).
/// </summary>
/// <param name="objects">What the keys hold.</param>
/// <param name="level">What the system promises.</param>
/// <param name="initial">The initial value of every key; null if there is none. Lists start empty.</param>
/// <exception cref="ArgumentException">The keys cannot start with this value.</exception>
/// <remarks>Every value must be written to a key only once. Otherwise reads are ambiguous, and the verdict is unknown.</remarks>
public sealed class TransactionChecker(TransactionObjects objects, ConsistencyLevel level, Value? initial = null) : IChecker
{
    /// <summary>The name of the checker for lists.</summary>
    public const string Append = "txn-append";

    public const string Register = "txn-register";

    /// <summary>The memory that the graph needs per read or write, as measured on a million transactions.</summary>
    private const long BytesPerOperation = 120;

    private readonly Value _initial = initial is null or Value.Nil || objects == TransactionObjects.Registers ? initial ?? Value.Absent
        : initial is Value.Items { Content.IsEmpty: true } ? Value.Absent
        : throw new ArgumentException("lists of transactions start empty", nameof(initial));

    public string Name => objects == TransactionObjects.Lists ? Append : Register;

    /// <exception cref="HistoryFormatException">
    /// The history contains operations that are not transactions over this kind of object.
    /// </exception>
    public Verdict Check(IReadOnlyList<HistoryEvent> history, CheckLimits limits) => KeyVerdicts.InTime(Name, history, () =>
    {
        if (level.NeedsLists && objects == TransactionObjects.Registers)
            return new Verdict(Name, Validity.Unknown, $"{level} can be checked only for lists");
        var deadline = new Deadline(limits.IsExpired, limits.ForEach);
        var table = new TransactionTable(Pairing.Pair(history, deadline), objects, _initial, deadline);
        if (table.Strange is { } strange)
            return new Verdict(Name, Validity.Unknown,
                $"process {strange.Process} sent {strange.Argument.Shown()}, but the response does not match it: "
                + strange.Result.Shown());
        if (table.Key.Length * BytesPerOperation > limits.MaxBytes)
            return new Verdict(Name, Validity.Unknown, $"not decided, the memory limit of {limits.MaxBytes:N0} bytes was reached");
        if (table.Repeated is not { } write)
            return Judge(table, limits, deadline);
        var written = $"{TransactionWords.Value(table, write)} was written to {TransactionWords.Key(table, write)}";
        var isInitial = objects == TransactionObjects.Registers && table.Written(write) == _initial;
        var again = isInitial ? ", which had that as its initial value" : " twice";
        return new Verdict(Name, Validity.Unknown, $"{written}{again}, but this check needs unique values");
    });

    private Verdict Judge(TransactionTable table, CheckLimits limits, Deadline deadline)
    {
        var verdict = Analyze(table, limits, deadline);
        if (verdict.Validity == Validity.Invalid && level.Isolation == Isolation.ReadUncommitted && table.Calls.Any(call => call.IsUnknown))
        {
            // At this level, a write that was seen may belong to a transaction that failed, so check again with unknown transactions as
            // failed. That check says nothing about the other levels.
            Call[] calls = [.. table.Calls.Select(call => call.IsUnknown ? Failed(call) : call)];
            return Analyze(new TransactionTable(calls, objects, _initial, deadline), limits, deadline) with { Facts = CountsOf(table) };
        }

        if (verdict.Validity != Validity.Valid || level.Added == AddedGuarantee.None)
            return verdict;
        return AddedGuarantees.Find(table, level, deadline) is { } violation
            ? Invalid(violation) with { Facts = CountsOf(table) }
            : verdict;

        static Call Failed(Call call) => call with { Completion = (call.Completion ?? call.Invocation) with { Type = EventType.Fail } };
    }

    private Verdict Invalid(Violation violation) =>
        new(Name, Validity.Invalid, $"{AnomalyClass.NameOf(violation.Class)}: {violation.Sentence}")
        {
            Violation = violation,
            Evidence = EventsOf(violation),
        };

    private Verdict Analyze(TransactionTable table, CheckLimits limits, Deadline deadline)
    {
        var analysis = TransactionAnalysis.Of(table, level with { Added = AddedGuarantee.None }, limits.MaxBytes, deadline);

        // The worst anomaly comes first: the one that rules out the most levels.
        var excluded = analysis.Anomalies.Where(found => level.Implies(found.First.RulesOut))
            .OrderByDescending(found => ConsistencyLevel.All.Count(other => other.Implies(found.First.RulesOut)));
        Verdict[] parts = [.. excluded.Select(found =>
            Invalid(new TransactionExplainer(table, limits).Of(found.First)) with { Facts = [new("found", $"{found.Count}")] })];
        var joint = analysis.Answer switch
        {
            OrderAnswer.Impossible => Verdict.Compose(Name, parts),
            OrderAnswer.Possible => new Verdict(Name, Validity.Valid, $"the transactions are {level}")
            {
                WhyUntested = WhyUntested(table.Calls),
            },
            _ => new Verdict(Name, Validity.Unknown, "not decided: too many orders of the writes are possible"),
        };
        return joint with { Facts = FactsOf(table, analysis) };
    }

    /// <summary>
    /// Why nothing was tested, or null. Without real-time order any successful read counts, because it may be ordered after any write.
    /// </summary>
    private string? WhyUntested(IReadOnlyList<Call> calls) =>
        level.Order != TransactionOrder.RealTime && calls.Any(call => call.IsOk && MicroOperations.HasRead(call))
            ? null
            : KeyVerdicts.WhyUntested(calls, MicroOperations.HasRead);

    private static HistoryEvent[] EventsOf(Violation violation) =>
        [.. violation.Core.Concat(violation.Named).SelectMany(operation => new[] { operation.Invocation, operation.Completion }).OfType<HistoryEvent>().OrderBy(e => e.Index)];

    private static KeyValuePair<string, string>[] CountsOf(TransactionTable table) =>
    [
        new("keys", $"{table.Keys.Count}"),
        new("transactions", $"{table.Count}"),
        new("ok", $"{table.Calls.Count(call => call.IsOk)}"),
        new("unknown", $"{table.Calls.Count(call => call.IsUnknown)}"),
    ];

    private static KeyValuePair<string, string>[] FactsOf(TransactionTable table, TransactionAnalysis analysis)
    {
        var ruledOut = ConsistencyLevel.All.Where(analysis.IsRuledOut).ToArray();
        return
        [
            .. CountsOf(table),
            new("anomalies", analysis.Anomalies.Count == 0 ? "none" : string.Join(", ", analysis.Anomalies.Select(found => $"{AnomalyClass.NameOf(found.First.Class)}"))),
            .. ruledOut.Length == 0 ? [] : new KeyValuePair<string, string>[] { new("ruled out", Names(ruledOut.Where(one => !ruledOut.Any(other => other != one && one.Implies(other)))) + " and stronger") },
            .. analysis.Possible.Count == 0 ? [] : new KeyValuePair<string, string>[] { new("possible", $"{Names(analysis.Possible)} and weaker") },
        ];
    }

    private static string Names(IEnumerable<ConsistencyLevel> levels) => string.Join(", ", levels.Select(one => one.Name));
}
