using System.Collections;
using System.Reflection;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;
using YamlDotNet.RepresentationModel;

namespace RaftTorture.Running.Files;

/// <summary>
/// Writes records as YAML, with hyphenated names and one field per line. A nested record takes one line. For an abstract record, the name
/// of its subtype comes before the fields: <c>{at-ms: 500, fault: kill, aim: n1, for-ms: 80}</c>.
/// </summary>
/// <param name="texts">Converts scalar values; null for the default conversions.</param>
public sealed class YamlRecordWriter(ScalarTexts? texts = null)
{
    private readonly ScalarTexts _texts = texts ?? new ScalarTexts();

    public YamlMappingNode Write(object record)
    {
        var node = new YamlMappingNode();
        AddFields(node, record);
        return node;
    }

    private void AddFields(YamlMappingNode node, object record)
    {
        foreach (var field in YamlProperty.Of(record.GetType()))
        {
            if (field.Property.GetValue(record) is not { } value)
                continue;
            if (field.Property.PropertyType is { IsAbstract: true } type && !_texts.Has(type))
            {
                node.Add(field.Name, ScalarTexts.NameOf(value.GetType()));
                AddFields(node, value);
            }
            else
            {
                node.Add(field.Name, NodeOf(value));
            }
        }
    }

    private YamlNode NodeOf(object value)
    {
        if (_texts.Has(value.GetType()))
            return new YamlScalarNode(_texts.Write(value)) { Style = NeedsQuotes(value) ? ScalarStyle.SingleQuoted : ScalarStyle.Any };
        if (value is IEnumerable list)
            return ListOf([.. list.Cast<object>().Select(NodeOf)]);
        var record = Write(value);
        record.Style = MappingStyle.Flow;
        return record;
    }

    private static bool NeedsQuotes(object value) =>
        value is string text && (text is "" or "~" or "null" || YamlValidation.HasOddSpace(text));

    /// <summary>Lists of words are on one line; lists of records or of several phrases have a line for each.</summary>
    private static YamlSequenceNode ListOf(YamlNode[] items) =>
        new(items) { Style = items.All(item => item is YamlScalarNode) && !HasPhrases(items) ? SequenceStyle.Flow : SequenceStyle.Block };

    private static bool HasPhrases(YamlNode[] items) => items.Length > 2 && items.Any(item => ((YamlScalarNode)item).Value!.Contains(' '));
}

/// <summary>A field of a record, and its name in the file.</summary>
/// <param name="Parameter">The constructor parameter; null if the field has a default.</param>
internal sealed record YamlProperty(string Name, PropertyInfo Property, ParameterInfo? Parameter)
{
    /// <summary>Whether the file may omit the field.</summary>
    public bool IsOptional => new NullabilityInfoContext().Create(Property).WriteState == NullabilityState.Nullable;

    /// <summary>The parameters of the constructor, then the other properties that the record declares. Inherited properties are set by the record itself.</summary>
    public static YamlProperty[] Of(Type record)
    {
        var parameters = ConstructorOf(record).GetParameters();
        var others = record.GetProperties(BindingFlags.Public | BindingFlags.Instance | BindingFlags.DeclaredOnly)
            .Where(property => property.CanWrite && parameters.All(parameter => parameter.Name != property.Name));
        return
        [
            .. parameters.Select(parameter => new YamlProperty(ScalarTexts.NameOf(parameter.Name!), record.GetProperty(parameter.Name!)!, parameter)),
            .. others.Select(property => new YamlProperty(ScalarTexts.NameOf(property.Name), property, null)),
        ];
    }

    public static ConstructorInfo ConstructorOf(Type record) => record.GetConstructors().MaxBy(constructor => constructor.GetParameters().Length)!;
}
