namespace RaftTorture.Checking.Objects.Counters;

/// <summary>
/// Computes bounds for a counter that only grows, in O(n log n), by allowing each addition to take effect in parts. This allows more than
/// the real counter does, so a history that violates the bounds is impossible.
/// </summary>
/// <remarks>
/// Parts of size 1 are additions of equal amounts, so the argument of <see cref="EqualAdditions"/> applies. If parts are placed as late as
/// possible, earliest completion first, the count is always the lowest that any order can have.
/// </remarks>
internal sealed class DividedAdditions(GrowingCounter counter)
{
    private readonly PriorityQueue<int, int> _open = new();

    /// <summary>The part of each addition that has not been applied yet.</summary>
    private readonly long[] _rest = [.. counter.Amounts];

    /// <summary>For each read in order of invocation, the most that unknown additions may have added before it.</summary>
    private readonly List<(long InvokedAt, long Most)> _reads = [];
    private long _count;
    private long _ended;
    private long _unknown;

    /// <summary>The least sum of unknown additions that must have happened when each certain operation completes.</summary>
    public long[] LeastUnknown { get; } = new long[counter.CertainCount];

    /// <summary>The greatest sum of unknown additions that may have happened when each certain operation completes.</summary>
    public long[] MostUnknown { get; } = new long[counter.CertainCount];

    /// <returns>False if the history is impossible. There are no bounds then.</returns>
    public bool TryBound(Deadline deadline)
    {
        foreach (var (operation, isEnd) in counter.History.Events(deadline))
        {
            if (!(isEnd ? TryEnd(operation) : TryInvoke(operation)))
                return false;
        }

        var most = long.MaxValue;
        for (var (operation, read) = (counter.CertainCount - 1, _reads.Count - 1); operation >= 0; operation--)
        {
            deadline.Tick();
            for (; read >= 0 && _reads[read].InvokedAt > counter.History.Calls[operation].CompletedAt; read--)
                most = Math.Min(most, _reads[read].Most);
            MostUnknown[operation] = most;
        }

        return true;
    }

    /// <summary>Registers an invocation. It fails for a read whose value the count has already passed.</summary>
    private bool TryInvoke(int operation)
    {
        if (!counter.History.IsReadOnly[operation])
        {
            _open.Enqueue(operation, operation);
            return true;
        }

        _reads.Add((counter.History.Calls[operation].InvokedAt, counter.Seen[operation] - _ended));
        return counter.Seen[operation] >= _count;
    }

    private bool TryEnd(int operation)
    {
        (_count, _ended, _rest[operation]) = (_count + _rest[operation], _ended + counter.Amounts[operation], 0);
        var needed = counter.History.IsReadOnly[operation] ? counter.Seen[operation] : _count;
        while (_count < needed && _open.TryPeek(out var next, out _))
        {
            var part = Math.Min(_rest[next], needed - _count);
            (_count, _rest[next]) = (_count + part, _rest[next] - part);
            _unknown += counter.IsUnknown(next) ? part : 0;
            if (_rest[next] == 0)
                _open.Dequeue();
        }

        LeastUnknown[operation] = _unknown;
        return _count >= needed;
    }
}
