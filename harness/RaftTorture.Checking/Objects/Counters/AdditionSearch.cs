using System.Runtime.InteropServices;

namespace RaftTorture.Checking.Objects.Counters;

/// <summary>
/// Searches for a linearization of a counter that only grows, by different amounts. Its reads must happen in the order of their values, so
/// the search goes from value to value. An addition is placed when it completes, or as part of a set that adds up to the next value that
/// was read.
/// </summary>
/// <param name="isExact">
/// Whether to track which unknown additions have happened, instead of only their sum, which is usually enough. Without this the search is
/// faster, but a failed search proves nothing if there are unknown additions.
/// </param>
/// <param name="deadline">Limits how many sets are tried, because there may be very many.</param>
/// <remarks>
/// Additions commute. An addition that is neither due nor needed to reach a value can therefore wait. Of two additions with the same
/// amount, the one that completes first can go first. The search skips all other orders.
/// </remarks>
internal sealed class AdditionSearch(GrowingCounter counter, DividedAdditions bounds, bool isExact, SearchBudget budget, Deadline deadline)
{
    /// <summary>Approximate size of a configuration with its entries in tables, in bytes.</summary>
    private const int BytesEach = 500;

    // Cost weights, measured in operations of lost progress. BackFromBounds applies to each multiple of the largest amount by which the sum
    // of unknown additions is off its estimate. BackFromDeadEnds applies each time that sum has led to another DeadEnds dead ends.
    private const double BackFromBounds = 5;
    private const int BackFromDeadEnds = 100;
    private const int DeadEnds = 1000;

    private readonly ReadValues _values = new(counter, budget.Deadline);
    private readonly UnknownAdditions _unknown = new(counter, budget, deadline);
    private readonly double _largest = counter.Amounts.Max();
    private readonly PriorityQueue<Configuration, double> _queue = new();
    private readonly VisitedConfigurations _visited = new(budget);

    /// <summary>The number of dead ends for each sum of unknown additions.</summary>
    private readonly Dictionary<long, int> _deadEnds = [];

    // The path to the current configuration, and the operations that have been placed on it.
    private readonly List<Configuration> _path = [];
    private readonly bool[] _isPlaced = new bool[counter.Amounts.Length];
    private int _due;
    private long _count;

    private ModelHistory History => counter.History;

    /// <param name="Before">The configuration from which this one was reached; null for the first.</param>
    /// <param name="Number">The number of configurations before it.</param>
    /// <param name="Steps">The operations since then, in order.</param>
    /// <param name="Due">The first certain operation, in order of completion, that has not happened.</param>
    /// <param name="Unknown">The sum of the unknown additions that have happened.</param>
    /// <param name="Moves">The sets of additions that can happen next.</param>
    private sealed record Configuration(Configuration? Before, int Number, int[] Steps, int Due, long Count, long Unknown, IEnumerator<int[]> Moves);

    /// <returns>Null if the search ended without a proof.</returns>
    /// <exception cref="DeadlineException">The time limit was reached, or there were too many sets to try or to keep.</exception>
    public SearchResult? Run()
    {
        History.MakeReady(budget.Deadline);
        Reach(null, []);
        while (_due < counter.CertainCount)
        {
            if (!budget.TrySpendStep())
                return null;
            if (Next() is not { } from)
                return isExact || !counter.HasUnknown ? new SearchResult.Impossible() : null;
            GoTo(from);
            if (from.Moves.MoveNext())
            {
                _queue.Enqueue(from, Cost(from));
                Reach(from, from.Moves.Current);
            }
            else
            {
                _deadEnds[_unknown.Sum] = _deadEnds.GetValueOrDefault(_unknown.Sum) + 1;
            }
        }

        return new SearchResult.Found([.. _path.SelectMany(configuration => configuration.Steps)]);
    }

    /// <summary>Places these additions, and then the operations that change nothing.</summary>
    private void Reach(Configuration? before, int[] additions)
    {
        var steps = new List<int>(additions);
        Mark(additions, isPlaced: true);
        foreach (var addition in additions)
            _count += counter.Amounts[addition];
        Settle(steps);
        var reached = new Configuration(before, _path.Count, [.. steps], _due, _count, _unknown.Sum, Moves().GetEnumerator());
        _path.Add(reached);
        if (_due < counter.CertainCount && _unknown.Sum <= bounds.MostUnknown[_due] && _visited.TryAdd(Key()) && budget.TryTake(BytesEach + (sizeof(int) * steps.Count)))
            _queue.Enqueue(reached, Cost(reached));
    }

    /// <summary>Operations that change nothing happen as soon as they can.</summary>
    private void Settle(List<int> steps)
    {
        while (_due < counter.CertainCount)
        {
            foreach (var operation in History.Open.CertainAt(_due))
            {
                if (_isPlaced[operation] || !counter.IsNeutral(operation, _count))
                    continue;
                _isPlaced[operation] = true;
                steps.Add(operation);
            }

            if (!_isPlaced[_due])
                break;
            while (_due < counter.CertainCount && _isPlaced[_due])
                _due++;
        }
    }

