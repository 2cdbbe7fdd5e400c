extern alias ProtoParser;

using System.Collections.Immutable;
using Google.Protobuf.Reflection;
using ParsedFiles = ProtoParser::Google.Protobuf.Reflection.FileDescriptorSet;

namespace RaftTorture.Systems.Protobuf;

/// <summary>The user's .proto files and everything that they import, parsed without <c>protoc</c>.</summary>
/// <param name="DescriptorSet">A serialized <see cref="FileDescriptorSet"/>, as <c>protoc --include_imports</c> writes it.</param>
/// <param name="Paths">The files that were read. Google's well-known imports are built in, and have no path.</param>
internal sealed record ProtoFiles(ImmutableArray<byte> DescriptorSet, ImmutableArray<string> Paths)
{
    private ProtoSchema? _schema;

    /// <summary>Resolves the types, once.</summary>
    /// <exception cref="FormatException">The files are inconsistent.</exception>
    public ProtoSchema Link() => _schema ??= new(FileDescriptorSet.Parser.ParseFrom(DescriptorSet.AsSpan()).File);

    /// <param name="files">Full paths.</param>
    /// <param name="importPaths">Are searched for imports first, before the files' own directories and their parents.</param>
    /// <exception cref="FormatException">A file or an import is missing or invalid. The message has its name and line.</exception>
    public static ProtoFiles Parse(IReadOnlyList<string> files, IReadOnlyList<string> importPaths)
    {
        List<string> roots = [.. importPaths.Concat(files.SelectMany(Ancestors)).Distinct()];
        var parsed = new ParsedFiles { ImportValidator = name => !Path.IsPathRooted(name) && !name.Contains("..") }; // As in protoc.
        roots.ForEach(parsed.AddImportPath);
        try
        {
            foreach (var file in files)
                parsed.Add(ImportName(file, roots));
            parsed.Process();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new FormatException(failure.Message, failure);
        }

        if (Array.Find(parsed.GetErrors(), error => error.IsError) is { } first)
            throw new FormatException($"{Locate(first.File, roots) ?? first.File}, line {first.LineNumber}: {first.Message}");
        RejectImportCycles(parsed);
        parsed.ApplyFileDependencyOrder();
        using var bytes = new MemoryStream();
        parsed.Serialize(ParsedFiles.Serializer, bytes, includeImports: true);
        return new([.. bytes.ToArray()], [.. parsed.Files.Select(file => Locate(file.Name, roots)).OfType<string>().Distinct()]);
    }

    /// <summary>The parser accepts files that import each other, and then overflows its stack when it sorts them.</summary>
    private static void RejectImportCycles(ParsedFiles parsed)
    {
        var open = parsed.Files.ToDictionary(file => file.Name, file => file.Dependencies, StringComparer.OrdinalIgnoreCase);
        while (open.FirstOrDefault(file => !file.Value.Exists(open.ContainsKey)).Key is { } resolved)
            open.Remove(resolved);
        if (open.Count > 0)
            throw new FormatException($"the imports of {string.Join(", ", open.Keys.Order(StringComparer.Ordinal))} form a cycle");
    }

    /// <summary>The first name under which an import would find this file, and not another one of the same name.</summary>
    private static string ImportName(string file, List<string> roots) => roots
        .Select(root => Path.GetRelativePath(root, file).Replace('\\', '/'))
        .FirstOrDefault(name => !name.StartsWith("../", StringComparison.Ordinal) && Locate(name, roots) == file)
        ?? throw new FormatException($"there is no file {file}");

    private static string? Locate(string name, List<string> roots) =>
        roots.Select(root => Path.GetFullPath(name, root)).FirstOrDefault(File.Exists);

    private static IEnumerable<string> Ancestors(string file)
    {
        for (var directory = Path.GetDirectoryName(file); directory is not null; directory = Path.GetDirectoryName(directory))
            yield return directory;
    }
}
