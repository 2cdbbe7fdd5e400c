using System.Numerics;
using System.Runtime.InteropServices;

namespace RaftTorture.Checking.Transactions;

/// <summary>
/// Builds the graph of which transaction must come before which: the direct serialization graph (Adya 1999). Its nodes are the
/// transactions, by number, and relays (see <see cref="Dependency.Relay"/>).
/// </summary>
internal static class DependencyGraph
{
    /// <param name="order">The additional order to include as edges.</param>
    /// <param name="used">The builder of an earlier graph, whose memory is reused. That graph becomes invalid.</param>
    public static Digraph Of(TransactionTable table, VersionOrders versions, TransactionOrder order, Deadline deadline, Digraph.Builder? used = null) =>
        (used ?? new Digraph.Builder()).Build(table.Count, edges =>
        {
            LinkData(table, versions, edges, deadline);
            if (order == TransactionOrder.RealTime)
                LinkRealTime(table, versions, edges, deadline);
            else if (order == TransactionOrder.Session)
                LinkSessions(table, edges, deadline);
        });

    /// <summary>
    /// The last write that a read had seen and whose transaction took effect; <see cref="TransactionTable.None"/> if there is none.
    /// </summary>
    public static int SourceOf(TransactionTable table, VersionOrders versions, int read) =>
        versions.Version[read] > 0 ? versions.AtOrBefore(table.Key[read], versions.Version[read]) : versions.Source[read];

    private static void LinkData(TransactionTable table, VersionOrders versions, Digraph.Builder edges, Deadline deadline)
    {
        var ends = new OpenEnds(table.Keys.Count);
        for (var operation = 0; operation < table.First[^1]; operation++)
        {
            deadline.Tick();
            if (!versions.HasHappened(table.TransactionOf[operation]))
                continue;
            if (table.IsWrite[operation])
                LinkWrite(table, versions, operation, edges, ends);
            else if (table.Read[operation] is not null)
                LinkRead(table, versions, operation, edges, ends);
        }

        ends.Link(edges, deadline);
    }

    private static void LinkWrite(TransactionTable table, VersionOrders versions, int write, Digraph.Builder edges, OpenEnds ends)
    {
        var (key, transaction, position) = (table.Key[write], table.TransactionOf[write], versions.Position[write]);
        var before = versions.AtOrBefore(key, position == 0 ? versions.LengthOf(key) : position - 1);
        if (before != TransactionTable.None && table.TransactionOf[before] != transaction)
            edges.Link(table.TransactionOf[before], transaction, Dependency.WriteWrite);
        if (position == 0)
            ends.AddWriter(key, transaction);
    }

    private static void LinkRead(TransactionTable table, VersionOrders versions, int read, Digraph.Builder edges, OpenEnds ends)
    {
        var (key, transaction, source, version) = (table.Key[read], table.TransactionOf[read], SourceOf(table, versions, read), versions.Version[read]);
        var isOwn = source != TransactionTable.None && table.TransactionOf[source] == transaction;
        if (source != TransactionTable.None && !isOwn && versions.HasHappened(table.TransactionOf[source]))
            edges.Link(table.TransactionOf[source], transaction, Dependency.WriteRead);

        // A read of the transaction's own write needs no edge, because the write already has one to its successor.
        if (version == TransactionTable.None || isOwn)
            return;
        var next = versions.After(key, version);
        if (next == TransactionTable.None)
            ends.AddReader(key, transaction);
        else if (table.TransactionOf[next] != transaction)
            edges.Link(transaction, table.TransactionOf[next], Dependency.ReadWrite);
    }

    private static void LinkSessions(TransactionTable table, Digraph.Builder edges, Deadline deadline)
    {
        var last = new Dictionary<ProcessId, int>();
        for (var i = 0; i < table.Count; i++)
        {
            deadline.Tick();
            if (last.TryGetValue(table.Calls[i].Process, out var before))
                edges.Link(before, i, Dependency.Session);
            if (table.CommittedAt[i] != Call.Never)
                last[table.Calls[i].Process] = i;
        }
    }

