namespace RaftTorture.Checking.Objects.Counters;

/// <summary>
/// Decides a counter whose additions all have the same amount, in one pass over the events. Additions are placed as late as possible, and
/// of the pending ones, the one that completes first is placed first.
/// </summary>
/// <param name="step">The amount of every addition; not 0. Additions of 0 are placed when they are invoked.</param>
/// <remarks>
/// The additions are interchangeable, so the one that completes first can always be next (an exchange argument, as in
/// earliest-deadline-first scheduling). An addition waits until it completes itself, or until a read completes that returned more than the
/// current count. By induction over the events, the count is therefore always the lowest that any linearization can have. A read of a
/// higher value can still be satisfied, because the count changes by one step at a time. A read of a lower value cannot be satisfied in any
/// linearization. Unknown additions never complete. They are used last, and only if a read needs them.
/// </remarks>
internal sealed class EqualAdditions(ModelHistory history, long[] amounts, long initial, long step)
{
    // Operations are numbered by completion, unknown ones last, so the smallest number completes first.
    private readonly PriorityQueue<int, int> _open = new();

    // Only for lookup, never enumerated.
    private readonly Dictionary<long, List<int>> _readersOf = [];
    private readonly List<int> _order = [];
    private readonly bool[] _isPlaced = new bool[amounts.Length];
    private long _state = initial;

    public SearchResult Run(Deadline deadline)
    {
        foreach (var (operation, isEnd) in history.Events(deadline))
        {
            if (!isEnd)
                Invoke(operation);
            else if (!_isPlaced[operation] && !TryEnd(operation))
                return new SearchResult.Impossible();
        }

        return new SearchResult.Found(_order);
    }

    private void Invoke(int operation)
    {
        if (!history.IsReadOnly[operation] && amounts[operation] != 0)
            _open.Enqueue(operation, operation);
        else if (!history.IsReadOnly[operation] || Seen(operation) == _state)
            Place(operation);
        else if (_readersOf.TryGetValue(Seen(operation), out var readers))
            readers.Add(operation);
        else
            _readersOf.Add(Seen(operation), [operation]);
    }

    private bool TryEnd(int operation)
    {
        if (!history.IsReadOnly[operation])
        {
            AddNext();
            return true;
        }

        while (!_isPlaced[operation] && Int128.Sign(Seen(operation) - (Int128)_state) == Math.Sign(step) && _open.Count > 0)
            AddNext();
        return _isPlaced[operation];
    }

    /// <summary>Places the pending addition that completes first, and then the reads that returned the new value.</summary>
    private void AddNext()
    {
        Place(_open.Dequeue());
        _state += step;
        if (!_readersOf.Remove(_state, out var readers))
            return;
        foreach (var reader in readers)
            Place(reader);
    }

    private void Place(int operation)
    {
        _order.Add(operation);
        _isPlaced[operation] = true;
    }

    /// <summary>The result of a read. Non-numeric results were rejected earlier.</summary>
    private long Seen(int read) => ((Value.Number)history.Calls[read].Result).Content;
}
