namespace RaftTorture.Scenarios.Faults;

/// <summary>Generates a fault of one family; null if none is possible now.</summary>
public delegate Fault? DrawFault(ImmutableArray<string> nodes, ClusterView cluster, ref SeededRandom random);

/// <summary>Repeats the faults of one family indefinitely. Each fault is healed before the next one of its family.</summary>
internal sealed record FaultCycle(ImmutableArray<string> Nodes, DrawFault Draw, SeededRandom SeededRandom) : IGenerator<Fault>
{
    private const long RetryNs = 200_000_000;

    /// <summary>How long the opening fault may wait for a new leader.</summary>
    private const long ElectionTimeoutNs = 10_000_000_000;

    /// <summary>
    /// Generates the first fault, which deposes the leader and is healed once a new one is elected. Null if the first fault is not special.
    /// </summary>
    public DrawFault? Opening { get; init; }

    private Fault? Heal { get; init; }

    /// <summary>The leader that the opening fault targeted, and when.</summary>
    private (string Leader, long AtNs)? Deposed { get; init; }

    public Step<Fault> Next(Context context)
    {
        if (Heal is not null && (IsTooEarly(Heal, context.Cluster) || IsLeaderAwaited(context)))
            return new Step<Fault>.Pending(context.NowNs + RetryNs, this);
        if (Heal is not null)
            return new Step<Fault>.Emit(Heal, context.Free[0], this with { Heal = null, Deposed = null });
        var random = SeededRandom;
        var opening = context.Cluster.IsLeaderless ? null : Opening?.Invoke(Nodes, context.Cluster, ref random);
        var fault = opening ?? Draw(Nodes, context.Cluster, ref random);
        var then = this with
        {
            SeededRandom = random,
            Heal = fault?.Heal,
            Opening = fault is null ? Opening : null,
            Deposed = opening is not null && context.Cluster.Leader is { } leader ? (leader, context.NowNs) : null,
        };
        return fault is null
            ? new Step<Fault>.Pending(context.NowNs + RetryNs, then)
            : new Step<Fault>.Emit(fault, context.Free[0], then);
    }

    private bool IsLeaderAwaited(Context context) => Deposed is var (leader, atNs)
        && context.NowNs - atNs < ElectionTimeoutNs
        && (context.Cluster.IsLeaderless || context.Cluster.Leader == leader);

    /// <summary>
    /// Whether a heal would fail now. Some heals need a leader, a node that is down cannot catch up as a new member, the clock of a paused
    /// node cannot be checked, and packets cannot be checked on partitioned links.
    /// </summary>
    internal static bool IsTooEarly(Fault heal, ClusterView cluster) =>
        (heal.Kind.NeedsLeaderToHeal() && cluster.IsLeaderless)
        || (heal is Fault.Grow grow && NodeTargets.IsHeld(grow.Node, cluster))
        || (heal is Fault.ResetClock reset && cluster.InForce.OfType<Fault.Pause>().Any(pause => pause.Nodes.Intersect(reset.Nodes).Any()))
        || (heal is Fault.HealPacket && cluster.InForce.OfType<Fault.Packet>().Any(packet => PacketFaultGenerator.AreSilent(packet.Links, cluster)));
}
