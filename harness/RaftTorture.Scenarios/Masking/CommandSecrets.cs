using System.Text.RegularExpressions;

namespace RaftTorture.Scenarios.Masking;

/// <summary>Finds the secrets in the words of a command line, which may begin with environment variables.</summary>
internal static partial class CommandSecrets
{
    /// <summary>
    /// Returns the parts of each word that must not be shown. Some are only suspect, such as the value of any variable. Those are not
    /// <c>IsCertain</c>, and stay in the logs, where they may well be an id or an address.
    /// </summary>
    public static IEnumerable<(int Word, Range Part, bool IsCertain)> Find(IReadOnlyList<string> words)
    {
        var variables = words.TakeWhile(word => word is not ['-' or '/', ..] && word.Contains('=')).Count();
        return words.SelectMany((word, n) =>
            FindIn(word, n == 0 ? "" : words[n - 1], n < variables).Select(each => (n, each.Part, each.IsCertain)));
    }

    /// <summary>Whether a value looks generated: it has a long run of letters and digits, and is neither a path nor an address.</summary>
    public static bool LooksRandom(string value) => Random().IsMatch(value);

    private static IEnumerable<(Range Part, bool IsCertain)> FindIn(string word, string previous, bool isVariable)
    {
        var isAfterFlag = previous.StartsWith('-') && !previous.Contains('=') && !Flag().IsMatch(word);
        var (name, start) = isAfterFlag && (SecretFinder.IsSecretSetting(previous) || !Setting().IsMatch(word)) ? (previous, 0)
            : isVariable || (Setting().IsMatch(word) && !IsScript(word, previous)) ? (word[..word.IndexOf('=')], word.IndexOf('=') + 1)
            : (Directive().IsMatch(previous) ? previous : "", 0);
        var value = word[start..];
        if (SecretFinder.IsSecretSetting(name) && !Switch().IsMatch(value))
            yield return (start.., !PlainValue().IsMatch(value) || LooksRandom(value[1..]));
        else if (ShortFlag().IsMatch(name) && !PlainValue().IsMatch(value))
            yield return (start.., true);
        else if (name is "-u" or "-user" or "--user" && UserAndPassword().Match(value) is { Success: true } user)
            yield return ((start + user.Length).., true);
        else if (value != "" && (isVariable || Variable().IsMatch(name) || LooksRandom(value)))
            yield return (start.., isVariable && LooksRandom(value) && !name.EndsWith("ID", StringComparison.OrdinalIgnoreCase));

        foreach (var part in SecretFinder.Find(word, isCommand: true))
            yield return (part, !PlainValue().IsMatch(word[part]));
        foreach (var suspect in InScript().Matches(word).Select(match => match.Groups["value"]))
            yield return (suspect.Index..(suspect.Index + suspect.Length), false);
    }

    private static bool IsScript(string word, string previous) => previous is "-c" or "-ec" && word.Contains(' ');

    [GeneratedRegex("^(--|-[a-z][a-z.-]*(=|$))")]
    private static partial Regex Flag();

    /// <summary>A name with a value. Base64 may end in equals signs, which does not make it one.</summary>
    [GeneratedRegex(@"^[\w.-]+=(?!=?$)")]
    private static partial Regex Setting();

    [GeneratedRegex("^(requirepass|masterauth|auth|password|token|secret)$", RegexOptions.IgnoreCase)]
    private static partial Regex Directive();

    [GeneratedRegex("^(true|false|yes|no|on|off|)$")]
    private static partial Regex Switch();

    /// <summary>The one-letter flags that usually take a password or a key, as in <c>redis-cli -a</c>.</summary>
    [GeneratedRegex("^-[apPwk]$")]
    private static partial Regex ShortFlag();

    /// <summary>A port, a node, an address or a path, which a flag may take although its name suggests a secret.</summary>
    [GeneratedRegex(@"^(n?\d{1,5}$|localhost|\.?/|[\w.-]*:(\d|//))|\d+\.\d+\.\d+\.\d+")]
    private static partial Regex PlainValue();

    [GeneratedRegex(@"^(?!\d+:)[^:]*:(?=.)")]
    private static partial Regex UserAndPassword();

    [GeneratedRegex("^[A-Z][A-Z0-9_]*$")]
    private static partial Regex Variable();

    [GeneratedRegex(@"^(?=[\w+/-]{12,500}=*$)(?!/|.*[a-z]{4}/)(?=.*[A-Za-z0-9]{12})(?=.*\d[A-Za-z]+\d|.*[a-z]\d+[A-Z])")]
    private static partial Regex Random();

    /// <summary>In a script: a variable, and the short flags for passwords. Also MySQL's <c>-pVALUE</c>.</summary>
    [GeneratedRegex(
        """((^|[\s;])[A-Z][A-Z0-9_]*=|\s-[apw] +(?![\d/$-])|\s(-u|--user) +["']?[\w.-]+:)(?<value>"[^"]*"|'[^']*'|[^\s;]+)"""
        + @"|(^|\s)-p(?<value>(?=[^\s=]*[A-Z\d])(?!\d+(\s|$))[^\s=]+)(\s|$)",
        RegexOptions.ExplicitCapture)]
    private static partial Regex InScript();
}
