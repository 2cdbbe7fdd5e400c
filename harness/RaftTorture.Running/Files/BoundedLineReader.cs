using System.Buffers;
using System.Text;

namespace RaftTorture.Running.Files;

/// <summary>Reads lines of UTF-8 and cuts those beyond a limit, so that an endless line cannot exhaust the memory.</summary>
/// <remarks>As in <see cref="StreamReader"/>, a line ends with CR, LF or both. The caller disposes the stream.</remarks>
public sealed class BoundedLineReader(Stream from, int maxBytes)
{
    public const int MaxLogBytes = 64 << 10;

    /// <summary>The limit for a line of data, such as a response or an event of a trace.</summary>
    public const int MaxDataBytes = 32 << 20;

    private readonly byte[] _buffer = new byte[16 << 10];
    private readonly ArrayBufferWriter<byte> _line = new();
    private ReadOnlyMemory<byte> _unread;
    private bool _isSkipping;
    private bool _isAfterReturn;
    private bool _hasRead;

    /// <summary>Whether the last line was cut. It is returned as soon as it exceeds the limit, and the next read skips its rest.</summary>
    public bool IsCut { get; private set; }

    /// <summary>Reads a file in which a long line may be cut, such as a log.</summary>
    public static IEnumerable<string> ReadCut(string path, int maxBytes = MaxLogBytes)
    {
        using var file = File.OpenRead(path);
        var reader = new BoundedLineReader(file, maxBytes);
        while (reader.ReadLine() is { } line)
            yield return line;
    }

    /// <summary>Reads data of which no line may be cut.</summary>
    /// <param name="name">Stands for the stream in an error.</param>
    /// <exception cref="IOException">A line is longer than <see cref="MaxDataBytes"/>.</exception>
    public static IEnumerable<string> ReadWhole(Stream from, string name)
    {
        var reader = new BoundedLineReader(from, MaxDataBytes);
        for (var number = 1; reader.ReadLine() is { } line; number++)
        {
            if (reader.IsCut)
                throw new IOException($"{name}, line {number}: a line must not be longer than {MaxDataBytes >> 20} MiB");
            yield return line;
        }
    }

    /// <returns>Null at the end of the stream.</returns>
    public string? ReadLine()
    {
        while (!FindEndOfLine())
        {
            _unread = _buffer.AsMemory(0, from.Read(_buffer));
            if (_unread.IsEmpty)
                return TakeLastLine();
        }

        return TakeLine();
    }

    /// <inheritdoc cref="ReadLine"/>
    public async Task<string?> ReadLineAsync(CancellationToken cancellationToken = default)
    {
        while (!FindEndOfLine())
        {
            _unread = _buffer.AsMemory(0, await from.ReadAsync(_buffer, cancellationToken).ConfigureAwait(false));
            if (_unread.IsEmpty)
                return TakeLastLine();
        }

        return TakeLine();
    }

    /// <summary>Moves unread bytes to the line, until that is complete or too long.</summary>
    /// <returns>False if more bytes are needed.</returns>
    private bool FindEndOfLine()
    {
        while (!_unread.IsEmpty)
        {
            var bytes = _unread.Span;
            var end = bytes.IndexOfAny((byte)'\r', (byte)'\n');
            var isSecondOfPair = _isAfterReturn && bytes[0] == '\n';
            _isAfterReturn = end >= 0 && bytes[end] == '\r';
            _unread = end < 0 ? default : _unread[(end + 1)..];
            if (isSecondOfPair)
                continue;
            if (_isSkipping)
            {
                _isSkipping = end < 0;
                continue;
            }

            _line.Write(end < 0 ? bytes : bytes[..end]);
            _isSkipping = end < 0 && _line.WrittenCount > maxBytes;
            if (end >= 0 || _isSkipping)
                return true;
        }

        return false;
    }

    private string? TakeLastLine() => _line.WrittenCount == 0 ? null : TakeLine();

    private string TakeLine()
    {
        IsCut = _line.WrittenCount > maxBytes;
        var bytes = IsCut ? _line.WrittenSpan[..maxBytes] : _line.WrittenSpan;
        if (!_hasRead && bytes.StartsWith(Encoding.UTF8.Preamble))
            bytes = bytes[Encoding.UTF8.Preamble.Length..];
        _hasRead = true;
        var line = Encoding.UTF8.GetString(bytes);
        _line.ResetWrittenCount();
        return line;
    }
}
