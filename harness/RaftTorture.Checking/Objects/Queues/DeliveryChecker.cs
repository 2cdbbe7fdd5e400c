using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Verdicts;

namespace RaftTorture.Checking.Objects.Queues;

/// <summary>
/// Checks that a queue delivers every confirmed message at least once, and nothing that was not published. Optionally also checks order and
/// exactly-once delivery.
/// </summary>
/// <param name="emptySeconds">How long the queue must have been empty at the end before a missing message counts as lost.</param>
internal sealed class DeliveryChecker(double emptySeconds) : WorkloadChecker("queue", Publish, Consume, Acknowledge)
{
    private const string Publish = "publish", Consume = "consume", Acknowledge = "acknowledge";

    public bool RequiresOrder { get; init; }

    public bool RequiresExactlyOnce { get; init; }

    protected override Verdict Check(IReadOnlyList<Call> calls, IReadOnlyList<HistoryEvent> history, Deadline deadline)
    {
        var queue = new Messages(calls);
        if (queue.Publishes.FirstOrDefault(same => same.Skip(1).Any()) is { } twice)
            return Unknown($"{twice.Key.Shown()} was published twice, but this check needs unique messages");

        Call[] confirmed = [.. calls.Where(call => call is { F: Publish, IsOk: true })];
        Call[] missing = [.. confirmed.Where(publish => !queue.Deliveries.Contains(publish.Argument))];
        var empty = EmptyAtTheEnd(queue);

        // Without acknowledgements, a consume whose response was lost removes its message from the queue.
        var isExcused = !queue.HasAcknowledgements && missing.Length <= queue.UnknownConsumes.Length;
        Finding[] lost = isExcused || empty is null ? [] : [.. missing.Select(publish => Lost(publish, empty))];
        Finding[] unexpected = [.. Unexpected(queue)];
        Finding[] repeated = RequiresExactlyOnce ? [.. Repeated(queue)] : [];
        Finding[] overtaken = RequiresOrder ? [.. Overtaken(queue, deadline.Watch(confirmed))] : [];
        (string Name, int Count, bool IsShown)[] counts =
        [
            ("lost", lost.Length, true),
            ("unexpected", unexpected.Length, true),
            ("duplicated", queue.Deliveries.Count(same => same.Skip(1).Any()), true),
            ("delivered after their acknowledgement", repeated.Length, RequiresExactlyOnce),
            ("out of order", overtaken.Length, RequiresOrder),
            ("not delivered", missing.Length, missing.Length > lost.Length),
        ];
        counts = Array.FindAll(counts, count => count.IsShown);
        var totals = $"of {confirmed.Length:N0} confirmed messages: "
            + string.Join(", ", counts.Select(count => $"{count.Count:N0} {count.Name}"));
        var verdict = lost.Concat(unexpected).Concat(repeated).Concat(overtaken).FirstOrDefault() switch
        {
            { } first => Invalid($"{totals}; {first.Sentence}", first.Calls),
            _ when missing.Length > 0 && !isExcused =>
                Unknown($"{totals}; the queue was not seen empty for {emptySeconds} s at the end, so they may still be in it"),
            _ when queue.Deliveries.Count == 0 => Unknown("no message was consumed, so nothing is known about the queue"),
            _ => Valid(missing.Length == 0 ? totals : $"{totals}, which consumes with an unknown outcome may have taken"),
        };
        return verdict with
        {
            Facts = [new("confirmed", $"{confirmed.Length}"), .. counts.Select(count => KeyValuePair.Create(count.Name, $"{count.Count}"))],
        };
    }

    private static Finding Lost(Call publish, Call empty) =>
        new($"the first lost one is {publish.Argument.Shown()}, which process {publish.Process} published through {ClientOf(publish)}",
            [publish, empty]);

    /// <summary>
    /// The last consume that found the queue empty, provided that it stayed empty long enough that no consumer can still hold a message.
    /// </summary>
    private Call? EmptyAtTheEnd(Messages queue)
    {
        var changes = queue.Publishes.SelectMany(same => same).Concat(queue.Deliveries.Select(same => same.First()));
        var sinceNs = changes.Concat(queue.UnknownConsumes).Max(call => (long?)(call.Completion ?? call.Invocation).TimeNs) ?? 0;
        return queue.EmptyConsumes.Where(call => call.Invocation.TimeNs > sinceNs).ToList() is [var first, .., var last]
            && last.Invocation.TimeNs - first.Completion!.TimeNs >= emptySeconds * 1e9
                ? last
                : null;
    }

