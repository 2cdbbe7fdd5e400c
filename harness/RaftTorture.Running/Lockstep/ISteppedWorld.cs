using System.Net;
using RaftTorture.Lockstep;
using RaftTorture.Scenarios.Nodes;

namespace RaftTorture.Running.Lockstep;

/// <summary>Extends stepped nodes with what is needed to start them and to connect clients. Only one thread may use it.</summary>
internal interface ISteppedWorld : ISteppedNodes
{
    /// <inheritdoc cref="LockstepAbilities.OwnsClocks"/>
    bool OwnsClocks { get; }

    /// <summary>Null under the kernel's scheduler.</summary>
    ClusterSeed? Seed { get; }

    /// <summary>How time is controlled, for the report.</summary>
    string ClockMethod { get; }

    /// <summary>A behaviour of the nodes that makes steps slow; null if there is none.</summary>
    string? Obstacle { get; }

    /// <summary>Finds a node whose process was refused more io_urings than any process has done without; null if there is none.</summary>
    string? FindNodeWithoutRing();

    /// <summary>Sets which disk calls of the node's next process are blocked from its start.</summary>
    void HoldDiskAtStart(string node, DiskHold hold);

    /// <summary>Starts recording the traffic between nodes.</summary>
    TrafficCapture StartCapture();

    /// <summary>Attributes a node's further log lines to an action. See <see cref="Clusters.ICluster.LinesOfMoves"/>.</summary>
    /// <param name="move">The number of the action; -1 for none.</param>
    void MarkLog(string node, int move);

    /// <summary>Called before a node is killed.</summary>
    void Detach(string node);

    /// <summary>Finds the ports on which a starting node now listens, and makes them reachable.</summary>
    void FindPorts(string node);

    /// <summary>Called before a client sends a request, so that <see cref="AwaitClients"/> waits for it.</summary>
    /// <param name="isSlow">Whether the request's last byte is held.</param>
    void ClientBegins(bool isSlow);

    /// <summary>Called from any thread when a client has its result.</summary>
    void ClientEnded();

    /// <returns>Whether a byte was held.</returns>
    bool FinishSlowRequest();

    /// <summary>Under the seeded scheduler, waits until the client that has begun has sent its request. No node gets it yet.</summary>
    void AwaitClient(TimeSpan timeout);

    /// <summary>Relays client traffic until each client has finished, or is waiting for an idle node.</summary>
    /// <param name="until">Ends the wait earlier.</param>
    void AwaitClients(TimeSpan timeout, Task? until = null);

    /// <summary>Waits for traffic, relays that of clients, and lets the nodes respond.</summary>
    void Serve(TimeSpan timeout);

    /// <summary>Where a user finds a node. Its process id is that of its server, or 0 while it is down.</summary>
    (int Pid, IPAddress Address, string Data) Locate(string node);

    /// <summary>Stops tracing a node's current processes, so that a debugger can attach.</summary>
    void HandOver(string node);
}

/// <summary>
/// The individual actions of an operator. The faults of a real-time run combine several of them, and so cannot be stepped.
/// </summary>
internal interface IClusterOperator
{
    /// <inheritdoc cref="LockstepAbilities.AddsBeforeStart"/>
    bool AddsBeforeStart { get; }

    /// <inheritdoc cref="LockstepAbilities.IsOrderGuessed"/>
    bool IsOrderGuessed { get; }

    /// <inheritdoc cref="LockstepAbilities.JoinsByItself"/>
    bool JoinsByItself { get; }

    /// <inheritdoc cref="LockstepAbilities.LeavesByItself"/>
    bool LeavesByItself { get; }

    /// <inheritdoc cref="LockstepAbilities.PromotesByItself"/>
    bool PromotesByItself { get; }

    /// <inheritdoc cref="LockstepAbilities.RemovedNodesExit"/>
    bool RemovedNodesExit { get; }

    /// <inheritdoc cref="LockstepAbilities.CanShutDown"/>
    bool CanShutDown { get; }

    /// <inheritdoc cref="LockstepAbilities.OwnCommands"/>
    IReadOnlyDictionary<string, bool> OwnCommands { get; }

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
