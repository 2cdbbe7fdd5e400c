using System.Collections;
using System.Runtime.ExceptionServices;
using RaftTorture.Checking.Checkers;

namespace RaftTorture.Checking.Core;

/// <summary>
/// The time limit for work that is not counted in search steps, such as reading a history, sorting it or replaying an order. Such work
/// counts its items, and the clock is checked every few thousand of them.
/// </summary>
/// <param name="isExpired">See <see cref="CheckLimits.IsExpired"/>.</param>
/// <param name="forEach">See <see cref="CheckLimits.ForEach"/>; null if all work is done on one core.</param>
/// <remarks>
/// Not thread-safe. The time limit is an exception instead of a return value, because it can occur anywhere and partial results are
/// useless. Any method that takes a deadline or a <see cref="SearchBudget"/> may throw <see cref="DeadlineException"/>. The caller that
/// returns a verdict turns it into "unknown".
/// </remarks>
internal sealed class Deadline(Func<bool> isExpired, Action<int, Action<int>>? forEach = null)
{
    /// <summary>More parts would divide the work more evenly, but each part has a start-up cost.</summary>
    private const int MostParts = 16;

    /// <summary>Number of items between two checks of the clock.</summary>
    public const int ItemsPerLook = 4096;

    private const int Short = 256;

    private int _itemsLeft = ItemsPerLook;

    /// <summary>A deadline that never expires.</summary>
    public static Deadline None => new(static () => false);

    /// <summary>How often the clock was checked: a measure of the work so far.</summary>
    public long Looks { get; private set; }

    public bool IsExpired => isExpired();

    /// <summary>A deadline for optional work. It expires with this one, or after a number of clock checks.</summary>
    /// <param name="looks">The number of clock checks that the work may take. See <see cref="Looks"/>.</param>
    public Deadline Within(long looks) => new(() => isExpired() || looks-- <= 0);

    /// <summary>A deadline that expires a little after this one, for finishing work whose results would otherwise be lost.</summary>
    /// <param name="looks">The number of extra clock checks that the work may take. See <see cref="Looks"/>.</param>
    public Deadline Beyond(long looks) => new(() => isExpired() && looks-- <= 0);

    /// <summary>Call this for each item.</summary>
    /// <exception cref="DeadlineException">The time limit was reached. Every further call throws too.</exception>
    public void Tick()
    {
        if (--_itemsLeft <= 0)
            Look();
    }

    /// <inheritdoc cref="InParts{T}"/>
    public void InParts(int items, int fewest, Action<int, int, Deadline> work) => InParts(items, fewest, (from, to, part) =>
    {
        work(from, to, part);
        return true;
    });

    /// <summary>Divides independent work on many items among all cores.</summary>
    /// <param name="fewest">The minimum number of items in a part.</param>
    /// <param name="work">Takes the index of a part's first item, the index after its last, and a deadline for that part.</param>
    /// <returns>The results of the parts, in their order.</returns>
    /// <exception cref="DeadlineException">The time limit was reached.</exception>
    /// <remarks>An exception in a part is rethrown unchanged. If several parts throw, the first part's exception is rethrown.</remarks>
    public T[] InParts<T>(int items, int fewest, Func<int, int, Deadline, T> work)
    {
        var parts = forEach is null ? 1 : Math.Clamp(items / fewest, 1, MostParts);
        if (parts == 1)
            return [work(0, items, this)];
        var (results, errors) = (new T[parts], new Exception?[parts]);
        forEach!(parts, part =>
        {
            try
            {
                results[part] = work((int)((long)items * part / parts), (int)((long)items * (part + 1) / parts), new Deadline(isExpired));
            }
            catch (Exception error)
            {
                errors[part] = error;
            }
        });
        if (Array.Find(errors, error => error is not null) is { } first)
            ExceptionDispatchInfo.Throw(first);
        return results;
    }

    /// <summary>
    /// Wraps a list so that reading an item counts against the deadline. A short list is counted up front and returned unwrapped, which is
    /// faster.
    /// </summary>
    public IReadOnlyList<T> Watch<T>(IReadOnlyList<T> items)
    {
        if (items.Count > Short)
            return new DeadlineList<T>(items, this);
        _itemsLeft -= items.Count;
        Tick();
        return items;
    }

    /// <summary>Replaces an array with a longer copy, and checks the clock while copying.</summary>
    public void Grow<T>(ref T[] array, int length)
    {
        var larger = new T[length];
        for (var start = 0; start < array.Length; start += ItemsPerLook)
        {
            var count = Math.Min(ItemsPerLook, array.Length - start);
            Array.Copy(array, start, larger, start, count);
            Look();
        }

        array = larger;
    }

    private void Look()
    {
        _itemsLeft = 0;
        Looks++;
        if (isExpired())
            throw new DeadlineException();
        _itemsLeft = ItemsPerLook;
    }
}

/// <summary>The time limit of a check was reached. Partial results are discarded.</summary>
internal sealed class DeadlineException : Exception;

/// <summary>A list that checks the time limit when items are read. See <see cref="Deadline.Watch"/>.</summary>
internal sealed class DeadlineList<T>(IReadOnlyList<T> items, Deadline deadline) : IReadOnlyList<T>
{
    public int Count => items.Count;

    public T this[int index]
    {
        get
        {
            deadline.Tick();
            return items[index];
        }
    }

    public IEnumerator<T> GetEnumerator()
    {
        for (var i = 0; i < items.Count; i++)
            yield return this[i];
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
