using System.Text.RegularExpressions;

namespace RaftTorture.Reporting.Messages;

/// <summary>Recognises credentials by their names, because reports are attached to issues and uploaded by CI.</summary>
internal static partial class Credentials
{
    public const string Omitted = "(omitted)";

    private const string Words =
        @"auth|bearer|cookie|token|secret|passw|passphrase|\bpass\b|credential|signature|hmac|jwt|(api|access|private|cluster)[-_]?key";

    public static bool IsField(string name) => Word().IsMatch(name);

    /// <summary>In a body, keys and sessions are what a store is about. In a header they are more likely credentials.</summary>
    public static bool IsHeader(string name) => HeaderWord().IsMatch(name);

    /// <summary>Cuts text after the first name of a credential that a value follows, as in <c>AUTH x</c> or <c>?token=x</c>.</summary>
    public static string OmitFrom(string text) =>
        Assignment().Match(text) is { Success: true } name ? text[..(name.Index + name.Length)] + Omitted : text;

    [GeneratedRegex(Words, RegexOptions.IgnoreCase)]
    private static partial Regex Word();

    [GeneratedRegex($"{Words}|key|session", RegexOptions.IgnoreCase)]
    private static partial Regex HeaderWord();

    [GeneratedRegex($"""({Words})[\w-]*"?[\s:=\\]|[?&]key=|://(?=[^/@\s]+@)""", RegexOptions.IgnoreCase)]
    private static partial Regex Assignment();
}
