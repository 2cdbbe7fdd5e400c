using RaftTorture.Checking.Checkers;

namespace RaftTorture.Checking.Verdicts;

/// <summary>
/// The base class of Jepsen's checkers that require less than linearizability. They count, key by key, and do not search for an order.
/// </summary>
/// <param name="functions">All functions that the object supports.</param>
internal abstract class SinglePassChecker(string name, params string[] functions) : IChecker
{
    private const int MaxNamed = 10;

    public string Name => name;

    public Verdict Check(IReadOnlyList<HistoryEvent> history, CheckLimits limits) => KeyVerdicts.InTime(name, history, () =>
    {
        Spellings.RequireFunctions(history, name, functions);
        var deadline = new Deadline(limits.IsExpired);
        Verdict[] parts = [.. KeyCalls.Of(history, deadline).Select(key => CheckKey(key, deadline))];
        return parts switch
        {
            [] => new Verdict(name, Validity.Valid, "the history is empty") { WhyUntested = "no operation was invoked" },
            [var only] => only,
            _ => Combine(parts),
        };
    });

    /// <param name="calls">The calls of one key, in order of invocation. Reading them checks the time limit.</param>
    /// <exception cref="HistoryFormatException">An operation cannot be read.</exception>
    protected abstract Verdict Check(IReadOnlyList<Call> calls, Deadline deadline);

    /// <summary>Whether the result of a successful call depends on the state.</summary>
    protected virtual bool ShowsState(Call call) => call.F == "read";

    protected Verdict Invalid(string summary, IEnumerable<Call> evidence) =>
        new(name, Validity.Invalid, summary) { Evidence = Call.EventsOf(evidence.Take(MaxNamed).Distinct()) };

    /// <summary>Formats the number of values, followed by the first few.</summary>
    protected static string Listed(IReadOnlyCollection<Value> values) => values.Count == 0 ? "0"
        : $"{values.Count} ({string.Join(", ", values.Take(MaxNamed).Select(ShownValue.Shown))}{(values.Count > MaxNamed ? ", ..." : "")})";

    /// <summary>Sums the figures of all keys, so that one key's figures are not mistaken for the totals.</summary>
    private Verdict Combine(Verdict[] parts)
    {
        var joint = Verdict.Compose(name, parts);
        var sums = parts.SelectMany(part => part.Figures).GroupBy(figure => figure.Name)
            .Select(same => KeyValuePair.Create(same.Key, $"{same.Sum(figure => figure.Count)}"))
            .ToArray();
        var all = $"in all {parts.Length} keys: {string.Join(", ", sums.Select(sum => $"{sum.Key} {sum.Value}"))}";
        return sums.Length == 0 ? joint
            : joint with { Summary = joint.Validity == Validity.Valid ? all : $"{joint.Summary}; {all}", Facts = sums };
    }

    private Verdict CheckKey(KeyCalls key, Deadline deadline)
    {
        var verdict = Check(deadline.Watch(key.Calls), deadline);
        return verdict with
        {
            Key = key.Key,
            Summary = key.Key is null ? verdict.Summary : $"{key.Name}: {verdict.Summary}",
            WhyUntested = verdict.Validity == Validity.Valid ? KeyVerdicts.WhyUntested(key.Calls, ShowsState) : null,
        };
    }
}
