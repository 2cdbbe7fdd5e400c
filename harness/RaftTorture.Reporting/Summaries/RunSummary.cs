namespace RaftTorture.Reporting.Summaries;

/// <summary>Everything about a run that several sections of the report need, computed once.</summary>
/// <param name="Spans">Operations of clients, in the order of invocation.</param>
/// <param name="Counts">Outcomes by kind of operation.</param>
/// <param name="Faults">When each fault was active.</param>
/// <param name="EndNs">The time of the last event, in nanoseconds since the start; at least 1.</param>
public sealed record RunSummary(
    RunRecord Record,
    List<OperationSpan> Spans,
    IReadOnlyList<OutcomeCount> Counts,
    IReadOnlyList<FaultPeriod> Faults,
    long EndNs)
{
    private const long NsPerSecond = 1_000_000_000;

    /// <summary>False for a history of another program: nothing is known of nodes, faults and phases.</summary>
    public bool HasRun => !Record.Plan.Nodes.IsEmpty;

    /// <summary>Whether the nodes report the leader. If they do not, it means nothing that no leader was seen.</summary>
    public bool ReportsLeader => !Record.Leaders.IsEmpty || !Record.Statuses.IsEmpty;

    public OutcomeCount Total => OutcomeCount.Sum("all", Counts);

    /// <summary>Changes of the leader. The first leader does not count.</summary>
    public int LeaderChanges => Math.Max(0, Record.Leaders.Length - 1);

    /// <summary>The number of faults, without heals.</summary>
    public int FaultCount => Record.Receipts.Count(receipt => !receipt.IsHeal);

    public int ConfirmedReceiptCount => Record.Receipts.Count(receipt => receipt.Confirmed);

    /// <summary>The full second in which clients started. Charts begin here, because setting up containers can take longer than the run.</summary>
    public long LoadStartNs => Record.Phases.FirstOrDefault(phase => phase.Phase == Phase.Quiet) is { } quiet && quiet.TimeNs < EndNs
        ? quiet.TimeNs / NsPerSecond * NsPerSecond
        : 0;

    public static RunSummary Of(RunRecord record)
    {
        var spans = OperationSpan.Pair(record.History);
        var endNs = LastMomentNs(record);
        return new RunSummary(record, spans, OutcomeCount.ByFunction(spans), FaultPeriod.From(record.Receipts, endNs), endNs);
    }

    private static long LastMomentNs(RunRecord record) => new long[]
    {
        1,
        record.History.Select(happened => happened.TimeNs).LastOrDefault(),
        record.Receipts.Select(receipt => receipt.EndNs).DefaultIfEmpty().Max(),
        record.Leaders.Select(leader => leader.TimeNs).LastOrDefault(),
    }.Max();
}
