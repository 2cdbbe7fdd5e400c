using System.Text.RegularExpressions;

namespace RaftTorture.Scenarios.Masking;

/// <summary>Finds the values of credentials in a log line or a response, by their names and their forms.</summary>
/// <remarks>Each pattern starts at the edge of a word or has a bounded length, so that the time is linear in a long line.</remarks>
internal static partial class SecretFinder
{
    private const RegexOptions Options = RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant;

    private const string Quote = """\\*["']""";

    /// <summary>What follows <c>user:password@</c>. A number, or the hash that Java prints after an object's class, is no host.</summary>
    private const string Host = @"(?=/|\[|\(|\d+\.\d+\.|(?![0-9a-f]{5,8}\b|sha\d)[A-Za-z])";

    /// <summary>The parts of a text that are secret. They may overlap.</summary>
    /// <param name="isCommand">Whether the text is a script or a setting, in which a space may separate any name from its value.</param>
    public static IEnumerable<Range> Find(string text, bool isCommand = false)
    {
        var end = 0;
        foreach (var name in Hint().IsMatch(text) ? Name().Matches(text) : Enumerable.Empty<Match>())
        {
            if (name.Index >= end && ValueAfter(name, text, isCommand) is { } value)
            {
                end = value.End.Value;
                yield return value;
            }
        }

        foreach (var match in (text.Contains('@') ? Login().Matches(text) : Enumerable.Empty<Match>()).Concat(Token().Matches(text)))
            yield return RangeOf(match.Groups["value"]);
    }

    /// <summary>Whether a flag or a variable holds a credential. Unlike in a log line, any name that ends in "key" counts.</summary>
    public static bool IsSecretSetting(string name) => IsSecretName(name) || KeyName().IsMatch(name);

    private static bool IsSecretName(string name) => Credentials.IsField(Lookalike().Replace(name, "")) && !AboutSecret().IsMatch(name);

    private static Range? ValueAfter(Match match, string text, bool isCommand)
    {
        var (name, separator) = (match.Groups["name"].Value, match.Groups["separator"].Value);
        if (!Hint().IsMatch(name))
            return null;
        var isSetting = name.StartsWith('-') || (isCommand ? separator.Trim() is "=" or ":" : IsVariableOrParameter(match, text));
        if (!(isSetting ? IsSecretSetting(name) : IsSecretName(name)))
            return null;
        var hasSpace = separator.Trim() is "" || separator.Contains(',');
        var mayBeProse = hasSpace || (separator.StartsWith(':') && separator.Length > 1);
        if (hasSpace ? !(isSetting || ((isCommand || Directive().IsMatch(name)) && IsLastWordSecret(name)))
            : mayBeProse && !IsLastWordSecret(name))
            return null;

        var start = match.Index + match.Length;
        var isCookie = mayBeProse && name.EndsWith("cookie", StringComparison.OrdinalIgnoreCase);
        var value = (isCookie ? Cookies() : Value()).Match(text, start);
        if (value.Groups["quoted"] is { Success: true } quoted)
            return quoted.Length == 0 ? null : RangeOf(quoted);
        var word = value.Groups["word"].Value.TrimEnd(',', ';', '.', ')', ']', '}', '"', '\'', '\\');
        var isLogger = name is "auth" or "pass" && !isCommand && word.All(char.IsAsciiLetterLower);
        var isOrdinary = word is "" or ['{', ..] || Literal().IsMatch(word) || (Number().IsMatch(word) && !Password().IsMatch(name))
            || (mayBeProse && !isCookie && (isLogger || Prose().IsMatch(word)));
        return isOrdinary ? null : value.Groups["word"].Index..(value.Groups["word"].Index + word.Length);
    }

    private static bool IsVariableOrParameter(Match match, string text)
    {
        var name = match.Groups["name"].Value;
        var isVariable = name.Contains('_') && !name.Any(char.IsAsciiLetterLower);
        return match.Groups["separator"].Value == "=" && (isVariable || text.AsSpan(0, match.Index) is [.., '?' or '&']);
    }

    /// <summary>Before a colon, a name such as <c>token.store</c> is usually that of a logger, and a sentence follows.</summary>
    private static bool IsLastWordSecret(string name) =>
        KeyName().IsMatch(name) || (LastWord().Match(name).Value is var word && IsSecretName(word) && !Plural().IsMatch(word));

    private static Range RangeOf(Group group) => group.Index..(group.Index + group.Length);

    /// <summary>Every name of a credential has one of these. It spares most lines the other patterns.</summary>
    [GeneratedRegex("auth|bearer|cookie|token|secret|pas|pw|cred|signature|hmac|jwt|psk|otp|pat|key|encrypt", RegexOptions.IgnoreCase)]
    private static partial Regex Hint();

    /// <summary>A name and what separates it from a value. A name may be quoted, a tag, or words as in <c>Unseal Key 1</c>.</summary>
    [GeneratedRegex(
        $$"""(?<![\w.-])(?<name>(?>[\w.-]+)( [Kk]ey( \d)?(?=[:=]))?)"""
        + $$"""(?<separator>({{Quote}})?( ?(=>|:=) ?| = |=(?!=)|:(?![:/]) {0,40})|{{Quote}}( : |, ?(?={{Quote}}))|(?<=<[\w.-]+)>| +)""",
        Options)]
    private static partial Regex Name();

