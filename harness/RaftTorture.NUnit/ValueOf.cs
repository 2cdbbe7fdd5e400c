using System.Collections;
using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Numerics;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text;
using RaftTorture.Checking.Histories;

namespace RaftTorture.NUnit;

/// <summary>Converts arguments and results of calls to values of a history.</summary>
public static class ValueOf
{
    private const int MaxDepth = 64;
    private const BindingFlags OwnMembers =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly Type[] Unordered =
        [typeof(ISet<>), typeof(IReadOnlySet<>), typeof(IDictionary<,>), typeof(IReadOnlyDictionary<,>)];

    /// <summary>
    /// Copies the content of an object, so that later changes do not alter the history. Null stands for no value. Integers become numbers,
    /// and collections and tuples become lists, sorted for sets and dictionaries. Other objects become a text with all their fields.
    /// </summary>
    /// <exception cref="ArgumentException">The object cannot be compared by its content. The message says why.</exception>
    public static Value Any(object? content) => Copy(content, depth: 0);

    private static Value Copy(object? content, int depth) => content switch
    {
        null => Value.Absent,
        Value value => value,
        sbyte or byte or short or ushort or int or uint or long or (ulong and <= (ulong)long.MaxValue) =>
            Value.Of(Convert.ToInt64(content, CultureInfo.InvariantCulture)),
        _ when depth > MaxDepth => throw Refusal(content.GetType(), $"it refers to itself, or nests deeper than {MaxDepth}"),
        _ when TextOf(content) is { } text => Value.Of(text),
        _ when ItemsOf(content) is { } items => ListOf(items, IsUnordered(content.GetType()), depth),
        _ => Value.Of(Describe(content, depth)),
    };

    /// <summary>An exact text for a simple value; null for any other. The default formats of times omit fractions of seconds.</summary>
    private static string? TextOf(object content) => content switch
    {
        DateTime time => DateTime.SpecifyKind(time, DateTimeKind.Unspecified).ToString("O", CultureInfo.InvariantCulture),
        DateTimeOffset time => time.UtcDateTime.ToString("O", CultureInfo.InvariantCulture),
        TimeOnly time => time.ToString("O", CultureInfo.InvariantCulture),
        decimal number => number.ToString("G29", CultureInfo.InvariantCulture),
        Uri address => address.OriginalString,
        string or char or bool or Enum or float or double or Half or ulong or Int128 or UInt128 or BigInteger or nint or nuint
            or Guid or TimeSpan or DateOnly or Version or IPAddress or IPEndPoint or StringBuilder =>
            Convert.ToString(content, CultureInfo.InvariantCulture),
        _ => null,
    };

    private static IEnumerable<object?>? ItemsOf(object content) => content switch
    {
        ReadOnlyMemory<byte> bytes => bytes.ToArray().Cast<object?>(),
        Memory<byte> bytes => bytes.ToArray().Cast<object?>(),
        ITuple tuple => Enumerable.Range(0, tuple.Length).Select(i => tuple[i]),
        IEnumerable when !IsGenerated(content.GetType()) && ExtraData(content.GetType()) is { } name =>
            throw Refusal(content.GetType(), $"it is a collection that also has {name}"),
        IEnumerable items => items.Cast<object?>(),
        _ when IsMadeFrom(content.GetType(), typeof(KeyValuePair<,>)) =>
            FieldsOf(content.GetType()).Select(field => field.GetValue(content)),
        _ => null,
    };

    /// <summary>A public field or automatic property of a user's collection, which a list of its items would lose; null if none.</summary>
    private static string? ExtraData(Type type) => FieldsOf(type)
        .Where(field => !IsOfDotNet(field.DeclaringType!))
        .Where(field => field.IsPublic || (IsGenerated(field) && type.GetProperties().Any(property => property.Name == NameOf(field))))
        .Select(NameOf)
        .FirstOrDefault(name => name is not ("Count" or "Length" or "IsReadOnly" or "Comparer"));

    private static bool IsOfDotNet(Type type) => $"{type.Namespace}.".StartsWith("System.", StringComparison.Ordinal);

    private static Value ListOf(IEnumerable<object?> items, bool isUnordered, int depth)
    {
        var values = items.Select(item => Copy(item, depth + 1));
        return Value.Of(isUnordered ? values.OrderBy(Literal, StringComparer.Ordinal) : values);
    }

    private static bool IsUnordered(Type type) =>
        IsMadeFrom(type, typeof(ConcurrentBag<>)) || type.GetInterfaces().Any(each => Unordered.Any(kind => IsMadeFrom(each, kind)));

    internal static bool IsMadeFrom(Type type, Type generic) => type.IsGenericType && type.GetGenericTypeDefinition() == generic;

    /// <summary>The type and all fields, such as <c>Account { Balance = 1 }</c>. <c>ToString</c> may leave out any of them.</summary>
    private static string Describe(object content, int depth)
    {
        var type = content.GetType();
        var fields = FieldsOf(type).ToArray();
        if (WhyNotComparable(type, fields.Length) is { } why)
            throw Refusal(type, why);
        var name = IsGenerated(type) ? "" : $"{type.Name} ";
        var parts = fields.Select(field => $"{NameOf(field)} = {Literal(Copy(field.GetValue(content), depth + 1))}");
        return $"{name}{{ {string.Join(", ", parts)} }}";
    }

    private static string? WhyNotComparable(Type type, int fieldCount)
    {
        if (type.IsAssignableTo(typeof(Task)) || IsMadeFrom(type, typeof(ValueTask<>)))
            return "it must be awaited first";
        var layers = Layers(type).ToArray();
        if (layers.Any(IsOfDotNet))
            return "its fields are internals of .NET";
        var equals = layers.SelectMany(layer => layer.GetMethods(OwnMembers)).Where(method => method.Name == nameof(Equals)).ToArray();
        if (!IsGenerated(type) && !equals.All(IsGenerated))
            return "its own Equals may ignore some of its fields";
        return fieldCount == 0 && equals.Length == 0 ? "it has no fields" : null;
    }

    /// <summary>The type and its base types, without those that all classes and structs have.</summary>
    private static IEnumerable<Type> Layers(Type type)
    {
        for (var layer = type; layer is not null && layer != typeof(object) && layer != typeof(ValueType); layer = layer.BaseType)
            yield return layer;
    }

    private static IEnumerable<FieldInfo> FieldsOf(Type type) =>
        Layers(type).Reverse().SelectMany(layer => layer.GetFields(OwnMembers).OrderBy(field => field.MetadataToken));

    private static bool IsGenerated(MemberInfo member) => member.IsDefined(typeof(CompilerGeneratedAttribute));

    /// <summary>The compiler names the field of a property <c>&lt;Balance&gt;k__BackingField</c>.</summary>
    private static string NameOf(FieldInfo field) => field.Name.TrimStart('<').Split('>')[0];

    /// <summary>A text that differs for different values.</summary>
    private static string Literal(Value value) => value switch
    {
        Value.Text text => $"\"{text.Content.Replace(@"\", @"\\").Replace("\"", "\\\"")}\"",
        Value.Items items => $"[{string.Join(" ", items.Content.Select(Literal))}]",
        _ => value.ToString(),
    };

    private static ArgumentException Refusal(Type type, string why) => new(
        $"{type.Name} cannot be compared by value, because {why}: record a number, a string, a tuple or a record instead");
}
