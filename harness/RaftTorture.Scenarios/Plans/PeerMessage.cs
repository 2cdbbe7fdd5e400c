using System.Text.Json;
using System.Text.Json.Serialization;

namespace RaftTorture.Scenarios.Plans;

/// <summary>A message from one node to another, as a report shows it. Values that Raft does not need are omitted.</summary>
/// <param name="Offset">Where it begins in the bytes that its sender wrote to the connection.</param>
/// <param name="Name">Such as <c>RequestVote</c> or <c>RequestVote reply</c>; empty if the message has none.</param>
/// <param name="Fields">Its main fields, such as <c>term=3 lastLogIndex=7</c>.</param>
public sealed record PeerMessage(PeerMessageKind Kind, long Offset, long Bytes, string Name, string Fields)
{
    /// <summary>The number that a request shares with its reply on the same connection; null if that is not known.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Call { get; init; }

    /// <summary>Whether the action carries only part of the message, without its last byte.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsPartial { get; init; }

    /// <summary>Its fields as JSON, whatever its encoding was.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public JsonElement? Content { get; init; }

    internal long End => Offset + Bytes;

    internal string Summary => $"{(IsPartial ? "part of " : "")}{$"{Name} {Fields}".Trim()}";
}

public enum PeerMessageKind
{
    /// <summary>A request, or any message of a protocol that does not mark its replies.</summary>
    Message,
    Reply,

    /// <summary>Something that only maintains the connection, such as a ping of HTTP/2.</summary>
    Transport,
    Undecoded,
}
