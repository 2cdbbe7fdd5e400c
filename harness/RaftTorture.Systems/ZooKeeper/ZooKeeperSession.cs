using System.Buffers;
using System.Buffers.Binary;

namespace RaftTorture.Systems.ZooKeeper;

/// <summary>A session with one server in ZooKeeper's own protocol (<c>zookeeper.jute</c>), for one request at a time. It stays alive while it is idle.</summary>
/// <remarks>
/// Every method throws an <see cref="IOException"/> or an <see cref="OperationCanceledException"/> if there is no valid reply. A change may then have been
/// made.
/// </remarks>
internal sealed class ZooKeeperSession : IDisposable
{
    private const int CreateRequest = 1, GetDataRequest = 4, SetDataRequest = 5, PingRequest = 11;
    private const int AllPermissions = 31;

    private const int PingId = -2;

    /// <summary>The number of pings per session timeout, as in the official client.</summary>
    private const int PingsInTimeout = 3;

    /// <summary>The lowest id of a reply to a request. Lower ids are watch notifications and replies to pings.</summary>
    private const int FirstReply = 1;

    private const int MaxReplyBytes = 1 << 22;

    private readonly Stream _stream;
    private readonly SemaphoreSlim _writing = new(1);
    private readonly CancellationTokenSource _end = new();
    private int _lastId;

    private ZooKeeperSession(Stream stream) => _stream = stream;

    /// <summary>Opens a session. This requires a quorum.</summary>
    /// <param name="authority">The server.</param>
    /// <param name="timeout">The session ends after this time without contact.</param>
    public static async Task<ZooKeeperSession> OpenAsync(string authority, TimeSpan timeout, CancellationToken deadline)
    {
        var session = new ZooKeeperSession(await NodeConnector.OpenAsync(authority, deadline));
        try
        {
            await session._stream.WriteAsync(ConnectFrame(timeout), deadline);
            var answer = await session.ReadAsync(deadline);
            _ = answer.Int();
            var grantedMs = answer.Int();
            if (grantedMs <= 0)
                throw new IOException("the server grants no session");
            _ = session.PingAsync(TimeSpan.FromMilliseconds((double)grantedMs / PingsInTimeout));
            return session;
        }
        catch
        {
            session.Dispose();
            throw;
        }
    }

    /// <summary>The content and version of a znode; null if it does not exist.</summary>
    public async Task<(string Text, int Version)?> GetAsync(string path, CancellationToken deadline)
    {
        var (error, body) = await AskAsync(GetDataRequest, request => request.Text(path).Bool(false), deadline);
        if (error == ZooKeeperError.NoNode)
            return null;
        ZooKeeperError.Demand(error);
        var text = Encoding.UTF8.GetString(body.Bytes() ?? []);
        _ = (body.Long(), body.Long(), body.Long(), body.Long()); // skips czxid, mzxid, ctime and mtime
        return (text, body.Int());
    }

    /// <param name="version">The required version; -1 for any.</param>
    /// <returns>A code of <see cref="ZooKeeperError"/>. If the znode is missing or has another version, nothing changes.</returns>
    public async Task<int> SetAsync(string path, string text, int version, CancellationToken deadline) =>
        (await AskAsync(SetDataRequest, request => request.Text(path).Text(text).Int(version), deadline)).Error;

    /// <returns>A code of <see cref="ZooKeeperError"/>. If the znode exists, nothing changes.</returns>
    public async Task<int> CreateAsync(string path, string text, CancellationToken deadline) => (await AskAsync(
        CreateRequest, request => request.Text(path).Text(text).Int(1).Int(AllPermissions).Text("world").Text("anyone").Int(0), deadline)).Error;

    public void Dispose()
    {
        _end.Cancel();
        _stream.Dispose();
    }

    /// <summary>Protocol version 0, no transaction seen, no previous session, empty password.</summary>
    internal static byte[] ConnectFrame(TimeSpan timeout) =>
        new JuteWriter().Int(0).Long(0).Int((int)timeout.TotalMilliseconds).Long(0).Bytes(new byte[16]).ToFrame();

