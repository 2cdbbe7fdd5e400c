namespace RaftTorture.Checking.Objects.Registers.Streaming;

/// <summary>
/// Successive values of a register: one that was written, and those that cas produced from it. No order can put another value between them.
/// </summary>
/// <remarks>
/// With unique values, an order has to respect only this: a chain must be present from <see cref="FirstReturn"/> to <see cref="LastCall"/>,
/// or, if these are reversed, at some moment between them (Gibbons and Korach, SIAM J. Comput. 26(4) 1997, extended from values to chains).
/// </remarks>
internal sealed class ValueChain
{
    /// <summary>The values that may still be seen, in order; empty if the chain is over.</summary>
    private readonly List<StreamedValue> _values = [];

    /// <param name="root">The first value, which a plain write produced.</param>
    /// <param name="firstReturn">The first completion that shows that it was present.</param>
    public ValueChain(StreamedValue root, long firstReturn)
    {
        FirstReturn = firstReturn;
        LastCall = root.WrittenFrom;
        Name = root.Content;
        Append(root);
    }

    /// <summary>Position of the first completion of an operation on this chain.</summary>
    public long FirstReturn { get; }

    /// <summary>Position of the last known invocation of an operation on this chain.</summary>
    public long LastCall { get; set; }

    /// <summary>The value that identifies the chain in messages.</summary>
    public Value Name { get; }

    public StreamedValue Last => _values[^1];

    public void Append(StreamedValue value)
    {
        value.Chain = this;
        _values.Add(value);
    }

    /// <summary>An operation on a value has returned, so the values before it in the chain have been replaced.</summary>
    public void Return(StreamedValue value, long at)
    {
        for (var i = _values.LastIndexOf(value) - 1; i >= 0 && _values[i].ReplacedAt == long.MaxValue; i--)
            _values[i].ReplacedAt = at;
    }

    /// <summary>Removes values from the start that cannot be seen any more.</summary>
    /// <param name="horizon">No operation that may still report a value was invoked before this position.</param>
    public IReadOnlyList<StreamedValue> Trim(long horizon) => Take(Math.Max(0, _values.FindIndex(value => value.ReplacedAt >= horizon)));

    public IReadOnlyList<StreamedValue> Clear() => Take(_values.Count);

    private List<StreamedValue> Take(int count)
    {
        var taken = _values.GetRange(0, count);
        _values.RemoveRange(0, count);
        return taken;
    }
}

/// <summary>A value that the register may have.</summary>
/// <param name="from">The value that its cas expects; null for a plain write.</param>
/// <param name="writtenFrom">Position of the invocation of its write.</param>
internal sealed class StreamedValue(Value content, Value? from, long writtenFrom)
{
    public Value Content { get; } = content;

    public Value? From { get; } = from;

    public long WrittenFrom { get; } = writtenFrom;

    /// <summary>Its chain; null until an operation shows that the value was present.</summary>
    public ValueChain? Chain { get; set; }

    /// <summary>
    /// The first completion that shows that a later value of the chain was present. Operations invoked after it cannot see this value.
    /// </summary>
    public long ReplacedAt { get; set; } = long.MaxValue;
}
