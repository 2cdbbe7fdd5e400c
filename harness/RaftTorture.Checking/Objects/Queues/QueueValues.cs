namespace RaftTorture.Checking.Objects.Queues;

/// <summary>The values of a queue that starts empty, each with its enqueue and its dequeue. Positions are those in the history.</summary>
internal sealed class QueueValues
{
    public const int None = -1;

    private readonly ModelHistory _history;
    private readonly ValueNumbers _numbers = new();
    private readonly List<int> _enqueues = [];
    private readonly List<int> _empty = [];
    private readonly List<int> _unknownDequeues = [];
    private readonly int[] _dequeues;
    private int _unknownDequeuesTaken;

    public QueueValues(ModelHistory history, Deadline deadline)
    {
        _history = history;
        for (var i = 0; i < history.Calls.Length; i++)
        {
            deadline.Tick();
            if (history.Calls[i].F == "enqueue")
                Enqueue(i);
        }

        _dequeues = new int[_enqueues.Count];
        Array.Fill(_dequeues, None);
        for (var i = 0; i < history.Calls.Length && AreUnique; i++)
        {
            deadline.Tick();
            if (history.Calls[i].F == "dequeue")
                Dequeue(i);
        }

        // A value that was never returned and whose enqueue is unknown is ignored, because the enqueue may not have happened.
        Values = [.. Enumerable.Range(0, _enqueues.Count).Where(value => _enqueues[value] < history.CertainCount || IsDequeued(value))];
    }

    /// <summary>Whether no value was enqueued twice, and none was null, which is the result for an empty queue.</summary>
    public bool AreUnique { get; private set; } = true;

    /// <summary>The first dequeue of a value that had been dequeued before or had not been enqueued yet, or <see cref="None"/>.</summary>
    public int Broken { get; private set; } = None;

    public IReadOnlyList<int> Values { get; }

    /// <summary>The dequeues that found the queue empty.</summary>
    public IReadOnlyList<int> Empty => _empty;

    /// <summary>The dequeues with an unknown outcome, in order of invocation.</summary>
    public IReadOnlyList<int> UnknownDequeues => _unknownDequeues;

    /// <summary>
    /// Assigns an unknown dequeue to a value that no dequeue returned. It takes the free one that was invoked first, which fits wherever
    /// any other would.
    /// </summary>
    /// <param name="latest">The dequeue must have been invoked by this position.</param>
    /// <returns>Whether there was one.</returns>
    public bool TryTakeUnknown(int value, int latest)
    {
        if (_unknownDequeuesTaken == _unknownDequeues.Count || _history.Calls[_unknownDequeues[_unknownDequeuesTaken]].InvokedAt > latest)
            return false;
        _dequeues[value] = _unknownDequeues[_unknownDequeuesTaken++];
        return true;
    }

    public int EnqueueOf(int value) => _enqueues[value];

    /// <summary>
    /// The dequeue of a value. <see cref="None"/> if none returned it: the value stayed in the queue, or an unknown dequeue removed it.
    /// </summary>
    public int DequeueOf(int value) => _dequeues[value];

    public bool IsDequeued(int value) => _dequeues[value] != None;

    public int EnqueueInvokedAt(int value) => _history.Calls[_enqueues[value]].InvokedAt;

    /// <summary>From here on the value is certainly in the queue.</summary>
    public int EnqueueCompletedAt(int value) => _history.Calls[_enqueues[value]].CompletedAt;

    /// <summary>Until here the value is certainly in the queue; <see cref="Call.Never"/> if it was not dequeued.</summary>
    public int DequeueInvokedAt(int value) => IsDequeued(value) ? _history.Calls[_dequeues[value]].InvokedAt : Call.Never;

    public int DequeueCompletedAt(int value) => IsDequeued(value) ? _history.Calls[_dequeues[value]].CompletedAt : Call.Never;

    private void Enqueue(int operation)
    {
        var value = _history.Calls[operation].Argument;
        AreUnique &= value is not Value.Nil && _numbers.Of(value) == _enqueues.Count;
        _enqueues.Add(operation);
    }

    private void Dequeue(int operation)
    {
        var call = _history.Calls[operation];
        if (call.IsUnknown)
            _unknownDequeues.Add(operation);
        else if (call.Result is Value.Nil)
            _empty.Add(operation);
        else if (_numbers.Of(call.Result) is var value && value < _enqueues.Count && !IsDequeued(value) && EnqueueInvokedAt(value) < call.CompletedAt)
            _dequeues[value] = operation;
        else if (Broken == None)
            Broken = operation;
    }
}
