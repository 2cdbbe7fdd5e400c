using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Verdicts;

namespace RaftTorture.Checking.Objects.Streams;

/// <summary>
/// Checks the guarantees that etcd gives for watches (https://etcd.io/docs/v3.5/learning/api_guarantees): events are ordered, unique and
/// without gaps, also after a watcher resumes. Each revision is one change, the same for all watchers and for the client that made it.
/// </summary>
/// <remarks>Revisions need not be consecutive. So there is a gap only where the history shows a change that a watcher skipped.</remarks>
internal sealed class WatchChecker() : WorkloadChecker(Watch, Put, Delete, Watch)
{
    /// <summary>The error of a watch whose revision is compacted.</summary>
    public const string Compacted = "compacted";

    private const string Put = "put", Delete = "delete", Watch = "watch";
    private const string Missed = "missed", OutOfOrder = "out of order", Conflicting = "conflicting", Unexpected = "unexpected";
    private const string Withheld = "falsely called compacted";

    protected override bool HasKeys => true;

    protected override Verdict Check(IReadOnlyList<Call> calls, IReadOnlyList<HistoryEvent> history, Deadline deadline)
    {
        var (answers, findings) = (new Answers(calls, deadline), new Findings());
        var ordered = CollectChanges(calls, answers, findings);
        Call[] watches = [.. calls.Where(call => call.F == Watch)];
        CheckOrder(watches, answers, ordered, findings);
        CheckOrigins(calls, answers, ordered, findings);
        StreamRead[] reads = [.. watches.Select(watch => new StreamRead(watch, FromOf(watch), answers.HighestOf(watch)))];
        var doubt = CheckCompactions(deadline.Watch(reads), answers, history, findings);

        var events = watches.Sum(watch => (long)answers.Of(watch).Count());
        KeyValuePair<string, string>[] facts =
        [
            new("changes", $"{ordered.Length}"), new("events", $"{events}"),
            .. findings.Counts.Select(count => KeyValuePair.Create(count.Kind, $"{count.Count}")),
        ];
        if (findings.First is var (sentence, evidence))
        {
            var totals = string.Join(", ", findings.Counts.Select(count => $"{count.Count:N0} {count.Kind}"));
            return Invalid($"of {ordered.Length:N0} changes: {totals}; the first: {sentence}", evidence) with { Facts = facts };
        }

        var lastWatched = reads.Max(read => read.Last);
        (Call, long)[] acknowledged =
            [.. calls.Where(call => call.F != Watch).SelectMany(answers.Of).Select(each => (each.Call, each.Revision))];
        var why = lastWatched is null ? "no watcher received an event, so nothing is known about watches"
            : lastWatched < ordered[^1].Revision
                ? $"no watcher got beyond revision {lastWatched}, although {ordered[^1].Revision} was written"
            : StreamReads.FindStuckNode(deadline.Watch(reads), deadline.Watch(acknowledged), "revision") ?? doubt;
        var compacted = watches.Count(IsCompacted) is > 0 and var count ? $", except where {count:N0} watches found them compacted" : "";
        var verdict = why is not null ? Unknown(why)
            : Valid($"watchers received {events:N0} events of {ordered.Length:N0} changes, in order and without gaps{compacted}");
        return verdict with { Facts = facts };
    }

    /// <returns>The first report of each revision, in ascending order.</returns>
    private static Change[] CollectChanges(IReadOnlyList<Call> calls, Answers answers, Findings findings)
    {
        var changes = new Dictionary<long, Change>();
        foreach (var change in calls.SelectMany(answers.Of))
        {
            if (!changes.TryAdd(change.Revision, change) && changes[change.Revision] is var other && other.What != change.What)
                findings.Add(Conflicting, change.Revision, () => Conflict(other, change), other.Call, change.Call);
        }

        return [.. changes.Values.OrderBy(change => change.Revision)];
    }

    /// <summary>Checks that each watch returned exactly the known changes from its start revision up to its last event.</summary>
    /// <remarks>A gap is recorded by its two ends, so that the work is not watchers times changes.</remarks>
    private static void CheckOrder(Call[] watches, Answers answers, Change[] ordered, Findings findings)
    {
        var revisions = Array.ConvertAll(ordered, change => change.Revision);
        var gapEnds = new int[ordered.Length];
        foreach (var watch in watches)
        {
            var from = FromOf(watch);
            var start = Array.BinarySearch(revisions, from);
            var (next, previous) = (start < 0 ? ~start : start, (long?)null);
            foreach (var revision in answers.Of(watch).Select(change => change.Revision))
            {
                if (revision < from || revision <= previous)
                {
                    var after = previous is null ? "" : $" after {previous}";
                    findings.Add(OutOfOrder, revision, () => $"{Watcher()}, and received revision {revision}{after}", watch);
                    continue;
                }

                var at = revisions[next] == revision ? next : Array.BinarySearch(revisions, revision);
                if (at > next && ordered[next] is var skipped)
                {
                    gapEnds[next] = Math.Max(gapEnds[next], at);
                    findings.Add(
                        Missed,
                        skipped.Revision,
                        () => $"{Watcher()}, and received {revision} without {skipped.Revision}, {skipped.Words}",
                        skipped.Call,
                        watch);
                }

                (next, previous) = (at + 1, revision);
            }

            string Watcher() => $"process {watch.Process} watched {ClientOf(watch)} from revision {from}";
        }

        for (int at = 0, end = 0; at < ordered.Length; at++)
        {
            end = Math.Max(end, gapEnds[at]);
            if (at < end)
                findings.Count(Missed, revisions[at]);
        }
    }

