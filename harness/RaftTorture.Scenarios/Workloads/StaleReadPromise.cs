using RaftTorture.Checking.Results;

namespace RaftTorture.Scenarios.Workloads;

/// <summary>
/// The promise of a system whose reads may be stale: a read returns a value that was written, and every node of a healthy cluster
/// returns a write within the liveness limit.
/// </summary>
/// <remarks>
/// A test repeats its last reads until they are fresh or that limit is over, and then marks them in the history as <em>settled</em>. The
/// workload's own checker gets the history without the results of the other reads that staleness can explain.
/// </remarks>
internal static partial class StaleReadPromise
{
    public const string Advice = "if reads may be stale by design, add 'stale-reads: true' to the target file";

    /// <summary>What a test of fresh reads lacks, worded to follow "needs".</summary>
    public const string Prerequisite = "fresh reads, which this system does not promise ('stale-reads')";

    /// <summary>The function of the event that marks reads as settled.</summary>
    private const string Settled = "settled";

    private const long FirstWaitNs = 100_000_000;

    /// <summary>The rules of Raft that only keep reads fresh.</summary>
    public static ImmutableArray<string> WaivedRules { get; } = ["first-read", "deposed-read", "read-quorum"];

    public static bool HasSettledReads(IEnumerable<HistoryEvent> history) => history.Any(IsMark);

    /// <summary>Yields the time to wait before each pass over the keys. It marks the last pass as settled.</summary>
    /// <param name="node">The node whose responses count; null for all.</param>
    /// <param name="check">The workload's checker.</param>
    /// <param name="record">Adds an event to the history, and sets its index and time.</param>
    public static IEnumerable<long> Passes(
        string? node, long limitNs, Func<IReadOnlyList<HistoryEvent>> history, Func<IReadOnlyList<HistoryEvent>, Verdict> check,
        Action<HistoryEvent> record)
    {
        var (waitNs, waitedNs) = (0L, 0L);
        while (true)
        {
            var firstIndex = history().Count;
            yield return waitNs;
            waitedNs += waitNs;
            var events = history();
            var mark = new HistoryEvent
            {
                Index = events.Count,
                TimeNs = 0,
                Process = ProcessId.Nemesis,
                Type = EventType.Info,
                F = Settled,
                Node = node,
                Value = Value.Of(firstIndex),
            };
            var violations = CountViolations([.. events, mark]);
            if (waitedNs >= limitNs || violations == 0 || violations <= CountViolations(events))
            {
                record(mark);
                yield break;
            }

            waitNs = Math.Min(Math.Max(FirstWaitNs, waitedNs), limitNs - waitedNs);
        }

        int CountViolations(IReadOnlyList<HistoryEvent> events)
        {
            var verdict = check(Excuse(events));
            return verdict.Validity == Validity.Invalid ? Math.Max(1, verdict.Violations().Count()) : 0;
        }
    }

    /// <summary>Turns each read that staleness can explain into one without a result. A rejected compare-and-set is a read too.</summary>
    /// <param name="history">The whole history, or that of some keys.</param>
    /// <param name="kept">The indexes of further completions that keep their results.</param>
    public static IReadOnlyList<HistoryEvent> Excuse(IReadOnlyList<HistoryEvent> history, IEnumerable<long>? kept = null)
    {
        var calls = Pairing.Pair(history);
        var marks = history.Where(IsMark).ToList();
        var markIndexes = marks.ConvertAll(mark => mark.Index);
        var changes = ChangesIn(calls).ToLookup(change => change.Key);
        var firstWrites = changes.SelectMany(key => key).DistinctBy(change => (change.Key, change.Value))
            .ToDictionary(change => (change.Key, change.Value), change => change.Call.InvokedAt);
        var excused = calls.Where(call => call.Completion is { } end && ShowsValue(end) && !IsSettled(call) && MayBeStale(call))
            .Select(call => call.Completion!.Index).Except(kept ?? []).ToHashSet();
        return [.. history.Select(e => excused.Contains(e.Index) ? WithoutResult(e) : e)];

        bool IsSettled(Call call) => call.IsOk
            && marks.ElementAtOrDefault(~markIndexes.BinarySearch(call.Completion!.Index)) is { Value: Value.Number first } next
            && call.Invocation.Index >= first.Content
            && (next.Node is null || next.Node == call.Completion.Node);

        bool MayBeStale(Call read)
        {
            var seen = ValuesIn(read.Completion!).ToList();

            // The only value that a key ever had is not stale. If it vanishes later, the read has shown a write that was not committed.
            var isOnlyValue = seen is [var only] && changes[only.Key].Take(2).ToList() is [{ Value: not null }];
            return !isOnlyValue && seen.TrueForAll(each => WasWritten(each.Key, each.Value) || WasWritten(each.Key, null));

            bool WasWritten(string? key, Value? value) => firstWrites.TryGetValue((key, value), out var at) && at < read.CompletedAt;
        }
    }

