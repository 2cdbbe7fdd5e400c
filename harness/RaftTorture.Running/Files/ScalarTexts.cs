using System.Globalization;
using YamlDotNet.Serialization.NamingConventions;

namespace RaftTorture.Running.Files;

/// <summary>Values that a plan file writes as one or two words: <c>3</c>, <c>true</c>, <c>read-index</c>. Other kinds of plans add their own.</summary>
public class ScalarTexts
{
    /// <summary>The name of a type or a property as it is in the file. So a property that is renamed would make people's plan files unreadable.</summary>
    public static string NameOf(string name) => HyphenatedNamingConvention.Instance.Apply(name);

    public static string NameOf(Type type) => NameOf(type.Name);

    /// <summary>Whether values of this type are written so.</summary>
    public virtual bool Has(Type type) => type.IsEnum || type.IsPrimitive || type == typeof(string);

    public virtual string Write(object value) => value switch
    {
        bool isTrue => isTrue ? "true" : "false",
        Enum choice => NameOf(choice.ToString()),
        _ => string.Format(CultureInfo.InvariantCulture, "{0}", value),
    };

    /// <exception cref="FormatException">The text is not such a value: what it should be.</exception>
    public virtual object Parse(Type type, string text) => type switch
    {
        _ when type == typeof(string) => text,
        _ when type == typeof(bool) => ParseBoolean(text) ?? throw new FormatException($"must be true or false, not {text}"),
        { IsEnum: true } => ChoiceOf(type, text),
        _ => NumberOf(type, text),
    };

    /// <summary>The spellings of YAML 1.2; null for any other text.</summary>
    public static bool? ParseBoolean(string text) => text switch
    {
        "true" or "True" or "TRUE" => true,
        "false" or "False" or "FALSE" => false,
        _ => null,
    };

    /// <summary>Also YAML's <c>1_000</c> and <c>0x3E8</c>. A comma is an error: <c>1,5</c> could be read as 15.</summary>
    private static object NumberOf(Type type, string text)
    {
        var isHex = text.StartsWith("0x", StringComparison.Ordinal);
        var digits = (isHex ? text[2..] : text).Replace("_", "", StringComparison.Ordinal);
        try
        {
            return type == typeof(double)
                ? double.Parse(digits, NumberStyles.Float, CultureInfo.InvariantCulture)
                : Convert.ChangeType(Int128.Parse(digits, isHex ? NumberStyles.AllowHexSpecifier : NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture).ToString(), type, CultureInfo.InvariantCulture);
        }
        catch (Exception failure) when (failure is FormatException or OverflowException)
        {
            var what = type == typeof(double) ? "a number, such as 1.5" : $"a whole number{(type == typeof(int) ? " up to 2147483647" : "")}";
            throw new FormatException($"must be {what}{(text.Length == 0 ? "" : $", not {text}")}", failure);
        }
    }

    private object ChoiceOf(Type type, string text) =>
        Enum.GetValues(type).Cast<object>().FirstOrDefault(choice => Write(choice) == text)
        ?? throw new FormatException($"must be one of {string.Join(", ", Enum.GetValues(type).Cast<object>().Select(Write))}, not {text}");
}
