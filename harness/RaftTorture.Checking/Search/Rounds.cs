using RaftTorture.Checking.Checkers;

namespace RaftTorture.Checking.Search;

/// <summary>
/// Decides many objects in rounds. Each round gives every undecided search ten times more steps. A hard object therefore does not delay the
/// verdict on an invalid one, and once an object is invalid, the remaining searches are stopped.
/// </summary>
internal static class Rounds
{
    private const long Growth = 10;

    /// <param name="search">
    /// Searches one object. Its arguments are the object's number, the factor for its step budget, and whether it is the only one left.
    /// </param>
    /// <param name="maxEffort">The largest step factor. The first round always runs.</param>
    /// <returns>One result per object. <see cref="SearchLimit.Steps"/> means that the search was stopped.</returns>
    public static SearchResult[] Run(
        int count, CheckLimits limits, Func<int, long, bool, SearchResult> search, long maxEffort = long.MaxValue)
    {
        var results = new SearchResult[count];
        Array.Fill(results, new SearchResult.Undecided(SearchLimit.Steps));
        for (var effort = 1L; effort <= Math.Max(1, maxEffort); effort = checked(effort * Growth))
        {
            int[] open = [.. Enumerable.Range(0, count).Where(i => results[i] is SearchResult.Undecided { Limit: SearchLimit.Steps })];
            if (open.Length == 0 || Array.Exists(results, result => result is SearchResult.Impossible))
                break;
            limits.ForEach(open.Length, i => results[open[i]] = search(open[i], effort, open.Length == 1));
        }

        return results;
    }
}
