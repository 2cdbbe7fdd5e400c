using RaftTorture.Checking.Explanations;

namespace RaftTorture.Checking.Objects.Queues;

/// <summary>The data from which a violation of a queue is explained, organised by value.</summary>
internal sealed class QueueExplanationContext
{
    private readonly ModelExplanationContext _evidence;
    private readonly ILookup<Value, Call> _enqueues;
    private readonly ILookup<Value, Call> _dequeues;
    private readonly HashSet<Value> _initial;

    public QueueExplanationContext(ModelExplanationContext evidence, IEnumerable<Value> initial)
    {
        _evidence = evidence;
        _initial = [.. initial];
        _enqueues = evidence.Known.Where(call => call.F == QueueCallExtensions.EnqueueF).ToLookup(call => call.Argument);
        _dequeues = evidence.Known.Where(call => call.Taken() is not null).ToLookup(call => call.Taken()!);
        InFor = [.. evidence.Core.Where(call => call is { F: QueueCallExtensions.EnqueueF, IsOk: true }).Select(Presence).OfType<Presence>()];
    }

    public Call Culprit => _evidence.Culprit;

    public IReadOnlyList<Call> Core => _evidence.Core;

    /// <summary>The values that were certainly in the queue for some time, according to the core.</summary>
    public IReadOnlyList<Presence> InFor { get; }

    public bool IsInitial(Value value) => _initial.Contains(value);

    /// <summary>All calls that tried to enqueue the value, whatever their outcome and time.</summary>
    public IReadOnlyList<Call> Enqueuers(Value value) =>
        [.. _evidence.Calls.Concat(_evidence.Failed).Where(call => call.F == QueueCallExtensions.EnqueueF && call.Argument == value)];

    /// <summary>All values that any call tried to enqueue.</summary>
    public IEnumerable<Value> Enqueued => _evidence.Calls.Concat(_evidence.Failed).Where(call => call.F == QueueCallExtensions.EnqueueF).Select(call => call.Argument);

    /// <summary>The dequeues of the value in the core, and how often it can have been enqueued.</summary>
    public (IReadOnlyList<Call> Takers, int Enqueues) Takings(Value value) =>
        ([.. Core.Where(call => call.Taken() == value)], _enqueues[value].Count());

    /// <summary>Whether no dequeue returned the value at any time, and no unknown one may have removed it.</summary>
    public bool IsGone(Value value) => !_evidence.Calls.Any(call => call.F == QueueCallExtensions.DequeueF && (call.IsUnknown || call.Taken() == value));

    /// <summary>
    /// Whether a later dequeue returned a value that was enqueued before this call, which shows that the queue had not lost its content.
    /// </summary>
    public bool GivesLater(Call look) => _evidence.Calls.Any(call =>
        call.InvokedAt > look.CompletedAt && call.Taken() is { } value && _enqueues[value].Any(enqueue => enqueue.InvokedAt < look.InvokedAt));

    /// <returns>
    /// Null if this cannot be determined: the value was enqueued twice, or a dequeue at an unknown time may have removed it.
    /// </returns>
    private Presence? Presence(Call enqueue)
    {
        var value = enqueue.Argument;
        Call[] takers = [.. _dequeues[value]];
        if (IsInitial(value) || _enqueues[value].Count() > 1 || takers.Length > 1 || takers.Any(call => !_evidence.IsInCore(call)))
            return null;
        return takers.Length == 0 && _evidence.Known.Any(call => call.F == QueueCallExtensions.DequeueF && call.IsUnknown)
            ? null
            : new Presence(value, enqueue, takers.FirstOrDefault());
    }
}

/// <summary>
/// The time in which a value was certainly in a queue: from the completion of its enqueue to the invocation of its dequeue.
/// </summary>
/// <param name="Dequeue">Null if it had not been dequeued.</param>
internal sealed record Presence(Value Value, Call Enqueue, Call? Dequeue)
{
    public int From => Enqueue.CompletedAt;

    public int Until => Dequeue?.InvokedAt ?? Call.Never;
}

/// <summary>Reads the calls of a queue.</summary>
internal static class QueueCallExtensions
{
    public const string EnqueueF = "enqueue";
    public const string DequeueF = "dequeue";

    /// <summary>The value that a dequeue returned; null if it returned none or its outcome is unknown.</summary>
    public static Value? Taken(this Call call) => call is { F: DequeueF, IsOk: true, Result: not Value.Nil } ? call.Result : null;

    public static bool FoundNothing(this Call call) => call is { F: DequeueF, IsOk: true, Result: Value.Nil };
}
