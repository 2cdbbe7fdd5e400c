namespace RaftTorture.Scenarios.Faults;

/// <content>
/// Faults that are admin requests, as an operator would send them. They are harmless by themselves, but make concurrent faults more
/// dangerous.
/// </content>
public abstract partial record Fault
{
    /// <summary>The leader transfers leadership (thesis 3.10).</summary>
    /// <param name="To">The successor; null to let the leader choose.</param>
    public sealed record Transfer(string? To) : Fault(FaultKind.Transfer)
    {
        public override string F => "transfer-leadership";

        public override string Description => To is null ? "to anybody" : $"to {To}";
    }

    /// <summary>Each node writes a snapshot now, and may compact its log (thesis 5.1).</summary>
    public sealed record TakeSnapshot(ImmutableArray<string> Nodes) : NodesFault(FaultKind.Snapshot, Nodes)
    {
        public override string F => "snapshot";
    }

    /// <summary>Removes a member from the cluster (thesis 4.1). Its process keeps running. Named as in Jepsen's tests of etcd and dqlite.</summary>
    public sealed record Shrink(string Node) : Fault(FaultKind.Membership)
    {
        public override Fault Heal => new Grow(Node);

        public override string Description => Node;
    }

    /// <summary>Removes a member, deletes its disk, and adds it again under the same name as an empty member.</summary>
    public sealed record Replace(string Node) : Fault(FaultKind.Membership)
    {
        public override Fault Heal => new Grow(Node);

        public override string Description => Node;
    }

    /// <summary>
    /// Adds a removed member again, with the data that it still has. It joins as a learner and becomes a voter when it has caught up (thesis 4.2.1).
    /// </summary>
    public sealed record Grow(string Node) : Fault(FaultKind.Membership)
    {
        public override bool IsHeal => true;

        public override string Description => Node;
    }
}
