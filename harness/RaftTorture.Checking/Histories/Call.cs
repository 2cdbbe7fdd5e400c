namespace RaftTorture.Checking.Histories;

/// <summary>An operation of a client: its invocation and its completion.</summary>
/// <param name="Invocation">The event that started it.</param>
/// <param name="Completion">The event that ended it; null if the history ends before.</param>
/// <param name="InvokedAt">Position of the invocation in the history. Positions represent real time.</param>
/// <param name="CompletedAt">Position of the completion; <see cref="Never"/> if the outcome is unknown.</param>
public sealed record Call(HistoryEvent Invocation, HistoryEvent? Completion, int InvokedAt, int CompletedAt)
{
    /// <summary>The completion of an operation that may still take effect at any later time.</summary>
    public const int Never = int.MaxValue;

    public string F => Invocation.F;

    public string? Key => Invocation.Key;

    public ProcessId Process => Invocation.Process;

    public Value Argument => Invocation.Value;

    /// <summary>The result; absent if there is none.</summary>
    public Value Result => Completion?.Value ?? Value.Absent;

    /// <summary>The outcome. An operation without a completion is unknown.</summary>
    public EventType Outcome => Completion?.Type ?? EventType.Info;

    public bool IsOk => Outcome == EventType.Ok;

    public bool IsUnknown => Outcome == EventType.Info;

    /// <summary>A compare-and-set that found another value than expected, which makes it a read.</summary>
    public bool IsCasMiss => Outcome == EventType.Fail && Completion!.Error == HistoryEvent.CasMiss;

    /// <summary>The same operation as if the history had ended before its completion.</summary>
    public Call WithoutEnd() => this with { Completion = null, CompletedAt = Never };

    /// <summary>A read by the same client at the same time.</summary>
    internal Call AsRead(Value seen) => this with
    {
        Invocation = Invocation with { F = "read", Value = Value.Absent },
        Completion = Completion! with { F = "read", Type = EventType.Ok, Value = seen, Error = null, Observed = null },
    };

    /// <summary>The events of some calls, in the order of the history.</summary>
    public static IReadOnlyList<HistoryEvent> EventsOf(IEnumerable<Call> calls) =>
        [.. calls.SelectMany(call => new[] { call.Invocation, call.Completion }).OfType<HistoryEvent>().OrderBy(e => e.Index)];
}
