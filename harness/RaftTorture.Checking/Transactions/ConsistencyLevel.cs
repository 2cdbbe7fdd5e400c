namespace RaftTorture.Checking.Transactions;

/// <summary>What transactions may see of each other (Adya 1999; Cerone and Gotsman 2016 for snapshots), from weak to strong.</summary>
public enum Isolation
{
    /// <summary>All objects have the writes of transactions in the same order.</summary>
    ReadUncommitted,

    /// <summary>Reads also return only what a committed transaction left.</summary>
    ReadCommitted,

    /// <summary>A transaction also reads from one snapshot, and no other transaction writes what it writes between that and its commit.</summary>
    SnapshotIsolation,

    /// <summary>One order of the transactions, one after the other, explains all answers.</summary>
    Serializable,
}

/// <summary>Which transactions must come after others in addition, from weak to strong.</summary>
public enum TransactionOrder
{
    /// <summary>Any order is allowed, whatever the clocks say.</summary>
    Free,

    /// <summary>Each process sees its transactions in the order in which it called them.</summary>
    Session,

    /// <summary>A transaction comes after all that had ended before it began.</summary>
    RealTime,
}

/// <summary>What some levels add to read committed. Snapshot isolation implies each of them.</summary>
internal enum AddedGuarantee
{
    None,

    /// <summary>No update is lost. Histories have no cursors, so every read counts as one, as for Elle.</summary>
    CursorStability,

    /// <summary>After a transaction has seen a write of another, its reads show all writes of that one (Bailis et al. 2013).</summary>
    MonotonicAtomicView,

    /// <summary>
    /// The same for its earlier reads too, and its reads fit its own reads and writes (Cerone, Bernardi and Gotsman 2015).
    /// </summary>
    ReadAtomic,
}

/// <summary>A consistency model for transactions.</summary>
public readonly record struct ConsistencyLevel(Isolation Isolation, TransactionOrder Order)
{
    /// <summary>What Raft promises: linearizability for transactions over many keys.</summary>
    public static readonly ConsistencyLevel StrictSerializable = new(Isolation.Serializable, TransactionOrder.RealTime);

    /// <summary>All levels, the weakest first.</summary>
    public static IReadOnlyList<ConsistencyLevel> All { get; } =
        [.. Enum.GetValues<TransactionOrder>().SelectMany(order => Enum.GetValues<Isolation>().Select(isolation => new ConsistencyLevel(isolation, order)))];

    /// <summary>The levels between read committed and snapshot isolation. <see cref="All"/> does not have them.</summary>
    private static readonly ConsistencyLevel[] Between = [.. Enum.GetValues<AddedGuarantee>().Skip(1).Reverse()
        .Select(added => new ConsistencyLevel(Isolation.ReadCommitted, TransactionOrder.Free) { Added = added })];

    /// <summary>The names for users, the most common first.</summary>
    public static IReadOnlyList<string> Names { get; } =
    [
        StrictSerializable.Name,
        .. All.Where(level => level != StrictSerializable).Reverse().OrderBy(level => level.Order).Concat(Between)
            .Select(level => level.Name),
    ];

    /// <summary>Whether the level is decided only for lists, whose reads show the order of the writes.</summary>
    public bool NeedsLists => Added >= AddedGuarantee.MonotonicAtomicView;

    internal AddedGuarantee Added { get; init; }

    public string Name => (Isolation, Order) switch
    {
        _ when Added == AddedGuarantee.CursorStability => "cursor-stability",
        _ when Added == AddedGuarantee.MonotonicAtomicView => "monotonic-atomic-view",
        _ when Added == AddedGuarantee.ReadAtomic => "read-atomic",
        (Isolation.Serializable, TransactionOrder.RealTime) => "strict-serializable",
        (_, TransactionOrder.Free) => NameOf(Isolation),
        (_, TransactionOrder.Session) => $"strong-session-{NameOf(Isolation)}",
        _ => $"strong-{NameOf(Isolation)}",
    };

    /// <summary>Without predicates, which histories do not have, repeatable reads are the same as serializability.</summary>
    /// <returns>Null if there is no such level.</returns>
    public static ConsistencyLevel? Parse(string name) => name switch
    {
        "strong-serializable" or "linearizable" => StrictSerializable,
        "repeatable-read" => new ConsistencyLevel(Isolation.Serializable, TransactionOrder.Free),
        _ => All.Concat(Between).Select(level => (ConsistencyLevel?)level).FirstOrDefault(level => level!.Value.Name == name),
    };

    /// <summary>Whether every history of this level is also one of the other.</summary>
    public bool Implies(ConsistencyLevel other) => Isolation >= other.Isolation && Order >= other.Order
        && (other.Added == AddedGuarantee.None || other.Added == Added || Isolation >= Isolation.SnapshotIsolation
            || (NeedsLists && other.Added == AddedGuarantee.MonotonicAtomicView));

    public override string ToString() => Name;

    private static string NameOf(Isolation isolation) => isolation switch
    {
        Isolation.ReadUncommitted => "read-uncommitted",
        Isolation.ReadCommitted => "read-committed",
        Isolation.SnapshotIsolation => "snapshot-isolation",
        _ => "serializable",
    };
}
