using RaftTorture.Checking.Histories;

namespace RaftTorture.Checking.Formats.Edn;

/// <summary>The part of an EDN text that is in memory. It begins between two forms and may end anywhere.</summary>
/// <param name="usualBytes">The size of the window, unless a single form needs more.</param>
internal sealed class EdnWindow(Stream stream, int usualBytes)
{
    private readonly RecentForms _recent = new();
    private byte[] _buffer = new byte[Math.Min(usualBytes, 64 << 10)];
    private int _start;
    private int _end;

    public ReadOnlySpan<byte> Text => _buffer.AsSpan(_start.._end);

    /// <summary>The line on which the window begins, from 1.</summary>
    public int Line { get; private set; } = 1;

    /// <summary>Whether the window reaches the end of the file.</summary>
    public bool IsLast { get; private set; }

    public int LineAt(int offset) => Line + Text[..offset].Count((byte)'\n');

    public void Skip(int bytes) => (Line, _start) = (LineAt(bytes), _start + bytes);

    /// <summary>Reads more of the file, and moves to the next form or closing bracket.</summary>
    /// <returns>False at the end of the file.</returns>
    /// <exception cref="HistoryFormatException">A form is too long, a discarded one is not valid, or the compression is damaged.</exception>
    public bool MoveToForm()
    {
        // Keep reading while the window cannot contain the end of the next map, because parsing it would be wasted.
        do
            Fill();
        while (!TrySkipBlanks() || (!IsLast && Text[0] == '{' && !Text.Contains((byte)'}')));
        return !Text.IsEmpty;
    }

    /// <returns>False if the blanks may continue beyond the window.</returns>
    private bool TrySkipBlanks()
    {
        var parser = new EdnParser(Text, Line, _recent);
        try
        {
            parser.MoveToForm();
        }
        catch (HistoryFormatException) when (parser.IsCutOff && !IsLast)
        {
            return false;
        }

        if (!IsLast && "#_"u8.StartsWith(parser.Rest))
            return false;
        Skip(Text.Length - parser.Rest.Length);
        return true;
    }

    /// <summary>
    /// Reads more of the file. If nothing was consumed since the last call, a form is longer than the window, and the window doubles.
    /// </summary>
    private void Fill()
    {
        if (IsLast)
            return;
        var rest = Text;
        if (rest.Length >= InputLimits.MaxEventBytes)
            throw InputLimits.TooLong(Line);
        if (rest.Length == _buffer.Length || (_end > 0 && _buffer.Length < usualBytes))
            _buffer = new byte[_buffer.Length * 2];
        rest.CopyTo(_buffer);
        (_start, _end) = (0, rest.Length);
        for (var line = LineAt(_end); _end < _buffer.Length && !IsLast;)
        {
            var count = TextDecoder.Read(stream, _buffer.AsSpan(_end), line);
            line += _buffer.AsSpan(_end, count).Count((byte)'\n');
            (_end, IsLast) = (_end + count, count == 0);
        }
    }
}
