namespace RaftTorture.Checking.Objects.Registers.UniqueValues;

/// <summary>
/// Determines when each chain occupies the register, and from that the order of the chains (Gibbons and Korach, SIAM J. Comput. 26(4),
/// 1997, section 4).
/// </summary>
/// <remarks>
/// Let m be the first return in a chain and M its last invocation. If m is before M, the register holds the chain's values without
/// interruption from m to M: a forward zone. Otherwise all its operations are open from M to m, and the chain fits into any moment in
/// between: a backward zone. The chains have an order exactly if no two forward zones overlap and no backward zone lies within a forward
/// one. Sorting the zones by their start then gives such an order, because a backward zone that starts within a forward one can wait until
/// that ends.
/// </remarks>
internal sealed class Zones
{
    private readonly RegisterColumns _columns;
    private readonly Chains _chains;
    private readonly int[] _order;

    public Zones(RegisterColumns columns, Chains chains, Deadline deadline)
    {
        (_columns, _chains) = (columns, chains);

        // The first chain starts at -1, so the key is shifted by one.
        _order = RadixSort.Order(chains.Count, chain => 1L + Math.Min(FirstReturn(chain), LastInvocation(chain)), deadline);
        Contradiction = FindConflict(deadline);
    }

    /// <summary>The operations at the ends of two zones that exclude each other, or null.</summary>
    public int[]? Contradiction { get; }

    /// <summary>The chains in linearization order, if there is no contradiction.</summary>
    public ReadOnlySpan<int> Order => _order;

    private int FirstReturn(int chain) => _columns.CompletedAt(_chains.FirstReturned(chain));

    private int LastInvocation(int chain) => _columns.InvokedAt(_chains.LastInvoked(chain));

    private bool IsForward(int chain) => FirstReturn(chain) < LastInvocation(chain);

    private int[]? FindConflict(Deadline deadline)
    {
        var busy = 0;
        foreach (var chain in _order.AsSpan(1))
        {
            deadline.Tick();
            var end = Math.Max(FirstReturn(chain), LastInvocation(chain));
            var beginning = Math.Min(FirstReturn(chain), LastInvocation(chain));
            var taken = LastInvocation(busy);
            if (beginning < taken && (IsForward(chain) || end < taken))
                return Conflict(busy, chain);
            if (IsForward(chain))
                busy = chain;
        }

        return null;
    }

    private int[] Conflict(int one, int other)
    {
        int[] ends = [_chains.FirstReturned(one), _chains.LastInvoked(one), _chains.FirstReturned(other), _chains.LastInvoked(other)];
        return [.. ends.Where(operation => operation != RegisterColumns.NoOperation).Distinct()];
    }
}
