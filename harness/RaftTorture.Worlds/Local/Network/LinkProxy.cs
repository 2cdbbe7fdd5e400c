using System.Net.Sockets;
using RaftTorture.Scenarios;

namespace RaftTorture.Worlds.Local.Network;

public enum LinkDirection
{
    /// <summary>From the node that opened the connection.</summary>
    Forward,

    /// <summary>To the node that opened the connection.</summary>
    Backward,
}

/// <summary>A directed link between two nodes: a loopback port to which one node connects instead of to the other.</summary>
/// <remarks>
/// A blackholed link still accepts connections and a limited number of bytes, but delivers nothing. When it heals, the held bytes arrive, as TCP retransmission
/// would deliver them after a real outage. Bytes are never lost in the middle of a stream, because TCP rules that out.
/// </remarks>
internal sealed class LinkProxy : IAsyncDisposable
{
    /// <summary>
    /// The pause after running out of file descriptors. A caller that cannot be accepted stays in the queue and would cause the same error at once.
    /// </summary>
    private static readonly TimeSpan ShortagePause = TimeSpan.FromMilliseconds(10);

    private readonly Socket _listener;
    private readonly CancellationTokenSource _closing = new();
    private readonly ConcurrentDictionary<ProxyConnection, Task> _connections = new();
    private readonly ConcurrentDictionary<int, (IPEndPoint Sink, CancellationToken End)> _diversions = new();
    private readonly IPEndPoint _target;
    private readonly SeededRandom _random;
    private readonly Task _accepting;
    private int _accepted;

    /// <param name="listener">A listening socket. The proxy disposes it.</param>
    /// <param name="target">The address on which the receiving node listens.</param>
    /// <param name="random">The source of jitter. Its values repeat with the seed, but the timing of a real network does not.</param>
    internal LinkProxy(Socket listener, IPEndPoint target, SeededRandom random)
    {
        _listener = listener;
        Address = _listener.LocalAddress;
        _target = target;
        _random = random;
        _accepting = AcceptAsync();
    }

    /// <summary>The address to which the sending node connects.</summary>
    public IPEndPoint Address { get; }

    public LinkDirectionState Forward { get; } = new();

    public LinkDirectionState Backward { get; } = new();

    /// <summary>Counts the delivered messages. Several links may share it.</summary>
    public MessageCounters Messages { get; init; } = new();

    /// <summary>Sets the shape of one direction. A reset ends every connection, because TCP has no reset for one direction only.</summary>
    public void Reshape(LinkDirection direction, LinkShape shape)
    {
        (direction == LinkDirection.Forward ? Forward : Backward).Reshape(shape);
        if (!IsReset)
            return;
        foreach (var connection in _connections.Keys)
            connection.Abort();
    }

    public async ValueTask DisposeAsync()
    {
        if (_closing.IsCancellationRequested)
            return;
        await _closing.CancelAsync();
        _listener.Dispose();
        await _accepting;
        await Task.WhenAll(_connections.Values);
        _closing.Dispose();
    }

    /// <summary>
    /// Redirects the connection that comes from a local port to a probe's sink instead of the node. The link's faults still apply.
    /// </summary>
    /// <param name="end">Closes that connection. Otherwise a connection that a partition holds could, after the heal, reach another
    /// listener on the sink's port.</param>
    internal void Divert(int fromPort, IPEndPoint sink, CancellationToken end) => _diversions[fromPort] = (sink, end);

    private bool IsReset => Forward.Shape.Cut == CutMode.Reset || Backward.Shape.Cut == CutMode.Reset;

    private async Task AcceptAsync()
    {
        while (!_closing.IsCancellationRequested)
        {
            try
            {
                Serve(await _listener.AcceptAsync(_closing.Token));
            }
            catch (SocketException shortage) when (shortage.SocketErrorCode is SocketError.TooManyOpenSockets or SocketError.NoBufferSpaceAvailable)
            {
                await Task.Delay(ShortagePause, _closing.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            catch (Exception gone) when (gone is SocketException or ObjectDisposedException or OperationCanceledException)
            {
                // The caller gave up before it was accepted, or the proxy is closing. The loop condition distinguishes them.
            }
        }
    }

    private void Serve(Socket sender)
    {
        sender.NoDelay = true;
        var probed = _diversions.TryRemove(((IPEndPoint)sender.RemoteEndPoint!).Port, out var probe);
        var connection = probed
            ? new ProxyConnection(sender, Forward, Backward) { ForwardCounters = new(), BackwardCounters = new() }
            : new ProxyConnection(sender, Forward, Backward) { FrameCounter = new FrameCounter(Messages) };
        var running = new TaskCompletionSource();
        _connections[connection] = running.Task;
        // Checked after the connection is registered. So either this check sees the reset, or the reset sees the connection.
        if (IsReset)
            connection.Abort();
        _ = ServeAsync();

        async Task ServeAsync()
        {
            using (var end = CancellationTokenSource.CreateLinkedTokenSource(_closing.Token, probe.End))
                await connection.RunAsync(probe.Sink ?? _target, _random.Fork(_accepted++), end.Token);
            _connections.TryRemove(connection, out _);
            running.SetResult();
        }
    }
}

/// <summary>A connection through a link. It consists of the sender's connection to the proxy, and the proxy's connection to the receiver.</summary>
internal sealed class ProxyConnection(Socket sender, LinkDirectionState forward, LinkDirectionState backward)
{
    private readonly Socket _receiver = Sockets.Create();

    /// <summary>Counts the traffic: either the link's own counters or those of a probe.</summary>
    public LinkCounters ForwardCounters { get; init; } = forward.Counters;

    /// <summary>Counts the sender's messages; null for a probe.</summary>
    public FrameCounter? FrameCounter { get; init; }

    public LinkCounters BackwardCounters { get; init; } = backward.Counters;

    /// <summary>Forwards bytes in both directions until both sides have closed. Never throws for network errors.</summary>
    /// <param name="target">The address to connect to. The connection is made once the link is no longer a blackhole, because a real handshake would be lost as
    /// well.</param>
    /// <param name="random">The source of jitter.</param>
    /// <param name="cancellation">Ends the connection.</param>
    public async Task RunAsync(IPEndPoint target, SeededRandom random, CancellationToken cancellation)
    {
        try
        {
            ForwardCounters.Connected();
            await forward.UnblockedAsync(cancellation);
            await _receiver.ConnectAsync(target, cancellation);
            await Task.WhenAll(
                new Pump(sender, _receiver, forward, ForwardCounters, random.Fork("forward"), FrameCounter).RunAsync(cancellation),
                new Pump(_receiver, sender, backward, BackwardCounters, random.Fork("backward")).RunAsync(cancellation));
        }
        catch (Exception gone) when (gone is SocketException or ObjectDisposedException or OperationCanceledException)
        {
            // Nobody listens at the target, or the link was reset or closed. The reset below informs the sender.
        }

        Abort();
    }

    /// <summary>Resets both sides.</summary>
    public void Abort()
    {
        sender.Abort();
        _receiver.Abort();
    }
}
