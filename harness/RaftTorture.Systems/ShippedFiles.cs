namespace RaftTorture.Systems;

/// <summary>The target files, plans, campaigns, reproducers and schemas that come with the tool, in its folder <c>share</c>.</summary>
internal static class ShippedFiles
{
    public const string Plans = "plans";
    public const string Campaigns = "campaigns";
    public const string Reproducers = "reproducers";

    private const string Targets = "targets";

    /// <summary>The names of the target files, in order. Empty in the test package, which has none.</summary>
    public static ImmutableArray<string> Systems { get; } = NamesIn(Targets);

    /// <summary>The path of a file or folder in <c>share</c>.</summary>
    public static string PathOf(params string[] names) => Path.Combine([AppContext.BaseDirectory, "share", .. names]);

    /// <summary>The names of the files in a folder, without their extension, in order.</summary>
    public static ImmutableArray<string> NamesIn(string folder) => Directory.Exists(PathOf(folder))
        ? [.. Directory.EnumerateFileSystemEntries(PathOf(folder)).Select(path => Path.GetFileNameWithoutExtension(path))
            .Distinct().Order()]
        : [];

    /// <summary>The user's file if it exists, otherwise the shipped plan or campaign of that name, if there is one.</summary>
    public static string Resolve(string folder, string fileOrName) =>
        !File.Exists(fileOrName) && NamesIn(folder).Contains(fileOrName) ? PathOf(folder, $"{fileOrName}.yaml") : fileOrName;

    /// <summary>The target file of a shipped system. The files that belong to it share its folder or its name.</summary>
    public static string TargetOf(string system) =>
        Directory.Exists(PathOf(Targets, system)) ? PathOf(Targets, system, $"{system}.yaml") : PathOf(Targets, $"{system}.yaml");

    /// <summary>The files that belong to a shipped target file, such as its client program.</summary>
    public static IEnumerable<string> FilesOf(string system) =>
        Directory.EnumerateFiles(Path.GetDirectoryName(TargetOf(system))!, Directory.Exists(PathOf(Targets, system)) ? "*" : $"{system}.*")
            .Where(file => file != TargetOf(system)).Order(StringComparer.Ordinal);

    /// <summary>
    /// The target file of a shipped system; null if there is no such system. A store that must be compiled cannot be built inside the
    /// installed tool, so a copy made by <c>target new --from</c> is preferred, and then the one in a checkout.
    /// </summary>
    public static string? FindTarget(string name)
    {
        if (!Systems.Contains(name))
            return null;
        var isCompiled = FilesOf(name).Any(file => Path.GetExtension(file) is ".csproj" or ".go");
        string[] copies = isCompiled ? [$"{name}/{name}.yaml", $"harness/targets/{name}/{name}.yaml"] : [];
        return Array.Find(copies, File.Exists) ?? TargetOf(name);
    }
}