    private static IEnumerable<Finding> Unexpected(Messages queue)
    {
        foreach (var consume in queue.Deliveries.Select(same => same.First()))
        {
            var consumed = $"process {consume.Process} consumed {consume.Result.Shown()}";
            if (queue.Publishes[consume.Result].FirstOrDefault() is not { } publish || publish.InvokedAt > consume.CompletedAt)
                yield return new($"{consumed}, which nobody had published", [consume]);
            else if (publish.Outcome == EventType.Fail)
                yield return new($"{consumed}, although process {publish.Process} had failed to publish it", [publish, consume]);
        }
    }

    /// <summary>
    /// Finds messages that were delivered again after their acknowledgement. Without acknowledgements, the first delivery is final.
    /// </summary>
    private static IEnumerable<Finding> Repeated(Messages queue)
    {
        foreach (var deliveries in queue.Deliveries)
        {
            Call[] acknowledged = [.. queue.HasAcknowledgements ? queue.Acknowledgements[deliveries.Key] : deliveries];
            if (acknowledged is [var one, var other, ..])
                yield return new($"processes {one.Process} and {other.Process} both removed {deliveries.Key.Shown()} from the queue",
                    [one, other]);
            else if (acknowledged is [var only] && deliveries.FirstOrDefault(each => each.InvokedAt > only.CompletedAt) is { } late)
            {
                yield return new(
                    $"process {late.Process} consumed {late.Result.Shown()} after {only.Process} had acknowledged it", [only, late]);
            }
        }
    }

    /// <summary>
    /// Finds messages that were delivered out of order: a later message was delivered before the first consume of this one began. A consume
    /// with unknown outcome that began before that delivery ended may have taken the message first, so each such consume excuses one
    /// message.
    /// </summary>
    private static IEnumerable<Finding> Overtaken(Messages queue, IReadOnlyList<Call> confirmed)
    {
        var later = new Stack<Call>(queue.Publishes.Select(same => same.First()).Where(each => queue.Deliveries.Contains(each.Argument)));
        var suspects = new List<(Call Publish, Call Delivery, Call Overtaker)>();
        Call? earliest = null;
        foreach (var publish in confirmed.Where(each => queue.Deliveries.Contains(each.Argument)).OrderBy(each => -each.CompletedAt))
        {
            while (later.TryPeek(out var next) && next.InvokedAt > publish.CompletedAt)
                earliest = queue.Deliveries[later.Pop().Argument].Append(earliest).MinBy(each => each?.CompletedAt);
            if (queue.Deliveries[publish.Argument].First() is var delivery && earliest?.CompletedAt < delivery.InvokedAt)
                suspects.Add((publish, delivery, earliest));
        }

        var excused = 0;
        foreach (var (publish, delivery, overtaker) in suspects.OrderBy(suspect => suspect.Overtaker.CompletedAt))
        {
            if (queue.UnknownConsumes.ElementAtOrDefault(excused)?.InvokedAt < overtaker.CompletedAt)
            {
                excused++;
                continue;
            }

            yield return new(
                $"{overtaker.Result.Shown()} was delivered before {publish.Argument.Shown()}, although it was published after it",
                [publish, queue.Publishes[overtaker.Result].First(), overtaker, delivery]);
        }
    }

    private sealed record Finding(string Sentence, Call[] Calls);

    /// <summary>The calls of a history grouped by message, each group in order of invocation.</summary>
    private sealed class Messages(IReadOnlyList<Call> calls)
    {
        public ILookup<Value, Call> Publishes { get; } = calls.Where(call => call.F == Publish).ToLookup(call => call.Argument);

        public ILookup<Value, Call> Deliveries { get; } =
            calls.Where(call => call is { F: Consume, IsOk: true, Result: not Value.Nil }).ToLookup(call => call.Result);

        public ILookup<Value, Call> Acknowledgements { get; } =
            calls.Where(call => call is { F: Acknowledge, IsOk: true }).ToLookup(call => call.Argument);

        public bool HasAcknowledgements { get; } = calls.Any(call => call.F == Acknowledge);

        public Call[] UnknownConsumes { get; } = [.. calls.Where(call => call is { F: Consume, IsUnknown: true })];

        public Call[] EmptyConsumes { get; } = [.. calls.Where(call => call is { F: Consume, IsOk: true, Result: Value.Nil })];
    }
}
