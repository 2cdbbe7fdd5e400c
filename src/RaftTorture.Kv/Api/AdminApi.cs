using System.Text.Json.Serialization;

namespace RaftTorture.Kv.Api;

/// <summary>The body of <c>POST /transfer</c> on the admin port: transfer leadership.</summary>
/// <param name="To">The new leader, e.g. <c>n2</c>. If null or omitted, the leader chooses.</param>
public sealed record TransferRequest(string? To = null);

/// <summary>The body of <c>POST /members</c> on the admin port: one membership change.</summary>
/// <param name="Change">One of <see cref="MemberChange"/>.</param>
/// <param name="Node">The server to change, e.g. <c>n6</c>.</param>
/// <param name="Address">
/// For <see cref="MemberChange.AddLearner"/>: where its peers reach it, e.g. <c>10.0.0.7:7000</c>; null if each node gets the address from
/// its own arguments.
/// </param>
public sealed record MembersRequest(string Change, string Node, string? Address = null);

/// <summary>The body of <c>POST /snapshot</c> on the admin port: <c>{}</c>.</summary>
public sealed record SnapshotRequest;

/// <summary>Names of the membership changes.</summary>
public static class MemberChange
{
    public const string AddLearner = "add-learner";
    public const string Promote = "promote";
    public const string Demote = "demote";
    public const string Remove = "remove";
}

/// <summary>
/// The body of every reply to a POST on the admin port. <c>status</c> names the case. Serialize it as <see cref="AdminReply"/>, never as a
/// derived type.
/// </summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "status", UnknownDerivedTypeHandling = JsonUnknownDerivedTypeHandling.FailSerialization)]
[JsonDerivedType(typeof(Ok), "ok")]
[JsonDerivedType(typeof(NotLeader), "not-leader")]
[JsonDerivedType(typeof(Refused), "refused")]
[JsonDerivedType(typeof(Unknown), "unknown")]
[JsonDerivedType(typeof(BadRequest), "bad-request")]
public closed record AdminReply
{
    /// <summary>The HTTP status of this reply.</summary>
    /// <remarks>
    /// Not-leader is 421 (Misdirected Request) instead of a redirect, because a node does not know the admin ports of the others.
    /// </remarks>
    [JsonIgnore]
    public int HttpStatus => this switch
    {
        Ok => 200,
        BadRequest => 400,
        Refused => 409,
        NotLeader => 421,
        Unknown => 503,
    };

    /// <summary>The request is done: the change is committed, leadership is transferred, or the snapshot is durable.</summary>
    public sealed record Ok : AdminReply;

    /// <summary>Not done, because this node is not the leader. <paramref name="Leader"/> is a hint, or null if none is known.</summary>
    public sealed record NotLeader(string? Leader) : AdminReply;

    /// <summary>The leader refused the request, for the given reason.</summary>
    public sealed record Refused(string Reason) : AdminReply;

    /// <summary>The outcome is unknown. Check <c>GET /members</c> or <c>GET /status</c>.</summary>
    public sealed record Unknown(string Reason) : AdminReply;

    /// <summary>Not done: the request is invalid.</summary>
    public sealed record BadRequest(string Reason) : AdminReply;
}

/// <summary>The body of <c>GET /members</c> on the admin port: the configuration that this node uses, committed or not.</summary>
/// <param name="Leader">The leader that this node knows of, or null.</param>
/// <param name="Members">Each member once, by id.</param>
public sealed record MembersDto(string? Leader, IReadOnlyList<MemberDto> Members);

/// <param name="Id">E.g. <c>n1</c>.</param>
/// <param name="Part"><c>voter</c> or <c>learner</c>.</param>
/// <param name="Address">Where its peers reach it; empty if each node gets the address from its own arguments.</param>
public sealed record MemberDto(string Id, string Part, string Address);

/// <summary>JSON of the admin port. As strict as <see cref="KvJson"/>.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    AllowDuplicateProperties = false,
    AllowOutOfOrderMetadataProperties = true)]
[JsonSerializable(typeof(TransferRequest))]
[JsonSerializable(typeof(MembersRequest))]
[JsonSerializable(typeof(SnapshotRequest))]
[JsonSerializable(typeof(MembersDto))]
[JsonSerializable(typeof(AdminReply))]
public sealed partial class AdminJson : JsonSerializerContext;
