using System.Diagnostics;

namespace RaftTorture.Scenarios.Faults;

/// <summary>Generates what an operator does to a cluster: leadership transfers, membership changes and restarts.</summary>
internal static class OperatorFaults
{
    public static readonly ImmutableArray<string> MembershipTargets = ["one", "primary"];

    private static readonly ImmutableArray<string> RestartWays = ["storm", "rolling"];

    private static readonly ImmutableArray<string> WaysOfTwoVersions = [.. RestartWays, "upgrade", "downgrade"];

    /// <summary>A transfer to a given successor, or to one that the leader chooses. Null while nobody could take over.</summary>
    public static Fault? Transfer(ImmutableArray<string> nodes, ClusterView cluster, ref SeededRandom random)
    {
        var successors = NodeTargets.Available(nodes, cluster).RemoveAll(node => node == cluster.Leader);
        if (successors.IsEmpty || !NodeTargets.CanGrantRequests(nodes, cluster))
            return null;
        return new Fault.Transfer(random.Below(2) == 0 ? null : random.Pick(successors));
    }

    /// <summary>Membership changes. One node leaves at a time, so that the cluster still tolerates failures.</summary>
    /// <param name="mayStay">Whether a removed node may return with its data. In some systems a removed member exits.</param>
    /// <param name="mayReplace">Whether a removed node may lose its disk, so that it returns as a new member.</param>
    public static DrawFault Membership(bool mayStay, bool mayReplace, ImmutableArray<string> targets) => (nodes, cluster, ref random) =>
    {
        // If a removed node has not been confirmed back, add it before removing another.
        if (cluster.InForce.FirstOrDefault(fault => fault.Kind == FaultKind.Membership)?.Heal is Fault.Grow open)
            return cluster.IsLeaderless || NodeTargets.IsHeld(open.Node, cluster) ? null : open;
        if (!NodeTargets.CanGrantRequests(nodes, cluster) || NodeTargets.Draw(targets, nodes, cluster, ref random) is not [var node])
            return null;
        // The new configuration counts as soon as it is in the log (thesis 4.1), so the remaining members must be able to commit it.
        if (!NodeTargets.CanGrantRequests(nodes.Remove(node), cluster))
            return null;
        if (MayLoseDisk(nodes, cluster) && mayReplace && (!mayStay || random.Below(2) == 0))
            return new Fault.Replace(node);
        return mayStay ? new Fault.Shrink(node) : null;
    };

    /// <summary>Whether the cluster tolerates the loss of another disk; see <see cref="CorruptionFaultGenerator"/>.</summary>
    private static bool MayLoseDisk(ImmutableArray<string> nodes, ClusterView cluster) =>
        CorruptionFaultGenerator.MaxAdditional(nodes, cluster) > 0;

    /// <summary>Restarts of running nodes, or null if there are none.</summary>
    /// <param name="hasOtherVersion">Whether there is a second version of the node.</param>
    public static DrawFault Restart(bool hasOtherVersion, ImmutableArray<string> targets) => (nodes, cluster, ref random) =>
        random.Pick(hasOtherVersion ? WaysOfTwoVersions : RestartWays) switch
        {
            "storm" => Storm(NodeTargets.Draw(targets, nodes, cluster, ref random), ref random),
            "rolling" => Rolling(NodeVersion.Same, nodes, cluster, ref random),
            "upgrade" => Rolling(NodeVersion.Other, nodes, cluster, ref random),
            "downgrade" => Rolling(NodeVersion.First, nodes, cluster, ref random),
            _ => throw new UnreachableException(),
        };

    private static Fault.RestartStorm? Storm(ImmutableArray<string> struck, ref SeededRandom random) =>
        struck.IsEmpty ? null : new Fault.RestartStorm(struck, Times: 3 + random.Below(6), GapMs: 50 + random.Below(451));

    /// <summary>Restarts the running members one after the other. Null while the cluster could not spare one.</summary>
    private static Fault.RollingRestart? Rolling(NodeVersion to, ImmutableArray<string> nodes, ClusterView cluster, ref SeededRandom random)
    {
        if (!NodeTargets.CanGrantRequests(nodes, cluster))
            return null;
        return new Fault.RollingRestart([.. random.Shuffle(NodeTargets.Available(nodes, cluster))], to);
    }
}
