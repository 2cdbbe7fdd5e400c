using RaftTorture.Simulation.Traces;

namespace RaftTorture.Engine.Verdicts;

/// <summary>Finds and opens the trace files of nodes.</summary>
public static class NodeTraceFiles
{
    private const string Ending = ".ndjson";

    /// <summary>The named files, and all traces in the named folders and below.</summary>
    /// <exception cref="IOException">There is no such file, or no trace in the folder.</exception>
    public static IReadOnlyList<TraceSource> Find(IEnumerable<string> paths) => [.. paths.SelectMany(Find)];

    /// <summary>All traces in a folder and below; there may be none.</summary>
    /// <param name="folder">For example a run directory.</param>
    public static IReadOnlyList<TraceSource> In(string folder) =>
    [
        .. Directory.EnumerateFiles(folder, $"*{Ending}*", SearchOption.AllDirectories)
            .Where(file => file.EndsWith(Ending, StringComparison.Ordinal) || file.EndsWith($"{Ending}.gz", StringComparison.Ordinal)).Order(StringComparer.Ordinal)
            .Select(file => Open(file, Path.GetRelativePath(folder, file))),
    ];

    private static IEnumerable<TraceSource> Find(string path)
    {
        if (!Directory.Exists(path))
            return [Open(path, path)];
        var files = In(path);
        return files.Count > 0 ? files : throw new FileNotFoundException($"{path} has no traces (*{Ending}): start the nodes with --trace");
    }

    /// <summary>Whether the last line of a trace lacks its line break, as after a kill.</summary>
    internal static bool IsCutOff(string path)
    {
        using var file = File.OpenRead(path);
        return file.Length > 0 && file.Seek(-1, SeekOrigin.End) >= 0 && file.ReadByte() != '\n';
    }

    /// <summary>Where a trace is kept whose copy has lost secrets.</summary>
    internal static string OriginalOf(string path) => $"{path}.secrets";

    /// <summary>It reads the original, because a value that was taken for a secret may be one that the checks compare.</summary>
    private static TraceSource Open(string path, string name) =>
        new(name, TextFile.Lines(File.Exists(OriginalOf(path)) ? OriginalOf(path) : path), IsCutOff(path));
}
