using RaftTorture.Checking.Checkers;
using RaftTorture.Checking.Explanations;
using RaftTorture.Checking.Verdicts;

namespace RaftTorture.Checking.Search;

/// <summary>Builds a verdict from the search result of each object. Registers and other models share it.</summary>
internal sealed class SearchVerdictBuilder(string checker, CheckLimits limits)
{
    /// <summary>Returns what is wrong with an order of an object's calls, or null.</summary>
    public required Func<KeyCalls, Call[], Deadline, string?> FindFlaw { get; init; }

    /// <summary>Explains why an object has no order, given what the search found.</summary>
    public required Func<KeyCalls, OrderSearchResult.Impossible, Violation> Explain { get; init; }

    /// <summary>Whether the result of a successful call depends on the state of its object.</summary>
    public required Predicate<Call> ShowsState { get; init; }

    /// <param name="searched">For each object, the calls to whose indexes its result refers, and how many of them certainly took effect.</param>
    /// <param name="validSummary">The summary if all objects are linearizable.</param>
    public Verdict Of(IReadOnlyList<KeyCalls> keys, SearchResult[] results, Func<int, (IReadOnlyList<Call> Calls, int CertainCount)> searched, string validSummary)
    {
        var parts = new Verdict?[results.Length];
        var proofs = new Linearization?[results.Length];
        limits.ForEach(results.Length, i => parts[i] = PartOf(keys[i], results[i], searched(i), out proofs[i]));
        var verdict = KeyVerdicts.OfKeys(checker, keys, [.. parts.OfType<Verdict>()], validSummary, ShowsState);
        return verdict with { Linearizations = [.. proofs.OfType<Linearization>()] };
    }

    /// <returns>Null if the object is linearizable, in which case <paramref name="proof"/> is set.</returns>
    private Verdict? PartOf(KeyCalls key, SearchResult result, (IReadOnlyList<Call> Calls, int CertainCount) searched, out Linearization? proof)
    {
        proof = null;
        if (result is SearchResult.Found found)
            result = Verify(key, searched.Calls, found, out proof);
        return result switch
        {
            SearchResult.Impossible impossible => KeyVerdicts.Reject(checker, key, Explain(key, OrderSearchResult.Of(impossible, searched.Calls))),
            SearchResult.Undecided undecided => KeyVerdicts.GiveUp(checker, key, undecided, searched.CertainCount, limits),
            _ => null,
        };
    }

    /// <summary>Verifies the order that the search found. Without enough time for that, the result is undecided.</summary>
    private SearchResult Verify(KeyCalls key, IReadOnlyList<Call> calls, SearchResult.Found found, out Linearization? proof)
    {
        proof = null;
        var deadline = new Deadline(limits.IsExpired, limits.ForEach);
        try
        {
            var order = new Call[found.Order.Count];
            for (var i = 0; i < order.Length; i++)
            {
                deadline.Tick();
                order[i] = calls[found.Order[i]];
            }

            if (FindFlaw(key, order, deadline) is { } flaw)
                throw new InvalidOperationException($"{key.Name}: the search found an invalid order, which is a bug of the checker {checker} or of its model: {flaw}");
            proof = Linearization.Of(key.Key, deadline.Watch(order));
            return found;
        }
        catch (DeadlineException)
        {
            return new SearchResult.Undecided(SearchLimit.Time);
        }
    }
}
