using System.Collections.Immutable;
using System.Globalization;
using System.Reflection;
using System.Text.Json;
using RaftTorture.Scenarios.Faults.Points;

namespace RaftTorture.Scenarios.Faults.Explicit;

/// <summary>Reads and writes any fault as one line: <c>NAME NODES FIELD=VALUE</c>, such as <c>bump-clock n1 offset-ms=-5000</c>.</summary>
/// <remarks>
/// Names and fields derive from the cases of <see cref="Fault"/>, so a new case needs no code here. Its nodes must be in a property
/// named <c>Nodes</c>, <c>Node</c> or <c>To</c>, or in a list of links.
/// </remarks>
public static class FaultText
{
    private const string OneWay = ">", BothWays = "<>", AnyPoint = "any point";

    private static readonly ImmutableSortedDictionary<string, Type> Cases = typeof(Fault).GetNestedTypes()
        .Where(type => type.IsSubclassOf(typeof(Fault)) && !Blank(type).IsHeal)
        .ToImmutableSortedDictionary(type => Hyphenated(type.Name), type => type, StringComparer.Ordinal);

    /// <summary>The names of all faults, without heals.</summary>
    public static IEnumerable<string> Names => Cases.Keys;

    public static string NameOf(Fault fault) => Hyphenated(fault.GetType().Name);

    /// <param name="fault">Not a heal.</param>
    public static string Write(Fault fault) => string.Join(' ', [NameOf(fault), .. NodeWords(fault), .. FieldWords(fault)]);

    /// <summary>Its nodes as they are written: names, or links such as <c>n1&gt;n2</c>.</summary>
    public static ImmutableArray<string> NodeWords(Fault fault) =>
        Target(fault) is ImmutableArray<Link> links ? [.. LinkWords(links)] : NodesOf(fault);

    /// <summary>Its other fields, without those that have their default.</summary>
    public static IEnumerable<string> FieldWords(Fault fault) =>
        from field in FieldsOf(fault.GetType())
        let value = field.GetValue(fault)
        where value is not null && !value.Equals(DefaultOf(field))
        select $"{Hyphenated(field.Name)}={ValueText(value)}";

    /// <summary>Every node that it names, once.</summary>
    public static ImmutableArray<string> NodesOf(Fault fault) => Target(fault) switch
    {
        ImmutableArray<Link> links => [.. links.SelectMany(link => (string[])[link.From, link.To]).Distinct()],
        ImmutableArray<string> nodes => nodes,
        string node => [node],
        _ => [],
    };

    /// <summary>The same fault on other nodes. Duplicates, and links of a node to itself, are left out.</summary>
    /// <param name="map">Returns the nodes that take the place of one.</param>
    public static Fault MapNodes(Fault fault, Func<string, IEnumerable<string>> map) => Target(fault) switch
    {
        ImmutableArray<Link> links => WithTarget(fault, links
            .SelectMany(link => map(link.From).SelectMany(from => map(link.To).Select(to => new Link(from, to))))
            .Where(link => link.From != link.To || link.From == Roles.All)
            .Distinct()
            .ToImmutableArray()),
        ImmutableArray<string> nodes => WithTarget(fault, nodes.SelectMany(map).Distinct().ToImmutableArray()),
        string node => WithTarget(fault, map(node).FirstOrDefault()),
        _ => fault,
    };

    /// <summary>The same fault, written with <c>all</c> or <c>others</c> where that is shorter.</summary>
    public static Fault Abbreviate(Fault fault, ImmutableArray<string> nodes)
    {
        if (Target(fault) is not ImmutableArray<Link> links)
            return NodesOf(fault).Length == nodes.Length && nodes.Length > 1 ? MapNodes(fault, _ => [Roles.All]) : fault;
        var side = nodes.RemoveAll(node => links.Contains(new(nodes[0], node)));
        IEnumerable<ImmutableArray<Link>> forms =
        [
            PartitionShapes.Between(side.Length * 2 > nodes.Length ? nodes.RemoveRange(side) : side, [Roles.Others]),
            [new(Roles.All, Roles.All)],
            .. nodes.Select(node => ImmutableArray.Create(new Link(node, Roles.Others))),
            .. nodes.Select(node => ImmutableArray.Create(new Link(Roles.Others, node))),
        ];
        return forms.Select(form => WithTarget(fault, form)).FirstOrDefault(HasSameLinks, fault);

        bool HasSameLinks(Fault form) => links.ToHashSet().SetEquals((ImmutableArray<Link>)Target(MapNodes(form, word => word switch
        {
            Roles.All => nodes,
            Roles.Others => nodes.RemoveRange(NodesOf(form)),
            _ => [word],
        }))!);
    }

