using System.Diagnostics;

namespace RaftTorture.Checking.Transactions;

/// <summary>An example of an anomaly.</summary>
/// <param name="Transactions">The transactions that show it, by number.</param>
/// <param name="Sentences">The explanation, one sentence per step.</param>
internal sealed record Anomaly(ViolationClass Class, IReadOnlyList<int> Transactions, IReadOnlyList<string> Sentences)
{
    /// <summary>Further transactions that may be needed for the contradiction.</summary>
    public IReadOnlyList<int> Context { get; init; } = [];

    /// <summary>The weakest level that forbids the anomaly. Every stronger level forbids it too.</summary>
    public ConsistencyLevel RulesOut { get; init; } = AnomalyClass.WeakestWithout(Class);
}

/// <summary>Keeps the first example of each anomaly, and counts all.</summary>
internal sealed class AnomalyLog
{
    private readonly SortedDictionary<ViolationClass, (Anomaly First, int Count)> _found = [];

    /// <summary>One example of each anomaly that was found, with the number of times.</summary>
    public IReadOnlyList<(Anomaly First, int Count)> All => [.. _found.Values];

    public bool Has(ViolationClass kind) => _found.ContainsKey(kind);

    /// <param name="describe">Builds the example. It is called only for the first anomaly of its class.</param>
    public void Report(ViolationClass kind, Func<Anomaly> describe) =>
        _found[kind] = _found.TryGetValue(kind, out var found) ? (found.First, found.Count + 1) : (describe(), 1);
}

/// <summary>The anomalies of transactions, by the names that Adya (1999) and Elle gave them, and what each rules out.</summary>
public static class AnomalyClass
{
    private const int Orders = 3;

    /// <summary>The kinds of cycles, in the order of their classes, each with the weakest isolation that forbids it.</summary>
    private static readonly (string Name, Isolation ForbiddenBy)[] Cycles =
    [
        ("G0", Isolation.ReadUncommitted),
        ("G1c", Isolation.ReadCommitted),
        ("G-single", Isolation.SnapshotIsolation),
        ("G-nonadjacent", Isolation.SnapshotIsolation),
        ("G2-item", Isolation.Serializable),
    ];

    /// <summary>By <see cref="TransactionOrder"/>.</summary>
    private static readonly string[] Suffixes = ["", "-process", "-realtime"];

    /// <summary>The name in the literature, such as <c>G-single-realtime</c>.</summary>
    public static string NameOf(ViolationClass kind) => kind switch
    {
        ViolationClass.AbortedRead => "G1a",
        ViolationClass.IntermediateRead => "G1b",
        >= ViolationClass.G0 and <= ViolationClass.G2ItemRealtime => CycleOf(kind).Name + Suffixes[(int)OrderOf(kind)],
        ViolationClass.Internal => "internal",
        ViolationClass.DirtyUpdate => "dirty update",
        ViolationClass.LostUpdate => "lost update",
        ViolationClass.FutureRead => "future read",
        ViolationClass.OrderDisagreement => "incompatible order",
        ViolationClass.DuplicateElement => "duplicate elements",
        ViolationClass.PhantomElement or ViolationClass.GarbageRead => "garbage read",
        _ => throw new UnreachableException($"{kind}"),
    };

    /// <summary>The weakest level that forbids the anomaly. Every stronger level forbids it too.</summary>
    public static ConsistencyLevel WeakestWithout(ViolationClass kind) => kind switch
    {
        >= ViolationClass.G0 and <= ViolationClass.G2ItemRealtime =>
            new ConsistencyLevel(CycleOf(kind).ForbiddenBy, OrderOf(kind)),
        ViolationClass.PhantomElement or ViolationClass.GarbageRead or ViolationClass.DuplicateElement => new ConsistencyLevel(Isolation.ReadUncommitted, TransactionOrder.Free),
        ViolationClass.Internal or ViolationClass.LostUpdate => new ConsistencyLevel(Isolation.SnapshotIsolation, TransactionOrder.Free),
        _ => new ConsistencyLevel(Isolation.ReadCommitted, TransactionOrder.Free),
    };

    /// <summary>The class of the cycles that this level excludes, and no weaker one.</summary>
    internal static ViolationClass ExcludedFrom(ConsistencyLevel level) => OfCycle(level.Isolation == Isolation.Serializable ? 4 : (int)level.Isolation, level.Order);

    /// <summary>The class of a cycle. Its base is 0 for G0, 1 for G1c, 2 for G-single, 3 for G-nonadjacent and 4 for G2-item.</summary>
    internal static ViolationClass OfCycle(int cycle, TransactionOrder order) => ViolationClass.G0 + (cycle * Orders) + (int)order;

    private static (string Name, Isolation ForbiddenBy) CycleOf(ViolationClass kind) => Cycles[(kind - ViolationClass.G0) / Orders];

    private static TransactionOrder OrderOf(ViolationClass kind) => (TransactionOrder)((kind - ViolationClass.G0) % Orders);
}
