using System.Reflection;
using System.Runtime.Loader;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using RaftTorture.Checking.Tests.Core;

namespace RaftTorture.Checking.Tests.Mutations;

/// <summary>
/// Recompiles the checker and its fuzz tests as one assembly, either with one mutation or without inlining. The product therefore needs no
/// test hooks, and any of its lines can be mutated.
/// </summary>
internal static class CompiledJudge
{
    private const string Prefix = "judge/";

    /// <summary>What the projects get from <c>ImplicitUsings</c>.</summary>
    private const string Usings =
        "global using System; global using System.Collections.Generic; global using System.IO; global using System.Linq; "
        + "global using System.Threading; global using System.Threading.Tasks; global using NUnit.Framework; "
        + "global using RaftTorture.TestKit;";

    private static readonly CSharpParseOptions Parsing = new(LanguageVersion.Latest);

    /// <summary>The unmodified checker, with one syntax tree per file. Each mutation replaces one tree.</summary>
    private static readonly Lazy<CSharpCompilation> Whole = new(() => Of(Resources().Select(name => (name, Read(name)))));

    /// <summary>The source files of the package, with their paths inside its folder.</summary>
    public static IEnumerable<(string Path, string Text)> Sources =>
        Resources().Where(IsOfJudge).Select(name => (name[Prefix.Length..].Replace('\\', '/'), Read(name)));

    public static CSharpCompilation Of(IEnumerable<(string Path, string Text)> files) => CSharpCompilation.Create(
        "CompiledJudge",
        [CSharpSyntaxTree.ParseText(Usings, Parsing), .. files.Select(file => CSharpSyntaxTree.ParseText(file.Text, Parsing, file.Path))],
        References(),
        new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary, optimizationLevel: OptimizationLevel.Release)
            .WithNullableContextOptions(NullableContextOptions.Enable));

    /// <returns>A function that fuzzes one engine of the mutated checker. See <see cref="Trials.Run"/>.</returns>
    public static Action<string> With(Mutation mutation)
    {
        var tree = Whole.Value.SyntaxTrees.Single(tree => IsOfJudge(tree.FilePath) && Path.GetFileNameWithoutExtension(tree.FilePath) == mutation.File);
        var pieces = tree.ToString().Split(mutation.Rule);
        Assert.That(pieces, Has.Length.EqualTo(2), "the mutated code must occur exactly once in its file");
        var broken = CSharpSyntaxTree.ParseText(string.Join(mutation.Broken, pieces), Parsing, tree.FilePath);
        return Method<Action<string>>(Whole.Value.ReplaceSyntaxTree(tree, broken), typeof(Trials), nameof(Trials.Run));
    }

    /// <returns>A build of <see cref="LooksByPart.Of"/> in which every method has its own stack frame.</returns>
    public static Func<string, int, Dictionary<string, int>> WithoutInlining()
    {
        var compilation = Whole.Value.WithOptions(Whole.Value.Options.WithOptimizationLevel(OptimizationLevel.Debug));
        return Method<Func<string, int, Dictionary<string, int>>>(compilation, typeof(LooksByPart), nameof(LooksByPart.Of));
    }

    private static T Method<T>(CSharpCompilation compilation, Type type, string name)
        where T : Delegate =>
        Load(Compile(compilation)).GetType(type.FullName!)!.GetMethod(name)!.CreateDelegate<T>();

    private static byte[] Compile(CSharpCompilation compilation)
    {
        using var output = new MemoryStream();
        var result = compilation.Emit(output);
        Assert.That(result.Diagnostics.Where(one => one.Severity == DiagnosticSeverity.Error), Is.Empty, "the mutation compiles");
        return output.ToArray();
    }

    private static Assembly Load(byte[] assembly) => new AssemblyLoadContext("mutated", isCollectible: true).LoadFromStream(new MemoryStream(assembly));

    /// <summary>All assemblies that this process can load, except RaftTorture's own.</summary>
    private static IEnumerable<MetadataReference> References() => ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!)
        .Split(Path.PathSeparator)
        .Where(path => !Path.GetFileName(path).StartsWith("RaftTorture.", StringComparison.Ordinal))
        .Select(path => MetadataReference.CreateFromFile(path));

    private static IEnumerable<string> Resources() =>
        typeof(CompiledJudge).Assembly.GetManifestResourceNames().Where(name => name.EndsWith(".cs", StringComparison.Ordinal));

    private static bool IsOfJudge(string name) => name.StartsWith(Prefix, StringComparison.Ordinal);

    private static string Read(string name)
    {
        using var reader = new StreamReader(typeof(CompiledJudge).Assembly.GetManifestResourceStream(name)!);
        return reader.ReadToEnd();
    }
}
