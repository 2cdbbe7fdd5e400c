namespace RaftTorture.Checking.Objects.Queues;

/// <summary>Decides an unordered queue like <see cref="QueueDecision"/>, except that values may overtake each other.</summary>
/// <remarks>
/// Each operation takes effect as early as possible. A dequeue of an empty queue takes effect at its moment, and a dequeue of a value when
/// it is invoked, but not before its enqueue. An enqueue takes effect when it is invoked. If the queue must be empty at a later moment
/// before the value is removed, the enqueue takes effect just after the last such moment.
/// </remarks>
internal static class UnorderedQueueDecision
{
    private const int BytesPerOperation = 100;

    private enum Kind
    {
        Empty,
        Enqueue,
        Dequeue,
    }

    /// <returns>Null if this method cannot decide the history.</returns>
    public static SearchResult? Run(ModelHistory history, SearchBudget budget)
    {
        if (!budget.TryTake((long)BytesPerOperation * history.Calls.Length))
            return new SearchResult.Undecided(budget.Reached!.Value);
        var values = new QueueValues(history, budget.Deadline);
        if (!values.AreUnique)
            return null;
        if (values.Broken != QueueValues.None)
            return new SearchResult.Impossible { Culprit = values.Broken };
        if (new EmptyQueueTimes(values, history, budget.Deadline).TryExplain(history, out var culprit) is not { } empty)
            return new SearchResult.Impossible { Culprit = culprit };
        TakeWhatIsLeft(values, empty, budget.Deadline);
        return new SearchResult.Found(InOrder(Effects(values, empty, budget.Deadline), budget.Deadline));
    }

    /// <summary>
    /// Assigns unknown dequeues to values that were certainly in the queue when it had to be empty. There are enough of them.
    /// </summary>
    private static void TakeWhatIsLeft(QueueValues values, (int Moment, int Dequeue)[] empty, Deadline deadline)
    {
        if (empty.Length == 0)
            return;
        int[] left = [.. deadline.Watch(values.Values).Where(value => !values.IsDequeued(value))];
        RadixSort.Sort(left, value => values.EnqueueCompletedAt(value), deadline);
        foreach (var value in deadline.Watch(left))
        {
            if (values.EnqueueCompletedAt(value) <= empty[^1].Moment)
                values.TryTakeUnknown(value, empty[^1].Moment);
        }
    }

    /// <summary>When each operation takes effect: even numbers are events, odd numbers the moments between them.</summary>
    private static IEnumerable<(long At, Kind Kind, int Operation)> Effects(QueueValues values, (int Moment, int Dequeue)[] empty, Deadline deadline)
    {
        foreach (var (moment, dequeue) in empty)
            yield return ((2L * moment) + 1, Kind.Empty, dequeue);
        var moments = empty.Select(found => found.Moment).ToArray();
        foreach (var value in deadline.Watch(values.Values))
        {
            var leaves = Math.Max(values.EnqueueInvokedAt(value), values.DequeueInvokedAt(value));
            var enters = Math.Max(2L * values.EnqueueInvokedAt(value), LastBefore(moments, leaves));
            yield return (enters, Kind.Enqueue, values.EnqueueOf(value));
            if (values.IsDequeued(value))
                yield return (2L * leaves, Kind.Dequeue, values.DequeueOf(value));
        }
    }

    private static int[] InOrder(IEnumerable<(long At, Kind Kind, int Operation)> effects, Deadline deadline)
    {
        var all = effects.ToArray();
        var order = RadixSort.Order(all.Length, i => (int)all[i].Kind, deadline);
        RadixSort.Sort(order, i => all[i].At, deadline);
        return [.. order.Select(i => all[i].Operation)];
    }

    private static long LastBefore(int[] moments, int position)
    {
        var before = moments.CountBelow(position, moment => moment) - 1;
        return before < 0 ? 0 : (2L * moments[before]) + 1;
    }
}
