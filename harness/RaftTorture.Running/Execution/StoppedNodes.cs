namespace RaftTorture.Running.Execution;

/// <summary>Checks fault confirmations against the history: a node that completes an operation was not really paused or killed.</summary>
/// <remarks>
/// That happens if the command of a node only starts or controls the server, as <c>docker run</c> does. It is checked during the run,
/// because the history does not say whether a client knew which node answered.
/// </remarks>
internal sealed class StoppedNodes
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, Receipt> _stoppedBy = [];
    private readonly Dictionary<Receipt, string> _contradictions = [];

    /// <summary>
    /// The receipts that were wrong, each with the first operation that proves it. It is complete once the clients have stopped.
    /// </summary>
    public IReadOnlyDictionary<Receipt, string> Contradictions => _contradictions;

    /// <summary>Called before a fault or heal is applied. Forgets the nodes that it may start or resume.</summary>
    public void Applying(Fault fault)
    {
        lock (_gate)
        {
            IEnumerable<string> running = fault switch
            {
                Fault.Start start => start.Nodes,
                Fault.Resume resume => resume.Nodes,
                Fault.RestorePower restore => restore.Nodes,
                _ when IsStop(fault) || fault.Kind is FaultKind.Partition or FaultKind.Packet or FaultKind.Clock => [],
                _ => [.. _stoppedBy.Keys],
            };
            foreach (var node in running)
                _stoppedBy.Remove(node);
        }
    }

    public void Applied(Fault fault, Receipt receipt)
    {
        if (!receipt.Confirmed || !IsStop(fault))
            return;
        lock (_gate)
        {
            foreach (var node in fault.Holds)
                _stoppedBy[node] = receipt;
        }
    }

    /// <summary>
    /// Checks one operation. It counts only if it began after the fault was confirmed, because an earlier one may have been answered just
    /// before the fault.
    /// </summary>
    public void Saw(CompletedOperation operation)
    {
        var (invocation, completed) = (operation.Invocation, operation.Completed);
        if (operation.AnsweredBy is not { } node || (completed.Type != EventType.Ok && completed.Error != HistoryEvent.CasMiss))
            return;
        lock (_gate)
        {
            if (_stoppedBy.TryGetValue(node, out var receipt) && invocation.TimeNs > receipt.EndNs)
            {
                _contradictions.TryAdd(
                    receipt,
                    $"{node} kept running: it answered a {invocation.F} that process {invocation.Process} sent at "
                    + $"{invocation.TimeNs / 1e9:0.000} s; its command must run the node itself, not start it elsewhere");
            }
        }
    }

    private static bool IsStop(Fault fault) => fault is Fault.Kill or Fault.Shutdown or Fault.NodeLoss or Fault.Pause or Fault.CutPower;
}