    /// <summary>A value ends at its closing quote, or else at a space or the next field. A header's scheme stays visible.</summary>
    [GeneratedRegex(
        $$"""\G(\[|Some\(|b(?=["']))?((?<quote>{{Quote}})(?<quoted>((?!\k<quote>)(\\.|.))*)"""
        + $$"""|((?i:Bearer|Basic|Token) +)?(?<word>((?![,;&] ?["']?[\w.-]{1,40}["']?[=:]|{{Quote}}[,:}\]]|</)\S)*))""",
        Options)]
    private static partial Regex Value();

    [GeneratedRegex("""\G(?<word>[^\s";]+(; ?[^\s";]+)*)""", Options)]
    private static partial Regex Cookies();

    /// <summary>The password in a URL, a token in the place of its user, and the password in <c>root:x@tcp(db)/name</c>.</summary>
    [GeneratedRegex(
        """://([^\s:/@"']{0,200}:(?!\d+[/,])(?<value>((?!://)[^\s"']){1,500})|(?!(n|node-?)?\d+@)(?<value>[^\s:/@"']{1,500}))@"""
        + """|(?<![\w.:/-])[A-Za-z][\w.-]{0,60}:(?!//|(n|node-?)?\d{1,5}@)"""
        + $$"""((?<value>[^\s"']{1,200})@(tcp6?|unix)\(|(?<value>[^\s"',=]{1,200}?={0,2})@(?![^\s,/]{0,200}@){{Host}})""",
        Options)]
    private static partial Regex Login();

    /// <summary>Values that are credentials by their form: those of GitHub, GitLab, Slack, Vault and AWS, JWTs and private keys.</summary>
    [GeneratedRegex(
        @"\b(?<value>(gh[pousr]_|github_pat_|glpat-|xox[abps]-|hv[sbr]\.)[\w-]{8,}|A[KS]IA[A-Z0-9]{16}\b)"
        + @"|(?<![\w-])(?<value>eyJ[\w-]{8,}\.eyJ[\w.-]{8,})"
        + @"|\bBearer +(?<value>(?![a-z]{1,14}(\s|$|[,.:]))[\w.~+/=-]+)|PRIVATE KEY-----(?<value>([\w+/= ]|\\n){20,})",
        Options)]
    private static partial Regex Token();

    [GeneratedRegex("(^|[-_. ]|(?-i:[a-z](?=K)))key( \\d)?$", Options | RegexOptions.IgnoreCase)]
    private static partial Regex KeyName();

    [GeneratedRegex(@"[A-Z]?[a-z]+\d*$|[A-Z]+\d*$", Options | RegexOptions.RightToLeft)]
    private static partial Regex LastWord();

    [GeneratedRegex("(token|secret|cookie|signature)s$", Options | RegexOptions.IgnoreCase)]
    private static partial Regex Plural();

    [GeneratedRegex("author(?!ization)|authentic|tokeniz|secretary|unauth", Options | RegexOptions.IgnoreCase)]
    private static partial Regex Lookalike();

    /// <summary>Names that say something about a credential, such as <c>token_ttl</c>, and the names of errors and source files.</summary>
    [GeneratedRegex(
        @"^-*(no|skip|disable|enable|use)[-_]|(file|path|dir|env|ttl|type|mode|methods?|count|len|length|size|index|term|name|user|url|port"
        + @"|addr|address|time|timeout|interval|expiry|expires|enabled|required|shares|threshold|version|error|exception|failed|failure"
        + @"|\.(go|rs|py|c|cc|cpp|h|cs|java|js|erl))$",
        Options | RegexOptions.IgnoreCase)]
    private static partial Regex AboutSecret();

    /// <summary>Settings that Redis echoes with a space, and that are not words of a sentence.</summary>
    [GeneratedRegex("^(requirepass|masterauth|auth-pass)$", Options | RegexOptions.IgnoreCase)]
    private static partial Regex Directive();

    [GeneratedRegex("passw|pwd|secret|requirepass", RegexOptions.IgnoreCase)]
    private static partial Regex Password();

    [GeneratedRegex(@"^(true|false|yes|no|on|off|null|<?nil>?|none|\(omitted.*)$", Options | RegexOptions.IgnoreCase)]
    private static partial Regex Literal();

    /// <summary>A counter, a duration, or a port.</summary>
    [GeneratedRegex(@"^\d{1,5}(\.\d+)?[a-zµ]{0,2}$", Options)]
    private static partial Regex Number();

    /// <summary>The next flag or label, or a word that begins an error, as in "cannot renew token: connection refused".</summary>
    [GeneratedRegex(
        @"^(--?[a-z][a-z.-]*(=.*)?|[a-z]+:|[a-z_]+=[^=].*|a|an|the|is|was|has|must|not|and|or|to|for|flag|option"
        + "|requires?|can|cannot|could|unable|failed|error|invalid|bad|wrong|missing|empty|unknown|unexpected|expired|revoked|rejected"
        + "|denied|permission|access|mismatch|ok|valid|enabled|disabled|connection|context|deadline|timeout|timed|dial|read|write|open"
        + "|rpc|eof|broken|i/o|network|disk|node|leader|leadership|term|token|request|lease|too|out)$",
        Options | RegexOptions.IgnoreCase)]
    private static partial Regex Prose();
}
