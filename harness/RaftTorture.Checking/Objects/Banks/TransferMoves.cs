namespace RaftTorture.Checking.Objects.Banks;

/// <summary>
/// Generates the next moves of the bank search. A move is either a set of transfers that produces the balances of an open read, or the
/// transfer that completes next. Balances are compared by a linear hash.
/// </summary>
internal sealed class TransferMoves(TransferHistory history, Deadline deadline)
{
    /// <summary>The maximum number of unknown transfers in one move.</summary>
    public const int MostUnknown = 2;

    /// <summary>The maximum number of open transfers that are combined. If there are more, those that complete first are used.</summary>
    private const int MostCombined = 14;

    private readonly CandidateSets _open = new(history.Calls, history.CertainCount, deadline);
    private readonly UnknownTransfers _unknown = new(history, deadline);

    /// <summary>The bit of each open operation. It is reused after that operation completes.</summary>
    private readonly ulong[] _bits = new ulong[history.CertainCount];
    private readonly ulong[] _sums = new ulong[1 << MostCombined];
    private readonly ulong[] _sets = new ulong[1 << MostCombined];
    private readonly HashSet<(int Due, ulong Placed, ulong Sum)> _seen = [];
    private readonly List<BankConfiguration> _found = [];

    /// <summary>The number of sets of transfers that were compared with a read.</summary>
    public long Tried { get; private set; }

    /// <returns>Null if more operations are open at once than a mask has bits.</returns>
    public static TransferMoves? Of(TransferHistory history, Deadline deadline)
    {
        var moves = new TransferMoves(history, deadline);
        return moves.TryAssignBits() ? moves : null;
    }

    public BankConfiguration First()
    {
        var unused = new ulong[(history.Count - history.CertainCount + 63) / 64];
        return Settle(new BankConfiguration(null, [], 0, 0, history.Initial, history.SumOf(history.Initial), unused, 0));
    }

    /// <summary>The new configurations that are reached by a move with the given number of unknown transfers.</summary>
    public IReadOnlyList<BankConfiguration> From(BankConfiguration from, int unknown)
    {
        _found.Clear();
        var sets = Combine(from);
        if (!history.IsRead(from.Due))
            AddDue(from, sets, unknown);
        foreach (var read in _open.CertainAt(from.Due))
        {
            if ((from.Placed & _bits[read]) != 0 || !history.IsRead(read))
                continue;
            Tried += sets.Length;
            for (var i = 0; i < sets.Length; i++)
            {
                deadline.Tick();
                var difference = history.Sums[read] - from.Sum - _sums[i];
                if (unknown == 0 ? difference == 0 : !_seen.Contains((from.Due, from.Placed | sets[i], history.Sums[read])))
                    AddSum(from, sets[i], difference, unknown);
            }
        }

        return _found;
    }

    private bool TryAssignBits()
    {
        for (var (due, free) = (0, ulong.MaxValue); due < _bits.Length; due++)
        {
            foreach (var operation in _open.CertainAt(due))
            {
                deadline.Tick();
                if (_bits[operation] != 0)
                    continue;
                if (free == 0)
                    return false;
                _bits[operation] = free & (~free + 1);
                free ^= _bits[operation];
            }

            free |= _bits[due];
        }

        return true;
    }

    private int UnknownEnd(BankConfiguration from) => history.CertainCount + _open.UnknownAt(from.Due);

    /// <summary>Computes the sum of every subset of the open transfers.</summary>
    private ReadOnlySpan<ulong> Combine(BankConfiguration from)
    {
        var count = 1;
        foreach (var operation in _open.CertainAt(from.Due))
        {
            if ((from.Placed & _bits[operation]) != 0 || history.IsRead(operation) || history.MovesNothing(operation))
                continue;
            for (var i = 0; i < count; i++)
                (_sums[count + i], _sets[count + i]) = (_sums[i] + history.Sums[operation], _sets[i] | _bits[operation]);
            count *= 2;
            if (count == _sums.Length)
                break;
        }

        return _sets.AsSpan(0, count);
    }

