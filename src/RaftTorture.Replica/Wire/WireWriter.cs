using System.Buffers;

namespace RaftTorture.Replica.Wire;

/// <summary>Writes fixed-size little-endian fields, for <see cref="WireReader"/>.</summary>
internal readonly struct WireWriter(IBufferWriter<byte> output)
{
    public void Byte(byte value)
    {
        output.GetSpan(1)[0] = value;
        output.Advance(1);
    }

    public void Bool(bool value) => Byte(value ? (byte)1 : (byte)0);

    public void Int32(int value)
    {
        BinaryPrimitives.WriteInt32LittleEndian(output.GetSpan(sizeof(int)), value);
        output.Advance(sizeof(int));
    }

    public void Int64(long value)
    {
        BinaryPrimitives.WriteInt64LittleEndian(output.GetSpan(sizeof(long)), value);
        output.Advance(sizeof(long));
    }

    /// <summary>Writes a disk id, or 0 for none. Disk ids are random 64-bit numbers, so in practice none is 0.</summary>
    public void Disk(ulong? number) => Int64(unchecked((long)(number ?? 0)));

    /// <summary>A byte array, preceded by its length (4 bytes).</summary>
    public void Blob(ReadOnlySpan<byte> bytes)
    {
        Int32(bytes.Length);
        output.Write(bytes);
    }
}
