using System.Collections.Immutable;
using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Models;
using RaftTorture.Checking.Verdicts;

namespace RaftTorture.Checking.Objects.Queues;

/// <summary>
/// Jepsen's <c>total-queue</c>: every acknowledged element comes out at least once, and nothing comes out that nobody tried to enqueue.
/// Order and time do not matter, so the history must end with an empty queue.
/// </summary>
internal sealed class TotalQueueChecker(Value? initial) : SinglePassChecker(ModelName, "enqueue", "dequeue", "drain")
{
    public const string ModelName = "total-queue";

    private readonly IReadOnlyList<Value> _initial = QueueModel.Initial(initial).Content;

    protected override Verdict Check(IReadOnlyList<Call> calls, Deadline deadline)
    {
        var counts = Count(calls);
        var lost = Times(count => count.Acknowledged - count.Dequeued);
        var unexpected = Times(count => count.Attempted == 0 ? count.Dequeued : 0);
        var duplicated = Times(count => count.Attempted == 0 ? 0 : count.Dequeued - count.Attempted);
        var recovered = Times(count => Math.Min(count.Dequeued, count.Attempted) - count.Acknowledged);
        var acknowledged = counts.Values.Sum(count => count.Acknowledged);
        var summary = $"of {acknowledged} acknowledged elements: lost {Listed(lost)}; unexpected {Listed(unexpected)}, "
            + $"duplicated {duplicated.Count}, recovered {recovered.Count}";
        var doubt = calls.Any(call => call is { F: "drain", IsUnknown: true }) ? "it is not known what a drain took"
            : calls.Any(call => ShowsState(call) && call.IsOk) ? null
            : "no dequeue or drain succeeded";
        var verdict = (unexpected.Count, lost.Count, doubt) switch
        {
            (0, 0, _) => new Verdict(Name, Validity.Valid, summary),
            (0, _, not null) => new Verdict(Name, Validity.Unknown, $"{doubt}, and {Listed(lost)} acknowledged elements did not come out"),
            _ => Invalid(summary, unexpected.Concat(doubt is null ? lost : []).Select(value => counts[value].Evidence).OfType<Call>()),
        };
        return verdict with
        {
            Figures =
            [
                ("acknowledged", acknowledged), ("lost", lost.Count), ("unexpected", unexpected.Count),
                ("duplicated", duplicated.Count), ("recovered", recovered.Count),
            ],
            Facts =
            [
                new("attempted", $"{counts.Values.Sum(count => count.Attempted)}"), new("acknowledged", $"{acknowledged}"),
                new("lost", Listed(lost)), new("unexpected", Listed(unexpected)),
                new("duplicated", Listed(duplicated)), new("recovered", Listed(recovered)),
            ],
        };

        List<Value> Times(Func<Counts, int> times) =>
            [.. counts.SelectMany(pair => Enumerable.Repeat(pair.Key, Math.Max(0, times(pair.Value))))];
    }

    protected override bool ShowsState(Call call) => call.F != "enqueue";

    private OrderedDictionary<Value, Counts> Count(IReadOnlyList<Call> calls)
    {
        var counts = new OrderedDictionary<Value, Counts>();
        foreach (var (value, call) in _initial.Select(value => (value, (Call?)null)).Concat(Enqueued()))
        {
            var count = CountsOf(value);
            count.Attempted++;
            if (call is null or { IsOk: true })
                (count.Acknowledged, count.Evidence) = (count.Acknowledged + 1, call);
        }

        foreach (var call in calls.Where(call => call.IsOk && ShowsState(call)))
        {
            // Null means that the queue was empty, unless null is an element.
            foreach (var value in Taken(call).Where(value => value is not Value.Nil || counts.ContainsKey(value)))
            {
                var count = CountsOf(value);
                (count.Dequeued, count.Evidence) = (count.Dequeued + 1, count.Evidence ?? call);
            }
        }

        return counts;

        IEnumerable<(Value, Call?)> Enqueued() => calls.Where(call => call.F == "enqueue").Select(call => (call.Argument, (Call?)call));

        Counts CountsOf(Value value) => counts.TryGetValue(value, out var count) ? count : counts[value] = new Counts();
    }

    private static ImmutableArray<Value> Taken(Call call) => call.F == "dequeue" ? [call.Result]
        : (Spellings.Require(call.Completion!, call.Result is Value.Nil or Value.Items, "a list").Value as Value.Items)?.Content ?? [];

    private sealed class Counts
    {
        public int Attempted { get; set; }

        public int Acknowledged { get; set; }

        public int Dequeued { get; set; }

        /// <summary>An acknowledged enqueue of the value, or else a call that returned it.</summary>
        public Call? Evidence { get; set; }
    }
}
