namespace RaftTorture.Checking.Core;

/// <summary>The result of a search for a linearization.</summary>
internal closed record SearchResult
{
    /// <param name="Order">A linearization of the operations. Unknown operations that did not take effect are omitted.</param>
    public sealed record Found(IReadOnlyList<int> Order) : SearchResult;

    /// <summary>There is no linearization.</summary>
    public sealed record Impossible : SearchResult
    {
        /// <summary>
        /// A few operations that contradict each other, given which operations wrote the values they read. Empty if the solver cannot tell.
        /// </summary>
        public IReadOnlyList<int> Contradiction { get; init; } = [];

        /// <summary>The operation whose return made the history impossible; null if the solver cannot tell.</summary>
        public int? Culprit { get; init; }

        /// <summary>Whether the solver has shown that the history is linearizable up to just before the culprit's return.</summary>
        public bool IsFirst { get; init; }

        /// <summary>
        /// A linearization of the operations that returned before the culprit, and of some pending ones that change the state. Null if the
        /// solver did not keep one.
        /// </summary>
        public IReadOnlyList<int>? Prefix { get; init; }

        /// <summary>
        /// The operations whose return blocked the search at some point. They probably form a contradiction on their own. Empty if the
        /// solver cannot tell.
        /// </summary>
        public IReadOnlyList<int> Obstacles { get; init; } = [];

        /// <summary>The operations with which an explanation should begin.</summary>
        public IReadOnlyList<int> Suspects => Contradiction.Count == 0 && Culprit is { } culprit ? [culprit] : Contradiction;
    }

    public sealed record Undecided(SearchLimit Limit) : SearchResult
    {
        /// <summary>The part of the history up to this number of completions was shown to be linearizable.</summary>
        public int ProvenCompletions { get; init; }
    }
}

internal enum SearchLimit
{
    /// <summary>The step budget. A retry with a larger one may succeed.</summary>
    Steps,
    Time,
    Memory,
}
