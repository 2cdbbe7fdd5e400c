using RaftTorture.Checking.Streaming;

namespace RaftTorture.Scenarios.Workloads;

/// <summary>
/// Reads, writes and compare-and-sets on many registers. Each register must be linearizable on its own (Herlihy and Wing: locality).
/// </summary>
public static class RegisterWorkload
{
    public const string Name = PlanDefaults.Register;

    /// <param name="operations">The operations that the system supports. Without cas, registers are only read and written.</param>
    public static Workload Create(Plan plan, ITestData data, ImmutableArray<string> operations) =>
        new(Name, KeyedLoad.Over(plan, data, (key, random) => OnKey(key, data, random, operations.Contains(Functions.Cas))), new LinearizabilityChecker())
        {
            Model = "cas-register",
            Streaming = () => StreamingCheckers.Register(Value.Absent),
        };

    /// <summary>The value that an outcome proves its key had; null if it proves none.</summary>
    internal static Value? Seen(Outcome<Operation> outcome) => (outcome.Item, outcome.Completion) switch
    {
        ({ F: Functions.Read }, Completion.Ok read) => read.Value,
        ({ F: Functions.Write } write, Completion.Ok) => write.Value,
        ({ F: Functions.Cas, Value: Value.Items { Content: [_, var next] } }, Completion.Ok) => next,
        ({ F: Functions.Cas }, Completion.Fail { Observed: { } observed }) => observed,
        _ => null,
    };

    private static Mix<Operation> OnKey(string key, ITestData data, SeededRandom random, bool hasCas) => new(random,
    [
        new Always<Operation>(_ => new Operation(Functions.Read, key, Value.Absent)),
        new Always<Operation>(context => new Operation(Functions.Write, key, data.Value(context.Serial))),
        .. hasCas ? new IGenerator<Operation>[] { new CasFromLastSeen(key, data, Value.Absent) } : [],
    ]);

    /// <summary>
    /// Generates compare-and-sets that expect the key's last known value. Values are unique, so a guess would never match and would test
    /// nothing. With concurrent clients, many are still rejected.
    /// </summary>
    private sealed record CasFromLastSeen(string Key, ITestData Data, Value LastSeen) : IGenerator<Operation>
    {
        public Step<Operation> Next(Context context)
        {
            var cas = Value.Cas(LastSeen, Data.Value(context.Serial));
            return new Step<Operation>.Emit(new Operation(Functions.Cas, Key, cas), context.Free[0], this);
        }

        public IGenerator<Operation> Observe(Outcome<Operation> outcome) =>
            Seen(outcome) is { } seen ? this with { LastSeen = seen } : this;
    }
}
