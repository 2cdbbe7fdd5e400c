using RaftTorture.Checking.Explanations;
using RaftTorture.Checking.Objects.Queues;

namespace RaftTorture.Checking.Models;

/// <summary>The state of an unordered queue.</summary>
/// <param name="Elements">Elements that were enqueued and not returned by a dequeue.</param>
/// <param name="Takers">The number of unknown dequeues that may still have removed an element.</param>
public readonly record struct UnorderedQueueState(ValueBag Elements, int Takers);

/// <summary>
/// A queue without an order. <c>enqueue</c> adds a value, and <c>dequeue</c> returns any value, or null if the queue is empty.
/// </summary>
/// <remarks>
/// It is not known which element an unknown dequeue removed. It can be placed as late as possible: just before another dequeue finds the
/// queue empty, which is the only result that it can explain.
/// </remarks>
public readonly struct UnorderedQueueModel : IModel<UnorderedQueueState>
{
    public static string Name => "unordered-queue";

    public static UnorderedQueueState Initial(Value? given) => given switch
    {
        null or Value.Nil => new UnorderedQueueState(ValueBag.Empty, 0),
        Value.Items items => new UnorderedQueueState(ValueBag.Of(items.Content), 0),
        _ => throw new ArgumentException($"a queue's initial value must be a list, not {given}", nameof(given)),
    };

    public static bool Step(UnorderedQueueState state, Call call, out UnorderedQueueState next)
    {
        var (elements, takers) = state;
        next = call.F switch
        {
            "enqueue" => state with { Elements = elements.Add(call.Argument) },
            "dequeue" when call.IsUnknown => state with { Takers = takers + 1 },
            "dequeue" when call.Result is Value.Nil => new UnorderedQueueState(ValueBag.Empty, Math.Max(0, takers - elements.Count)),
            "dequeue" => state with { Elements = elements.Remove(call.Result) },
            _ => throw Arguments.Unknown(Name, call),
        };
        if (call.F == "enqueue" || call.IsUnknown)
            return true;
        return call.Result is Value.Nil ? elements.Count <= takers : elements.Contains(call.Result);
    }

    static bool IModel<UnorderedQueueState>.ShowsState(Call call) => call.F == "dequeue";

    static SearchResult? IModel<UnorderedQueueState>.Decide(ModelHistory history, UnorderedQueueState initial, SearchBudget budget) =>
        initial.Elements.Count == 0 ? UnorderedQueueDecision.Run(history, budget) : null;

    static IOmissionRules IModel<UnorderedQueueState>.MemoryOf(IReadOnlyList<Call> known, UnorderedQueueState initial) =>
        QueueOmissionRules.Of(known, initial.Elements.Count == 0);

    static Reason? IModel<UnorderedQueueState>.FindReason(ModelExplanationContext evidence, UnorderedQueueState initial) =>
        QueueReasons.Find(new QueueExplanationContext(evidence, initial.Elements.Values), isOrdered: false);

    public static long SizeOf(UnorderedQueueState state) => 80 + (8L * state.Elements.Count);
}
