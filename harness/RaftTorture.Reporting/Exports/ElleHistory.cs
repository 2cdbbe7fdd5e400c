using RaftTorture.Checking.Formats.Edn;
using RaftTorture.Checking.Histories;
using RaftTorture.Scenarios.Workloads;

namespace RaftTorture.Reporting.Exports;

/// <summary><c>elle.edn</c>: a history of transactions, or of registers or lists as transactions, in the form that Elle checks.</summary>
internal static class ElleHistory
{
    private static readonly string[] Registers = [Functions.Read, Functions.Write, Functions.Cas], Lists = [Functions.Read, Functions.Append];

    /// <returns>One line for each event of a client, without the newline; null if Elle has no form for these operations.</returns>
    public static IEnumerable<string>? Lines(IReadOnlyList<HistoryEvent> history)
    {
        // Deleted keys are left out, because Elle takes null for the state before all writes.
        var deleted = history.Where(e => e is { Type: EventType.Invoke, F: Functions.Write, Value: Value.Nil, Key: not null })
            .Select(e => e.Key).ToHashSet();
        HistoryEvent[] clients = [.. history.Where(e => !e.Process.IsNemesis && !deleted.Contains(e.Key))];
        return Array.TrueForAll(clients, e => e.F == Functions.Txn)
            || (Array.TrueForAll(clients, e => e.Key is not null) && new[] { Registers, Lists }.Any(known => Array.TrueForAll(clients, e => known.Contains(e.F))))
            ? clients.Select(Line)
            : null;
    }

    private static string Line(HistoryEvent e) =>
        $"{{:index {e.Index}, :time {e.TimeNs}, :type :{e.Type.ToString().ToLowerInvariant()}, :process {e.Process}, :f :txn, :value [{StepsOf(e)}]}}";

    /// <summary>A compare-and-set is a read and a write. Only a read that succeeded has a value.</summary>
    private static string StepsOf(HistoryEvent e)
    {
        var isDone = e.Type == EventType.Ok;
        return (e.F, e.Value) switch
        {
            (Functions.Txn, _) => string.Join(' ', MicroOperation.In(e.Value).Select(part => Step(part.F, part.Key, part.Value))),
            (Functions.Read, _) => Step("r", e.Key!, isDone ? e.Value : Value.Absent),
            (Functions.Append, _) => Step("append", e.Key!, e.Value),
            (Functions.Cas, Value.Items { Content: [var expected, var next] }) => $"{Step("r", e.Key!, isDone ? expected : Value.Absent)} {Step("w", e.Key!, next)}",
            _ => Step("w", e.Key!, e.Value),
        };

        static string Step(string f, string key, Value value) => $"[:{f} {EdnPrinter.Text(key)} {EdnPrinter.Of(value)}]";
    }
}
