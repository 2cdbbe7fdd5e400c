namespace RaftTorture.Checking.Objects.Banks;

/// <summary>
/// The operations of a bank in numeric form, in the order of <see cref="ModelHistory.Calls"/>: certain ones by completion, then unknown
/// transfers by invocation.
/// </summary>
internal sealed class TransferHistory
{
    private readonly long[][] _balances;
    private readonly ulong[] _factors;

    /// <param name="initial">The initial balance of each account.</param>
    public TransferHistory(ModelHistory history, long[] initial)
    {
        (CertainCount, Count, Initial) = (history.CertainCount, history.Calls.Length, initial);
        (Calls, Sums) = (history.Calls, new ulong[Count]);
        (From, To, Amounts, _balances) = (new int[Count], new int[Count], new long[Count], new long[Count][]);
        _factors = [.. Enumerable.Range(0, initial.Length).Select(Random)];
    }

    public int Count { get; }

    public int CertainCount { get; }

    public Call[] Calls { get; }

    public long[] Initial { get; }

    /// <summary>The account that a transfer takes from.</summary>
    public int[] From { get; }

    public int[] To { get; }

    public long[] Amounts { get; }

    /// <summary>
    /// A hash of the balances that a read returned, or of the change that a transfer makes. The hash is linear, so hashes add up as
    /// balances do.
    /// </summary>
    public ulong[] Sums { get; }

    /// <summary>Approximate size with the tables of a search, in bytes.</summary>
    public long Bytes => (100 + (sizeof(long) * (long)Initial.Length)) * Count;

    public bool IsRead(int operation) => _balances[operation] is not null;

    /// <summary>Whether an operation can happen with these balances and leaves them as they are.</summary>
    /// <param name="sum">The hash of the balances.</param>
    public bool IsNeutral(int operation, long[] balances, ulong sum) => IsRead(operation)
        ? Sums[operation] == sum && _balances[operation].AsSpan().SequenceEqual(balances)
        : MovesNothing(operation) && balances[From[operation]] >= Amounts[operation];

    /// <summary>Whether this is a transfer from an account to itself, or of the amount 0.</summary>
    public bool MovesNothing(int operation) => !IsRead(operation) && (From[operation] == To[operation] || Amounts[operation] == 0);

    public void SetRead(int operation, long[] balances) => (_balances[operation], Sums[operation]) = (balances, SumOf(balances));

    public void SetTransfer(int operation, int from, int to, long amount)
    {
        (From[operation], To[operation], Amounts[operation]) = (from, to, amount);
        Sums[operation] = unchecked((_factors[to] - _factors[from]) * (ulong)amount);
    }

    public ulong SumOf(ReadOnlySpan<long> balances)
    {
        var sum = 0UL;
        for (var i = 0; i < balances.Length; i++)
            sum = unchecked(sum + (_factors[i] * (ulong)balances[i]));
        return sum;
    }

    /// <returns>A read whose total differs from the initial total; null if there is none.</returns>
    public int? FindWrongTotal(Deadline deadline)
    {
        var total = Total(Initial);
        for (var i = 0; i < CertainCount; i++)
        {
            deadline.Tick();
            if (IsRead(i) && Total(_balances[i]) != total)
                return i;
        }

        return null;
    }

    /// <summary>The output function of SplitMix64 (Steele, Lea, Flood 2014).</summary>
    public static ulong Random(int number)
    {
        var z = ((ulong)number + 1) * 0x9E3779B97F4A7C15;
        z = (z ^ (z >> 30)) * 0xBF58476D1CE4E5B9;
        z = (z ^ (z >> 27)) * 0x94D049BB133111EB;
        return z ^ (z >> 31);
    }

    private static Int128 Total(long[] balances)
    {
        Int128 total = 0;
        foreach (var balance in balances)
            total += balance;
        return total;
    }
}
