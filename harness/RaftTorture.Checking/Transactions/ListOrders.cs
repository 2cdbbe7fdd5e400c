namespace RaftTorture.Checking.Transactions;

/// <summary>
/// Finds the order of the appends to each list from the longest list that was read. All other reads must be prefixes of it.
/// </summary>
internal static class ListOrders
{
    public static VersionOrders Of(TransactionTable table, AnomalyLog anomalies, Deadline deadline)
    {
        var longest = LongestReads(table, deadline);
        var versions = new VersionOrders(table, [.. longest.Select((read, key) => OrderOf(table, key, read, anomalies, deadline))]);
        for (var read = 0; read < table.First[^1]; read++)
        {
            deadline.Tick();
            if (table.ListOf(read).Length > 0)
                PlaceRead(table, versions, read, longest[table.Key[read]], anomalies, deadline);
            else if (table.Read[read] is not null)
                versions.Version[read] = 0;
        }

        return versions;
    }

    /// <returns>For each key the read of the longest list; <see cref="TransactionTable.None"/> if every read was empty.</returns>
    private static int[] LongestReads(TransactionTable table, Deadline deadline)
    {
        var longest = new int[table.Keys.Count];
        Array.Fill(longest, TransactionTable.None);
        for (var read = 0; read < table.First[^1]; read++)
        {
            deadline.Tick();
            ref var best = ref longest[table.Key[read]];
            if (table.ListOf(read).Length > (best == TransactionTable.None ? 0 : table.ListOf(best).Length))
                best = read;
        }

        return longest;
    }

    /// <summary>The orders that reads show, followed by the appends that nobody read, in order of completion.</summary>
    public static ProbableOrders WithUnread(TransactionTable table, VersionOrders versions, Deadline deadline)
    {
        var unread = new List<int>?[table.Keys.Count];
        for (var append = 0; append < table.First[^1]; append++)
        {
            deadline.Tick();
            if (table.IsWrite[append] && versions.Position[append] == 0 && versions.HasHappened(table.TransactionOf[append]))
                (unread[table.Key[append]] ??= []).Add(append);
        }

        var writes = new int[unread.Length][];
        var readLengths = new int[unread.Length];
        for (var key = 0; key < unread.Length; key++)
        {
            var byCompletion = (unread[key] ?? []).OrderBy(CompletedAt).ThenBy(append => append);
            readLengths[key] = versions.LengthOf(key);
            writes[key] = [.. Prefix(versions, key, readLengths[key]), .. byCompletion];
        }

        return new ProbableOrders(writes, readLengths);

        int CompletedAt(int append) => table.Calls[table.TransactionOf[append]].CompletedAt;
    }

    /// <summary>Copies the reads of <paramref name="known"/> into an order that also contains the unread appends.</summary>
    /// <param name="used">See <see cref="VersionOrders"/>.</param>
    public static VersionOrders Place(TransactionTable table, VersionOrders known, int[][] writes, VersionOrders? used)
    {
        var versions = new VersionOrders(table, writes, used);
        known.Version.CopyTo(versions.Version, 0);
        known.Source.CopyTo(versions.Source, 0);
        return versions;
    }

    /// <summary>Truncates each key's order to the prefix that all reads agree on.</summary>
    public static VersionOrders Undisputed(TransactionTable table, VersionOrders versions, Deadline deadline)
    {
        var lengths = Enumerable.Range(0, table.Keys.Count).Select(versions.LengthOf).ToArray();
        var isShown = Array.ConvertAll(versions.Position, position => position > 0);
        for (var read = 0; read < table.First[^1]; read++)
        {
            var key = table.Key[read];
            var list = table.ListOf(read);
            for (var i = 0; i < list.Length && versions.Version[read] == TransactionTable.None; i++)
            {
                deadline.Tick();
                var append = table.WriteOf(key, list[i]);
                if (append != TransactionTable.None)
                    isShown[append] = true;
                if (i < lengths[key] && append != versions.WriteAt(key, i + 1))
                    lengths[key] = i;
            }
        }

        var undisputed = new VersionOrders(table, [.. lengths.Select((length, key) => Prefix(versions, key, length))]);
        for (var write = 0; write < table.First[^1]; write++)
        {
            if (table.IsWrite[write] && versions.HasHappened(table.TransactionOf[write]))
                undisputed.Saw(write);

            // On a disputed key, an append that no read shows may have been lost at any time. It gets the first position, so that nothing
            // precedes it.
            if (!isShown[write] && lengths[table.Key[write]] < versions.LengthOf(table.Key[write]))
                undisputed.Position[write] = 1;
        }

        return undisputed;
    }

