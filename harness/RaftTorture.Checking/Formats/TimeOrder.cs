using System.Globalization;

namespace RaftTorture.Checking.Formats;

/// <summary>
/// Sorts a history whose line order contradicts its times, as when client logs were concatenated, or each operation was logged on
/// completion. Checkers treat the order of events as real time, so the unsorted lines would imply a false order between operations and hide
/// the real one.
/// </summary>
/// <param name="times">The time of each event, in any unit; 0 if it has none.</param>
/// <param name="lineOf">The line of the event at a position.</param>
internal sealed class TimeOrder(List<HistoryEvent> events, long[] times, Func<int, int> lineOf)
{
    /// <summary>Reads a number in quotes, or a date as the seconds since 1970; 0 if it is neither.</summary>
    public static double ParseTime(string text) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) ? number
        : text is [_, _, _, _, '-', ..]
            && DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var date)
            ? (date - DateTimeOffset.UnixEpoch).TotalSeconds
        : 0;

    /// <summary>
    /// The position of the first client event whose time is before that of an earlier event; null if there is none. A completion that is
    /// not later than its own invocation is ignored, because some tools copy the invocation's time or write the duration instead.
    /// </summary>
    public int? FindContradiction()
    {
        var (latest, invoked) = (long.MinValue, new Dictionary<ProcessId, long>());
        foreach (var at in Clients().Where(at => times[at] != 0))
        {
            if (events[at].Type == EventType.Invoke)
                invoked[events[at].Process] = times[at];
            else if (times[at] <= invoked.GetValueOrDefault(events[at].Process, long.MinValue))
                continue;
            if (times[at] < latest)
                return at;
            latest = times[at];
        }

        return null;
    }

    /// <summary>The positions of the events in the order of their times. At equal times, operations overlap.</summary>
    /// <param name="contradiction">From <see cref="FindContradiction"/>.</param>
    /// <param name="isNumbered">Whether the file numbers its events, and so claims an order of its own.</param>
    /// <exception cref="HistoryFormatException">The times do not give an order either.</exception>
    public int[] Sort(int contradiction, bool isNumbered)
    {
        var keys = SortKeys(contradiction);
        if (isNumbered && FindImpossibleIndex() is { } at)
            throw Refusal(contradiction, $"the operation in line {lineOf(at)} ended before events with a lower index happened");
        return [.. Enumerable.Range(0, events.Count).OrderBy(position => keys[position])];
    }

    /// <summary>
    /// Among events with equal times, invocations come first and completions last, unless a process starts its next call at that same time.
    /// </summary>
    private (long Time, int Rank)[] SortKeys(int contradiction)
    {
        const int first = 0, between = 1, last = 2;
        var keys = new (long Time, int Rank)[events.Count];
        var (previous, goesOn) = (new Dictionary<ProcessId, int>(), new Dictionary<long, ProcessId>());
        var hasDuration = false;
        foreach (var (at, e) in events.Index())
        {
            var before = previous.TryGetValue(e.Process, out var position) ? keys[position] : (Time: long.MinValue, Rank: first);
            var mayLackTime = e.Process.IsNemesis || e.Type == EventType.Info;
            var time = mayLackTime ? Math.Max(times[at], before.Time) : times[at];
            if (time < before.Time)
                throw Refusal(contradiction, $"the time of process {e.Process} is missing or goes backwards in line {lineOf(at)}");
            keys[at] = (time, e.Type == EventType.Invoke ? first : last);
            hasDuration |= !mayLackTime && e.Type != EventType.Invoke && time > before.Time;
            if (time == before.Time && before.Rank > keys[at].Rank)
            {
                keys[position].Rank = keys[at].Rank = between;
                if (!e.Process.IsNemesis && !goesOn.TryAdd(time, e.Process) && goesOn[time] != e.Process)
                    throw Refusal(contradiction, $"they are too coarse to order line {lineOf(at)} relative to other processes");
            }

            previous[e.Process] = at;
        }

        return hasDuration ? keys : throw Refusal(contradiction, "no operation has a completion time");
    }

    /// <summary>
    /// Finds an operation whose time contradicts the indexes. Jepsen reads the clock shortly before it appends an event, so its times may
    /// be slightly out of order. But an operation cannot have ended before an event that was appended before the operation began.
    /// </summary>
    private int? FindImpossibleIndex()
    {
        var (latest, began) = (long.MinValue, new Dictionary<ProcessId, long>());
        foreach (var at in Clients())
        {
            if (events[at].Type == EventType.Invoke)
                began[events[at].Process] = latest;
            else if (events[at].Type != EventType.Info && times[at] < began.GetValueOrDefault(events[at].Process, long.MinValue))
                return at;
            latest = Math.Max(latest, times[at]);
        }

        return null;
    }

    private IEnumerable<int> Clients() => Enumerable.Range(0, events.Count).Where(at => !events[at].Process.IsNemesis);

    private HistoryFormatException Refusal(int contradiction, string why) => new(
        lineOf(contradiction),
        $"this line's time is before that of an earlier line, and the history cannot be ordered by its times: {why}. "
        + "If the lines are in real-time order, remove the times");
}
