using System.Runtime.InteropServices;

namespace RaftTorture.Checking.Objects.Counters;

/// <summary>
/// The additions with unknown outcome, grouped by amount. Among equal amounts, the one that was invoked first happens first.
/// </summary>
internal sealed class UnknownAdditions
{
    private readonly GrowingCounter _counter;
    private readonly SearchBudget _budget;
    private readonly Deadline _deadline;
    private readonly SortedList<long, List<int>> _byAmount;
    private readonly int[] _happened;

    public UnknownAdditions(GrowingCounter counter, SearchBudget budget, Deadline deadline)
    {
        (_counter, _budget, _deadline) = (counter, budget, deadline);
        var byAmount = new Dictionary<long, List<int>>();
        for (var addition = counter.CertainCount; addition < counter.Amounts.Length; addition++)
        {
            deadline.Tick();
            (CollectionsMarshal.GetValueRefOrAddDefault(byAmount, counter.Amounts[addition], out _) ??= []).Add(addition);
        }

        _byAmount = new SortedList<long, List<int>>(byAmount);
        _happened = new int[_byAmount.Count];
    }

    /// <summary>How many of each amount have happened.</summary>
    public ReadOnlySpan<int> Happened => _happened;

    public long Sum { get; private set; }

    /// <param name="times">1 to apply the addition, -1 to undo it.</param>
    public void Count(int addition, int times)
    {
        var amount = _counter.Amounts[addition];
        _happened[_byAmount.IndexOfKey(amount)] += times;
        Sum += times * amount;
    }

    /// <summary>Sets of additions with this sum that may happen next.</summary>
    /// <param name="end">The first addition that was invoked too late.</param>
    public IEnumerable<int[]> WithSum(long sum, int end)
    {
        using var sets = new AdditionSets(_budget, _deadline);
        for (var kind = 0; kind < _happened.Length && _byAmount.Keys[kind] <= sum; kind++)
        {
            var (amount, equal, first) = (_byAmount.Keys[kind], _byAmount.Values[kind], _happened[kind]);
            for (var i = first; amount > 0 && i < equal.Count && equal[i] < end && (i - first) * amount < sum; i++)
                sets.Add(equal[i], amount);
        }

        foreach (var set in sets.WithSum(sum))
            yield return set;
    }
}
