using System.Buffers;

namespace RaftTorture.Checking.Formats.Edn;

/// <summary>Parses EDN forms one by one.</summary>
internal ref struct EdnParser(ReadOnlySpan<byte> utf8, int firstLine, RecentForms recent)
{
    /// <summary>A number with this many digits always fits into 64 bits.</summary>
    private const int MaxDigits = 18;

    private static readonly SearchValues<byte> Delimiters = SearchValues.Create(" \t\r\n,()[]{}\";"u8);
    private static readonly SearchValues<byte> OfNumbers = SearchValues.Create("[0123456789 -"u8);

    private readonly ReadOnlySpan<byte> _utf8 = utf8;
    private int _at;
    private int _depth;
    private Value? _inexact;

    /// <summary>
    /// Whether the current form is being skipped, so its value need not be built. An exception with its stack trace is an example.
    /// </summary>
    private bool _isSkipping;

    /// <summary>The cache of forms, shared by parsers that run one after the other.</summary>
    public RecentForms Recent { get; } = recent;

    /// <summary>The current line, from 1.</summary>
    public int Line { get; private set; } = firstLine;

    /// <summary>Whether the text ended within a form.</summary>
    public bool IsCutOff { get; private set; }

    /// <summary>The text that has not been read yet.</summary>
    public readonly ReadOnlySpan<byte> Rest => _utf8[_at..];

    /// <returns>False at the end of the text.</returns>
    public bool MoveToForm()
    {
        SkipBlanks();
        return _at < _utf8.Length;
    }

    /// <exception cref="HistoryFormatException">The text here is not valid EDN.</exception>
    public EdnForm ReadForm()
    {
        var depth = _depth;
        Enter();
        var form = ReadFormHere();
        _depth = depth;
        if (form.Kind == EdnKind.OtherNumber && !_isSkipping)
            _inexact ??= form.Value;
        return form;
    }

    /// <summary>Reads a form. A list that extends the previous list of this key shares that list's memory.</summary>
    /// <returns>The form, and the first number in it that a history cannot hold exactly.</returns>
    public (EdnForm Form, Value? Inexact) ReadValueOf(EdnForm key)
    {
        _inexact = null;
        Recent.Values.Lists.Add(key.IsMissing ? Value.Absent : key.Value);
        var form = ReadForm();
        Recent.Values.Lists.RemoveKey();
        return (form, _inexact);
    }

    /// <summary>Reads a number that is not worth sharing, such as a time.</summary>
    /// <returns>Null if the form is something else.</returns>
    public long? ReadNumber() => TryReadDigits(out var number) ? number : (ReadForm().Value as Value.Number)?.Content;

    public void SkipForm()
    {
        var wasSkipping = _isSkipping;
        _isSkipping = true;
        ReadForm();
        _isSkipping = wasSkipping;
    }

    /// <summary>Begins to read an outermost map, key by key. Any other form is skipped.</summary>
    public bool TryOpenMap()
    {
        Enter();
        if (TryTake('{'))
            return true;
        ReadFormHere();
        _depth = 0;
        return false;
    }

    /// <summary>Reads the next key of an outermost map, and moves to its value.</summary>
    /// <param name="opened">The line in which the map begins.</param>
    /// <returns>False at the end of the map.</returns>
    public bool TryReadKey(int opened, out EdnForm key)
    {
        if (!MoveToItem('}', opened))
        {
            (key, _depth) = (default, 0);
            return false;
        }

        key = ReadForm();
        return MoveToItem('}', opened) ? true : throw KeyWithoutValue(opened);
    }

    /// <summary>Moves to the next form, past its tags.</summary>
    /// <remarks>
    /// Every form counts as a nesting level, because discards nest too. The limit therefore allows one more level inside the innermost
    /// brackets.
    /// </remarks>
    private void Enter()
    {
        _depth++;
        for (var tags = 0; ; tags++)
        {
            if (_depth > InputLimits.MaxDepth + 1 || tags > InputLimits.MaxDepth)
                throw Bad(InputLimits.TooDeep);
            if (!MoveToForm())
                throw CutOff(Line, "a value is missing at the end");
            if (_utf8[_at] != '#' || Rest is [_, (byte)'{' or (byte)'#', ..])
                return;
            _at++;
            if (TakeToken().IsEmpty)
                throw Bad("a '#' must be followed by a tag");
        }
    }

    private EdnForm ReadFormHere()
    {
        if (TryReadDigits(out var number))
            return new EdnForm(EdnKind.Number, Recent.Values.Number(number));
        if (_depth > InputLimits.MaxDepth && Rest is [(byte)'[' or (byte)'(' or (byte)'{', ..] or [(byte)'#', (byte)'{', ..])
            throw Bad(InputLimits.TooDeep);
        switch (Take())
        {
            case (byte)'[':
                return ReadGrown() ?? ReadSequence(']');
            case (byte)'(':
                return ReadSequence(')');
            case (byte)'{':
                return ReadUnordered(EdnKind.Map);
            case (byte)'#':
                return Take() == '{' ? ReadUnordered(EdnKind.Set) : new EdnForm(EdnKind.OtherNumber, Value.Of($"##{ReadToken()}"));
            case (byte)'"':
                return ReadText();
            case (byte)'\\':
                return ReadCharacter();
            case (byte)']' or (byte)')' or (byte)'}':
                throw Bad($"unmatched '{(char)_utf8[_at - 1]}'");
            default:
                _at--;
                return Recent.Atom(TakeToken(), Line);
        }
    }

    /// <summary>Reads a plain number without allocating a string, because most of a history consists of numbers.</summary>
    /// <returns>False if the token is not a plain number, or may continue beyond the available text.</returns>
    private bool TryReadDigits(out long number)
    {
        var rest = Rest;
        var length = 0;
        for (number = 0; length < rest.Length && length < MaxDigits && char.IsAsciiDigit((char)rest[length]); length++)
            number = (number * 10) + (rest[length] - '0');
        if (length == 0 || length == rest.Length || !Delimiters.Contains(rest[length]))
            return false;
        _at += length;
        return true;
    }

    /// <summary>A string without escapes and line breaks is shared like a keyword.</summary>
    private EdnForm ReadText()
    {
        var length = Rest.IndexOfAny("\"\\\n"u8);
        if (length < 0 || Rest[length] != '"')
            return new EdnForm(EdnKind.Text, Value.Of(EdnStringDecoder.Read(ref this)));
        var quoted = _utf8.Slice(_at - 1, length + 2);
        _at += length + 1;
        return Recent.Atom(quoted, Line);
    }

    /// <summary>The character may be a bracket: <c>\(</c>.</summary>
    private EdnForm ReadCharacter()
    {
        var start = _at - 1;
        Take();
        TakeToken();
        return new EdnForm(EdnKind.Word, Value.Of(EdnStringDecoder.Decode(_utf8[start.._at], Line)));
    }

    /// <summary>See <see cref="RecentLists.Grown"/>.</summary>
    private EdnForm? ReadGrown()
    {
        if (Rest is not [>= (byte)'0' and <= (byte)'9', ..] || Recent.Values.Lists.Grown(_utf8[(_at - 1)..], (byte)' ', Recent.Values) is not { } grown)
            return null;
        _at += Rest.IndexOf((byte)']') + 1;
        return new EdnForm(EdnKind.Sequence, grown, EdnKind.Number, EdnKind.Number);
    }

    private EdnForm ReadSequence(char end)
    {
        var lists = Recent.Values.Lists;
        var (opened, from, start) = (Line, _at - 1, lists.Begin());
        var (first, second, count) = (EdnKind.Missing, EdnKind.Missing, 0);
        var areNumbers = true;
        for (; MoveToItem(end, opened); count++)
        {
            var item = ReadForm();
            lists.Add(item.Value);
            (first, second) = (count == 0 ? item.Kind : first, count == 1 ? item.Kind : second);
            areNumbers &= item.Kind == EdnKind.Number;
        }

        var text = _utf8[from..(_at - 1)];
        var isPlain = areNumbers && !text.ContainsAnyExcept(OfNumbers) && text.Count((byte)' ') == count - 1;
        return new EdnForm(EdnKind.Sequence, lists.End(start, isPlain ? text : []), first, second);
    }

    /// <summary>Sets and maps can be written in any order. Sorting makes equal ones equal values.</summary>
    private EdnForm ReadUnordered(EdnKind kind)
    {
        var (opened, items) = (Line, new List<Value>());
        while (MoveToItem('}', opened))
            items.Add(ReadForm().Value);
        if (kind == EdnKind.Map && items.Count % 2 != 0)
            throw KeyWithoutValue(opened);
        if (_isSkipping)
            return new EdnForm(kind, Value.Absent);
        var sorted = (kind == EdnKind.Map ? items.Chunk(2).Select(Value.Of) : items).Order(ValueOrder.Instance);
        return new EdnForm(kind, new Value.Items([.. sorted]) { IsUnordered = true });
    }

    /// <returns>False if the closing bracket was next, which is consumed.</returns>
    private bool MoveToItem(char end, int opened) =>
        MoveToForm() ? !TryTake(end) : throw CutOff(opened, $"the bracket opened here has no closing '{end}'");

    /// <summary>Consumes a character if it is next.</summary>
    private bool TryTake(char symbol)
    {
        if (_at == _utf8.Length || _utf8[_at] != symbol)
            return false;
        _at++;
        return true;
    }

    private string ReadToken() => EdnStringDecoder.Decode(TakeToken(), Line);

    /// <summary>The bytes up to the next white space, bracket, quote or comment.</summary>
    private ReadOnlySpan<byte> TakeToken()
    {
        var length = _utf8[_at..].IndexOfAny(Delimiters);
        var token = length < 0 ? _utf8[_at..] : _utf8.Slice(_at, length);
        _at += token.Length;
        IsCutOff |= length < 0;
        return token;
    }

    /// <summary>Skips white space, commas, comments, and forms discarded with <c>#_</c>.</summary>
    private void SkipBlanks()
    {
        while (_at < _utf8.Length)
        {
            var next = _utf8[_at];
            if (next is (byte)' ' or (byte)'\t' or (byte)'\r' or (byte)'\n' or (byte)',')
                Take();
            else if (next is (byte)';')
                SkipComment();
            else if (next is (byte)'#' && Rest.StartsWith("#_"u8))
                Discard();
            else
                return;
        }
    }

    private void SkipComment()
    {
        var length = _utf8[_at..].IndexOfAny("\r\n"u8);
        _at = length < 0 ? _utf8.Length : _at + length;
    }

    private void Discard()
    {
        _at += 2;
        SkipForm();
    }

    /// <summary>Consumes the next byte.</summary>
    internal byte Take()
    {
        if (_at == _utf8.Length)
            throw CutOff(Line, "the text ends within a value");
        var taken = _utf8[_at++];
        if (taken == '\n')
            Line++;
        return taken;
    }

    internal readonly HistoryFormatException Bad(string reason) => new(Line, reason);

    private static HistoryFormatException KeyWithoutValue(int line) => new(line, "a map has a key without a value");

    private HistoryFormatException CutOff(int line, string reason)
    {
        IsCutOff = true;
        return new HistoryFormatException(line, reason);
    }
}
