using System.Text.Json.Serialization;

namespace RaftTorture.Scenarios.Plans;

/// <summary>One move of a run in the <c>lockstep</c> world, or what was seen after it: a line of <c>moves.jsonl</c>.</summary>
/// <param name="Node">The node that acts or sends; null for a sentence or a stage.</param>
public sealed record LockstepMove(MoveKind Kind, string? Node = null)
{
    /// <summary>Real time since the run began, as in the history.</summary>
    public long TimeNs { get; init; }

    /// <summary>The receiver of a burst.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? To { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? Connection { get; init; }

    /// <summary>Of a burst: how many bytes its sender had written to the connection before those of this move.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long Offset { get; init; }

    /// <summary>Bytes of a burst, nanoseconds of a tick or a jump, or the term of a role.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Amount { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Text { get; init; }

    /// <summary>Of a sentence: whether it tells a fault, or the step that tests a rule.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsDecisive { get; init; }

    /// <summary>The first lines that nodes logged because of this move, each after the name of its node. Only in a scenario.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Log { get; init; }

    /// <summary>The messages in the bytes of this move. Only the moves that a report shows have them.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<PeerMessage>? Messages { get; init; }
}

public enum MoveKind
{
    /// <summary>The scenario begins, in a cluster that serves.</summary>
    Scenario,

    /// <summary>The scenario is over, and the audit begins.</summary>
    Audit,

    /// <summary>A sentence of the story. It sums up the moves since the one before.</summary>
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

    /// <summary>A disk call of a node goes on, and the text is its name; or the disk fails, and the text says how.</summary>
    DiskCall,
}
