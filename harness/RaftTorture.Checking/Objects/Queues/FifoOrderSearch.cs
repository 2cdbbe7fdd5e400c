namespace RaftTorture.Checking.Objects.Queues;

/// <summary>
/// Finds an order in which values can pass through a queue. One value must precede another if its enqueue completed before the other's was
/// invoked, or the same holds for their dequeues, or its dequeue completed before the other's enqueue was invoked.
/// </summary>
/// <remarks>
/// <para>
/// Only pairs of values can contradict each other. Among the remaining values, let x be the one whose enqueue completes first and y the one whose
/// dequeue completes first. If neither can be next, x was certainly enqueued before y and dequeued after it, which a queue does not allow. (If
/// y's dequeue completed before x's enqueue was invoked, y can be next, because all other enqueues complete later than x's.)
/// </para>
/// <para>
/// If no dequeue returned x, an unknown dequeue must have removed it before y's dequeue completed. Each such x uses the earliest unknown dequeue.
/// All of them are needed by then, so if none is left, there were too few (pigeonhole principle).
/// </para>
/// <para>
/// An order of values gives an order of operations: repeatedly take the next enqueue or the next dequeue, whichever no remaining operation
/// precedes. Suppose that neither is possible. Then a dequeue of b completed before the next enqueue, of i, was invoked; b therefore precedes i,
/// and its enqueue is already placed. The next dequeue, of j, must wait for an enqueue of k that completed before it was invoked. Then the dequeue
/// of b completed before that of j was invoked, whichever of i and k comes first, and j would not be next: a contradiction.
/// </para>
/// </remarks>
internal sealed class FifoOrderSearch
{
    private readonly QueueValues _values;
    private readonly int[] _members;
    private readonly int _emptyAt;
    private readonly bool[] _isTaken;
    private readonly Deadline _deadline;

    // The members sorted by each of their events, and how many of each list have been passed.
    private readonly int[] _byEnqueueStart;
    private readonly int[] _byDequeueStart;
    private readonly int[] _byEnqueueEnd;
    private readonly int[] _byDequeueEnd;
    private int _enqueueStarts;
    private int _dequeueStarts;
    private int _enqueueEnds;
    private int _dequeueEnds;

    /// <summary>For each member, how many of its two conditions are met: that its enqueue can be next, and that its dequeue can.</summary>
    private readonly byte[] _fulfilled;
    private readonly Queue<int> _ready = [];

    private FifoOrderSearch(QueueValues values, int[] members, int emptyAt, Deadline deadline)
    {
        (_values, _deadline) = (values, deadline);
        _emptyAt = emptyAt;
        _members = members;
        _isTaken = new bool[members.Length];
        _fulfilled = new byte[members.Length];
        _byEnqueueStart = SortedBy(values.EnqueueInvokedAt);
        _byDequeueStart = SortedBy(values.DequeueInvokedAt);
        _byEnqueueEnd = SortedBy(values.EnqueueCompletedAt);
        _byDequeueEnd = SortedBy(values.DequeueCompletedAt);
    }

    /// <summary>The values in queue order, or a value that must leave before another and cannot.</summary>
    /// <param name="Overtaken">That value; <see cref="QueueValues.None"/> if there is an order.</param>
    /// <param name="Culprit">The dequeue of the other one.</param>
    public readonly record struct Result(int[] Order, int Overtaken, int Culprit)
    {
        public bool IsContradiction => Overtaken != QueueValues.None;
    }

    private int FirstDequeueEnd => _values.DequeueCompletedAt(_members[_byDequeueEnd[_dequeueEnds]]);

    /// <param name="emptyAt">The moment by which all of them must have left, or <see cref="Call.Never"/>.</param>
    public static Result Of(QueueValues values, int[] members, int emptyAt, Deadline deadline) => new FifoOrderSearch(values, members, emptyAt, deadline).Run();

