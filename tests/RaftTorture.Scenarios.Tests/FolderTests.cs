using System.Runtime.CompilerServices;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using RaftTorture.Checking.Tests;
using RaftTorture.TestKit;

namespace RaftTorture.Scenarios.Tests;

public sealed class FolderTests
{
    private const string ImplicitUsings = "global using System; global using System.Collections.Generic; global using System.Linq;";

    [Test, Slow, Smoke]
    public void No_folders_or_subfolders_use_each_other_in_a_cycle()
    {
        var graph = new FolderGraph(Compile(), path => string.Join('/', path[..^1]));

        Assert.That(graph.Cycle(), Is.Empty);
        Assert.That(graph.Uses.Keys, Is.SupersetOf(new[] { ("Plans", "Faults"), ("Schedules", "Faults/Paced") }));
    }

    private static CSharpCompilation Compile([CallerFilePath] string here = "")
    {
        var project = Path.GetFullPath(Path.Combine(here, "../../../harness/RaftTorture.Scenarios"));
        var sources = Directory.EnumerateFiles(project, "*.cs", SearchOption.AllDirectories)
            .Select(file => (File: file, Path: Path.GetRelativePath(project, file).Replace('\\', '/')))
            .Where(source => source.Path.Split('/')[0] is not ("bin" or "obj"))
            .Select(source => CSharpSyntaxTree.ParseText(File.ReadAllText(source.File), path: source.Path));
        var references = ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Where(path => !Path.GetFileName(path).StartsWith("RaftTorture.Scenarios", StringComparison.Ordinal))
            .Select(path => MetadataReference.CreateFromFile(path));
        return CSharpCompilation.Create("Sources", [CSharpSyntaxTree.ParseText(ImplicitUsings), .. sources], references);
    }
}
