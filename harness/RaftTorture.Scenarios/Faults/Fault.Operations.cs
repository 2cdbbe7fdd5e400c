namespace RaftTorture.Scenarios.Faults;

/// <content>The ways in which a deployment stops nodes. Those outside Raft's model are internal, so a scenario cannot use them.</content>
public abstract partial record Fault
{
    /// <summary>Sends the nodes their stop signal, all at once, and kills those that have not exited in time.</summary>
    public sealed record Shutdown(ImmutableArray<string> Nodes) : ExclusiveFault(FaultKind.Kill, Nodes)
    {
        internal const string Name = "shutdown";

        /// <summary>Nodes that are paused for a moment around the signal, so that the requests which need them are still open.</summary>
        internal ImmutableArray<string> Stalled { get; init; } = [];

        public override Fault Heal => new Start(Nodes);
    }

    /// <summary>Kills a node and empties its disk. It stays a member.</summary>
    internal sealed record Wipe(string Node) : NodeLoss(Node)
    {
        public const string Name = "wipe";
    }

    /// <summary>Kills a node and gives it a new address. Its name does not resolve until it is started again.</summary>
    internal sealed record ChangeAddress(string Node) : NodeLoss(Node)
    {
        public const string Name = "change-address";
    }

    /// <summary>A kill after which the node returns on another machine.</summary>
    internal abstract record NodeLoss(string Node) : Fault(FaultKind.Kill)
    {
        public override Fault Heal => new Start(Holds);

        public override ImmutableArray<string> Holds { get; } = [Node];

        public override string Description => Node;
    }
}
