using System.Buffers;
using System.Text;
using RaftTorture.Running.Files;

namespace RaftTorture.Worlds.Nodes;

/// <summary>Splits the output of a program into lines. A line that is longer than the limit is split into several.</summary>
/// <remarks>
/// The line readers of the Docker libraries mix standard output and error within a line and have no length limit. Testcontainers' output
/// consumers do not report the end of the output.
/// </remarks>
internal sealed class LineSplitter(Action<string> write, int maxBytes = BoundedLineReader.MaxLogBytes) : MemoryStream
{
    /// <summary>A line that is still incomplete after this time is reported. Programs may print a long line in several parts.</summary>
    private static readonly TimeSpan LineTimeout = TimeSpan.FromSeconds(1);

    private readonly ArrayBufferWriter<byte> _open = new();
    private readonly Lock _gate = new();
    private long _writtenAt;

    /// <summary>The text after the last line feed, if nothing has followed for a while; otherwise null.</summary>
    public string? Unfinished
    {
        get
        {
            lock (_gate)
                return _open.WrittenCount > 0 && Stopwatch.GetElapsedTime(_writtenAt) >= LineTimeout ? OpenLine : null;
        }
    }

    private string OpenLine => Encoding.UTF8.GetString(_open.WrittenSpan).TrimEnd('\r');

    public override void WriteByte(byte value) => Write([value]);

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        using var scope = _gate.EnterScope();
        _writtenAt = Stopwatch.GetTimestamp();
        while (buffer.IndexOf((byte)'\n') is >= 0 and var end)
        {
            _open.Write(buffer[..end]);
            EndLine();
            buffer = buffer[(end + 1)..];
        }

        _open.Write(buffer);
        if (_open.WrittenCount >= maxBytes)
            EndLine();
    }

    /// <summary>Writes the last line, even if it has no line break.</summary>
    protected override void Dispose(bool disposing)
    {
        if (disposing && _open.WrittenCount > 0)
            EndLine();
        base.Dispose(disposing);
    }

    private void EndLine()
    {
        write(OpenLine);
        _open.ResetWrittenCount();
    }
}
