namespace RaftTorture.Checking.Formats;

/// <summary>An event as read from a file, and which of its optional fields were present.</summary>
/// <param name="Event">The event. If the file has no index, the reader assigns one.</param>
/// <param name="HasValue">Whether the file has a value, even if null.</param>
/// <param name="NamesKey">Whether the file has a key, even if null. The value is then not a pair of key and value.</param>
internal readonly record struct FileEvent(HistoryEvent Event, bool HasIndex, bool HasValue, bool NamesKey)
{
    /// <summary>Whether the file has a time that is not a whole number, and therefore has an unknown unit.</summary>
    public bool HasOtherTime { get; init; }

    /// <summary>The time that is not a whole number, usable only for ordering; 0 if it is not numeric.</summary>
    public double OtherTime { get; init; }

    /// <summary>
    /// Whether an event without a function is a transaction, as Elle assumes. A failed or unknown transaction needs no value.
    /// </summary>
    public static bool IsTransaction(Value value, EventType type) =>
        value is Value.Items { IsUnordered: false, Span: [] or [Value.Items, ..] }
        || (value is not Value.Items && type is EventType.Fail or EventType.Info);
}

/// <summary>Collects the events of a history. Checks that they fit together, and records their line numbers.</summary>
/// <param name="valueField">How the format writes the field with the value, for errors.</param>
internal sealed class HistoryBuilder(string valueField)
{
    private readonly List<HistoryEvent> _events = [];
    private readonly OpenOperations _open = new();

    // Null as long as every line number is the event's index plus one, as in RaftTorture's own files. This saves memory for large
    // histories.
    private List<int>? _lines;

    private long _lastGivenIndex = long.MinValue;
    private bool _isCounted;
    private long _latestNs;

    /// <summary>The times that are not whole numbers, by position. Null until an event has one.</summary>
    private Dictionary<int, double>? _otherTimes;
    private bool _isUnordered, _isNumbered;
    private bool _namesKeys, _hasOtherTimes, _hasClients;

    /// <summary>
    /// The line of the first client event, if that event completes a transaction. Elle accepts histories that have only completions.
    /// </summary>
    private int? _firstCompletion;

    /// <summary>The names of fields in the file that are not part of an event.</summary>
    public SortedSet<string> UnknownFields { get; } = new(StringComparer.Ordinal);

    public int Count => _events.Count;

    private string UnknownNames => string.Join(", ", UnknownFields.Select(name => $"\"{name}\""));

    /// <exception cref="HistoryFormatException">The event does not fit the earlier ones, or lacks a value that decides the verdict.</exception>
    public void Add(FileEvent read, int lineNumber)
    {
        var e = Numbered(read, lineNumber);
        (_isUnordered, _latestNs) = (_isUnordered || e.TimeNs < _latestNs, Math.Max(_latestNs, e.TimeNs));
        if (read.OtherTime > 0)
            (_otherTimes ??= [])[_events.Count] = read.OtherTime;
        if (!e.Process.IsNemesis)
        {
            Pair(e, lineNumber);
            _hasOtherTimes |= read.HasOtherTime;
            _isNumbered |= read.HasIndex;
            if (!read.HasValue && IsDecidedByValue(e))
                throw new HistoryFormatException(lineNumber,
                    $"the event has no {valueField}{(UnknownFields.Count == 0 ? "" : $" ({UnknownNames} is unknown)")}: "
                    + "write null if there is none");
            _namesKeys |= read.NamesKey && e.Type == EventType.Invoke;
        }

        if (_lines is null && e.Index + 1 != lineNumber)
            CopyLines();
        _lines?.Add(lineNumber);
        _events.Add(e);
    }

    /// <exception cref="HistoryFormatException">
    /// The order of the lines contradicts their times, and the times do not give an order either.
    /// </exception>
    public HistoryFile Build(HistoryFormat format, bool isTruncated)
    {
        var reorderedAt = OrderByTime();
        var backwardsAt = _isUnordered ? RaiseTimes() : null;
        if (_firstCompletion is not null)
            AddInvocations();
        string?[] assumptions =
        [
            UnknownFields.Count == 0 ? null : $"unknown fields were ignored: {UnknownNames}",
            reorderedAt is null ? null
                : $"times go backwards, first in line {reorderedAt}: the events were ordered by time, which assumes one clock for all",
            _hasOtherTimes
                ? $"times were {(reorderedAt is null ? "" : "otherwise ")}ignored, because some are not whole numbers of nanoseconds"
                : backwardsAt is null || reorderedAt is not null ? null
                : $"times go backwards, first in line {backwardsAt}: the order of the lines counts, and durations may be wrong",
            _firstCompletion is null ? null
                : "there are no invocations: a transaction may have begun at any time after its process's previous one",
        ];
        return new(format, IsPacked: false, _hasOtherTimes ? _events.ConvertAll(e => e with { TimeNs = 0 }) : _events, isTruncated)
        {
            Lines = _lines,
            NamesKeys = _namesKeys,
            LacksInvocations = _firstCompletion is not null,
            Assumptions = [.. assumptions.OfType<string>()],
        };
    }

