using System.Text.Json;

namespace RaftTorture.Systems.Described;

/// <summary>A text of a target file with <c>{placeholders}</c>. <c>{name.base64}</c>, <c>{name.url}</c> and <c>{name.json}</c> encode the value.</summary>
/// <remarks>Other braces stay as they are, because JSON bodies contain many.</remarks>
internal sealed partial record TextTemplate(string Text)
{
    private static readonly (string Name, Func<string, string> Write)[] Codes =
    [
        (".base64", text => Convert.ToBase64String(Encoding.UTF8.GetBytes(text))),
        (".url", Uri.EscapeDataString),
        (".json", text => JsonSerializer.Serialize(text)),
    ];

    public static implicit operator TextTemplate(string text) => new(text);

    /// <exception cref="KeyNotFoundException">There is an unknown placeholder. Check with <see cref="Unknown"/> first.</exception>
    public string Fill(IReadOnlyDictionary<string, string> words) =>
        Placeholder().Replace(Text, match => Find(match.Groups["word"].Value, words) ?? throw new KeyNotFoundException(match.Value));

    /// <summary>Fills in the known placeholders, and leaves the others as they are.</summary>
    /// <param name="escape">Is applied to each value.</param>
    public string FillKnown(Dictionary<string, string> words, Func<string, string> escape) =>
        Placeholder().Replace(Text, match => Find(match.Groups["word"].Value, words) is { } value ? escape(value) : match.Value);

    /// <summary>The first unknown placeholder; null if all are known.</summary>
    public string? Unknown(IReadOnlyDictionary<string, string> words) =>
        Placeholder().Matches(Text).Select(match => match.Groups["word"].Value).FirstOrDefault(word => Find(word, words) is null);

    public bool Uses(string word) => Placeholder().Matches(Text).Any(match => match.Groups["word"].Value.Split('.')[0] == word);

    /// <summary>The first text in braces that would be a placeholder in lower case and without spaces; null if there is none.</summary>
    public string? Misspelled(IReadOnlyDictionary<string, string> words) => Braces().Matches(Text)
        .FirstOrDefault(
            match => !Placeholder().IsMatch(match.Value) && Find(match.Value[1..^1].Trim().ToLowerInvariant(), words) is not null)
        ?.Value;

    [GeneratedRegex(@"\{ *[\w.-]+ *\}")]
    private static partial Regex Braces();

    private static string? Find(string word, IReadOnlyDictionary<string, string> words)
    {
        if (words.TryGetValue(word, out var plain))
            return plain;
        var code = Codes.FirstOrDefault(code => word.EndsWith(code.Name, StringComparison.Ordinal));
        return code.Write is not null && words.TryGetValue(word[..^code.Name.Length], out var coded) ? code.Write(coded) : null;
    }

    [GeneratedRegex(@"\{(?<word>[a-z][a-z0-9]*(\.[a-z0-9-]+)*)\}")]
    private static partial Regex Placeholder();
}
