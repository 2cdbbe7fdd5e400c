namespace RaftTorture.Checking.Objects.Registers.UniqueValues;

/// <summary>
/// Determines which operations took effect: the certain ones, and the unknown ones whose value was found. Other unknown operations can be
/// ignored, because they may not have taken effect.
/// </summary>
/// <remarks>
/// A value identifies its writer only if exactly one operation can have written it. If a value that was found has several possible writers,
/// the history is ambiguous.
/// </remarks>
internal sealed class EffectiveOperations
{
    private const int Nobody = -1;
    private const int Several = -2;

    private readonly RegisterColumns _columns;
    private readonly Deadline _deadline;
    private readonly int[] _writer;
    private readonly int[] _shownBy;
    private readonly bool[] _isFound;
    private readonly Stack<int> _toTrace = new();

    public EffectiveOperations(RegisterColumns columns, Deadline deadline)
    {
        (_columns, _deadline) = (columns, deadline);
        _writer = Writers(columns, deadline);
        _isFound = new bool[columns.ValueCount];
        _shownBy = new int[columns.Count];
        Array.Fill(_shownBy, Nobody);
        for (var i = 0; i < columns.CertainCount && IsPlain; i++)
            Accept(i, shownBy: i);
        while (IsPlain && _toTrace.TryPop(out var unknown))
            Accept(unknown, _shownBy[unknown]);
    }

    /// <summary>
    /// An operation that found a value that no operation can have written, or the value that it reports not to have found; otherwise null.
    /// </summary>
    public int? Impossible { get; private set; }

    /// <summary>Whether a value that was found has more than one possible writer. This method then cannot decide the history.</summary>
    public bool IsAmbiguous { get; private set; }

    private bool IsPlain => !IsAmbiguous && Impossible is null;

    public bool Happened(int operation) => _shownBy[operation] != Nobody;

    /// <summary>The given operations and, for each unknown one, a certain operation that shows that it took effect.</summary>
    public int[] WithEvidence(IEnumerable<int> operations) => [.. operations.SelectMany(i => new[] { i, _shownBy[i] }).Distinct().Order()];

    /// <summary>Whether the value may have been written more than once, or is the initial value and was written again.</summary>
    public bool HasSeveralOrigins(int value) =>
        _writer[value] == Several || (value == RegisterHistory.InitialState && _writer[value] != Nobody);

    private static int[] Writers(RegisterColumns columns, Deadline deadline)
    {
        var writer = new int[columns.ValueCount];
        Array.Fill(writer, Nobody);
        for (var i = 0; i < columns.Count; i++)
        {
            deadline.Tick();
            if (columns.IsPure(i))
                continue;
            ref var known = ref writer[columns.Writes[i]];
            known = known == Nobody ? i : Several;
        }

        return writer;
    }

    private void Accept(int operation, int shownBy)
    {
        _deadline.Tick();
        _shownBy[operation] = shownBy;
        var value = _columns.Requires[operation];
        if (value == RegisterOperation.Anything)
            return;
        if (value == _columns.Forbids[operation])
            Impossible = operation;
        if (_isFound[value])
            return;
        _isFound[value] = true;
        if (HasSeveralOrigins(value))
            IsAmbiguous = true;
        else if (value != RegisterHistory.InitialState && _writer[value] == Nobody)
            Impossible = operation;
        else if (value != RegisterHistory.InitialState && !_columns.IsCertain(_writer[value]))
            Trace(_writer[value], shownBy);
    }

    private void Trace(int unknown, int shownBy)
    {
        _shownBy[unknown] = shownBy;
        _toTrace.Push(unknown);
    }
}
