namespace RaftTorture.Replica.Storage;

/// <summary>A disk that replaces the flush of another disk, for example with a slower or a broken one.</summary>
/// <param name="flush">Called instead of each flush of a file.</param>
public sealed class FlushOverrideDisk(IDisk disk, Action<IDiskFile> flush) : DelegatingDisk(disk)
{
    public override IDiskFile Open(string name, long expectedBytes = 0) => new OtherFile(base.Open(name, expectedBytes), flush);

    private sealed class OtherFile(IDiskFile file, Action<IDiskFile> flush) : IDiskFile
    {
        public long LengthBytes => file.LengthBytes;

        public int Read(long offset, Span<byte> destination) => file.Read(offset, destination);

        public void Write(long offset, ReadOnlySpan<byte> bytes) => file.Write(offset, bytes);

        public void Truncate(long lengthBytes) => file.Truncate(lengthBytes);

        public void Flush() => flush(file);

        public void Dispose() => file.Dispose();
    }
}