    private void Pair(HistoryEvent e, int lineNumber)
    {
        if (!_hasClients && e.Type != EventType.Invoke && e.Value is Value.Items && FileEvent.IsTransaction(e.Value, e.Type))
            _firstCompletion = lineNumber;
        _hasClients = true;
        if (_firstCompletion is not { } first)
            _open.Accept(e, _events.Count, lineNumber);
        else if (e.Type == EventType.Invoke)
            throw new HistoryFormatException(first, "this transaction has no invocation, although others have one");
    }

    /// <summary>
    /// Adds an invocation for each transaction, as early as its process allows. This assumes no order that the file does not show.
    /// </summary>
    private void AddInvocations()
    {
        CopyLines();
        var last = new Dictionary<ProcessId, int>();
        var placed = new List<(int After, HistoryEvent Event, int Line)>();
        foreach (var (at, e) in _events.Index())
        {
            placed.Add((at, e, _lines![at]));
            if (e.Process.IsNemesis)
                continue;
            var after = last.GetValueOrDefault(e.Process, -1);
            var value = e.Type == EventType.Fail && e.Value is not Value.Items ? Value.Of([]) : e.Value;
            var timeNs = _events[Math.Max(0, after)].TimeNs;
            placed.Add((after, e with { Type = EventType.Invoke, TimeNs = timeNs, Value = value, Error = null }, _lines[at]));
            last[e.Process] = at;
        }

        placed = [.. placed.OrderBy(each => each.After)];
        _events.Clear();
        _events.AddRange(placed.Select((each, index) => each.Event with { Index = index }));
        _lines = placed.ConvertAll(each => each.Line);
    }

    /// <summary>Whether the event's value affects the verdict: the argument of a write, or the result of a read.</summary>
    private static bool IsDecidedByValue(HistoryEvent e) => e.Type switch
    {
        EventType.Invoke => e.F is "write" or "cas" or "put" or "append" or "add" or "remove" or "contains" or "enqueue" or "transfer" or "txn",
        EventType.Ok => e.F is "read" or Spellings.FinalRead or "get" or "contains" or "dequeue" or "drain" or "txn",
        _ => false,
    };

    /// <summary>
    /// Gives the event an index. Some tools number only some events. If the assigned indexes do not fit between the given ones, all events
    /// are renumbered.
    /// </summary>
    private HistoryEvent Numbered(FileEvent read, int lineNumber)
    {
        var (e, last) = (read.Event, _events.Count == 0 ? long.MinValue : _events[^1].Index);
        if (read.HasIndex && e.Index <= _lastGivenIndex)
            throw new HistoryFormatException(lineNumber,
                $"index {e.Index} is not greater than {_lastGivenIndex}: events must be in real-time order");
        if (read.HasIndex)
            _lastGivenIndex = e.Index;
        if (!_isCounted && e.Index > last)
            return e;
        if (!read.HasIndex && !_isCounted)
            return e with { Index = last + 1 };
        if (!_isCounted)
            CountAll();
        return e with { Index = _events.Count };
    }

    private void CountAll()
    {
        CopyLines();
        _isCounted = true;
        for (var i = 0; i < _events.Count; i++)
            _events[i] = _events[i] with { Index = i };
    }

    private void CopyLines() => _lines ??= [.. _events.Select(each => (int)each.Index + 1)];

    private int LineOf(int position) => _lines?[position] ?? (int)_events[position].Index + 1;

    /// <summary>Sorts the events if their times contradict their order. The indexes stay in their places.</summary>
    /// <returns>The line of the first contradiction; null if there is none.</returns>
    private int? OrderByTime()
    {
        if (!(_hasOtherTimes ? _otherTimes is not null : _isUnordered))
            return null;

        // The bits of positive doubles have the order of their values.
        long[] times =
        [
            .. _events.Select((e, at) =>
                _hasOtherTimes ? BitConverter.DoubleToInt64Bits(_otherTimes!.GetValueOrDefault(at, Math.Max(0, e.TimeNs))) : e.TimeNs),
        ];
        var order = new TimeOrder(_events, times, LineOf);
        if (order.FindContradiction() is not { } first)
            return null;
        var (line, sorted) = (LineOf(first), order.Sort(first, _isNumbered));
        HistoryEvent[] events = [.. sorted.Select((from, to) => _events[from] with { Index = _events[to].Index })];
        _lines = [.. sorted.Select(LineOf)];
        _events.Clear();
        _events.AddRange(events);
        return line;
    }

    /// <summary>
    /// Gives the latest time so far to each event whose time is missing or goes backwards, so that no duration is negative.
    /// </summary>
    /// <returns>The line of the first time that goes backwards; null if none does.</returns>
    private int? RaiseTimes()
    {
        var (latestNs, backwardsAt) = (0L, (int?)null);
        for (var at = 0; at < _events.Count; at++)
        {
            var e = _events[at];
            latestNs = Math.Max(latestNs, e.TimeNs);
            if (e.TimeNs == latestNs)
                continue;
            backwardsAt ??= e.TimeNs == 0 ? null : LineOf(at);
            _events[at] = e with { TimeNs = latestNs };
        }

        return backwardsAt;
    }
}
