using System.Formats.Tar;

namespace RaftTorture.Linux.Disks;

/// <summary>Keeps the files of nodes with holes for their zeros, because logs are often preallocated and mostly empty.</summary>
internal static class SparseFiles
{
    private const int BlockBytes = 64 << 10;

    /// <summary>Copies a regular file, with its permissions and its time.</summary>
    public static void Copy(FileInfo file, string copy)
    {
        using var source = SystemCalls.OpenForReading(file.FullName);
        using var target = File.OpenHandle(copy, FileMode.CreateNew, FileAccess.Write);
        foreach (var (offset, block) in BlocksWithData(source))
            RandomAccess.Write(target, block.Span, offset);
        RandomAccess.SetLength(target, file.Length);
        SetAttributes(target, file.UnixFileMode, file.LastWriteTimeUtc);
    }

    /// <summary>Copies a stream into an empty file.</summary>
    public static async Task WriteAsync(Stream source, SafeFileHandle target, CancellationToken cancellation)
    {
        var (block, offset) = (new byte[BlockBytes], 0L);
        for (int count; (count = await source.ReadAtLeastAsync(block, BlockBytes, false, cancellation)) > 0; offset += count)
        {
            if (HasData(block.AsSpan(0, count)))
                RandomAccess.Write(target, block.AsSpan(0, count), offset);
        }

        RandomAccess.SetLength(target, offset);
    }

    /// <summary>Extracts the regular files of a tar archive. Devices, pipes and symbolic links are left out.</summary>
    /// <exception cref="IOException">A file cannot be written, or its name leads out of the directory.</exception>
    public static async Task ExtractAsync(Stream tar, string directory, CancellationToken cancellation)
    {
        await using var reader = new TarReader(tar, leaveOpen: true);
        while (await reader.GetNextEntryAsync(copyData: false, cancellation) is { } entry)
        {
            if (entry.EntryType is TarEntryType.Directory)
                Directory.CreateDirectory(PathOf(entry.Name));
            var isSecondName = entry.EntryType is TarEntryType.HardLink && File.Exists(PathOf(entry.LinkName));
            if (!isSecondName && entry.EntryType is not (TarEntryType.RegularFile or TarEntryType.V7RegularFile))
                continue;
            Directory.CreateDirectory(Path.GetDirectoryName(PathOf(entry.Name))!);
            await using var linked = isSecondName ? File.OpenRead(PathOf(entry.LinkName)) : null;
            using var target = File.OpenHandle(PathOf(entry.Name), FileMode.Create, FileAccess.Write);
            await WriteAsync(linked ?? entry.DataStream ?? Stream.Null, target, cancellation);
            SetAttributes(target, entry.Mode, entry.ModificationTime.UtcDateTime);
        }

        string PathOf(string name)
        {
            var path = Path.GetFullPath(Path.Combine(directory, name));
            var isInside = path.StartsWith(Path.GetFullPath(directory) + Path.DirectorySeparatorChar, StringComparison.Ordinal);
            return isInside ? path : throw new IOException($"the archive has {name}, which is outside of {directory}");
        }
    }

    /// <summary>Frees the space of the zeros in a file, and of what was preallocated beyond its end. Its content stays the same.</summary>
    public static void FreeZeros(FileInfo file)
    {
        using var handle = File.OpenHandle(file.FullName, FileMode.Open, FileAccess.ReadWrite);
        RandomAccess.SetLength(handle, file.Length);
        if (!OperatingSystem.IsLinux() || file.Length < BlockBytes)
            return;

        // The last hole reaches past the end of the file, because the kernel only zeroes a block that a hole covers in part.
        var end = 0L;
        foreach (var (offset, block) in BlocksWithData(handle).Append((file.Length + BlockBytes, default)))
        {
            if (offset > end)
                SystemCalls.PunchHole(handle, end, offset - end);
            end = offset + block.Length;
        }

        File.SetLastWriteTimeUtc(handle, file.LastWriteTimeUtc);
    }

    /// <summary>Reads the blocks that are not all zeros. It skips holes, which may be far larger than the disk.</summary>
    private static IEnumerable<(long Offset, ReadOnlyMemory<byte> Block)> BlocksWithData(SafeFileHandle file)
    {
        var block = new byte[BlockBytes];
        var offset = 0L;
        while (SystemCalls.NextData(file, offset) is { } start && RandomAccess.Read(file, block, start) is > 0 and var count)
        {
            if (HasData(block.AsSpan(0, count)))
                yield return (start, block.AsMemory(0, count));
            offset = start + count;
        }
    }

    private static bool HasData(ReadOnlySpan<byte> block) => block.ContainsAnyExcept((byte)0);

    private static void SetAttributes(SafeFileHandle file, UnixFileMode mode, DateTime written)
    {
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(file, mode & ~(UnixFileMode.SetUser | UnixFileMode.SetGroup));
        File.SetLastWriteTimeUtc(file, written);
    }
}
