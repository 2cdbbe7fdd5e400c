namespace RaftTorture.Checking.Transactions;

/// <summary>
/// Finds the anomalies that a single read and its write show: reads of uncommitted writes, and reads that contradict their own transaction.
/// </summary>
internal sealed class LocalAnomalies(TransactionTable table, VersionOrders versions, AnomalyLog anomalies)
{
    public void Find(Deadline deadline)
    {
        var firstAborted = FirstAborted(deadline);
        for (var operation = 0; operation < table.First[^1]; operation++)
        {
            deadline.Tick();
            if (table.Read[operation] is null)
                continue;
            FindAborted(operation, firstAborted);
            FindIntermediate(operation);
            FindInternal(operation);
        }
    }

    /// <summary>Finds transactions that read the same version of a key and both wrote to it. They are always on a cycle too.</summary>
    public void FindLostUpdates(Deadline deadline)
    {
        var first = new Dictionary<(int Key, int Version), int>();
        for (var read = 0; read < table.First[^1]; read++)
        {
            deadline.Tick();
            var key = table.Key[read];
            if (table.Read[read] is null || versions.Version[read] == TransactionTable.None || !IsFirstOf(key, read) || WriteAfter(read) is not { } write)
                continue;
            if (first.TryAdd((key, versions.Version[read]), read))
                continue;
            var other = first[(key, versions.Version[read])];
            Report(
                ViolationClass.LostUpdate,
                () => $"{TransactionWords.Process(table, other)} and {TransactionWords.Process(table, read)} both read {table.Read[read]!.Shown()} from {TransactionWords.Key(table, read)}, and then {TransactionWords.Wrote(table)} {TransactionWords.Value(table, WriteAfter(other)!.Value)} and {TransactionWords.Value(table, write)}",
                other,
                read);
        }
    }

    private bool IsFirstOf(int key, int operation)
    {
        for (var earlier = table.First[table.TransactionOf[operation]]; earlier < operation; earlier++)
        {
            if (table.Key[earlier] == key)
                return false;
        }

        return true;
    }

    private int? WriteAfter(int read)
    {
        for (var later = read + 1; later < table.First[table.TransactionOf[read] + 1]; later++)
        {
            if (table.IsWrite[later] && table.Key[later] == table.Key[read])
                return later;
        }

        return null;
    }

    /// <returns>For each key the first place in its order whose write failed; <see cref="int.MaxValue"/> if there is none.</returns>
    private int[] FirstAborted(Deadline deadline)
    {
        var first = new int[table.Keys.Count];
        Array.Fill(first, int.MaxValue);
        for (var write = 0; write < table.First[^1]; write++)
        {
            deadline.Tick();
            if (versions.Position[write] == 0)
                continue;
            FindSwapped(write);
            if (table.Calls[table.TransactionOf[write]].Outcome != EventType.Fail)
                continue;
            ref var aborted = ref first[table.Key[write]];
            aborted = Math.Min(aborted, versions.Position[write]);
            FindDirtyUpdate(write);
        }

        return first;
    }

    /// <summary>Finds two appends of one transaction that reads show in the opposite order.</summary>
    private void FindSwapped(int write)
    {
        if (table.Objects == TransactionObjects.Registers)
            return;
        for (var later = write + 1; later < table.First[table.TransactionOf[write] + 1]; later++)
        {
            if (table.IsWrite[later] && table.Key[later] == table.Key[write] && versions.Position[later] is > 0 and var position && position < versions.Position[write])
            {
                ReportSwapped(write, later);
                return;
            }
        }
    }

    private void FindDirtyUpdate(int aborted)
    {
        var key = table.Key[aborted];
        var next = versions.Position[aborted];
        while (versions.After(key, next) is not TransactionTable.None and var write)
        {
            if (table.Calls[table.TransactionOf[write]].IsOk)
            {
                ReportDirtyUpdate(aborted, write);
                return;
            }

            next = versions.Position[write];
        }
    }

    private void FindAborted(int read, int[] firstAborted)
    {
        var key = table.Key[read];
        var aborted = versions.Version[read] >= firstAborted[key] ? versions.WriteAt(key, firstAborted[key]) : versions.Source[read];
        if (aborted != TransactionTable.None && table.Calls[table.TransactionOf[aborted]].Outcome == EventType.Fail)
            ReportAborted(read, aborted);
    }

    private void FindIntermediate(int read)
    {
        var source = versions.Source[read];
        if (source == TransactionTable.None)
            return;

        // A transaction sees its own writes before its later ones, but never an append without those before it.
        var isOwn = table.TransactionOf[source] == table.TransactionOf[read];
        for (var other = table.First[table.TransactionOf[source]]; other < table.First[table.TransactionOf[source] + 1]; other++)
        {
            if (!table.IsWrite[other] || table.Key[other] != table.Key[source] || (isOwn && other >= source)
                || !IsMissed(read, source, other))
                continue;
            ReportIntermediate(read, source, other);
            return;
        }
    }

    /// <summary>Whether a read lacks another write of the transaction from which it read. A list may lack one that came earlier.</summary>
    private bool IsMissed(int read, int source, int other) => table.Objects == TransactionObjects.Registers || versions.Version[read] == TransactionTable.None
        ? other > source
        : versions.Position[other] == 0 || versions.Position[other] > versions.Version[read];

