namespace RaftTorture.Checking.Transactions;

/// <summary>Finds a probable order of the writes to each register. Reads of registers do not show it.</summary>
internal static class RegisterOrders
{
    /// <summary>Orders the writes of each key as the transactions probably took effect (<see cref="SerialOrderHeuristic"/>).</summary>
    public static ProbableOrders Of(TransactionTable table, Deadline deadline) => InOrder(table, new SerialOrderHeuristic(table, deadline).Run());

    /// <summary>Orders the writes of each key by the given order of transactions.</summary>
    public static ProbableOrders InOrder(TransactionTable table, List<int> order)
    {
        var counts = new int[table.Keys.Count];
        foreach (var write in WritesOf(table, order))
            counts[table.Key[write]]++;
        var writes = Array.ConvertAll(counts, count => new int[count]);
        Array.Clear(counts);
        foreach (var write in WritesOf(table, order))
            writes[table.Key[write]][counts[table.Key[write]]++] = write;
        return new ProbableOrders(writes, new int[writes.Length]);
    }

    private static IEnumerable<int> WritesOf(TransactionTable table, IEnumerable<int> transactions)
    {
        foreach (var transaction in transactions)
        {
            for (var operation = table.First[transaction]; operation < table.First[transaction + 1]; operation++)
            {
                if (table.IsWrite[operation])
                    yield return operation;
            }
        }
    }

    /// <summary>Finds for each read the write that it returned, and reports values that nobody wrote.</summary>
    /// <param name="anomalies">Receives the anomalies; null if they were already reported.</param>
    /// <param name="used">See <see cref="VersionOrders"/>.</param>
    public static VersionOrders Place(TransactionTable table, int[][] writes, AnomalyLog? anomalies, Deadline deadline, VersionOrders? used = null)
    {
        var versions = new VersionOrders(table, writes, used);
        for (var read = 0; read < table.First[^1]; read++)
        {
            deadline.Tick();
            if (table.Read[read] is null)
                continue;
            var source = versions.Source[read];
            if (table.Value[read] == TransactionTable.None)
                versions.Version[read] = 0;
            else if (source == TransactionTable.None)
                ReportGarbage(table, read, anomalies);
            else if (versions.Position[source] > 0)
                versions.Version[read] = versions.Position[source];
        }

        return versions;
    }

    private static void ReportGarbage(TransactionTable table, int read, AnomalyLog? anomalies) =>
        anomalies?.Report(ViolationClass.GarbageRead, () => new Anomaly(
            ViolationClass.GarbageRead,
            [table.TransactionOf[read]],
            [TransactionWords.Unwritten(table, read, table.Read[read]!)]));
}

/// <summary>
/// Guesses a serial order by replaying transactions on registers. Each transaction takes effect as late as possible: when it ends, or when
/// another one reads its write. Readers of a value take effect before it is overwritten. If the history is valid, this order is mostly
/// right.
/// </summary>
/// <remarks>
/// A transaction with unknown outcome whose write was read takes effect when its client gave up, or later if the values that it overwrites
/// were still being read. Waiting for its first reader instead could place it thousands of transactions too late if keys are rarely read.
/// </remarks>
internal sealed class SerialOrderHeuristic
{
    private readonly TransactionTable _table;
    private readonly Deadline _deadline;
    private readonly bool[] _isBegun;
    private readonly List<int> _order;

    /// <summary>For each key the last write so far.</summary>
    private readonly int[] _current;

    /// <summary>
    /// Linked lists of readers: for each write its first reader, and for each read the next read of the same value. A key's initial value
    /// has the index that <see cref="Version"/> returns.
    /// </summary>
    private readonly int[] _firstReader;
    private readonly int[] _nextReader;

    /// <summary>
    /// For each write, when its last reader began. A key's initial value has the index that <see cref="Version"/> returns.
    /// </summary>
    private readonly int[] _neededAt;

    /// <summary>
    /// For each key, its committed writes in order of invocation, and how many at the front have been performed. Uncommitted writes are
    /// left out, because they may never be performed.
    /// </summary>
    private readonly List<int>[] _writes;
    private readonly int[] _done;
    private int _now;

    public SerialOrderHeuristic(TransactionTable table, Deadline deadline)
    {
        (_table, _deadline) = (table, deadline);
        _isBegun = new bool[table.Count];
        _order = new List<int>(table.Count);
        _current = new int[table.Keys.Count];
        _firstReader = new int[table.Key.Length + table.Keys.Count];
        _nextReader = new int[table.Key.Length];
        _neededAt = new int[table.Key.Length + table.Keys.Count];
        _writes = [.. Enumerable.Range(0, table.Keys.Count).Select(_ => new List<int>())];
        _done = new int[table.Keys.Count];
        Array.Fill(_current, TransactionTable.None);
        Array.Fill(_firstReader, TransactionTable.None);
        for (var read = 0; read < table.First[^1]; read++)
        {
            deadline.Tick();
            if (table.IsWrite[read] && table.CommittedAt[table.TransactionOf[read]] != Call.Never)
                _writes[table.Key[read]].Add(read);
            if (table.Read[read] is null)
                continue;
            var source = table.Sources[read];
            var version = Version(source, table.Key[read]);
            (_nextReader[read], _firstReader[version]) = (_firstReader[version], read);
            _neededAt[version] = Math.Max(_neededAt[version], table.BeganAt[table.TransactionOf[read]]);
        }
    }

