using RaftTorture.Checking.Streaming;

namespace RaftTorture.Checking.Objects.Registers.Streaming;

/// <summary>
/// Checks one register with unique values during a run. Each result identifies the operation that wrote the value. It is therefore known
/// immediately which operations took effect, and by when; the order of the chains shows contradictions.
/// </summary>
internal sealed class RegisterStream : IStreamedObject
{
    /// <summary>The minimum number of new records before looking for obsolete ones.</summary>
    private const int MinRecordsBeforeCleanup = 16;

    // Only for lookup, never enumerated.
    private readonly Dictionary<Value, StreamedValue> _values = [];
    private readonly ChainPrecedence _order = new();
    private readonly LinkedList<long> _openReads = [];
    private int _cleanUpAbove = MinRecordsBeforeCleanup;

    public RegisterStream(Value initial)
    {
        var first = new StreamedValue(initial, from: null, writtenFrom: -1);
        _values[initial] = first;
        _order.Add(new ValueChain(first, firstReturn: -1));
    }

    public string? WhyUnsupported { get; private set; }

    public int RetainedCount => _values.Count + _order.Count + _openReads.Count;

    public EndCall Begin(HistoryEvent invocation, long at)
    {
        RemoveObsoleteValues(at);
        switch (invocation)
        {
            case { F: RegisterHistory.ReadF }:
                return BeginRead(at);
            case { F: RegisterHistory.WriteF }:
                return BeginWrite(invocation.Value, at);
            case { F: RegisterHistory.CasF, Value: Value.Items { Content: [var expected, var next] } }:
                return BeginCas(expected, next, at);
            default:
                WhyUnsupported ??= $"a register has no operation {invocation.F} {invocation.Value.Shown()}";
                return BeginRead(at);
        }
    }

    private EndCall BeginRead(long call)
    {
        var open = _openReads.AddLast(call);
        return (completion, at) =>
        {
            _openReads.Remove(open);
            return completion.Type == EventType.Ok ? Saw(completion.Value, call, at) : null;
        };
    }

    private EndCall BeginWrite(Value content, long call)
    {
        var written = Writes(content, from: null, call);
        return (completion, at) => EndWrite(written, completion, at);
    }

    /// <summary>A failed cas that does not report the value it found excludes very little. It is left to the final check.</summary>
    private EndCall BeginCas(Value expected, Value next, long call)
    {
        var open = _openReads.AddLast(call);
        var written = Writes(next, expected, call);
        return (completion, at) =>
        {
            _openReads.Remove(open);
            if (EndWrite(written, completion, at) is { } impossible)
                return impossible;
            if (completion is not { Type: EventType.Fail, Error: HistoryEvent.CasMiss, Observed: { } seen })
                return null;
            return seen == expected ? $"was rejected, although it saw the expected value {seen.Shown()}" : Saw(seen, call, at);
        };
    }

    /// <summary>A write with an unknown outcome remains possible, so nothing has to be done for it.</summary>
    private string? EndWrite(StreamedValue written, HistoryEvent completion, long at) => completion.Type switch
    {
        EventType.Ok => Succeeded(written, at),
        EventType.Fail => Failed(written),
        _ => null,
    };

    /// <summary>Records an open operation that may write a value.</summary>
    private StreamedValue Writes(Value content, Value? from, long at)
    {
        var value = new StreamedValue(content, from, at);
        if (!_values.TryAdd(content, value))
            WhyUnsupported ??= $"{content.Shown()} is written again while it may still be seen";
        return value;
    }

    /// <summary>An operation saw a value.</summary>
    /// <param name="call">Position of its invocation.</param>
    /// <param name="at">Position of its completion.</param>
    private string? Saw(Value content, long call, long at)
    {
        if (!_values.TryGetValue(content, out var value))
            return $"saw {content.Shown()}, which cannot have been the value at that time";
        if (Happened(value, at) is { } impossible)
            return impossible;
        if (value.ReplacedAt < call)
            return $"saw {content.Shown()}, which a cas had replaced before";
        if (_order.Extend(value.Chain!, call) is { } other)
            return $"saw {content.Shown()}, which would have to come both before and after {other.Name.Shown()}";
        value.Chain!.Return(value, at);
        return null;
    }

    private string? Succeeded(StreamedValue value, long at)
    {
        if (Happened(value, at) is { } impossible)
            return impossible;
        value.Chain!.Return(value, at);
        return null;
    }

    private string? Failed(StreamedValue value)
    {
        if (value.Chain is not null)
            return $"did not write {value.Content.Shown()}, but that was seen";
        _values.Remove(value.Content);
        return null;
    }

    /// <summary>Records that a value was present, and therefore also all values from which successive cas produced it.</summary>
    private string? Happened(StreamedValue value, long at)
    {
        // Each value was produced by a cas from the one above it.
        var needed = new Stack<StreamedValue>();
        for (var next = value; next.Chain is null; next = _values[next.From])
        {
            if (needed.Count > _values.Count)
                return $"needs {value.Content.Shown()}, which depends on itself through cas operations";
            if (next.From is null)
            {
                _order.Add(new ValueChain(next, at));
                break;
            }

            if (WhyNoCas(next) is { } impossible)
                return impossible;
            needed.Push(next);
        }

        return Follow(needed);
    }

    private string? WhyNoCas(StreamedValue made)
    {
        if (!_values.TryGetValue(made.From!, out var from))
            return $"{NeedsCas()}, but {made.From!.Shown()} cannot have been the value at that time";
        return from.Chain is { } chain && chain.Last != from ? $"{NeedsCas()}, but another cas had replaced {made.From!.Shown()}" : null;

        string NeedsCas() => $"needs a cas from {made.From!.Shown()} to {made.Content.Shown()}";
    }

    private string? Follow(Stack<StreamedValue> values)
    {
        while (values.TryPop(out var value))
        {
            var chain = _values[value.From!].Chain!;
            chain.Append(value);
            if (_order.Extend(chain, value.WrittenFrom) is { } other)
                return $"needs {value.Content.Shown()}, which would have to come both before and after {other.Name.Shown()}";
        }

        return null;
    }

    /// <summary>
    /// Discards values that cannot be seen any more. This happens each time the number of records has doubled, so the cost per value is
    /// low.
    /// </summary>
    private void RemoveObsoleteValues(long at)
    {
        if (_values.Count + _order.Count <= _cleanUpAbove)
            return;
        var horizon = _openReads.First?.Value ?? at;
        foreach (var chain in _order.RemoveObsolete(horizon))
            Remove(chain.Clear());
        foreach (var chain in _order.Chains)
            Remove(chain.Trim(horizon));
        _cleanUpAbove = _values.Count + (2 * _order.Count) + MinRecordsBeforeCleanup;
    }

    private void Remove(IReadOnlyList<StreamedValue> values)
    {
        foreach (var value in values)
            _values.Remove(value.Content);
    }
}
