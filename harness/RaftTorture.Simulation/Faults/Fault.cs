using RaftTorture.Scenarios.Faults.Points;
using RaftTorture.Simulation.Networks;

namespace RaftTorture.Simulation.Faults;

/// <summary>A simulated fault, which ends after a while. It is a value, so that a plan can be printed, repeated and shrunk.</summary>
/// <param name="ForMs">Its duration, milliseconds; 0 if it has none.</param>
public closed record Fault(int ForMs)
{
    /// <summary>The process is killed, and restarts at the end.</summary>
    public sealed record Kill(FaultTarget Aim, int ForMs) : AimedFault(Aim, ForMs);

    /// <summary>The power fails during one of the next disk operations. An arbitrary part of the unflushed data survives.</summary>
    public sealed record PowerCut(FaultTarget Aim, int Operations, int ForMs) : AimedFault(Aim, ForMs);

    /// <summary>All nodes lose power at the same time.</summary>
    public sealed record Blackout(int ForMs) : Fault(ForMs);

    public sealed record Pause(FaultTarget Aim, int ForMs) : AimedFault(Aim, ForMs);

    /// <summary>The node loses its disk, and restarts with an empty one.</summary>
    public sealed record Wipe(FaultTarget Aim, int ForMs) : AimedFault(Aim, ForMs);

    /// <summary>These nodes and the others cannot communicate.</summary>
    public sealed record Partition(ImmutableArray<NodeId> Side, int ForMs) : Fault(ForMs)
    {
        public override string ToString() => $"Partition {string.Join(' ', Side)} for {ForMs} ms";
    }

    /// <summary>The node cannot communicate with any other.</summary>
    public sealed record Isolate(FaultTarget Aim, int ForMs) : AimedFault(Aim, ForMs);

    /// <summary>The node receives messages, but its own are lost.</summary>
    public sealed record Mute(FaultTarget Aim, int ForMs) : AimedFault(Aim, ForMs);

    /// <summary>The node's messages arrive, but it receives none.</summary>
    public sealed record Deaf(FaultTarget Aim, int ForMs) : AimedFault(Aim, ForMs);

    /// <summary>Messages to the node are held back and then arrive all at once.</summary>
    public sealed record Lag(FaultTarget Aim, int ForMs) : AimedFault(Aim, ForMs);

    /// <summary>Messages from one node to another are lost.</summary>
    public sealed record CutOneWay(FaultTarget From, FaultTarget To, int ForMs) : Fault(ForMs);

    /// <summary>These pairs of nodes cannot communicate. Other nodes may still reach both, so the cluster is partially partitioned.</summary>
    public sealed record CutPairs(ImmutableArray<(NodeId A, NodeId B)> Pairs, int ForMs) : Fault(ForMs)
    {
        public override string ToString() => $"CutPairs {string.Join(' ', Pairs.Select(pair => $"{pair.A}-{pair.B}"))} for {ForMs} ms";
    }

    public sealed record Filter(MessageKind Kind, int DropPermille, int ForMs) : Fault(ForMs);

    public sealed record Storm(NetworkConditions Weather, int ForMs) : Fault(ForMs);

    /// <summary>Messages from one node to another are held back and then arrive all at once.</summary>
    public sealed record Clog(FaultTarget From, FaultTarget To, int ForMs) : Fault(ForMs);

    /// <summary>Old messages are delivered again.</summary>
    public sealed record Replay(int Count) : Fault(0);

    /// <summary>For a while, old messages are delivered again whenever a node starts or changes its role.</summary>
    public sealed record ReplayAtChanges(int Count, int ForMs) : Fault(ForMs);

    /// <summary>
    /// The leader is isolated from the other nodes until another one becomes leader. Clients still reach it, so it gets entries that the
    /// new leader does not have.
    /// </summary>
    /// <param name="AfterMs">How long the fault lasts once another node leads, milliseconds.</param>
    /// <param name="ForMs">Its longest duration, milliseconds.</param>
    public sealed record Depose(int AfterMs, int ForMs) : Fault(ForMs);

    /// <summary>
    /// The next node that replaces entries of its log loses power while it writes them, or soon after. An arbitrary part of the unflushed data survives.
    /// </summary>
    /// <param name="Operations">The number of disk operations that still succeed.</param>
    /// <param name="OffMs">How long the power is off, milliseconds.</param>
    /// <param name="ForMs">How long to wait for such a node, milliseconds.</param>
    public sealed record PowerCutAtRepair(int Operations, int OffMs, int ForMs) : Fault(ForMs);

    /// <summary>
    /// The node gets a fault at a crash point, which is an exact moment of its work, such as just before its second fsync of the log.
    /// </summary>
    /// <param name="Strike">The crash point, counted from the start of this fault, and the fault to inject there.</param>
    /// <param name="With">A second node that gets the fault at the same moment; null for none.</param>
    /// <param name="ForMs">How long they are down, milliseconds.</param>
    public sealed record StrikePoint(FaultTarget Aim, PointFault Strike, FaultTarget? With, int ForMs) : AimedFault(Aim, ForMs);

    public sealed record SlowDisk(FaultTarget Aim, int FlushUs, int ForMs) : AimedFault(Aim, ForMs);

    /// <summary>The next fsync fails, which crashes the process.</summary>
    public sealed record FlushError(FaultTarget Aim, int ForMs) : AimedFault(Aim, ForMs);

    /// <summary>No file can grow. A node that must write exits, and is restarted repeatedly.</summary>
    public sealed record FullDisk(FaultTarget Aim, int ForMs) : AimedFault(Aim, ForMs);

    /// <summary>
    /// The process is killed, and one bit of its files is flipped before it restarts. If the node refuses these files, it gets an empty disk.
    /// </summary>
    public sealed record BitFlip(FaultTarget Aim, int ForMs) : AimedFault(Aim, ForMs);

    /// <summary>Fsyncs report success but store nothing. No Raft tolerates this, so the fault is never generated at random.</summary>
    public sealed record LyingDisk(FaultTarget Aim, int ForMs) : AimedFault(Aim, ForMs);

    /// <summary>The clock runs at this rate; 1000 is correct, 0 stops it.</summary>
    public sealed record ClockRate(FaultTarget Aim, int Permille, int ForMs) : AimedFault(Aim, ForMs);

    public sealed record ClockJump(FaultTarget Aim, int AheadMs) : AimedFault(Aim, 0);

    /// <summary>An operator asks the leader to transfer leadership.</summary>
    public sealed record Transfer(NodeId? Target) : Fault(0);

    /// <summary>An operator asks a node to take a snapshot.</summary>
    public sealed record Snapshot(FaultTarget Aim) : AimedFault(Aim, 0);

    /// <summary>An operator sends membership changes to every node that claims to be leader, without waiting between them.</summary>
    public sealed record ChangeMembers(ImmutableArray<MembershipChange> Changes) : Fault(0)
    {
        public override string ToString() => $"ChangeMembers {string.Join(", then ", Changes)}";
    }
}

/// <summary>A fault of one node.</summary>
public closed record AimedFault(FaultTarget Aim, int ForMs) : Fault(ForMs);

/// <summary>The node that a fault targets: a given one, or the leader at that time.</summary>
public readonly record struct FaultTarget(NodeId? Node)
{
    public static readonly FaultTarget Leader = new(null);

    public override string ToString() => Node?.ToString() ?? "the leader";
}
