using RaftTorture.Replica.Storage;

namespace RaftTorture.Lockstep.Tests;

/// <summary>Reports the file and the size of each write, as the tracer does.</summary>
internal sealed class WriteLoggingDisk(IDisk disk, Action<string, int> log) : IDisk
{
    public string Describe(string name) => disk.Describe(name);

    public IReadOnlyList<string> List() => disk.List();

    public IDiskFile Open(string name, long expectedBytes = 0) =>
        new LoggingFile(disk.Open(name, expectedBytes), bytes => log(name, bytes));

    public void Rename(string from, string to) => disk.Rename(from, to);

    public void Delete(string name) => disk.Delete(name);

    private sealed class LoggingFile(IDiskFile file, Action<int> log) : IDiskFile
    {
        public long LengthBytes => file.LengthBytes;

        public int Read(long offset, Span<byte> destination) => file.Read(offset, destination);

        public void Write(long offset, ReadOnlySpan<byte> bytes)
        {
            file.Write(offset, bytes);
            log(bytes.Length);
        }

        public void Truncate(long lengthBytes) => file.Truncate(lengthBytes);

        public void Flush() => file.Flush();

        public void Dispose() => file.Dispose();
    }
}
