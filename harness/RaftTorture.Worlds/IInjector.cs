using RaftTorture.Scenarios;
using RaftTorture.Worlds.Faults;
using RaftTorture.Worlds.Network;

namespace RaftTorture.Worlds;

/// <summary>Injects and heals the faults of one family, and reports for each whether its effect was confirmed.</summary>
/// <remarks>
/// A new family needs a file and a line in <c>WorldInjectors</c>. Calls overlap only with a heal that waits for restarted nodes.
/// </remarks>
internal interface IInjector
{
    /// <summary>Applies a fault or a heal. Confirmed only if a probe observed the effect, independently of the mechanism that caused it.</summary>
    Task<FaultEffect> ApplyAsync(Fault fault, CancellationToken cancellation);
}

/// <summary>Restores a fault, such as a wrong clock, when an affected node restarts.</summary>
internal interface IFaultReapplier
{
    /// <summary>Called after a node was started, before it is ready.</summary>
    Task LaunchedAsync(INode node, CancellationToken cancellation);
}

/// <summary>What injectors are created from.</summary>
internal sealed record InjectorContext(ClusterSetup Setup, IWorld World, IReadOnlyDictionary<string, INode> Nodes, IStarter Starter)
{
    public ISystem System => Setup.System;

    public IKernel Kernel => World.Kernel;

    public ShutdownInjector Shutdowns => new(Kernel, Setup.Operations);

    /// <summary>The links between nodes. All injectors share one instance, because partitions and packet faults affect each other's probes.</summary>
    public KernelNetwork Network => field ??= new(Kernel, Nodes, System.PeerPort, PacketSeed, LinkLatency.Of(Setup.Plan));

    /// <summary>Removes and adds members. All injectors share one instance, because it knows which removals were asked for.</summary>
    public MemberChanger Members => field ??= new(Nodes, Rules);

    public MembershipInjector Membership => new(Nodes, World.DiskOf, Starter, Members);

    /// <summary>All injectors share one instance, because it learns how long a snapshot takes.</summary>
    public SnapshotInjector Snapshots => field ??= new(Nodes, MaxEffectDelay);

    /// <summary>
    /// How long the effect of a request may take. It is zero in lockstep, where the nodes' clocks are frozen and waiting cannot help.
    /// </summary>
    public TimeSpan MaxEffectDelay => World.Steps is null && System is IOperatedSystem operated ? operated.MaxEffectDelay : TimeSpan.Zero;

    private MembershipBehavior Rules => (System as IOperatedSystem)?.Members ?? MembershipBehavior.Usual;

    private long PacketSeed => unchecked((long)new SeededRandom(Setup.Plan.Seed).Fork("injectors").Fork("packets").Bits());
}

/// <summary>Starts nodes, for faults that involve restarts.</summary>
internal interface IStarter
{
    /// <summary>Starts a stopped node. Returns when its process runs.</summary>
    /// <exception cref="Running.Clusters.ClusterException">The node cannot be started.</exception>
    Task LaunchAsync(INode node, StartHow how, CancellationToken cancellation);

    /// <summary>Waits until the started node is ready.</summary>
    /// <returns>The time since the call.</returns>
    /// <exception cref="Running.Clusters.ClusterException">The node exited, or was not ready in time. The message contains the end of its
    /// log.</exception>
    Task<TimeSpan> BecomeReadyAsync(INode node, CancellationToken cancellation);
}

/// <summary>How to start a node. Values also apply to later starts of the node.</summary>
/// <param name="Joins">Whether it joins an existing cluster instead of founding one; null keeps the previous value.</param>
/// <param name="IsOtherVersion">Whether it runs the other version; null keeps the previous value.</param>
/// <param name="IsDamaged">Whether its files are damaged for the rest of the run, so that it may exit at any time.</param>
internal sealed record StartHow(bool? Joins = null, bool? IsOtherVersion = null, bool IsDamaged = false)
{
    public static readonly StartHow Again = new();

    /// <summary>The nodes to omit from its command line because they are not members. This applies to one start only.</summary>
    public IReadOnlyList<string> Unnamed { get; init; } = [];
}
