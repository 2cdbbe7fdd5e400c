using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Histories;

namespace RaftTorture.NUnit;

/// <summary>Picks a few operations of a long proof for the message of a failed test.</summary>
/// <remarks>
/// A proof must hold whatever the operations outside it did, so with a model that the checker knows nothing about it may need all of them.
/// A reader only needs some that contradict each other when they run alone.
/// </remarks>
internal static class Excerpt
{
    /// <summary>Removes the operations on one value together, such as a push and its pop, while the result stays impossible.</summary>
    /// <param name="history">The events up to the impossible one.</param>
    /// <param name="check">Checks some events; unknown if there is no time left.</param>
    /// <returns>Null if the impossible operation is left alone, as a counter's read is: that would explain nothing.</returns>
    public static IReadOnlyList<HistoryEvent>? Find(IReadOnlyList<HistoryEvent> history, Func<IReadOnlyList<HistoryEvent>, Validity> check)
    {
        var impossible = history[^1].Index;
        var groups = Pairing.Pair(history).GroupBy(call => call.IsOk ? call.Result : call.Argument).ToList();
        var kept = groups.Where(group => group.Any(call => call.Completion?.Index == impossible)).ToArray();
        var others = groups.Except(kept).ToArray();
        for (var size = (others.Length + 1) / 2; size > 0; size /= 2)
        {
            for (var start = 0; start < others.Length;)
            {
                var rest = others[..start].Concat(others.Skip(start + size)).ToArray();
                if (FailsAtLastEvent(EventsOf(rest)))
                    others = rest;
                else
                    start += size;
            }
        }

        var events = EventsOf(others);
        return events.Count(e => e.Type == EventType.Invoke) > 1 ? events : null;

        IReadOnlyList<HistoryEvent> EventsOf(IEnumerable<IEnumerable<Call>> some) =>
            Call.EventsOf(kept.Concat(some).SelectMany(group => group));

        bool FailsAtLastEvent(IReadOnlyList<HistoryEvent> some) =>
            check([.. some.SkipLast(1)]) == Validity.Valid && check(some) == Validity.Invalid;
    }
}
