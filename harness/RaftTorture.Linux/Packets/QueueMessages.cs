using System.Buffers.Binary;

namespace RaftTorture.Linux.Packets;

/// <summary>The binary messages of <c>nfnetlink_queue</c>; see <c>linux/netfilter/nfnetlink_queue.h</c>.</summary>
internal static class QueueMessages
{
    public const int HeaderBytes = 20;
    public const int VerdictBytes = HeaderBytes + 12;

    private const int AttributeBytes = 4;
    private const ushort VerdictType = (3 << 8) | 1;
    private const ushort ConfigType = (3 << 8) | 2;
    private const ushort PacketType = 3 << 8;
    private const ushort ErrorType = 2;
    private const ushort Request = 1;
    private const ushort Acknowledge = 4;
    private const uint FailOpen = 1;
    private const byte CopyPacket = 2;

    /// <summary>Subscribes to a queue. The kernel acknowledges it.</summary>
    public static byte[] Bind(ushort queue) => Message(ConfigType, queue, (1, [1, 0, 0, 0]));

    /// <summary>
    /// Requests whole packets and a queue length, and lets packets pass unchanged when the queue is full. GSO, which delivers several packets as one, stays
    /// off: their checksums are missing, and a loss must affect a single packet.
    /// </summary>
    public static byte[] Configure(ushort queue, uint room) => Message(
        ConfigType, queue, (2, [.. Big(0xffff), CopyPacket]), (3, Big(room)), (4, Big(FailOpen)), (5, Big(FailOpen)));

    public static void WriteVerdict(Span<byte> message, ushort queue, uint packet, bool accept)
    {
        WriteHeader(message, VerdictBytes, VerdictType, Request, queue);
        WriteAttribute(message[HeaderBytes..], 2, 8);
        BinaryPrimitives.WriteUInt32BigEndian(message[(HeaderBytes + AttributeBytes)..], accept ? 1u : 0u);
        BinaryPrimitives.WriteUInt32BigEndian(message[(HeaderBytes + AttributeBytes + 4)..], packet);
    }

    /// <summary>Reads the error number of a reply: 0 for an acknowledgement, null if the message is not such a reply.</summary>
    public static int? ReadError(ReadOnlySpan<byte> message) =>
        message.Length >= HeaderBytes && TypeOf(message) == ErrorType ? -MemoryMarshal.Read<int>(message[16..]) : null;

    /// <summary>Reads the id and the bytes of a packet. False if the message contains none.</summary>
    public static bool TryReadPacket(ReadOnlySpan<byte> message, out uint id, out ReadOnlySpan<byte> payload)
    {
        id = 0;
        payload = default;
        if (message.Length < HeaderBytes || TypeOf(message) != PacketType)
            return false;
        for (var rest = message[HeaderBytes..]; rest.Length >= AttributeBytes;)
        {
            var length = MemoryMarshal.Read<ushort>(rest);
            if (length < AttributeBytes || length > rest.Length)
                return false;
            var value = rest[AttributeBytes..length];
            if (MemoryMarshal.Read<ushort>(rest[2..]) is 1)
                id = BinaryPrimitives.ReadUInt32BigEndian(value);
            else if (MemoryMarshal.Read<ushort>(rest[2..]) is 10)
                payload = value;
            rest = rest[Math.Min(Aligned(length), rest.Length)..];
        }

        return true;
    }

    private static ushort TypeOf(ReadOnlySpan<byte> message) => MemoryMarshal.Read<ushort>(message[4..]);

    private static byte[] Message(ushort type, ushort queue, params (ushort Type, byte[] Value)[] attributes)
    {
        var message = new byte[HeaderBytes + attributes.Sum(attribute => AttributeBytes + Aligned(attribute.Value.Length))];
        WriteHeader(message, message.Length, type, Request | Acknowledge, queue);
        var rest = message.AsSpan(HeaderBytes);
        foreach (var (kind, value) in attributes)
        {
            WriteAttribute(rest, kind, value.Length);
            value.CopyTo(rest[AttributeBytes..]);
            rest = rest[(AttributeBytes + Aligned(value.Length))..];
        }

        return message;
    }

    /// <summary>Netlink fields are in host byte order, netfilter fields in network byte order.</summary>
    private static void WriteHeader(Span<byte> message, int length, ushort type, ushort flags, ushort queue)
    {
        message[..HeaderBytes].Clear();
        MemoryMarshal.Write(message, length);
        MemoryMarshal.Write(message[4..], type);
        MemoryMarshal.Write(message[6..], flags);
        BinaryPrimitives.WriteUInt16BigEndian(message[18..], queue);
    }

    private static void WriteAttribute(Span<byte> message, ushort type, int valueBytes)
    {
        MemoryMarshal.Write(message, (ushort)(AttributeBytes + valueBytes));
        MemoryMarshal.Write(message[2..], type);
    }

    private static byte[] Big(uint value)
    {
        var bytes = new byte[4];
        BinaryPrimitives.WriteUInt32BigEndian(bytes, value);
        return bytes;
    }

    private static int Aligned(int length) => (length + 3) & ~3;
}
