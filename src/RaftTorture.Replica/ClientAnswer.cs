using System.Diagnostics;
using RaftTorture.Kv;
using RaftTorture.Kv.Api;

namespace RaftTorture.Replica;

/// <summary>The outcome of a request, as far as this replica knows.</summary>
public closed record ClientAnswer
{
    /// <summary>Converts to the reply of the client API.</summary>
    /// <param name="locate">Returns the client address of a node, or null.</param>
    public KvReply ToReply(Func<NodeId, string?> locate) => this switch
    {
        Done done => KvReply.From(done.Result),
        NotLeader { Leader: { } leader } => new KvReply.NotLeader(leader.ToString(), locate(leader)),
        NotLeader => new KvReply.NoLeader(),
        Refused refused => new KvReply.Overloaded(refused.Reason),
        Unknown unknown => new KvReply.Unknown(unknown.Reason),
        _ => throw new UnreachableException($"unknown answer {this}"),
    };

    /// <summary>The command was committed and applied, or the read was confirmed.</summary>
    public sealed record Done(KvResult Result) : ClientAnswer;

    /// <summary>This replica is not the leader and did nothing. <paramref name="Leader"/> is a hint, or null.</summary>
    public sealed record NotLeader(NodeId? Leader) : ClientAnswer;

    /// <summary>An operator's request was done.</summary>
    public sealed record Accepted : ClientAnswer;

    /// <summary>Not done, for this reason.</summary>
    public sealed record Refused(string Reason) : ClientAnswer;

    /// <summary>The command is in a log, but this replica does not know whether it will be committed.</summary>
    public sealed record Unknown(string Reason) : ClientAnswer;
}