    /// <summary>The first appends in the order of a key.</summary>
    private static int[] Prefix(VersionOrders versions, int key, int length) =>
        [.. Enumerable.Range(1, length).Select(position => versions.WriteAt(key, position))];

    /// <summary>The appends of a list that was read, in its order.</summary>
    private static int[] OrderOf(TransactionTable table, int key, int read, AnomalyLog anomalies, Deadline deadline)
    {
        if (read == TransactionTable.None)
            return [];
        var list = table.ListOf(read);
        var appends = new int[list.Length];
        var seen = new HashSet<int>(list.Length);
        for (var i = 0; i < list.Length; i++)
        {
            deadline.Tick();
            appends[i] = table.WriteOf(key, list[i]);
            if (appends[i] == TransactionTable.None)
            {
                ReportPhantom(table, read, list[i], anomalies);
            }
            else if (!seen.Add(appends[i]))
            {
                ReportDuplicate(table, read, list[i], anomalies);
                appends[i] = TransactionTable.None;
            }
        }

        return appends;
    }

    /// <summary>Compares a read with the longest one of its key.</summary>
    private static void PlaceRead(
        TransactionTable table, VersionOrders versions, int read, int longest, AnomalyLog anomalies, Deadline deadline)
    {
        var key = table.Key[read];
        var list = table.ListOf(read);
        var whole = (Value.Items)table.Read[longest]!;
        if (!whole.StartsWith((Value.Items)table.Read[read]!))
        {
            PlaceDisagreeingRead(table, versions, read, longest, anomalies, deadline);
            return;
        }

        versions.Version[read] = list.Length;
        for (var i = list.Length; i > 0 && versions.Source[read] == TransactionTable.None; i--)
            versions.Source[read] = versions.WriteAt(key, i);
    }

    /// <summary>
    /// Reports a read that is not a prefix of the longest one. It still shows which appends took effect, and that it came after the last of
    /// them.
    /// </summary>
    private static void PlaceDisagreeingRead(
        TransactionTable table, VersionOrders versions, int read, int longest, AnomalyLog anomalies, Deadline deadline)
    {
        ReportDisagreement(table, read, longest, anomalies);
        var seen = new HashSet<int>();
        foreach (var element in table.ListOf(read))
        {
            deadline.Tick();
            var append = table.WriteOf(table.Key[read], element);
            if (append == TransactionTable.None)
                ReportPhantom(table, read, element, anomalies);
            else if (!seen.Add(append))
                ReportDuplicate(table, read, element, anomalies);
            else
                versions.Saw(versions.Source[read] = append);
        }
    }

    private static void ReportPhantom(TransactionTable table, int read, Value element, AnomalyLog anomalies) =>
        anomalies.Report(ViolationClass.PhantomElement, () => new Anomaly(
            ViolationClass.PhantomElement,
            [table.TransactionOf[read]],
            [TransactionWords.Unwritten(table, read, element)]));

    private static void ReportDuplicate(TransactionTable table, int read, Value element, AnomalyLog anomalies) =>
        anomalies.Report(ViolationClass.DuplicateElement, () => new Anomaly(
            ViolationClass.DuplicateElement,
            [table.TransactionOf[read]],
            [$"{DescribeRead(table, read, element)} twice, but it was appended once"]));

    private static void ReportDisagreement(TransactionTable table, int read, int longest, AnomalyLog anomalies) =>
        anomalies.Report(ViolationClass.OrderDisagreement, () =>
        {
            var one = DescribeRead(table, read, table.Read[read]!);
            var other = $"{TransactionWords.Process(table, longest)} read {table.Read[longest]!.Shown()}";
            return new Anomaly(
                ViolationClass.OrderDisagreement,
                [table.TransactionOf[read], table.TransactionOf[longest]],
                [$"{one}, but {other}: neither list can have grown from the other"]);
        });

    private static string DescribeRead(TransactionTable table, int read, Value value) =>
        $"{TransactionWords.Process(table, read)} read {value.Shown()} from {TransactionWords.Key(table, read)}";
}
