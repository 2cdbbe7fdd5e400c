using System.Buffers;
using System.Net.Sockets;
using System.Threading.Channels;
using RaftTorture.Node.Security;
using RaftTorture.Replica.Wire;

namespace RaftTorture.Node.Peers;

/// <summary>The connection on which this node sends messages to one peer. It is reopened whenever it breaks.</summary>
/// <remarks>
/// Messages are dropped while there is no connection or the queue is full. Raft sends them again, and memory use stays bounded.
/// </remarks>
internal sealed class PeerLink : IDisposable
{
    public const int DefaultQueueMessages = 4096;
    private static readonly TimeSpan RedialPause = TimeSpan.FromMilliseconds(50);

    private readonly NodeId _peer;
    private readonly byte[] _greeting;
    private readonly PeerTransport _transport;
    private readonly CancellationTokenSource _stop = new();
    private readonly Channel<Message> _queue;

    public PeerLink(NodeId peer, DnsEndPoint address, byte[] greeting, PeerTransport transport, int queueMessages = DefaultQueueMessages)
    {
        _queue = Channel.CreateBounded<Message>(new BoundedChannelOptions(queueMessages) { SingleReader = true });
        _peer = peer;
        Address = address;
        _greeting = greeting;
        _transport = transport;
        Ended = Task.Run(RunAsync);
    }

    public DnsEndPoint Address { get; }

    public PeerRules Rules { get; init; } = PeerRules.AsWritten;

    /// <summary>
    /// Completes when the link is closed. It fails if the link threw anything but a network error, so the owner must observe it.
    /// </summary>
    public Task Ended { get; }

    public void Post(Message message) => Rules.Enqueue(_queue.Writer, message);

    /// <summary>Closes the link. <see cref="Ended"/> completes when it is closed.</summary>
    public void Close() => _stop.Cancel();

    /// <summary>Releases the link. Call this only after <see cref="Ended"/> has completed.</summary>
    public void Dispose() => _stop.Dispose();

    private async Task RunAsync()
    {
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                await ConnectAndSendAsync(_stop.Token);
            }
            catch (Exception e) when (e is SocketException or IOException or OperationCanceledException)
            {
                // The peer is down or unreachable. Raft handles that, so nothing is logged.
            }

            await Task.Delay(RedialPause, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task ConnectAndSendAsync(CancellationToken stop)
    {
        await using var stream = await _transport.DialAsync(_peer, Address, stop);
        DropQueued(); // Messages from before the connection are outdated.
        using var broken = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var hangUp = WatchForHangUpAsync(stream, broken);
        try
        {
            await SendQueuedAsync(stream, broken.Token);
        }
        finally
        {
            await broken.CancelAsync();
            await hangUp;
        }
    }

    private async Task SendQueuedAsync(Stream stream, CancellationToken broken)
    {
        var writer = new FrameWriter();
        var output = new ArrayBufferWriter<byte>(16 * 1024);
        output.Write(_greeting);
        do
        {
            while (output.WrittenCount < 256 * 1024 && _queue.Reader.TryRead(out var message))
                writer.Write(message, output);
            await stream.WriteAsync(output.WrittenMemory, broken);
            output.ResetWrittenCount();
        }
        while (await _queue.Reader.WaitToReadAsync(broken));
    }

    /// <summary>
    /// Detects that the peer has closed the connection. The peer never sends on it, so any result of a read means that it is closed.
    /// </summary>
    private static async Task WatchForHangUpAsync(Stream stream, CancellationTokenSource broken)
    {
        try
        {
            var nothing = new byte[1];
            _ = await stream.ReadAsync(nothing, broken.Token);
        }
        catch (Exception e) when (e is SocketException or IOException or OperationCanceledException)
        {
            // Any of these errors means that the connection is closed.
        }

        await broken.CancelAsync();
    }

    private void DropQueued()
    {
        while (_queue.Reader.TryRead(out _))
        {
        }
    }
}