    /// <returns>The transactions in order, without uncommitted ones whose writes nobody read.</returns>
    /// <exception cref="DeadlineException">The time limit was reached.</exception>
    public List<int> Run()
    {
        var unknown = SeenUnknown();
        foreach (var transaction in _table.Committed)
        {
            PerformUnknown(unknown, _table.CommittedAt[transaction]);
            _now = _table.CommittedAt[transaction];
            Perform(transaction);
        }

        // A write that was read took effect, even if its transaction began after the read had ended and never ended itself.
        _now = int.MaxValue;
        for (var write = 0; write < _table.First[^1]; write++)
        {
            if (_firstReader[write] != TransactionTable.None)
                Perform(_table.TransactionOf[write]);
        }

        return _order;
    }

    /// <summary>The transactions of unknown outcome of which a write was read, by the time at which their clients gave up.</summary>
    private PriorityQueue<int, int> SeenUnknown()
    {
        var unknown = new PriorityQueue<int, int>();
        for (var transaction = 0; transaction < _table.Count; transaction++)
        {
            _deadline.Tick();
            if (_table.Calls[transaction] is not { IsUnknown: true } call)
                continue;
            var isSeen = false;
            for (var write = _table.First[transaction]; write < _table.First[transaction + 1]; write++)
                isSeen |= _table.IsWrite[write] && _firstReader[write] != TransactionTable.None;
            if (isSeen)
                unknown.Enqueue(transaction, call.InvokedAt + (int)((call.Completion?.Index ?? call.Invocation.Index) - call.Invocation.Index));
        }

        return unknown;
    }

    private void PerformUnknown(PriorityQueue<int, int> unknown, int until)
    {
        while (unknown.TryPeek(out var transaction, out var at) && at < until)
        {
            _deadline.Tick();
            unknown.Dequeue();
            var neededAt = at;
            for (var write = _table.First[transaction]; write < _table.First[transaction + 1]; write++)
            {
                if (_table.IsWrite[write])
                    neededAt = Math.Max(neededAt, _neededAt[Version(_current[_table.Key[write]], _table.Key[write])]);
            }

            _now = at;
            if (neededAt == at)
                Perform(transaction);
            else if (!_isBegun[transaction])
                unknown.Enqueue(transaction, neededAt);
        }
    }

    private int Version(int write, int key) => write == TransactionTable.None ? _table.Key.Length + key : write;

    private void Perform(int transaction)
    {
        _deadline.Tick();
        if (_isBegun[transaction] || _table.BeganAt[transaction] > _now || _table.Calls[transaction].Outcome == Histories.EventType.Fail)
            return;
        _isBegun[transaction] = true;
        var (start, end) = (_table.First[transaction], _table.First[transaction + 1]);
        for (var read = start; read < end; read++)
        {
            if (_table.Sources[read] is not TransactionTable.None and var source)
                Perform(_table.TransactionOf[source]);
        }

        for (var write = start; write < end; write++)
        {
            if (!_table.IsWrite[write])
                continue;
            PerformOverwritten(_table.Key[write], _neededAt[write]);
            PerformReaders(_table.Key[write]);
        }

        _order.Add(transaction);
        for (var write = start; write < end; write++)
        {
            if (_table.IsWrite[write])
                _current[_table.Key[write]] = write;
        }
    }

    /// <summary>Performs the writes that end before the last reader of a new value begins, because they must precede that value.</summary>
    private void PerformOverwritten(int key, int neededAt)
    {
        var writes = _writes[key];
        while (_done[key] < writes.Count && _isBegun[_table.TransactionOf[writes[_done[key]]]])
            _done[key]++;
        for (var i = _done[key]; i < writes.Count && _table.BeganAt[_table.TransactionOf[writes[i]]] < _now; i++)
        {
            if (_table.CommittedAt[_table.TransactionOf[writes[i]]] < neededAt)
                Perform(_table.TransactionOf[writes[i]]);
        }
    }

    /// <summary>
    /// Performs the readers of the current value before it is overwritten. It repeats because one of them may overwrite the value too.
    /// </summary>
    private void PerformReaders(int key)
    {
        int current;
        do
        {
            current = _current[key];
            for (var read = _firstReader[Version(current, key)]; read != TransactionTable.None; read = _nextReader[read])
                Perform(_table.TransactionOf[read]);
        }
        while (_current[key] != current);
    }
}
