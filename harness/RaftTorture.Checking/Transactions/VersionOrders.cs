namespace RaftTorture.Checking.Transactions;

/// <summary>In which order the writes of each key took effect, as far as that is known, and which of them each read returned.</summary>
internal sealed class VersionOrders
{
    private readonly TransactionTable _table;
    private readonly int[] _start;
    private readonly int[] _writes;
    private readonly bool[] _hasHappened;

    /// <param name="orders">
    /// For each key its writes in order, as micro-operations. <see cref="TransactionTable.None"/> stands for an element that does not count.
    /// </param>
    /// <param name="used">An earlier instance whose memory is reused. That instance becomes invalid.</param>
    public VersionOrders(TransactionTable table, IReadOnlyList<int[]> orders, VersionOrders? used = null)
    {
        _table = table;
        Position = used?.Position ?? new int[table.Key.Length];
        Version = used?.Version ?? new int[table.Key.Length];
        Array.Clear(Position);
        Array.Fill(Version, TransactionTable.None);
        if (table.Objects == TransactionObjects.Registers)
        {
            Source = table.Sources;
        }
        else
        {
            Source = used?.Source ?? new int[table.Key.Length];
            Array.Fill(Source, TransactionTable.None);
        }

        _start = used?._start ?? new int[orders.Count + 1];
        for (var key = 0; key < orders.Count; key++)
            _start[key + 1] = _start[key] + orders[key].Length;
        _writes = used?._writes.Length == _start[^1] ? used._writes : new int[_start[^1]];
        _hasHappened = used?._hasHappened ?? new bool[table.Count];
        for (var i = 0; i < table.Count; i++)
            _hasHappened[i] = table.CommittedAt[i] != Call.Never;
        for (var key = 0; key < orders.Count; key++)
        {
            orders[key].CopyTo(_writes, _start[key]);
            for (var i = 0; i < orders[key].Length; i++)
            {
                if (orders[key][i] is not TransactionTable.None and var write)
                {
                    Position[write] = i + 1;
                    Saw(write);
                }
            }
        }
    }

    /// <summary>For each write its place in the order of its key, from 1; 0 if nothing shows it, so that it comes after all others.</summary>
    public int[] Position { get; }

    /// <summary>For each read how many writes of the order it had seen; <see cref="TransactionTable.None"/> if it fits none of the places.</summary>
    public int[] Version { get; }

    /// <summary>For each read the write that it returned, or the last one of a list; <see cref="TransactionTable.None"/> if there is none.</summary>
    public int[] Source { get; }

    /// <summary>How many versions of the key are ordered.</summary>
    public int LengthOf(int key) => _start[key + 1] - _start[key];

    /// <summary>Whether the transaction took effect: it committed, or somebody saw a write of it although its outcome is unknown.</summary>
    public bool HasHappened(int transaction) => _hasHappened[transaction];

    /// <summary>Notes that a write was read.</summary>
    public void Saw(int write)
    {
        var transaction = _table.TransactionOf[write];
        if (!_hasHappened[transaction])
            _hasHappened[transaction] = _table.Calls[transaction].Outcome != EventType.Fail;
    }

    /// <summary>Whether an operation is the first write of its transaction in the order of its key.</summary>
    public bool IsFirstOf(int transaction, int operation)
    {
        for (var other = _table.First[transaction]; other < _table.First[transaction + 1] && Position[operation] > 0; other++)
        {
            if (_table.Key[other] == _table.Key[operation] && Position[other] > 0 && Position[other] < Position[operation])
                return false;
        }

        return Position[operation] > 0;
    }

    /// <summary>The write at a place of the order, from 1; <see cref="TransactionTable.None"/> if it does not count.</summary>
    public int WriteAt(int key, int position) => _writes[_start[key] + position - 1];

    /// <summary>
    /// The last write at or before a place of the order whose transaction took effect; <see cref="TransactionTable.None"/> if there is none.
    /// </summary>
    public int AtOrBefore(int key, int position)
    {
        while (position > 0 && !Counts(WriteAt(key, position)))
            position--;
        return position == 0 ? TransactionTable.None : WriteAt(key, position);
    }

    /// <summary>
    /// The first write after a place of the order whose transaction took effect; <see cref="TransactionTable.None"/> if there is none.
    /// </summary>
    public int After(int key, int position)
    {
        for (position++; position <= LengthOf(key); position++)
        {
            if (Counts(WriteAt(key, position)))
                return WriteAt(key, position);
        }

        return TransactionTable.None;
    }

    private bool Counts(int write) => write != TransactionTable.None && _hasHappened[_table.TransactionOf[write]];
}
