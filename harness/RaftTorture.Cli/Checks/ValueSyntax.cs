using System.Text.Json;
using System.Text.RegularExpressions;
using RaftTorture.Checking.Histories;

namespace RaftTorture.Cli.Checks;

/// <summary>Values in arguments and indexes.</summary>
internal static partial class ValueSyntax
{
    /// <summary><c>null</c>, a whole number, a list, or a text with or without quotes.</summary>
    /// <exception cref="PlanException">It looks like a number that no history can have.</exception>
    public static Value Parse(string text)
    {
        if (DecimalNumber().IsMatch(text))
            throw new PlanException($"{text} is not a whole number: write '\"{text}\"' if it is a text");
        try
        {
            using var document = JsonDocument.Parse(text == "nil" ? "null" : text);
            return Of(document.RootElement)
                ?? throw new PlanException($"{text} has a number that is not a 64-bit integer: put it in quotes if it is a text");
        }
        catch (JsonException)
        {
            return text is ['[' or '{', ..] or ['#', '{', ..]
                ? throw new PlanException($"{text} is not JSON: write a list as [1,2], and a text in quotes")
                : Value.Of(text);
        }
    }

    /// <returns>Null if the element cannot be a value of a history.</returns>
    public static Value? Of(JsonElement element) => element.ValueKind switch
    {
        JsonValueKind.Null => Value.Absent,
        JsonValueKind.Number when element.TryGetInt64(out var number) => Value.Of(number),
        JsonValueKind.String => Value.Of(element.GetString()),
        JsonValueKind.Array when element.EnumerateArray().Select(Of).ToArray() is var items && items.All(item => item is not null) => Value.Of(items!),
        JsonValueKind.True or JsonValueKind.False => Value.Of(element.GetRawText()),
        JsonValueKind.Object when element.EnumerateObject().All(field => Of(field.Value) is not null) => Value.Of(element.EnumerateObject()
            .OrderBy(field => field.Name, StringComparer.Ordinal)
            .Select(field => Value.Of([Value.Of(field.Name), Of(field.Value)!]))),
        _ => null,
    };

    [GeneratedRegex(@"^[-+]?\d+[.,]\d+$")]
    private static partial Regex DecimalNumber();

    /// <summary>For the output: <c>absent</c>, <c>0</c>, <c>""</c>.</summary>
    public static string Words(Value value) => value switch
    {
        Value.Nil => "absent",
        Value.Text text => $"\"{text.Content}\"",
        Value.Number or Value.Items => value.ToString()!,
    };
}
