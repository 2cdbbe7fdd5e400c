using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Explanations;

namespace RaftTorture.Checking.Transactions;

/// <summary>Turns an anomaly into a violation with the few transactions that contradict each other.</summary>
internal sealed class TransactionExplainer(TransactionTable table, CheckLimits limits)
{
    private readonly TransactionSubsets _subsets = new(table, limits.MaxBytes, new Deadline(limits.IsExpired));

    public Violation Of(Anomaly anomaly)
    {
        Call[] named = [.. _subsets.CallsOf(anomaly.Transactions)];
        var isEnough = _subsets.Contradict(named, anomaly.RulesOut) == true;
        var (core, isMinimal) = _subsets.Smallest(isEnough ? anomaly.Transactions : anomaly.Transactions.Concat(anomaly.Context), anomaly.RulesOut);
        var last = core.Where(call => call.IsOk).MaxBy(call => call.CompletedAt)!;
        return new Violation(anomaly.Class, string.Join("; ", anomaly.Sentences), last.Completion!, [.. core.Select(Operation)], isMinimal)
        {
            Named = [.. named.Except(core).Select(Operation)],
            RulesOut = anomaly.RulesOut.Name,
        };

        CoreOperation Operation(Call call) => new(call.Invocation, call.Completion, call != last);
    }
}

/// <summary>Tells whether a few of the transactions contradict each other. All others may have happened at any time or never.</summary>
internal sealed class TransactionSubsets(TransactionTable table, long maxBytes, Deadline deadline)
{
    public IEnumerable<Call> CallsOf(IEnumerable<int> transactions) => transactions.Distinct().Order().Select(transaction => table.Calls[transaction]);

    /// <param name="transactions">Transactions that rule out the level together.</param>
    /// <returns>Some that still do, and whether each of them is necessary.</returns>
    public (IReadOnlyList<Call> Kept, bool IsMinimal) Smallest(IEnumerable<int> transactions, ConsistencyLevel level) =>
        Shrinking.Smallest([.. CallsOf(transactions)], some => Contradict(some, level), () => deadline.IsExpired);

    /// <returns>Null if the time limit was reached.</returns>
    public bool? Contradict(IReadOnlyList<Call> included, ConsistencyLevel level)
    {
        try
        {
            return TransactionAnalysis.AnswerFor(TableOf(included), level, maxBytes, deadline) == OrderAnswer.Impossible;
        }
        catch (DeadlineException)
        {
            return null;
        }
    }

    public TransactionTable TableOf(IReadOnlyList<Call> included)
    {
        var calls = ReducedHistory.History(included, [.. CallsOf(included.SelectMany(WritersSeenBy)).Except(included)]);
        return new TransactionTable(calls, table.Objects, table.Initial, deadline);
    }

    /// <summary>The transactions whose writes a call read. A subset needs them, or the values read would have no source.</summary>
    private IEnumerable<int> WritersSeenBy(Call call)
    {
        var transaction = table.NumberOf(call);
        for (var read = table.First[transaction]; read < table.First[transaction + 1]; read++)
        {
            var writes = table.Objects == TransactionObjects.Registers ? [table.Sources[read]] : table.ListOf(read).ToArray().Select(element => table.WriteOf(table.Key[read], element));
            foreach (var write in writes.Where(write => write != TransactionTable.None))
                yield return table.TransactionOf[write];
        }
    }
}
