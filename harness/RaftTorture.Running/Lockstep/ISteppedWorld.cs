using RaftTorture.Lockstep;
using RaftTorture.Running.Clusters;
using RaftTorture.Scenarios.Nodes;

namespace RaftTorture.Running.Lockstep;

/// <summary>Stepped nodes, with what it takes to start them and to let clients reach them. Used by one thread.</summary>
internal interface ISteppedWorld : ISteppedNodes
{
    /// <inheritdoc cref="LockstepAbilities.OwnsClocks"/>
    bool OwnsClocks { get; }

    /// <summary>How time is controlled, for the report.</summary>
    string ClockMethod { get; }

    /// <summary>What the nodes do that makes steps slow; null for nothing.</summary>
    string? Obstacle { get; }

    /// <summary>Says which disk calls of the node's next process wait from its beginning.</summary>
    void HoldDiskAtStart(string node, DiskHold hold);

    /// <summary>Keeps what the nodes send to each other from now on.</summary>
    TrafficCapture StartCapture();

    /// <summary>Marks what a node logs from now on as caused by a move. See <see cref="Clusters.ICluster.LinesOfMoves"/>.</summary>
    /// <param name="move">Its number; -1 for none.</param>
    void MarkLog(string node, int move);

    /// <summary>Called before a node is killed.</summary>
    void Detach(string node);

    /// <summary>Makes the ports reachable on which a starting node has begun to listen.</summary>
    void FindPorts(string node);

    /// <summary>Called before a client sends a request, so that <see cref="AwaitClients"/> waits for it.</summary>
    /// <param name="isSlow">Whether its last byte is held.</param>
    void ClientBegins(bool isSlow);

    /// <summary>Called from any thread when a client has its result.</summary>
    void ClientEnded();

    /// <returns>Whether a byte was held.</returns>
    bool FinishSlowRequest();

    /// <summary>Serves the clients until each has ended, or waits for a node that rests.</summary>
    /// <param name="until">Ends the wait earlier.</param>
    void AwaitClients(TimeSpan timeout, Task? until = null);

    /// <summary>Waits for traffic, passes on that of clients, and lets the nodes answer.</summary>
    void Serve(TimeSpan timeout);
}

/// <summary>The single acts of an operator. The faults of a run make several of them in real time, which cannot be stepped.</summary>
internal interface IClusterOperator
{
    /// <inheritdoc cref="LockstepAbilities.AddsBeforeStart"/>
    bool AddsBeforeStart { get; }

    /// <inheritdoc cref="LockstepAbilities.IsOrderGuessed"/>
    bool IsOrderGuessed { get; }

    /// <inheritdoc cref="LockstepAbilities.JoinsByItself"/>
    bool JoinsByItself { get; }

    /// <inheritdoc cref="LockstepAbilities.RemovedNodesExit"/>
    bool RemovedNodesExit { get; }

    /// <param name="command">One of <see cref="Commands"/>.</param>
    /// <returns>Null if the node has reported success, or else its reply.</returns>
    Task<string?> RunAsync(string node, string command, string member, CancellationToken cancellationToken);

    /// <inheritdoc cref="ILockstepCluster.AskMembers"/>
    Task<MemberList?> ReadMembersAsync(string node, CancellationToken cancellationToken);

    /// <inheritdoc cref="ILockstepCluster.Wipe"/>
    Task WipeAsync(string node, CancellationToken cancellationToken);

    /// <summary>Starts a wiped node as a new member, and waits until it is ready.</summary>
    /// <exception cref="ClusterException">It does not start.</exception>
    Task JoinAsync(string node, CancellationToken cancellationToken);
}
