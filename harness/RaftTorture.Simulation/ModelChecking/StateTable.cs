namespace RaftTorture.Simulation.ModelChecking;

/// <summary>All states found so far, in order of discovery. A state is a row of numbers.</summary>
/// <remarks>The hash only selects where to look. Rows are compared completely, so different states are never confused.</remarks>
internal sealed class StateTable(int width)
{
    private int[] _cells = new int[width * 1024];
    private int[] _parents = new int[1024];

    /// <summary>An open-addressing hash table of row numbers plus 1. Its length is a power of two.</summary>
    private int[] _slots = new int[4096];

    public int Count { get; private set; }

    public ReadOnlySpan<int> this[int number] => _cells.AsSpan(number * width, width);

    /// <summary>The state from which this one was first reached; -1 for the initial state.</summary>
    public int ParentOf(int number) => _parents[number];

    /// <returns>False if the state was already known.</returns>
    public bool Add(ReadOnlySpan<int> row, int parent)
    {
        var slot = SlotOf(row);
        if (_slots[slot] != 0)
            return false;
        if (Count == _parents.Length)
            Grow();
        row.CopyTo(_cells.AsSpan(Count * width));
        _parents[Count++] = parent;
        _slots[slot] = Count;
        if (Count * 2 > _slots.Length)
            Spread();
        return true;
    }

    /// <summary>The slot of the row, or the free slot where it belongs.</summary>
    private int SlotOf(ReadOnlySpan<int> row)
    {
        var slot = (int)(Hash(row) & (uint)(_slots.Length - 1));
        while (_slots[slot] != 0 && !this[_slots[slot] - 1].SequenceEqual(row))
            slot = (slot + 1) & (_slots.Length - 1);
        return slot;
    }

    /// <summary>Multiplications as in SplitMix64, one number at a time.</summary>
    private static uint Hash(ReadOnlySpan<int> row)
    {
        var hash = 0x9E3779B97F4A7C15UL;
        foreach (var number in row)
        {
            hash = unchecked((hash ^ (uint)number) * 0xBF58476D1CE4E5B9UL);
            hash ^= hash >> 29;
        }

        return (uint)(hash ^ (hash >> 32));
    }

    private void Grow()
    {
        Array.Resize(ref _cells, _cells.Length * 2);
        Array.Resize(ref _parents, _parents.Length * 2);
    }

    private void Spread()
    {
        _slots = new int[_slots.Length * 2];
        for (var number = 0; number < Count; number++)
            _slots[SlotOf(this[number])] = number + 1;
    }
}

/// <summary>Assigns a number from 0 to each distinct item, so that the search can work with numbers.</summary>
/// <param name="nameOf">Returns equal text for equal items.</param>
internal sealed class InternTable<T>(Func<T, string> nameOf)
{
    private readonly Dictionary<string, int> _numbers = new(StringComparer.Ordinal);
    private readonly List<T> _things = [];

    public T this[int number] => _things[number];

    /// <summary>The number of the first item that was equal.</summary>
    public int Of(T thing)
    {
        var name = nameOf(thing);
        if (_numbers.TryGetValue(name, out var known))
            return known;
        _things.Add(thing);
        return _numbers[name] = _things.Count - 1;
    }
}
