using RaftTorture.Running.Files;
using YamlDotNet.RepresentationModel;

namespace RaftTorture.Systems.Described;

/// <summary>Reads the fields of a YAML mapping. Errors contain the line.</summary>
/// <param name="file">The file name for messages.</param>
/// <param name="what">What the mapping describes, for messages.</param>
internal sealed class YamlFieldReader(string file, string what, YamlNode node)
{
    private readonly YamlMappingNode _fields =
        node as YamlMappingNode ?? throw Refusal(file, node, $"{what} must be a mapping of names to values");

    /// <summary>The line where the mapping begins, from 1.</summary>
    public long Line => _fields.Start.Line;

    public IEnumerable<string> Names => _fields.Children.Keys.Select(key => (key as YamlScalarNode)?.Value ?? $"{key}");

    /// <exception cref="PlanException">There is an unknown field.</exception>
    public YamlFieldReader Only(params string[] known)
    {
        foreach (var (key, name) in _fields.Children.Keys.Zip(Names))
        {
            if (known.Contains(name))
                continue;
            var guess = NearestName.Of(name, known) is { } near ? $"did you mean {near}?" : $"choose from {string.Join(", ", known)}";
            throw Refusal(file, key, $"{what} has no '{name}': {guess}");
        }

        return this;
    }

    public bool Has(string name) => Find(name) is not null;

    /// <exception cref="PlanException">The value is not a text.</exception>
    public string? Text(string name) => Find(name) is { } value ? TextOf(value, name) : null;

    /// <exception cref="PlanException">The field is missing, or not a text.</exception>
    public string Demand(string name) => Text(name) ?? throw Refusal($"{what} needs a '{name}'");

    /// <exception cref="PlanException">The value is not one of the choices.</exception>
    public string? Choice(string name, params string[] choices) =>
        Text(name) is not { } text || choices.Contains(text) ? Text(name) : throw Refusal(name, $"must be one of {string.Join(", ", choices)}, not {text}");

    /// <exception cref="PlanException">The value is neither true nor false.</exception>
    public bool? Boolean(string name) =>
        Text(name) is { } text ? ScalarTexts.ParseBoolean(text) ?? throw Refusal(name, $"must be one of true, false, not {text}") : null;

    /// <exception cref="PlanException">The value is not a whole number.</exception>
    public int? Number(string name) => Text(name) is not { } text ? null
        : int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number
        : throw Refusal(name, $"must be a whole number, not {text}");

    /// <exception cref="PlanException">The value is not a whole number in this range.</exception>
    public int? Number(string name, int min, int? max = null) => Number(name) is var number && (number < min || number > max)
        ? throw Refusal(name, max is null ? $"must be at least {min}" : $"must be from {min} to {max}")
        : number;

    /// <summary>A list. A single value counts as a list of one, a missing field as an empty list.</summary>
    public ImmutableArray<YamlNode> List(string name) => Find(name) switch
    {
        null => [],
        YamlSequenceNode list => [.. list],
        var one => [one],
    };

    /// <exception cref="PlanException">An item is not a text.</exception>
    public ImmutableArray<string> Texts(string name) => [.. List(name).Select(item => TextOf(item, name))];

    /// <exception cref="PlanException">The value is not a mapping.</exception>
    public YamlFieldReader? Fields(string name) => Find(name) is { } value ? new YamlFieldReader(file, name, value) : null;

    /// <summary>
    /// Like <see cref="Fields"/>, but also null for a name without a value, which is what remains when a mapping's last entry is deleted.
    /// </summary>
    public YamlFieldReader? FieldsUnlessEmpty(string name) =>
        Find(name) is YamlScalarNode { Value: "" or "~" or "null" } ? null : Fields(name);

    public YamlFieldReader FieldsOf(YamlNode item, string what) => new(file, what, item);

    /// <exception cref="PlanException">The value is not a text.</exception>
    public string TextOf(YamlNode value, string name) =>
        value is YamlScalarNode { Value: { } text }
            ? text
            : throw Refusal(file, value, $"{name} must be a string, in quotes if there are braces in it");

    public PlanException Refusal(string reason) => Refusal(file, _fields, reason);

    public PlanException Refusal(string name, string reason) => Refusal(file, Find(name) ?? _fields, $"{name} {reason}");

    /// <remarks>A mapping without braces in a list, as in <c>[a: b]</c>, has no position, but its key has.</remarks>
    public static PlanException Refusal(string file, YamlNode at, string reason) =>
        new($"{file}, line {(at.Start.Index == 0 ? at.AllNodes.Take(2).Last() : at).Start.Line}: {reason}");

    /// <summary>The value as it stands in the file; null if the field is missing.</summary>
    public YamlNode? Find(string name) => _fields.Children.TryGetValue(new YamlScalarNode(name), out var value) ? value : null;
}
