namespace RaftTorture.Checking.Formats.Edn;

/// <summary>Builds a history from operations in Jepsen's format, read from <c>history.edn</c> or from a log.</summary>
internal sealed class EdnHistoryBuilder(HistoryFormat format)
{
    private readonly HistoryBuilder _history = new(":value");

    /// <summary>
    /// The events so far, buffered while they may still have <see cref="IndependentKeys"/>. Only the end of the file can confirm that.
    /// </summary>
    private Queue<EdnEvent>? _waiting = [];
    private readonly KeyNames _keys = new();
    private EdnEvent? _firstOfClients;

    /// <exception cref="HistoryFormatException">An operation does not fit the earlier ones.</exception>
    public void Add(in EdnEvent e)
    {
        if (!e.Read.Event.Process.IsNemesis && (_firstOfClients ??= e).IsAnonymous != e.IsAnonymous)
            throw new HistoryFormatException(e.IsAnonymous ? e.Line : _firstOfClients.Value.Line,
                "the operation has no :process, although other operations have one");
        if (e is { IsRequest: true, PairKey: null })
            AddWaiting(withKeys: false);
        if (_waiting is null)
            Add(e, withKey: false);
        else
            _waiting.Enqueue(e);
    }

    /// <inheritdoc cref="Add(in EdnEvent)"/>
    public HistoryFile Build(bool isTruncated)
    {
        var withKeys = _waiting is not null && _waiting.Any(e => e.IsRequest);
        AddWaiting(withKeys);
        var file = _history.Build(format, isTruncated);
        if (_firstOfClients is { IsAnonymous: true, IsRequest: true })
        {
            const string assumption = "no operation has a :process, so they were read as transactions of one process";
            return file with { Assumptions = [.. file.Assumptions, assumption] };
        }

        return withKeys ? IndependentKeys.Marked(file) : file;
    }

    private void AddWaiting(bool withKeys)
    {
        while (_waiting is not null && _waiting.TryDequeue(out var e))
            Add(e, withKeys);
        _waiting = null;
    }

    private void Add(in EdnEvent edn, bool withKey)
    {
        var read = withKey ? edn.WithKey() : edn.Read;
        var e = read.Event;
        if (e.Key is { } name && _keys.NameOf(edn.Read.Event.Key is null ? edn.PairOfValue[0] : edn.Key!, name) is var own && own != name)
            e = e with { Key = own };

        // Transactions without invocations and processes may have been concurrent, so each gets its own process.
        if (_firstOfClients is { IsAnonymous: true, IsRequest: false } && edn.IsAnonymous)
            e = e with { Process = new ProcessId(_history.Count) };
        _history.Add(read with { Event = read.HasIndex || e.Index == _history.Count ? e : e with { Index = _history.Count } }, edn.Line);
    }
}

/// <summary>An event, with the details needed to decide how to interpret the whole file.</summary>
/// <param name="IsAnonymous">Whether it is a transaction without <c>:process</c>, as in the example of Elle's paper.</param>
/// <param name="PairKey">The key, if the value may be a pair of key and value.</param>
/// <param name="PairReason">The error, if the pair holds one in place of a value.</param>
internal readonly record struct EdnEvent(FileEvent Read, int Line, bool IsAnonymous, string? PairKey, string? PairReason)
{
    public bool IsRequest => Read.Event is { Type: EventType.Invoke, Process.IsNemesis: false };

    /// <summary>The value of <c>:key</c>; null if there is none.</summary>
    public Value? Key { get; init; }

    /// <summary>Key and value, if there is a <see cref="PairKey"/>.</summary>
    public ReadOnlySpan<Value> PairOfValue => ((Value.Items)Read.Event.Value).Span;

    /// <summary>The event in a history with <see cref="IndependentKeys"/>.</summary>
    public FileEvent WithKey() => PairKey is null ? Read : Read with
    {
        Event = Read.Event with
        {
            Key = Read.Event.Key ?? PairKey,
            Value = PairReason is null ? PairOfValue[1] : Value.Absent,
            Error = PairReason ?? Read.Event.Error,
        },
    };
}
