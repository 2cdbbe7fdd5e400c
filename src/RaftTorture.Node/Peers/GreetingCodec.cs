using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using RaftTorture.Node.Options;
using RaftTorture.Replica.Storage;
using RaftTorture.Replica.Wire;

namespace RaftTorture.Node.Peers;

/// <summary>
/// The encoding of a <see cref="Greeting"/>, the first frame on a peer connection. Integers are little-endian.
/// <code>"RTP" · version (1 byte) · id (4) · incarnation (8) · address length (2) · address, UTF-8 · cluster id, UTF-8, to the end</code>
/// </summary>
internal static class GreetingCodec
{
    /// <summary>Maximum size of the frame's body. A node buffers no more than this before it knows the caller.</summary>
    public const int MaxBytes = 4096;

    private const byte Version = 2;
    private const int FixedBytes = 3 + sizeof(byte) + sizeof(int) + sizeof(ulong) + sizeof(ushort);

    private static ReadOnlySpan<byte> Magic => "RTP"u8;

    /// <summary>The whole frame, including its length.</summary>
    public static byte[] Write(Greeting greeting)
    {
        var address = Encoding.UTF8.GetBytes(greeting.Address is { } endpoint ? $"{endpoint.Host}:{endpoint.Port}" : "");
        var cluster = Encoding.UTF8.GetBytes(greeting.ClusterId);
        var frame = new byte[FrameReader.HeaderBytes + FixedBytes + address.Length + cluster.Length];
        BinaryPrimitives.WriteInt32LittleEndian(frame, frame.Length - FrameReader.HeaderBytes);
        var body = frame.AsSpan(FrameReader.HeaderBytes);
        Magic.CopyTo(body);
        body[3] = Version;
        BinaryPrimitives.WriteInt32LittleEndian(body[4..], greeting.From.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(body[8..], greeting.Incarnation.Value);
        BinaryPrimitives.WriteUInt16LittleEndian(body[16..], (ushort)address.Length);
        address.CopyTo(body[FixedBytes..]);
        cluster.CopyTo(body[(FixedBytes + address.Length)..]);
        return frame;
    }

    /// <summary>Reads the greeting from the front of the buffer; null if it is incomplete.</summary>
    /// <exception cref="FormatException">This is not a greeting. An invalid length is detected before the rest has arrived.</exception>
    public static Greeting? TryRead(ref ReadOnlySequence<byte> buffer)
    {
        if (buffer.Length < FrameReader.HeaderBytes)
            return null;
        Span<byte> header = stackalloc byte[FrameReader.HeaderBytes];
        buffer.Slice(0, FrameReader.HeaderBytes).CopyTo(header);
        var lengthBytes = BinaryPrimitives.ReadUInt32LittleEndian(header);
        if (lengthBytes is < FixedBytes or > MaxBytes)
            throw new FormatException($"the caller does not speak the peer protocol: it begins with a frame of {lengthBytes} bytes");
        return FrameReader.TryReadFrame(ref buffer, out var frame) ? Read(frame.ToArray()) : null;
    }

    private static Greeting Read(ReadOnlySpan<byte> body)
    {
        if (!body.StartsWith(Magic))
            throw new FormatException("the caller does not speak the peer protocol");
        if (body[3] != Version)
            throw new FormatException($"the caller speaks version {body[3]} of the peer protocol, this node version {Version}: run the same release everywhere");
        var addressBytes = BinaryPrimitives.ReadUInt16LittleEndian(body[16..]);
        if (addressBytes > body.Length - FixedBytes)
            throw new FormatException("the caller's address is longer than its greeting");
        var address = Encoding.UTF8.GetString(body.Slice(FixedBytes, addressBytes));
        return new Greeting(
            new NodeId(BinaryPrimitives.ReadInt32LittleEndian(body[4..])),
            new Incarnation(BinaryPrimitives.ReadUInt64LittleEndian(body[8..])),
            address.Length == 0 ? null : OptionText.HostAndPort(address),
            Encoding.UTF8.GetString(body[(FixedBytes + addressBytes)..]));
    }
}

/// <summary>The handshake: the first frame that a node sends on a connection to a peer.</summary>
/// <param name="From">The sender.</param>
/// <param name="Incarnation">The id of its data directory, which changes when the disk is wiped.</param>
/// <param name="Address">
/// The sender's listening address, or null. A joining node needs it to reply to a leader whose address it does not know yet.
/// </param>
internal sealed record Greeting(NodeId From, Incarnation Incarnation, DnsEndPoint? Address, string ClusterId);
