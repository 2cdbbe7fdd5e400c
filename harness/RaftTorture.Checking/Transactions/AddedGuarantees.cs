namespace RaftTorture.Checking.Transactions;

/// <summary>Checks an <see cref="AddedGuarantee"/> of transactions that are known to be read committed. That needs no search.</summary>
internal static class AddedGuarantees
{
    /// <returns>Null if the guarantee holds.</returns>
    public static Violation? Find(TransactionTable table, ConsistencyLevel level, Deadline deadline)
    {
        var anomalies = new AnomalyLog();
        var versions = table.Objects == TransactionObjects.Lists
            ? ListOrders.Of(table, anomalies, deadline)
            : RegisterOrders.Place(table, RegisterOrders.Of(table, deadline).Writes, anomalies, deadline);
        var local = new LocalAnomalies(table, versions, anomalies);
        if (level.Added == AddedGuarantee.CursorStability)
            local.FindLostUpdates(deadline);
        if (level.Added == AddedGuarantee.ReadAtomic)
            local.Find(deadline);
        var anomaly = anomalies.All is [var (first, _), ..] ? first
            : !level.NeedsLists ? null
            : table.Committed.Select(reader => FracturedRead(table, versions, reader, level, deadline)).OfType<Anomaly>().FirstOrDefault();
        if (anomaly is null)
            return null;
        var last = anomaly.Transactions.MaxBy(transaction => table.CommittedAt[transaction]);
        CoreOperation[] core = [.. anomaly.Transactions.Order().Select(Operation)];
        return new Violation(anomaly.Class, anomaly.Sentences[0], table.Calls[last].Completion!, core, IsMinimal: true)
        {
            Named = [.. anomaly.Context.Select(Operation)],
            RulesOut = level.Name,
        };

        CoreOperation Operation(int transaction) =>
            new(table.Calls[transaction].Invocation, table.Calls[transaction].Completion, IsForcing: transaction != last);
    }

    /// <summary>
    /// Finds a fractured read: one read shows an append of a transaction, and another read lacks a different append of it.
    /// </summary>
    private static Anomaly? FracturedRead(TransactionTable table, VersionOrders versions, int reader, ConsistencyLevel level,
        Deadline deadline)
    {
        var reads = table.OperationsOf(reader).Where(read => table.Read[read] is not null).ToLookup(read => table.Key[read]);
        foreach (var seeing in reads.SelectMany(ofKey => ofKey))
        {
            for (var position = 1; position <= versions.Version[seeing]; position++)
            {
                deadline.Tick();
                var seen = versions.WriteAt(table.Key[seeing], position);
                var writer = table.TransactionOf[seen];
                var (missing, missed) = table.OperationsOf(writer).Where(write => table.IsWrite[write] && writer != reader)
                    .SelectMany(write => reads[table.Key[write]], (write, read) => (Read: read, Write: write))
                    .FirstOrDefault(pair => IsMissed(pair.Read, pair.Write, seeing), (Read: TransactionTable.None, Write: 0));
                if (missing == TransactionTable.None)
                    continue;
                var sentence = $"{TransactionWords.Process(table, seeing)} read {TransactionWords.Value(table, seen)} from "
                    + $"{TransactionWords.Key(table, seeing)}, and {TransactionWords.Key(table, missing)} without "
                    + $"{TransactionWords.Value(table, missed)}, but {TransactionWords.Process(table, seen)} appended both at once";
                return new Anomaly(ViolationClass.GSingle, [reader], [sentence]) { Context = [writer] };
            }
        }

        return null;

        bool IsMissed(int read, int write, int seeing) => (read > seeing || level.Added == AddedGuarantee.ReadAtomic)
            && (versions.Position[write] == 0 || versions.Position[write] > versions.Version[read]);
    }
}
