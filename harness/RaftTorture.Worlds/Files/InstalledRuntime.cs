namespace RaftTorture.Worlds.Files;

/// <summary>The .NET runtime of this process, with ASP.NET Core.</summary>
/// <param name="Root">The directory of <c>dotnet</c>.</param>
/// <param name="Version">Such as <c>11.0.1</c>.</param>
internal sealed record InstalledRuntime(string Root, string Version)
{
    private const string Core = "Microsoft.NETCore.App";
    private const string Web = "Microsoft.AspNetCore.App";

    /// <summary>Where the runtime is in an image. Microsoft's images use the same path.</summary>
    private const string Place = "/usr/share/dotnet";

    /// <summary>Libraries that are loaded by name at run time, for host name resolution and TLS.</summary>
    private static readonly string[] OpenedLater = ["libnss_files.so.2", "libnss_dns.so.2", "libresolv.so.2", "libssl.so.3", "libcrypto.so.3"];

    /// <returns>Null if there is none to copy: the harness is self-contained, or does not run on Linux.</returns>
    public static InstalledRuntime? Find()
    {
        var core = Path.GetDirectoryName(typeof(object).Assembly.Location);
        return OperatingSystem.IsLinux() && !string.IsNullOrEmpty(core) && Path.GetFileName(Path.GetDirectoryName(core)) == Core
            ? new InstalledRuntime(Path.GetFullPath(Path.Combine(core, "..", "..", "..")), Path.GetFileName(core))
            : null;
    }

    /// <summary>A root file system with <c>dotnet</c> and what it needs.</summary>
    /// <exception cref="ClusterException">A part of the runtime is not installed.</exception>
    public async Task<FileTree> TreeAsync(CancellationToken cancellation)
    {
        var tree = new FileTree();
        var parts = AddTo(tree, Place, withWeb: true);
        tree.AddLink("/usr/bin/dotnet", "../share/dotnet/dotnet");
        tree.AddBareRoot();
        await AddLibrariesAsync(tree, Root, Path.Combine(Root, "dotnet"), parts, cancellation);
        return tree;
    }

    /// <summary>Adds <c>dotnet</c> and the runtime below a directory, without the libraries of the operating system.</summary>
    /// <returns>The directories that were added.</returns>
    public string[] AddTo(FileTree tree, string place, bool withWeb)
    {
        string[] web = withWeb ? [SharedOf(Web, WebVersion())] : [];
        string[] parts = [SharedOf(Core, Version), .. web, Newest(Path.Combine(Root, "host", "fxr"))];
        foreach (var part in parts)
            tree.AddDirectory($"{place}/{Path.GetRelativePath(Root, part)}", part);
        tree.AddFile($"{place}/dotnet", Path.Combine(Root, "dotnet"));
        return parts;
    }

    /// <summary>A root file system with only the libraries that this process needs, for programs that bring their runtime.</summary>
    public static async Task<FileTree> LibrariesAsync(CancellationToken cancellation)
    {
        var tree = new FileTree();
        tree.AddBareRoot();
        await AddLibrariesAsync(tree, AppContext.BaseDirectory, Environment.ProcessPath!, [AppContext.BaseDirectory], cancellation);
        return tree;
    }

    /// <param name="root">The directory of the runtime, whose own libraries are left out.</param>
    /// <param name="host">The executable that loads the runtime.</param>
    private static async Task AddLibrariesAsync(FileTree tree, string root, string host, string[] parts, CancellationToken cancellation)
    {
        string[] natives = [host, .. parts.SelectMany(part => Directory.EnumerateFiles(part, "*.so"))];
        var needed = await SharedLibraries.NeededByAsync(natives, cancellation);
        var directory = Path.GetDirectoryName(needed.First(library => Path.GetFileName(library).StartsWith("libc.so", StringComparison.Ordinal)))!;
        var later = OpenedLater.Select(name => Path.Combine(directory, name)).Where(File.Exists).ToArray();
        foreach (var library in needed.Concat(later).Concat(await SharedLibraries.NeededByAsync(later, cancellation)))
        {
            if (!library.StartsWith(root, StringComparison.Ordinal))
                tree.AddInPlace(library);
        }
    }

    private string SharedOf(string framework, string version) => Path.Combine(Root, "shared", framework, version);

    /// <summary>Finds the installed version of ASP.NET Core, which may differ from that of the runtime.</summary>
    private string WebVersion()
    {
        if (Directory.Exists(SharedOf(Web, Version)))
            return Version;
        var all = Path.Combine(Root, "shared", Web);
        var major = Version.Split('.')[0] + ".";
        return Directory.Exists(all) && Directory.EnumerateDirectories(all, major + "*").Order(StringComparer.Ordinal).LastOrDefault() is { } other
            ? Path.GetFileName(other)
            : throw new ClusterException(
                $"the node needs ASP.NET Core {Version}, which is not installed here: apt-get install aspnetcore-runtime-{major}0");
    }

    private static string Newest(string directory) => Directory.EnumerateDirectories(directory).OrderBy(path => new Version(Path.GetFileName(path).Split('-')[0])).Last();
}
