using System.Text.RegularExpressions;

namespace RaftTorture.Scenarios.Faults;

/// <summary>Compares an id that a user has stored with the id that earlier versions would give a failure.</summary>
internal static class FormerId
{
    /// <summary>The word of a former id that stands for those of a secret, of which there may be none.</summary>
    public const string Gap = "omittedsecret";

    public static bool Matches(string former, string stored)
    {
        if (former == stored || !former.Contains(Gap, StringComparison.Ordinal))
            return former == stored;

        // The words of the error were cut at a length, which depended on the secrets. Then only those before a gap can be compared.
        var at = former.LastIndexOf("-in-", StringComparison.Ordinal);
        var (words, place) = at > former.LastIndexOf(Gap, StringComparison.Ordinal) ? (former[..at], former[at..]) : (former, "");
        var parts = words.Split($"-{Gap}").Select(Regex.Escape).ToList();
        var pattern = $"^{string.Join("(-(?!in-)[a-z]+)*", parts)}{Regex.Escape(place)}$";
        var wasCut = Math.Max(stored.Length, former.Length) - place.Length >= LoggedError.MaxIdLength;
        return Regex.IsMatch(stored, wasCut ? $"^{parts[0]}-.*{Regex.Escape(place)}$" : pattern);
    }
}
