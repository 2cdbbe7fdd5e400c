using RaftTorture.Checking.Explanations;

namespace RaftTorture.Checking.Objects.Registers.Explanations;

/// <summary>
/// Rules for omitting operations of a register: the search needs enough writes of each value that an included operation needs.
/// </summary>
/// <remarks>
/// In an order that uses as few omitted calls as possible, another operation sees each omitted write before the next write, because
/// otherwise the write could be left out. A value therefore needs at most as many omitted writes as there are operations that need it.
/// Omitted writes of the same value are interchangeable, and each can replace an omitted cas to that value. Only if there are not enough of
/// them are the omitted cas needed, and the values that these expect. A failed cas that does not report the value it found can distinguish
/// any two values, so everything is needed then.
/// </remarks>
internal sealed class RegisterOmissionRules : IOmissionRules
{
    private const int Nobody = -1;
    private const int NothingLeft = -2;

    private readonly IReadOnlyList<Call> _known;
    private readonly Call _culprit;
    private readonly RegisterHistory _history;

    // By value: its first plain write and its first cas. By operation: the next one of the same kind with the same value.
    private readonly int[] _firstWrite;
    private readonly int[] _firstCas;
    private readonly int[] _next;

    // By value: the write to choose next. By operation: whether it is included or chosen. Each call of MayMatter resets both at its end.
    private readonly int[] _nextWrite;
    private readonly bool[] _isTaken;

    /// <param name="known">
    /// All calls up to the culprit's completion, in order of invocation. There may be a million, so the list may check the time limit while
    /// it is read.
    /// </param>
    /// <param name="culprit">The call whose completion made the history impossible.</param>
    public RegisterOmissionRules(IReadOnlyList<Call> known, Call culprit)
    {
        (_known, _culprit, _history) = (known, culprit, RegisterHistory.Of(known, Value.Absent));
        (_firstWrite, _firstCas) = (new int[_history.ValueCount], new int[_history.ValueCount]);
        (_next, _isTaken) = (new int[_history.Count], new bool[_history.Count]);
        Array.Fill(_firstWrite, Nobody);
        Array.Fill(_firstCas, Nobody);
        for (var i = _next.Length - 1; i >= 0; i--)
        {
            var operation = _history.Operations[i];
            if (operation.IsPure)
                continue;
            ref var first = ref (operation.IsBlindWrite ? _firstWrite : _firstCas)[operation.Writes];
            (_next[i], first) = (first, i);
        }

        _nextWrite = [.. _firstWrite];
    }

    public IReadOnlyList<Call> MayMatter(IReadOnlyList<Call> included)
    {
        if (included.Any(RegisterCallExtensions.IsBlindMiss))
            return new GenericOmissionRules(_known).MayMatter(included);
        var (taken, needed) = (new List<int>(2 * included.Count), new List<int>(included.Count));
        foreach (var call in included)
        {
            if (Find(call) is { } operation)
                Take(operation, taken, needed);
        }

        var includedCount = taken.Count;
        for (var i = 0; i < needed.Count; i++)
        {
            ref var write = ref _nextWrite[needed[i]];
            while (write >= 0 && _isTaken[write])
                write = _next[write];
            if (write >= 0)
                Take(write, taken, needed);
            else if (write == Nobody)
                TakeEveryCas(needed[i], taken, needed);
            write = write == Nobody ? NothingLeft : write;
        }

        var chosen = new Call[taken.Count - includedCount];
        for (var i = 0; i < chosen.Length; i++)
            chosen[i] = _history.Calls[taken[includedCount + i]];
        foreach (var value in needed)
            _nextWrite[value] = _firstWrite[value];
        foreach (var operation in taken)
            _isTaken[operation] = false;
        return chosen;
    }

    /// <summary>Alternates between the latest calls and the latest calls that use the value that the culprit saw.</summary>
    public IEnumerable<Call> NearestFirst(IReadOnlyList<Call> latestFirst)
    {
        var seen = _culprit.Seen();
        using var touching = latestFirst.Where(call => call.Written() == seen || call.Seen() == seen).GetEnumerator();
        var taken = new HashSet<int>();
        foreach (var call in latestFirst)
        {
            if (taken.Add(call.InvokedAt))
                yield return call;
            if (touching.MoveNext() && taken.Add(touching.Current.InvokedAt))
                yield return touching.Current;
        }
    }

    public bool IsRead(Call call) => call.Written() is null;

    private void TakeEveryCas(int value, List<int> taken, List<int> needed)
    {
        for (var cas = _firstCas[value]; cas != Nobody; cas = _next[cas])
        {
            if (!_isTaken[cas])
                Take(cas, taken, needed);
        }
    }

    private void Take(int operation, List<int> taken, List<int> needed)
    {
        _isTaken[operation] = true;
        taken.Add(operation);
        if (_history.Operations[operation].Requires is var value and not RegisterOperation.Anything)
            needed.Add(value);
    }

    /// <returns>Null if the call has no influence on the register.</returns>
    private int? Find(Call call)
    {
        var (low, high) = call.IsUnknown ? (_history.CertainCount, _history.Count - 1) : (0, _history.CertainCount - 1);
        while (low <= high)
        {
            var middle = (low + high) / 2;
            var at = _history.Calls[middle].InvokedAt;
            if (at == call.InvokedAt)
                return middle;
            (low, high) = at < call.InvokedAt ? (middle + 1, high) : (low, middle - 1);
        }

        return null;
    }
}