    private Result Run()
    {
        var order = new int[_members.Length];
        for (var count = 0; count < order.Length; count++)
        {
            _deadline.Tick();
            FindReady();
            var isReady = _ready.TryDequeue(out var member);
            if (!isReady)
                member = _byEnqueueEnd[_enqueueEnds];
            if (!CanComeOut(_members[member], isReady))
                return new Result([], _members[member], _values.DequeueOf(_members[_byDequeueEnd[_dequeueEnds]]));
            _isTaken[member] = true;
            order[count] = _members[member];
        }

        return new Result(order, QueueValues.None, QueueValues.None);
    }

    /// <summary>A value that is not ready, or that must leave before a moment at which the queue is empty, needs a dequeue.</summary>
    private bool CanComeOut(int value, bool isReady)
    {
        if (_values.IsDequeued(value))
            return isReady;
        return (isReady && _emptyAt == Call.Never) || _values.TryTakeUnknown(value, Math.Min(isReady ? Call.Never : FirstDequeueEnd, _emptyAt));
    }

    /// <summary>A member is ready if no remaining value must precede it. It then stays ready.</summary>
    private void FindReady()
    {
        while (_isTaken[_byEnqueueEnd[_enqueueEnds]])
            _enqueueEnds++;
        while (_isTaken[_byDequeueEnd[_dequeueEnds]])
            _dequeueEnds++;
        var firstEnqueueEnd = _values.EnqueueCompletedAt(_members[_byEnqueueEnd[_enqueueEnds]]);
        for (; IsUpTo(Math.Min(firstEnqueueEnd, FirstDequeueEnd), _byEnqueueStart, _enqueueStarts, _values.EnqueueInvokedAt); _enqueueStarts++)
            Fulfil(_byEnqueueStart[_enqueueStarts]);
        for (; IsUpTo(FirstDequeueEnd, _byDequeueStart, _dequeueStarts, _values.DequeueInvokedAt); _dequeueStarts++)
            Fulfil(_byDequeueStart[_dequeueStarts]);
    }

    private bool IsUpTo(int position, int[] sorted, int at, Func<int, int> positionOf) => at < sorted.Length && positionOf(_members[sorted[at]]) <= position;

    private void Fulfil(int member)
    {
        _deadline.Tick();
        if (++_fulfilled[member] == 2 && !_isTaken[member])
            _ready.Enqueue(member);
    }

    private int[] SortedBy(Func<int, int> positionOf) =>
        RadixSort.Order(_members.Length, member => positionOf(_members[member]), _deadline);
}

/// <summary>Converts an order of values into an order of operations. <see cref="FifoOrderSearch"/> explains why this always works.</summary>
internal static class FifoLinearization
{
    /// <param name="order">The values in queue order, each with its enqueue and its dequeue. Those that stay in the queue come last.</param>
    public static IEnumerable<int> Of(ModelHistory history, IReadOnlyList<(int Enqueue, int Dequeue)> order, Deadline deadline)
    {
        var enqueueEnds = LeastFrom(order, value => history.Calls[value.Enqueue].CompletedAt, deadline);
        var dequeueEnds = LeastFrom(order, value => value.Dequeue == QueueValues.None ? Call.Never : history.Calls[value.Dequeue].CompletedAt, deadline);
        var dequeueCount = deadline.Watch(order).Count(value => value.Dequeue != QueueValues.None);
        for (var (enqueued, dequeued) = (0, 0); enqueued < order.Count || dequeued < dequeueCount;)
        {
            deadline.Tick();
            var firstEnd = Math.Min(enqueueEnds[enqueued], dequeueEnds[dequeued]);
            if (dequeued < Math.Min(enqueued, dequeueCount) && history.Calls[order[dequeued].Dequeue].InvokedAt < firstEnd)
                yield return order[dequeued++].Dequeue;
            else
                yield return order[enqueued++].Enqueue;
        }
    }

    /// <summary>For each position, the earliest completion from there on.</summary>
    private static int[] LeastFrom(IReadOnlyList<(int Enqueue, int Dequeue)> order, Func<(int Enqueue, int Dequeue), int> endOf, Deadline deadline)
    {
        var least = new int[order.Count + 1];
        least[^1] = Call.Never;
        for (var i = order.Count - 1; i >= 0; i--)
        {
            deadline.Tick();
            least[i] = Math.Min(endOf(order[i]), least[i + 1]);
        }

        return least;
    }
}
