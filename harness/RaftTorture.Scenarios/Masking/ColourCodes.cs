using System.Text.RegularExpressions;

namespace RaftTorture.Scenarios.Masking;

/// <summary>The escape sequences with which loggers colour a line, or make a link of it.</summary>
internal static partial class ColourCodes
{
    public static string Remove(string text) => text.Contains('\e') ? Code().Replace(text, "") : text;

    /// <summary>For each character that <see cref="Remove"/> keeps, its index in the text.</summary>
    public static int[] KeptIndexes(string text) =>
        [.. Enumerable.Range(0, text.Length).Except(Code().Matches(text).SelectMany(code => Enumerable.Range(code.Index, code.Length)))];

    [GeneratedRegex(@"\e(\[[0-9;:]*[mK]|\(B|\]8;[^\a\e]*(\a|\e\\))", RegexOptions.ExplicitCapture)]
    private static partial Regex Code();
}
