using RaftTorture.Scenarios.Faults.Points;

namespace RaftTorture.Scenarios.Faults;

/// Faults at exact points in a node's execution, such as just before an fsync.
public abstract partial record Fault
{
    /// <summary>Waits until a node reaches a point, and injects a fault there.</summary>
    /// <param name="Nodes">The first of these nodes that reaches it counts.</param>
    /// <param name="Strike">The point, and what happens there.</param>
    /// <param name="HitsAll">Whether the fault hits all these nodes at that moment, as in a shared power cut, or only the first
    /// one.</param>
    /// <param name="Seed">Selects the point if the fault names none.</param>
    public sealed record StrikePoint(ImmutableArray<string> Nodes, PointFault Strike, bool HitsAll = false, long Seed = 0)
        : ExclusiveFault(FaultKind.Point, Nodes)
    {
        public override string F => Strike.Effect switch
        {
            PointFaultKind.Kill => "kill-at-point",
            PointFaultKind.Power => "cut-power-at-point",
            PointFaultKind.Lose => "lose-flush",
            PointFaultKind.Shorten => "shorten-write",
            PointFaultKind.Stall => "stall-at-point",
            PointFaultKind.None => "pass-points",
            _ => "fail-at-point",
        };

        public override Fault Heal => new LeavePoint(Nodes);

        public override string Description => $"{Strike.Text}: {(HitsAll || Nodes.Length == 1 ? "" : "first of ")}{string.Join(' ', Nodes)}";
    }

    /// <summary>Restarts the nodes that a fault at a point has killed, with their existing data.</summary>
    public sealed record LeavePoint(ImmutableArray<string> Nodes) : NodesHeal(FaultKind.Point, Nodes);
}
