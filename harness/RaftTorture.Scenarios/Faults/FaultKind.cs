namespace RaftTorture.Scenarios.Faults;

/// <summary>The kinds of faults, as named by <c>--nemesis</c>, in the order in which they are healed at the end of a run.</summary>
/// <remarks>
/// The order is: the network, faults that only slow or pause a node, its clock (which only a running node can report), faults that stop it, and last
/// the heals that need a leader.
/// </remarks>
public enum FaultKind
{
    Partition,
    Packet,
    Cpu,
    Memory,
    Disk,
    Pause,
    Clock,
    Kill,
    Power,
    Point,
    Restart,
    Corruption,

    /// <summary>Faults that the system under test defines.</summary>
    Custom,
    Transfer,
    Snapshot,
    Membership,
}

/// <summary>Properties of the kinds of faults.</summary>
public static class FaultKindExtensions
{
    /// <summary>The kinds that the harness itself implements.</summary>
    public static IEnumerable<FaultKind> BuiltIn => Enum.GetValues<FaultKind>().Where(kind => kind != FaultKind.Custom);

    /// <summary>Whether the fault is a request to the cluster, which may refuse it, for example while it has no leader.</summary>
    public static bool IsAsked(this FaultKind kind) => kind is FaultKind.Transfer or FaultKind.Snapshot or FaultKind.Membership;

    /// <summary>Whether the fault ends by itself, so that there is nothing to heal.</summary>
    public static bool IsMomentary(this FaultKind kind) => kind is FaultKind.Transfer or FaultKind.Snapshot or FaultKind.Restart;

    /// <summary>Whether the heal needs a leader. A node whose data cannot be repaired returns as a new member.</summary>
    public static bool NeedsLeaderToHeal(this FaultKind kind) => kind.IsAsked() || kind is FaultKind.Corruption;

    /// <summary>Whether the fault keeps a node from answering anybody. A client that uses only this node is then not served.</summary>
    public static bool StopsNodes(this FaultKind kind) => kind is FaultKind.Pause or FaultKind.Kill or FaultKind.Power or FaultKind.Point or FaultKind.Restart or FaultKind.Corruption;

    /// <summary>Its name in <c>--nemesis</c> and in reports.</summary>
    public static string Word(this FaultKind kind) => kind.ToString().ToLowerInvariant();
}