    /// <summary>
    /// Checks that each change was made by its own operation, which did not fail and which began before that revision or a higher one was
    /// known.
    /// </summary>
    /// <remarks>
    /// If several operations with unknown outcome make the same change, the earliest is matched with the lowest revision, which is known
    /// first.
    /// </remarks>
    private static void CheckOrigins(IReadOnlyList<Call> calls, Answers answers, Change[] ordered, Findings findings)
    {
        var owners = new Dictionary<long, Change>();
        foreach (var change in calls.Where(call => call.F != Watch).SelectMany(answers.Of))
        {
            if (!owners.TryAdd(change.Revision, change) && owners[change.Revision] is var other)
                findings.Add(Conflicting, change.Revision, () => Conflict(other, change), other.Call, change.Call);
        }

        var unknown = calls.Where(call => call.F != Watch && call.IsUnknown)
            .GroupBy(call => (call.Key!, call.F == Put ? call.Argument : Value.Absent))
            .ToDictionary(same => same.Key, same => new Queue<Call>(same));
        var explained = owners.Values.OrderBy(change => change.Revision).DistinctBy(change => change.What).ToDictionary(each => each.What);
        var made = new List<(Call Origin, Change Change)>();
        foreach (var change in ordered)
        {
            var origin = owners.GetValueOrDefault(change.Revision)?.Call;
            if (origin is not null || unknown.GetValueOrDefault(change.What)?.TryDequeue(out origin) == true)
            {
                made.Add((origin!, change));
                explained.TryAdd(change.What, change);
            }
            else if (change.Value is not Value.Nil && explained.TryGetValue(change.What, out var same))
                findings.Add(Conflicting, change.Revision, () => $"{change}, and so is {same.Revision}", same.Call, change.Call);
            else
                findings.Add(Unexpected, change.Revision, () => $"{change}, which failed or was never sent", change.Call);
        }

        CheckRealTime(calls, answers, made, findings);
    }

    private static void CheckRealTime(
        IReadOnlyList<Call> calls, Answers answers, List<(Call Origin, Change Change)> made, Findings findings)
    {
        var known = new Queue<Change>(calls.Select(call => answers.Of(call).MaxBy(change => change.Revision))
            .OfType<Change>()
            .OrderBy(change => change.Call.CompletedAt));
        Change? highest = null;
        foreach (var (origin, change) in made.OrderBy(each => each.Origin.InvokedAt))
        {
            while (known.TryPeek(out var earlier) && earlier.Call.CompletedAt < origin.InvokedAt)
            {
                known.Dequeue();
                if (highest is null || earlier.Revision > highest.Revision)
                    highest = earlier;
            }

            if (highest is { } before && change.Revision <= before.Revision)
            {
                findings.Add(
                    OutOfOrder,
                    change.Revision,
                    () => $"{change.Words} got revision {change.Revision}, although it was sent after {before.Revision} was known",
                    before.Call,
                    origin,
                    change.Call);
            }
        }
    }

    /// <summary>
    /// Checks reports of compaction. A compaction permanently discards all revisions before the oldest remaining one. If a node delivers
    /// one of them afterwards, its report was false, and the watcher that skipped ahead has lost events.
    /// </summary>
    /// <returns>A sentence about such a node if a fault came in between, which may have undone the compaction; otherwise null.</returns>
    /// <remarks>
    /// A watch that continues its process's previous watch is ignored, because its stream may already have held the events.
    /// </remarks>
    private static string? CheckCompactions(
        IReadOnlyList<StreamRead> reads, Answers answers, IReadOnlyList<HistoryEvent> history, Findings findings)
    {
        int[] faults = [.. history.Index().Where(each => each.Item.Process.IsNemesis).Select(each => each.Index)];
        var claims = new Queue<StreamRead>(reads.Where(read => IsCompacted(read.Call)).OrderBy(read => read.Call.CompletedAt));

        // The compaction report that discards the most revisions, by node and by the number of faults before it. Null stands for any number
        // of faults.
        var strongest = new Dictionary<(string Node, int? Faults), StreamRead>();
        var positions = new Dictionary<ProcessId, long>();
        string? doubt = null;
        foreach (var read in reads)
        {
            while (claims.TryPeek(out var next) && next.Call.CompletedAt < read.Call.InvokedAt)
            {
                Keep(claims.Dequeue(), FaultsBefore(next.Call.InvokedAt));
                Keep(next, null);
            }

            var continues = positions.TryGetValue(read.Call.Process, out var position) && position == read.From;
            positions[read.Call.Process] = read.Last + 1 ?? read.From;
            if (continues || answers.Of(read.Call).FirstOrDefault() is not { } change)
                continue;
            if (Contradicted(change, FaultsBefore(read.Call.CompletedAt)) is { } claim)
                findings.Add(Withheld, claim.From, () => Sentence(claim, change), claim.Call, read.Call);
            else if (doubt is null && Contradicted(change, null) is { } earlier)
                doubt = $"{Sentence(earlier, change)}; a fault between them may have undone a compaction";
        }

        return doubt;

        int FaultsBefore(int position) => ~Array.BinarySearch(faults, position);

        void Keep(StreamRead claim, int? after)
        {
            var key = (NodeOf(claim.Call), after);
            if (!strongest.TryGetValue(key, out var other) || LastGone(other) < LastGone(claim))
                strongest[key] = claim;
        }

        StreamRead? Contradicted(Change change, int? after) =>
            strongest.TryGetValue((NodeOf(change.Call), after), out var claim) && change.Revision <= LastGone(claim) ? claim : null;

        static string NodeOf(Call call) => call.Completion!.Node ?? ClientOf(call);

        static long LastGone(StreamRead claim) =>
            claim.Call.Completion!.Observed is Value.Number oldest && oldest.Content > claim.From ? oldest.Content - 1 : claim.From;

        static string Sentence(StreamRead claim, Change change) =>
            $"{NodeOf(claim.Call)} told process {claim.Call.Process} that the revisions up to {LastGone(claim)} were compacted, "
            + $"but later sent revision {change.Revision} to process {change.Call.Process}";
    }

