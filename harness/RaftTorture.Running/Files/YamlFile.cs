using YamlDotNet.Core;
using YamlDotNet.Core.Tokens;
using YamlDotNet.RepresentationModel;

namespace RaftTorture.Running.Files;

/// <summary>YAML files whose root is a mapping.</summary>
public static class YamlFile
{
    /// <summary>The size limit. It is far above what people or the simulator write, and such a file is still read within seconds.</summary>
    private const int MaxMebibytes = 4;

    /// <summary>Reads a file, and rejects one that is above the size limit.</summary>
    /// <inheritdoc cref="TextFile.Read"/>
    public static string Read(string path) => TextFile.Read(path, MaxMebibytes);

    /// <param name="file">The file name for error messages.</param>
    /// <exception cref="PlanException">The text is not YAML, or its root is not a mapping: file, line and reason.</exception>
    public static YamlMappingNode RootOf(string yaml, string file, bool mayBeEmpty = false) => Load(yaml, file).Documents switch
    {
        [] or [{ RootNode: YamlScalarNode { Value: "" } }] when mayBeEmpty => [],
        [{ RootNode: YamlMappingNode root }] => root,
        [_, { RootNode: var second }, ..] => throw new PlanException($"{file}, line {second.Start.Line}: a second document begins here: keep one of them"),
        _ => throw new PlanException($"{file}, line 1: there must be a name and a value on each line, such as seed: 1"),
    };

    /// <param name="file">The file name for error messages.</param>
    /// <exception cref="PlanException">The text is not YAML, or is past a limit: file, line and reason.</exception>
    public static YamlStream Load(string yaml, string file)
    {
        new YamlValidation(yaml, file).Validate();
        try
        {
            var stream = new YamlStream();
            stream.Load(new Parser(new LookaheadScanner(yaml)));
            return stream;
        }
        catch (YamlException problem)
        {
            // The validation misses only two errors: a duplicate key that is not a plain scalar, and an alias from another document.
            throw new PlanException($"{file}, line {problem.Start.Line}: {problem.Message.ReplaceLineEndings(" ")}", problem);
        }
    }

    public static string TextOf(YamlMappingNode root)
    {
        var text = new StringWriter { NewLine = "\n" };
        new YamlStream(new YamlDocument(root)).Save(text, assignAnchors: false);
        return text.ToString().Replace("...\n", "", StringComparison.Ordinal);
    }
}

/// <summary>A scanner that keeps a token until it is consumed.</summary>
/// <remarks>
/// YamlDotNet's parser looks ahead twice after an anchored scalar in a flow mapping, as in <c>{a: &amp;x 1, b: 2}</c>. Its own scanner
/// then drops the comma.
/// </remarks>
internal sealed class LookaheadScanner(string yaml) : IScanner
{
    private readonly Scanner _scanner = new(new StringReader(yaml));

    public Mark CurrentPosition => _scanner.CurrentPosition;

    public Token? Current => _scanner.Current;

    public bool MoveNext() => _scanner.MoveNext();

    public bool MoveNextWithoutConsuming() => Current is not (null or StreamEnd) || _scanner.MoveNextWithoutConsuming();

    public void ConsumeCurrent() => _scanner.ConsumeCurrent();
}
