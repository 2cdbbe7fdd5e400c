namespace RaftTorture.Scenarios.Faults;

/// <summary>Generates damage to durable data.</summary>
/// <remarks>
/// Every acknowledged write was fsynced by a majority, so at most a strict minority may be damaged at a time. Otherwise the harness itself
/// would destroy committed data. Nodes that are down, paused or removed count as damaged, because they may hold the only intact copies.
/// </remarks>
public static class CorruptionFaultGenerator
{
    /// <summary>The kind of damage that requires replacing the node.</summary>
    public const string Wipe = "wipe";

    public static readonly ImmutableArray<string> Damages = ["bitflip", "truncate", Wipe];

    public static readonly ImmutableArray<string> Choices = ["one", "minority", "minority-third", "primary"];

    /// <summary>Whether damaged nodes stay damaged for the rest of the run. Only the reference node is replaced.</summary>
    public static bool IsPermanent(Plan plan) => plan.System != Plan.ReferenceSystem;

    /// <summary>The damage that a plan allows.</summary>
    public static DrawFault For(Plan plan, ImmutableArray<string> targets) => IsPermanent(plan)
        ? SameMinority(FaultFilter.Corruptions.Of(plan).Remove(Wipe), targets)
        : Among(FaultFilter.Corruptions.Of(plan), targets);

    /// <summary>Nodes to damage, or null while no more nodes may be damaged.</summary>
    public static DrawFault Among(ImmutableArray<string> damages, ImmutableArray<string> targets) => (nodes, cluster, ref random) =>
    {
        // Damaged nodes that have not recovered are repaired before another one is damaged.
        if (cluster.InForce.OfType<Fault.Corrupt>().FirstOrDefault() is { } open)
            return cluster.IsLeaderless ? null : open.Heal;
        var struck = NodeTargets.Draw(targets, NodeTargets.Members(nodes, cluster), cluster, ref random);
        return Corrupt([.. struck.Take(MaxAdditional(nodes, cluster))], damages, ref random);
    };

    /// <summary>The number of nodes that may be damaged in addition to those already lost.</summary>
    public static int MaxAdditional(ImmutableArray<string> nodes, ClusterView cluster) =>
        Math.Max(0, (nodes.Length - 1) / 2 - (nodes.Length - NodeTargets.Available(nodes, cluster).Length));

    /// <summary>Damages the same minority again and again, because its nodes may never get their data back.</summary>
    private static DrawFault SameMinority(ImmutableArray<string> damages, ImmutableArray<string> targets) => (nodes, cluster, ref random) =>
    {
        var drawn = NodeTargets.Draw(targets, nodes, cluster with { Damaged = [] }, ref random);
        var added = drawn.Except(cluster.Damaged).Take((nodes.Length - 1) / 2 - cluster.Damaged.Length);
        return Corrupt([.. drawn.Intersect(cluster.Damaged), .. added], damages, ref random);
    };

    private static Fault.Corrupt? Corrupt(ImmutableArray<string> nodes, ImmutableArray<string> damages, ref SeededRandom random) =>
        nodes.IsEmpty ? null : new(nodes, Enum.Parse<DataDamage>(random.Pick(damages), ignoreCase: true), (long)(random.Bits() >> 1));
}