    /// <param name="words">At least the name.</param>
    /// <exception cref="FormatException">What is wrong, as the rest of a sentence.</exception>
    public static Fault Parse(string[] words)
    {
        var type = Cases.GetValueOrDefault(words[0])
            ?? throw new FormatException($"must begin with wait, heal, repeat or a fault, not '{words[0]}': {string.Join(", ", Names)}");
        string[] nodes = [.. words.Skip(1).TakeWhile(word => !word.Contains('='))];
        var given = ReadFields(words.Skip(1 + nodes.Length), type);
        var fault = Blank(type);
        foreach (var field in FieldsOf(type))
        {
            var name = Hyphenated(field.Name);
            var value = given.TryGetValue(name, out var text) ? ParseValue(field, text) : DefaultOf(field);
            field.SetValue(fault, value is DBNull ? throw new FormatException($"lacks {name}: add {name}={Expected(field)}") : value);
        }

        fault = WithTarget(fault, ParseTarget(TargetOf(type), nodes));
        return fault is Fault.Partition partition ? partition with { Shape = "listed" } : fault;
    }

    /// <summary>Creates a fault whose fields all have the default value of their type.</summary>
    private static Fault Blank(Type type)
    {
        var constructor = type.GetConstructors()[0];
        return (Fault)constructor.Invoke(new object?[constructor.GetParameters().Length]);
    }

    /// <summary>A value may have several words: it ends at the next field.</summary>
    private static Dictionary<string, string> ReadFields(IEnumerable<string> words, Type type)
    {
        string[] known = [.. FieldsOf(type).Select(field => Hyphenated(field.Name))];
        var (given, name) = (new Dictionary<string, string>(), "");
        foreach (var word in words)
        {
            if (word.Split('=', 2) is not [var next, var value])
            {
                given[name] += $" {word}";
                continue;
            }

            if (!known.Contains(name = next))
                throw new FormatException($"has the unknown field '{name}': {(known is [] ? "it has none" : Choose(known))}");
            if (!given.TryAdd(name, value))
                throw new FormatException($"has {name} twice: keep one of them");
        }

        return given;
    }

    private static object? ParseTarget(PropertyInfo? target, string[] words) => (target, words) switch
    {
        (null or { Name: "To" }, []) => null,
        (null, _) => throw new FormatException("takes no nodes"),
        (_, []) => throw new FormatException($"names no node: add one, such as {Roles.Leader}"),
        _ when target.PropertyType == typeof(ImmutableArray<Link>) => words.SelectMany(word => ParseLinks(word)).ToImmutableArray(),
        _ when target.PropertyType != typeof(string) => words.ToImmutableArray(),
        (_, [not (Roles.All or Roles.Followers) and var node]) => node,
        _ => throw new FormatException("names several nodes: name one"),
    };

    /// <summary>
    /// Parses a link. A bare node name stands for the links between that node and all nodes that the fault does not name.
    /// </summary>
    private static ImmutableArray<Link> ParseLinks(string word) =>
        word == Roles.All ? [new(word, word)]
        : word.Split(BothWays) is [var one, var other] ? PartitionShapes.Between([one], [other])
        : word.Split(OneWay) is [var from, var to] ? [new(from, to)]
        : PartitionShapes.Between([word], [Roles.Others]);

    private static IEnumerable<string> LinkWords(ImmutableArray<Link> links) =>
        from link in links
        let back = links.IndexOf(new(link.To, link.From))
        where back < 0 || back >= links.IndexOf(link)
        select back < 0 ? $"{link.From}{OneWay}{link.To}"
            : link.To is Roles.Others or Roles.All ? link.From
            : $"{link.From}{BothWays}{link.To}";

    private static string ValueText(object value) => value switch
    {
        PointFault strike => strike.Text,
        ImmutableArray<string> items => string.Join(',', items),
        Enum or bool => Hyphenated($"{value}"),
        _ => string.Format(CultureInfo.InvariantCulture, "{0}", value),
    };

    private static object ParseValue(PropertyInfo field, string text)
    {
        var type = Nullable.GetUnderlyingType(field.PropertyType) ?? field.PropertyType;
        var value = type switch
        {
            _ when type == typeof(string) => text,
            _ when type == typeof(ImmutableArray<string>) => text.Split(',', StringSplitOptions.RemoveEmptyEntries).ToImmutableArray(),
            _ when type == typeof(PointFault) => ParseStrike(text),
            _ when ChoicesOf(type) is [_, ..] choices => choices.FirstOrDefault(choice => ValueText(choice) == text),
            _ => ParseNumber(type, text) is { } number && IsInRange(field, number) ? number : null,
        };
        return value ?? throw new FormatException($"has '{text}' for {Hyphenated(field.Name)}: write {Expected(field)}");
    }

