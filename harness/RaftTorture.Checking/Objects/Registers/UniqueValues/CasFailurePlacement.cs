namespace RaftTorture.Checking.Objects.Registers.UniqueValues;

/// <summary>
/// Finds a moment for each failed cas that does not report the value it found: one at which the register did not hold the expected value.
/// The order of the values is given; this class chooses the exact times at which they change.
/// </summary>
/// <remarks>
/// <para>Moments lie between events. A moment is identified by the position of the event just before it.</para>
/// <para>Each value starts as late as possible, but early enough for the failed cas that wait for the previous value to end. Starting
/// later never hurts: operations invoked before it can be explained by the previous value. For this order of values the choice is
/// therefore optimal. Another order may still work if this one does not, so nothing is concluded then. Only a failed cas that lies
/// entirely within the time in which the register certainly held the expected value contradicts every order.</para>
/// </remarks>
internal sealed class CasFailurePlacement
{
    private const int RanksPerValue = 3;

    /// <summary>Later than any moment.</summary>
    private const int Never = int.MaxValue;

    private readonly RegisterColumns _columns;
    private readonly Chains _chains;
    private readonly Deadline _deadline;

    /// <summary>The operations that change the value, in order. Element 0 stands for the initial value.</summary>
    private readonly List<int> _effects;
    private readonly int[] _begins;
    private readonly Dictionary<int, List<int>> _missesOf = [];
    private readonly List<(int Instant, int Rank, int Operation)> _placed = [];

    /// <param name="effects">The operations that change the value, in order.</param>
    public CasFailurePlacement(RegisterColumns columns, Chains chains, IEnumerable<int> effects, Deadline deadline)
    {
        (_columns, _chains, _deadline) = (columns, chains, deadline);
        _effects = [RegisterColumns.NoOperation, .. effects];
        _begins = new int[_effects.Count];
        for (var i = 0; i < columns.CertainCount; i++)
        {
            deadline.Tick();
            if (columns.IsBlindMiss(i))
                MissesOf(columns.Forbids[i]).Add(i);
        }
    }

    /// <returns>
    /// A failed cas and the two operations between which the register certainly held the expected value; null if there is none.
    /// </returns>
    public int[]? FindContradiction()
    {
        for (var k = 0; k < _effects.Count; k++)
        {
            _deadline.Tick();
            if (!_missesOf.TryGetValue(Value(k), out var misses))
                continue;
            var (firstReturned, lastInvoked) = CertainStay(k);
            foreach (var miss in misses)
            {
                _deadline.Tick();
                if (_columns.InvokedAt(miss) > _columns.CompletedAt(firstReturned) && _columns.CompletedAt(miss) < _columns.InvokedAt(lastInvoked))
                    return [.. new[] { firstReturned, miss, lastInvoked }.Where(operation => operation != RegisterColumns.NoOperation)];
            }
        }

        return null;
    }

    /// <returns>All operations in an order that also explains the failed cas; null if this order of values does not allow it.</returns>
    public int[]? TryOrder()
    {
        var latest = LatestBeginnings();
        var earliest = -1;
        _begins[0] = -1;
        for (var k = 0; k < _effects.Count; k++)
        {
            PlaceReads(k);
            earliest = Math.Max(earliest, LatestInvocation(k));
            var isLast = k + 1 == _effects.Count;
            var next = Math.Min(isLast ? Never : latest[k + 1], PlaceMisses(k));
            if (isLast)
                return next == Never ? Ordered() : null;
            if (next < Math.Max(_begins[k], Math.Max(earliest, After(_columns.InvokedAt(_effects[k + 1])))))
                return null;
            _begins[k + 1] = next;
            _placed.Add((next, (k + 1) * RanksPerValue, _effects[k + 1]));
        }

        return null;
    }

    private static int After(int position) => position;

    private static int Before(int position) => position - 1;

    private int Value(int k) => k == 0 ? RegisterHistory.InitialState : _columns.Writes[_effects[k]];

