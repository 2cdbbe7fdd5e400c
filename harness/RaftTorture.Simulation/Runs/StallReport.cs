using RaftTorture.Simulation.Nodes;

namespace RaftTorture.Simulation.Runs;

/// <summary>Describes a cluster that makes no progress: which nodes are waiting, and for what.</summary>
internal static class StallReport
{
    /// <param name="awaited">Returns the members that must catch up. It is called only if there is a leader.</param>
    public static string Describe(SimulatedCluster cluster, Func<IEnumerable<SimulatedNode>> awaited)
    {
        if (cluster.Leader is not { } leader)
            return $"no node leads: {string.Join(", ", cluster.Nodes.Select(WithoutLeader))}";

        var behind = awaited().Where(node => node != leader && (!node.IsUp || node.Replica.AppliedIndex != leader.Replica.CommitIndex));
        return string.Join("; ", behind.Select(node => Behind(node, leader.Core)).Append(Leading(leader)));
    }

    private static string WithoutLeader(SimulatedNode node) => !node.IsUp ? $"{node.Id} is down" : node.Core.Role switch
    {
        Role.Candidate => $"{node.Id} waits for votes in term {node.Core.Term}",
        Role.PreCandidate => $"{node.Id} waits for pre-votes in term {node.Core.Term}",
        _ => $"{node.Id} waits for a leader in term {node.Core.Term}",
    };

    private static string Behind(SimulatedNode node, RaftCore leader)
    {
        if (!node.IsUp)
            return $"{node.Id} is down";

        var awaited = node.Core.Term != leader.Term || node.Core.Leader != leader.Id ? $"a leader in term {node.Core.Term}"
            : leader.SnapshotTo.Contains(node.Id) || node.Core.LastIndex < leader.LogStart.Index
                ? $"a snapshot from {leader.Id}, of which it has {node.SnapshotBytesReceived} bytes"
            : $"entry {node.Replica.AppliedIndex.Next} from {leader.Id}";
        return $"{node.Id} has applied {node.Replica.AppliedIndex} of {leader.CommitIndex} entries and waits for {awaited}";
    }

    private static string Leading(SimulatedNode leader)
    {
        var core = leader.Core;
        var lacking = core.Followers.Where(follower => follower.Match < core.LastIndex).Select(follower => follower.Peer).ToArray();
        var state = core.CommitIndex == core.LastIndex ? "has committed its whole log"
            : core.Entries[^1].Term < core.Term ? $"waits for an entry of its own term to commit entry {core.CommitIndex.Next}"
            : lacking.Length > 0 ? $"waits for {string.Join(", ", lacking)} to acknowledge entry {core.LastIndex}"
            : $"does not commit entry {core.CommitIndex.Next}, which all have acknowledged";
        var backlog = leader.Replica.Backlog.Where(each => each.Count != 0).Select(each => $", {each.Name}: {each.Count}");
        return $"{leader.Id} leads term {core.Term} and {state}{string.Concat(backlog)}";
    }
}
