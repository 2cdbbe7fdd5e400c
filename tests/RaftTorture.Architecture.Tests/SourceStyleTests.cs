using System.Text.RegularExpressions;

namespace RaftTorture.Architecture.Tests;

/// <summary>
/// The two rules of <c>.editorconfig</c> that a build cannot check. <c>dotnet format</c> fixes both, but compiles everything again for it.
/// </summary>
public sealed partial class SourceStyleTests
{
    private static readonly (string Path, string[] Lines)[] Sources =
    [
        .. from folder in new[] { "src", "harness", "tests" }
           from project in Repository.ProjectsUnder(folder)
           from path in Directory.EnumerateFiles(project.DirectoryName!, "*.cs", SearchOption.AllDirectories)
           where Path.GetRelativePath(project.DirectoryName!, path).Split(Path.DirectorySeparatorChar) is not ["bin" or "obj", ..]
           select (path, File.ReadAllLines(path)),
    ];

    [Test]
    public void Imports_are_sorted_with_those_of_System_first()
    {
        Assert.That(Sources, Is.Not.Empty);
        Assert.That(Sources.Where(file => !AreSorted(file.Lines)).Select(file => file.Path), Is.Empty, "run dotnet format");
    }

    [Test]
    public void No_field_is_qualified_with_this() =>
        Assert.That(Sources.Where(file => file.Lines.Any(QualifiedField().IsMatch)).Select(file => file.Path), Is.Empty);

    /// <summary>Namespaces come first, then static imports, then aliases.</summary>
    private static bool AreSorted(string[] lines)
    {
        var imports = lines.Select(line => Import().Match(line)).Where(import => import.Success).ToList();
        return imports.SequenceEqual(imports
            .OrderBy(import => import.Groups["alias"].Success ? 2 : import.Groups["static"].Success ? 1 : 0)
            .ThenBy(import => import.Groups["name"].Value.Split('.')[0] != "System")
            .ThenBy(import => import.Groups["name"].Value, StringComparer.OrdinalIgnoreCase));
    }

    [GeneratedRegex(@"^using (?<static>static )?(?<name>[\w.]+)(?<alias> = .*)?;")]
    private static partial Regex Import();

    /// <summary>Outside of comments and strings. An extension method needs the qualifier.</summary>
    [GeneratedRegex(@"^[^/""]*\bthis\.\w+\b(?![(<])")]
    private static partial Regex QualifiedField();
}
