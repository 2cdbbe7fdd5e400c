using RaftTorture.Checking.Checkers;

namespace RaftTorture.Checking.Verdicts;

/// <summary>
/// The base class of checkers for workloads that have no model and check all keys together. It enforces the limits and rejects operations
/// of other workloads. Ignoring those could give a valid verdict that tested nothing, and misreading them would look like a violation.
/// </summary>
internal abstract class WorkloadChecker(string name, params string[] functions) : IChecker
{
    /// <summary>The approximate size of a call, a change or a message with its entries in a checker's tables.</summary>
    private const int BytesPerEntry = 200;

    public string Name => name;

    /// <summary>Whether the operations may use more than one key.</summary>
    protected virtual bool HasKeys => false;

    /// <exception cref="HistoryFormatException">The workload does not have one of the operations, or cannot read a value.</exception>
    public Verdict Check(IReadOnlyList<HistoryEvent> history, CheckLimits limits) => KeyVerdicts.InTime(name, history, () =>
    {
        var deadline = new Deadline(limits.IsExpired);
        var calls = deadline.Watch(Pairing.Pair(history, deadline));
        if (calls.FirstOrDefault(call => !functions.Contains(call.F)) is { } other)
            throw Refusal(other.Invocation,
                $"the {name} workload supports {string.Join(", ", functions)}, not {ShownValue.Cut(other.F)}");
        if (!HasKeys && calls.FirstOrDefault(call => call.Key != calls[0].Key) is { } keyed)
            throw Refusal(keyed.Invocation, $"the {name} workload has one object, but this {keyed.F} uses a second key");
        return (long)calls.Count * BytesPerEntry > limits.MaxBytes
            ? Unknown($"not decided, the memory limit of {limits.MaxBytes:N0} bytes is too small for {calls.Count:N0} operations")
            : Check(calls, history, deadline);
    });

    /// <param name="calls">In order of invocation. Reading them checks the time limit.</param>
    /// <param name="history">The events of the calls, and those of the nemesis.</param>
    protected abstract Verdict Check(IReadOnlyList<Call> calls, IReadOnlyList<HistoryEvent> history, Deadline deadline);

    protected static string ClientOf(Call call) => call.Invocation.Node ?? $"process {call.Process}";

    /// <summary>Whether a call began at least the given number of seconds after another one began.</summary>
    protected static bool IsLater(Call call, Call earlier, double seconds) =>
        (double)call.Invocation.TimeNs - earlier.Invocation.TimeNs >= seconds * 1e9;

    protected static HistoryFormatException Unreadable(HistoryEvent e, string form) =>
        Refusal(e, $"this {e.F} must {(e.Type == EventType.Invoke ? "have" : "return")} {form}, not {e.Value.Shown()}");

    protected Verdict Valid(string summary) => new(name, Validity.Valid, summary);

    protected Verdict Unknown(string summary) => new(name, Validity.Unknown, summary);

    protected Verdict Invalid(string summary, params Call[] calls) =>
        new(name, Validity.Invalid, summary) { Evidence = Call.EventsOf(calls.Distinct()) };

    private static HistoryFormatException Refusal(HistoryEvent e, string reason) => new(e.Index + 1, reason);
}
