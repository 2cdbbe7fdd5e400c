using System.Numerics;
using System.Runtime.InteropServices;

namespace RaftTorture.Checking.Histories;

/// <summary>Matches invocations with their completions.</summary>
public static class Pairing
{
    /// <summary>The minimum number of calls that is worth building on a separate core.</summary>
    private const int WorthAPart = 50_000;

    /// <returns>The clients' operations in order of invocation, without nemesis events.</returns>
    /// <exception cref="HistoryFormatException">A process has overlapping operations, or completes one that it did not invoke.</exception>
    public static IReadOnlyList<Call> Pair(IReadOnlyList<HistoryEvent> events) => Pair(events, Deadline.None);

    /// <inheritdoc cref="Pair(IReadOnlyList{HistoryEvent})"/>
    internal static Call[] Pair(IReadOnlyList<HistoryEvent> events, Deadline deadline)
    {
        events = events is HistoryEvent[] or List<HistoryEvent> ? events : events.ToArray();
        var history = Span(events);
        var open = new OpenOperations();
        var places = new List<(int Start, int End)>((history.Length / 2) + 1);
        for (var position = 0; position < history.Length; position++)
        {
            deadline.Tick();
            var e = history[position];
            if (e.Process.IsNemesis)
                continue;
            var call = open.Accept(e, places.Count, e.Index + 1);
            if (e.Type == EventType.Invoke)
                places.Add((position, Call.Never));
            else
                CollectionsMarshal.AsSpan(places)[call].End = position;
        }

        var calls = new Call[places.Count];
        deadline.InParts(calls.Length, WorthAPart, (from, to, part) =>
        {
            var all = Span(events);
            for (var i = from; i < to; i++)
            {
                part.Tick();
                calls[i] = CallOf(all, places[i]);
            }
        });
        return calls;
    }

    private static ReadOnlySpan<HistoryEvent> Span(IReadOnlyList<HistoryEvent> events) =>
        events is List<HistoryEvent> list ? CollectionsMarshal.AsSpan(list) : (HistoryEvent[])events;

    private static Call CallOf(ReadOnlySpan<HistoryEvent> history, (int Start, int End) place)
    {
        var completion = place.End == Call.Never ? null : history[place.End];
        return new Call(history[place.Start], completion, place.Start, completion is null or { Type: EventType.Info } ? Call.Never : place.End);
    }
}

/// <summary>Tracks the open operation of each process and checks that events fit together.</summary>
internal sealed class OpenOperations
{
    /// <summary>
    /// Processes below this number are tracked in an array, which is faster than a dictionary. Most process numbers are small.
    /// </summary>
    private const int FewProcesses = 1024;

    private (HistoryEvent? Event, int Number)[] _openByProcess = new (HistoryEvent?, int)[16];

    // Only for lookup, never enumerated.
    private readonly Dictionary<int, (HistoryEvent? Event, int Number)> _openByLargeNumber = [];

    /// <param name="e">The next event of a client.</param>
    /// <param name="number">The position or number by which its operation is known, if it is an invocation.</param>
    /// <param name="lineNumber">Line number for errors, from 1.</param>
    /// <returns>The number of the operation that the event belongs to.</returns>
    /// <exception cref="HistoryFormatException">The event does not fit the earlier ones.</exception>
    public int Accept(HistoryEvent e, int number, long lineNumber)
    {
        var process = e.Process.Number;
        ref var open = ref Of(process);
        if (e.Type == EventType.Invoke)
        {
            if (open.Event is { } earlier)
                throw new HistoryFormatException(lineNumber, $"process {process} invokes {e.F} before its {earlier.F} ended");
            open = (e, number);
            return number;
        }

        if (open.Event is not { } asked)
            throw new HistoryFormatException(lineNumber, $"process {process} completes {e.F} without having invoked it");
        if (asked.F != e.F || (e.Key is not null && e.Key != asked.Key))
            throw new HistoryFormatException(lineNumber, $"process {process} completes {Name(e)}, but what it invoked was {Name(asked)}");
        open.Event = null;
        return open.Number;
    }

    private ref (HistoryEvent? Event, int Number) Of(int process)
    {
        if (process >= FewProcesses)
            return ref CollectionsMarshal.GetValueRefOrAddDefault(_openByLargeNumber, process, out _);
        if (process >= _openByProcess.Length)
            Array.Resize(ref _openByProcess, (int)BitOperations.RoundUpToPowerOf2((uint)process + 1));
        return ref _openByProcess[process];
    }

    private static string Name(HistoryEvent e) => e.Key is null ? e.F : $"{e.F} of {e.Key}";
}
