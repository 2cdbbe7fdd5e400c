using System.Collections.Concurrent;
using System.Net.Sockets;

namespace RaftTorture.Running.Lockstep;

/// <summary>
/// A client's connection to the relay of a stepped node, within this process. The client processes a response on the thread that delivers
/// it. A socket would cost a TCP handshake and three switches of threads.
/// </summary>
/// <param name="written">Receives what the client writes, or an empty array when it closes. It is called from any thread.</param>
internal sealed class MemoryConnection(Action<byte[]> written) : Stream
{
    private readonly Queue<ReadOnlyMemory<byte>> _unread = new();
    private TaskCompletionSource _arrival = new();
    private ReadOnlyMemory<byte> _first;
    private bool _hasEnded, _isDisposed;

    /// <summary>The first request, until the client reads. Another thread writes it in parts, and the node must get it whole.</summary>
    private List<byte>? _firstRequest = [];

    /// <summary>The open relays of this process, by the address of their node.</summary>
    public static ConcurrentDictionary<(string Host, int Port), Func<MemoryConnection>> Listeners { get; } = new();

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    /// <summary>Connects to a node: in memory if this process relays its address, and otherwise by TCP.</summary>
    public static async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellationToken)
    {
        var address = context.DnsEndPoint;
        if (Listeners.TryGetValue((address.Host, address.Port), out var accept))
            return accept();
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(address, cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Passes data to the client, or the end of the stream if it is empty.</summary>
    public void Deliver(ReadOnlyMemory<byte> data)
    {
        TaskCompletionSource arrival;
        lock (_unread)
        {
            _hasEnded |= data.IsEmpty;
            if (!_hasEnded)
                _unread.Enqueue(data);
            (arrival, _arrival) = (_arrival, new());
        }

        arrival.SetResult();
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (Interlocked.Exchange(ref _firstRequest, null) is [_, ..] request)
            written([.. request]);
        while (true)
        {
            Task arrival;
            lock (_unread)
            {
                ObjectDisposedException.ThrowIf(_isDisposed, this);
                if (!_first.IsEmpty || _unread.TryDequeue(out _first) || _hasEnded)
                {
                    var count = Math.Min(_first.Length, buffer.Length);
                    _first[..count].CopyTo(buffer);
                    _first = _first[count..];
                    return count;
                }

                arrival = _arrival.Task;
            }

            await arrival.WaitAsync(cancellationToken);
        }
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        if (_firstRequest is { } request)
            request.AddRange(buffer.Span);
        else if (!buffer.IsEmpty)
            written(buffer.ToArray());
        return ValueTask.CompletedTask;
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override void Flush()
    {
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        base.Dispose(disposing);
        if (Interlocked.Exchange(ref _isDisposed, true))
            return;
        written([]);
        Deliver(default);
    }
}