    /// <summary>Compares a read with what its own transaction read or wrote before, and wrote later.</summary>
    private void FindInternal(int read)
    {
        var (key, transaction) = (table.Key[read], table.TransactionOf[read]);
        var (before, writes) = (TransactionTable.None, 0);
        for (var earlier = read - 1; earlier >= table.First[transaction] && before == TransactionTable.None; earlier--)
        {
            if (table.Key[earlier] != key)
                continue;
            if (!table.IsWrite[earlier])
                before = earlier;
            else if (writes++ == 0 && table.Objects == TransactionObjects.Registers)
                before = earlier;
        }

        if ((before != TransactionTable.None || writes > 0) && !Follows(read, before, writes))
            ReportInternal(read);
        for (var later = read + 1; later < table.First[transaction + 1]; later++)
        {
            if (table.IsWrite[later] && table.Key[later] == key && Shows(read, later))
            {
                ReportFuture(read, later);
                return;
            }
        }
    }

    // Reporting has separate methods, because a method that contains a closure allocates it on every call.
    private void ReportAborted(int read, int aborted) => Report(
        ViolationClass.AbortedRead,
        () => $"{TransactionWords.Process(table, read)} read {TransactionWords.Value(table, aborted)} from {TransactionWords.Key(table, read)}, but the transaction of {TransactionWords.Process(table, aborted)} that {TransactionWords.Wrote(table)} it failed",
        read,
        aborted);

    private void ReportIntermediate(int read, int source, int other) => Report(
        ViolationClass.IntermediateRead,
        () =>
        {
            var (reader, key) = (TransactionWords.Process(table, read), TransactionWords.Key(table, read));
            var (seen, missed) = (TransactionWords.Value(table, source), TransactionWords.Value(table, other));
            return other < source
                ? $"{reader} read {seen} from {key} without {missed}, which the transaction that appended it had appended before"
                : $"{reader} read {key} after {TransactionWords.Process(table, source)} had {TransactionWords.Written(table)} {seen}, "
                    + $"and before the same transaction {TransactionWords.Wrote(table)} {missed}";
        },
        read,
        source);

    private void ReportSwapped(int first, int second) => anomalies.Report(ViolationClass.OrderDisagreement, () =>
    {
        var proof = ProofOf(first);
        return new Anomaly(
            ViolationClass.OrderDisagreement,
            [table.TransactionOf[first], table.TransactionOf[proof]],
            [$"{TransactionWords.Process(table, proof)} read {table.Read[proof]!.Shown()} from {TransactionWords.Key(table, proof)}, but {TransactionWords.Process(table, first)} appended {TransactionWords.Value(table, first)} before {TransactionWords.Value(table, second)}"]);
    });

    private void ReportDirtyUpdate(int aborted, int write) => anomalies.Report(ViolationClass.DirtyUpdate, () => new Anomaly(
        ViolationClass.DirtyUpdate,
        [.. new[] { aborted, write, ProofOf(write) }.Select(operation => table.TransactionOf[operation]).Distinct()],
        [$"{TransactionWords.Process(table, write)} {TransactionWords.Wrote(table)} {TransactionWords.Value(table, write)} to {TransactionWords.Key(table, write)} on top of {TransactionWords.Value(table, aborted)} of {TransactionWords.Process(table, aborted)}, which failed"]));

    /// <summary>The first read that shows the place of a write.</summary>
    private int ProofOf(int write) =>
        Enumerable.Range(0, table.First[^1]).First(read => table.Read[read] is not null && table.Key[read] == table.Key[write] && versions.Version[read] >= versions.Position[write]);

    private void ReportInternal(int read) => Report(
        ViolationClass.Internal,
        () => $"{TransactionWords.Process(table, read)} read {table.Read[read]!.Shown()} from {TransactionWords.Key(table, read)}, which does not fit what the same transaction had read or written before",
        read);

    private void ReportFuture(int read, int later) => Report(
        ViolationClass.FutureRead,
        () => $"{TransactionWords.Process(table, read)} read {TransactionWords.Value(table, later)} from {TransactionWords.Key(table, read)} before the same transaction {TransactionWords.Wrote(table)} it",
        read);

    /// <param name="before">The last read of the key in this transaction; for registers, also the last write.</param>
    /// <param name="writes">How often the transaction has appended since.</param>
    private bool Follows(int read, int before, int writes)
    {
        if (table.Objects == TransactionObjects.Registers)
            return table.Value[read] == table.Value[before];
        var list = table.ListOf(read);
        var start = before == TransactionTable.None ? [] : table.ListOf(before);
        if (list.Length < start.Length + writes || (before != TransactionTable.None && list.Length != start.Length + writes))
            return false;
        for (var (earlier, at) = (read - 1, list.Length - 1); writes > 0; earlier--)
        {
            if (!table.IsWrite[earlier] || table.Key[earlier] != table.Key[read])
                continue;
            if (table.WriteOf(table.Key[read], list[at--]) != earlier)
                return false;
            writes--;
        }

        return (versions.Version[read] != TransactionTable.None && before != TransactionTable.None && versions.Version[before] != TransactionTable.None)
            || list.StartsWith(start);
    }

    private bool Shows(int read, int write) => versions.Version[read] != TransactionTable.None && table.Objects == TransactionObjects.Lists
        ? versions.Position[write] > 0 && versions.Position[write] <= versions.Version[read]
        : versions.Source[read] == write;

    private void Report(ViolationClass kind, Func<string> why, params int[] operations) =>
        anomalies.Report(kind, () => new Anomaly(kind, [.. operations.Select(operation => table.TransactionOf[operation]).Distinct()], [why()]));
}