    /// <summary>
    /// Adds the real-time order through relays, because an edge for every pair would be too many. Each relay follows the previous relay and
    /// the transactions that have ended since, and precedes the transactions that begin next.
    /// </summary>
    private static void LinkRealTime(TransactionTable table, VersionOrders versions, Digraph.Builder edges, Deadline deadline)
    {
        var (relay, ended, committed) = (TransactionTable.None, 0, table.Committed);
        for (var i = 0; i < table.Count; i++)
        {
            deadline.Tick();
            if (HasEnded(i))
            {
                var later = edges.AddNode();
                if (relay != TransactionTable.None)
                    edges.Link(relay, later, Dependency.Relay);
                for (; HasEnded(i); ended++)
                    edges.Link(committed[ended], later, Dependency.RealTime);
                relay = later;
            }

            if (relay != TransactionTable.None && versions.HasHappened(i))
                edges.Link(relay, i, Dependency.Relay);
        }

        bool HasEnded(int before) => ended < committed.Length && table.CommittedAt[committed[ended]] < table.BeganAt[before];
    }

    /// <summary>
    /// Links the end of each key's order: a reader of the last known version comes before every other transaction whose write nobody saw.
    /// </summary>
    private sealed class OpenEnds(int keys)
    {
        private readonly List<int>?[] _readers = new List<int>?[keys];
        private readonly List<int>?[] _writers = new List<int>?[keys];

        public void AddReader(int key, int transaction) => (_readers[key] ??= []).Add(transaction);

        /// <summary>Adds a writer only once, although it may append several times.</summary>
        public void AddWriter(int key, int transaction)
        {
            var writers = _writers[key] ??= [];
            if (writers.Count == 0 || writers[^1] != transaction)
                writers.Add(transaction);
        }

        public void Link(Digraph.Builder edges, Deadline deadline)
        {
            for (var key = 0; key < keys; key++)
            {
                if (_readers[key] is not { } readers || _writers[key] is not { } writers)
                    continue;
                if (writers.Count == 1)
                {
                    foreach (var reader in readers.Where(reader => reader != writers[0]))
                        edges.Link(reader, writers[0], Dependency.ReadWrite);
                }
                else
                {
                    LinkAll(CollectionsMarshal.AsSpan(readers), CollectionsMarshal.AsSpan(writers), edges, deadline);
                }
            }
        }

        /// <summary>
        /// Links each reader to every writer except itself, with few edges. Each bit of a writer's number has two relays: one to the
        /// writers with a 0 there, and one to those with a 1. A reader that is also a writer links to the opposites of its own bits, and so
        /// reaches all writers but itself.
        /// </summary>
        private static void LinkAll(ReadOnlySpan<int> readers, ReadOnlySpan<int> writers, Digraph.Builder edges, Deadline deadline)
        {
            var digits = BitOperations.Log2((uint)writers.Length - 1) + 1;
            var relays = edges.Nodes;
            for (var i = 0; i < digits * 2; i++)
                edges.AddNode();
            var numbers = new Dictionary<int, int>(writers.Length);
            for (var number = 0; number < writers.Length; number++)
            {
                deadline.Tick();
                numbers[writers[number]] = number;
                for (var digit = 0; digit < digits; digit++)
                    edges.Link(relays + (2 * digit) + ((number >> digit) & 1), writers[number], Dependency.Relay);
            }

            foreach (var reader in readers)
            {
                deadline.Tick();
                var isWriter = numbers.TryGetValue(reader, out var number);
                for (var digit = 0; digit < (isWriter ? digits : 1); digit++)
                {
                    edges.Link(reader, relays + (2 * digit) + (((number >> digit) & 1) ^ 1), Dependency.ReadWrite);
                    if (!isWriter)
                        edges.Link(reader, relays, Dependency.ReadWrite);
                }
            }
        }
    }
}
