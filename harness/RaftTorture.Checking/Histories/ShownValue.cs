using System.Text;

namespace RaftTorture.Checking.Results;

/// <summary>
/// Formats values for messages. A text is quoted, so that "5" is not mistaken for the number 5. A long value is truncated, and its length
/// is given.
/// </summary>
public static class ShownValue
{
    /// <summary>Longer texts are truncated. The history contains them in full.</summary>
    public const int MostCharacters = 60;

    /// <summary>At least this many elements of a list are shown, because a cas has two.</summary>
    private const int FewestElements = 2;

    /// <summary>The value as part of a sentence. Keywords of EDN begin with a colon and have no quotes.</summary>
    public static string Shown(this Value value) => value switch
    {
        Value.Text text => IsKeyword(text) ? Cut(text.Content) : Cut(text.Content, "\""),
        Value.Items items => Shown(items),
        _ => value.ToString()!,
    };

    /// <summary>Truncates a long text from the system under test, such as a key or an error.</summary>
    public static string Cut(string text) => Cut(text, quote: "");

    /// <summary>What kind of value it is, as text after "that" or "the".</summary>
    internal static string Kind(this Value value) => value switch
    {
        Value.Number => "number",
        Value.Text { Content: "" } => "empty text",
        Value.Text text => IsKeyword(text) ? "keyword" : "text",
        Value.Items => "list",
        _ => "value",
    };

    /// <summary>Whether a reader could mistake two different values for each other: 5 and "5", :a and "a", null and "".</summary>
    internal static bool LooksLike(this Value value, Value other) => value != other && Plain(value) == Plain(other);

    private static bool IsKeyword(Value.Text text) => text.Content is [':', not (' ' or ':'), ..];

    private static string Cut(string text, string quote)
    {
        if (text.Length <= MostCharacters)
            return $"{quote}{text}{quote}";
        var length = char.IsHighSurrogate(text[MostCharacters - 1]) ? MostCharacters - 1 : MostCharacters;
        return $"{quote}{text[..length]}…{quote} ({text.Length:N0} characters)";
    }

    private static string Shown(Value.Items items)
    {
        var shown = new StringBuilder("[");
        foreach (var (index, item) in items.Content.Index())
        {
            if (index >= FewestElements && shown.Length > MostCharacters)
                return $"{shown} …] ({items.Content.Length:N0} elements)";
            shown.Append(index == 0 ? "" : " ").Append(item.Shown());
        }

        return $"{shown}]";
    }

    private static string Plain(Value value) => value switch
    {
        Value.Nil => "",
        Value.Items items => $"[{string.Join(' ', items.Content.Select(Plain))}]",
        _ => value.ToString()!.Trim().TrimStart(':') is var text and not ("null" or "nil") ? text : "",
    };
}
