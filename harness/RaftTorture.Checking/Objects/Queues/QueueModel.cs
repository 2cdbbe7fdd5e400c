using RaftTorture.Checking.Explanations;
using RaftTorture.Checking.Objects.Queues;

namespace RaftTorture.Checking.Models;

/// <summary>A FIFO queue with the operations <c>enqueue</c> and <c>dequeue</c>. A dequeue returns null if the queue is empty.</summary>
public readonly struct QueueModel : IModel<Value.Items>
{
    private static readonly Value.Items Empty = new([]);

    public static string Name => "queue";

    public static Value.Items Initial(Value? given) => given switch
    {
        null or Value.Nil => Empty,
        Value.Items items => items,
        _ => throw new ArgumentException($"a queue's initial value must be a list, oldest first, not {given}", nameof(given)),
    };

    public static bool Step(Value.Items state, Call call, out Value.Items next)
    {
        var head = state.Content.IsEmpty ? Value.Absent : state.Content[0];
        next = call.F switch
        {
            "enqueue" => new Value.Items(state.Content.Add(call.Argument)),
            "dequeue" => state.Content.IsEmpty ? state : new Value.Items(state.Content.RemoveAt(0)),
            _ => throw Arguments.Unknown(Name, call),
        };
        return call.F != "dequeue" || call.IsUnknown || call.Result == head;
    }

    static bool IModel<Value.Items>.ShowsState(Call call) => call.F == "dequeue";

    static SearchResult? IModel<Value.Items>.Decide(ModelHistory history, Value.Items initial, SearchBudget budget) =>
        initial.Content.IsEmpty ? QueueDecision.Run(history, budget) ?? FifoPairSearch.Run(history, budget) : null;

    static IOmissionRules IModel<Value.Items>.MemoryOf(IReadOnlyList<Call> known, Value.Items initial) => QueueOmissionRules.Of(known, initial.Content.IsEmpty);

    static Reason? IModel<Value.Items>.FindReason(ModelExplanationContext evidence, Value.Items initial) =>
        QueueReasons.Find(new QueueExplanationContext(evidence, initial.Content), isOrdered: true);

    public static long SizeOf(Value.Items state) => 64 + (8L * state.Content.Length);
}
