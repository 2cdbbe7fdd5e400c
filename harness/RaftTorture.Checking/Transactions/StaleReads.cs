namespace RaftTorture.Checking.Transactions;

/// <summary>
/// Finds in one pass a read of a register whose value had been overwritten before it began. Such a read is on a cycle with all transactions since that
/// value was written, which may be too many to solve.
/// </summary>
internal sealed class StaleReads
{
    private const int None = TransactionTable.None;

    private readonly TransactionTable _table;

    /// <summary>For each key the writer that began last, of those that have committed so far.</summary>
    private readonly int[] _lastWriter;

    /// <summary>
    /// For each transaction, the first transaction whose commit proves that it took effect: itself, or a reader of its write.
    /// </summary>
    private readonly int[] _provenBy;

    private StaleReads(TransactionTable table)
    {
        (_table, _lastWriter, _provenBy) = (table, new int[table.Keys.Count], new int[table.Count]);
        Array.Fill(_lastWriter, None);
        Array.Fill(_provenBy, None);
    }

    /// <returns>The transactions that show the first stale read, in order of invocation; null if there is none.</returns>
    public static List<int>? Find(TransactionTable table, Deadline deadline)
    {
        var (reads, ended) = (new StaleReads(table), 0);
        for (var transaction = 0; transaction < table.Count; transaction++)
        {
            deadline.Tick();
            for (; ended < table.Committed.Length && table.CommittedAt[table.Committed[ended]] < table.BeganAt[transaction]; ended++)
                reads.Commit(table.Committed[ended]);
            if (table.CommittedAt[transaction] != Call.Never && reads.FindIn(transaction) is { } found)
                return [.. found.Distinct().Order()];
        }

        return null;
    }

    private void Commit(int transaction)
    {
        Prove(transaction);
        for (var operation = _table.First[transaction]; operation < _table.First[transaction + 1]; operation++)
        {
            if (_table.IsWrite[operation])
                _lastWriter[_table.Key[operation]] = Math.Max(_lastWriter[_table.Key[operation]], transaction);
            else if (_table.Sources[operation] is not None and var source)
                Prove(_table.TransactionOf[source]);
        }

        void Prove(int writer) => _provenBy[writer] = _provenBy[writer] == None ? transaction : _provenBy[writer];
    }

    private int[]? FindIn(int reader)
    {
        for (var read = _table.First[reader]; read < _table.First[reader + 1]; read++)
        {
            var overwriter = _lastWriter[_table.Key[read]];
            if (_table.IsWrite[read] || overwriter == None)
                continue;
            if (_table.Sources[read] == None)
                return [overwriter, reader];
            var writer = _table.TransactionOf[_table.Sources[read]];
            if (_provenBy[writer] is not None and var proof && _table.CommittedAt[proof] < _table.BeganAt[overwriter])
                return [writer, proof, overwriter, reader];
        }

        return null;
    }
}
