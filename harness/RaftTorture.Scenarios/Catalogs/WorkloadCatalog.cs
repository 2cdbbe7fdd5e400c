using RaftTorture.Scenarios.Workloads.Maelstrom;

namespace RaftTorture.Scenarios.Workloads;

/// <summary>All workloads by name. To add one, write its file and add a line here.</summary>
public static class WorkloadCatalog
{
    private static readonly ImmutableArray<Entry> All =
    [
        new(MixedWorkload.Name, [Functions.Read, Functions.Write], MixedWorkload.Create),
        new(RegisterWorkload.Name, [Functions.Read, Functions.Write], RegisterWorkload.Create),
        new(UpdateWorkloads.Append, [Functions.Read, Functions.Append], (plan, data, _) => UpdateWorkloads.CreateAppend(plan, data)),
        new(UpdateWorkloads.Set, [Functions.Read, Functions.Add], (plan, data, _) => UpdateWorkloads.CreateSet(plan, data)),
        new(ReadsWorkload.Name, [Functions.Read, Functions.Write], (plan, data, _) => ReadsWorkload.Create(plan, data)),
        new(UpdateWorkloads.Counter, [Functions.Read, Functions.Increment], (plan, data, _) => UpdateWorkloads.CreateCounter(plan, data)),
        new(LockWorkload.Name, [Functions.Read, Functions.Acquire, Functions.Release], (plan, data, _) => LockWorkload.Create(plan, data)),
        new(BankWorkload.Name, [Functions.Read, Functions.Transfer], (plan, data, _) => BankWorkload.Create(plan, data)),
        new(TransactionWorkload.Append, [Functions.Txn], (plan, data, _) => TransactionWorkload.Create(TransactionWorkload.Append, plan, data)),
        new(TransactionWorkload.Register, [Functions.Txn], (plan, data, _) => TransactionWorkload.Create(TransactionWorkload.Register, plan, data)),
        new(QueueWorkload.Name, [Functions.Publish, Functions.Consume], QueueWorkload.Create),
        new(StreamWorkloads.Log, [Functions.Send, Functions.Poll], (plan, data, _) => StreamWorkloads.CreateLog(plan, data)),
        new(StreamWorkloads.Watch, [Functions.Put, Functions.Watch], StreamWorkloads.CreateWatch),
        new(EchoWorkload.Name, [Functions.Echo], (_, data, _) => EchoWorkload.Create(data)) { IsOfMaelstrom = true },
        new(UniqueIdsWorkload.Name, [Functions.Generate], (_, _, _) => UniqueIdsWorkload.Create()) { IsOfMaelstrom = true },
        new(KafkaWorkload.Name, [Functions.Assign, Functions.Poll, Functions.Send], (plan, _, _) => KafkaWorkload.Create(plan)) { IsOfMaelstrom = true },
        OfMaelstrom(SetWorkloads.Broadcast, Functions.Broadcast, plan => SetWorkloads.Create(SetWorkloads.Broadcast, Functions.Broadcast, plan)),
        OfMaelstrom(SetWorkloads.GrowOnly, Functions.Add, plan => SetWorkloads.Create(SetWorkloads.GrowOnly, Functions.Add, plan)),
        OfMaelstrom(CounterWorkloads.GrowOnly, Functions.Add, plan => CounterWorkloads.Create(CounterWorkloads.GrowOnly, plan)),
        OfMaelstrom(CounterWorkloads.PositiveNegative, Functions.Add, plan => CounterWorkloads.Create(CounterWorkloads.PositiveNegative, plan)),
    ];

    /// <summary>The workloads for all systems except Maelstrom programs.</summary>
    public static ImmutableArray<string> Names { get; } = [.. All.Where(entry => !entry.IsOfMaelstrom).Select(entry => entry.Name)];

    /// <summary>The workloads that are available only for programs that speak Maelstrom's protocol.</summary>
    public static ImmutableArray<string> MaelstromNames { get; } = [.. All.Where(entry => entry.IsOfMaelstrom).Select(entry => entry.Name)];

    /// <summary>Maelstrom's names for workloads of key-value stores.</summary>
    public static ImmutableSortedDictionary<string, string> Aliases { get; } = ImmutableSortedDictionary.CreateRange<string, string>(
    [
        new("lin-kv", RegisterWorkload.Name),
        new("txn-list-append", TransactionWorkload.Append),
        new("txn-rw-register", TransactionWorkload.Register),
    ]);

    /// <summary>Every name that <see cref="Create"/> takes.</summary>
    public static ImmutableArray<string> AllNames { get; } = [.. Names, .. Aliases.Keys, .. MaelstromNames];

    /// <summary>Creates the plan's workload.</summary>
    /// <param name="operations">The operations that the system supports; empty for all.</param>
    /// <exception cref="PlanException">The workload is unknown, or the system lacks an operation that it needs.</exception>
    public static Workload Create(Plan plan, ITestData data, params ImmutableArray<string> operations)
    {
        if (!operations.IsEmpty)
            Demand(plan, operations);
        return Of(plan).Create(plan, data, operations.IsEmpty ? Functions.All : operations);
    }

    /// <summary>Rejects a workload that needs operations which the system lacks.</summary>
    /// <exception cref="PlanException">The missing operations, and the workloads that are possible.</exception>
    public static void Demand(Plan plan, ImmutableArray<string> operations)
    {
        if (!plan.HasOwnWorkload && Of(plan).Needs.Except(operations).ToArray() is [_, ..] missing)
        {
            var others = string.Join(", ", Supported(operations)) is [_, ..] names ? $"it supports {names}" : "leave out --workload";
            throw new PlanException(
                $"the {plan.Workload} workload needs {string.Join(", ", missing)}, which {plan.System} does not support: {others}");
        }
    }

    /// <summary>The workloads that are possible with these operations, the default first.</summary>
    public static IEnumerable<string> Supported(ImmutableArray<string> operations) =>
        All.Where(entry => !entry.IsOfMaelstrom && !entry.Needs.Except(operations).Any()).Select(entry => entry.Name);

    private static Entry Of(Plan plan) =>
        All.FirstOrDefault(entry => entry.Name == Aliases.GetValueOrDefault(plan.Workload, plan.Workload))
        ?? throw new PlanException($"unknown workload '{plan.Workload}': choose one of {string.Join(", ", AllNames)}");

    /// <summary>The error message for an unknown workload. It lists the workloads of the plan's world.</summary>
    internal static string WhyUnknown(Plan plan) =>
        $"unknown workload '{plan.Workload}': choose one of {string.Join(", ", plan.Traits().SpeaksMaelstrom ? [RegisterWorkload.Name, TransactionWorkload.Append, TransactionWorkload.Register, .. MaelstromNames] : Names)}";

    private static Entry OfMaelstrom(string name, string change, Func<Plan, Workload> create) =>
        new(name, [Functions.Read, change], (plan, _, _) => create(plan)) { IsOfMaelstrom = true };

    /// <param name="Create">Receives the operations of the system, for workloads with optional ones.</param>
    private sealed record Entry(string Name, ImmutableArray<string> Needs, Func<Plan, ITestData, ImmutableArray<string>, Workload> Create)
    {
        public bool IsOfMaelstrom { get; init; }
    }
}
