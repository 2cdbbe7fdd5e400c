using RaftTorture.Checking.Objects.Streams;

namespace RaftTorture.Scenarios.Workloads;

/// <summary>
/// The workloads in which every change gets a position, and consumers on every node follow these positions: the offsets of a log, and the
/// revisions of watched keys.
/// </summary>
/// <remarks>
/// Each read names the position from which it wants changes, so the history shows where a consumer resumed. A client may keep a stream
/// open as long as each read continues the last one.
/// </remarks>
internal static class StreamWorkloads
{
    public const string Log = "log";
    public const string Watch = "watch";

    public const string LogKey = "test";

    /// <summary>All watched keys begin with this.</summary>
    public const string WatchedPrefix = "watched-";

    /// <summary>The error of a watch whose revision is compacted.</summary>
    public const string Compacted = WatchChecker.Compacted;

    private const int ConsumersPerNode = 2;

    /// <summary>How long a log may take to deliver its last message, unless the final polls end sooner.</summary>
    private const double MaxDeliverySeconds = 5;

    public static Workload CreateLog(Plan plan, ITestData data)
    {
        var stream = new Stream(Functions.Poll, LogKey, First: 0, serial => new Operation(Functions.Send, LogKey, data.Value(serial)));
        var checker = new KafkaChecker(Log, Math.Min(MaxDeliverySeconds, plan.LivenessSeconds / 2));
        return Create(Log, plan, stream, new Always<Operation>(context => stream.Write(context.Serial)), checker);
    }

    /// <param name="operations">The operations that the system supports. Without delete, keys are only written.</param>
    public static Workload CreateWatch(Plan plan, ITestData data, ImmutableArray<string> operations)
    {
        var random = new SeededRandom(plan.Seed).Fork("keys");
        var stream = new Stream(Functions.Watch, Operation.NoKey, First: 1, serial => new(Functions.Put, KeyOf(serial), data.Value(serial)))
        {
            SkipsAhead = true,
        };
        var changes = new Always<Operation>(context => operations.Contains(Functions.Delete) && random.Fork(~context.Serial).Below(3) == 0
            ? new Operation(Functions.Delete, KeyOf(context.Serial), Value.Absent)
            : stream.Write(context.Serial));
        return Create(Watch, plan, stream, changes, new WatchChecker());

        string KeyOf(long serial) => $"{WatchedPrefix}{random.Fork(serial).Below(plan.KeyCount)}";
    }

    private static Workload Create(string name, Plan plan, Stream stream, IGenerator<Operation> changes, IChecker checker)
    {
        var positions = Enumerable.Repeat(stream.First, ConsumersPerNode * plan.Nodes.Length);
        var load = new Following(stream, changes, new SeededRandom(plan.Seed).Fork("workload"), [.. positions], stream.First);
        return new Workload(name, load, checker)
        {
            KeysOf = _ => [],
            Final = (_, workers) => new EachWorker<Operation>([.. Enumerable.Range(0, workers).Select(FinalOf)]),
            Commits = stream.Write(0).F,
        };

        IGenerator<Operation> FinalOf(int worker) =>
            worker < plan.Nodes.Length ? new PauseWhenIdle(new ReadAll(stream, stream.First, Last: null)) : new Phases<Operation>([]);
    }

    /// <summary>The position in the result of a change, or in an item that a read returned; null if there is none.</summary>
    private static long? PositionOf(Value change) =>
        change is Value.Items { Content: [Value.Number position, ..] } ? position.Content : null;

    /// <param name="First">The lowest position.</param>
    /// <param name="Write">Creates a change from the number of the operation.</param>
    private sealed record Stream(string ReadF, string Key, long First, Func<long, Operation> Write)
    {
        /// <summary>Whether consumers also move to positions that they have not reached.</summary>
        public bool SkipsAhead { get; init; }

        public Operation Read(long from) => new(ReadF, Key, Value.Of(from));

        /// <summary>The position from which a consumer reads after this read.</summary>
        public static long After(Outcome<Operation> read) => Math.Max(((Value.Number)read.Item.Value).Content, read.Completion switch
        {
            Completion.Ok { Value: Value.Items changes } => changes.Content.Max(PositionOf) + 1 ?? 0,
            Completion.Fail { Error: Compacted, Observed: Value.Number oldest } => oldest.Content,
            _ => 0,
        });
    }

    /// <summary>
    /// The first workers are consumers, and all workers write. Occasionally a consumer rewinds, as if it restarted from a checkpoint, or
    /// jumps to the newest position, as if it came from another node. Its own node may not have reached that position yet.
    /// </summary>
    /// <param name="Positions">Where each consumer reads next.</param>
    /// <param name="Newest">The highest position of an acknowledged change.</param>
    private sealed record Following(
        Stream Stream, IGenerator<Operation> Changes, SeededRandom Random, ImmutableArray<long> Positions, long Newest)
        : IGenerator<Operation>
    {
        private const int ReadOneIn = 3, MoveOneIn = 12, MaxStepBack = 100;

        public Step<Operation> Next(Context context)
        {
            var random = Random;
            var consumer = context.Free.FirstOrDefault(worker => worker < Positions.Length, -1);
            if (random.Below(ReadOneIn) > 0 || consumer < 0)
            {
                // Consumers write only if no other worker is free, so that they stay available for reads.
                var writer = context.Free.FirstOrDefault(worker => worker >= Positions.Length, context.Free[0]);
                return Changes.Next(context with { Free = [writer] }).Wrap(_ => this with { Random = random });
            }

            var from = random.Below(MoveOneIn) switch
            {
                0 => Math.Max(Stream.First, Positions[consumer] - 1 - random.Below(MaxStepBack)),
                1 when Stream.SkipsAhead => Math.Max(Positions[consumer], Newest + 1),
                _ => Positions[consumer],
            };
            return new Step<Operation>.Emit(Stream.Read(from), consumer, this with { Random = random });
        }

        public IGenerator<Operation> Observe(Outcome<Operation> outcome) =>
            outcome.Item.F == Stream.ReadF ? this with { Positions = Positions.SetItem(outcome.Worker, Stream.After(outcome)) }
            : outcome.Completion is Completion.Ok ok && PositionOf(ok.Value) > Newest ? this with { Newest = PositionOf(ok.Value)!.Value }
            : this;
    }

    /// <summary>Makes one last change, and reads everything up to it. That change exposes a position that is assigned twice.</summary>
    /// <param name="Last">The position of that change; null until it is acknowledged.</param>
    private sealed record ReadAll(Stream Stream, long From, long? Last) : IGenerator<Operation>
    {
        public Step<Operation> Next(Context context) => From > Last
            ? new Step<Operation>.Done()
            : new Step<Operation>.Emit(Last is null ? Stream.Write(context.Serial) : Stream.Read(From), context.Free[0], this);

        public IGenerator<Operation> Observe(Outcome<Operation> outcome) => Last is null
            ? this with { Last = outcome.Completion is Completion.Ok ok ? PositionOf(ok.Value) : null }
            : this with { From = Stream.After(outcome) };
    }
}
