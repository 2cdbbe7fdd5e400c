namespace RaftTorture.Checking.Explanations;

/// <summary>
/// Searches for a linearization of some calls of one object. Explanations need only this function, so every model and solver that provides
/// it gets counterexamples, cores and prefixes.
/// </summary>
/// <param name="calls">Calls of one object, in order of invocation.</param>
internal delegate OrderSearchResult FindOrder(IReadOnlyList<Call> calls);

internal closed record OrderSearchResult
{
    /// <param name="result">The result of a solver; null if it cannot tell.</param>
    /// <param name="calls">The calls to whose indexes it refers.</param>
    public static OrderSearchResult Of(SearchResult? result, IReadOnlyList<Call> calls) => result switch
    {
        SearchResult.Found found => new Found(Named(found.Order, calls)),
        SearchResult.Impossible impossible => Of(impossible, calls),
        _ => new Undecided(),
    };

    public static Impossible Of(SearchResult.Impossible impossible, IReadOnlyList<Call> calls) => new()
    {
        First = impossible is { IsFirst: true, Culprit: { } first } ? calls[first] : null,
        Before = impossible is { IsFirst: true, Prefix: { } prefix } ? new Found(Named(prefix, calls)) : null,
        Contradiction = Named(impossible.Suspects, calls),
        Obstacles = Named(impossible.Obstacles.Count > 0 ? impossible.Obstacles : impossible.Contradiction, calls),
    };

    private static Call[] Named(IReadOnlyList<int> indexes, IReadOnlyList<Call> calls)
    {
        var named = new Call[indexes.Count];
        for (var i = 0; i < named.Length; i++)
            named[i] = calls[indexes[i]];
        return named;
    }

    /// <param name="Calls">The calls in linearization order. Unknown calls that did not take effect are omitted.</param>
    public sealed record Found(IReadOnlyList<Call> Calls) : OrderSearchResult;

    /// <summary>There is no linearization.</summary>
    public sealed record Impossible : OrderSearchResult
    {
        /// <summary>
        /// The call whose return made the history impossible, if the search has shown that the history before it is linearizable.
        /// </summary>
        public Call? First { get; init; }

        /// <summary>
        /// The linearization of the history before <see cref="First"/>, if the search kept it. It does not constrain the results of calls
        /// that returned later.
        /// </summary>
        public Found? Before { get; init; }

        /// <summary>
        /// A few calls that probably contradict each other; empty if the search cannot tell. The caller must verify this.
        /// </summary>
        public IReadOnlyList<Call> Contradiction { get; init; } = [];

        /// <summary>
        /// Calls that probably form a contradiction on their own: those whose return blocked the search at some point, or else
        /// <see cref="Contradiction"/>. The caller must verify this.
        /// </summary>
        public IReadOnlyList<Call> Obstacles { get; init; } = [];
    }

    /// <summary>The search reached a limit.</summary>
    public sealed record Undecided : OrderSearchResult;
}
