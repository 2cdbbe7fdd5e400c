using System.Collections.Immutable;
using System.Text;

namespace RaftTorture.Scenarios.Masking;

/// <summary>Omits secrets from the text of a system where it enters the harness, so that no file that is made from it has them.</summary>
/// <remarks>It knows the secrets in the commands of a run, which a node may print in any form. Any thread may use it.</remarks>
internal class Secrets
{
    /// <summary>A shorter value, or a short word such as "postgres", also occurs in ordinary lines.</summary>
    private const int MinLength = 6, MinWordLength = 9;

    private ImmutableHashSet<string> _known = [];

    /// <summary>Returns the words of a command line, with their secrets and the values of its variables omitted.</summary>
    public static IEnumerable<string> OmitFromCommand(IReadOnlyList<string> words) => new Secrets().Show(words);

    /// <summary>Omits what <see cref="SecretFinder"/> recognises, for text whose run is not at hand.</summary>
    public static string OmitRecognised(string text) => new Secrets().OmitFrom(text);

    /// <param name="words">The environment variables as <c>NAME=value</c>, the program and its arguments.</param>
    public void Learn(IReadOnlyList<string> words)
    {
        foreach (var (word, part, _) in CommandSecrets.Find(words).Where(each => each.IsCertain))
            Add(words[word][part]);
    }

    /// <summary>Learns a value that a command has printed, if its name or its form is that of a credential.</summary>
    public void Learn(string name, string value) => Learn([$"{name}={value}"]);

    /// <inheritdoc cref="OmitFromCommand"/>
    public IEnumerable<string> Show(IReadOnlyList<string> words)
    {
        Learn(words);
        var parts = CommandSecrets.Find(words).ToLookup(each => each.Word, each => each.Part);
        return words.Select((word, n) => Replace(word, parts[n].Concat(FindKnown(word))));
    }

    /// <summary>Replaces only the values. The rest of the text stays as it is, with its colour codes.</summary>
    public string OmitFrom(string text)
    {
        var plain = ColourCodes.Remove(text);
        var parts = SecretFinder.Find(plain).Concat(FindKnown(plain)).ToList();
        if (parts is [] || plain.Length == text.Length)
            return Replace(text, parts);
        var kept = ColourCodes.KeptIndexes(text);
        return Replace(text, parts.Select(part => kept[part.Start]..(kept[part.End.Value - 1] + 1)));
    }

    private void Add(string secret)
    {
        var lines = secret.Split('\n', StringSplitOptions.TrimEntries)
            .Where(line => line.Length >= (line.All(char.IsAsciiLetterLower) || line.All(char.IsAsciiDigit) ? MinWordLength : MinLength));
        var forms = lines.SelectMany(line => new[] { line, Uri.EscapeDataString(line), line.Replace(@"\", @"\\").Replace("\"", "\\\"") });
        ImmutableInterlocked.Update(ref _known, known => known.Union(forms));
    }

    private IEnumerable<Range> FindKnown(string text)
    {
        foreach (var secret in _known)
        {
            for (var at = 0; (at = text.IndexOf(secret, at, StringComparison.Ordinal)) >= 0; at += secret.Length)
                yield return at..(at + secret.Length);
        }
    }

    private static string Replace(string text, IEnumerable<Range> parts)
    {
        var (shown, end) = (new StringBuilder(), 0);
        foreach (var (start, length) in parts.Select(part => part.GetOffsetAndLength(text.Length)).Order())
        {
            // A number in JSON becomes a string, so that the line can still be parsed.
            if (start >= end)
            {
                var isInJson = text.StartsWith('{') && text.AsSpan(0, start).TrimEnd(' ').EndsWith("\":");
                shown.Append(text, end, start - end).Append(isInJson ? $"\"{Credentials.Omitted}\"" : Credentials.Omitted);
            }

            end = Math.Max(end, start + length);
        }

        return end == 0 ? text : shown.Append(text, end, text.Length - end).ToString();
    }
}
