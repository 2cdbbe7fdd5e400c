using System.Text;

namespace RaftTorture.Scenarios.Masking;

/// <summary>Omits secrets from the text of a system before it is shortened or encoded, so that no file made from it has them.</summary>
/// <remarks>It learns the secrets that the harness is given, because a node may print them without a name. Any thread may use it.</remarks>
internal sealed class Secrets
{
    /// <summary>A shorter value, or a short word such as "postgres", also occurs in ordinary lines.</summary>
    private const int MinLength = 6, MinWordLength = 9;

    private ImmutableHashSet<string> _known = [];

    /// <summary>The secrets of this process. All its runs have the same variables, arguments and target files.</summary>
    public static Secrets Known { get; } = new();

    /// <param name="words">The environment variables as <c>NAME=value</c>, the program and its arguments.</param>
    public void Learn(IReadOnlyList<string> words)
    {
        foreach (var (word, part, _) in CommandSecrets.Find(words).Where(each => each.IsCertain))
            Add(words[word][part]);
    }

    /// <summary>Learns a value if its name or its form is that of a credential.</summary>
    public void Learn(string name, string value) => Learn([$"{name}={value}"]);

    /// <summary>Learns each word that looks generated, unless the word before it says that it is an id.</summary>
    public void LearnGenerated(string text)
    {
        var words = text.Split([.. " \t\r\n\"'=:,;<>[]{}"], StringSplitOptions.RemoveEmptyEntries);
        foreach (var (name, value) in words.Prepend("").Zip(words).Where(pair => CommandSecrets.LooksRandom(pair.Second)))
            Learn(name.TrimStart('-', '/'), value);
    }

    /// <summary>Learns the secrets in a file of a node. A file of one word is a secret itself if its name says so.</summary>
    public void LearnFile(string name, string text)
    {
        LearnGenerated(text);
        if (!text.Trim().Any(char.IsWhiteSpace))
            Learn(name, text.Trim());
        foreach (var line in text.Split('\n'))
        {
            // In a comment, a sentence follows a word such as "token".
            foreach (var part in SecretFinder.Find(line, isCommand: !line.TrimStart().StartsWith('#')))
                Add(line[part]);
        }
    }

    /// <summary>Returns the words of a command line, with their secrets and the values of its variables omitted.</summary>
    public IEnumerable<string> Show(IReadOnlyList<string> words)
    {
        Learn(words);
        var parts = CommandSecrets.Find(words).ToLookup(each => each.Word, each => each.Part);
        return words.Select((word, n) => Omit(word, parts[n].Concat(FindKnown(word))));
    }

    /// <summary>Replaces only the values. The rest of the text stays as it is, with its colour codes.</summary>
    public string OmitFrom(string text)
    {
        var plain = ColourCodes.Remove(text);
        var parts = SecretFinder.Find(plain).Concat(FindKnown(plain)).ToList();
        if (parts is [] || plain.Length == text.Length)
            return Omit(text, parts);
        var kept = ColourCodes.KeptIndexes(text);
        return Omit(text, parts.Select(part => kept[part.Start]..(kept[part.End.Value - 1] + 1)));
    }

    /// <summary>Omits only learned values, for data that is checked later.</summary>
    public string OmitLearned(string text) => Omit(text, FindKnown(text));

    /// <summary>Replaces parts of a text. Parts that overlap count as one.</summary>
    public static string Replace(string text, IEnumerable<Range> parts, Func<Range, string> replace)
    {
        var joined = new List<(int Start, int End)>();
        foreach (var (start, length) in parts.Select(part => part.GetOffsetAndLength(text.Length)).Order())
        {
            if (joined is [.., var last] && start < last.End)
                joined[^1] = (last.Start, Math.Max(last.End, start + length));
            else
                joined.Add((start, start + length));
        }

        var (shown, copied) = (new StringBuilder(), 0);
        foreach (var (start, end) in joined)
        {
            shown.Append(text, copied, start - copied).Append(replace(start..end));
            copied = end;
        }

        return copied == 0 ? text : shown.Append(text, copied, text.Length - copied).ToString();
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

    /// <summary>A number in JSON becomes a string, so that the line can still be parsed.</summary>
    private static string Omit(string text, IEnumerable<Range> parts) => Replace(text, parts, part =>
    {
        var isInJson = text.StartsWith('{') && text.AsSpan(0, part.Start.Value).TrimEnd(' ').EndsWith("\":");
        return isInJson ? $"\"{Credentials.Omitted}\"" : Credentials.Omitted;
    });
}
