using System.Diagnostics;
using System.Text;
using RaftTorture.Running.Files;

namespace RaftTorture.Worlds.Maelstrom;

/// <summary>Reads the lines that a program prints, and exposes an incomplete line whose line feed does not arrive.</summary>
internal sealed class OutputLines(TextReader output)
{
    /// <summary>A line that is still incomplete after this time is reported. Programs may print a long line in several parts.</summary>
    private static readonly TimeSpan LineTimeout = TimeSpan.FromSeconds(1);

    private readonly char[] _buffer = new char[4096];
    private readonly StringBuilder _line = new();
    private int _next;
    private int _end;
    private long _readAt;

    /// <summary>The text after the last line feed, if nothing has followed for a while; otherwise null.</summary>
    public string? Unfinished
    {
        get
        {
            lock (_line)
                return _line.Length > 0 && Stopwatch.GetElapsedTime(_readAt) >= LineTimeout ? _line.ToString() : null;
        }
    }

    /// <returns>The next complete line; null at the end of the output.</returns>
    public async Task<string?> NextAsync()
    {
        while (true)
        {
            if (Take() is { } line)
                return line;
            var length = await output.ReadAsync(_buffer);
            if (length == 0)
                return null;
            (_next, _end) = (0, length);
        }
    }

    private string? Take()
    {
        var rest = _buffer.AsSpan(_next, _end - _next);
        var length = rest.IndexOf('\n');
        lock (_line)
        {
            if (!rest.IsEmpty)
                _readAt = Stopwatch.GetTimestamp();
            if (_line.Length < BoundedLineReader.MaxDataBytes) // A cut line is no message, and is reported as that.
                _line.Append(length < 0 ? rest : rest[..length]);
            _next = length < 0 ? _end : _next + length + 1;
            if (length < 0)
                return null;
            var line = _line.ToString().TrimEnd('\r');
            _line.Clear();
            return line;
        }
    }
}
