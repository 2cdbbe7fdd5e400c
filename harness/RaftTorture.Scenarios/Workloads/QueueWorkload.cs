using RaftTorture.Checking.Objects.Queues;

namespace RaftTorture.Scenarios.Workloads;

/// <summary>Publishes unique messages to one queue, consumes and acknowledges them, and drains the queue at the end.</summary>
public static class QueueWorkload
{
    public const string Name = "queue";

    public const string Key = "test";

    public const string Order = "order";
    public const string ExactlyOnce = "exactly-once";

    /// <summary>What a plan can require besides delivery at least once.</summary>
    public static ImmutableArray<string> Guarantees { get; } = [Order, ExactlyOnce];

    private static readonly Operation Consume = new(Functions.Consume, Key, Value.Absent);

    /// <param name="operations">The operations that the system supports. Without acknowledge, a consume removes its message.</param>
    public static Workload Create(Plan plan, ITestData data, ImmutableArray<string> operations)
    {
        var publish = new Always<Operation>(context => new Operation(Functions.Publish, Key, data.Value(context.Serial)));
        var consume = new Always<Operation>(_ => Consume);

        // More is published than consumed, so that every fault finds messages in the queue.
        var load = new Mix<Operation>(new SeededRandom(plan.Seed).Fork("workload"), [publish, publish, publish, consume, consume]);
        var checker = new DeliveryChecker(plan.LivenessSeconds / 2)
        {
            RequiresOrder = plan.QueueGuarantees?.Contains(Order) == true,
            RequiresExactlyOnce = plan.QueueGuarantees?.Contains(ExactlyOnce) == true,
        };
        return new Workload(Name, WithAcknowledgements(load), checker)
        {
            KeysOf = _ => [],
            Drain = history => WithAcknowledgements(new PauseWhenIdle(new DrainQueue(Undelivered(history), WasEmpty: false))),
            Commits = Functions.Publish,
        };

        IGenerator<Operation> WithAcknowledgements(IGenerator<Operation> inner) =>
            operations.Contains(Functions.Acknowledge) ? new Acknowledging(inner, ImmutableSortedDictionary<int, Value>.Empty) : inner;
    }

    private static ImmutableHashSet<Value> Undelivered(IReadOnlyList<HistoryEvent> history)
    {
        var results = history.Where(e => e.Type == EventType.Ok).ToLookup(e => e.F, e => e.Value);
        return [.. results[Functions.Publish].Except(results[Functions.Consume])];
    }

    /// <summary>Lets a worker that has consumed a message acknowledge it next.</summary>
    /// <param name="Unacknowledged">By worker.</param>
    private sealed record Acknowledging(IGenerator<Operation> Inner, ImmutableSortedDictionary<int, Value> Unacknowledged)
        : IGenerator<Operation>
    {
        public Step<Operation> Next(Context context) => Unacknowledged.FirstOrDefault() is (var worker, { } message)
            ? new Step<Operation>.Emit(
                new Operation(Functions.Acknowledge, Key, message), worker, this with { Unacknowledged = Unacknowledged.Remove(worker) })
            : Inner.Next(context).Wrap(inner => this with { Inner = inner });

        public IGenerator<Operation> Observe(Outcome<Operation> outcome) => outcome switch
        {
            { Item.F: Functions.Acknowledge } => this,
            { Item.F: Functions.Consume, Completion: Completion.Ok { Value: not Value.Nil and var message } } =>
                new Acknowledging(Inner.Observe(outcome), Unacknowledged.SetItem(outcome.Worker, message)),
            _ => this with { Inner = Inner.Observe(outcome) },
        };
    }

    /// <summary>
    /// Consumes until every confirmed message has been delivered and the queue is empty. If one is missing, it continues until the final
    /// reads time out, so that a message held by a dead consumer can be redelivered.
    /// </summary>
    private sealed record DrainQueue(ImmutableHashSet<Value> Undelivered, bool WasEmpty) : IGenerator<Operation>
    {
        public Step<Operation> Next(Context context) =>
            Undelivered.IsEmpty && WasEmpty ? new Step<Operation>.Done() : new Step<Operation>.Emit(Consume, context.Free[0], this);

        public IGenerator<Operation> Observe(Outcome<Operation> outcome) =>
            outcome.Completion is Completion.Ok ok ? new DrainQueue(Undelivered.Remove(ok.Value), ok.Value is Value.Nil) : this;
    }
}
