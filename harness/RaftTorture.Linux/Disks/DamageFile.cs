using System.Security.Cryptography;
using System.Text.RegularExpressions;
using RaftTorture.Scenarios;
using RaftTorture.Scenarios.Faults;

namespace RaftTorture.Linux.Disks;

/// <summary>Damages a file below a directory, at a random position, and flushes the change to the disk.</summary>
/// <remarks>Never follows a symbolic link, and spares files with several hard links: the other name may be outside the directory.</remarks>
/// <param name="Directory">The data directory of a stopped node.</param>
/// <param name="Damage">A flipped bit or a truncated end.</param>
/// <param name="Seed">Determines the file and the position.</param>
internal sealed record DamageFile(string Directory, DataDamage Damage, long Seed) : KernelQuery<DamageReport>
{
    /// <summary>The maximum number of bytes that are cut off a file.</summary>
    private const int LongestLossBytes = 4096;

    /// <summary>The name of lock files, which are spared because they hold no data.</summary>
    private const string Lock = "lock";

    /// <summary>Names of files that must not be damaged.</summary>
    public ImmutableArray<string> Spared { get; init; } = [];

    /// <summary>
    /// The files that may be damaged, as globs relative to the directory; empty for all. Zeros at the end of such a file are left alone,
    /// because many systems allocate their log in advance.
    /// </summary>
    public ImmutableArray<string> Globs { get; init; } = [];

    protected override string FileFailure => $"cannot damage {Directory}";

    protected override DamageReport Answer(KernelServices services)
    {
        var random = new SeededRandom(Seed);
        var files = DurableFiles();
        if (files.Length == 0)
            throw new KernelException($"{Directory} {Fault.Corrupt.NoData}{(Globs.IsEmpty ? "" : $" in {string.Join(", ", Globs)}")}");
        var path = files[random.Below(files.Length)];
        var (before, hashBefore) = Read(path);
        var used = Globs.IsEmpty ? before : UsedBytes(path);
        var offset = Damage == DataDamage.BitFlip ? FlipBit(path, used, ref random) : Truncate(path, used, ref random);
        var (after, hashAfter) = Read(path);
        return new DamageReport(Path.GetRelativePath(Directory, path), offset, before, after, hashBefore, hashAfter);
    }

    /// <summary>The files that can be damaged, which excludes empty ones. They are sorted, so that a seed repeats the choice.</summary>
    private string[] DurableFiles() => new DirectoryInfo(Directory).LinkTarget is not null ? [] :
    [
        .. DataFiles.Below(Directory)
            .Where(file => !Spared.Add(Lock).Contains(file.Name, StringComparer.OrdinalIgnoreCase) && file.Length > 0)
            .Select(file => file.FullName)
            .Where(path => Globs.IsEmpty || Globs.Any(glob => Matches(glob, Path.GetRelativePath(Directory, path))))
            .Where(path => !OperatingSystem.IsLinux() || SystemCalls.LinkCountOf(path) == 1)
            .Order(StringComparer.Ordinal),
    ];

    /// <summary>Whether a path matches a glob. <c>*</c> and <c>?</c> match within one name, <c>**</c> across directories.</summary>
    private static bool Matches(string glob, string path)
    {
        var pattern = Regex.Escape(glob)
            .Replace(@"\*\*/", "(.*/)?").Replace(@"\*\*", ".*").Replace(@"\*", "[^/]*").Replace(@"\?", "[^/]");
        return Regex.IsMatch(path.Replace(Path.DirectorySeparatorChar, '/'), $@"\A{pattern}\z", RegexOptions.NonBacktracking);
    }

    /// <summary>The length of a file without the zeros at its end; its whole length if it has nothing else.</summary>
    private static long UsedBytes(string path)
    {
        using var file = File.OpenRead(path);
        var block = new byte[1 << 16];
        var used = file.Length;
        for (int read; (read = file.Read(block)) > 0;)
        {
            if (block.AsSpan(0, read).LastIndexOfAnyExcept((byte)0) is >= 0 and var last)
                used = file.Position - read + last + 1;
        }

        return used;
    }

    private static long FlipBit(string path, long lengthBytes, ref SeededRandom random)
    {
        var offset = (long)(random.Bits() % (ulong)lengthBytes);
        using var file = new FileStream(path, FileMode.Open, FileAccess.ReadWrite);
        file.Position = offset;
        var flipped = (byte)(file.ReadByte() ^ (1 << random.Below(8)));
        file.Position = offset;
        file.WriteByte(flipped);
        file.Flush(flushToDisk: true);
        return offset;
    }

    private static long Truncate(string path, long lengthBytes, ref SeededRandom random)
    {
        var left = lengthBytes - 1 - random.Below((int)Math.Min(lengthBytes, LongestLossBytes));
        using var file = new FileStream(path, FileMode.Open, FileAccess.ReadWrite);
        file.SetLength(left);
        file.Flush(flushToDisk: true);
        return left;
    }

    private static (long LengthBytes, string Hash) Read(string path)
    {
        using var file = File.OpenRead(path);
        return (file.Length, Convert.ToHexStringLower(SHA256.HashData(file))[..12]);
    }
}

/// <summary>What changed in a file, as read back from it.</summary>
/// <param name="File">Its path relative to the directory.</param>
/// <param name="Offset">Where the damage begins, bytes.</param>
/// <param name="HashBefore">The first 12 digits of the SHA-256 before the damage; <paramref name="HashAfter"/> likewise.</param>
internal sealed record DamageReport(string File, long Offset, long BytesBefore, long BytesAfter, string HashBefore, string HashAfter);
