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

    [GeneratedRegex(Words, RegexOptions.IgnoreCase)]
    private static partial Regex Word();
}
