using System.Text.Json;
using System.Text.Json.Nodes;

namespace RaftTorture.Worlds.Files;

/// <summary>A program and its directory: a .NET assembly or an executable.</summary>
/// <param name="Directory">May contain other programs too.</param>
/// <param name="Program">The file name of the assembly or executable.</param>
internal sealed record Application(string Directory, string Program)
{
    /// <summary>
    /// The assembly of the test package, which serves as the agent. It shares a directory with the user's test files, so only the few files
    /// that it needs are copied. Otherwise every build of the tests would produce a new image.
    /// </summary>
    public const string OfTests = "RaftTorture.Testing.dll";

    /// <summary>
    /// The environment variable that names an unpacked Linux release, for when this program is built for another OS or processor.
    /// </summary>
    public const string ArchiveVariable = "RAFTTORTURE_LINUX_ARCHIVE";

    private static readonly string[] PartsOfTests =
        [OfTests, "RaftTorture.Linux.dll", "RaftTorture.Running.dll", "RaftTorture.Scenarios.dll", "RaftTorture.Checking.dll"];

    /// <param name="path">The assembly or executable. For an executable that only starts the assembly beside it, the assembly is used.</param>
    /// <exception cref="ClusterException">There is no such file.</exception>
    public static Application At(string path)
    {
        if (!File.Exists(path))
            throw new ClusterException($"{path} is missing: build it, or correct the path");
        var name = Path.GetFileName(path);
        var assembly = name.EndsWith(".dll", StringComparison.OrdinalIgnoreCase) ? name : $"{Bare(name)}.dll";
        var directory = Path.GetDirectoryName(Path.GetFullPath(path))!;
        return new Application(directory, File.Exists(Path.Combine(directory, assembly)) ? assembly : name);
    }

    /// <summary>Whether it needs the .NET runtime. An executable and a self-contained program do not.</summary>
    public bool NeedsDotnet => IsAssembly && !IsSelfContained;

    /// <summary>The same program in a build that runs on another machine.</summary>
    /// <param name="platform">The platform of that machine, such as <c>linux-arm64</c>.</param>
    /// <param name="archive">The folder of an unpacked archive for that platform; null if the user has named none.</param>
    /// <exception cref="ClusterException">It is compiled for another platform, and the archive is missing or does not fit.</exception>
    public Application For(string platform, string? archive)
    {
        if (Platform is not { } own || own == platform)
            return this;
        var other = archive is null ? null : new Application(Path.GetFullPath(archive), Program);
        return other?.Platform == platform ? other : throw new ClusterException(
            $"the nodes run on {platform}, but {Program} is built for {own}: unpack raft-torture-{platform}.tar.gz, "
            + $"and set {ArchiveVariable} to its folder{(archive is null ? "" : $" ({archive} does not contain that build)")}");
    }

    /// <inheritdoc cref="For(string, string?)"/>
    public Application For(string platform) => For(platform, Archive);

    /// <summary>The folder that <see cref="ArchiveVariable"/> names; null if none.</summary>
    public static string? Archive => Environment.GetEnvironmentVariable(ArchiveVariable) is { Length: > 0 } folder ? folder : null;

    /// <summary>The path of the harness's assembly: that of the test package in a test, and otherwise that of the command.</summary>
    public static string HarnessBesideThis =>
        new[] { OfTests, "raft-torture.dll" }.Select(name => Path.Combine(AppContext.BaseDirectory, name)).FirstOrDefault(File.Exists)
        ?? Path.Combine(AppContext.BaseDirectory, "raft-torture.dll");

    /// <summary>The command that starts it if its files are in <paramref name="place"/>.</summary>
    public IReadOnlyList<string> CommandIn(string place) => NeedsDotnet ? ["dotnet", $"{place}/{Program}"] : [$"{place}/{Executable}"];

    /// <summary>Adds its files to a tree: those in its dependency list (<c>.deps.json</c>), or the whole directory if it has none.</summary>
    public void AddTo(FileTree tree, string place)
    {
        if (Program == OfTests)
        {
            foreach (var part in PartsOfTests)
                tree.AddFile($"{place}/{part}", Path.Combine(Directory, part));
            AddPlainRuntimeConfig(tree, place);
            return;
        }

        if (!IsAssembly || !File.Exists(DependencyList))
        {
            tree.AddDirectory(place, Directory);
            return;
        }

        string[] own = [Program, Path.GetFileName(DependencyList), Path.GetFileName(RuntimeConfig), NeedsDotnet ? Program : Executable];
        foreach (var file in own.Concat(NamedIn(DependencyList)).Where(file => File.Exists(Path.Combine(Directory, file))))
            tree.AddFile($"{place}/{file}", Path.Combine(Directory, file));
    }

    /// <summary>Adds a runtime configuration that lets the program run as an agent without ASP.NET Core and ICU.</summary>
    public void AddPlainRuntimeConfig(FileTree tree, string place) => tree.AddText(
        $"{place}/{Path.GetFileName(RuntimeConfig)}",
        $$"""
        {"runtimeOptions": {
          "framework": {"name": "Microsoft.NETCore.App", "version": "{{Environment.Version.Major}}.0.0"},
          "configProperties": {"System.Globalization.Invariant": true}
        } }
        """);

    private static string Bare(string name) => name.EndsWith(".exe", StringComparison.OrdinalIgnoreCase) ? name[..^4] : name;

    private bool IsAssembly => Program.EndsWith(".dll", StringComparison.OrdinalIgnoreCase);

    private string Executable => IsAssembly ? Path.GetFileNameWithoutExtension(Program) : Program;

    private string DependencyList => Path.Combine(Directory, Path.ChangeExtension(Program, ".deps.json"));

    private string RuntimeConfig => Path.Combine(Directory, Path.ChangeExtension(Program, ".runtimeconfig.json"));

    private bool IsSelfContained => File.Exists(RuntimeConfig)
        && JsonNode.Parse(File.ReadAllBytes(RuntimeConfig))?["runtimeOptions"]?["includedFrameworks"] is not null;

    /// <summary>The runtime identifier that it was published for; null if it runs everywhere, or is not a .NET program.</summary>
    private string? Platform => IsAssembly && File.Exists(DependencyList)
        ? $"{JsonNode.Parse(File.ReadAllBytes(DependencyList))?["runtimeTarget"]?["name"]}".Split('/').ElementAtOrDefault(1)
        : null;

    /// <summary>Each dependency with its two possible paths: beside the program, or in a subdirectory for its platform.</summary>
    private static IEnumerable<string> NamedIn(string list)
    {
        using var document = JsonDocument.Parse(File.ReadAllBytes(list));
        return
        [
            .. from target in document.RootElement.GetProperty("targets").EnumerateObject()
               from library in target.Value.EnumerateObject()
               from kind in library.Value.EnumerateObject()
               where kind.Name is "runtime" or "native" or "runtimeTargets" or "resources"
               from file in kind.Value.EnumerateObject()
               from path in new[] { Path.GetFileName(file.Name), file.Name }
               select path,
        ];
    }
}
