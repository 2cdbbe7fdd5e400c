using System.Text.Json;

namespace RaftTorture.Reporting.Replay;

/// <summary>A line of a trace, as described in <c>docs/trace-format.md</c>. Only the fields that the replay needs are read.</summary>
/// <param name="Tag">The kind of line. Nodes that are not the reference node may leave it out.</param>
/// <param name="Ts">Nanoseconds. All lines of a trace share the clock.</param>
/// <param name="Header">Only in the first line of a process.</param>
/// <param name="Event">An event of a node.</param>
/// <param name="Extra">Fields that etcd does not have.</param>
/// <param name="World">Events that no node can know, such as faults.</param>
public sealed record TraceLine(string? Tag, long Ts, TraceHeader? Header, TraceEvent? Event, TraceExtra? Extra, TraceWorld? World)
{
    private static readonly JsonSerializerOptions Web = new(JsonSerializerDefaults.Web);

    /// <exception cref="JsonException">The line is not a line of a trace.</exception>
    public static TraceLine Parse(ReadOnlySpan<byte> json) =>
        JsonSerializer.Deserialize<TraceLine>(json, Web) is { } line && (line.Tag ?? (object?)line.Header ?? line.Event) is not null
            ? line
            : throw new JsonException("not a line of a trace: it has no tag, no header and no event");
}

public sealed record TraceHeader(string Format, int Version, string Nid);

/// <param name="Name">The kind of event.</param>
/// <param name="Nid">The node's id, a number in a string.</param>
/// <param name="Log">The index of the last log entry.</param>
/// <param name="Conf">The voters, and the outgoing voters of a joint configuration.</param>
public sealed record TraceEvent(string Name, string Nid, TraceState? State, string? Role, long Log, string[][]? Conf, TraceMessage? Msg);

public sealed record TraceState(long Term, string Vote, long Commit);

public sealed record TraceMessage(
    string Type, long Term, string From, string To, long Entries, long LogTerm, long Index, long Commit, bool Reject, long RejectHint);

public sealed record TraceExtra
{
    public string? Leader { get; init; }

    public TraceEntry[] Entries { get; init; } = [];

    /// <summary>The entry before the log, after a restart.</summary>
    public TracePosition? LogStart { get; init; }

    public TracePosition? Snapshot { get; init; }

    public bool KeepsLog { get; init; }

    /// <summary>The last entry that a compaction removes.</summary>
    public long UpTo { get; init; }

    /// <summary>Milliseconds until the node campaigns unless it hears from a leader.</summary>
    public long? DueInMs { get; init; }
}

public sealed record TraceEntry(long Index, long Term, string Kind);

public sealed record TracePosition(long Index, long Term);

/// <summary>The <c>world</c> part of a line: what no node can know.</summary>
/// <param name="Name"><c>State</c>, <c>Asked</c>, <c>Answered</c>, or an event with <see cref="Words"/>. Others are not shown.</param>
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
