namespace RaftTorture.Checking.Formats;

/// <summary>The part of a text that is in memory. It may end anywhere.</summary>
/// <param name="usualBytes">The size of the window, unless a single event needs more.</param>
internal abstract class TextWindow(Stream stream, int usualBytes)
{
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

    /// <summary>
    /// Fills the whole window, so that a long event is not scanned again for each little piece of a pipe. If nothing was consumed since the
    /// last call, an event is longer than the window, and the window doubles.
    /// </summary>
    protected void Fill()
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
