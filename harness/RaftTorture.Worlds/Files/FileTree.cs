using System.Formats.Tar;
using System.Security.Cryptography;
using System.Text;

namespace RaftTorture.Worlds.Files;

/// <summary>The files of an image or of a build context, by their paths there.</summary>
/// <remarks>Equal trees produce identical archives, because entries have no timestamps and are owned by root.</remarks>
internal sealed class FileTree
{
    private const UnixFileMode Readable = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead;
    private const UnixFileMode Runnable = Readable | UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;
    private const UnixFileMode Everybody = Runnable | UnixFileMode.GroupWrite | UnixFileMode.OtherWrite | UnixFileMode.StickyBit;

    private readonly SortedDictionary<string, Leaf> _leaves = new(StringComparer.Ordinal);

    /// <param name="Text">The content of a file, or the target of a link.</param>
    /// <param name="Source">The file of this machine that is copied instead, with links followed; null if there is none.</param>
    private sealed record Leaf(TarEntryType Type, string Text = "", string? Source = null)
    {
        public Stream Open() => Source is null ? new MemoryStream(Encoding.UTF8.GetBytes(Text)) : File.OpenRead(Source);
    }

    public void AddFile(string place, string source) => _leaves[Relative(place)] = new(TarEntryType.RegularFile, Source: source);

    public void AddDirectory(string place, string source)
    {
        foreach (var file in Directory.EnumerateFiles(source, "*", SearchOption.AllDirectories))
            AddFile($"{place}/{Path.GetRelativePath(source, file)}", file);
    }

    public void AddText(string place, string content) => _leaves[Relative(place)] = new(TarEntryType.RegularFile, content);

    public void AddLink(string place, string target) => _leaves[Relative(place)] = new(TarEntryType.SymbolicLink, target);

    /// <summary>Adds a directory like <c>/tmp</c>, writable for everybody.</summary>
    public void AddOpenDirectory(string place) => _leaves[Relative(place)] = new(TarEntryType.Directory);

    /// <summary>A hash of all paths and contents: 12 hexadecimal digits.</summary>
    public string Hash()
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var (place, leaf) in _leaves)
        {
            using var content = leaf.Open();
            hash.AppendData(Encoding.UTF8.GetBytes($"{leaf.Type} {place}\0"));
            hash.AppendData(SHA256.HashData(content));
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset())[..12];
    }

    public async Task WriteAsync(Stream archive, CancellationToken cancellation)
    {
        await using var writer = new TarWriter(archive, TarEntryFormat.Pax, leaveOpen: true);
        foreach (var (place, leaf) in _leaves)
        {
            var entry = EntryOf(place, leaf);
            await using var content = entry.DataStream;
            await writer.WriteEntryAsync(entry, cancellation);
        }
    }

    /// <summary>Writes the archive to a temporary file and returns a stream at its start. Disposing the stream deletes the file.</summary>
    public async Task<Stream> PackAsync(CancellationToken cancellation)
    {
        var archive = new FileStream(Path.Combine(Path.GetTempPath(), $"raft-torture-{Guid.NewGuid():n}.tar"), new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.ReadWrite,
            Options = FileOptions.DeleteOnClose | FileOptions.Asynchronous,
        });
        try
        {
            await WriteAsync(archive, cancellation);
            archive.Position = 0;
            return archive;
        }
        catch
        {
            await archive.DisposeAsync();
            throw;
        }
    }

    private static PaxTarEntry EntryOf(string place, Leaf leaf)
    {
        var entry = new PaxTarEntry(leaf.Type, place) { Mode = Everybody, ModificationTime = DateTimeOffset.UnixEpoch };
        if (leaf.Type == TarEntryType.SymbolicLink)
            entry.LinkName = leaf.Text;
        if (leaf.Type == TarEntryType.RegularFile)
            (entry.DataStream, entry.Mode) = (leaf.Open(), leaf.Source is { } file && IsRunnable(file) ? Runnable : Readable);
        return entry;
    }

    private static bool IsRunnable(string file) => OperatingSystem.IsWindows() || (File.GetUnixFileMode(file) & UnixFileMode.UserExecute) != 0;

    private static string Relative(string place) => place.TrimStart('/');
}

/// <summary>Copies files into an image in which <c>/bin</c>, <c>/sbin</c>, <c>/lib</c> and <c>/lib64</c> are links into <c>/usr</c>.</summary>
/// <remarks>
/// Debian, Fedora and Arch have this layout. Files must go below <c>/usr</c>, because a path through a link would replace the link.
/// </remarks>
internal static class UsrMerge
{
    private static readonly string[] Links = ["bin", "sbin", "lib", "lib64"];

    /// <summary>The path of the file below <c>/usr</c>.</summary>
    public static string PlaceOf(string path) => Links.Any(link => path.StartsWith($"/{link}/", StringComparison.Ordinal)) ? $"/usr{path}" : path;

    /// <summary>Adds a file at its own path, below a directory that becomes the root.</summary>
    public static void AddInPlace(this FileTree tree, string path, string root = "") => tree.AddFile(root + PlaceOf(path), path);

    /// <summary>Adds the parts of a root file system that belong to no program.</summary>
    public static void AddBareRoot(this FileTree tree)
    {
        foreach (var link in Links)
            tree.AddLink(link, $"usr/{link}");
        tree.AddOpenDirectory("/tmp");
        tree.AddText("/etc/passwd", "root:x:0:0:root:/:/none\n");
        tree.AddText("/etc/group", "root:x:0:\n");
        tree.AddText("/etc/nsswitch.conf", "hosts: files dns\n");
    }
}
