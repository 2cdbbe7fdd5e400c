using RaftTorture.Checking.Transactions;

namespace RaftTorture.Scenarios.Workloads;

/// <summary>Transactions of a few reads and writes over several keys, as in Jepsen's workloads <c>append</c> and <c>wr</c>.</summary>
public static class TransactionWorkload
{
    public const string Append = TransactionChecker.Append, Register = TransactionChecker.Register;

    public static Workload Create(string name, Plan plan, ITestData data)
    {
        var objects = name == Append ? TransactionObjects.Lists : TransactionObjects.Registers;
        var write = name == Append ? MicroOperation.Append : MicroOperation.Write;
        var load = new TransactionLoad(write, plan, data.Key, new SeededRandom(plan.Seed).Fork("workload"));
        return new Workload(name, load, new TransactionChecker(objects, ConsistencyLevel.Parse(plan.Consistency) ?? ConsistencyLevel.StrictSerializable))
        {
            Model = name,
            KeysOf = e => e.Value is Value.Items transaction ? MicroOperation.In(transaction).Select(each => each.Key) : [],
            Read = Read,
        };

        static Operation Read(string key) => MicroOperation.Transaction([new MicroOperation(MicroOperation.Read, key, Value.Absent)]);
    }
}

/// <summary>
/// Generates transactions over the active keys. Some keys are used more than others, so that transactions conflict. A key is replaced after
/// the plan's number of operations.
/// </summary>
internal sealed record TransactionLoad(string Write, Plan Plan, Func<long, string> NameOf, SeededRandom SeededRandom)
    : IGenerator<Operation>
{
    /// <param name="Written">The number of writes so far, which is also the last written value.</param>
    private sealed record ActiveKey(long Number, int Operations, int Written);

    private ImmutableArray<ActiveKey> Keys { get; init; } =
        [.. Enumerable.Range(0, Plan.KeyCount).Select(number => new ActiveKey(number, 0, 0))];

    private long Opened { get; init; } = Plan.KeyCount;

    public Step<Operation> Next(Context context)
    {
        var (random, keys, opened) = (SeededRandom, Keys.ToBuilder(), Opened);
        var parts = new MicroOperation[1 + random.Below(Plan.MaxTransactionLength)];
        for (var i = 0; i < parts.Length; i++)
        {
            var at = Math.Min(random.Below(keys.Count), random.Below(keys.Count));
            if (keys[at].Operations == Plan.OperationsPerKey)
                keys[at] = new ActiveKey(opened++, 0, 0);
            var isWrite = random.Below(2) == 0;
            keys[at] = keys[at] with { Operations = keys[at].Operations + 1, Written = keys[at].Written + (isWrite ? 1 : 0) };
            var value = isWrite ? Value.Of(keys[at].Written) : Value.Absent;
            parts[i] = new MicroOperation(isWrite ? Write : MicroOperation.Read, NameOf(keys[at].Number), value);
        }

        return new Step<Operation>.Emit(MicroOperation.Transaction(parts), context.Free[0], this with { SeededRandom = random, Keys = keys.ToImmutable(), Opened = opened });
    }
}
