namespace RaftTorture.Simulation.Shrinking;

/// <summary>Removes items from a failing input until every remaining one is needed.</summary>
/// <remarks>The algorithm ddmin: Zeller and Hildebrandt, Simplifying and Isolating Failure-Inducing Input, IEEE TSE 28(2), 2002.</remarks>
internal static class DeltaDebugging
{
    /// <param name="all">The failing input.</param>
    /// <param name="firstThatFails">Tries lists in order. Returns the first that fails, or a part of it that also fails; null if none does.</param>
    /// <returns>A subsequence of the input from which no single item can be removed.</returns>
    public static IReadOnlyList<T> Minimize<T>(IReadOnlyList<T> all, Func<IReadOnlyList<IReadOnlyList<T>>, IReadOnlyList<T>?> firstThatFails)
    {
        var left = all.Count > 0 ? firstThatFails([[]]) ?? all : all;
        for (var parts = 2; left.Count > 1;)
        {
            parts = Math.Min(parts, left.Count);
            if (firstThatFails([.. Candidates(left, parts)]) is { } smaller)
                (parts, left) = (2 * smaller.Count <= left.Count ? 2 : Math.Max(2, parts - 1), smaller);
            else if (parts < left.Count)
                parts *= 2;
            else
                break;
        }

        return left;
    }

    /// <summary>Each part alone, then the list without each part. With two parts both are the same.</summary>
    private static IEnumerable<IReadOnlyList<T>> Candidates<T>(IReadOnlyList<T> all, int parts)
    {
        var ends = Enumerable.Range(0, parts + 1).Select(i => (int)((long)all.Count * i / parts)).ToArray();
        for (var i = 0; i < parts; i++)
            yield return [.. all.Take(ends[i]..ends[i + 1])];
        for (var i = 0; parts > 2 && i < parts; i++)
            yield return [.. all.Take(ends[i]), .. all.Skip(ends[i + 1])];
    }
}
