namespace RaftTorture.Checking.Objects.Queues;

/// <summary>The certain operations in order of completion, with a record of which ones the search has taken.</summary>
internal sealed class EndingOrder
{
    private readonly int[] _operations;
    private readonly int[] _ends;
    private readonly int[] _open;
    private readonly int[] _openStart;

    /// <summary>The position of each operation in this order, plus one; 0 if it is not one of these.</summary>
    private readonly int[] _positions;
    private readonly bool[] _isTaken;
    private int _first;

    /// <summary>For each position the next one with the same value, and for each value the first position that is not taken.</summary>
    private readonly int[] _nextOfValue;
    private readonly int[] _firstOfValue;
    private readonly int[] _valueOf;

    public EndingOrder(ModelHistory history, List<int> operations, int[] valueOf, int values, Deadline deadline)
    {
        _valueOf = valueOf;
        _nextOfValue = new int[operations.Count];
        _firstOfValue = new int[values];
        Array.Fill(_firstOfValue, operations.Count);
        for (var i = operations.Count - 1; i >= 0; i--)
            (_nextOfValue[i], _firstOfValue[valueOf[operations[i]]]) = (_firstOfValue[valueOf[operations[i]]], i);
        _operations = [.. operations];
        _ends = [.. operations.Select(operation => history.Calls[operation].CompletedAt)];
        _positions = new int[history.Calls.Length];
        for (var i = 0; i < _operations.Length; i++)
            _positions[_operations[i]] = i + 1;
        _isTaken = new bool[_operations.Length];
        var sets = new CandidateSets([.. operations.Select(operation => history.Calls[operation])], _operations.Length, deadline);
        var open = new List<int>();
        _openStart = new int[_operations.Length + 2];
        for (var first = 0; first < _operations.Length; first++)
        {
            foreach (var position in sets.CertainAt(first))
                open.Add(_operations[position]);
            _openStart[first + 1] = open.Count;
        }

        _openStart[^1] = open.Count;
        _open = [.. open];
    }

    public bool IsDone => _first == _operations.Length;

    /// <summary>The operation that completes first of those that are not taken, or -1.</summary>
    public int First => IsDone ? QueueValues.None : _operations[_first];

    /// <summary>The completion position of <see cref="First"/>.</summary>
    public int FirstEnd => IsDone ? Call.Never : _ends[_first];

    /// <summary>The operations that were invoked before <see cref="FirstEnd"/> and did not complete before it, in order of completion.</summary>
    public ReadOnlySpan<int> Open => _open.AsSpan(_openStart[_first].._openStart[_first + 1]);

    /// <summary>The operation with this value that completes first of those that are not taken, or -1.</summary>
    public int FirstOf(int value) => _firstOfValue[value] == _operations.Length ? QueueValues.None : _operations[_firstOfValue[value]];

    /// <summary>The operations that are not taken.</summary>
    public IEnumerable<int> Left => _operations.Skip(_first).Where(operation => !IsTaken(operation));

    public bool IsTaken(int operation) => _isTaken[_positions[operation] - 1];

    /// <returns>False if it is not one of these operations.</returns>
    public bool TryTake(int operation)
    {
        if (_positions[operation] == 0)
            return false;
        _isTaken[_positions[operation] - 1] = true;
        while (!IsDone && _isTaken[_first])
            _first++;
        ref var first = ref _firstOfValue[_valueOf[operation]];
        while (first < _operations.Length && _isTaken[first])
            first = _nextOfValue[first];
        return true;
    }

    /// <returns>False if it is not one of these operations.</returns>
    public bool GiveBack(int operation)
    {
        if (_positions[operation] == 0)
            return false;
        _isTaken[_positions[operation] - 1] = false;
        _first = Math.Min(_first, _positions[operation] - 1);
        ref var first = ref _firstOfValue[_valueOf[operation]];
        first = Math.Min(first, _positions[operation] - 1);
        return true;
    }

    /// <summary>
    /// Appends a key that identifies the taken operations: the index of <see cref="First"/>, and a bitmask of the taken ones among the open
    /// operations.
    /// </summary>
    public void AddTo(List<ulong> words)
    {
        words.Add((uint)_first);
        var open = Open;
        var word = 0UL;
        for (var i = 0; i < open.Length; i++)
        {
            word |= IsTaken(open[i]) ? 1UL << (i & 63) : 0;
            if ((i & 63) != 63 && i != open.Length - 1)
                continue;
            words.Add(word);
            word = 0;
        }
    }
}
