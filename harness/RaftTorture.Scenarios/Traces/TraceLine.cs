using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace RaftTorture.Scenarios.Traces;

/// <summary>A line of a trace (<c>docs/histories/trace-format.md</c>): a header or an event. Unknown fields are ignored.</summary>
/// <param name="Ts">Nanoseconds on the writer's clock; 0 if missing.</param>
public sealed record TraceLine(long Ts, TraceHeader? Header, TraceEvent? Event, TraceExtra? Extra)
{
    // Each reader skips the fields that only the other one needs, so that a mistake in such a field does not make the whole trace
    // unreadable.
    private static readonly JsonSerializerOptions ForCheck =
        Skipping(new() { PropertyNamingPolicy = JsonNamingPolicy.CamelCase }, "tag", "world", "leader", "dueInMs");

    private static readonly JsonSerializerOptions ForReplay = Skipping(
        new(JsonSerializerDefaults.Web),
        "incarnation", "applied", "prop", "hash", "seq", "stateHash", "learners", "reads", "read", "readIndex", "leaseEndMs", "round",
        "stream", "offset", "nextOffset");

    /// <summary>The kind of line. Nodes that are not the reference node may leave it out.</summary>
    public string? Tag { get; init; }

    /// <summary>Events that no node can know, such as faults.</summary>
    public TraceWorld? World { get; init; }

    /// <summary>Reads a line for the replay, which shows what it can of an incomplete event.</summary>
    /// <exception cref="JsonException">The line is not a line of a trace.</exception>
    public static TraceLine Parse(ReadOnlySpan<byte> json) =>
        JsonSerializer.Deserialize<TraceLine>(json, ForReplay) is { } line && (line.Tag ?? (object?)line.Header ?? line.Event) is not null
            ? line
            : throw new JsonException("not a line of a trace: it has no tag, no header and no event");

    /// <summary>Reads a line for the check of Raft's guarantees, which needs all required fields.</summary>
    /// <exception cref="FormatException">The text is not a line of a trace. The message has the reason.</exception>
    public static TraceLine ParseComplete(string json)
    {
        try
        {
            return JsonSerializer.Deserialize<TraceLine>(json, ForCheck) is { } line
                ? Checked(line)
                : throw new FormatException("null is not a line of a trace");
        }
        catch (JsonException damage)
        {
            var path = damage.Path is { Length: > 2 } place ? $"{place[2..]} cannot be read" : "this is not a JSON object";
            throw new FormatException($"{path} (byte {damage.BytePositionInLine + 1})", damage);
        }
    }

    private static JsonSerializerOptions Skipping(JsonSerializerOptions options, params string[] names)
    {
        options.TypeInfoResolver = new DefaultJsonTypeInfoResolver().WithAddedModifier(type =>
        {
            foreach (var property in type.Properties.Where(property => names.Contains(property.Name)))
                property.Set = null;
        });
        return options;
    }

    private static TraceLine Checked(TraceLine line) => line switch
    {
        { Header: { } header } when header.Format != "raft-trace" || header.Version != 1 =>
            throw new FormatException(
                $"the format must be raft-trace in version 1, "
                + $"not {header.Format ?? "a format without a name"} in version {header.Version}"),
        { Header.Nid: null } and { Header: not null } => throw new FormatException("header.nid is missing"),
        { Event: { Name: null } } => throw new FormatException("event.name is missing"),
        { Event: { Nid: null } } => throw new FormatException("event.nid is missing"),
        { Event: { State: null } } => throw new FormatException("event.state is missing"),
        { Event: { Role: null } } => throw new FormatException("event.role is missing"),
        _ => line,
    };
}

public sealed record TraceHeader(string? Format, int Version, string Nid)
{
    /// <summary>Identifies the disk; changes after a wipe.</summary>
    public string? Incarnation { get; init; }
}

/// <summary>The fields that etcd's traces also have.</summary>
/// <param name="Log">The index of the last entry.</param>
/// <param name="Conf">The voters, and those of the outgoing configuration.</param>
public sealed record TraceEvent(string Name, string Nid, TraceState State, string Role, long Log, string[][]? Conf, TraceMessage? Msg)
{
    /// <summary>The index of the last applied entry.</summary>
    public long Applied { get; init; }

    public TraceMembershipProposal? Prop { get; init; }
}

public sealed record TraceState(long Term, string? Vote, long Commit);

/// <summary>A message between nodes. Duplicates of a message compare equal, because a trace cannot tell them apart.</summary>
public sealed record TraceMessage(
    string Type, long Term, string From, string To, long Entries, long LogTerm, long Index, long Commit, bool Reject, long RejectHint);

public sealed record TraceMembershipProposal(TraceMembershipChange? Cc);

/// <param name="Newconf">The voters of the new configuration.</param>
public sealed record TraceMembershipChange(string[]? Newconf);

/// <summary>Fields that etcd's traces do not have.</summary>
public sealed record TraceExtra
{
    /// <summary>The number of the event since the node's start, from 1; 0 if the writer does not count.</summary>
    public long Seq { get; init; }

    public string? Leader { get; init; }

    /// <summary>Milliseconds until the node campaigns unless it hears from a leader.</summary>
    public long? DueInMs { get; init; }

    public TraceEntry[]? Entries { get; init; }

    public TracePosition? LogStart { get; init; }

    public TracePosition? Snapshot { get; init; }

    public bool KeepsLog { get; init; }

    public long UpTo { get; init; }

    public string? StateHash { get; init; }

    public string[]? Learners { get; init; }

    public long[]? Reads { get; init; }

    public long Read { get; init; }

    public long ReadIndex { get; init; }

    public long? LeaseEndMs { get; init; }

    public long Round { get; init; }

    public long Stream { get; init; }

    public long Offset { get; init; }

    public long NextOffset { get; init; }
}

public sealed record TraceEntry(long Index, long Term, string? Kind)
{
    public string? Hash { get; init; }
}

public sealed record TracePosition(long Index, long Term);

/// <summary>The <c>world</c> part of a line: what no node can know.</summary>
/// <param name="Name"><c>State</c>, a request or a response, or an event with <see cref="Words"/>. Others are not shown.</param>
public sealed record TraceWorld(string Name)
{
    /// <summary>In a state: the nodes that are down.</summary>
    public string[] Down { get; init; } = [];

    /// <summary>In a state: the nodes that are paused.</summary>
    public string[] Paused { get; init; } = [];

    /// <summary>In a state: pairs of nodes, of which the first cannot reach the second.</summary>
    public string[][] Cut { get; init; } = [];

    /// <summary>The node that a client sends a request to.</summary>
    public string? Node { get; init; }

    /// <summary>The request.</summary>
    public string? Text { get; init; }

    /// <summary>A sentence about a fault, a lesson or the end of the run.</summary>
    public string? Words { get; init; }
}
