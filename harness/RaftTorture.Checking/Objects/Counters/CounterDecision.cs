namespace RaftTorture.Checking.Objects.Counters;

/// <summary>
/// Decides a counter in O(n log n) if a read is out of bounds or if all additions have the same amount. With different amounts, the
/// question whether some of them add up to a read value is a subset-sum problem, which is NP-complete. If all amounts have the same sign,
/// <see cref="AdditionSearch"/> tries it. Otherwise it is left to the general search.
/// </summary>
internal static class CounterDecision
{
    private const int BytesPerOperation = 100;

    /// <summary>
    /// The initial step budget. It is small so that a hard counter does not delay other keys; the general search continues in rounds.
    /// </summary>
    private const long FirstSteps = 100_000;
    private const long StepsPerOperation = 50;
    private const long FirstLooks = 1_000;
    private const int OperationsALook = 10;

    /// <param name="amounts">The amount that each operation adds; 0 for reads.</param>
    /// <returns>Null if this method cannot decide the history.</returns>
    public static SearchResult? Run(ModelHistory history, long[] amounts, long initial, SearchBudget budget)
    {
        if (!budget.TryTake((long)BytesPerOperation * amounts.Length))
            return new SearchResult.Undecided(budget.Reached!.Value);
        var bounds = new CounterBounds(history, amounts, initial, budget.Deadline);
        if (bounds.MayWrapAround)
            return null;
        if (bounds.Outside.Count > 0)
            return new SearchResult.Impossible();
        long[] steps = [.. budget.Deadline.Watch(amounts).Where(amount => amount != 0).Distinct()];
        if (steps.Length < 2)
            return new EqualAdditions(history, amounts, initial, steps.FirstOrDefault(1)).Run(budget.Deadline);
        var sign = Math.Sign(steps[0]);
        return Array.TrueForAll(steps, step => Math.Sign(step) == sign) ? OfOneSign(history, amounts, initial, sign, budget) : null;
    }

    /// <summary>Decides a counter whose additions all have the same sign. Its distance from the initial value then only grows.</summary>
    private static SearchResult? OfOneSign(ModelHistory history, long[] amounts, long initial, int sign, SearchBudget budget)
    {
        var (seen, added) = (new long[amounts.Length], new long[amounts.Length]);
        for (var i = 0; i < amounts.Length; i++)
        {
            budget.Deadline.Tick();
            added[i] = sign * amounts[i];
            seen[i] = history.IsReadOnly[i] ? sign * (((Value.Number)history.Calls[i].Result).Content - initial) : 0;
        }

        var counter = new GrowingCounter(history, added, seen);
        var bounds = new DividedAdditions(counter);
        if (!bounds.TryBound(budget.Deadline))
            return new SearchResult.Impossible();
        return Search(isExact: false) ?? (counter.HasUnknown ? Search(isExact: true) : null);

        SearchResult? Search(bool isExact)
        {
            using var attempt = budget.ForAttempt(FirstSteps + (StepsPerOperation * (long)amounts.Length));
            try
            {
                var deadline = budget.Deadline.Within(FirstLooks + (amounts.Length / OperationsALook));
                return new AdditionSearch(counter, bounds, isExact, attempt, deadline).Run();
            }
            catch (DeadlineException) when (!budget.Deadline.IsExpired)
            {
                return null;
            }
        }
    }
}

/// <summary>
/// The lowest and highest value that a read can return in any order. Additions that completed before the read started are included. Of
/// those that overlap with it, the lower bound includes all negative ones and the upper bound all positive ones. A read outside the bounds
/// is impossible; one inside is not necessarily possible.
/// </summary>
/// <remarks>These are the bounds of Jepsen's counter checker, extended to negative numbers.</remarks>
internal sealed class CounterBounds
{
    public CounterBounds(ModelHistory history, long[] amounts, long initial, Deadline deadline)
    {
        // Sums of the positive and of the negative amounts: of all invoked additions, and of all completed ones.
        (Int128 Up, Int128 Down) invoked = default, ended = default;
        var endedBefore = new (Int128 Up, Int128 Down)[history.CertainCount];
        foreach (var (operation, isEnd) in history.Events(deadline))
        {
            if (!history.IsReadOnly[operation])
            {
                ref var sums = ref isEnd ? ref ended : ref invoked;
                sums.Up += Math.Max(0, amounts[operation]);
                sums.Down += Math.Min(0, amounts[operation]);
            }
            else if (isEnd)
            {
                var least = initial + endedBefore[operation].Up + invoked.Down;
                var most = initial + endedBefore[operation].Down + invoked.Up;
                var read = history.Calls[operation];
                if (read.Result is not Value.Number seen || seen.Content < least || seen.Content > most)
                    Outside.Add((read, least, most));
            }
            else
            {
                endedBefore[operation] = ended;
            }
        }

        MayWrapAround = Math.Max(initial, 0) + invoked.Up > long.MaxValue || Math.Min(initial, 0) + invoked.Down <= long.MinValue;
    }

    /// <summary>The reads that are outside their bounds, in order of completion.</summary>
    public List<(Call Read, Int128 Least, Int128 Most)> Outside { get; } = [];

    /// <summary>Whether the sums, or their negatives, may exceed 64 bits. The solver then gives no result.</summary>
    public bool MayWrapAround { get; }
}

/// <summary>The operations of a counter that starts at 0 and only grows, in numeric form.</summary>
/// <param name="History">The operations. The arrays use the same order.</param>
/// <param name="Amounts">What each operation adds; 0 for reads.</param>
/// <param name="Seen">The value that each read returned.</param>
internal sealed record GrowingCounter(ModelHistory History, long[] Amounts, long[] Seen)
{
    public int CertainCount => History.CertainCount;

    public bool HasUnknown => CertainCount < Amounts.Length;

    public bool IsUnknown(int operation) => operation >= CertainCount;

    /// <summary>Whether an operation can happen at this count and leaves it as it is.</summary>
    public bool IsNeutral(int operation, long count) => History.IsReadOnly[operation] ? Seen[operation] == count : Amounts[operation] == 0;
}