    /// <summary>Adds the transfer that completes next, either alone or together with transfers that fund it.</summary>
    private void AddDue(BankConfiguration from, ReadOnlySpan<ulong> sets, int unknown)
    {
        var due = from.Due;
        var isFunded = from.Balances[history.From[due]] >= history.Amounts[due];
        if (unknown == 0 && isFunded)
            TryAdd(from, _bits[due]);
        if (unknown == (isFunded ? 1 : 0))
            AddDueWithOthers(from, sets);
        if (unknown == 0 || isFunded)
            return;
        foreach (var transfer in _unknown.Each(from, UnknownEnd(from)))
        {
            if (history.To[transfer] != history.From[due])
                continue;
            if (unknown == 1)
                TryAdd(from, _bits[due], transfer);
            else
                AddDueWithOthers(from, sets, transfer);
        }
    }

    private void AddDueWithOthers(BankConfiguration from, ReadOnlySpan<ulong> sets, params ReadOnlySpan<int> unknown)
    {
        var due = _bits[from.Due];
        foreach (var set in sets)
        {
            if ((set & ~due) != 0 && ((set & due) != 0 || history.MovesNothing(from.Due)))
                TryAdd(from, set | due, unknown);
        }
    }

    private void AddSum(BankConfiguration from, ulong certain, ulong difference, int unknown)
    {
        if (unknown == 0)
            TryAdd(from, certain);
        else if (unknown == 1 && _unknown.Find(from, UnknownEnd(from), difference) is >= 0 and var only)
            TryAdd(from, certain, only);
        else if (unknown == 2)
            _ = _unknown.FindPairs(from, UnknownEnd(from), difference).Any(pair => TryAdd(from, certain, pair.First, pair.Second));
    }

    /// <summary>Adds the configuration that these transfers lead to, applying them in an order in which each has enough funds.</summary>
    /// <returns>False if no such order was found.</returns>
    private bool TryAdd(BankConfiguration from, ulong certain, params ReadOnlySpan<int> unknown)
    {
        var transfers = new List<int>(8);
        transfers.AddRange(unknown);
        foreach (var operation in _open.CertainAt(from.Due))
        {
            if ((_bits[operation] & certain) != 0)
                transfers.Add(operation);
        }

        if (TransferOrder.Find(history, from.Balances, transfers) is not { } order)
            return false;
        var (balances, sum) = (order.Balances, from.Sum);
        foreach (var operation in _open.CertainAt(from.Due))
        {
            // A transfer that moves nothing still needs funds, and may have had them only partway through this move.
            if (((from.Placed | certain) & _bits[operation]) != 0 || !history.MovesNothing(operation)
                || history.IsNeutral(operation, balances, 0))
                continue;
            if (TransferOrder.Find(history, from.Balances, [.. order.Transfers, operation]) is { } longer)
                (order, certain) = (longer, certain | _bits[operation]);
        }

        foreach (var transfer in order.Transfers)
            sum += history.Sums[transfer];
        var placed = from.Placed | certain;
        if (!_seen.Add((from.Due, placed, sum)))
            return true;
        var reached = Settle(new BankConfiguration(from, order.Transfers, from.Due, placed, balances, sum, _unknown.With(from.Used, unknown), from.UsedCount + unknown.Length));
        if ((reached.Due, reached.Placed) == (from.Due, placed) || _seen.Add((reached.Due, reached.Placed, sum)))
            _found.Add(reached);
        return true;
    }

    /// <summary>Operations that change nothing happen as soon as they can: reads that see the current balances, and transfers that move nothing.</summary>
    private BankConfiguration Settle(BankConfiguration reached)
    {
        var (due, placed, steps) = (reached.Due, reached.Placed, new List<int>(reached.Steps));
        while (due < history.CertainCount)
        {
            foreach (var operation in _open.CertainAt(due))
            {
                if ((placed & _bits[operation]) != 0 || !history.IsNeutral(operation, reached.Balances, reached.Sum))
                    continue;
                placed |= _bits[operation];
                steps.Add(operation);
            }

            if ((placed & _bits[due]) == 0)
                break;
            for (; due < history.CertainCount && (placed & _bits[due]) != 0; due++)
                placed &= ~_bits[due];
        }

        return reached with { Due = due, Placed = placed, Steps = [.. steps] };
    }
}
