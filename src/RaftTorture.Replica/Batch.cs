using RaftTorture.Kv;
using RaftTorture.Replica.Storage;

namespace RaftTorture.Replica;

/// <summary>All input since the last batch. It is handled together, so that one flush makes all of it durable (group commit).</summary>
/// <param name="Messages">Messages from peers, in order of arrival.</param>
/// <param name="Requests">Requests from clients and operators.</param>
public sealed record Batch(IReadOnlyList<Received> Messages, IReadOnlyList<ClientRequest> Requests)
{
    /// <summary>Peers that have connected or disconnected, in order. A peer appears here even if it has not sent a message yet.</summary>
    public IReadOnlyList<Greeted> Greetings { get; init; } = [];
}

/// <summary>A peer has connected, or its last connection with this disk id has closed.</summary>
/// <param name="Incarnation">The id of its data directory.</param>
public readonly record struct Greeted(NodeId Peer, Incarnation Incarnation)
{
    /// <summary>Whether the peer disconnected.</summary>
    public bool IsGone { get; init; }
}

/// <summary>A received message.</summary>
/// <param name="Incarnation">The id of the sender's data directory, as announced when it connected.</param>
public readonly record struct Received(Message Message, Incarnation Incarnation);

/// <summary>A request from a client or an operator. The id is unique until this replica restarts, and identifies the answer.</summary>
public closed record ClientRequest(long Id)
{
    /// <summary>A linearizable read. It is served by the leader and not logged.</summary>
    public sealed record Read(long Id, string Key) : ClientRequest(Id);

    public sealed record Write(long Id, LogCommand Command) : ClientRequest(Id);

    /// <summary>An operator asks for a leadership transfer to <paramref name="Target"/>; null lets the leader choose.</summary>
    public sealed record Transfer(long Id, NodeId? Target) : ClientRequest(Id);

    /// <summary>An operator asks for one membership change.</summary>
    public sealed record ChangeMembers(long Id, MembershipChange Change) : ClientRequest(Id);

    /// <summary>An operator asks this replica for a snapshot now.</summary>
    public sealed record Snapshot(long Id) : ClientRequest(Id);
}
