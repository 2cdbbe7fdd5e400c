using System.Numerics;

namespace RaftTorture.Checking.Objects.Counters;

/// <summary>
/// Finds subsets of additions with a given sum. Among equal amounts, the earliest additions are used. Disposing it releases the memory.
/// </summary>
/// <remarks>
/// At the memory limit it throws <see cref="DeadlineException"/>, as it does at the time limit, because an incomplete list of sets proves
/// nothing.
/// </remarks>
internal sealed class AdditionSets(SearchBudget budget, Deadline deadline) : IDisposable
{
    // Approximate sizes with the entries in tables, in bytes.
    private const int BytesPerAmount = 150;
    private const int BytesPerAddition = 8;
    private const int BytesPerSum = 80;

    private readonly OrderedDictionary<long, List<int>> _byAmount = [];
    private long _bytes;

    public void Add(int operation, long amount)
    {
        deadline.Tick();
        if (!_byAmount.TryGetValue(amount, out var equal))
            _byAmount.Add(amount, equal = []);
        Take(equal.Count == 0 ? BytesPerAmount : BytesPerAddition);
        equal.Add(operation);
    }

    /// <summary>All subset sums of the additions, up to the given maximum.</summary>
    public IReadOnlyCollection<long> Sums(long most)
    {
        var sums = new HashSet<long> { 0 };
        foreach (var (amount, equal) in _byAmount)
        {
            long[] before = [.. sums];
            foreach (var sum in before)
            {
                deadline.Tick();
                for (var count = 1; count <= equal.Count && count <= (most - sum) / amount; count++)
                {
                    if (sums.Add(sum + (count * amount)))
                        Take(BytesPerSum);
                }
            }
        }

        return sums;
    }

    /// <summary>
    /// Finds all subsets with this sum. The search is depth-first but iterative, because recursion over many amounts could overflow the
    /// stack.
    /// </summary>
    public IEnumerable<int[]> WithSum(long sum)
    {
        var remaining = RemainingAmounts();
        var hopeless = new HashSet<(int Place, long Sum)>();

        // For each amount chosen so far: how many additions of it are used, and how many sets had been found when the search reached it.
        var used = new List<(int Count, long FoundBefore)>();
        var (rest, found) = (sum, 0L);
        do
        {
            while (TryNextAmount())
                deadline.Tick();
            if (rest != 0)
                continue;
            found++;
            yield return [.. used.SelectMany((choice, place) => _byAmount.GetAt(place).Value.Take(choice.Count))];
        }
        while (TryOneLess());

        bool TryNextAmount()
        {
            var (total, divisor) = remaining[used.Count];
            if (rest == 0 || rest > total || rest % divisor != 0 || hopeless.Contains((used.Count, rest)))
                return false;
            var (amount, equal) = _byAmount.GetAt(used.Count);
            var count = (int)Math.Min(equal.Count, rest / amount);
            used.Add((count, found));
            rest -= count * amount;
            return true;
        }

        bool TryOneLess()
        {
            deadline.Tick();
            while (used is [.., (0, var foundBefore)])
            {
                used.RemoveAt(used.Count - 1);
                if (foundBefore == found && hopeless.Add((used.Count, rest)))
                    Take(BytesPerSum);
            }

            if (used.Count == 0)
                return false;
            used[^1] = (used[^1].Count - 1, used[^1].FoundBefore);
            rest += _byAmount.GetAt(used.Count - 1).Key;
            return true;
        }
    }

    public void Dispose()
    {
        budget.GiveBack(_bytes);
        _bytes = 0;
    }

    /// <summary>The sum and the greatest common divisor of the additions from each amount on.</summary>
    private (long Total, long Divisor)[] RemainingAmounts()
    {
        var remaining = new (long Total, long Divisor)[_byAmount.Count + 1];
        for (var place = _byAmount.Count - 1; place >= 0; place--)
        {
            var (amount, equal) = _byAmount.GetAt(place);
            var (total, divisor) = remaining[place + 1];
            remaining[place] = (total + (amount * equal.Count), (long)BigInteger.GreatestCommonDivisor(divisor, amount));
        }

        return remaining;
    }

    private void Take(int bytes)
    {
        if (!budget.TryTake(bytes))
            throw new DeadlineException();
        _bytes += bytes;
    }
}
