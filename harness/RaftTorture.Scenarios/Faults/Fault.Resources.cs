namespace RaftTorture.Scenarios.Faults;

/// <content>Faults of shared resources, and restarts.</content>
public abstract partial record Fault
{
    /// <summary>Limits the processor time of the nodes.</summary>
    /// <param name="Percent">Percent of one processor.</param>
    /// <param name="FromStart">Whether the nodes are killed first, so that they must start under the limit.</param>
    public sealed record StarveCpu(ImmutableArray<string> Nodes, int Percent, bool FromStart = false) : ExclusiveFault(FaultKind.Cpu, Nodes)
    {
        public override string F => FromStart ? "slow-start" : "starve-cpu";

        public override Fault Heal => new ReleaseCpu(Nodes);

        public override string Description => $"{string.Join(' ', Nodes)} at {Percent} %";
    }

    public sealed record ReleaseCpu(ImmutableArray<string> Nodes) : NodesHeal(FaultKind.Cpu, Nodes);

    /// <summary>Limits the memory of the nodes to about what they use. The kernel kills a node that needs more.</summary>
    /// <param name="Percent">The limit, as a percentage of what each node uses when the fault starts.</param>
    public sealed record SqueezeMemory(ImmutableArray<string> Nodes, int Percent) : ExclusiveFault(FaultKind.Memory, Nodes)
    {
        public override Fault Heal => new ReleaseMemory(Nodes);

        public override string Description => $"{string.Join(' ', Nodes)} to {Percent} % of what they use";
    }

    /// <summary>Removes the memory limit, and starts nodes that the kernel has killed.</summary>
    public sealed record ReleaseMemory(ImmutableArray<string> Nodes) : NodesHeal(FaultKind.Memory, Nodes);

    /// <summary>Kills and starts the nodes repeatedly, whether they are ready or not. At the end all are running.</summary>
    /// <param name="Nodes">The nodes, all at the same time.</param>
    /// <param name="Times">How often each node is killed.</param>
    /// <param name="GapMs">The time between two kills, milliseconds.</param>
    public sealed record RestartStorm(ImmutableArray<string> Nodes, int Times, int GapMs) : Fault(FaultKind.Restart)
    {
        public override string Description => $"{string.Join(' ', Nodes)}, {Times} times, {GapMs} ms apart";
    }

    /// <summary>Restarts one node after another, as in an upgrade. Each must accept requests before the next is stopped.</summary>
    /// <param name="Nodes">The nodes, in this order.</param>
    /// <param name="Version">The image or binary to start.</param>
    public sealed record RollingRestart(ImmutableArray<string> Nodes, NodeVersion Version = NodeVersion.Same)
        : NodesFault(FaultKind.Restart, Nodes)
    {
        public override string F => Version switch
        {
            NodeVersion.Other => "upgrade",
            NodeVersion.First => "downgrade",
            _ => "rolling-restart",
        };
    }
}

/// <summary>The version of a node to start.</summary>
public enum NodeVersion
{
    /// <summary>The version that it had.</summary>
    Same,

    /// <summary>The version of <c>--other-node-image</c> or <c>--other-node-binary</c>.</summary>
    Other,

    /// <summary>The version at the start of the run.</summary>
    First,
}