    /// <summary>Removes the result of any read, for a check that cannot wait for the outcomes of the writes.</summary>
    public static HistoryEvent WithoutResult(HistoryEvent e) =>
        ShowsValue(e) ? e with { Type = EventType.Fail, Error = "the result may be stale", Observed = null } : e;

    /// <summary>Restates the verdict on an excused history. An old value in it is one that has lasted, so the write is lost.</summary>
    /// <param name="hasFinalReads">Whether the test was meant to end with reads.</param>
    /// <param name="nonMonotonic">See <see cref="FindNonMonotonic"/>. Those reads have broken another promise, and show no loss.</param>
    public static Verdict Restate(
        Verdict verdict, IReadOnlyList<HistoryEvent> history, bool hasFinalReads = true, IReadOnlyList<long>? nonMonotonic = null)
    {
        if (verdict.Validity != Validity.Valid)
            return AsBrokenPromise(verdict, nonMonotonic ?? []);
        var isUntested = hasFinalReads && history.Any(ShowsValue) && !HasSettledReads(history);
        return verdict with
        {
            Summary = $"{verdict.Summary}, apart from reads that may be stale",
            WhyUntested = isUntested ? "reads may be stale, and the keys were not read back from a healthy cluster" : verdict.WhyUntested,
        };
    }

    private static Verdict AsBrokenPromise(Verdict verdict, IReadOnlyList<long> nonMonotonic) => verdict with
    {
        Parts = [.. verdict.Parts.Select(part => AsBrokenPromise(part, nonMonotonic))],
        Violation = verdict.Violation switch
        {
            { } old when nonMonotonic.Contains(old.FirstImpossible.Index) =>
                old with { Sentence = $"{old.Sentence}; reads may be stale, but this client had already read a newer value" },
            { Class: ViolationClass.StaleRead } old => old with
            {
                Class = ViolationClass.LostWrite,
                Sentence = $"{old.Sentence}; reads may be stale, but this one still was after the liveness limit",
            },
            var other => other,
        },
    };

    private static bool IsMark(HistoryEvent e) => e is { Process.IsNemesis: true, F: Settled, Value: Value.Number };

    private static bool IsRead(HistoryEvent e) => e.F is Functions.Read or Functions.Txn && !new Operation(e.F, "", e.Value).IsWrite;

    private static bool ShowsValue(HistoryEvent e) => (e.Type == EventType.Ok && IsRead(e)) || e.Error == HistoryEvent.CasMiss;

    /// <summary>The values, or the elements of lists, that a read has returned.</summary>
    private static IEnumerable<(string? Key, Value Value)> ValuesIn(HistoryEvent completion)
    {
        IEnumerable<(string? Key, Value Value)> results = completion.F switch
        {
            Functions.Txn => MicroOperation.In(completion.Value).Select(part => ((string?)part.Key, part.Value)),
            Functions.Cas => [(completion.Key, completion.Observed ?? Value.Absent)],
            _ => [(completion.Key, completion.Value)],
        };
        return from result in results
               from value in result.Value is Value.Items list ? list.Content : [result.Value]
               where value is not Value.Nil
               select (result.Key, value);
    }

    private static IEnumerable<(string? Key, Value? Value, Call Call)> ChangesIn(IEnumerable<Call> calls) =>
        from call in calls
        where call.Outcome != EventType.Fail && !IsRead(call.Invocation)
        from change in Changes(call)
        select (change.Key, change.Value, call);

    /// <summary>What a call writes. The value is null if the system computes it, as in a counter, and then explains any result.</summary>
    private static IEnumerable<(string? Key, Value? Value)> Changes(Call call) => call switch
    {
        { F: Functions.Write or Functions.Append or Functions.Add } => [(call.Key, call.Argument)],
        { F: Functions.Cas, Argument: Value.Items { Content: [_, var next] } } => [(call.Key, next)],
        { F: Functions.Txn } => MicroOperation.In(call.Argument).Where(part => part.F != MicroOperation.Read)
            .Select(part => ((string?)part.Key, (Value?)part.Value)),
        _ => [(call.Key, null)],
    };
}
