using System.Text;

namespace RaftTorture.Checking.Formats.Edn;

/// <summary>Writes values as EDN (github.com/edn-format/edn), each on a single line.</summary>
public static class EdnPrinter
{
    public static string Of(Value value) => value switch
    {
        Value.Nil => "nil",
        Value.Number number => number.ToString(),
        Value.Text text => Text(text.Content),
        Value.Items items => $"[{string.Join(' ', items.Content.Select(Of))}]",
    };

    public static string Text(string content)
    {
        var text = new StringBuilder(content.Length + 2).Append('"');
        foreach (var c in content)
        {
            _ = c switch
            {
                '"' or '\\' => text.Append('\\').Append(c),
                '\n' => text.Append("\\n"),
                '\r' => text.Append("\\r"),
                '\t' => text.Append("\\t"),
                _ when char.IsControl(c) => text.Append($"\\u{(int)c:x4}"),
                _ => text.Append(c),
            };
        }

        return text.Append('"').ToString();
    }

    /// <summary>A keyword such as <c>:cas-miss</c>, or a quoted string if the name cannot be a keyword.</summary>
    public static string Name(string name) =>
        name.Length > 0 && char.IsAsciiLetter(name[0]) && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '?')
            ? $":{name}"
            : Text(name);
}
