using System.Diagnostics.CodeAnalysis;
using RaftTorture.Running;

namespace RaftTorture.Docker;

/// <summary>Ends every wait for a container engine once that has stopped answering.</summary>
/// <remarks>
/// A build, a log or a command of Compose may be silent for any length of time, so none of them can have a time limit. Instead a simple
/// request is sent periodically. Once the engine has failed to answer one, all further requests fail at once, including those of the
/// cleanup.
/// </remarks>
/// <param name="timeout">How long the engine may take for a simple answer.</param>
[SuppressMessage("Design", "CA1001", Justification = "A token source without a timer holds nothing, and its token outlives the engine.")]
internal sealed class EngineWatchdog(Uri endpoint, TimeSpan timeout)
{
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(20);

    private const int TicksPerTimeout = 10;

    private readonly CancellationTokenSource _lost = new();

    /// <summary>Cancelled when the engine has stopped answering.</summary>
    public CancellationToken Lost => _lost.Token;

    /// <summary>The error message if the engine has stopped answering; otherwise null.</summary>
    public string? WhyLost => !Lost.IsCancellationRequested ? null
        : $"the container engine at {endpoint.OriginalString} has not answered for {timeout.TotalSeconds} s: check it with `docker ps`";

    /// <summary>The timeout of a request whose response arrives without pauses.</summary>
    public TimeSpan RequestTimeout => 3 * timeout;

    /// <summary>Sends a probe again and again, until one gets no answer or this is cancelled.</summary>
    public async Task RunAsync(Func<CancellationToken, Task> probeAsync, CancellationToken cancellation)
    {
        while (!Lost.IsCancellationRequested)
        {
            await Task.Delay(timeout / 4, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (cancellation.IsCancellationRequested)
                return;
            await AwaitAnswerAsync(probeAsync(cancellation));
        }
    }

    /// <summary>
    /// Waits for a simple request, and declares the engine lost if it times out. An error counts as an answer, as from an engine that
    /// restarts.
    /// </summary>
    public async Task AwaitAnswerAsync(Task request)
    {
        // The wait is counted in ticks, to exclude any time for which the harness itself was suspended.
        for (var tick = 0; tick < TicksPerTimeout && !request.IsCompleted; tick++)
            await request.EndsWithinAsync(timeout / TicksPerTimeout);
        if (!request.IsCompleted)
            await _lost.CancelAsync();
    }

    /// <summary>Runs something that waits for the engine, and cancels it if the engine stops answering.</summary>
    /// <param name="limit">The timeout; null for none.</param>
    /// <exception cref="EngineException">The engine has stopped answering, or the limit has passed.</exception>
    public async Task<T> WatchAsync<T>(Func<CancellationToken, Task<T>> workAsync, TimeSpan? limit, CancellationToken cancellation)
    {
        if (WhyLost is { } why)
            throw new EngineException(why);
        using var abort = CancellationTokenSource.CreateLinkedTokenSource(cancellation, Lost);
        abort.CancelAfter(limit ?? Timeout.InfiniteTimeSpan);
        try
        {
            return await workAsync(abort.Token);
        }
        catch (Exception aborted) when (abort.IsCancellationRequested && !cancellation.IsCancellationRequested)
        {
            throw new EngineException(
                WhyLost ?? $"the container engine at {endpoint.OriginalString} did not answer within {limit?.TotalSeconds} s", aborted);
        }
    }
}

/// <summary>The body of an engine's answer, whose reads end when the engine stops answering.</summary>
/// <param name="original">The original content. It is disposed with this stream.</param>
/// <param name="limit">The timeout of each read; null for none.</param>
internal sealed class WatchedBody(HttpContent original, Stream body, EngineWatchdog watchdog, TimeSpan? limit) : EngineStream
{
    public override bool CanWrite => false;

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        new(watchdog.WatchAsync(token => body.ReadAsync(buffer, token).AsTask(), limit, cancellationToken));

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            body.Dispose();
            original.Dispose();
        }

        base.Dispose(disposing);
    }
}

/// <summary>An unbuffered stream from the engine. It cannot seek, and a subclass implements the asynchronous read.</summary>
internal abstract class EngineStream : Stream
{
    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    public abstract override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default);

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override int Read(byte[] buffer, int offset, int count) => ReadAsync(buffer, offset, count).GetAwaiter().GetResult();

    public override void Flush()
    {
    }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();
}