    private static bool IsCompacted(Call watch) => watch.Completion is { Type: EventType.Fail, Error: Compacted };

    private static long FromOf(Call watch) =>
        watch.Argument is Value.Number from ? from.Content : throw Unreadable(watch.Invocation, "a revision");

    private static string Conflict(Change one, Change other) =>
        $"{one} for process {one.Call.Process} on {ClientOf(one.Call)}, "
        + $"and {other.Words} for process {other.Call.Process} on {ClientOf(other.Call)}";

    /// <param name="Value">Nil for a deletion.</param>
    /// <param name="Call">The call whose response shows the change.</param>
    private sealed record Change(long Revision, string Key, Value Value, Call Call)
    {
        public (string Key, Value Value) What => (Key, Value);

        public string Words =>
            Value is Value.Nil ? $"the deletion of {ShownValue.Cut(Key)}" : $"the put of {Value.Shown()} to {ShownValue.Cut(Key)}";

        public override string ToString() => $"revision {Revision} is {Words}";
    }

    /// <summary>Parses the changes in a response on each use, so that the events of all watchers are never in memory twice.</summary>
    private sealed class Answers(IReadOnlyList<Call> calls, Deadline deadline)
    {
        private const string EventList = "a list of [revision key value]";

        private readonly HashSet<string?> _keys = [.. calls.Select(call => call.Key)];

        public IEnumerable<Change> Of(Call call)
        {
            deadline.Tick();
            return !call.IsOk ? [] : (call.F, call.Result) switch
            {
                (Watch or Delete, Value.Nil) => [],
                (Watch, Value.Items events) => events.Content.Select(each => ReadEvent(each, call)),
                (not Watch, Value.Items { Content: [Value.Number revision, _] }) when call.Key is { } key =>
                    [new Change(revision.Content, key, call.F == Put ? call.Argument : Value.Absent, call)],
                _ => throw Unreadable(call.Completion!, call.F == Watch ? EventList : "[revision value]"),
            };
        }

        public long? HighestOf(Call call) => Of(call).Max(change => (long?)change.Revision);

        /// <summary>Parses one event. An EDN keyword keeps its colon in a value, but loses it as the key of an operation.</summary>
        private Change ReadEvent(Value item, Call watch)
        {
            deadline.Tick();
            if (item is not Value.Items { Span: [Value.Number revision, var key, var value] })
                throw Unreadable(watch.Completion!, EventList);
            var name = key.ToString()!;
            return new Change(revision.Content, name is [':', .. var plain] && !_keys.Contains(name) ? plain : name, value, watch);
        }
    }

    /// <summary>Counts the revisions for each kind of finding, and keeps the finding whose evidence was complete first.</summary>
    private sealed class Findings
    {
        private readonly OrderedDictionary<string, HashSet<long>> _revisions = [];
        private int _firstAt = int.MaxValue;

        public (string Sentence, Call[] Calls)? First { get; private set; }

        public IEnumerable<(string Kind, int Count)> Counts => _revisions.Select(kind => (kind.Key, kind.Value.Count));

        public void Add(string kind, long revision, Func<string> sentence, params Call[] calls)
        {
            Count(kind, revision);
            if (calls.Max(call => call.IsUnknown ? call.InvokedAt : call.CompletedAt) is var at && at < _firstAt)
                (_firstAt, First) = (at, (sentence(), calls));
        }

        public void Count(string kind, long revision)
        {
            if (!_revisions.TryGetValue(kind, out var revisions))
                _revisions[kind] = revisions = [];
            revisions.Add(revision);
        }
    }
}
