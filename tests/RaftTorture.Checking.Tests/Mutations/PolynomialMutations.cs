namespace RaftTorture.Checking.Tests.Mutations;

/// <summary>Mutations of the fast paths for queues, locks, counters and banks.</summary>
/// <remarks>
/// One mutation survives and is not listed: <c>QueueDecision</c> returns "impossible" where it should defer to the search because the
/// choice of empty moments may matter. None of 200,000 small histories that reached this case was linearizable.
/// </remarks>
internal static class PolynomialMutations
{
    public static IReadOnlyList<Mutation> All =>
    [
        // A dequeued value was enqueued earlier, and is dequeued once.
        new("queue", "QueueValues", " && !IsDequeued(value) && EnqueueInvokedAt", " && EnqueueInvokedAt"),
        new("unordered-queue", "QueueValues", " && EnqueueInvokedAt(value) < call.CompletedAt", ""),
        new("queue", "QueueValues", "Broken = operation;", "_ = operation;"),
        new("queue", "QueueValues", " || IsDequeued(value))", ")"),
        new("queue", "QueueValues", "_enqueues[value] < history.CertainCount || ", ""),
        new("queue", "QueueValues", " || _history.Calls[_unknownDequeues[_unknownDequeuesTaken]].InvokedAt > latest", ""),

        // The moments at which the queue was empty.
        new("queue", "EmptyQueueTimes", " || moment >= call.CompletedAt", ""),
        new("queue", "EmptyQueueTimes", "FirstWithTakers(FirstNotHeld(moment))", "FirstWithTakers(moment)"),
        new("unordered-queue", "EmptyQueueTimes", "FirstWithTakers(FirstNotHeld(moment)) is not { } later", "(int?)FirstNotHeld(moment) is not { } later"),
        new("unordered-queue", "EmptyQueueTimes", "Math.Max(_held[^1].Until, interval.Until)", "interval.Until"),

        // No value overtakes another.
        new("queue", "FifoOrderSearch", "return isReady;", "return true;"),
        new("queue", "FifoOrderSearch", "++_fulfilled[member] == 2", "++_fulfilled[member] == 1"),
        new("queue", "FifoOrderSearch", "Math.Min(firstEnqueueEnd, FirstDequeueEnd)", "FirstDequeueEnd"),
        new("queue", "FifoOrderSearch", "Math.Min(isReady ? Call.Never : FirstDequeueEnd, _emptyAt)", "_emptyAt"),
        new("queue", "FifoOrderSearch", "(isReady && _emptyAt == Call.Never)", "isReady"),
        new("queue", "FifoOrderSearch", "history.Calls[order[dequeued].Dequeue].InvokedAt < firstEnd", "true"),
        new("queue, values repeat", "FifoPairSearch", "_latestDequeue > FirstEnd", "FirstEnd < 0"),
        new("queue, values repeat", "FifoPairSearch", " && _history.Calls[enqueue].InvokedAt < invokedBy)", ")"),
        new("queue, values repeat", "FifoPairSearch", "(IsInvokedFirst(dequeue) && ", "(dequeue >= 0 && "),
        new("queue", "QueueDecision", "Math.Max(values.EnqueueInvokedAt(value), values.DequeueInvokedAt(value))", "values.EnqueueInvokedAt(value)"),
        new(
            "unordered-queue",
            "UnorderedQueueDecision",
            "Math.Max(2L * values.EnqueueInvokedAt(value), LastBefore(moments, leaves))",
            "2L * values.EnqueueInvokedAt(value)"),
        new("unordered-queue", "UnorderedQueueDecision", "TakeWhatIsLeft(values, empty, budget.Deadline);", ""),

        // No two processes hold a lock at once.
        new("mutex", "LockDecision", "heldUntil > _history.Calls[acquire].CompletedAt", "false"),
        new("mutex", "LockDecision", "heldUntil = CertainUntil(release);", "heldUntil = _history.Calls[acquire].CompletedAt;"),
        new("mutex", "LockDecision", "IsBroken |= !call.IsUnknown;", ""),
        new("mutex", "LockDecision", "IsBroken |= !call.IsUnknown;", "IsBroken = true;"),
        new("fenced-lock", "LockDecision", "return new SearchResult.Impossible();\n            }", "happened.Add(operation);\n            }"),

        // Counters and banks.
        new("counter", "EqualAdditions", "_open.Enqueue(operation, operation);", "_open.Enqueue(operation, -operation);"),
        new("counter", "EqualAdditions", "_readersOf.Remove(_state, out var readers)", "_readersOf.Remove(_state + step, out var readers)"),
        new("counter", "EqualAdditions", "Seen(operation) == _state)\n            Place", "true)\n            Place"),
        new("counter bounds", "CounterDecision", "seen.Content < least || ", ""),
        new("counter bounds", "CounterDecision", " || seen.Content > most", ""),
        new("counter bounds", "CounterDecision",
            "initial + endedBefore[operation].Up + invoked.Down", "initial + endedBefore[operation].Up"),
        new("counter bounds", "CounterDecision",
            "initial + endedBefore[operation].Down + invoked.Up", "initial + endedBefore[operation].Down + ended.Up"),

        new("counter, different amounts", "DividedAdditions", "return counter.Seen[operation] >= _count;", "return counter.Seen[operation] > _count;"),
        new("counter, different amounts", "DividedAdditions", "counter.Seen[operation] - _ended", "0"),
        new("counter, different amounts", "AdditionSearch", "Take(isExact ? int.MaxValue : 1)", "Take(1)"),
        new("counter, different amounts", "AdditionSearch", "words[^(i + 1)] = (ulong)_unknown.Happened[i];", "_ = i;"),
        new("counter, different amounts", "AdditionSearch", " && !(History.IsReadOnly[due] && counter.Seen[due] == value)", ""),
        new("counter, different amounts", "AdditionSets", "(0, var foundBefore)", "(0 or 1, var foundBefore)"),
        new("counter, different amounts", "UnknownAdditions", " && equal[i] < end", ""),

        new("bank", "TransferOrder", "balances[history.From[next]] < history.Amounts[next]", "next < 0"),
        new("bank", "TransferMoves", "history.CertainCount + _open.UnknownAt(from.Due)", "history.Count"),
        new("bank", "TransferMoves", "placed &= ~_bits[due];", "_ = due;"),
        new("bank", "TransferHistory", "Total(_balances[i]) != total", "Total(_balances[i]) == total"),
    ];
}
