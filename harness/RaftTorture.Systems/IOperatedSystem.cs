using RaftTorture.Kv.Api;
using RaftTorture.Scenarios.Faults;

namespace RaftTorture.Systems;

/// <summary>A system that accepts administrative requests: leadership transfer, snapshots and membership changes.</summary>
internal interface IOperatedSystem : ISystem
{
    /// <summary>Whether nodes accept these requests in this setup. If not, they only report their status.</summary>
    bool HasOperator { get; }

    /// <summary>Whether nodes accept the admin requests that this kind of fault needs.</summary>
    bool Takes(FaultKind kind) => true;

    MembershipBehavior Members => MembershipBehavior.Usual;

    /// <summary>How long a snapshot or leadership transfer may take after its request is accepted; zero if it is immediate.</summary>
    TimeSpan MaxEffectDelay => TimeSpan.Zero;

    /// <param name="all">The initial members of the cluster, including this one.</param>
    INodeApi ApiOf(NodeEndpoint endpoint, IReadOnlyList<NodeEndpoint> all);

    /// <inheritdoc cref="ApiOf"/>
    IAdminApi AdminOf(NodeEndpoint endpoint, IReadOnlyList<NodeEndpoint> all);
}

/// <summary>How a system handles membership changes.</summary>
/// <param name="IsForGood">Whether a removed member shuts down permanently, so that it can return only as a new member.</param>
/// <param name="Patience">How long a change may make no visible progress before it is abandoned.</param>
internal sealed record MembershipBehavior(bool IsForGood, TimeSpan Patience)
{
    /// <summary>Removed members keep running and can be added again.</summary>
    public static readonly MembershipBehavior Usual = new(IsForGood: false, TimeSpan.FromSeconds(2));

    /// <summary>Whether a new member is added before it starts. Otherwise it starts first.</summary>
    public bool AddsBeforeStart { get; init; } = IsForGood;

    /// <summary>Whether the order of adding and starting, and whether a leader can remove itself, must be found out by trying.</summary>
    public bool IsGuessed { get; init; }

    /// <summary>Whether a new member asks to join when it starts. There is no command to add it.</summary>
    public bool JoinsByItself { get; init; }

    /// <summary>Whether a learner becomes a voter without a command.</summary>
    public bool PromotesByItself { get; init; }

    /// <summary>The signal that makes a member leave the cluster; null if the leader is asked to remove it.</summary>
    public string? LeaveSignal { get; init; }

    /// <summary>Whether a new member's command line must list exactly the current members. Otherwise it lists all nodes.</summary>
    internal bool JoinsWithExactMembers { get; init; }
}

/// <summary>Status queries to a node. The answers are the node's claims, in the format of the reference node.</summary>
internal interface INodeApi
{
    Task<bool> IsHealthyAsync(CancellationToken cancellation);

    /// <summary>The reported status, or null if there is no answer in time.</summary>
    /// <remarks>A status without voters means that the membership is unknown, not that any node was removed.</remarks>
    Task<NodeStatusDto?> StatusAsync(CancellationToken cancellation);

    /// <summary>How far the log is compacted, or null if there is no answer in time.</summary>
    async Task<SnapshotStatus?> ReachAsync(CancellationToken cancellation) =>
        await StatusAsync(cancellation) is { } status ? new SnapshotStatus(status.Applied, status.Snapshot, status.FirstIndex) : null;
}

/// <summary>The extent of a node's snapshot and log.</summary>
/// <param name="Applied">The last applied index.</param>
/// <param name="Snapshot">The last index in its latest snapshot; 0 if there is none.</param>
/// <param name="First">The first index that is still in the log.</param>
internal sealed record SnapshotStatus(long Applied, long Snapshot, long First);

/// <summary>Administrative requests to a node. A reply is only the node's claim, not proof of the effect.</summary>
internal interface IAdminApi
{
    /// <summary>Whether the leader cannot choose a successor itself.</summary>
    bool NeedsSuccessor => false;

    /// <param name="to">The new leader, or null to let the current leader choose.</param>
    Task<AdminReply> TransferAsync(string? to, CancellationToken cancellation);

    /// <param name="change">One of <see cref="MemberChange"/>.</param>
    /// <param name="node">The node to add, promote or remove.</param>
    Task<AdminReply> ChangeMembersAsync(string change, string node, CancellationToken cancellation);

    Task<AdminReply> SnapshotAsync(CancellationToken cancellation);

    /// <summary>
    /// Gives the node a new id after it was removed and its disk wiped, for systems in which an id can be used only once.
    /// </summary>
    void RenewId()
    {
    }
}
