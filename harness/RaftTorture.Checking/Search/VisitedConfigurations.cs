namespace RaftTorture.Checking.Search;

/// <summary>
/// The configurations that a search has visited (Lowe's cache). Each consists of a varying number of words. This is an open-addressing hash
/// table over one array; equality is decided by the words.
/// </summary>
internal sealed class VisitedConfigurations(SearchBudget budget)
{
    private const int FirstLength = 64;

    /// <summary>Where the words of a configuration start in the arena; 0 if the slot is free.</summary>
    private int[] _slots = new int[FirstLength];

    /// <summary>For each configuration its length, and then its words.</summary>
    private ulong[] _arena = new ulong[FirstLength];
    private int _end;
    private int _count;

    /// <returns>False if the configuration was visited before, or if there is no memory, which the budget records.</returns>
    public bool TryAdd(ReadOnlySpan<ulong> configuration)
    {
        var at = Find(configuration);
        if (_slots[at] > 0)
            return false;
        if (_count * 4L >= _slots.Length * 3L)
        {
            if (!TryRehash())
                return false;
            at = Find(configuration);
        }

        var start = _end + 1;
        while (start + configuration.Length > _arena.Length)
        {
            if (!budget.TryGrow(ref _arena))
                return false;
        }

        _arena[_end] = (ulong)configuration.Length;
        configuration.CopyTo(_arena.AsSpan(start));
        _slots[at] = start;
        _end = start + configuration.Length;
        _count++;
        return true;
    }

    /// <summary>Removes all configurations and keeps the memory.</summary>
    public void Clear()
    {
        if (_count > 0)
            Array.Clear(_slots);
        (_count, _end) = (0, 0);
    }

    private bool TryRehash()
    {
        if (!budget.TryGrow(ref _slots))
            return false;
        Array.Clear(_slots);
        for (var start = 1; start <= _end; start += Configuration(start).Length + 1)
        {
            budget.Deadline.Tick();
            _slots[Find(Configuration(start))] = start;
        }

        return true;
    }

    private int Find(ReadOnlySpan<ulong> configuration)
    {
        var mask = _slots.Length - 1;
        var at = (int)(Hash(configuration) & (uint)mask);
        while (_slots[at] > 0 && !configuration.SequenceEqual(Configuration(_slots[at])))
            at = (at + 1) & mask;
        return at;
    }

    private ReadOnlySpan<ulong> Configuration(int start) => _arena.AsSpan(start, (int)_arena[start - 1]);

    /// <summary>
    /// Multiplicative hashing, one word at a time. The constant is 2^64 divided by the golden ratio (Knuth, TAOCP 3, 6.4).
    /// </summary>
    private static uint Hash(ReadOnlySpan<ulong> words)
    {
        var hash = (ulong)words.Length;
        foreach (var word in words)
        {
            hash = (hash ^ word) * 0x9E3779B97F4A7C15;
            hash ^= hash >> 32;
        }

        return (uint)hash;
    }
}