    /// <summary>
    /// The allowed range of a numeric field. A memory limit may exceed 100% of current use, but other percentages may not.
    /// </summary>
    private static (int? Min, int? Max) RangeOf(PropertyInfo field) => field.Name switch
    {
        "OffsetMs" or "DeltaMs" or "Ppm" or "Seed" => (null, null),
        "PeriodMs" or "BytesPerSecond" or "Times" => (1, null),
        var name when name.EndsWith("Percent", StringComparison.Ordinal) && field.DeclaringType != typeof(Fault.SqueezeMemory) => (0, 100),
        _ => (0, null),
    };

    private static bool IsInRange(PropertyInfo field, object number)
    {
        var ((min, max), value) = (RangeOf(field), Convert.ToDouble(number, CultureInfo.InvariantCulture));
        return !(value < min || value > max);
    }

    private static object? ParseNumber(Type type, string text) =>
        type == typeof(int) && int.TryParse(text, CultureInfo.InvariantCulture, out var small) ? small
        : type == typeof(long) && long.TryParse(text, CultureInfo.InvariantCulture, out var large) ? (object)large
        : type == typeof(double) && double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var real)
            && double.IsFinite(real) ? real
        : null;

    /// <summary>Parses a crash point. Unlike a trigger, a recorded fault may say "any point", which its seed then selects.</summary>
    private static PointFault? ParseStrike(string text)
    {
        var words = text.Replace(AnyPoint, text.StartsWith("shorten", StringComparison.Ordinal) ? "write any" : "flush any").Split(' ');
        if (!PointFault.IsForm(words))
            return null;
        return PointFault.Parse(words, out var strike, out var target) is { } problem ? throw new FormatException(problem)
            : target is not null ? null
            : text.Contains(AnyPoint, StringComparison.Ordinal) ? strike! with { Point = null }
            : strike;
    }

    private static string Expected(PropertyInfo field) =>
        ChoicesOf(field.PropertyType) is [_, ..] choices ? string.Join('|', choices.Select(ValueText))
        : field.PropertyType == typeof(PointFault) ? "a fault at a point, without a target, such as kill before flush wal"
        : field.PropertyType == typeof(string) || field.PropertyType == typeof(ImmutableArray<string>) ? "a text"
        : $"a {(field.PropertyType == typeof(double) ? "" : "whole ")}number" + RangeOf(field) switch
        {
            (null, _) => "",
            (var min, null) => $" from {min}",
            var (min, max) => $" from {min} to {max}",
        };

    private static object[] ChoicesOf(Type type) =>
        type.IsEnum ? [.. Enum.GetValues(type).Cast<object>()] : type == typeof(bool) ? [true, false] : [];

    private static string Choose(IEnumerable<string> names) => $"choose from {string.Join(", ", names)}";

    /// <returns><see cref="DBNull"/> if the field is required.</returns>
    private static object? DefaultOf(PropertyInfo field) =>
        field.DeclaringType!.GetConstructors()[0].GetParameters().FirstOrDefault(each => each.Name == field.Name) is { } parameter
            ? parameter.HasDefaultValue ? parameter.DefaultValue : DBNull.Value
            : field.PropertyType.IsValueType ? Activator.CreateInstance(field.PropertyType) : null;

    /// <summary>The fields that appear in the text. A partition's shape is omitted, because it is only a label for its links.</summary>
    private static IEnumerable<PropertyInfo> FieldsOf(Type type) =>
        Settable(type).Where(property => property != TargetOf(type) && property.Name != nameof(Fault.Partition.Shape));

    private static PropertyInfo? TargetOf(Type type) => Settable(type).FirstOrDefault(property =>
        property.Name is "Nodes" or "Node" or "To" || property.PropertyType == typeof(ImmutableArray<Link>));

    private static IEnumerable<PropertyInfo> Settable(Type type) =>
        type.GetProperties().Where(property => property.CanWrite).OrderBy(property => property.MetadataToken);

    private static object? Target(Fault fault) => TargetOf(fault.GetType())?.GetValue(fault);

    private static Fault WithTarget(Fault fault, object? target)
    {
        var copy = fault with { };
        TargetOf(fault.GetType())?.SetValue(copy, target);
        return copy;
    }

    private static string Hyphenated(string name) => JsonNamingPolicy.KebabCaseLower.ConvertName(name);
}