    private async Task<(int Error, JuteReader Body)> AskAsync(int kind, Func<JuteWriter, JuteWriter> write, CancellationToken deadline)
    {
        var id = ++_lastId;
        await SendAsync(write(new JuteWriter().Int(id).Int(kind)).ToFrame(), deadline);
        while (true)
        {
            var reply = await ReadAsync(deadline);
            var answered = reply.Int();
            if (answered < FirstReply)
                continue;
            if (answered != id)
                throw new IOException($"request {id} got the reply to {answered}");
            _ = reply.Long();
            return (reply.Int(), reply);
        }
    }

    /// <summary>Keeps the session alive. Without pings the server would close it, even while a request waits for a quorum.</summary>
    private async Task PingAsync(TimeSpan interval)
    {
        try
        {
            while (true)
            {
                await Task.Delay(interval, _end.Token);
                await SendAsync(new JuteWriter().Int(PingId).Int(PingRequest).ToFrame(), _end.Token);
            }
        }
        catch (Exception over) when (NoAnswerErrors.Is(over) || over is ObjectDisposedException)
        {
            // The next request notices that the connection has ended.
        }
    }

    private async Task SendAsync(byte[] frame, CancellationToken cancellation)
    {
        await _writing.WaitAsync(cancellation);
        try
        {
            await _stream.WriteAsync(frame, cancellation);
        }
        finally
        {
            _writing.Release();
        }
    }

    private async Task<JuteReader> ReadAsync(CancellationToken deadline)
    {
        var length = new byte[sizeof(int)];
        await _stream.ReadExactlyAsync(length, deadline);
        if (BinaryPrimitives.ReadInt32BigEndian(length) is not (>= 0 and <= MaxReplyBytes) and var wrong)
            throw new IOException($"invalid reply from ZooKeeper: length {wrong}");
        var record = new byte[BinaryPrimitives.ReadInt32BigEndian(length)];
        await _stream.ReadExactlyAsync(record, deadline);
        return new JuteReader(record);
    }
}

/// <summary>The server's error codes (<c>KeeperException.Code</c>) that have a definite outcome.</summary>
internal static class ZooKeeperError
{
    public const int None = 0;

    public const int NoNode = -101;

    public const int BadVersion = -103;

    public const int NodeExists = -110;

    /// <exception cref="IOException">The code is an error.</exception>
    public static void Demand(int error)
    {
        if (error != None)
            throw new IOException($"ZooKeeper returned error {error}");
    }
}

/// <summary>Writes a record in jute, ZooKeeper's serialization format: big-endian numbers, and texts and bytes preceded by their length.</summary>
internal sealed class JuteWriter
{
    private const int LengthBytes = 4;

    private readonly ArrayBufferWriter<byte> _bytes = new();

    public JuteWriter() => Int(0); // a placeholder for the length

    public JuteWriter Int(int number)
    {
        Span<byte> bytes = stackalloc byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(bytes, number);
        _bytes.Write(bytes);
        return this;
    }

    public JuteWriter Long(long number) => Int((int)(number >> 32)).Int((int)number);

    public JuteWriter Bool(bool isSo)
    {
        _bytes.Write([isSo ? (byte)1 : (byte)0]);
        return this;
    }

    public JuteWriter Bytes(ReadOnlySpan<byte> bytes)
    {
        Int(bytes.Length);
        _bytes.Write(bytes);
        return this;
    }

    public JuteWriter Text(string text) => Bytes(Encoding.UTF8.GetBytes(text));

    /// <summary>The record preceded by its length, as sent over the network.</summary>
    public byte[] ToFrame()
    {
        var frame = _bytes.WrittenSpan.ToArray();
        BinaryPrimitives.WriteInt32BigEndian(frame, frame.Length - LengthBytes);
        return frame;
    }
}

/// <summary>Reads the fields of a record in jute, ZooKeeper's serialization format.</summary>
/// <remarks>All methods throw an <see cref="IOException"/> if the record is too short.</remarks>
internal sealed class JuteReader(ReadOnlyMemory<byte> record)
{
    private int _at;

    public int Int() => BinaryPrimitives.ReadInt32BigEndian(Take(sizeof(int)));

    public long Long() => BinaryPrimitives.ReadInt64BigEndian(Take(sizeof(long)));

    /// <returns>Null for length -1.</returns>
    public byte[]? Bytes() => Int() is var length and >= 0 ? Take(length).ToArray() : null;

    private ReadOnlySpan<byte> Take(int count)
    {
        if (count > record.Length - _at)
            throw new IOException($"a record of {record.Length} bytes ends too soon");
        _at += count;
        return record.Span.Slice(_at - count, count);
    }
}
