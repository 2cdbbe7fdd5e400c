using System.Text.Json.Serialization;

namespace RaftTorture.Scenarios.Plans;

/// <summary>One action of a run in the <c>lockstep</c> world, or an observation after it: a line of <c>moves.jsonl</c>.</summary>
/// <param name="Node">The node that acts or sends; null for a timeline sentence or the start of a phase.</param>
public sealed record LockstepMove(MoveKind Kind, string? Node = null)
{
    /// <summary>Real time since the run began, as in the history.</summary>
    public long TimeNs { get; init; }

    /// <summary>The receiver of a burst, which is what a node wrote to one connection in one step.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? To { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Connection { get; init; }

    /// <summary>For a burst: how many bytes its sender had written to the connection before it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long Offset { get; init; }

    /// <summary>The size of a burst in bytes, the length of a tick or a clock jump in nanoseconds, or the term of a role.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Amount { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Text { get; init; }

    /// <summary>For a response to a client: the name of the operation, such as <c>read</c>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Operation { get; init; }

    /// <summary>For a response: the key of the operation.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Key { get; init; }

    /// <summary>For a response: the value that was read, or how the operation ended.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Result { get; init; }

    /// <summary>For a timeline sentence: whether it describes a fault, or the action that tests a rule.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsDecisive { get; init; }

    /// <summary>
    /// The first lines that nodes logged in response to this action, each prefixed with its node. Recorded only during a scenario.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Log { get; init; }

    /// <summary>The messages decoded from this action's bytes. They are present only for actions that a report shows.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<PeerMessage>? Messages { get; init; }
}

public enum MoveKind
{
    /// <summary>The scenario begins, in a healthy cluster.</summary>
    Scenario,

    /// <summary>The scenario is over, and the final checks begin.</summary>
    Audit,

    /// <summary>A sentence of the timeline. It summarizes the actions since the previous sentence.</summary>
    Sentence,
    Tick,
    Jump,
    Release,
    Lose,
    Park,
    HoldFlushes,
    AllowFlushes,
    Restart,
    Request,
    Answer,

    /// <summary>A node reports another role or term. The text is <c>leader</c>, or null.</summary>
    Role,

    /// <summary>A node's disk call proceeds (the text is its name), or the disk fails (the text says how).</summary>
    DiskCall,
}
