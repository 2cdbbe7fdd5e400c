using System.Reflection;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace RaftTorture.Running.Files;

/// <summary>Reads records that <see cref="YamlRecordWriter"/> wrote. A missing field gets its default.</summary>
/// <param name="file">The file name for error messages.</param>
/// <param name="texts">Converts scalar values; null for the default conversions.</param>
public sealed class YamlRecordReader(string file, ScalarTexts? texts = null)
{
    private readonly ScalarTexts _texts = texts ?? new ScalarTexts();

    /// <exception cref="PlanException">The first field that is unknown, missing or wrong: file, line and reason.</exception>
    public object Read(Type record, YamlNode node) => Read(node, fields => Create(record, node, fields), record);

    /// <param name="record">Has the values of missing fields, and receives the others.</param>
    /// <exception cref="PlanException">The first field that is unknown or wrong: file, line and reason.</exception>
    public object Read(object record, YamlNode node) => Read(node, fields => Fill(record, node, fields), record.GetType());

    public PlanException Refusal(YamlNode node, string reason) => new($"{file}, line {node.Start.Line}: {reason}");

    private object Read(YamlNode node, Func<Dictionary<string, (YamlNode Key, YamlNode Value)>, object> take, Type record)
    {
        var fields = new Dictionary<string, (YamlNode Key, YamlNode Value)>();
        foreach (var (key, value) in Expect<YamlMappingNode>(node, "must have a name and a value on each line"))
        {
            var name = Expect<YamlScalarNode>(key, "the name of a field must be a string, not a list or a mapping").Value!;
            if (!fields.TryAdd(name, (key, value)))
                throw Refusal(key, $"{name} is given twice: keep one of them");
        }

        var result = take(fields);
        return fields.Count == 0 ? result : throw Refusal(fields.First().Value.Key, WhyUnknown(fields.First().Key, record));
    }

    /// <summary>Creates a record. It removes the record's fields from the dictionary, so that only unknown ones remain.</summary>
    private object Create(Type record, YamlNode node, Dictionary<string, (YamlNode Key, YamlNode Value)> fields)
    {
        var arguments = YamlProperty.Of(record).Where(field => field.Parameter is not null)
            .Select(field => ValueOf(field, node, fields)).ToArray();
        return Fill(YamlProperty.ConstructorOf(record).Invoke(arguments), node, fields);
    }

    private object Fill(object record, YamlNode node, Dictionary<string, (YamlNode Key, YamlNode Value)> fields)
    {
        foreach (var field in YamlProperty.Of(record.GetType()).Where(field => field.Parameter is null && fields.ContainsKey(field.Name)))
        {
            // A list without a value counts as missing, because it is a placeholder to be filled in.
            if (IsList(field.Property.PropertyType) && IsBlank(fields[field.Name].Value))
                fields.Remove(field.Name);
            else
                field.Property.SetValue(record, ValueOf(field, node, fields));
        }

        return record;
    }

    private object? ValueOf(YamlProperty field, YamlNode node, Dictionary<string, (YamlNode Key, YamlNode Value)> fields)
    {
        if (!fields.Remove(field.Name, out var found))
            return field.IsOptional ? null : throw Refusal(node, $"{field.Name} is missing");
        var type = Nullable.GetUnderlyingType(field.Property.PropertyType) ?? field.Property.PropertyType;
        return type.IsAbstract && !_texts.Has(type)
            ? Create(CaseOf(type, field.Name, found.Value), node, fields)
            : ValueOf(type, field.Name, found.Value);
    }

    private Type CaseOf(Type set, string name, YamlNode node)
    {
        var cases = set.GetNestedTypes().Where(type => type.IsAssignableTo(set)).ToDictionary(ScalarTexts.NameOf);
        var text = Expect<YamlScalarNode>(node, $"{name} must be a name").Value!;
        return cases.GetValueOrDefault(text) ?? throw Refusal(node, $"unknown {name} '{text}': {Guess(text, [.. cases.Keys])}");
    }

    private object ValueOf(Type type, string name, YamlNode node)
    {
        if (IsList(type))
        {
            var example = (node as YamlScalarNode)?.Value ?? "one, two";
            return ListOf(type.GenericTypeArguments[0], name, Expect<YamlSequenceNode>(node, $"{name} must be a list: write [{example}]"));
        }

        if (!_texts.Has(type))
            return Read(type, node);
        var text = Expect<YamlScalarNode>(node, $"{name} must be one value");
        if (type == typeof(string) && IsBlank(text))
            throw Refusal(node, $"{name} must be a string");
        try
        {
            return _texts.Parse(type, text.Value!);
        }
        catch (FormatException failure)
        {
            throw Refusal(node, $"{name}: {failure.Message}");
        }
    }

    private object ListOf(Type item, string name, YamlSequenceNode nodes)
    {
        var items = Array.CreateInstance(item, nodes.Children.Count);
        foreach (var (i, node) in nodes.Children.Index())
        {
            if (_texts.Has(item) && node is not YamlScalarNode)
            {
                var what = node is YamlMappingNode ? "a mapping, not a text: leave out its colon, or put it in quotes" : "a list itself";
                throw Refusal(node, $"an item of {name} is {what}");
            }

            items.SetValue(ValueOf(item, name, node), i);
        }

        return typeof(YamlRecordReader).GetMethod(nameof(Immutable), BindingFlags.NonPublic | BindingFlags.Static)!.MakeGenericMethod(item).Invoke(null, [items])!;
    }

    /// <summary>Returns the shared instance for an empty list, because immutable arrays are compared by reference.</summary>
    private static ImmutableArray<T> Immutable<T>(T[] items) => items.Length == 0 ? [] : [.. items];

    private static bool IsList(Type type) => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(ImmutableArray<>);

    private static bool IsBlank(YamlNode node) => node is YamlScalarNode { Style: ScalarStyle.Plain, Value: null or "" or "~" or "null" };

    private T Expect<T>(YamlNode node, string reason)
        where T : YamlNode => node as T ?? throw Refusal(node, reason);

    private static string WhyUnknown(string name, Type record) =>
        $"unknown field '{name}': {Guess(name, [.. YamlProperty.Of(record).Select(field => field.Name)])}";

    private static string Guess(string name, string[] known) =>
        NearestName.Of(name, known) is { } near ? $"did you mean {near}?" : $"choose one of {string.Join(", ", known)}";
}
