namespace RaftTorture.Checking.Formats.Edn;

/// <summary>The fields of one operation in Jepsen's format, before they are interpreted.</summary>
internal struct EdnOperation(int line)
{
    // Older histories have no index. Porcupine's key-value logs have a key beside the value. What a failed cas observed is a RaftTorture extension.
    private long? _index, _timeNs;
    private EdnForm _process, _type, _f, _value, _key, _node, _error, _observed;

    // The first number that a history cannot hold exactly.
    private Value? _inexactInValue, _inexactInObserved;
    private string? _misspelling;
    private bool _isFinal, _hasOtherTime;

    /// <exception cref="HistoryFormatException">The form is not an operation, or its value cannot be checked.</exception>
    public static EdnEvent Read(ref EdnParser parser)
    {
        var line = parser.Line;
        var operation = new EdnOperation(line);
        if (!parser.TryOpenMap())
            throw operation.Bad("an operation must be a map, such as {:process 0, :type :invoke, :f :read, :value nil}");
        while (parser.TryReadKey(line, out var key))
            operation.ReadField(ref parser, key.Keyword);
        return operation.ToEvent(parser.Recent);
    }

    /// <summary>Reads a log line: process, type, function, value, and the rest of the text as the error.</summary>
    /// <inheritdoc cref="Read"/>
    public static EdnEvent ReadLogged(ref EdnParser parser)
    {
        var operation = new EdnOperation(parser.Line) { _process = parser.ReadForm(), _type = parser.ReadForm() };
        if (parser.MoveToForm())
            operation._f = parser.ReadForm();

        // The log of a nemesis event may not be valid EDN, and its value is not checked.
        if (operation.Process().IsNemesis || !parser.MoveToForm())
            return operation.ToEvent(parser.Recent);
        operation.ReadField(ref parser, ":value");
        if (parser.Rest.Trim(" \t\r:"u8) is { IsEmpty: false } error)
            operation._error = new EdnForm(EdnKind.Text, Value.Of(EdnStringDecoder.Decode(error, parser.Line)));
        return operation.ToEvent(parser.Recent);
    }

    /// <summary>If a field occurs twice, the first occurrence counts.</summary>
    private void ReadField(ref EdnParser parser, string? name)
    {
        switch (name)
        {
            case ":index" when _index is null:
                _index = parser.ReadNumber();
                break;
            case ":time" when _timeNs is null:
                _timeNs = parser.ReadNumber();
                _hasOtherTime = _timeNs is null;
                break;
            case ":process" when _process.IsMissing:
                _process = parser.ReadForm();
                break;
            case ":type" when _type.IsMissing:
                _type = parser.ReadForm();
                break;
            case ":f" when _f.IsMissing:
                _f = parser.ReadForm();
                break;
            case ":key" when _key.IsMissing:
                _key = parser.ReadForm();
                break;
            case ":node" when _node.IsMissing:
                _node = parser.ReadForm();
                break;
            case ":error" when _error.IsMissing:
                _error = parser.ReadForm();
                break;
            case ":final?":
                _isFinal = parser.ReadForm().Value is Value.Text { Content: "true" };
                break;
            case ":value" when _value.IsMissing:
                (_value, _inexactInValue) = parser.ReadValueOf(_key);
                break;
            case ":observed" when _observed.IsMissing:
                (_observed, _inexactInObserved) = parser.ReadValueOf(_key);
                break;
            default:
                // A known field name in the wrong case is an error, because ignoring that field would change the history.
                if (name is not null && HistoryJson.MeantBy(name[1..]) is { } meant)
                    _misspelling ??= $"{name} is unknown: write :{meant}";
                parser.SkipForm();
                break;
        }
    }

    private readonly EdnEvent ToEvent(RecentForms recent)
    {
        if (_misspelling is not null)
            throw Bad(_misspelling);
        var isAnonymous = _process.IsMissing && !_value.IsMissing && FileEvent.IsTransaction(_value.Value, EventType.Ok)
            && (_f.IsMissing || _f.Keyword == ":txn");
        var (process, type) = (isAnonymous ? new ProcessId(0) : Process(), Type(recent));
        var reason = ReasonIn(_value, type, recent);
        var e = new HistoryEvent
        {
            Index = _index ?? line - 1,
            TimeNs = _timeNs ?? 0,
            Process = process,
            Type = type,
            F = Function(process, type, recent),
            Key = recent.Name(_key),
            Value = _value.IsMissing || reason is not null ? Value.Absent : _value.Value,
            Node = recent.Name(_node),
            Error = reason ?? recent.Name(_error),
            Observed = _observed.IsMissing ? null : _observed.Value,
            IsFinal = _isFinal,
        };
        DemandExactNumbers(e);
        var read = new FileEvent(e, _index is not null, !_value.IsMissing, !_key.IsMissing) { HasOtherTime = _hasOtherTime };
        var (key, value) = IndependentKeys.PairOf(read, _value) ?? default;
        return new EdnEvent(read, line, isAnonymous, recent.Name(key), ReasonIn(value, type, recent)) { Key = _key.Value };
    }

    private readonly ProcessId Process() => _process switch
    {
        { Value: Value.Number { Content: >= 0 and <= int.MaxValue and var number } } => new ProcessId((int)number),
        { Keyword: ":nemesis" } => ProcessId.Nemesis,
        { IsMissing: true } => throw Bad("the operation has no :process"),
        _ => throw Bad(":process must be a non-negative integer or :nemesis"),
    };

    private readonly EventType Type(RecentForms recent) => recent.Name(_type) switch
    {
        "invoke" => EventType.Invoke,
        "ok" => EventType.Ok,
        "fail" => EventType.Fail,
        "info" => EventType.Info,
        _ => throw Bad(_type.IsMissing ? "the operation has no :type" : ":type must be :invoke, :ok, :fail or :info"),
    };

    /// <summary>Nemesis events are only displayed and need no name.</summary>
    private readonly string Function(ProcessId process, EventType type, RecentForms recent) => _f.Kind switch
    {
        EdnKind.Keyword or EdnKind.Text => recent.Name(_f)!,
        _ when process.IsNemesis => "",
        EdnKind.Missing or EdnKind.Nil when FileEvent.IsTransaction(_value.IsMissing ? Value.Absent : _value.Value, type) => "txn",
        EdnKind.Missing => throw Bad("the operation has no :f"),
        _ => throw Bad(":f must be a keyword, such as :read"),
    };

    /// <summary>Some tests write <c>:value :timed-out</c> instead of an error.</summary>
    private readonly string? ReasonIn(EdnForm value, EventType type, RecentForms recent) =>
        type is EventType.Fail or EventType.Info && _error.Kind is EdnKind.Missing or EdnKind.Nil && value.Kind == EdnKind.Keyword ? recent.Name(value) : null;

    /// <summary>The value of a nemesis event, or of a failed or unknown operation, is not checked.</summary>
    private readonly void DemandExactNumbers(HistoryEvent e)
    {
        var inValue = e is { Process.IsNemesis: true } or { Type: EventType.Fail or EventType.Info } ? null : _inexactInValue;
        if ((inValue ?? _inexactInObserved) is { } number)
            throw Bad($"{number} is not a whole number of at most 64 bits");
    }

    private readonly HistoryFormatException Bad(string reason) => new(line, reason);
}
