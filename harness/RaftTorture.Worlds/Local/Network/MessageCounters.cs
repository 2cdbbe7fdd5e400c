using System.Buffers.Binary;
using RaftTorture.Scenarios.Faults.Triggers;

namespace RaftTorture.Worlds.Local.Network;

/// <summary>Counts delivered messages of the reference protocol by type. Thread-safe.</summary>
public sealed class MessageCounters
{
    private readonly long[] _counts = new long[MessageKinds.All.Length + 1];
    private readonly long[] _last = new long[MessageKinds.All.Length + 1];

    /// <summary>The counts of all types that have occurred, by name.</summary>
    public IReadOnlyDictionary<string, MessagesSeen> Seen => MessageKinds.All
        .Select((name, n) => (name, seen: new MessagesSeen(Volatile.Read(ref _counts[n + 1]), Stopwatch.GetElapsedTime(Volatile.Read(ref _last[n + 1])))))
        .Where(kind => kind.seen.Count > 0)
        .ToImmutableDictionary(kind => kind.name, kind => kind.seen);

    /// <param name="kind">The number of the type in the protocol. Unknown types are ignored.</param>
    internal void Passed(int kind)
    {
        if (kind <= 0 || kind >= _counts.Length)
            return;
        Volatile.Write(ref _last[kind], Stopwatch.GetTimestamp());
        Interlocked.Increment(ref _counts[kind]);
    }
}

/// <summary>
/// Counts the messages of the reference protocol in a stream. A frame consists of its length (4 bytes, little-endian) and that many bytes. The lower half of
/// the first byte is the message type. The first frame of a stream is a greeting.
/// </summary>
/// <remarks>It parses no more than that, and ignores streams in other formats, such as encrypted ones.</remarks>
internal sealed class FrameCounter(MessageCounters counters)
{
    /// <summary>The first byte of a greeting, which begins with "RTP".</summary>
    private const byte GreetingBegin = (byte)'R';

    private const uint MaxFrameBytes = 64 * 1024 * 1024;

    private readonly byte[] _header = new byte[sizeof(uint)];
    private int _headerBytes;
    private uint _bodyBytes;
    private bool _isBodyBegun;
    private bool _hasGreeting;
    private bool _isIgnored;

    /// <summary>Processes the next bytes of the stream.</summary>
    public void Read(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty && !_isIgnored)
            bytes = _headerBytes < _header.Length ? ReadHeader(bytes) : ReadBody(bytes);
    }

    private ReadOnlySpan<byte> ReadHeader(ReadOnlySpan<byte> bytes)
    {
        _header[_headerBytes++] = bytes[0];
        if (_headerBytes < _header.Length)
            return bytes[1..];
        _bodyBytes = BinaryPrimitives.ReadUInt32LittleEndian(_header);
        _isIgnored = _bodyBytes is 0 or > MaxFrameBytes;
        _isBodyBegun = false;
        return bytes[1..];
    }

    private ReadOnlySpan<byte> ReadBody(ReadOnlySpan<byte> bytes)
    {
        if (!_isBodyBegun)
            ReadType(bytes[0]);
        var read = (int)Math.Min(_bodyBytes, (uint)bytes.Length);
        _bodyBytes -= (uint)read;
        if (_bodyBytes == 0)
            _headerBytes = 0;
        return bytes[read..];
    }

    private void ReadType(byte first)
    {
        _isBodyBegun = true;
        if (_hasGreeting)
            counters.Passed(first & 0x0f);
        else
            _isIgnored = first != GreetingBegin;
        _hasGreeting = true;
    }
}
