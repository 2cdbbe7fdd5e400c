namespace RaftTorture.Checking.Objects.Queues;

/// <summary>
/// The moments at which a queue can have been empty: those between two events at which it certainly held no value. A value is certainly in
/// the queue from the completion of its enqueue to the invocation of its dequeue. If no dequeue returned it, an unknown dequeue must have
/// removed it, so there must be enough of those.
/// </summary>
/// <remarks>A moment is identified by the position of the event just before it.</remarks>
internal sealed class EmptyQueueTimes
{
    private readonly QueueValues _values;
    private readonly Deadline _deadline;

    /// <summary>Intervals in which the queue was not empty, without their ends. They are disjoint, sorted, and do not touch.</summary>
    private readonly List<(int From, int Until)> _held = [];

    // Sorted completions of the enqueues whose values no dequeue returned, and sorted invocations of unknown dequeues.
    private readonly int[] _leftSince;
    private readonly int[] _takersSince;

    public EmptyQueueTimes(QueueValues values, ModelHistory history, Deadline deadline)
    {
        (_values, _deadline) = (values, deadline);
        _leftSince = [.. deadline.Watch(values.Values).Where(value => !values.IsDequeued(value)).Select(values.EnqueueCompletedAt)];
        RadixSort.Sort(_leftSince, position => position, deadline);
        _takersSince = [.. values.UnknownDequeues.Select(dequeue => history.Calls[dequeue].InvokedAt)];
        int[] held = [.. deadline.Watch(values.Values)
            .Where(value => values.IsDequeued(value) && values.EnqueueCompletedAt(value) < values.DequeueInvokedAt(value))];
        RadixSort.Sort(held, value => values.EnqueueCompletedAt(value), deadline);
        foreach (var value in deadline.Watch(held))
            Hold((values.EnqueueCompletedAt(value), values.DequeueInvokedAt(value)));
    }

    /// <summary>
    /// For each dequeue of an empty queue, the first moment that explains it, sorted by time; null if one cannot be explained.
    /// </summary>
    /// <param name="culprit">The first one that cannot be explained.</param>
    public (int Moment, int Dequeue)[]? TryExplain(ModelHistory history, out int culprit)
    {
        culprit = QueueValues.None;
        var moments = new (int Moment, int Dequeue)[_values.Empty.Count];
        for (var i = 0; i < moments.Length; i++)
        {
            _deadline.Tick();
            var call = history.Calls[_values.Empty[i]];
            if (FirstFrom(call.InvokedAt) is not { } moment || moment >= call.CompletedAt)
            {
                culprit = _values.Empty[i];
                return null;
            }

            moments[i] = (moment, _values.Empty[i]);
        }

        return RadixSort.Sorted(moments, found => found.Moment, _deadline);
    }

    private void Hold((int From, int Until) interval)
    {
        if (_held.Count > 0 && interval.From <= _held[^1].Until)
            _held[^1] = _held[^1] with { Until = Math.Max(_held[^1].Until, interval.Until) };
        else
            _held.Add(interval);
    }

    /// <returns>Null if there is no such moment.</returns>
    private int? FirstFrom(int position)
    {
        for (var moment = position; ;)
        {
            _deadline.Tick();
            if (FirstWithTakers(FirstNotHeld(moment)) is not { } later)
                return null;
            if (later == moment)
                return moment;
            moment = later;
        }
    }

    private int FirstNotHeld(int position)
    {
        var next = _held.BinarySearch((position, int.MaxValue));
        var before = (next < 0 ? ~next : next + 1) - 1;
        return before >= 0 && position < _held[before].Until ? _held[before].Until : position;
    }

    /// <summary>
    /// The first moment, from the given one on, at which enough unknown dequeues have been invoked for the values that must be gone.
    /// </summary>
    private int? FirstWithTakers(int moment)
    {
        var left = CountUpTo(moment, _leftSince);
        if (left <= CountUpTo(moment, _takersSince))
            return moment;
        return left <= _takersSince.Length ? _takersSince[left - 1] : null;
    }

    private static int CountUpTo(int position, int[] sorted)
    {
        var found = Array.BinarySearch(sorted, position);
        return found < 0 ? ~found : found + 1;
    }
}
