using System.Runtime.InteropServices;
using RaftTorture.Replica.Storage;

namespace RaftTorture.Simulation.Disks;

/// <summary>A file of <see cref="MemoryDisk"/>, with the part of it that would survive a power cut.</summary>
internal sealed class MemoryFile(MemoryDisk disk, long expectedBytes = 0)
{
    private const int MaxReservedBytes = 64 * 1024;
    private const int BlockBytes = 4 * 1024;

    private readonly List<byte> _written = new((int)Math.Min(expectedBytes + (expectedBytes / 16), MaxReservedBytes));

    /// <summary>
    /// The durable content is the written content up to <see cref="_sameBytes"/>, followed by these bytes. They are usually empty, because
    /// files grow at their end.
    /// </summary>
    private readonly List<byte> _durableRest = [];

    /// <summary>The changes since the last flush, in order.</summary>
    private readonly List<Change> _pending = [];

    /// <summary>The bytes of these changes, concatenated.</summary>
    private readonly List<byte> _pendingBytes = [];

    private int _sameBytes;
    private int _handlesGiven;
    private int? _liveHandle;

    private MemoryDisk Disk => disk;

    public bool IsOpen => _liveHandle is not null;

    public bool IsDurable => _pending.Count == 0;

    public long LengthBytes => _written.Count;

    /// <summary>Creates a file with durable content.</summary>
    public static MemoryFile Holding(MemoryDisk disk, byte[] content)
    {
        var file = new MemoryFile(disk);
        file.Become([.. content]);
        return file;
    }

    public IDiskFile Open()
    {
        if (IsOpen)
            throw new IOException("the file is open already");
        _liveHandle = ++_handlesGiven;
        return new Handle(this, _handlesGiven);
    }

    public void Close() => _liveHandle = null;

    public byte[] Read() => [.. _written];

    public void PowerCut() => Become(Durable());

    /// <summary>
    /// Each truncation and each sector of each write survives or is lost at random. A lost sector before a surviving one reads as zeros.
    /// </summary>
    public void PowerCut(Prng prng)
    {
        var sectorBytes = 1 << (int)prng.Between(3, 9); // Real disks do not tear writes below 512 bytes; smaller sectors are a harder test.
        var kept = Durable();
        var written = CollectionsMarshal.AsSpan(_pendingBytes);
        foreach (var (offset, lengthBytes) in _pending)
        {
            if (lengthBytes is { } length)
            {
                KeepSectors(kept, offset, written[..length], sectorBytes, prng);
                written = written[length..];
            }
            else if (prng.Between(0, 1) == 0 && offset < kept.Count)
            {
                kept.RemoveRange(offset, kept.Count - offset);
            }
        }

        Become(kept);
    }

    private static void KeepSectors(List<byte> kept, int offset, ReadOnlySpan<byte> bytes, int sectorBytes, Prng prng)
    {
        for (var from = 0; from < bytes.Length;)
        {
            var to = Math.Min(bytes.Length, ((offset + from) / sectorBytes + 1) * sectorBytes - offset);
            if (prng.Between(0, 1) == 0)
                Put(kept, offset + from, bytes[from..to]);
            from = to;
        }
    }

    private static void Put(List<byte> file, int offset, ReadOnlySpan<byte> bytes)
    {
        while (file.Count < offset)
            file.Add(0);
        var overwritten = Math.Min(bytes.Length, file.Count - offset);
        bytes[..overwritten].CopyTo(CollectionsMarshal.AsSpan(file)[offset..]);
        file.AddRange(bytes[overwritten..]);
    }

    private List<byte> Durable() => [.. _written.Slice(0, _sameBytes), .. _durableRest];

    /// <summary>Replaces the content, makes it durable, and invalidates the open handle.</summary>
    private void Become(List<byte> durable)
    {
        _written.Clear();
        _written.AddRange(durable);
        Flush();
        Close();
    }

    private void Write(int offset, ReadOnlySpan<byte> bytes)
    {
        LeaveDurable(offset);
        _pending.Add(new Change(offset, bytes.Length));
        _pendingBytes.AddRange(bytes);
        Put(_written, offset, bytes);
    }

    private void Truncate(int lengthBytes)
    {
        LeaveDurable(lengthBytes);
        _pending.Add(new Change(lengthBytes, null));
        if (lengthBytes < _written.Count)
            _written.RemoveRange(lengthBytes, _written.Count - lengthBytes);
    }

    /// <summary>Copies the durable content from this offset on, because the written content is about to change there.</summary>
    private void LeaveDurable(int offset)
    {
        if (offset >= _sameBytes)
            return;
        _durableRest.InsertRange(0, _written.Slice(offset, _sameBytes - offset));
        _sameBytes = offset;
    }

    /// <summary>Makes all written data durable.</summary>
    public void Flush()
    {
        _durableRest.Clear();
        _sameBytes = _written.Count;
        _pending.Clear();
        _pendingBytes.Clear();
    }

    /// <summary>A write, or, if the length is null, a truncation to the offset.</summary>
    private readonly record struct Change(int Offset, int? LengthBytes);

    private sealed class Handle(MemoryFile file, int number) : IDiskFile
    {
        public long LengthBytes => Live._written.Count;

        private MemoryFile Live => file._liveHandle == number ? file : throw new IOException("the file is closed, or its power was cut");

        private MemoryDisk Disk => Live.Disk;

        /// <summary>On a full disk, the file can still grow up to this offset.</summary>
        private long EndOfBlock => (LengthBytes + BlockBytes - 1) / BlockBytes * BlockBytes;

        public int Read(long offset, Span<byte> destination)
        {
            var content = CollectionsMarshal.AsSpan(Live._written);
            var available = content[(int)Math.Min(offset, content.Length)..];
            var readBytes = Math.Min(available.Length, destination.Length);
            available[..readBytes].CopyTo(destination);
            return readBytes;
        }

        public void Write(long offset, ReadOnlySpan<byte> bytes)
        {
            var fitting = Disk.IsFull ? bytes[..(int)Math.Clamp(EndOfBlock - offset, 0, bytes.Length)] : bytes;
            if (Disk.LetsWrite(out var fails))
                file.Write((int)offset, fitting);
            if (fails)
                throw Disk.PowerFailure();
            if (fitting.Length < bytes.Length)
                throw Disk.Inject("no space is left on the disk");
        }

        public void Truncate(long lengthBytes)
        {
            if (Disk.LetsWrite(out var fails))
                file.Truncate((int)lengthBytes);
            if (fails)
                throw Disk.PowerFailure();
        }

        public void Flush()
        {
            Disk.CheckFlush();
            if (!Disk.Lies)
                file.Flush();
        }

        public void Dispose()
        {
            if (file._liveHandle == number)
                file.Close();
        }
    }
}
