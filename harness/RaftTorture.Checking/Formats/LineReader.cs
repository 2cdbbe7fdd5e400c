namespace RaftTorture.Checking.Formats;

/// <summary>Reads a stream line by line into one buffer, so that memory use depends only on the longest line.</summary>
internal sealed class LineReader(Stream stream)
{
    /// <summary>The approximate size of a batch from <see cref="TakeMany"/>.</summary>
    private const int ManyBytes = 1 << 20;

    private byte[] _buffer = new byte[64 << 10];

    /// <summary>Why the stream cannot be read any further.</summary>
    private HistoryFormatException? _broken;
    private int _start;
    private int _end;

    /// <summary>The number of the last line read, from 1.</summary>
    public int LineNumber { get; private set; }

    /// <summary>Whether the last line read ended with a newline. Only the last line of a file may lack it.</summary>
    public bool HasNewline { get; private set; }

    /// <param name="line">The line without its newline. Valid until the next call.</param>
    /// <exception cref="HistoryFormatException">The line is too long, or the compressed data is damaged.</exception>
    public bool TryRead(out ReadOnlySpan<byte> line)
    {
        var searched = 0;
        int length;
        while ((length = _buffer.AsSpan(_start + searched, _end - _start - searched).IndexOf((byte)'\n')) < 0)
        {
            searched = _end - _start;
            if (searched > InputLimits.MaxEventBytes || !Fill())
                return TryTake(searched, hasNewline: false, out line);
        }

        return TryTake(searched + length, hasNewline: true, out line);
    }

    /// <summary>Takes about a megabyte of whole lines, each with its newline.</summary>
    /// <param name="lines">Receives the lines. It is replaced if it is too small.</param>
    /// <returns>The length of the lines in bytes. 0 if no whole line is left, or if the next line is longer than a batch.</returns>
    public int TakeMany(ref byte[] lines)
    {
        try
        {
            while (_end - _start < ManyBytes && Fill())
            {
            }
        }
        catch (HistoryFormatException broken)
        {
            // Return the lines before the damage first, and report the error on the next read.
            _broken = broken;
        }

        var text = _buffer.AsSpan(_start, _end - _start);
        var length = text.LastIndexOf((byte)'\n') + 1;
        if (lines.Length < length)
            lines = new byte[length];
        text[..length].CopyTo(lines);
        _start += length;
        LineNumber += text[..length].Count((byte)'\n');
        return length;
    }

    private bool TryTake(int length, bool hasNewline, out ReadOnlySpan<byte> line)
    {
        if (length > InputLimits.MaxEventBytes)
            throw InputLimits.TooLong(LineNumber + 1, "line");
        line = _buffer.AsSpan(_start, length);
        if (length == 0 && !hasNewline)
            return false;
        _start += length + (hasNewline ? 1 : 0);
        LineNumber++;
        HasNewline = hasNewline;
        return true;
    }

    private bool Fill()
    {
        if (_broken is not null)
            throw new HistoryFormatException(LineNumber + 1, _broken.Reason);
        if (_start > 0)
            _buffer.AsSpan(_start, _end - _start).CopyTo(_buffer);
        (_start, _end) = (0, _end - _start);
        if (_end == _buffer.Length)
            Array.Resize(ref _buffer, _buffer.Length * 2);
        var count = TextDecoder.Read(stream, _buffer.AsSpan(_end), LineNumber + 1);
        _end += count;
        return count > 0;
    }
}
