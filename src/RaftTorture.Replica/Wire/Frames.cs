using System.Buffers;

namespace RaftTorture.Replica.Wire;

/// <summary>Splits a byte stream into frames: length (4 bytes, unsigned, little-endian), then that many bytes.</summary>
public static class FrameReader
{
    public const int HeaderBytes = sizeof(uint);

    /// <summary>
    /// Maximum size of a frame's body. Large enough for every valid message, and a limit on what a stray sender can make a node buffer.
    /// </summary>
    public const int MaxFrameBytes = 64 * 1024 * 1024;

    /// <summary>Removes one complete frame from the buffer. Returns false and removes nothing if the frame is incomplete.</summary>
    /// <exception cref="FormatException">
    /// The length exceeds the limit. The stream is not from a RaftTorture node or is out of sync, and must be closed.
    /// </exception>
    public static bool TryReadFrame(ref ReadOnlySequence<byte> buffer, out ReadOnlySequence<byte> frame)
    {
        frame = default;
        if (buffer.Length < HeaderBytes)
            return false;

        var lengthBytes = ReadLength(buffer);
        if (buffer.Length - HeaderBytes < lengthBytes)
            return false;

        frame = buffer.Slice(HeaderBytes, lengthBytes);
        buffer = buffer.Slice(frame.End);
        return true;
    }

    private static uint ReadLength(in ReadOnlySequence<byte> buffer)
    {
        Span<byte> header = stackalloc byte[HeaderBytes];
        buffer.Slice(0, HeaderBytes).CopyTo(header);
        var lengthBytes = BinaryPrimitives.ReadUInt32LittleEndian(header);
        return lengthBytes <= MaxFrameBytes
            ? lengthBytes
            : throw new FormatException(
                $"frame: the length must be at most {MaxFrameBytes} bytes; got {lengthBytes}. Is the peer a RaftTorture node?");
    }
}

/// <summary>Writes messages as frames for <see cref="FrameReader"/>. Each stream has its own writer, which reuses its buffer.</summary>
public sealed class FrameWriter
{
    private readonly ArrayBufferWriter<byte> _body = new();

    /// <exception cref="InvalidOperationException">The message is too large for a frame. The sender must split it.</exception>
    public void Write(Message message, IBufferWriter<byte> output)
    {
        _body.ResetWrittenCount();
        MessageCodec.Encode(message, _body);
        if (_body.WrittenCount > FrameReader.MaxFrameBytes)
            throw new InvalidOperationException($"a message of {_body.WrittenCount} bytes does not fit in a frame of {FrameReader.MaxFrameBytes}");

        BinaryPrimitives.WriteUInt32LittleEndian(output.GetSpan(FrameReader.HeaderBytes), (uint)_body.WrittenCount);
        output.Advance(FrameReader.HeaderBytes);
        output.Write(_body.WrittenSpan);
    }
}
