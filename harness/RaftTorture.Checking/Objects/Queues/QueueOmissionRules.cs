using RaftTorture.Checking.Explanations;

namespace RaftTorture.Checking.Objects.Queues;

/// <summary>Rules for omitting operations of a queue that starts empty and to which no value is added twice.</summary>
/// <remarks>
/// An omitted dequeue may have happened at any time or never, but if it did, it returned its known value. Otherwise it could have removed
/// any value, and a core would need all dequeues. A value whose dequeue is omitted therefore never blocks the queue, because it may have
/// been removed as soon as necessary. It has no other influence either, so both of its operations can be removed, even an included enqueue.
/// An omitted enqueue matters only for an included dequeue of its value. A value that no dequeue returned stays in the queue if its enqueue
/// is included, unless an unknown dequeue removed it, which may have removed any value. The culprit is always included, because its result
/// is what makes the history impossible.
/// </remarks>
internal sealed class QueueOmissionRules : IOmissionRules
{
    private readonly Dictionary<Value, Call> _enqueues = [];
    private readonly HashSet<Value> _dequeued = [];
    private readonly Call[] _unknownDequeues;

    private QueueOmissionRules(IReadOnlyList<Call> known)
    {
        _unknownDequeues = [.. known.Where(call => call.F == QueueCallExtensions.DequeueF && call.IsUnknown)];
        foreach (var call in known)
        {
            if (call.F == QueueCallExtensions.EnqueueF)
                AreUnique &= call.Argument is not Value.Nil && _enqueues.TryAdd(call.Argument, call);
            else if (call.Taken() is { } value)
                _dequeued.Add(value);
        }
    }

    private bool AreUnique { get; } = true;

    /// <param name="known">All calls up to the culprit's completion, in order of invocation.</param>
    public static IOmissionRules Of(IReadOnlyList<Call> known, bool startsEmpty) =>
        startsEmpty && new QueueOmissionRules(known) is { AreUnique: true } memory ? memory : new GenericOmissionRules(known);

    public IReadOnlyList<Call> MayMatter(IReadOnlyList<Call> included)
    {
        var isIncluded = included.Select(call => call.InvokedAt).ToHashSet();
        var needed = included.Select(QueueCallExtensions.Taken).OfType<Value>().Distinct().Select(value => _enqueues.GetValueOrDefault(value)).OfType<Call>();
        return [.. needed.Concat(_unknownDequeues).Where(call => !isIncluded.Contains(call.InvokedAt))];
    }

    public IReadOnlyList<Call> StillRelevant(IReadOnlyList<Call> included)
    {
        var taken = included.Select(QueueCallExtensions.Taken).OfType<Value>().ToHashSet();
        return [.. included.Where(call => call.F != QueueCallExtensions.EnqueueF || taken.Contains(call.Argument) || !_dequeued.Contains(call.Argument))];
    }

    public bool IsRead(Call call) => call.FoundNothing();
}
