namespace RaftTorture.Checking.Explanations;

/// <summary>
/// Searches a few calls of a history that ends with the completion of the culprit, while all others are omitted (<see cref="ReducedHistory"/>).
/// </summary>
/// <param name="culprit">The operation that completed last.</param>
/// <param name="known">All calls as known at its completion.</param>
/// <param name="memory">Creates the rules for omitting calls.</param>
/// <param name="deadline">Checked while calls are read.</param>
/// <param name="findOrder">Builds a history with the given function and searches it. Undecided if either step runs out of time.</param>
internal sealed class ReducedSearch(
    Call culprit,
    IReadOnlyList<Call> known,
    Func<IReadOnlyList<Call>, Call, IOmissionRules> memory,
    Deadline deadline,
    Func<Func<IReadOnlyList<Call>>, OrderSearchResult> findOrder)
{
    private const int FirstNear = 16;
    private const int NearGrowth = 8;

    /// <summary>
    /// A history of up to this many calls is searched a second time, to find a contradiction among more recent operations.
    /// </summary>
    private const int Short = 100;

    private readonly IReadOnlyList<Call> _watched = deadline.Watch(known);
    private IOmissionRules? _omission;

    // The latest contradiction, which is often searched again.
    private Call[] _contradiction = [];
    private OrderSearchResult? _whyImpossible;

    public Call Culprit => culprit;

    public IReadOnlyList<Call> Known => known;

    /// <exception cref="DeadlineException">The time limit was reached.</exception>
    public IOmissionRules Omission => _omission ??= memory(_watched, culprit);

    /// <summary>Whether some calls of the history contradict the culprit. They may be copies of the known ones.</summary>
    /// <exception cref="DeadlineException">The time limit was reached.</exception>
    public bool IsContradiction(IReadOnlyList<Call> calls)
    {
        var named = Named(_watched, calls);
        if (Find(named) is not OrderSearchResult.Impossible impossible)
            return false;
        (_contradiction, _whyImpossible) = (named, impossible);
        return true;
    }

    /// <returns>Whether these calls contradict each other; null if the search cannot tell.</returns>
    public bool? IsImpossible(IReadOnlyList<Call> calls) => Find(calls) switch
    {
        OrderSearchResult.Impossible => true,
        OrderSearchResult.Found => false,
        _ => null,
    };

    /// <summary>
    /// Picks a few operations of a long history that already contradict each other, so that the rest need not be removed step by step. It
    /// first tries the latest operations, because a reader expects the newest write in an explanation. It then tries those that a search
    /// reported, and then ever larger sets.
    /// </summary>
    /// <param name="reported">What a search of all calls reported.</param>
    /// <exception cref="DeadlineException">The time limit was reached.</exception>
    public IReadOnlyList<Call> Near(OrderSearchResult.Impossible reported)
    {
        if (known.Count > FirstNear)
        {
            var latestFirst = RadixSort.Sorted(_watched, call => call.CompletedAt == Call.Never ? call.InvokedAt : call.CompletedAt, deadline);
            Array.Reverse(latestFirst);
            for (var count = FirstNear; count < known.Count; count *= NearGrowth)
            {
                var some = ReducedHistory.InOrder([.. Omission.NearestFirst(deadline.Watch(latestFirst)).Take(count)]);
                if (Find(some) is OrderSearchResult.Impossible impossible)
                    return Narrowed(some, impossible.Obstacles);
                if (count == FirstNear && known.Count > Short && Narrowed(_watched, reported.Contradiction) is var named && named != _watched)
                    return named;
            }
        }

        // A solver may report any operations that contradict each other. A search of a short history reports the latest ones.
        var latest = reported.First is null && known.Count <= Short ? Find(_watched) as OrderSearchResult.Impossible : null;
        return Narrowed(_watched, (latest ?? reported).Obstacles);
    }

    /// <summary>Removes the calls that a search did not need, as long as the others contradict each other.</summary>
    private IReadOnlyList<Call> Narrowed(IReadOnlyList<Call> calls, IReadOnlyList<Call> needed)
    {
        while (needed.Count > 0)
        {
            var fewer = Named(calls, needed);
            if (fewer.Length == calls.Count || Find(fewer) is not OrderSearchResult.Impossible impossible)
                break;
            (calls, needed) = (fewer, impossible.Obstacles);
        }

        return calls;
    }

    /// <summary>
    /// The culprit and the calls that a search reported. They are matched by invocation, because the search may have worked on copies.
    /// </summary>
    private Call[] Named(IReadOnlyList<Call> calls, IReadOnlyList<Call> names)
    {
        var invocations = names.Append(culprit).Select(call => call.Invocation).ToHashSet(ReferenceEqualityComparer.Instance);
        return [.. calls.Where(call => invocations.Contains(call.Invocation))];
    }

    private OrderSearchResult Find(IReadOnlyList<Call> calls) => _whyImpossible is not null && calls.SequenceEqual(_contradiction)
        ? _whyImpossible
        : findOrder(() => ReducedHistory.History(ReducedHistory.InOrder(Omission.StillRelevant(calls)), Omission.MayMatter(calls)));
}
