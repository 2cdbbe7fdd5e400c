using System.IO.Compression;

namespace RaftTorture.Checking.Formats;

/// <summary>Decompresses gzip, and refuses a truncated file, because half a history is a different history.</summary>
/// <remarks>
/// <see cref="GZipStream"/> takes a truncated file for a complete one, unless a switch is set for the whole process, which a package must
/// not do. So one byte is added to the file. After a complete file the decompressor stops at that byte, and otherwise it wants more.
/// </remarks>
internal sealed class Gzip : ForwardStream
{
    private readonly PaddedStream _packed;
    private readonly GZipStream _unpacked;

    public Gzip(Stream packed)
    {
        _packed = new PaddedStream(packed);
        _unpacked = new GZipStream(_packed, CompressionMode.Decompress);
    }

    /// <exception cref="InvalidDataException">The compressed data is damaged or truncated, or other data follows it.</exception>
    public override int Read(Span<byte> buffer)
    {
        var count = _unpacked.Read(buffer);
        var hasStopped = count == 0 && !buffer.IsEmpty;
        return hasStopped == _packed.HasEnded ? count : throw new InvalidDataException();
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
            _unpacked.Dispose();
        base.Dispose(disposing);
    }

    private sealed class PaddedStream(Stream inner) : ForwardStream
    {
        public bool HasEnded { get; private set; }

        public override int Read(Span<byte> buffer)
        {
            if (HasEnded)
                throw new InvalidDataException();
            if (inner.Read(buffer) is > 0 and var count)
                return count;
            HasEnded = true;
            buffer[0] = 0xFF;
            return 1;
        }
    }
}
