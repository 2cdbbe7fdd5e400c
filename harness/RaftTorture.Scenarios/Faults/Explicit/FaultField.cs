using System.Globalization;
using System.Reflection;
using System.Text.Json;
using RaftTorture.Scenarios.Faults.Points;

namespace RaftTorture.Scenarios.Faults.Explicit;

/// <summary>A property of a fault, as the <c>FIELD=VALUE</c> of <see cref="FaultText"/>.</summary>
internal sealed class FaultField(PropertyInfo member)
{
    private const string AnyPoint = "any point";

    /// <summary>The constructor's parameter for this field; null if only an initializer sets it.</summary>
    private readonly ParameterInfo? _parameter =
        member.DeclaringType!.GetConstructors()[0].GetParameters().FirstOrDefault(parameter => parameter.Name == member.Name);

    public string Name { get; } = Hyphenated(member.Name);

    private bool IsRequired => _parameter is { HasDefaultValue: false };

    /// <summary>The value of an optional field that the text omits.</summary>
    private object? Default => _parameter is null ? DefaultOf(member.PropertyType) : _parameter.DefaultValue;

    /// <summary>The limits of a number. A memory limit may exceed 100% of current use, but other percentages may not.</summary>
    private (int? Min, int? Max) Range => member.Name switch
    {
        "OffsetMs" or "DeltaMs" or "Ppm" or "Seed" => (null, null),
        "PeriodMs" or "BytesPerSecond" or "Times" => (1, null),
        var name when name.EndsWith("Percent", StringComparison.Ordinal) && member.DeclaringType != typeof(Fault.SqueezeMemory) => (0, 100),
        _ => (0, null),
    };

    /// <summary>The fields that appear in the text. A partition's shape is omitted, because it is only a label for its links.</summary>
    public static FaultField[] AllOf(Type type) =>
    [
        .. from property in SettableProperties(type)
           where property != FaultTarget.PropertyOf(type) && property.Name != nameof(Fault.Partition.Shape)
           select new FaultField(property),
    ];

    /// <summary>In order of declaration.</summary>
    public static IEnumerable<PropertyInfo> SettableProperties(Type type) =>
        type.GetProperties().Where(property => property.CanWrite).OrderBy(property => property.MetadataToken);

    public static string Hyphenated(string name) => JsonNamingPolicy.KebabCaseLower.ConvertName(name);

    /// <returns><c>FIELD=VALUE</c>; null if the field has no value, or its default.</returns>
    public string? Write(Fault fault)
    {
        var value = member.GetValue(fault);
        var isOmitted = value is null || (!IsRequired && value.Equals(Default));
        return isOmitted ? null : $"{Name}={ValueText(value!)}";
    }

    /// <summary>Sets the field of a fault that is still being built.</summary>
    /// <param name="text">The value; null if it was omitted.</param>
    /// <exception cref="FormatException">The value is wrong, or required and omitted.</exception>
    public void Set(Fault fault, string? text)
    {
        if (text is null && IsRequired)
            throw new FormatException($"lacks {Name}: add {Name}={Expected()}");
        member.SetValue(fault, text is null ? Default : Parse(text));
    }

    private object Parse(string text)
    {
        var type = Nullable.GetUnderlyingType(member.PropertyType) ?? member.PropertyType;
        var value = type switch
        {
            _ when type == typeof(string) => text,
            _ when type == typeof(ImmutableArray<string>) => text.Split(',', StringSplitOptions.RemoveEmptyEntries).ToImmutableArray(),
            _ when type == typeof(PointFault) => ParseStrike(text),
            _ when ChoicesOf(type) is [_, ..] choices => choices.FirstOrDefault(choice => ValueText(choice) == text),
            _ => ParseNumber(type, text) is { } number && IsInRange(number) ? number : null,
        };
        return value ?? throw new FormatException($"has '{text}' for {Name}: write {Expected()}");
    }

    private bool IsInRange(object number)
    {
        var value = Convert.ToDouble(number, CultureInfo.InvariantCulture);
        return !(value < Range.Min || value > Range.Max);
    }

    private static object? ParseNumber(Type type, string text)
    {
        if (type == typeof(int) && int.TryParse(text, CultureInfo.InvariantCulture, out var small))
            return small;
        if (type == typeof(long) && long.TryParse(text, CultureInfo.InvariantCulture, out var large))
            return large;
        if (type == typeof(double) && double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var real))
            return double.IsFinite(real) ? real : null;
        return null;
    }

    /// <summary>Parses a crash point. Unlike a trigger, a recorded fault may say "any point", which its seed then selects.</summary>
    private static PointFault? ParseStrike(string text)
    {
        var standIn = text.StartsWith("shorten", StringComparison.Ordinal) ? "write any" : "flush any";
        var words = text.Replace(AnyPoint, standIn).Split(' ');
        if (!PointFault.IsForm(words))
            return null;
        if (PointFault.Parse(words, out var strike, out var target) is { } problem)
            throw new FormatException(problem);
        if (target is not null)
            return null;
        return text.Contains(AnyPoint, StringComparison.Ordinal) ? strike! with { Point = null } : strike;
    }

    /// <summary>Describes the values that the field accepts.</summary>
    private string Expected()
    {
        var type = member.PropertyType;
        if (ChoicesOf(type) is [_, ..] choices)
            return string.Join('|', choices.Select(ValueText));
        if (type == typeof(PointFault))
            return "a fault at a point, without a target, such as kill before flush wal";
        if (type == typeof(string) || type == typeof(ImmutableArray<string>))
            return "a text";
        var number = type == typeof(double) ? "a number" : "a whole number";
        return Range switch
        {
            (null, _) => number,
            (var min, null) => $"{number} from {min}",
            var (min, max) => $"{number} from {min} to {max}",
        };
    }

    private static string ValueText(object value) => value switch
    {
        PointFault strike => strike.Text,
        ImmutableArray<string> items => string.Join(',', items),
        Enum or bool => Hyphenated($"{value}"),
        _ => string.Format(CultureInfo.InvariantCulture, "{0}", value),
    };

    private static object[] ChoicesOf(Type type)
    {
        if (type.IsEnum)
            return [.. Enum.GetValues(type).Cast<object>()];
        return type == typeof(bool) ? [true, false] : [];
    }

    private static object? DefaultOf(Type type) => type.IsValueType ? Activator.CreateInstance(type) : null;
}
