using System.Text.RegularExpressions;

namespace RaftTorture.Reporting.Exports;

/// <summary>Escapes untrusted text for Markdown.</summary>
internal static partial class MarkdownText
{
    private const string Harmless = ".,:;'\"()/-=";

    /// <remarks>GitHub links mentions and issues after it has rendered the text, so only a code span keeps them inactive.</remarks>
    public static string Of(string text) =>
        string.Concat(Reference().Split(VisibleText.Of(text)).Select((part, n) => n % 2 == 0 ? Escape(part) : $"`{part}`"));

    /// <summary>A code block. The fence is longer than any in the text.</summary>
    public static string Fenced(string language, string lines)
    {
        var fence = "```";
        while (lines.Contains(fence, StringComparison.Ordinal))
            fence += "`";
        return $"{fence}{language}\n{string.Join('\n', lines.TrimEnd('\n').Split('\n').Select(line => VisibleText.Of(line)))}\n{fence}\n";
    }

    /// <remarks>
    /// Any ASCII punctuation may be escaped with a backslash (CommonMark 2.4). The special characters of HTML become entities, for programs that ignore the backslash.
    /// </remarks>
    private static string Escape(string text)
    {
        var escaped = new StringBuilder();
        foreach (var c in text)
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

    /// <summary>A word with <c>@name</c>, <c>#12</c>, <c>GH-12</c>, or the URL of an issue. It has no backtick or table bar.</summary>
    [GeneratedRegex(
        @"(?<![\w.,/:@#-])(?<word>(?=[\w.,/:@#-]*?(@\w|#\d|GH-\d|/(issues|pull|discussions)/\d))[\w.,/:@#-]*\w)",
        RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase)]
    private static partial Regex Reference();
}
