using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using RaftTorture.Running;
using RaftTorture.Running.Lockstep;

namespace RaftTorture.Systems;

/// <summary>Opens TCP connections to nodes, for systems with their own protocol.</summary>
internal static class NodeConnector
{
    /// <summary>
    /// The connect timeout. It is shorter than an operation's deadline, so that an unreachable node gives a definite failure instead of an
    /// unknown outcome.
    /// </summary>
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(1);

    /// <param name="authority"><c>host:port</c>.</param>
    /// <param name="deadline">Cancels the attempt earlier.</param>
    /// <exception cref="IOException">There is no connection, so nothing was sent.</exception>
    public static async Task<NetworkStream> OpenAsync(string authority, CancellationToken deadline)
    {
        var place = new Uri($"tcp://{authority}");
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        using var connectTimeout = deadline.WithTimeout(ConnectTimeout);
        try
        {
            await socket.ConnectAsync(new DnsEndPoint(place.Host, place.Port), connectTimeout.Token);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch (Exception refused)
        {
            socket.Dispose();
            if (!NoAnswerErrors.Is(refused))
                throw;
            var why = refused is OperationCanceledException ? "no answer in time" : refused.Message;
            throw new IOException($"no connection to {authority}: {why}", refused);
        }
    }

    /// <summary>Whether a port accepts a connection within the time of a status query.</summary>
    public static Task<bool> IsListeningAsync(string authority, CancellationToken cancellation)
    {
        return NoAnswerErrors.AskWithinAsync(Http.NodeQuestions.DefaultTimeout, ConnectAsync, cancellation);

        async Task<bool> ConnectAsync(CancellationToken soon)
        {
            await using var connection = await OpenAsync(authority, soon);
            return true;
        }
    }
}

/// <summary>Recognizes the exceptions that mean a node gave no valid answer.</summary>
/// <remarks>If a connection is reset while it is being opened, .NET throws a bare <see cref="SocketException"/> ("not connected").</remarks>
internal static class NoAnswerErrors
{
    /// <summary>Asks a node with a time limit. Returns the default value if there is no valid answer in time.</summary>
    public static async Task<T?> AskWithinAsync<T>(
        TimeSpan limit, Func<CancellationToken, Task<T>> askAsync, CancellationToken cancellation)
    {
        using var soon = StepClock.WithTimeout(limit, cancellation);
        try
        {
            return await askAsync(soon.Token);
        }
        catch (Exception silent) when (Is(silent))
        {
            cancellation.ThrowIfCancellationRequested();
            return default;
        }
    }

    /// <remarks>The last two are what gzip and Brotli throw for a damaged body.</remarks>
    public static bool Is(Exception thrown) =>
        thrown is HttpRequestException or IOException or SocketException or OperationCanceledException or JsonException
            or InvalidDataException or InvalidOperationException { Source: "System.IO.Compression.Brotli" };
}
