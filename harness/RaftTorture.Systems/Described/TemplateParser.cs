using YamlDotNet.RepresentationModel;

namespace RaftTorture.Systems.Described;

/// <summary>Parses texts with placeholders, and rejects unknown placeholders.</summary>
internal sealed class TemplateParser(YamlFieldReader fields, TargetFile target)
{
    private readonly IReadOnlyDictionary<string, string> _known = Checked(fields, target);
    private readonly HashSet<YamlNode?> _filled = new(ReferenceEqualityComparer.Instance) { fields.Find("peer") };

    /// <summary>Parses a command line. A nested list is repeated for every other node.</summary>
    /// <exception cref="PlanException">There is an unknown placeholder.</exception>
    public ImmutableArray<Argument> Arguments(string name) => Arguments(fields, name);

    /// <inheritdoc cref="Arguments(string)"/>
    /// <param name="where">The fields that have it; null for none.</param>
    /// <param name="more">Additional placeholders that are allowed here.</param>
    public ImmutableArray<Argument> Arguments(YamlFieldReader? where, string name, params string[] more) => where is null ? [] :
    [
        .. where.List(name).Select(item => item is YamlSequenceNode list
            ? new Argument([.. list.Select(word => Word(where, name, word, more))], IsForEachOther: true)
            : new Argument([Word(where, name, item, more)], IsForEachOther: false)),
    ];

    /// <inheritdoc cref="Arguments(string)"/>
    public ImmutableSortedDictionary<string, TextTemplate> Templates(YamlFieldReader? named, params string[] more) =>
        named?.Names.ToImmutableSortedDictionary(name => name, name => Template(named, name, more)!) ?? ImmutableSortedDictionary<string, TextTemplate>.Empty;

    /// <inheritdoc cref="Arguments(string)"/>
    /// <param name="more">Additional placeholders that are allowed here.</param>
    public TextTemplate? Template(YamlFieldReader where, string name, params string[] more) =>
        where.Text(name) is { } text ? Template(where, name, text, more) : null;

    /// <inheritdoc cref="Arguments(string)"/>
    public TextTemplate Template(YamlFieldReader where, string name, string text, params string[] more)
    {
        _filled.Add(where.Find(name));
        var textTemplate = new TextTemplate(text);
        var known = more.Aggregate(_known, (words, word) => NodeWords.With(words, word, ""));
        if (textTemplate.Unknown(known) is not { } unknown)
            return textTemplate;
        var all = string.Join(' ', known.Keys.Order(StringComparer.Ordinal).Select(word => $"{{{word}}}"));
        throw where.Refusal(name, $"has an unknown {{{unknown}}}: choose from {all}");
    }

    /// <summary>Rejects a misspelled placeholder such as <c>{Key}</c> in these fields, because it would be sent literally.</summary>
    /// <exception cref="PlanException">There is one. The message has its line.</exception>
    public void RejectMisspelled(YamlFieldReader where, string[] names, string[] more)
    {
        var known = more.Aggregate(_known, (words, word) => NodeWords.With(words, word, ""));
        foreach (var name in names)
        {
            // In a body, braces with spaces may belong to a query language such as GraphQL.
            var text = where.Text(name) ?? "";
            if (new TextTemplate(text).Misspelled(known) is { } wrong && (name == "request" || !wrong.Contains(' ')))
                throw where.Refusal(name, $"has {wrong}, which is not replaced: write {wrong.Replace(" ", "").ToLowerInvariant()}");
        }
    }

    private TextTemplate Word(YamlFieldReader where, string name, YamlNode word, string[] more)
    {
        _filled.Add(word);
        var text = where.TextOf(word, name);
        return Template(where, name, target.Checkout?.LocateWord(text) ?? text, more);
    }

    /// <summary>Rejects placeholders in fields that are used literally, such as a regular expression or an image name.</summary>
    /// <exception cref="PlanException">There is one. The message has its line.</exception>
    public void DemandFilled(string file, YamlNode node)
    {
        foreach (var text in node.AllNodes.OfType<YamlScalarNode>().Where(text => !_filled.Contains(text)))
        {
            var plain = text.Value!.StartsWith("{data}/", StringComparison.Ordinal) ? text.Value["{data}/".Length..] : text.Value;
            if (_known.Keys.FirstOrDefault(word => plain.Contains($"{{{word}}}", StringComparison.Ordinal)) is { } word)
                throw YamlFieldReader.Refusal(file, text, $"{{{word}}} is not replaced in '{text.Value}': this text is the same for all nodes");
        }
    }

    /// <summary>
    /// Returns the known placeholders. The <c>peer</c> format is checked first, because other placeholders are built from it.
    /// </summary>
    private static IReadOnlyDictionary<string, string> Checked(YamlFieldReader fields, TargetFile target)
    {
        try
        {
            return TargetYaml.ExampleWords(target);
        }
        catch (KeyNotFoundException unknown)
        {
            throw fields.Refusal(
                "peer", $"has an unknown {unknown.Message}: choose from {{node}} {{number}} {{index}} {{id}} {{ip}} {{port.NAME}}");
        }
    }
}
