using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Histories;
using RaftTorture.Checking.Results;

namespace RaftTorture.Scenarios.Workloads.Maelstrom;

/// <summary>
/// The checker of a workload that has no model. It reads the histories of runs and Maelstrom's own <c>history.edn</c>, and refuses what
/// belongs to another workload: ignored, that could be valid on nothing, and misread, it would look like a violation.
/// </summary>
/// <param name="functions">The operations of the workload.</param>
internal abstract class MaelstromChecker(string name, params string[] functions) : IChecker
{
    /// <summary>Maelstrom's pause between the load and the final reads.</summary>
    public const double SettleSeconds = 10;

    public string Name => name;

    /// <summary>Whether the operations may use more than one key.</summary>
    protected virtual bool HasKeys => false;

    /// <exception cref="HistoryFormatException">The workload does not have one of the operations, or cannot read a value.</exception>
    public Verdict Check(IReadOnlyList<HistoryEvent> history, CheckLimits limits)
    {
        var calls = Pairing.Pair(history);
        if (calls.FirstOrDefault(call => !functions.Contains(call.F)) is { } other)
            throw Refusal(other.Invocation, $"the {name} workload has {string.Join(", ", functions)}, not {ShownValue.Cut(other.F)}");
        if (!HasKeys && calls.FirstOrDefault(call => call.Key != calls[0].Key) is { } keyed)
            throw Refusal(keyed.Invocation, $"the {name} workload has one object, but this {keyed.F} uses a second key");
        return Check(calls, limits);
    }

    protected abstract Verdict Check(IReadOnlyList<Call> calls, CheckLimits limits);

    /// <summary>Whether another tool recorded the call. A run names the node in every event, and Maelstrom does not.</summary>
    protected static bool IsImported(Call call) => call.Invocation.Node is null;

    protected static string ClientOf(Call call) => call.Invocation.Node ?? $"process {call.Process}";

    /// <summary>Whether a call began after the pause that followed another. Half of the pause is enough to recognise it.</summary>
    protected static bool IsAfterPause(Call call, Call earlier) =>
        (double)call.Invocation.TimeNs - earlier.Invocation.TimeNs >= SettleSeconds / 2 * 1e9;

    /// <summary>The successful reads that began after the last acknowledged change. Earlier ones need not show all changes.</summary>
    protected static Call[] ReadsAfterChanges(IReadOnlyList<Call> calls)
    {
        var lastChange = calls.Where(call => call.F != Functions.Read && call.IsOk).Max(call => (int?)call.CompletedAt) ?? -1;
        return [.. calls.Where(call => call.F == Functions.Read && call.IsOk && call.InvokedAt > lastChange)];
    }

    protected static HistoryFormatException Unreadable(HistoryEvent e, string form) =>
        Refusal(e, $"this {e.F} must {(e.Type == EventType.Invoke ? "have" : "return")} {form}, not {e.Value.Shown()}");

    protected Verdict Valid(string summary) => new(name, Validity.Valid, summary);

    protected Verdict Unknown(string summary) => new(name, Validity.Unknown, summary);

    protected Verdict NoFinalRead() => Unknown("no final read succeeded, so nothing is known about the nodes at the end");

    protected Verdict Invalid(string summary, params Call[] calls) =>
        new(name, Validity.Invalid, summary) { Evidence = Call.EventsOf(calls.Distinct()) };

    private static HistoryFormatException Refusal(HistoryEvent e, string reason) => new(e.Index + 1, reason);
}
