using System.Text;
using RaftTorture.Reporting.Markup;

namespace RaftTorture.Reporting.Exports;

/// <summary>Escapes untrusted text for Markdown.</summary>
internal static class MarkdownText
{
    private const string Harmless = ".,:;'\"()/-=";

    /// <remarks>
    /// Any ASCII punctuation may be escaped with a backslash (CommonMark 2.4). The special characters of HTML become entities, for programs that ignore the backslash.
    /// </remarks>
    public static string Of(string text)
    {
        var escaped = new StringBuilder();
        foreach (var c in VisibleText.Of(text))
        {
            _ = c switch
            {
                '<' => escaped.Append("&lt;"),
                '&' => escaped.Append("&amp;"),
                _ when char.IsAscii(c) && (char.IsPunctuation(c) || char.IsSymbol(c)) && !Harmless.Contains(c) => escaped.Append('\\').Append(c),
                _ => escaped.Append(c),
            };
        }

        return escaped.ToString();
    }

    /// <summary>A code block. The fence is longer than any in the text.</summary>
    public static string Fenced(string language, string lines)
    {
        var fence = "```";
        while (lines.Contains(fence, StringComparison.Ordinal))
            fence += "`";
        return $"{fence}{language}\n{string.Join('\n', lines.TrimEnd('\n').Split('\n').Select(line => VisibleText.Of(line)))}\n{fence}\n";
    }
}
