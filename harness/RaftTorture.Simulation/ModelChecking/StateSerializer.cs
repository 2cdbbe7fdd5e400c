using System.Collections;
using System.Reflection;
using System.Text;

namespace RaftTorture.Simulation.ModelChecking;

/// <summary>Converts an object with all its fields, private ones included, to text. Objects with equal texts behave equally.</summary>
/// <remarks>
/// It uses reflection, so that new fields are included automatically. Only <see cref="IsLeftOut"/> excludes fields. Excluding too few makes the
/// search longer; excluding too many would hide states.
/// </remarks>
internal sealed class StateSerializer
{
    private readonly Dictionary<Type, FieldInfo[]> _fields = [];

    public string Of(params ReadOnlySpan<object?> values)
    {
        var text = new StringBuilder();
        foreach (var value in values)
            Write(value, text);
        return text.ToString();
    }

    private void Write(object? value, StringBuilder text)
    {
        switch (value)
        {
            case null:
                text.Append('-');
                break;
            case ReadOnlyMemory<byte> bytes:
                text.Append(Convert.ToHexString(bytes.Span));
                break;
            case string or Enum:
            case ValueType when value.GetType().IsPrimitive:
                text.Append(value);
                break;
            case ICollection ordered and not IDictionary:
                text.Append('[');
                foreach (var item in ordered)
                    Write(item, text);
                text.Append(']');
                break;
            case IEnumerable unordered:
                text.Append('[').AppendJoin("", unordered.Cast<object?>().Select(item => Of(item)).Order(StringComparer.Ordinal)).Append(']');
                break;
            default:
                WriteFields(value, text);
                return;
        }

        text.Append(';');
    }

    private void WriteFields(object value, StringBuilder text)
    {
        text.Append(value.GetType().Name).Append('(');
        foreach (var field in FieldsOf(value.GetType()))
            Write(field.GetValue(value), text);
        text.Append(')');
    }

    private FieldInfo[] FieldsOf(Type type)
    {
        if (_fields.TryGetValue(type, out var known))
            return known;
        var fields = new List<FieldInfo>();
        for (var each = type; each is not null; each = each.BaseType)
            fields.AddRange(each.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly));
        return _fields[type] = [.. fields.Where(field => !IsLeftOut(field))];
    }

    /// <summary>
    /// Excludes configuration, random numbers, the last effects and all times, because in the model any timer may fire at any time. <c>_isReborn</c>
    /// and <c>_sent</c> matter only with leases.
    /// </summary>
    private static bool IsLeftOut(FieldInfo field) =>
        field.FieldType == typeof(RaftRules)
        || field.FieldType == typeof(RaftConfig)
        || field.FieldType == typeof(Prng)
        || field.FieldType.IsSubclassOf(typeof(Delegate))
        || field.Name is "_effects" or "_isReborn" or "_sent"
        || field.Name.EndsWith("Ms", StringComparison.Ordinal)
        || field.Name.EndsWith("Ms>k__BackingField", StringComparison.Ordinal);
}
