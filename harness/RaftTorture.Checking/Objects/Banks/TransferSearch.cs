namespace RaftTorture.Checking.Objects.Banks;

/// <summary>
/// Searches for a linearization of a bank's operations, going from read to read. Each read reveals all balances, so the transfers since the
/// previous read must sum to the difference. The search prefers orders with the fewest unknown transfers, as Dijkstra's algorithm prefers
/// short paths, because a wrong guess soon needs more unknown transfers to correct the balances.
/// </summary>
/// <remarks>
/// The only violation that it can prove is a wrong total, because it never backtracks by more than <see cref="GoesBackBy"/> operations.
/// </remarks>
internal sealed class TransferSearch(TransferHistory history, TransferMoves moves, SearchBudget budget)
{
    private const int GoesBackBy = 100;

    /// <summary>The search gives up after trying this many sets of transfers without progress.</summary>
    private const long MostInVain = 50_000_000;

    private readonly int _end = history.CertainCount;

    /// <summary>
    /// Configurations, each with the number of unknown transfers in its next move. Those with the fewest unknown transfers in total come
    /// first, and among these the ones that got furthest.
    /// </summary>
    private readonly PriorityQueue<(BankConfiguration From, int Unknown), long> _queue = new();

    /// <returns>Null if no order was found quickly, which proves nothing.</returns>
    public static SearchResult? Run(TransferHistory history, SearchBudget budget)
    {
        if (!budget.TryTake(history.Bytes))
            return new SearchResult.Undecided(budget.Reached!.Value);
        if (history.FindWrongTotal(budget.Deadline) is { } read)
            return new SearchResult.Impossible { Contradiction = [read] };
        return TransferMoves.Of(history, budget.Deadline) is { } moves && new TransferSearch(history, moves, budget).FindLast() is { } last
            ? new SearchResult.Found(last.Order())
            : null;
    }

    /// <returns>A configuration in which all certain operations have happened, or null.</returns>
    private BankConfiguration? FindLast()
    {
        var (furthest, triedBefore) = (0, 0L);
        Add(moves.First(), unknown: 0);
        while (_queue.TryDequeue(out var next, out _) && moves.Tried - triedBefore < MostInVain && budget.TrySpendStep())
        {
            var (from, unknown) = next;
            if (from.Due == _end)
                return from;
            if (from.Due > furthest)
                (furthest, triedBefore) = (from.Due, moves.Tried);
            if (from.Due < furthest - GoesBackBy)
                continue;
            foreach (var reached in moves.From(from, unknown))
            {
                if (!budget.TryTake(BankConfiguration.Bytes + (sizeof(long) * reached.Balances.Length)))
                    return null;
                Add(reached, unknown: 0);
            }

            if (unknown < TransferMoves.MostUnknown)
                Add(from, unknown + 1);
        }

        return null;
    }

    private void Add(BankConfiguration from, int unknown) => _queue.Enqueue((from, unknown), ((long)(from.UsedCount + unknown) << 32) - from.Due);
}

/// <summary>A state of the search: which operations of a bank have happened, and the balances after them.</summary>
/// <param name="Before">The configuration from which this one was reached; null for the first.</param>
/// <param name="Steps">The operations since then, in order.</param>
/// <param name="Due">The first certain operation, in order of completion, that has not happened.</param>
/// <param name="Placed">A bitmask of the operations that have happened and that complete after <paramref name="Due"/>.</param>
/// <param name="Sum">The hash of the balances; see <see cref="TransferHistory.Sums"/>.</param>
/// <param name="Used">One bit for each unknown transfer: whether it has happened.</param>
/// <param name="UsedCount">The number of unknown transfers that have happened.</param>
internal sealed record BankConfiguration(
    BankConfiguration? Before,
    int[] Steps,
    int Due,
    ulong Placed,
    long[] Balances,
    ulong Sum,
    ulong[] Used,
    int UsedCount)
{
    /// <summary>Approximate size without the balances and the used transfers, in bytes, with its entries in tables.</summary>
    public const int Bytes = 300;

    /// <summary>All operations that have happened, in order.</summary>
    public int[] Order()
    {
        var parts = new Stack<int[]>();
        for (var configuration = this; configuration is not null; configuration = configuration.Before)
            parts.Push(configuration.Steps);
        return [.. parts.SelectMany(steps => steps)];
    }
}
