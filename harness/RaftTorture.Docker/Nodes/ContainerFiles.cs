using System.Formats.Tar;
using System.Globalization;
using System.Text;
using RaftTorture.Docker.Disks;
using RaftTorture.Linux.Disks;

namespace RaftTorture.Docker.Nodes;

/// <summary>Reads and writes the files of a container that does not run. The engine maps owners for a remapped user namespace.</summary>
internal sealed class ContainerFiles(ContainerEngine engine, string container)
{
    public const UnixFileMode ForEverybody = (UnixFileMode)0b111_111_111;

    private const UnixFileMode ForOwner = (UnixFileMode)0b111_000_000;

    /// <summary>Creates the data directory, or makes the container's user its owner.</summary>
    /// <remarks>
    /// The entry point of an image that starts as root may switch to any user. So a new directory is world-writable, and a directory that
    /// the image already has is left unchanged.
    /// </remarks>
    /// <param name="user">As <c>docker run --user</c> takes it; null or empty for root.</param>
    /// <exception cref="ClusterException">The image has no such user or group.</exception>
    public async Task GrantDataAsync(DataLayout data, string? user, CancellationToken cancellation)
    {
        var (uid, gid) = string.IsNullOrEmpty(user)
            ? (0, 0)
            : ContainerUser.Resolve(user, await ReadAsync("/etc/passwd", cancellation), await ReadAsync("/etc/group", cancellation));
        if (uid == 0 && data.Subdirectory == "")
            return;
        var directory = new PaxTarEntry(TarEntryType.Directory, Path.GetFileName(data.Path))
        {
            Uid = uid,
            Gid = gid,
            Mode = uid == 0 ? ForEverybody : ForOwner,
        };
        await PutAsync(data.Path, directory, cancellation);
    }

    /// <summary>Replaces a file by one that everybody may read.</summary>
    public Task WriteAsync(string path, string text, CancellationToken cancellation) => PutAsync(
        path,
        new PaxTarEntry(TarEntryType.RegularFile, Path.GetFileName(path)) { DataStream = new MemoryStream(Encoding.UTF8.GetBytes(text)) },
        cancellation);

    /// <summary>Copies the regular files of a directory to this machine, unless it is missing.</summary>
    /// <exception cref="DockerApiException">The engine refuses.</exception>
    /// <exception cref="IOException">The target cannot be written.</exception>
    public async Task CopyOutAsync(string path, string target, CancellationToken cancellation)
    {
        var scratch = Directory.CreateDirectory($"{target}.partial").FullName;
        try
        {
            await using var tar = File.Create(Path.Combine(scratch, "archive"), bufferSize: 1 << 16, FileOptions.DeleteOnClose);
            if (!await TryGetAsync(path, archive => SparseFiles.WriteAsync(archive, tar.SafeFileHandle, cancellation), cancellation))
                return;
            var files = Directory.CreateDirectory(Path.Combine(scratch, "files")).FullName;
            await SparseFiles.ExtractAsync(tar, files, cancellation);
            Directory.Move(Path.Combine(files, Path.GetFileName(path)), target);
        }
        finally
        {
            Directory.Delete(scratch, recursive: true);
        }
    }

    /// <returns>Empty if there is no such file.</returns>
    private async Task<string> ReadAsync(string path, CancellationToken cancellation)
    {
        using var tar = new MemoryStream();
        if (!await TryGetAsync(path, archive => archive.CopyToAsync(tar, cancellation), cancellation))
            return "";
        tar.Position = 0;
        await using var reader = new TarReader(tar);
        using var text = new StreamReader((await reader.GetNextEntryAsync(copyData: true, cancellation))?.DataStream ?? Stream.Null);
        return await text.ReadToEndAsync(cancellation);
    }

    /// <remarks>
    /// The archive is copied first, because the tar reader reads zero bytes for an empty file, which Docker.DotNet's stream mistakes for
    /// its end.
    /// </remarks>
    private async Task<bool> TryGetAsync(string path, Func<Stream, Task> copyAsync, CancellationToken cancellation)
    {
        try
        {
            var archive = await engine.Api.Containers.GetArchiveFromContainerAsync(
                container, new ContainerPathStatParameters { Path = path }, statOnly: false, cancellation);
            await using var response = archive.Stream!;
            await copyAsync(response);
            return true;
        }
        catch (DockerContainerNotFoundException)
        {
            return false;
        }
    }

    private async Task PutAsync(string path, TarEntry entry, CancellationToken cancellation)
    {
        using var tar = new MemoryStream();
        await using (var writer = new TarWriter(tar, leaveOpen: true))
            await writer.WriteEntryAsync(entry, cancellation);
        tar.Position = 0;
        var parent = new CopyToContainerParameters { Path = path[..(path.LastIndexOf('/') + 1)] };
        await engine.Api.Containers.ExtractArchiveToContainerAsync(container, parent, tar, cancellation);
    }
}

/// <summary>Finds the ids of a container's user as the engine does.</summary>
internal static class ContainerUser
{
    /// <param name="user">A name or a number, perhaps with a group after a colon.</param>
    /// <param name="passwd">The content of the image's <c>/etc/passwd</c>.</param>
    /// <param name="groups">The content of its <c>/etc/group</c>.</param>
    /// <exception cref="ClusterException">The image has no such user or group.</exception>
    public static (int Uid, int Gid) Resolve(string user, string passwd, string groups)
    {
        var (name, group) = user.Split(':', 2) is [var left, var right] ? (left, right) : (user, "");
        var account = Find(passwd, name);
        var uid = Number(name) ?? Number(account?[2]) ?? (name is "root" or "" ? 0 : throw Missing("user", name));
        var gid =
            group == "" ? Number(account?[3]) ?? 0 : Number(group) ?? Number(Find(groups, group)?[2]) ?? throw Missing("group", group);
        return (uid, gid);
    }

    /// <summary>The supplementary groups: those that list the user, unless it is named with a group, and the added ones.</summary>
    /// <exception cref="ClusterException">The image lacks one of the added groups.</exception>
    public static int[] FindGroups(string user, IEnumerable<string> added, string passwd, string groups)
    {
        var name = user.Contains(':') ? null : Find(passwd, user)?[0];
        var memberships = groups.Split('\n').Select(line => line.Split(':'))
            .Where(fields => fields.Length > 3 && fields[3].Split(',').Contains(name))
            .Select(fields => Number(fields[2]));
        return [.. memberships.OfType<int>(), .. added.Select(group => Resolve($"0:{group}", passwd, groups).Gid)];
    }

    /// <summary>The home directory of a user; the root if the image has no such user.</summary>
    public static string HomeOf(int uid, string passwd) => Find(passwd, $"{uid}") is [_, _, _, _, _, var home, ..] ? home : "/";

    private static string[]? Find(string table, string key) =>
        table.Split('\n').Select(line => line.Split(':'))
            .FirstOrDefault(fields => fields.Length > 3 && (fields[0] == key || fields[2] == key));

    private static int? Number(string? text) => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var id) ? id : null;

    private static ClusterException Missing(string what, string name) =>
        new($"the image of the nodes has no {what} '{name}': name another one, or give its numeric id");
}
