namespace RaftTorture.Checking.Histories;

/// <summary>The type of an event.</summary>
public enum EventType
{
    /// <summary>The operation was invoked.</summary>
    Invoke,

    /// <summary>The operation took effect and returned this result.</summary>
    Ok,

    /// <summary>
    /// The operation did not take effect. A failed cas may report the value it saw in <see cref="HistoryEvent.Observed"/>.
    /// </summary>
    Fail,

    /// <summary>The outcome is unknown: the operation may have taken effect, may do so later, or never.</summary>
    Info,
}

/// <summary>One line of <c>history.jsonl</c>.</summary>
public sealed record HistoryEvent
{
    /// <summary>
    /// The error of a compare-and-set that found another value than expected. It counts as a read of <see cref="Observed"/>.
    /// </summary>
    public const string CasMiss = "cas-miss";

    /// <summary>Position in the history, strictly increasing. It defines the real-time order, also of events with equal times.</summary>
    public required long Index { get; init; }

    /// <summary>Nanoseconds since the run started, on a monotonic clock.</summary>
    public required long TimeNs { get; init; }

    public required ProcessId Process { get; init; }

    public required EventType Type { get; init; }

    /// <summary>The function: <c>read</c>, <c>write</c>, <c>cas</c>, <c>append</c>, <c>add</c>, or the name of a fault.</summary>
    public required string F { get; init; }

    /// <summary>The key; null if the operation has none.</summary>
    public string? Key { get; init; }

    /// <summary>
    /// The arguments of an invocation, or the result in a completion. <see cref="Histories.Value.Absent"/> if there is none.
    /// </summary>
    public Value Value { get; init; } = Value.Absent;

    /// <summary>The node that the client used; in a completion, the one that answered, if the client knows it.</summary>
    public string? Node { get; init; }

    /// <summary>Why the operation failed or is unknown.</summary>
    public string? Error { get; init; }

    /// <summary>The value that a failed cas saw; null if it reports none. If the key was absent, this is <see cref="Value.Nil"/>.</summary>
    public Value? Observed { get; init; }

    /// <summary>Whether another tool marked the event as part of its final reads, as Maelstrom does with <c>:final? true</c>.</summary>
    public bool IsFinal { get; init; }
}

/// <summary>A logical client, which is single-threaded and has at most one open operation. The nemesis is a process too.</summary>
/// <remarks>After an unknown outcome, a process gets a new number: the old one + concurrency (Jepsen's rule).</remarks>
public readonly record struct ProcessId(int Number) : IComparable<ProcessId>
{
    public static readonly ProcessId Nemesis = new(-1);

    public bool IsNemesis => Number < 0;

    public int CompareTo(ProcessId other) => Number.CompareTo(other.Number);

    public override string ToString() => IsNemesis ? "nemesis" : Number.ToString();
}
