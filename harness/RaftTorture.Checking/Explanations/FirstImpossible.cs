namespace RaftTorture.Checking.Explanations;

/// <summary>The operation whose completion makes a history impossible.</summary>
/// <param name="Culprit">That operation.</param>
/// <param name="Result">The result of the latest search that included its completion.</param>
/// <param name="Before">An order of everything known just before, if one was found.</param>
internal sealed record FirstImpossible(Call Culprit, OrderSearchResult.Impossible Result, OrderSearchResult? Before)
{
    /// <summary>
    /// After this many searches guided by reported contradictions, one bisects instead. This limits the number of searches whatever is
    /// reported.
    /// </summary>
    private const int GuidedSearchesPerBisection = 2;

    /// <summary>
    /// Finds the operation by bisection, which works because a non-linearizable prefix stays non-linearizable. If a search reports a
    /// contradiction, those calls are checked on their own, and then the history up to just before their last completion. That is enough if
    /// the history has a single violation.
    /// </summary>
    /// <param name="calls">Calls that are not linearizable.</param>
    /// <param name="findOrder">Searches the history up to an event. If it is undecided, a later operation may be reported.</param>
    /// <param name="isContradiction">
    /// Whether some calls contradict each other as soon as the given one completes. They are few, so this takes less time than a search.
    /// </param>
    /// <param name="isExpired">Called before each search; true ends the bisection with the result so far.</param>
    /// <param name="impossible">What a search of all calls found, if there was one.</param>
    /// <exception cref="DeadlineException">The time limit was reached before the first search.</exception>
    public static FirstImpossible In(
        IReadOnlyList<Call> calls,
        Func<int, OrderSearchResult> findOrder,
        Func<Call, IReadOnlyList<Call>, bool> isContradiction,
        Func<bool> isExpired,
        OrderSearchResult.Impossible? impossible = null)
    {
        var (result, end) = (impossible ?? new OrderSearchResult.Impossible(), Call.Never);
        if (result.First is null && LastToEnd(result.Contradiction) is { } last && !isExpired() && isContradiction(last, result.Contradiction))
        {
            // Usually there is a single violation, and the history before it is linearizable.
            var before = findOrder(last.CompletedAt - 1);
            if (before is not OrderSearchResult.Impossible earlier)
                return new FirstImpossible(last, result, before);
            (result, end) = (earlier, last.CompletedAt);
        }

        return result.First is { } first ? new FirstImpossible(first, result, result.Before) : Bisect(calls, end, findOrder, isContradiction, isExpired, result);
    }

    /// <param name="end">The position of a completion at which the history is already known to be impossible.</param>
    private static FirstImpossible Bisect(
        IReadOnlyList<Call> calls,
        int end,
        Func<int, OrderSearchResult> findOrder,
        Func<Call, IReadOnlyList<Call>, bool> isContradiction,
        Func<bool> isExpired,
        OrderSearchResult.Impossible result)
    {
        var byEnd = RadixSort.Sorted([.. calls.Where(call => MustHaveHappened(call) && call.CompletedAt <= end)], call => call.CompletedAt, new Deadline(isExpired));
        var ends = Array.ConvertAll(byEnd, call => call.CompletedAt);
        OrderSearchResult? before = null;
        var (low, high) = (0, byEnd.Length - 1);
        for (var searches = 1; low < high && result.First is null && !isExpired(); searches++)
        {
            var last = searches % (GuidedSearchesPerBisection + 1) == 0 ? null : LastEnd(result.Contradiction, ends, low, high);
            if (last < high && isContradiction(byEnd[last.Value], result.Contradiction))
            {
                high = last.Value;
                continue;
            }

            var index = last is null ? (low + high) / 2 : last == high ? high - 1 : last.Value;

            // Between two completions there are only invocations, which cannot make a history impossible. Including them yields a
            // linearization of everything that was known before the next completion.
            var found = findOrder(ends[index + 1] - 1);
            if (found is OrderSearchResult.Impossible { Contradiction.Count: > 0 } better)
                (high, result) = (index, better);
            else if (found is OrderSearchResult.Impossible)
                high = index;
            else
                (low, before) = (index + 1, found);
        }

        return result.First is { } first
            ? new FirstImpossible(byEnd[Array.BinarySearch(ends, first.CompletedAt)], result, result.Before)
            : new FirstImpossible(byEnd[high], result, low == high && low > 0 ? before : null);
    }

    /// <summary>
    /// The history up to and including an event. Failures are known from the start: a failed operation never takes effect, and a cas that
    /// will find another value does not change the state.
    /// </summary>
    public static IReadOnlyList<Call> UpTo(int position, IReadOnlyList<Call> calls)
    {
        var known = new List<Call>(Math.Min(position, calls.Count));
        foreach (var call in calls)
        {
            if (call.InvokedAt >= position)
                break;
            if (call.Outcome != EventType.Fail || (call.IsCasMiss && call.CompletedAt <= position))
                known.Add(call.CompletedAt > position ? call.WithoutEnd() : call);
        }

        return known;
    }

    private static bool MustHaveHappened(Call call) => call.IsOk || call.IsCasMiss;

    /// <returns>
    /// The index in <paramref name="ends"/> of the last of these calls to complete; null if it is outside the current range.
    /// </returns>
    private static int? LastEnd(IReadOnlyList<Call> calls, int[] ends, int low, int high)
    {
        var last = Array.BinarySearch(ends, LastToEnd(calls)?.CompletedAt ?? -1);
        return last >= low && last <= high ? last : null;
    }

    private static Call? LastToEnd(IReadOnlyList<Call> calls) => calls.Where(MustHaveHappened).MaxBy(call => call.CompletedAt);
}
