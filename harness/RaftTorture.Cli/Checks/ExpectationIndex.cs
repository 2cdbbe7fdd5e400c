using System.Text;
using System.Text.Json;
using RaftTorture.Checking.Formats;
using RaftTorture.Checking.Histories;

namespace RaftTorture.Cli.Checks;

/// <summary>
/// Reads an <c>index.json</c>: a list of <c>{"file", "expected" or "verdict", "model", "init", "null_read", "cas_fail"}</c>. Only the first two are
/// required. <c>null_read</c> is <c>absent</c> or <c>unknown</c> (or <c>wildcard</c>). <c>cas_fail</c> is <c>miss</c> or <c>never</c>
/// (or <c>observe</c>, <c>drop</c>). Other fields are ignored, unless they look like one of these.
/// </summary>
internal static class ExpectationIndex
{
    public const string FileName = "index.json";

    private static readonly Dictionary<string, Expectation> None = [];

    /// <returns>By file name; empty if the folder has no index.</returns>
    /// <exception cref="PlanException">The folder has an index that cannot be read: file, line and reason.</exception>
    public static IReadOnlyDictionary<string, Expectation> OfFolder(string folder)
    {
        var path = Path.Combine(folder, FileName);
        return File.Exists(path) ? Read(path) : None;
    }

    /// <exception cref="PlanException">The file is not such an index, or cannot be read: file, line and reason.</exception>
    public static IReadOnlyDictionary<string, Expectation> Read(string path)
    {
        try
        {
            return Parse(Encoding.UTF8.GetBytes(TextFile.Read(path)), path);
        }
        catch (JsonException damage)
        {
            throw new PlanException($"{path}, line {(damage.LineNumber ?? 0) + 1}: this is not valid JSON (byte {(damage.BytePositionInLine ?? 0) + 1})", damage);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new PlanException($"{path} cannot be read: {failure.Message}", failure);
        }
    }

    private static Dictionary<string, Expectation> Parse(ReadOnlySpan<byte> json, string path)
    {
        var reader = new Utf8JsonReader(json);
        if (!reader.Read() || reader.TokenType != JsonTokenType.StartArray)
            throw new PlanException($"{path}, line 1: an index of histories must be a list of {{\"file\": ..., \"expected\": ...}}");
        var index = new Dictionary<string, Expectation>();
        while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
        {
            var line = 1 + json[..(int)reader.TokenStartIndex].Count((byte)'\n');
            var entry = new IndexEntry(JsonElement.ParseValue(ref reader), path, line);
            var expectation = entry.Read();
            if (!index.TryAdd(expectation.File, expectation))
                throw entry.Refusal("file", $"names {expectation.File} a second time");
        }

        reader.Read(); // Reports anything that follows the list.
        return index;
    }
}

internal sealed class IndexEntry(JsonElement entry, string path, int line)
{
    private static readonly string[] Fields = ["file", "expected", "verdict", "model", "init", "null_read", "cas_fail"];

    public Expectation Read()
    {
        if (entry.ValueKind != JsonValueKind.Object)
            throw new PlanException($"{path}, line {line}: an entry must be an object with \"file\" and \"expected\"");
        foreach (var field in entry.EnumerateObject())
        {
            if (!Fields.Contains(field.Name) && Array.Find(Fields, known => Letters(known) == Letters(field.Name) || (known, field.Name) == ("init", "initial")) is { } meant)
                throw Refusal(field.Name, $"is unknown: write \"{meant}\"");
        }

        return new Expectation(
            TextOf("file") ?? throw Refusal("file", "is missing"),
            Choice("expected") ?? Choice("verdict") ?? throw Refusal("expected", "is missing"),
            TextOf("model")?.Split(' ')[0],
            entry.TryGetProperty("init", out var initial) ? ValueSyntax.Of(initial) ?? throw Refusal("init", "must be null, a whole number, a text, or a list of these") : null,
            TextOf("null_read") switch
            {
                null => null,
                "absent" => NullRead.Absent,
                "unknown" or "wildcard" => NullRead.Unknown,
                var other => throw Refusal("null_read", $"must be absent or unknown, not {other}"),
            },
            TextOf("cas_fail") switch
            {
                null => null,
                "miss" or "observe" => CasFail.Miss,
                "never" or "drop" => CasFail.Never,
                var other => throw Refusal("cas_fail", $"must be miss or never, not {other}"),
            });
    }

    public PlanException Refusal(string field, string reason)
    {
        var text = entry.GetRawText();
        var at = Math.Max(0, text.IndexOf($"\"{field}\"", StringComparison.Ordinal));
        return new PlanException($"{path}, line {line + text.AsSpan(0, at).Count('\n')}: \"{field}\" {reason}");
    }

    private static string Letters(string name) => string.Concat(name.Where(char.IsLetter)).ToLowerInvariant();

    private Validity? Choice(string field) => TextOf(field)?.ToLowerInvariant() switch
    {
        null => null,
        "valid" => Validity.Valid,
        "invalid" => Validity.Invalid,
        "unknown" => Validity.Unknown,
        var other => throw Refusal(field, $"must be valid, invalid or unknown, not {other}"),
    };

    private string? TextOf(string field) => !entry.TryGetProperty(field, out var value) || value.ValueKind == JsonValueKind.Null ? null
        : value.ValueKind == JsonValueKind.String ? value.GetString()
        : throw Refusal(field, "must be a text");
}

/// <summary>What an index says about a history: how to read it, and the expected verdict.</summary>
public sealed record Expectation(string File, Validity Validity, string? Model, Value? Initial, NullRead? NullRead, CasFail? CasFail);
