using System.Buffers.Binary;
using System.Numerics;

namespace RaftTorture.Linux.LinkProbes;

/// <summary>The content of a probe datagram: its probe run, its number, the time of sending, and a checksum.</summary>
/// <remarks>It has its own checksum because that of UDP is turned off. With UDP's checksum, corrupted datagrams would be dropped and counted as lost.</remarks>
internal readonly record struct Datagram(long Round, int Number, long SentAt)
{
    private const int SumBytes = 4;

    /// <summary>
    /// Writes the datagram into a buffer. The rest of the buffer contains random bytes, and the checksum covers them too, so that any
    /// flipped bit is detected.
    /// </summary>
    public void Write(Span<byte> bytes)
    {
        BinaryPrimitives.WriteInt64LittleEndian(bytes, Round);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[8..], SentAt);
        BinaryPrimitives.WriteInt32LittleEndian(bytes[16..], Number);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[^SumBytes..], SumOf(bytes[..^SumBytes]));
    }

    /// <summary>Reads a datagram; null if it was corrupted.</summary>
    public static Datagram? Read(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length < ProbeTrain.LeastBytes || BinaryPrimitives.ReadUInt32LittleEndian(bytes[^SumBytes..]) != SumOf(bytes[..^SumBytes]))
            return null;
        return new Datagram(
            BinaryPrimitives.ReadInt64LittleEndian(bytes), BinaryPrimitives.ReadInt32LittleEndian(bytes[16..]), BinaryPrimitives.ReadInt64LittleEndian(bytes[8..]));
    }

    public static Datagram Now(long round, int number) => new(round, number, Stopwatch.GetTimestamp());

    private static uint SumOf(ReadOnlySpan<byte> bytes)
    {
        var sum = uint.MaxValue;
        foreach (var each in bytes)
            sum = BitOperations.Crc32C(sum, each);
        return sum;
    }
}