    /// <summary>
    /// Backtracks to the last configuration that the current path shares with the given one, and then advances to the given one.
    /// </summary>
    private void GoTo(Configuration configuration)
    {
        var way = new Stack<Configuration>();
        var common = configuration;
        for (; common.Number >= _path.Count || !ReferenceEquals(_path[common.Number], common); common = common.Before!)
            way.Push(common);
        foreach (var left in CollectionsMarshal.AsSpan(_path)[(common.Number + 1)..])
            Mark(left.Steps, isPlaced: false);
        _path.RemoveRange(common.Number + 1, _path.Count - common.Number - 1);
        foreach (var entered in way)
            Mark(entered.Steps, isPlaced: true);
        _path.AddRange(way);
        (_due, _count) = (configuration.Due, configuration.Count);
    }

    private void Mark(int[] operations, bool isPlaced)
    {
        budget.Deadline.Tick();
        foreach (var operation in operations)
        {
            _isPlaced[operation] = isPlaced;
            if (counter.IsUnknown(operation))
                _unknown.Count(operation, isPlaced ? 1 : -1);
        }
    }

    /// <summary>The cheapest configuration. Costs may have risen since they were queued, so they are recomputed.</summary>
    private Configuration? Next()
    {
        while (_queue.TryDequeue(out var next, out var cost))
        {
            if (Cost(next) <= cost)
                return next;
            _queue.Enqueue(next, Cost(next));
        }

        return null;
    }

    /// <summary>
    /// Prefers the configuration that got furthest, with a penalty for an unlikely sum of unknown additions. A wrong sum is often noticed
    /// only after thousands of operations, and retrying every configuration with that sum would be wasted.
    /// </summary>
    private double Cost(Configuration configuration)
    {
        var (least, most) = (bounds.LeastUnknown[configuration.Due], bounds.MostUnknown[configuration.Due]);
        var best = most == long.MaxValue ? least : least + ((most - least) / 4);
        return (BackFromBounds * Math.Abs(configuration.Unknown - best) / _largest)
            + (BackFromDeadEnds * (_deadEnds.GetValueOrDefault(configuration.Unknown) / DeadEnds))
            - configuration.Due;
    }

    private IEnumerable<int[]> Moves()
    {
        var (due, now) = (_due, History.Calls[_due].CompletedAt);
        if (_values.After(_count, now) is not var (value, invokedAt))
            yield break;
        if (!History.IsReadOnly[due] && counter.Amounts[due] <= value - _count)
            yield return [due];
        if (invokedAt > now && !(History.IsReadOnly[due] && counter.Seen[due] == value))
            yield break;
        var needed = value - _count;
        using var sets = new AdditionSets(budget, deadline);
        foreach (var operation in History.Open.CertainAt(due))
        {
            if (!_isPlaced[operation] && counter.Amounts[operation] != counter.Amounts[due] && counter.Amounts[operation] != 0)
                sets.Add(operation, counter.Amounts[operation]);
        }

        var unknownEnd = counter.CertainCount + History.Open.UnknownAt(due);
        var sums = unknownEnd == counter.CertainCount ? (IEnumerable<long>)[needed] : sets.Sums(needed).OrderDescending();
        foreach (var sum in sums)
        {
            foreach (var others in _unknown.WithSum(needed - sum, unknownEnd).Take(isExact ? int.MaxValue : 1))
            {
                foreach (var set in sets.WithSum(sum))
                    yield return [.. set, .. others];
            }
        }
    }

    /// <summary>The key of the current configuration, which determines the count, the placed reads and the possible next moves.</summary>
    private ReadOnlySpan<ulong> Key()
    {
        var open = History.Open.CertainAt(_due);
        var words = new ulong[2 + ((open.Length + 63) / 64) + (isExact ? _unknown.Happened.Length : 0)];
        (words[0], words[1]) = ((ulong)_due, (ulong)_unknown.Sum);
        for (var i = 0; i < open.Length; i++)
        {
            if (_isPlaced[open[i]])
                words[2 + (i / 64)] |= 1UL << (i % 64);
        }

        for (var i = 0; isExact && i < _unknown.Happened.Length; i++)
            words[^(i + 1)] = (ulong)_unknown.Happened[i];
        return words;
    }
}

/// <summary>
/// The values that were read from a counter that only grows. The count cannot pass such a value until its last read has been invoked.
/// </summary>
internal sealed class ReadValues
{
    private readonly long[] _values;
    private readonly long[] _invokedAt;

    public ReadValues(GrowingCounter counter, Deadline deadline)
    {
        var last = new Dictionary<long, long>();
        for (var i = 0; i < counter.CertainCount; i++)
        {
            deadline.Tick();
            if (counter.History.IsReadOnly[i])
                last[counter.Seen[i]] = Math.Max(last.GetValueOrDefault(counter.Seen[i]), counter.History.Calls[i].InvokedAt);
        }

        _values = [.. last.Keys];
        _invokedAt = [.. last.Values];
        Array.Sort(_values, _invokedAt);
    }

    /// <returns>
    /// The value that the count has to reach next, and when its last read was invoked. Null if it will be read again at this count.
    /// </returns>
    public (long Value, long InvokedAt)? After(long count, long now)
    {
        var at = Array.BinarySearch(_values, count);
        if (at >= 0 && _invokedAt[at] > now)
            return null;
        var next = at >= 0 ? at + 1 : ~at;
        return next == _values.Length ? (long.MaxValue, Call.Never) : (_values[next], _invokedAt[next]);
    }
}
