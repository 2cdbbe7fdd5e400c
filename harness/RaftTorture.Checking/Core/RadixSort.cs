namespace RaftTorture.Checking.Core;

/// <summary>
/// Radix sort by position in a history, in linear time, lowest digit first (Knuth, TAOCP 3, 5.2.5). The sort is stable. .NET's sorts are
/// slower for a million keys and cannot be interrupted.
/// </summary>
internal static class RadixSort
{
    private const int DigitBits = 11;
    private const int Digits = 1 << DigitBits;

    /// <summary>Up to this size, insertion sort is faster.</summary>
    private const int Few = 128;

    /// <param name="items">Not changed.</param>
    /// <param name="keyOf">Called once for each item; not negative.</param>
    public static T[] Sorted<T>(IReadOnlyList<T> items, Func<T, long> keyOf, Deadline deadline)
    {
        if (items.Count <= Few)
            return SortedFew(items, keyOf);
        var order = Order(items.Count, i => keyOf(items[i]), deadline);
        var sorted = new T[order.Length];
        for (var i = 0; i < sorted.Length; i++)
        {
            deadline.Tick();
            sorted[i] = items[order[i]];
        }

        return sorted;
    }

    /// <summary>The numbers from 0 up to a count, sorted by their keys.</summary>
    public static int[] Order(int count, Func<int, long> keyOf, Deadline deadline)
    {
        int[] order = [.. Enumerable.Range(0, count)];
        Sort(order, keyOf, deadline);
        return order;
    }

    private static T[] SortedFew<T>(IReadOnlyList<T> items, Func<T, long> keyOf)
    {
        var (keys, sorted) = (new uint[items.Count], new T[items.Count]);
        for (var i = 0; i < sorted.Length; i++)
            (keys[i], sorted[i]) = (checked((uint)keyOf(items[i])), items[i]);
        Insert(keys, sorted);
        return sorted;
    }

    /// <param name="keyOf">Called once for each item; not negative.</param>
    /// <param name="items">Sorted in place.</param>
    public static void Sort(int[] items, Func<int, long> keyOf, Deadline deadline)
    {
        var keys = new uint[items.Length];
        var greatest = 0U;
        for (var i = 0; i < items.Length; i++)
        {
            deadline.Tick();
            keys[i] = checked((uint)keyOf(items[i]));
            greatest = Math.Max(greatest, keys[i]);
        }

        if (items.Length <= Few)
            Insert(keys, items);
        else
            Sort(keys, items, greatest, deadline);
    }

    private static void Insert<T>(uint[] keys, T[] items)
    {
        for (var i = 1; i < keys.Length; i++)
        {
            var (key, item, at) = (keys[i], items[i], i);
            for (; at > 0 && keys[at - 1] > key; at--)
                (keys[at], items[at]) = (keys[at - 1], items[at - 1]);
            (keys[at], items[at]) = (key, item);
        }
    }

    private static void Sort(uint[] keys, int[] items, uint greatest, Deadline deadline)
    {
        var (fromKeys, fromItems) = (keys, items);
        var (toKeys, toItems) = (new uint[keys.Length], new int[items.Length]);
        for (var shift = 0; shift < 32 && greatest >> shift > 0; shift += DigitBits)
        {
            Distribute(fromKeys, fromItems, toKeys, toItems, shift, deadline);
            (fromKeys, fromItems, toKeys, toItems) = (toKeys, toItems, fromKeys, fromItems);
        }

        if (fromItems != items)
            fromItems.CopyTo(items, 0);
    }

    private static void Distribute(uint[] fromKeys, int[] fromItems, uint[] toKeys, int[] toItems, int shift, Deadline deadline)
    {
        var next = new int[Digits];
        foreach (var key in fromKeys)
        {
            deadline.Tick();
            next[Digit(key, shift)]++;
        }

        for (var (digit, before) = (0, 0); digit < Digits; digit++)
            (next[digit], before) = (before, before + next[digit]);
        for (var i = 0; i < fromKeys.Length; i++)
        {
            deadline.Tick();
            var place = next[Digit(fromKeys[i], shift)]++;
            (toKeys[place], toItems[place]) = (fromKeys[i], fromItems[i]);
        }
    }

    private static uint Digit(uint key, int shift) => (key >> shift) & (Digits - 1);
}
