using RaftTorture.Checking.Histories;

namespace RaftTorture.Reporting.Summaries;

/// <summary>How an operation ended.</summary>
public enum Outcome
{
    Ok,
    Fail,
    Info,

    /// <summary>The history ends before the operation does.</summary>
    Open,
}

/// <summary>An operation with its invocation and its completion. The completion is null if the history ends first.</summary>
public sealed record OperationSpan(HistoryEvent Invoke, HistoryEvent? Completion)
{
    public Outcome Outcome => Completion?.Type switch
    {
        null => Outcome.Open,
        EventType.Ok => Outcome.Ok,
        EventType.Fail => Outcome.Fail,
        _ => Outcome.Info,
    };

    /// <summary>Nanoseconds from invocation to completion; null if it did not complete.</summary>
    public long? LatencyNs => Completion?.TimeNs - Invoke.TimeNs;

    /// <summary>Pairs invocations with completions, in the order of invocation. Events of the nemesis are skipped.</summary>
    public static List<OperationSpan> Pair(IReadOnlyList<HistoryEvent> history)
    {
        var spans = new List<OperationSpan>(history.Count / 2);
        var openAt = new Dictionary<ProcessId, int>();
        foreach (var happened in history)
        {
            if (happened.Process.IsNemesis)
                continue;
            if (happened.Type == EventType.Invoke)
            {
                openAt[happened.Process] = spans.Count;
                spans.Add(new OperationSpan(happened, null));
            }
            else if (openAt.Remove(happened.Process, out var position))
            {
                spans[position] = spans[position] with { Completion = happened };
            }
        }

        return spans;
    }
}

/// <summary>How often an operation had each outcome. Operations that did not complete count as info, because their result is unknown too.</summary>
public sealed record OutcomeCount(string F, int Ok, int Fail, int Info)
{
    public int Total => Ok + Fail + Info;

    /// <summary>One count for each kind of operation, in alphabetical order.</summary>
    /// <remarks>As for the checker <c>stats</c>, the restart of a client in Kafka tests, <c>crash</c>, is not an operation.</remarks>
    public static IReadOnlyList<OutcomeCount> ByFunction(IEnumerable<OperationSpan> spans) =>
    [
        .. spans.GroupBy(span => span.Invoke.F)
            .Where(group => group.Key != "crash")
            .OrderBy(group => group.Key, StringComparer.Ordinal)
            .Select(group => Of(group.Key, group.CountBy(span => span.Outcome).ToDictionary())),
    ];

    public static OutcomeCount Sum(string name, IReadOnlyList<OutcomeCount> counts) =>
        new(name, counts.Sum(count => count.Ok), counts.Sum(count => count.Fail), counts.Sum(count => count.Info));

    private static OutcomeCount Of(string f, Dictionary<Outcome, int> ended) => new(
        f,
        ended.GetValueOrDefault(Outcome.Ok),
        ended.GetValueOrDefault(Outcome.Fail),
        ended.GetValueOrDefault(Outcome.Info) + ended.GetValueOrDefault(Outcome.Open));
}
