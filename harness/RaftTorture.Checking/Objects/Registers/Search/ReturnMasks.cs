namespace RaftTorture.Checking.Objects.Registers.Search;

/// <summary>
/// A register's operations, prepared for <see cref="BitmaskSearch"/>. The certain operations are numbered in order of return. While one of
/// them is due, bit i of a mask stands for the operation that returns i places later.
/// </summary>
internal sealed class ReturnMasks
{
    /// <summary>The number of bits in a mask.</summary>
    public const int MostOpen = 64;

    private readonly RegisterColumns _columns;
    private readonly Deadline _deadline;
    private readonly int[] _unknown;
    private readonly int[] _twin;

    // By value: the unknown operations that write it, and the unknown cas that expect it. Null if there are none.
    private ulong[]? _unknownWriters;
    private ulong[]? _unknownCas;

    private ReturnMasks(RegisterColumns columns, Deadline deadline)
    {
        (_columns, _deadline, Count) = (columns, deadline, columns.CertainCount);
        (Operation, OpenUnknown, LastUse) = (new int[Count], new int[Count], new int[columns.ValueCount]);
        (Open, OpenReads, OpenWrites) = (new ulong[Count], new ulong[Count], new ulong[Count]);
        var mostUnknown = Math.Min(columns.Count - Count, MostOpen);
        (_unknown, _twin) = (new int[mostUnknown], new int[mostUnknown]);
    }

    /// <summary>The number of operations that took effect.</summary>
    public int Count { get; }

    /// <summary>By return: the operation.</summary>
    public int[] Operation { get; }

    /// <summary>By return: the operations that can be placed while this one is due.</summary>
    public ulong[] Open { get; }

    /// <summary>By return: the open operations that change nothing.</summary>
    public ulong[] OpenReads { get; }

    /// <summary>By return: the open operations that are plain writes.</summary>
    public ulong[] OpenWrites { get; }

    /// <summary>By return: how many unknown operations can be placed while this one is due.</summary>
    public int[] OpenUnknown { get; }

    /// <summary>For each value, the last return of an operation that can distinguish it from other values; -1 if there is none.</summary>
    public int[] LastUse { get; }

    public int UnknownCount { get; private set; }

    /// <summary>The unknown operations whose effect matters, by invocation.</summary>
    public ReadOnlySpan<int> Unknown => _unknown.AsSpan(0, UnknownCount);

    /// <summary>For each unknown operation, the previous one with the same effect, or -1.</summary>
    public ReadOnlySpan<int> Twin => _twin.AsSpan(0, UnknownCount);

    /// <summary>A mask of the unknown operations that write the value.</summary>
    public ulong UnknownWriters(int value) => _unknownWriters?[value] ?? 0;

    /// <summary>A mask of the unknown cas operations that expect the value.</summary>
    public ulong UnknownCas(int expected) => _unknownCas?[expected] ?? 0;

    /// <returns>Null if too many operations overlap, or are unknown.</returns>
    public static ReturnMasks? Of(RegisterColumns columns, Deadline deadline)
    {
        var masks = new ReturnMasks(columns, deadline);
        return masks.TrySort() && masks.TryFindOpen() && masks.TryFindUnknown() ? masks : null;
    }

    /// <summary>Insertion sort: operations are already ordered by invocation, so each moves by at most as many places as others are open.</summary>
    private bool TrySort()
    {
        for (var i = 0; i < Count; i++)
        {
            _deadline.Tick();
            var (at, end) = (i, _columns.CompletedAt(i));
            for (; at > 0 && _columns.CompletedAt(Operation[at - 1]) > end; at--)
                Operation[at] = Operation[at - 1];
            Operation[at] = i;
            if (i - at >= MostOpen)
                return false;
        }

        return true;
    }

    private bool TryFindOpen()
    {
        var returnOf = new int[Count];
        for (var place = 0; place < Count; place++)
            returnOf[Operation[place]] = place;
        Array.Fill(LastUse, -1);
        for (var (i, first) = (0, 0); i < Count; i++)
        {
            _deadline.Tick();
            while (_columns.CompletedAt(Operation[first]) < _columns.InvokedAt(i))
                first++;
            var last = returnOf[i];
            if (last - first >= MostOpen)
                return false;
            AddOpen(i, first, last);
            Use(_columns.Requires[i], last);
            Use(_columns.Forbids[i], last);
        }

        return true;

        void AddOpen(int operation, int first, int last)
        {
            for (var due = first; due <= last; due++)
                Open[due] |= 1UL << (last - due);
            if (!_columns.IsPure(operation) && !_columns.IsBlindWrite(operation))
                return;
            var ofKind = _columns.IsPure(operation) ? OpenReads : OpenWrites;
            for (var due = first; due <= last; due++)
                ofKind[due] |= 1UL << (last - due);
        }

        void Use(int value, int last)
        {
            if (value >= 0)
                LastUse[value] = Math.Max(LastUse[value], last);
        }
    }

    private bool TryFindUnknown()
    {
        for (var i = Count; i < _columns.Count; i++)
        {
            if (_columns.IsCas(i))
                LastUse[_columns.Requires[i]] = int.MaxValue;
        }

        var due = 0;
        for (var i = Count; i < _columns.Count; i++)
        {
            _deadline.Tick();
            if (LastUse[_columns.Writes[i]] < 0 && !_columns.HasBlindMisses)
                continue;
            if (UnknownCount == MostOpen)
                return false;
            for (; due < Count && _columns.CompletedAt(Operation[due]) < _columns.InvokedAt(i); due++)
                OpenUnknown[due] = UnknownCount;
            (_unknownWriters ??= new ulong[_columns.ValueCount])[_columns.Writes[i]] |= 1UL << UnknownCount;
            if (_columns.IsCas(i))
                (_unknownCas ??= new ulong[_columns.ValueCount])[_columns.Requires[i]] |= 1UL << UnknownCount;
            _twin[UnknownCount] = TwinOf(i);
            _unknown[UnknownCount++] = i;
        }

        OpenUnknown.AsSpan(due).Fill(UnknownCount);
        return true;
    }

    private int TwinOf(int operation)
    {
        for (var number = UnknownCount - 1; number >= 0; number--)
        {
            var other = _unknown[number];
            if (_columns.Writes[other] == _columns.Writes[operation] && _columns.Requires[other] == _columns.Requires[operation])
                return number;
        }

        return -1;
    }
}
