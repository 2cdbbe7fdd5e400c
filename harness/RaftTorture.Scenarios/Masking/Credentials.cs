using System.Text;
using System.Text.RegularExpressions;

namespace RaftTorture.Scenarios.Masking;

/// <summary>Recognises credentials by their names, because reports are attached to issues and uploaded by CI.</summary>
internal static partial class Credentials
{
    public const string Omitted = "(omitted)";

    private const string Words = $"auth|bearer|cookie|token|secret|pass(w|phrase|code)|pwd|credential|signature|hmac|jwt|{Short}|{Keys}";

    /// <summary>These count only as whole words of a name: in <c>db_pass</c> and <c>dbPass</c>, but not in <c>bypass</c>.</summary>
    private const string Short = $"({WordEdge}(pass|pw|psk|creds?|otp|pat|encrypt)|{Glued}pass){WordEdge}";

    /// <summary>What programs write before "pass" without a separator, as Redis does in <c>requirepass</c>.</summary>
    private const string Glued = "(require|master|store|key|root|admin|user|db|ssh|pg)";

    private const string WordEdge = "(?-i:(?<![A-Za-z])|(?![A-Za-z])|(?<=[a-z])(?=[A-Z]))";

    private const string Keys =
        "(api|app|access|admin|priv(ate)?|cluster|shared|enc|crypt(o|ion)?|cipher|sign(ing)?|master|root|gossip|join|unseal|session"
        + "|licen[cs]e|aes|rsa|ssh|ssl|tls)[-_. ]?key";

    public static bool IsField(string name) => Word().IsMatch(name);

    /// <summary>
    /// Whether a header may be a credential. Unlike in a body, where they are a store's data, "key" and "session" count here.
    /// </summary>
    public static bool IsHeader(string name) => HeaderWord().IsMatch(name);

    /// <summary>Cuts a message between nodes after the first name of a credential that a value follows, as in <c>AUTH x</c>.</summary>
    /// <remarks>It also cuts before Base64 that contains such a name, because Go writes nested messages that way.</remarks>
    public static string CutAtFirst(string text)
    {
        if (Base64().Matches(text).FirstOrDefault(run => Assignment().IsMatch(Decode(run.Value))) is { } encoded)
            text = text[..encoded.Index] + Omitted;
        return Secrets.Known.OmitFrom(
            Assignment().Match(text) is { Success: true } name ? text[..(name.Index + name.Length)] + Omitted : text);

        static string Decode(string base64) => Encoding.Latin1.GetString(Convert.FromBase64String(base64));
    }

    [GeneratedRegex("([A-Za-z0-9+/]{4}){2,}")]
    private static partial Regex Base64();

    [GeneratedRegex(Words, RegexOptions.IgnoreCase)]
    private static partial Regex Word();

    [GeneratedRegex($"{Words}|key|session", RegexOptions.IgnoreCase)]
    private static partial Regex HeaderWord();

    [GeneratedRegex($"""({Words})[\w-]*["']?([\s:=\\<>]|[^ -~…])|[?&]key=|://(?=[^/@\s]+@)""", RegexOptions.IgnoreCase)]
    private static partial Regex Assignment();
}
