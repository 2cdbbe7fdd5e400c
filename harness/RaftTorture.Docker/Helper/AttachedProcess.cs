using System.Text;

namespace RaftTorture.Docker.Helper;

/// <summary>The main process of a container as a stream. Writes go to its standard input, reads return its standard output.</summary>
/// <remarks>The library's <see cref="MultiplexedStream"/> is not a <see cref="Stream"/>. Disposal closes the connection and does not end the process.</remarks>
internal sealed class AttachedProcess(MultiplexedStream connection, EngineWatchdog watchdog) : EngineStream
{
    private const int ErrorsKept = 4000;

    private readonly byte[] _piece = new byte[16 * 1024];
    private volatile byte[] _errors = [];

    /// <summary>The end of its standard error so far, for messages. It grows while the stream is read.</summary>
    public string Errors => Encoding.UTF8.GetString(_errors).Trim();

    public override bool CanWrite => true;

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (true)
        {
            var count = Math.Min(_piece.Length, buffer.Length);
            var read = await watchdog.WatchAsync(token => connection.ReadOutputAsync(_piece, 0, count, token), null, cancellationToken);
            var bytes = _piece.AsMemory(0, read.Count);
            if (read.EOF || read.Target != MultiplexedStream.TargetStream.StandardError)
            {
                bytes.CopyTo(buffer);
                return read.Count;
            }

            _errors = [.. _errors.Concat(bytes.ToArray()).TakeLast(ErrorsKept)];
        }
    }

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        await connection.WriteAsync(buffer.ToArray(), 0, buffer.Length, cancellationToken);

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override void Write(byte[] buffer, int offset, int count) => WriteAsync(buffer, offset, count).GetAwaiter().GetResult();

    protected override void Dispose(bool disposing)
    {
        if (disposing)
            connection.Dispose();
        base.Dispose(disposing);
    }
}
