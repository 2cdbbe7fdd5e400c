namespace RaftTorture.Checking.Objects.Registers.UniqueValues;

/// <summary>
/// Decides a register in O(n log n) if no value that was found has two writers, so that each result identifies the write that it saw.
/// </summary>
/// <remarks>
/// Gibbons and Korach, "Testing shared memories", SIAM J. Comput. 26(4), 1997, for reads and writes. This extends it: a cas belongs to the
/// same zone as the value that it found. An unknown operation counts only if its value was found, and then never returns.
/// </remarks>
internal static class UniqueValueRegister
{
    /// <summary>Maximum memory per operation and per value.</summary>
    private const int BytesPerOperation = 48;
    private const int BytesPerValue = 16;
    private const int BytesPerBlindMiss = 40;

    /// <returns>
    /// Null if this method cannot decide the history: a value that was found has several writers, or failed cas without an observed value
    /// do not fit the order of values that was tried.
    /// </returns>
    public static SearchResult? Run(RegisterColumns columns, SearchBudget budget)
    {
        if (!budget.TryTake(Bytes(columns)))
            return new SearchResult.Undecided(budget.Reached!.Value);
        var effectiveOperations = new EffectiveOperations(columns, budget.Deadline);
        if (effectiveOperations.Impossible is { } impossible)
            return Contradiction(impossible);
        if (effectiveOperations.IsAmbiguous)
            return null;
        var chains = new Chains(columns, effectiveOperations, budget.Deadline);
        if (chains.Contradiction is { } inChain)
            return Contradiction(inChain);
        var zones = new Zones(columns, chains, budget.Deadline);
        if (zones.Contradiction is { } between)
            return Contradiction(between);
        var order = Operations(columns, chains, zones, budget.Deadline);
        return columns.HasBlindMisses ? PlaceMisses(columns, effectiveOperations, chains, order, budget.Deadline) : new SearchResult.Found(order);

        SearchResult.Impossible Contradiction(params int[] operations) => new() { Contradiction = effectiveOperations.WithEvidence(operations) };
    }

    /// <summary>Maximum memory in use, in bytes.</summary>
    private static long Bytes(RegisterColumns columns) =>
        (columns.Count * (long)(BytesPerOperation + (columns.HasBlindMisses ? BytesPerBlindMiss : 0))) + (columns.ValueCount * (long)BytesPerValue);

    private static SearchResult? PlaceMisses(RegisterColumns columns, EffectiveOperations effectiveOperations, Chains chains, ArraySegment<int> order, Deadline deadline)
    {
        var misses = new CasFailurePlacement(columns, chains, deadline.Watch(order).Where(i => !columns.IsPure(i)), deadline);
        if (SomeForbiddenValueIsAmbiguous(columns, effectiveOperations, deadline))
            return null;
        if (misses.FindContradiction() is { } contradiction)
            return new SearchResult.Impossible { Contradiction = effectiveOperations.WithEvidence(contradiction) };
        return misses.TryOrder() is { } withMisses ? new SearchResult.Found(withMisses) : null;
    }

    private static bool SomeForbiddenValueIsAmbiguous(RegisterColumns columns, EffectiveOperations effectiveOperations, Deadline deadline)
    {
        for (var i = 0; i < columns.CertainCount; i++)
        {
            deadline.Tick();
            if (columns.IsBlindMiss(i) && effectiveOperations.HasSeveralOrigins(columns.Forbids[i]))
                return true;
        }

        return false;
    }

    private static ArraySegment<int> Operations(RegisterColumns columns, Chains chains, Zones zones, Deadline deadline)
    {
        var order = new int[columns.Count];
        var count = 0;
        foreach (var chain in zones.Order)
        {
            if (chain > 0)
                order[count++] = chains.Root(chain);
            var value = chains.FirstValue(chain);
            while (true)
            {
                deadline.Tick();
                chains.Reads(value).CopyTo(order.AsSpan(count));
                count += chains.Reads(value).Length;
                var successor = chains.Successor(value);
                if (successor == RegisterColumns.NoOperation)
                    break;
                order[count++] = successor;
                value = columns.Writes[successor];
            }
        }

        return new ArraySegment<int>(order, 0, count);
    }
}
