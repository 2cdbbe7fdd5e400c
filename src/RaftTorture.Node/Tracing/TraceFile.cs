using RaftTorture.Replica.Tracing;

namespace RaftTorture.Node.Tracing;

/// <summary>
/// Writes a trace to a file. Lines are buffered and written before each message is sent and at the end of each batch. A killed node
/// therefore loses no line about something that others have seen. The file is not flushed to disk, because nothing relies on its
/// durability.
/// </summary>
/// <remarks>If the file cannot be written, the node stops. A trace with missing lines would report violations for a correct node.</remarks>
internal sealed class TraceFile : ITraceSink, IDisposable
{
    private const int BufferBytes = 1024 * 1024;
    private const int TailBytes = 4096;

    private readonly FileStream _file;

    private TraceFile(FileStream file) => _file = file;

    /// <summary>Opens a file to append to it. An incomplete last line, left by a killed process, is removed.</summary>
    /// <exception cref="IOException">The file cannot be opened.</exception>
    public static TraceFile Open(string path)
    {
        var file = new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.Read, BufferBytes);
        try
        {
            file.SetLength(EndOfLastLine(file));
            file.Seek(0, SeekOrigin.End);
        }
        catch
        {
            file.Dispose();
            throw;
        }

        return new TraceFile(file);
    }

    public void Write(ReadOnlySpan<byte> line) => _file.Write(line);

    /// <summary>Writes the buffered lines to the operating system.</summary>
    public void WriteOut() => _file.Flush();

    public void Dispose() => _file.Dispose();

    private static long EndOfLastLine(FileStream file)
    {
        var tail = new byte[TailBytes];
        for (var end = file.Length; end > 0; end -= TailBytes)
        {
            var start = Math.Max(0, end - TailBytes);
            var bytes = tail.AsSpan(0, (int)(end - start));
            file.Seek(start, SeekOrigin.Begin);
            file.ReadExactly(bytes);
            if (bytes.LastIndexOf((byte)'\n') is var newline and >= 0)
                return start + newline + 1;
        }

        return 0;
    }
}
