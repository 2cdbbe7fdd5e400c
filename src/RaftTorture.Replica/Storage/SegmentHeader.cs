namespace RaftTorture.Replica.Storage;

/// <summary>The header of a log segment. See <see cref="StorageFormat"/>.</summary>
/// <param name="Incarnation">The id of the data directory, which detects files from another directory.</param>
/// <param name="PreviousBytes">Length of the previous segment when it was closed, which detects that its end was lost.</param>
internal readonly record struct SegmentHeader(long Segment, Incarnation Incarnation, long PreviousBytes)
{
    public const int SizeBytes = 36;

    private const int ChecksumAt = SizeBytes - sizeof(uint);

    public void Write(Span<byte> output)
    {
        StorageFormat.LogMagic.CopyTo(output);
        BinaryPrimitives.WriteUInt32LittleEndian(output[4..], StorageFormat.LogVersion);
        BinaryPrimitives.WriteInt64LittleEndian(output[8..], Segment);
        BinaryPrimitives.WriteUInt64LittleEndian(output[16..], Incarnation.Value);
        BinaryPrimitives.WriteInt64LittleEndian(output[24..], PreviousBytes);
        BinaryPrimitives.WriteUInt32LittleEndian(output[ChecksumAt..], Crc32C.Of(output[..ChecksumAt]));
    }

    /// <summary>Reads the header of a file; null if it is missing or damaged.</summary>
    /// <exception cref="UnsupportedLogException">The header is valid, but from a newer release.</exception>
    public static SegmentHeader? TryRead(ReadOnlySpan<byte> file, string path)
    {
        if (file.Length < SizeBytes || !file.StartsWith(StorageFormat.LogMagic))
            return null;
        if (Crc32C.Of(file[..ChecksumAt]) != BinaryPrimitives.ReadUInt32LittleEndian(file[ChecksumAt..]))
            return null;
        var version = BinaryPrimitives.ReadUInt32LittleEndian(file[4..]);
        if (version != StorageFormat.LogVersion)
            throw new UnsupportedLogException(
                $"{path}: log version {version} was written by a newer release; this one reads version {StorageFormat.LogVersion}: start the newer release");
        return new SegmentHeader(
            BinaryPrimitives.ReadInt64LittleEndian(file[8..]),
            new Incarnation(BinaryPrimitives.ReadUInt64LittleEndian(file[16..])),
            BinaryPrimitives.ReadInt64LittleEndian(file[24..]));
    }
}
