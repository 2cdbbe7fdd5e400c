namespace RaftTorture.Lockstep;

/// <summary>Something that the driver did or saw. Checks observe these events in order.</summary>
internal closed record ClusterEvent
{
    public sealed record ScenarioStarted : ClusterEvent;

    /// <summary>An episode has reached its starting state, and its activity begins.</summary>
    public sealed record ActivityStarted : ClusterEvent;

    /// <summary>The activity of an episode is over. Its faults may still be in effect.</summary>
    public sealed record ActivityEnded : ClusterEvent;

    public sealed record StepEnded : ClusterEvent;

    public sealed record TimePassed(Member Node) : ClusterEvent;

    public sealed record Delivered(Burst Burst) : ClusterEvent;

    /// <param name="IsNewLeader">Whether the node is the first that was seen to lead its term.</param>
    public sealed record StatusRead(Member Node, RoleReport Report, bool IsNewLeader) : ClusterEvent;

    public sealed record RequestSent(Request Request) : ClusterEvent;

    public sealed record RequestAnswered(Request Request) : ClusterEvent;

    /// <summary>A node has received an operator command about a member.</summary>
    public sealed record CommandSent(Request Command, Member Node, Member Member) : ClusterEvent;

    /// <summary>The driver has closed a connection, or may have forced an election.</summary>
    public sealed record Disrupted : ClusterEvent;

    /// <summary>The driver is about to kill a node, or to cut its power.</summary>
    public sealed record NodeStopping(Member Node) : ClusterEvent;

    public sealed record NodeStarted(Member Node) : ClusterEvent;

    /// <summary>No write has succeeded since the disk of a node returned an error, and the driver is about to restart that node.</summary>
    /// <param name="Connected">The nodes that are not partitioned away, including the failed one.</param>
    public sealed record RestartingFailedNode(Member Node, Member[] Connected) : ClusterEvent;

    /// <summary>The driver is about to heal the links. Any problem that healing would hide must be checked now.</summary>
    public sealed record HealingLinks : ClusterEvent;

    /// <summary>All faults are healed and all nodes have caught up. Requests that are still open have not been abandoned yet.</summary>
    public sealed record CaughtUp : ClusterEvent;

    /// <summary>The final checks have read the keys, so a check may now change the leader or the log.</summary>
    public sealed record StateVerified : ClusterEvent;
}
