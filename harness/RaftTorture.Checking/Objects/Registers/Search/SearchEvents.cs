namespace RaftTorture.Checking.Objects.Registers.Search;

/// <summary>
/// The invocations and returns of one register in real-time order, numbered from 0, with facts about each value that are computed before
/// the search. Unknown operations whose effect no operation can see are omitted; the others never return.
/// </summary>
internal sealed class SearchEvents
{
    /// <summary>The return of an unknown operation, or the last observation of a value that may be observed at any time.</summary>
    public const int Never = int.MaxValue;

    private readonly int[] _entries;
    private readonly int[] _lastObserved;
    private readonly int[] _lastDemand;
    private readonly bool[] _hasOneOrigin;
    private readonly bool _deadValues;
    private readonly Deadline _deadline;

    public SearchEvents(RegisterColumns columns, PruningRules rules, Deadline deadline)
    {
        (Columns, _deadline) = (columns, deadline);
        _deadValues = rules.DeadValues;
        CalledAt = new int[columns.Count];
        ReturnsAt = new int[columns.Count];
        _entries = InRealTime(LastObserved(columns.CompletedAt), LastBlindMissBy(columns.CompletedAt));
        LastBlindMiss = LastBlindMissBy(i => ReturnsAt[i]);
        _lastObserved = LastObserved(i => ReturnsAt[i]);
        _lastDemand = LastDemand();
        _hasOneOrigin = FindSingleOrigins();
    }

    public RegisterColumns Columns { get; }

    public int Count => _entries.Length;

    /// <summary>The event number of each invocation; -1 if the operation was omitted.</summary>
    public int[] CalledAt { get; }

    public int[] ReturnsAt { get; }

    /// <summary>
    /// The return of the last failed cas that does not report the value it found; -1 if there is none. Until then, all values remain
    /// distinguishable.
    /// </summary>
    public int LastBlindMiss { get; }

    /// <summary>The common state of all values that no remaining operation can distinguish.</summary>
    public int DeadState => Columns.ValueCount;

    /// <returns>The operation, and whether the event is its return.</returns>
    public (int Operation, bool IsReturn) At(int time) => _entries[time] < 0 ? (~_entries[time], true) : (_entries[time], false);

    public int ReturnsBefore(int time)
    {
        var count = 0;
        for (var before = 0; before < time; before++)
            count += _entries[before] < 0 ? 1 : 0;
        return count;
    }

    /// <summary>The state that a value is treated as after an event.</summary>
    public int StateAfter(int time, int state) =>
        _deadValues && state != DeadState && _lastObserved[state] <= time ? DeadState : state;

    /// <summary>The last event at which it can matter whether an unknown operation took effect.</summary>
    public int LastUse(int unknown) => _deadValues ? Math.Max(_lastObserved[Columns.Writes[unknown]], LastBlindMiss) : Never;

    /// <summary>Whether the value cannot be written again, and a certain operation that found it is invoked after this event.</summary>
    public bool IsAwaitedAfter(int time, int state) => state != DeadState && _hasOneOrigin[state] && _lastDemand[state] > time;

    /// <summary>Whether the value cannot be written again.</summary>
    public bool HasOneOrigin(int state) => state != DeadState && _hasOneOrigin[state];

    private int[] InRealTime(int[] lastObserved, int lastBlindMiss)
    {
        var entries = new List<int>(2 * Columns.Count);
        for (var i = 0; i < Columns.Count; i++)
        {
            _deadline.Tick();
            CalledAt[i] = -1;
            ReturnsAt[i] = Never;
            var lastUse = Columns.IsCertain(i) || !_deadValues ? Never : Math.Max(lastObserved[Columns.Writes[i]], lastBlindMiss);
            if (lastUse <= Columns.InvokedAt(i))
                continue;
            entries.Add(i);
            if (Columns.IsCertain(i))
                entries.Add(~i);
        }

        int[] sorted = [.. entries];
        RadixSort.Sort(sorted, entry => entry < 0 ? Columns.CompletedAt(~entry) : Columns.InvokedAt(entry), _deadline);
        for (var time = 0; time < sorted.Length; time++)
        {
            _deadline.Tick();
            if (sorted[time] < 0)
                ReturnsAt[~sorted[time]] = time;
            else
                CalledAt[sorted[time]] = time;
        }

        return sorted;
    }

    /// <summary>
    /// The last observation of each value. The expected value of an unknown cas counts as observed for as long as its new value is.
    /// </summary>
    private int[] LastObserved(Func<int, int> returnOf)
    {
        var last = new int[Columns.ValueCount];
        Array.Fill(last, -1);
        for (var i = 0; i < Columns.CertainCount; i++)
        {
            _deadline.Tick();
            foreach (var value in (ReadOnlySpan<int>)[Columns.Requires[i], Columns.Forbids[i]])
            {
                if (value >= 0)
                    last[value] = Math.Max(last[value], returnOf(i));
            }
        }

        var lastBlindMiss = LastBlindMissBy(returnOf);
        for (var isStable = false; !isStable;)
        {
            isStable = true;
            for (var i = Columns.CertainCount; i < Columns.Count; i++)
            {
                _deadline.Tick();
                var use = Math.Max(last[Columns.Writes[i]], lastBlindMiss);
                if (!Columns.IsCas(i) || last[Columns.Requires[i]] >= use)
                    continue;
                last[Columns.Requires[i]] = use;
                isStable = false;
            }
        }

        return last;
    }

    private int LastBlindMissBy(Func<int, int> returnOf)
    {
        if (!Columns.HasBlindMisses)
            return -1;
        var last = -1;
        for (var i = 0; i < Columns.CertainCount; i++)
        {
            _deadline.Tick();
            if (Columns.IsBlindMiss(i))
                last = Math.Max(last, returnOf(i));
        }

        return last;
    }

    private int[] LastDemand()
    {
        var last = new int[Columns.ValueCount];
        Array.Fill(last, -1);
        for (var i = 0; i < Columns.CertainCount; i++)
        {
            _deadline.Tick();
            if (Columns.Requires[i] != RegisterOperation.Anything)
                last[Columns.Requires[i]] = Math.Max(last[Columns.Requires[i]], CalledAt[i]);
        }

        return last;
    }

    private bool[] FindSingleOrigins()
    {
        var origins = new int[Columns.ValueCount];
        origins[RegisterHistory.InitialState] = 1;
        for (var i = 0; i < Columns.Count; i++)
        {
            _deadline.Tick();
            if (!Columns.IsPure(i) && CalledAt[i] >= 0)
                origins[Columns.Writes[i]]++;
        }

        return [.. origins.Select(count => count <= 1)];
    }
}
