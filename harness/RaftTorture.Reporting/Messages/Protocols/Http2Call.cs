using System.Buffers;
using System.Buffers.Binary;

namespace RaftTorture.Reporting.Messages.Protocols;

/// <summary>Collects the DATA of one HTTP/2 stream into its next gRPC message, or its plain body. The bytes may have gaps.</summary>
internal sealed class Http2Call(WireMessage head, bool isGrpc)
{
    /// <summary>A gRPC message begins with a compression flag and its length.</summary>
    private const int PrefixBytes = 5;

    /// <summary>The current message up to its first gap.</summary>
    private readonly ArrayBufferWriter<byte> _captured = new();
    private long _sentBytes;

    public WireMessage Head => head;

    public bool IsGrpc => isGrpc;

    /// <summary>The offset of the frame in which the current message began.</summary>
    public long Start { get; private set; }

    /// <summary>Whether a gap has hidden where the next message begins.</summary>
    public bool HasLostPlace { get; private set; }

    /// <summary>What is left of the prefix, and then of the message. A plain body ends only with its stream.</summary>
    public long BytesLeft => isGrpc ? SizeOf(_captured.WrittenSpan) - _sentBytes : long.MaxValue;

    /// <param name="captured">The start of the <paramref name="count"/> bytes that were sent.</param>
    public void Append(ReadOnlySpan<byte> captured, int count, long frameStart)
    {
        if (_sentBytes == 0)
            Start = frameStart;
        if (_captured.WrittenCount == _sentBytes)
            _captured.Write(captured);
        _sentBytes += count;
        if (_captured.WrittenCount < Math.Min(_sentBytes, PrefixBytes))
            LosePlace();
    }

    /// <returns>Null if the message has a gap, or is compressed.</returns>
    public byte[]? ReadPayload() => HasLostPlace || _captured.WrittenCount < _sentBytes || (isGrpc && _captured.WrittenSpan[0] != 0)
        ? null
        : _captured.WrittenSpan[(isGrpc ? PrefixBytes : 0)..].ToArray();

    public void Clear()
    {
        _captured.ResetWrittenCount();
        _sentBytes = 0;
    }

    public void LosePlace()
    {
        Clear();
        HasLostPlace = true;
    }

    /// <summary>Resumes at a frame that is exactly one message. Any other frame may be the middle of one.</summary>
    public void FindPlace(ReadOnlySpan<byte> frame, int length) => HasLostPlace &= !isGrpc || SizeOf(frame) != length;

    private static long SizeOf(ReadOnlySpan<byte> message) =>
        PrefixBytes + (message.Length < PrefixBytes ? 0L : BinaryPrimitives.ReadUInt32BigEndian(message[1..]));
}
