using RaftTorture.Checking.Verdicts;

namespace RaftTorture.Scenarios.Workloads.Maelstrom;

/// <summary>The checker of a workload of Maelstrom. It reads the histories of runs and Maelstrom's own <c>history.edn</c>.</summary>
/// <param name="functions">The operations of the workload.</param>
internal abstract class MaelstromChecker(string name, params string[] functions) : WorkloadChecker(name, functions)
{
    /// <summary>Maelstrom's pause between the load and the final reads.</summary>
    public const double SettleSeconds = 10;

    /// <summary>Whether another tool recorded the call. A run names the node in every event, and Maelstrom does not.</summary>
    protected static bool IsImported(Call call) => call.Invocation.Node is null;

    /// <summary>
    /// Whether a call began after the settling pause that followed an earlier call. A gap of half the pause is enough to count.
    /// </summary>
    protected static bool IsAfterPause(Call call, Call earlier) => IsLater(call, earlier, SettleSeconds / 2);

    /// <summary>The successful reads that began after the last acknowledged change. Earlier ones need not show all changes.</summary>
    protected static Call[] ReadsAfterChanges(IReadOnlyList<Call> calls)
    {
        var lastChange = calls.Where(call => call.F != Functions.Read && call.IsOk).Max(call => (int?)call.CompletedAt) ?? -1;
        return [.. calls.Where(call => call.F == Functions.Read && call.IsOk && call.InvokedAt > lastChange)];
    }

    protected Verdict NoFinalRead() => Unknown("no final read succeeded, so nothing is known about the nodes at the end");
}

internal static class WorkloadExtensions
{
    /// <summary>For workloads with one object whose changes may reach other nodes late.</summary>
    public static Workload WithFinalReadsOfEveryNode(this Workload workload) =>
        workload with { Final = (_, workers) => FinalReads.OfEveryWorker(workers), SettleSeconds = MaelstromChecker.SettleSeconds };
}
