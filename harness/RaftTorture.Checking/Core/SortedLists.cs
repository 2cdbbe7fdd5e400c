namespace RaftTorture.Checking.Core;

internal static class SortedLists
{
    /// <summary>The number of items whose key is below a limit, by binary search. That is also the index of the first other item.</summary>
    /// <param name="sorted">Sorted by key. Keys may repeat.</param>
    public static int CountBelow<T>(this IReadOnlyList<T> sorted, long limit, Func<T, long> keyOf)
    {
        var (low, high) = (0, sorted.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (keyOf(sorted[middle]) < limit)
                low = middle + 1;
            else
                high = middle;
        }

        return low;
    }
}
