using RaftTorture.Checking.Objects.Streams;

namespace RaftTorture.Scenarios.Workloads.Maelstrom;

/// <summary>Sends messages to logs and polls them, as a client of Kafka does. Every log has one order, and consumers see it without gaps.</summary>
/// <remarks>
/// A send returns <c>[offset, message]</c>, a poll <c>[[key, [[offset, message], ...]], ...]</c>. Which logs a client polls, and from where, is set
/// by <c>assign</c>.
/// </remarks>
public static class KafkaWorkload
{
    public const string Name = "kafka";

    /// <summary>The argument of an assignment that begins at the first message of every log.</summary>
    public static readonly Value FromTheBeginning = KafkaChecker.FromTheBeginning;

    public static Workload Create(Plan plan) => new(
        Name, new Load(new SeededRandom(plan.Seed).Fork("workload"), plan), new KafkaChecker(Name, MaelstromChecker.SettleSeconds / 2))
    {
        Final = (_, workers) => new EachWorker<Operation>([.. Enumerable.Repeat(new PollToTheEnd(IsAssigned: false, Empty: 0), workers)]),
        KeysOf = _ => [], // The checker says which messages were never polled.
        SettleSeconds = MaelstromChecker.SettleSeconds,
    };

    private sealed record Load(SeededRandom SeededRandom, Plan Plan) : IGenerator<Operation>
    {
        /// <summary>One in this many operations is an assignment.</summary>
        private const int AssignOneIn = 16;

        /// <summary>The active logs, each with the number of its messages, which is also the last one.</summary>
        private ImmutableArray<(long Key, int Count)> Sent { get; init; } =
            [.. Enumerable.Range(0, Plan.KeyCount).Select(key => ((long)key, 0))];

        public Step<Operation> Next(Context context)
        {
            var (random, sent) = (SeededRandom, Sent);
            var at = random.Below(sent.Length);
            if (random.Below(AssignOneIn) == 0)
                return new Step<Operation>.Emit(new Operation(Functions.Assign, Operation.NoKey, Value.Of(sent.Select(log => Value.Of($"{log.Key}")))), context.Free[0], this with { SeededRandom = random });
            if (random.Below(2) == 0)
                return new Step<Operation>.Emit(new Operation(Functions.Poll, Operation.NoKey, Value.Absent), context.Free[0], this with { SeededRandom = random });
            if (sent[at].Count == Plan.OperationsPerKey)
                sent = sent.SetItem(at, (sent.Max(log => log.Key) + 1, 0));
            sent = sent.SetItem(at, (sent[at].Key, sent[at].Count + 1));
            return new Step<Operation>.Emit(new Operation(Functions.Send, $"{sent[at].Key}", Value.Of(sent[at].Count)), context.Free[0], this with { SeededRandom = random, Sent = sent });
        }
    }

    /// <summary>Reads all logs again, until some polls in a row find nothing.</summary>
    private sealed record PollToTheEnd(bool IsAssigned, int Empty) : IGenerator<Operation>
    {
        private const int MaxEmptyPolls = 3;

        public Step<Operation> Next(Context context) => Empty == MaxEmptyPolls
            ? new Step<Operation>.Done()
            : new Step<Operation>.Emit(IsAssigned ? new Operation(Functions.Poll, Operation.NoKey, Value.Absent) : new Operation(Functions.Assign, Operation.NoKey, FromTheBeginning), context.Free[0], this);

        public IGenerator<Operation> Observe(Outcome<Operation> outcome) => outcome switch
        {
            { Item.F: Functions.Assign } => this with { IsAssigned = outcome.Completion is Completion.Ok },
            { Completion: Completion.Ok { Value: Value.Items { Content.IsEmpty: false } } } => this with { Empty = 0 },
            { Completion: Completion.Ok } => this with { Empty = Empty + 1 },
            _ => this with { IsAssigned = outcome.Completion is not Completion.Unknown }, // An unknown outcome replaces the client.
        };
    }
}
