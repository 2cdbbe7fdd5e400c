namespace RaftTorture.Checking.Objects.Queues;

/// <summary>
/// Decides a FIFO queue in O(n log n), if it starts empty and no value is added twice. It is linearizable exactly if no value is dequeued
/// twice or before it was enqueued, no value overtakes another, and for each dequeue of an empty queue there is a moment at which the queue
/// can have been empty.
/// </summary>
/// <remarks>
/// The four violations are from Henzinger, Sezgin and Vafeiadis, "Aspect-oriented linearizability proofs", CONCUR 2013. The time bound is
/// from Lee and Mathur, arXiv 2410.04581. The moments at which the queue is empty divide the history. Values whose enqueue and dequeue were
/// invoked before such a moment pass through before it, all others after it. An operation that extends across the boundary overlaps with
/// everything there, so this excludes no valid order. Between two boundaries, <see cref="FifoOrderSearch"/> decides. If unknown dequeues must
/// have emptied the queue, it may depend on the chosen moments whether there are enough of them. If there are not, the history is left to
/// <see cref="FifoPairSearch"/>.
/// </remarks>
internal static class QueueDecision
{
    private const int BytesPerOperation = 120;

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
        var empty = new EmptyQueueTimes(values, history, budget.Deadline).TryExplain(history, out var culprit);
        return empty is null ? new SearchResult.Impossible { Culprit = culprit } : Order(history, values, empty, budget);
    }

    private static SearchResult? Order(ModelHistory history, QueueValues values, (int Moment, int Dequeue)[] empty, SearchBudget budget)
    {
        var order = new List<int>();
        var cuts = empty.Select(found => found.Moment).ToArray();
        var parts = budget.Deadline.Watch(values.Values).ToLookup(value => cuts.CountBelow(LatestOf(values, value), cut => cut));
        for (var part = 0; part <= cuts.Length; part++)
        {
            budget.Deadline.Tick();
            var through = FifoOrderSearch.Of(values, [.. parts[part]], part < cuts.Length ? cuts[part] : Call.Never, budget.Deadline);
            if (through.IsContradiction)
                return cuts.Length == 0 || values.UnknownDequeues.Count == 0 || values.IsDequeued(through.Overtaken) ? new SearchResult.Impossible { Culprit = through.Culprit } : null;
            order.AddRange(FifoLinearization.Of(history, [.. through.Order.Select(value => (values.EnqueueOf(value), values.DequeueOf(value)))], budget.Deadline));
            if (part < cuts.Length)
                order.Add(empty[part].Dequeue);
        }

        return new SearchResult.Found(order);
    }

    /// <summary>
    /// Boundaries after this position come after the value. A value that no dequeue returned must have left by the first boundary at which
    /// it was certainly in the queue.
    /// </summary>
    private static int LatestOf(QueueValues values, int value) => values.IsDequeued(value)
        ? Math.Max(values.EnqueueInvokedAt(value), values.DequeueInvokedAt(value))
        : values.EnqueueCompletedAt(value);
}