    private List<int> MissesOf(int value)
    {
        if (!_missesOf.TryGetValue(value, out var misses))
            _missesOf[value] = misses = [];
        return misses;
    }

    /// <summary>
    /// The time in which a value was certainly current: from the first return of an operation that wrote, read or replaced it to the last
    /// invocation of one that read or replaced it.
    /// </summary>
    private (int FirstReturned, int LastInvoked) CertainStay(int k)
    {
        var (firstReturned, lastInvoked) = (_effects[k], _effects[k]);
        foreach (var operation in (int[])[.. _chains.Reads(Value(k)), _chains.Successor(Value(k))])
        {
            _deadline.Tick();
            if (operation == RegisterColumns.NoOperation)
                continue;
            if (_columns.CompletedAt(operation) < _columns.CompletedAt(firstReturned))
                firstReturned = operation;
            if (_columns.InvokedAt(operation) > _columns.InvokedAt(lastInvoked))
                lastInvoked = operation;
        }

        return (firstReturned, lastInvoked);
    }

    /// <summary>The latest moment at which each value can start, given its operations and all later ones.</summary>
    private int[] LatestBeginnings()
    {
        var latest = new int[_effects.Count];
        var soonest = Never;
        for (var k = _effects.Count - 1; k > 0; k--)
        {
            _deadline.Tick();
            soonest = Math.Min(soonest, Before(_columns.CompletedAt(_effects[k])));
            foreach (var read in _chains.Reads(Value(k)))
            {
                _deadline.Tick();
                soonest = Math.Min(soonest, Before(_columns.CompletedAt(read)));
            }

            latest[k] = soonest;
        }

        return latest;
    }

    private int LatestInvocation(int k)
    {
        var latest = After(_columns.InvokedAt(_effects[k]));
        foreach (var read in _chains.Reads(Value(k)))
        {
            _deadline.Tick();
            latest = Math.Max(latest, After(_columns.InvokedAt(read)));
        }

        return latest;
    }

    private void PlaceReads(int k)
    {
        foreach (var read in _chains.Reads(Value(k)))
        {
            _deadline.Tick();
            _placed.Add((Math.Max(_begins[k], After(_columns.InvokedAt(read))), (k * RanksPerValue) + 1, read));
        }
    }

    /// <summary>Places the failed cas that expected a value: before the value started if possible, otherwise after it ended.</summary>
    /// <returns>The latest moment at which the value can end because of them.</returns>
    private int PlaceMisses(int k)
    {
        var goes = Never;
        if (!_missesOf.Remove(Value(k), out var misses))
            return goes;
        foreach (var miss in misses)
        {
            _deadline.Tick();
            var (first, last) = (After(_columns.InvokedAt(miss)), Before(_columns.CompletedAt(miss)));
            if (k > 0 && first <= _begins[k])
            {
                _placed.Add((first, (k * RanksPerValue) - 1, miss));
                continue;
            }

            _placed.Add((last, ((k + 1) * RanksPerValue) + 1, miss));
            goes = Math.Min(goes, last);
        }

        return goes;
    }

    /// <summary>
    /// Builds the final order. The remaining failed cas operations expected a value that never occurred, so they fit at any moment.
    /// </summary>
    private int[] Ordered()
    {
        for (var i = 0; i < _columns.CertainCount; i++)
        {
            _deadline.Tick();
            if (_columns.IsBlindMiss(i) && _missesOf.ContainsKey(_columns.Forbids[i]))
                _placed.Add((After(_columns.InvokedAt(i)), 0, i));
        }

        var order = RadixSort.Order(_placed.Count, i => _placed[i].Rank, _deadline);

        // The initial value starts at -1, so the key is shifted by one.
        RadixSort.Sort(order, i => 1L + _placed[i].Instant, _deadline);
        return [.. order.Select(i => _placed[i].Operation)];
    }
}
