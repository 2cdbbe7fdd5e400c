using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Histories;
using RaftTorture.Scenarios.Workloads.Maelstrom;

namespace RaftTorture.Scenarios.Workloads;

/// <summary>
/// Checks the guarantees that etcd gives for watches (https://etcd.io/docs/v3.5/learning/api_guarantees): events are ordered, unique and
/// without gaps, also after a watcher resumes. Each revision is one change, the same for all watchers and for the client that made it.
/// </summary>
/// <remarks>Revisions need not be consecutive. So there is a gap only where the history shows a change that a watcher skipped.</remarks>
internal sealed class WatchChecker() : MaelstromChecker(StreamWorkloads.Watch, Functions.Put, Functions.Delete, Functions.Watch)
{
    private const string Missed = "missed", OutOfOrder = "out of order", Conflicting = "conflicting", Unexpected = "unexpected";

    protected override bool HasKeys => true;

    protected override Verdict Check(IReadOnlyList<Call> calls, CheckLimits limits)
    {
        Answer[] answers = [.. calls.Where(call => call.IsOk).Select(call => new Answer(call, [.. ChangesOf(call)]))];
        var (changes, findings) = (new SortedDictionary<long, Change>(), new List<Finding>());
        foreach (var change in answers.SelectMany(answer => answer.Changes))
        {
            if (!changes.TryAdd(change.Revision, change) && changes[change.Revision] is var other && other.What != change.What)
                findings.Add(new(Conflicting, change.Revision, Conflict(other, change), [other.Call, change.Call]));
        }

        Change[] ordered = [.. changes.Values];
        long[] revisions = [.. changes.Keys];
        Answer[] watches = [.. answers.Where(answer => answer.Call.F == Functions.Watch)];
        findings.AddRange(watches.SelectMany(watch => CheckOrder(watch, ordered, revisions)));
        findings.AddRange(CheckOrigins(calls, answers, ordered));

        var events = watches.Sum(watch => watch.Changes.Length);
        var counts = findings.DistinctBy(finding => (finding.Kind, finding.Revision)).CountBy(finding => finding.Kind).ToList();
        KeyValuePair<string, string>[] facts =
        [
            new("changes", $"{ordered.Length}"), new("events", $"{events}"),
            .. counts.Select(count => KeyValuePair.Create(count.Key, $"{count.Value}")),
        ];
        if (findings.MinBy(finding => finding.Calls.Max(call => call.IsOk ? call.CompletedAt : call.InvokedAt)) is { } first)
        {
            var totals = string.Join(", ", counts.Select(count => $"{count.Value:N0} {count.Key}"));
            return Invalid($"of {ordered.Length:N0} changes: {totals}; the first: {first.Sentence}", first.Calls) with { Facts = facts };
        }

        var lastWatched = watches.SelectMany(watch => watch.Changes).Max(change => (long?)change.Revision);
        var verdict = lastWatched is null ? Unknown("no watcher received an event, so nothing is known about watches")
            : lastWatched < revisions[^1] ? Unknown($"no watcher got beyond revision {lastWatched}, although {revisions[^1]} was written")
            : Valid($"watchers received {events:N0} events of {ordered.Length:N0} changes, in order and without gaps");
        return verdict with { Facts = facts };
    }

    /// <summary>An answer must be the known changes from its revision on, up to its last one.</summary>
    private static IEnumerable<Finding> CheckOrder(Answer watch, Change[] ordered, long[] revisions)
    {
        var from = watch.Call.Argument is Value.Number start ? start.Content : throw Unreadable(watch.Call.Invocation, "a revision");
        var watcher = $"process {watch.Call.Process} watched {ClientOf(watch.Call)} from revision {from}";
        var at = Array.BinarySearch(revisions, from);
        var (next, previous) = (at < 0 ? ~at : at, (long?)null);
        foreach (var revision in watch.Changes.Select(change => change.Revision))
        {
            if (revision < from || revision <= previous)
            {
                var after = previous is null ? "" : $" after {previous}";
                yield return new(OutOfOrder, revision, $"{watcher}, and received revision {revision}{after}", [watch.Call]);
                continue;
            }

            for (; revisions[next] < revision; next++)
            {
                var sentence = $"{watcher}, and received {revision} without {revisions[next]}, {ordered[next].Words}";
                yield return new(Missed, revisions[next], sentence, [ordered[next].Call, watch.Call]);
            }

            (next, previous) = (next + 1, revision);
        }
    }

