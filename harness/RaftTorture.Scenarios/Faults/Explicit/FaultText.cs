using System.Reflection;

namespace RaftTorture.Scenarios.Faults.Explicit;

/// <summary>Reads and writes any fault as one line: <c>NAME NODES FIELD=VALUE</c>, such as <c>bump-clock n1 offset-ms=-5000</c>.</summary>
/// <remarks>Names and fields derive from the cases of <see cref="Fault"/>, so a new case needs no code here.</remarks>
public static class FaultText
{
    private const string OneWay = ">", BothWays = "<>";

    private static readonly ImmutableSortedDictionary<string, Type> Cases = typeof(Fault).GetNestedTypes()
        .Where(type => type.IsSubclassOf(typeof(Fault)) && !Blank(type).IsHeal)
        .ToImmutableSortedDictionary(type => FaultField.Hyphenated(type.Name), type => type, StringComparer.Ordinal);

    /// <summary>The names of all faults, without heals.</summary>
    public static IEnumerable<string> Names => Cases.Keys;

    public static string NameOf(Fault fault) => FaultField.Hyphenated(fault.GetType().Name);

    /// <param name="fault">Not a heal.</param>
    public static string Write(Fault fault) => string.Join(' ', [NameOf(fault), .. NodeWords(fault), .. FieldWords(fault)]);

    /// <summary>Its nodes as they are written: names, or links such as <c>n1&gt;n2</c>.</summary>
    public static ImmutableArray<string> NodeWords(Fault fault) =>
        FaultTarget.Get(fault) is ImmutableArray<Link> links ? [.. LinkWords(links)] : FaultTarget.NodesOf(fault);

    /// <summary>Its other fields, without those that have their default.</summary>
    public static IEnumerable<string> FieldWords(Fault fault) =>
        FaultField.AllOf(fault.GetType()).Select(field => field.Write(fault)).OfType<string>();

    /// <param name="words">At least the name.</param>
    /// <exception cref="FormatException">What is wrong, as the rest of a sentence.</exception>
    public static Fault Parse(string[] words)
    {
        var type = Cases.GetValueOrDefault(words[0])
            ?? throw new FormatException($"must begin with wait, heal, repeat or a fault, not '{words[0]}': {string.Join(", ", Names)}");
        string[] nodes = [.. words.Skip(1).TakeWhile(word => !word.Contains('='))];
        var fields = FaultField.AllOf(type);
        var given = ReadFields(words.Skip(1 + nodes.Length), known: [.. fields.Select(field => field.Name)]);
        var fault = Blank(type);
        foreach (var field in fields)
            field.Set(fault, given.GetValueOrDefault(field.Name));
        fault = FaultTarget.With(fault, ParseTarget(FaultTarget.PropertyOf(type), nodes));
        return fault is Fault.Partition partition ? partition with { Shape = "listed" } : fault;
    }

    /// <summary>Creates a fault whose fields all have the default value of their type.</summary>
    private static Fault Blank(Type type)
    {
        var constructor = type.GetConstructors()[0];
        return (Fault)constructor.Invoke(new object?[constructor.GetParameters().Length]);
    }

    /// <summary>A value may have several words: it ends at the next field.</summary>
    private static Dictionary<string, string> ReadFields(IEnumerable<string> words, string[] known)
    {
        var advice = known is [] ? "it has none" : $"choose from {string.Join(", ", known)}";
        var given = new Dictionary<string, string>();
        var name = "";
        foreach (var word in words)
        {
            if (word.Split('=', 2) is not [var next, var value])
            {
                given[name] += $" {word}";
                continue;
            }

            name = next;
            if (!known.Contains(name))
                throw new FormatException($"has the unknown field '{name}': {advice}");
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
    private static ImmutableArray<Link> ParseLinks(string word)
    {
        if (word == Roles.All)
            return [new(word, word)];
        if (word.Split(BothWays) is [var one, var other])
            return PartitionShapes.Between([one], [other]);
        if (word.Split(OneWay) is [var from, var to])
            return [new(from, to)];
        return PartitionShapes.Between([word], [Roles.Others]);
    }

    /// <summary>A link and its reverse are one word, in the place of the first.</summary>
    private static IEnumerable<string> LinkWords(ImmutableArray<Link> links) =>
        from link in links
        let back = links.IndexOf(new(link.To, link.From))
        where back < 0 || back >= links.IndexOf(link)
        select back < 0 ? $"{link.From}{OneWay}{link.To}"
            : link.To is Roles.Others or Roles.All ? link.From
            : $"{link.From}{BothWays}{link.To}";
}
