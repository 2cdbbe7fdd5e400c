using System.Buffers;
using System.Net.Sockets;
using System.Threading.Channels;
using RaftTorture.Scenarios;

namespace RaftTorture.Worlds.Local.Network;

/// <summary>Forwards the bytes of one direction of a connection: reads them, holds them as the shape requires, and delivers them in order.</summary>
/// <remarks>
/// The end of the stream is delayed like the data before it. So a cut link does not reveal to the receiver that the sender has died. If the receiver is gone,
/// remaining data is discarded, and the other direction reports it.
/// </remarks>
internal sealed class Pump(Socket source, Socket destination, LinkDirectionState pipe, LinkCounters counters, SeededRandom random, FrameCounter? frameCounter = null)
{
    private const int ChunkBytes = 16 * 1024;

    /// <summary>Together with the socket buffers, this limits how much a link holds back. Beyond that, the sender is no longer read.</summary>
    private const int ChunksHeld = 64;

    private readonly Channel<Chunk> _held = Channel.CreateBounded<Chunk>(new BoundedChannelOptions(ChunksHeld)
    {
        SingleReader = true,
        SingleWriter = true,
        // An open link delivers on the thread that has read the data, without a thread switch per message.
        AllowSynchronousContinuations = true,
    });

    public Task RunAsync(CancellationToken cancellation) =>
        Task.WhenAll(TakeAsync(cancellation), HandOverAsync(cancellation));

    private async Task TakeAsync(CancellationToken cancellation)
    {
        try
        {
            while (await ReadChunkAsync(cancellation) is { } chunk)
                await _held.Writer.WriteAsync(chunk, cancellation);
            _held.Writer.Complete();
        }
        catch (Exception gone) when (gone is SocketException or ObjectDisposedException)
        {
            _held.Writer.Complete(gone);
        }
    }

    private async ValueTask<Chunk?> ReadChunkAsync(CancellationToken cancellation)
    {
        var buffer = ArrayPool<byte>.Shared.Rent(ChunkBytes);
        var length = await source.ReceiveAsync(buffer, cancellation);
        if (length == 0)
        {
            ArrayPool<byte>.Shared.Return(buffer);
            return null;
        }

        counters.Offered(length);
        return new Chunk(buffer, length, Stopwatch.GetTimestamp(), random.Fraction());
    }

    private async Task HandOverAsync(CancellationToken cancellation)
    {
        try
        {
            var receiverLives = true;
            await foreach (var chunk in _held.Reader.ReadAllAsync(cancellation))
            {
                receiverLives = receiverLives && await TryDeliverAsync(chunk, cancellation);
                ArrayPool<byte>.Shared.Return(chunk.Buffer);
            }

            await pipe.UnblockedAsync(cancellation);
            destination.Shutdown(SocketShutdown.Send);
        }
        catch (Exception gone) when (gone is SocketException or ObjectDisposedException)
        {
            await pipe.UnblockedAsync(cancellation);
            destination.Abort();
        }
    }

    private async ValueTask<bool> TryDeliverAsync(Chunk chunk, CancellationToken cancellation)
    {
        try
        {
            for (var sent = 0; sent < chunk.Length;)
            {
                var slice = pipe.Shape.SliceOf(chunk.Length - sent);
                await pipe.AdmitAsync(chunk, slice, cancellation);
                await destination.SendAsync(chunk.Buffer.AsMemory(sent, slice), cancellation);
                counters.Delivered(slice);
                frameCounter?.Read(chunk.Buffer.AsSpan(sent, slice));
                sent += slice;
            }

            return true;
        }
        catch (Exception gone) when (gone is SocketException or ObjectDisposedException)
        {
            return false;
        }
    }
}

/// <summary>Bytes on their way through a link.</summary>
/// <param name="Buffer">A rented array. Whoever removes the chunk from the link must return it.</param>
/// <param name="Length">The number of bytes in the buffer.</param>
/// <param name="ArrivedAt">When the link received it from the sender, as a Stopwatch timestamp.</param>
/// <param name="JitterSample">The random value for its jitter, uniform in [0, 1). It is drawn once, so that waiting again does not change it.</param>
internal readonly record struct Chunk(byte[] Buffer, int Length, long ArrivedAt, double JitterSample);
