namespace RaftTorture.Scenarios.Workloads;

/// <content>The reads that staleness does not excuse although they are not settled. Only the order of the writes proves them old.</content>
internal static partial class StaleReadPromise
{
    /// <summary>Finds the reads that miss a write although it is older than the limit, and no fault was in force for as long.</summary>
    /// <param name="faults">The periods in which the cluster was not healthy.</param>
    /// <returns>The indexes of their completions.</returns>
    public static IEnumerable<long> FindLasting(
        IReadOnlyList<HistoryEvent> history, IReadOnlyList<(long StartNs, long EndNs)> faults, long limitNs)
    {
        var order = new WriteOrder(Pairing.Pair(history));
        return from read in order.Reads
               let dueNs = read.Call.Invocation.TimeNs - limitNs
               where !faults.Any(fault => fault.EndNs > dueNs && fault.StartNs < read.Call.Completion!.TimeNs)
               where order.FirstMissed(read)?.Completion!.TimeNs <= dueNs
               select read.Call.Completion!.Index;
    }

    /// <summary>Finds the reads that return an older state of a key than the same client has read from the same node before.</summary>
    /// <inheritdoc cref="FindLasting"/>
    public static IEnumerable<long> FindNonMonotonic(IReadOnlyList<HistoryEvent> history)
    {
        var newestSeen = new Dictionary<(ProcessId, string? Node, string? Key), int>();
        foreach (var read in new WriteOrder(Pairing.Pair(history)).Reads)
        {
            var session = (read.Call.Process, read.Call.Invocation.Node, read.Call.Key);
            var newest = newestSeen.GetValueOrDefault(session, -1);
            if (read.WrittenBy < newest)
                yield return read.Call.Completion!.Index;
            newestSeen[session] = Math.Max(newest, read.WrittenFrom);
        }
    }

    /// <summary>A read of one key, with the positions in the history between which the state that it returns was written.</summary>
    private sealed record DatedRead(Call Call, int WrittenFrom, int WrittenBy);

    private sealed class WriteOrder
    {
        private readonly ILookup<string?, Call> _acknowledged;

        public WriteOrder(IReadOnlyList<Call> calls)
        {
            var changes = ChangesIn(calls).ToList();
            var spans = changes.GroupBy(change => (change.Key, change.Value), change => change.Call)
                .ToDictionary(same => same.Key, same => (From: same.Min(call => call.InvokedAt), By: same.Max(EndOf)));
            _acknowledged = changes.Where(change => change.Call.IsOk).ToLookup(change => change.Key, change => change.Call);
            Reads = calls.Where(call => call is { F: not Functions.Txn, Completion: { } end } && ShowsValue(end)).Select(Date);

            static int EndOf(Call write) => write.IsOk ? write.CompletedAt : Call.Never;

            // A change whose value is not known, such as a delete, may be the source of any state.
            DatedRead Date(Call read)
            {
                var sources = ValuesIn(read.Completion!).Select(seen => spans.GetValueOrDefault(seen, (From: -1, By: Call.Never))).ToList();
                var unknown = spans.GetValueOrDefault((read.Key, null), (From: Call.Never, By: -1));
                var saysNothing = read.IsCasMiss && read.Completion!.Observed is null;
                var from = Math.Min(unknown.From, sources.Select(source => source.From).Append(-1).Max());
                return new(read, from, saysNothing ? Call.Never : sources.Select(source => source.By).Append(unknown.By).Max());
            }
        }

        /// <summary>In the order of their invocations. Transactions are left out.</summary>
        public IEnumerable<DatedRead> Reads { get; }

        /// <summary>The first acknowledged write that is certainly newer than what a read returns; null if there is none.</summary>
        public Call? FirstMissed(DatedRead read) => _acknowledged[read.Call.Key].FirstOrDefault(write => write.InvokedAt > read.WrittenBy);
    }
}
