using System.Collections.Immutable;

namespace RaftTorture.Checking.Objects.Queues;

/// <summary>
/// A <c>drain</c> of Jepsen's queues dequeues until the queue is empty, and returns all elements. That is not one operation: others may dequeue in between.
/// </summary>
internal static class Drains
{
    private const string F = "drain";

    /// <summary>Expands the drains into dequeues, and rejects input that the queue models cannot interpret.</summary>
    /// <param name="isOrdered">Whether the queue is FIFO. Only a FIFO queue can distinguish a null element from an empty queue.</param>
    /// <exception cref="HistoryFormatException">It is not known what a drain took, or what a dequeue returned.</exception>
    public static IReadOnlyList<HistoryEvent> Prepare(IReadOnlyList<HistoryEvent> history, Value? initial, bool isOrdered)
    {
        var elements = (initial as Value.Items)?.Content ?? [];
        var startsWithNull = elements.Contains(Value.Absent);
        var withNull = Spellings.Invocations(history).FirstOrDefault(e => startsWithNull || e is { F: "enqueue", Value: Value.Nil });
        var hasDrains = history.Any(IsDrain);
        return withNull is not null && (hasDrains || !isOrdered)
            ? throw new HistoryFormatException(withNull.Index + 1, "null cannot be an element here, because it stands for an empty queue")
            : Spellings.ValidateShapes(hasDrains ? Expand(history) : history, elements, ["enqueue"], "dequeue");
    }

    /// <returns>The history with a <c>dequeue</c> for each element that a drain returned, and one that found the queue empty.</returns>
    private static List<HistoryEvent> Expand(IReadOnlyList<HistoryEvent> history)
    {
        var expanded = new List<HistoryEvent>(history.Count);
        var used = history.Select(e => e.Process.Number).ToHashSet();
        var lastProcess = used.Max();
        var resultsOf = new Dictionary<ProcessId, IReadOnlyList<(ProcessId Process, Value Result)>>();
        for (var i = 0; i < history.Count; i++)
        {
            var e = history[i];
            if (!IsDrain(e))
            {
                expanded.Add(e);
            }
            else if (e.Type == EventType.Invoke)
            {
                var end = history.Skip(i + 1).FirstOrDefault(later => later.Process == e.Process);
                var results = ResultsOf(e, end);
                var isAlone = ReferenceEquals(history.Skip(i + 1).FirstOrDefault(later => !later.Process.IsNemesis), end)
                    && end!.Value is not Value.Items { IsUnordered: true };
                resultsOf[e.Process] = [.. results.Select(result => (isAlone ? e.Process : NewProcess(), result))];
                if (!isAlone)
                    expanded.AddRange(resultsOf[e.Process].Select(taken => Dequeue(e, taken.Process, Value.Absent)));
            }
            else
            {
                // If nothing overlapped the drain, it took its elements in this order. Otherwise each may have been taken at any time since
                // it began.
                foreach (var (process, result) in resultsOf[e.Process])
                {
                    if (process == e.Process)
                        expanded.Add(Dequeue(e with { Type = EventType.Invoke }, process, Value.Absent));
                    expanded.Add(Dequeue(e, process, result));
                }
            }
        }

        return expanded;

        ProcessId NewProcess()
        {
            do
                lastProcess = unchecked(lastProcess + 1) & int.MaxValue;
            while (!used.Add(lastProcess));
            return new ProcessId(lastProcess);
        }
    }

    private static bool IsDrain(HistoryEvent e) => e.F == F && !e.Process.IsNemesis;

    private static HistoryEvent Dequeue(HistoryEvent drain, ProcessId process, Value value) => drain with { F = "dequeue", Process = process, Value = value };

    private static ImmutableArray<Value> ResultsOf(HistoryEvent drain, HistoryEvent? end) => end switch
    {
        { Type: EventType.Fail } => [],
        { Type: EventType.Ok, Value: Value.Nil } => [Value.Absent],
        { Type: EventType.Ok, Value: Value.Items elements } => elements.Content.Add(Value.Absent),
        _ => throw new HistoryFormatException((end ?? drain).Index + 1,
            "it is not known which elements this drain took, so the history cannot be checked"),
    };
}