    /// <summary>
    /// Each change must come from an operation that did not fail, and have a higher revision than all that were known when that began.
    /// </summary>
    private static IEnumerable<Finding> CheckOrigins(IReadOnlyList<Call> calls, Answer[] answers, Change[] ordered)
    {
        var origins = calls.Where(call => call.F != Functions.Watch && call.Outcome != EventType.Fail)
            .ToLookup(call => (call.Key!, call.F == Functions.Put ? call.Argument : Value.Absent));
        var (made, firstOfValue) = (new List<(Call Origin, Change Change)>(), new Dictionary<Value, Change>());
        foreach (var change in ordered)
        {
            var revision = $"revision {change.Revision} is {change.Words}";
            if (origins[change.What].FirstOrDefault() is not { } origin)
                yield return new(Unexpected, change.Revision, $"{revision}, which failed or was never sent", [change.Call]);
            else if (change.Value is not Value.Nil && !firstOfValue.TryAdd(change.Value, change) && firstOfValue[change.Value] is var same)
                yield return new(Conflicting, change.Revision, $"{revision}, and so is {same.Revision}", [same.Call, change.Call]);
            else if (change.Value is not Value.Nil || change.Call.F == Functions.Delete)
                made.Add((change.Value is Value.Nil ? change.Call : origin, change));
        }

        var known = new Queue<Change>(answers.Where(answer => answer.Changes.Length > 0).OrderBy(answer => answer.Call.CompletedAt)
            .Select(answer => answer.Changes.MaxBy(change => change.Revision)!));
        Change? highest = null;
        foreach (var (origin, change) in made.OrderBy(each => each.Origin.InvokedAt))
        {
            while (known.TryPeek(out var earlier) && earlier.Call.CompletedAt < origin.InvokedAt)
                highest = known.Dequeue().Revision <= highest?.Revision ? highest : earlier;
            if (change.Revision <= highest?.Revision)
            {
                var sentence = $"{change.Words} got revision {change.Revision}, although it was sent after {highest.Revision} was known";
                yield return new(OutOfOrder, change.Revision, sentence, [highest.Call, origin, change.Call]);
            }
        }
    }

    private static string Conflict(Change one, Change other) =>
        $"revision {one.Revision} is {one.Words} for process {one.Call.Process} on {ClientOf(one.Call)}, "
        + $"and {other.Words} for process {other.Call.Process} on {ClientOf(other.Call)}";

    private static IEnumerable<Change> ChangesOf(Call call) => (call.F, call.Result) switch
    {
        (Functions.Watch or Functions.Delete, Value.Nil) => [],
        (Functions.Watch, Value.Items events) => events.Content.Select(each =>
            each is Value.Items { Content: [Value.Number revision, var key, var value] }
                ? new Change(revision.Content, $"{key}", value, call)
                : throw Unreadable(call.Completion!, "a list of [revision key value]")),
        (not Functions.Watch, Value.Items { Content: [Value.Number revision, _] }) when call.Key is { } key =>
            [new Change(revision.Content, key, call.F == Functions.Put ? call.Argument : Value.Absent, call)],
        _ => throw Unreadable(call.Completion!, call.F == Functions.Watch ? "a list of [revision key value]" : "[revision value]"),
    };

    /// <param name="Value">Nil for a deletion.</param>
    /// <param name="Call">The call whose answer shows it.</param>
    private sealed record Change(long Revision, string Key, Value Value, Call Call)
    {
        public (string Key, Value Value) What => (Key, Value);

        public string Words => Value is Value.Nil ? $"the deletion of {Key}" : $"the put of {Value} to {Key}";
    }

    private sealed record Answer(Call Call, Change[] Changes);

    private sealed record Finding(string Kind, long Revision, string Sentence, Call[] Calls);
}
