using System.Text.RegularExpressions;

namespace RaftTorture.Reporting.Markup;

/// <summary>Makes text of the system under test safe to print: invisible characters become visible codes.</summary>
/// <remarks>
/// Control characters could control a terminal (ESC) or disappear in a browser (NUL). Direction marks could reorder the text around a value.
/// Each becomes its code, such as <c>\u001b</c>. Unpaired surrogates become U+FFFD. A tab, which indents stack traces, stays.
/// </remarks>
public static partial class VisibleText
{
    private const int MostOfValue = 100;
    private const int MostOfSentence = 2_000;

    public static string Of(string? text)
    {
        if (text is null)
            return "";
        if (!text.AsSpan().ContainsAnyExceptInRange(' ', '~'))
            return text;
        var shown = new StringBuilder(text.Length);
        foreach (var rune in text.EnumerateRunes())
            Append(shown, rune);
        return shown.ToString();
    }

    /// <summary>
    /// Makes text safe to print, and cuts it with an ellipsis after <paramref name="maxCharacters"/>. The history has the full text.
    /// </summary>
    public static string Of(string? text, int maxCharacters)
    {
        var shown = Of(text);
        return shown.Length <= maxCharacters ? shown : string.Concat(shown.AsSpan(0, CutBefore(shown, maxCharacters)), "…");
    }

    /// <summary>Makes text safe to print, and replaces its middle with an ellipsis if it is too long.</summary>
    /// <param name="endCharacters">How many of the characters are taken from its end.</param>
    internal static string WithoutMiddle(string text, int maxCharacters, int endCharacters)
    {
        var shown = Of(text);
        return shown.Length <= maxCharacters ? shown
            : $"{shown[..CutBefore(shown, maxCharacters - endCharacters)]}…{shown[CutBefore(shown, shown.Length - endCharacters)..]}";
    }

    /// <summary>
    /// Makes a sentence safe to print. Each long value is cut and followed by its length, and the words around it are kept.
    /// </summary>
    public static string Sentence(string? text)
    {
        var shown = Of(LongValue().Replace(text ?? "", value => $"{value.Value[..CutBefore(value.Value, MostOfValue)]}… ({value.Length:N0} characters)"));
        if (shown.Length <= MostOfSentence)
            return shown;
        var (start, end) = (CutBefore(shown, MostOfSentence * 3 / 4), shown.Length - (MostOfSentence / 4));
        return $"{shown.AsSpan(0, start)}… ({end - start:N0} characters left out) …{shown.AsSpan(end)}";
    }

    [GeneratedRegex(@"[^\s,]{300,}")]
    private static partial Regex LongValue();

    private static void Append(StringBuilder shown, Rune rune)
    {
        if ((Rune.IsControl(rune) && rune.Value != '\t') || IsDirectionMark(rune))
            shown.Append("\\u").Append(rune.Value.ToString("x4"));
        else
            shown.Append(rune);
    }

    internal static bool IsDirectionMark(Rune rune) =>
        rune.Value is 0x061C or 0x200E or 0x200F or (>= 0x202A and <= 0x202E) or (>= 0x2066 and <= 0x2069);

    /// <summary>Does not cut a surrogate pair in two.</summary>
    private static int CutBefore(string text, int length) => char.IsHighSurrogate(text[length - 1]) ? length - 1 : length;
}
