using System.Collections.Concurrent;

namespace RaftTorture.Linux.Disks;

/// <summary>The image file behind a loop disk. It shows what has reached the disk, whereas reading a file shows the page cache.</summary>
internal sealed class DiskImage(string device, string path) : IDisposable
{
    private static readonly int PageBytes = Environment.SystemPageSize;

    private readonly SafeFileHandle _image = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);

    public (int Major, int Minor) Device { get; } = SystemCalls.DeviceNumberOf(device);

    /// <summary>The files as they were at a power cut, until the disk is mounted again; otherwise null.</summary>
    public DiskSurvey? BeforePowerCut { get; set; }

    /// <summary>The pages of a file whose content is not on the disk, in their order. Nothing is flushed.</summary>
    public List<UnflushedPage> FindUnflushed(SafeFileHandle file)
    {
        if (SystemCalls.IsClean(file))
            return [];
        var (pages, extents, end) = (new List<UnflushedPage>(), ReadExtents(file), SystemCalls.EndOfData(file));
        var (cached, stored) = (new byte[PageBytes], new byte[PageBytes]);
        for (var offset = 0L; offset < end && RandomAccess.Read(file, cached, offset) is > 0 and var bytes; offset += PageBytes)
        {
            Array.Clear(stored);
            foreach (var (part, position) in Locate(extents, offset))
                RandomAccess.Read(_image, stored.AsSpan(part), position);
            if (!cached.AsSpan(0, bytes).SequenceEqual(stored.AsSpan(0, bytes)))
                pages.Add(new(offset, cached[..bytes], stored[..]));
        }

        return pages;
    }

    /// <summary>
    /// Leaves a file as a failed fsync does on ext4 (Rebello et al., ATC 2020): its pages are clean and have the new content, while the
    /// disk has the old. The next fsync therefore succeeds without them, unless they are written again.
    /// </summary>
    public void DropUnflushed(SafeFileHandle file)
    {
        var pages = FindUnflushed(file);
        SystemCalls.WriteBack(file, 0, 0);
        var extents = ReadExtents(file);
        foreach (var page in pages)
        {
            foreach (var (part, position) in Locate(extents, page.Offset))
                RandomAccess.Write(_image, page.Stored.AsSpan(part), position);
        }
    }

    public void Dispose() => _image.Dispose();

    /// <summary>Where the parts of a page are in the image. Pages must be asked for in their order.</summary>
    private static IEnumerable<(Range Part, long Position)> Locate(Queue<Extent> extents, long offset)
    {
        while (extents.TryPeek(out var first) && first.End <= offset)
            extents.Dequeue();
        return from extent in extents.TakeWhile(each => each.Start < offset + PageBytes)
               let start = Math.Max(extent.Start, offset)
               select ((int)(start - offset)..(int)Math.Min(extent.End - offset, PageBytes), extent.Position + start - extent.Start);
    }

    /// <summary>
    /// The ranges of a file that have been written to the disk (FS_IOC_FIEMAP). All other ranges read as zeros from the disk.
    /// </summary>
    private static Queue<Extent> ReadExtents(SafeFileHandle file)
    {
        const uint fiemap = 0xc020660b, delayedOrUnwritten = 0x2 | 0x4 | 0x800, inline = 0x200;
        const int headerBytes = 32, extentBytes = 56, batch = 64, foundAt = 20, wantedAt = 24, flagsAt = 40;
        var (extents, map) = (new Queue<Extent>(), new byte[headerBytes + (batch * extentBytes)]);
        BitConverter.TryWriteBytes(map.AsSpan(sizeof(long)), long.MaxValue);
        BitConverter.TryWriteBytes(map.AsSpan(wantedAt), batch);
        do
        {
            if (SystemCalls.Control(file, fiemap, map) != 0)
                throw SystemCalls.Failure("find the blocks of a file");
            for (var at = headerBytes; at < headerBytes + (BitConverter.ToInt32(map, foundAt) * extentBytes); at += extentBytes)
            {
                var start = BitConverter.ToInt64(map, at);
                var extent = new Extent(start, start + BitConverter.ToInt64(map, at + 16), Position: BitConverter.ToInt64(map, at + 8));
                if ((BitConverter.ToUInt32(map, at + flagsAt) & (delayedOrUnwritten | inline)) == 0)
                    extents.Enqueue(extent);
                BitConverter.TryWriteBytes(map, extent.End); // The next batch begins there.
            }
        }
        while (BitConverter.ToInt32(map, foundAt) == batch);
        return extents;
    }

    private readonly record struct Extent(long Start, long End, long Position);
}

/// <param name="Cached">What was written, up to the end of the file.</param>
/// <param name="Stored">What the disk has in its place.</param>
internal sealed record UnflushedPage(long Offset, byte[] Cached, byte[] Stored);

/// <summary>The images of the disks that <see cref="MakeLoopDisk"/> has made. No other disk is ever read or written.</summary>
internal sealed class DiskImages : IDisposable
{
    private readonly ConcurrentDictionary<string, DiskImage> _images = [];

    public void Open(string device, string path) => _images[device] = new DiskImage(device, path);

    /// <returns>Null if the path is on none of these disks.</returns>
    public DiskImage? Find(string path) => _images.Values.FirstOrDefault(image => image.Device == SystemCalls.DeviceOf(path));

    public void Close(string device)
    {
        if (_images.TryRemove(device, out var image))
            image.Dispose();
    }

    public void Dispose()
    {
        foreach (var device in _images.Keys)
            Close(device);
    }
}

/// <summary>Calls <see cref="DiskImage.DropUnflushed"/>. It does nothing unless the path is a file on a disk of the harness.</summary>
internal sealed record DropUnflushedPages(string Path) : KernelCommand
{
    protected override void Perform(KernelServices services)
    {
        using var file = File.Exists(Path) ? SystemCalls.TryOpenData(Path) : null;
        if (file is not null)
            services.Get<DiskImages>().Find(Path)?.DropUnflushed(file);
    }
}
