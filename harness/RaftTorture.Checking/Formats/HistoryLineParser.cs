using System.Buffers;
using System.Collections.Immutable;
using System.Diagnostics;
using System.Globalization;
using System.Text;
using System.Text.Json;

namespace RaftTorture.Checking.Formats;

/// <summary>Parses one line of a history in a single pass. Fields may be in any order.</summary>
internal ref struct HistoryLineParser(ReadOnlySpan<byte> utf8, int lineNumber, RecentValues? recent, ISet<string>? unknown)
{
    /// <summary>The maximum number of unknown field names to report.</summary>
    private const int MostUnknown = 10;

    private static readonly SearchValues<byte> OfNumbers = SearchValues.Create("[0123456789,-"u8);

    private readonly ReadOnlySpan<byte> _utf8 = utf8;
    private Utf8JsonReader _json = new(utf8, new JsonReaderOptions { MaxDepth = InputLimits.MaxDepth });
    private long? _index;
    private long _timeNs;
    private ProcessId? _process;
    private EventType? _type;
    private string? _f;
    private string? _key;
    private bool _namesKey;
    private Value? _value;
    private string? _node;
    private string? _error;
    private Value? _observed;
    private bool _isFinal;
    private bool _hasOtherTime;
    private double _otherTime;
    private bool _isInexact;
    private bool _isInexactValue;

    /// <param name="recent">Values of earlier lines, to share memory; null for a single line.</param>
    /// <param name="unknown">Receives the names of unknown fields, which are ignored.</param>
    /// <exception cref="HistoryFormatException">The line is not an event.</exception>
    public static FileEvent Parse(ReadOnlySpan<byte> utf8, int lineNumber, RecentValues? recent = null, ISet<string>? unknown = null)
    {
        var parser = new HistoryLineParser(utf8, lineNumber, recent, unknown);
        try
        {
            parser.ReadFields();
            return new FileEvent(parser.Build(), parser._index is not null, parser._value is not null, parser._namesKey)
            {
                HasOtherTime = parser._hasOtherTime,
                OtherTime = parser._otherTime,
            };
        }
        catch (JsonException) when (parser._json.CurrentDepth >= InputLimits.MaxDepth - 1)
        {
            throw new HistoryFormatException(lineNumber, InputLimits.TooDeep);
        }
        catch (JsonException) when (utf8.Trim(" \t\r"u8) is [(byte)'{', .., (byte)',' or (byte)'{' or (byte)'['] or [(byte)'{'])
        {
            throw new HistoryFormatException(lineNumber, "each event must be a JSON object on one line: convert with `jq -c . FILE`");
        }
        catch (JsonException e)
        {
            throw new HistoryFormatException(lineNumber, $"not a JSON object, broken at byte {(e.BytePositionInLine ?? 0) + 1}");
        }
        catch (InvalidOperationException)
        {
            // The reader throws this for invalid UTF-8. Wrong token types are checked before.
            throw new HistoryFormatException(lineNumber, "a string is not valid UTF-8");
        }
    }

    private void ReadFields()
    {
        if (!_json.Read() || _json.TokenType != JsonTokenType.StartObject)
            throw Bad("an event must be a JSON object");
        while (_json.Read() && _json.TokenType == JsonTokenType.PropertyName)
            ReadField();

        // The reader reports trailing content only at the next read.
        _json.Read();
    }

    /// <summary>Reads one field. Switching on the name's length and first letter leaves at most two names to compare.</summary>
    private void ReadField()
    {
        var name = _json.ValueIsEscaped ? Encoding.UTF8.GetBytes(ReadString()) : _json.ValueSpan;
        switch (name.Length, name.IsEmpty ? 0 : name[0])
        {
            case (5, (byte)'i') when IsField("index"u8):
                _index = _json.TokenType == JsonTokenType.Null ? null : ReadNumber("index");
                break;
            case (4, (byte)'t') when IsField("time"u8):
                var isWhole = _json.TokenType == JsonTokenType.Number && _json.TryGetInt64(out _timeNs);
                _hasOtherTime = !isWhole && _json.TokenType != JsonTokenType.Null;
                _otherTime = _hasOtherTime ? ReadOtherTime() : 0;
                _json.Skip();
                break;
            case (7, (byte)'p') when IsField("process"u8):
                _process = ReadProcess();
                break;
            case (4, (byte)'t') when IsField("type"u8):
                _type = ReadEventType();
                break;
            case (1, (byte)'f') when IsField("f"u8):
                _f = ReadText("f");
                break;
            case (3, (byte)'k') when IsField("key"u8):
                (_namesKey, _key) = (true, ReadText("key"));
                break;
            case (5, (byte)'v') when IsField("value"u8):
                (_value, _isInexactValue) = ReadValueOfKey();
                break;
            case (4, (byte)'n') when IsField("node"u8):
                _node = ReadShownText("node");
                break;
            case (5, (byte)'e') when IsField("error"u8):
                _error = ReadShownText("error");
                break;
            case (8, (byte)'o') when IsField("observed"u8):
                _observed = ReadAny() is (var seen, false) ? seen : throw Inexact("observed");
                break;
            case (6, (byte)'f') when IsField("final?"u8):
                _isFinal = ReadAny().Value is Value.Text { Content: "true" };
                break;
            default:
                SkipUnknown();
                break;
        }
    }

    /// <summary>
    /// Skips an unknown field. A known field name in the wrong case is an error, because ignoring that field would change the history.
    /// </summary>
    private void SkipUnknown()
    {
        var name = ReadString();
        if (HistoryJson.MeantBy(name) is { } meant)
            throw Bad($"\"{name}\" is unknown: write \"{meant}\"");
        if (unknown?.Count < MostUnknown)
            unknown.Add(name);
        _json.Skip();
    }

    /// <summary>Whether the current field has this name. If so, moves to its value.</summary>
    private bool IsField(ReadOnlySpan<byte> name) => _json.ValueTextEquals(name) && _json.Read();

    /// <summary>The values of the nemesis, and of failed and unknown operations, are not checked and need not be exact.</summary>
    private readonly HistoryEvent Build() => _isInexactValue && _process is { IsNemesis: false } && _type is EventType.Invoke or EventType.Ok ? throw Inexact("value") : new()
    {
        Index = _index ?? lineNumber - 1,
        TimeNs = _timeNs,
        Process = _process ?? throw Bad("the event has no \"process\""),
        Type = _type ?? throw Bad("the event has no \"type\""),
        F = _f ?? (_process.Value.IsNemesis ? ""
            : FileEvent.IsTransaction(_value ?? Value.Absent, _type.Value) ? "txn"
            : throw Bad("the event has no \"f\"")),
        Key = _key,
        Value = _value ?? Value.Absent,
        Node = _node,
        Error = _error,
        Observed = _observed,
        IsFinal = _isFinal,
    };

    private readonly long ReadNumber(string field) =>
        _json.TokenType == JsonTokenType.Number && _json.TryGetInt64(out var number)
            ? number
            : throw Inexact(field);

    private readonly ProcessId ReadProcess()
    {
        if (_json.TokenType == JsonTokenType.String && _json.ValueTextEquals("nemesis"u8))
            return ProcessId.Nemesis;
        if (_json.TokenType == JsonTokenType.Number && _json.TryGetInt32(out var number) && number >= 0)
            return new ProcessId(number);
        throw Bad("\"process\" must be a non-negative integer or \"nemesis\"");
    }

    private readonly EventType ReadEventType()
    {
        if (_json.TokenType == JsonTokenType.String)
        {
            if (_json.ValueTextEquals("invoke"u8))
                return EventType.Invoke;
            if (_json.ValueTextEquals("ok"u8))
                return EventType.Ok;
            if (_json.ValueTextEquals("fail"u8))
                return EventType.Fail;
            if (_json.ValueTextEquals("info"u8))
                return EventType.Info;
        }

        throw Bad("\"type\" must be \"invoke\", \"ok\", \"fail\" or \"info\"");
    }

    /// <summary>Reads a field that is only displayed. It accepts any value, because Jepsen's errors may be lists.</summary>
    private string? ReadShownText(string field) =>
        _json.TokenType is JsonTokenType.Null or JsonTokenType.String ? ReadText(field) : ReadAny().Value.ToString();

    /// <remarks>Other tools use numbers as keys. As a key, 7 and "7" are the same.</remarks>
    private string? ReadText(string field) => _json.TokenType switch
    {
        JsonTokenType.Null => null,
        JsonTokenType.String => ReadString(),
        JsonTokenType.Number => recent?.Numeral(ReadNumber(field)) ?? ReadNumber(field).ToString(CultureInfo.InvariantCulture),
        _ => throw Bad($"\"{field}\" must be a string"),
    };

    private string ReadString() => recent is null ? _json.GetString()! : recent.Text(ref _json);

    /// <returns>The value, and whether it has a number that a history cannot hold exactly.</returns>
    private (Value Value, bool IsInexact) ReadAny()
    {
        _isInexact = false;
        return (ReadValue(), _isInexact);
    }

    /// <summary>Reads a value. A list that extends the previous list of the same key shares that list's memory.</summary>
    private (Value Value, bool IsInexact) ReadValueOfKey()
    {
        if (recent is null || _key is null || _json.TokenType != JsonTokenType.StartArray)
            return ReadAny();
        recent.Lists.Add(recent.TextValue(_key));
        var read = ReadAny();
        recent.Lists.RemoveKey();
        return read;
    }

    /// <summary>Objects, <c>true</c> and <c>false</c> become the values that they are in EDN.</summary>
    private Value ReadValue() => _json.TokenType switch
    {
        JsonTokenType.Null => Value.Absent,
        JsonTokenType.Number => ReadNumeral(),
        JsonTokenType.String => recent?.TextValue(ReadString()) ?? Value.Of(ReadString()),
        JsonTokenType.True => Value.Of("true"),
        JsonTokenType.False => Value.Of("false"),
        JsonTokenType.StartArray => ReadItems(),
        JsonTokenType.StartObject => ReadMap(),
        _ => throw new UnreachableException(),
    };

    private Value ReadNumeral()
    {
        if (_json.TryGetInt64(out var number))
            return recent?.Number(number) ?? Value.Of(number);
        _isInexact = true;
        return Value.Of(Encoding.UTF8.GetString(_json.ValueSpan));
    }

    private Value ReadItems()
    {
        if (recent is null)
            return ReadUnsharedItems();
        var text = (int)_json.TokenStartIndex;
        if (recent.Lists.Grown(_utf8[text..], (byte)',', recent) is { } grown)
        {
            _json.Skip();
            return grown;
        }

        var start = recent.Lists.Begin();
        while (_json.Read() && _json.TokenType != JsonTokenType.EndArray)
            recent.Lists.Add(ReadValue());
        var json = _utf8[text..(int)_json.TokenStartIndex];
        return recent.Lists.End(start, _isInexact || json.ContainsAnyExcept(OfNumbers) ? [] : json);
    }

    private Value.Items ReadUnsharedItems()
    {
        var items = ImmutableArray.CreateBuilder<Value>();
        while (_json.Read() && _json.TokenType != JsonTokenType.EndArray)
            items.Add(ReadValue());
        return new Value.Items(items.DrainToImmutable());
    }

    /// <summary>Pairs of name and value, sorted, so that equal objects are equal.</summary>
    private Value.Items ReadMap()
    {
        var fields = new List<(string Name, Value Value)>();
        while (_json.Read() && _json.TokenType == JsonTokenType.PropertyName)
        {
            var name = ReadString();
            _json.Read();
            fields.Add((name, ReadValue()));
        }

        var pairs = fields.Select(field => Value.Of([Value.Of(field.Name), field.Value]));
        return new Value.Items([.. pairs.Order(ValueOrder.Instance)]) { IsUnordered = true };
    }

    private readonly HistoryFormatException Inexact(string field) => Bad($"\"{field}\" must be a whole number of at most 64 bits");

    private readonly HistoryFormatException Bad(string reason) => new(lineNumber, reason);

    private double ReadOtherTime() => _json.TokenType switch
    {
        JsonTokenType.Number when _json.TryGetDouble(out var time) => time,
        JsonTokenType.String => TimeOrder.ParseTime(_json.GetString()!),
        _ => 0,
    };
}
