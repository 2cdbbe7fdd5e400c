namespace RaftTorture.Checking.Explanations;

/// <summary>Delta debugging (Zeller and Hildebrandt 2002): removes calls that are not needed, large groups first.</summary>
internal static class Shrinking
{
    /// <summary>
    /// After this many undecided searches the minimisation ends, because further searches would probably be undecided too.
    /// </summary>
    private const int MostUndecided = 10;

    /// <param name="calls">Calls that suffice, and of which some may be removed.</param>
    /// <param name="suffice">Whether fewer calls suffice too; null if a search could not decide it.</param>
    /// <param name="isExpired">Called before each search; true ends the minimisation.</param>
    /// <param name="few">Up to this many calls are removed one at a time, which takes fewer searches if most of them are needed.</param>
    /// <returns>The remaining calls, and whether each of them was proven to be necessary.</returns>
    public static (IReadOnlyList<Call> Kept, bool IsMinimal) Smallest(
        IReadOnlyList<Call> calls,
        Func<IReadOnlyList<Call>, bool?> suffice,
        Func<bool> isExpired,
        int few = 0)
    {
        var (undecided, before) = (0, 0);
        for (var size = calls.Count > few ? (calls.Count + 1) / 2 : 1; size > 0; size /= 2)
        {
            before = undecided;
            for (var start = 0; start < calls.Count;)
            {
                if (undecided == MostUndecided || isExpired())
                    return (calls, false);
                Call[] rest = [.. calls.Take(start), .. calls.Skip(start + size)];
                var isEnough = suffice(rest);
                undecided += isEnough is null ? 1 : 0;
                if (isEnough == true)
                    calls = rest;
                else
                    start += size;
            }
        }

        return (calls, undecided == before);
    }
}
