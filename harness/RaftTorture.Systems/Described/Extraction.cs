using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using RaftTorture.Systems.Http;

namespace RaftTorture.Systems.Described;

/// <summary>Extracts a text from an answer: the whole body, the value at a JSON pointer, or the match of a regular expression.</summary>
/// <param name="Pointer">The JSON pointer, or null.</param>
/// <param name="Match">The regular expression, or null. The result is its group <c>value</c>, or the whole match if there is no such group.</param>
/// <param name="IsBase64">Whether the text is Base64.</param>
internal sealed record Extraction(JsonPointer? Pointer, Regex? Match, bool IsBase64)
{
    public const string Body = "body";

    private const string Group = "value";

    /// <summary>The name of the header that has the text; null if it is in the body.</summary>
    public string? Header { get; init; }

    /// <inheritdoc cref="From(string)"/>
    public string? From(HttpOutcome.Answered answer) => Header is null ? From(answer.Body)
        : answer.Headers?.TryGetValues(Header, out var values) == true ? From(values.First())
        : null;

    /// <returns>Null if there is no such text, or it cannot be decoded.</returns>
    public string? From(string body) => Plain(body) is not { } text ? null : IsBase64 ? Decoded(text) : text;

    private string? Plain(string body) =>
        Pointer is not null ? Pointer.In(body)
        : Match is null ? body.Trim()
        : Match.Match(body) is not { Success: true } found ? null
        : Match.GetGroupNames().Contains(Group) ? found.Groups[Group].Value
        : found.Value;

    private static string? Decoded(string text)
    {
        var bytes = new byte[text.Length];
        return Convert.TryFromBase64String(text, bytes, out var length) ? Encoding.UTF8.GetString(bytes, 0, length) : null;
    }
}

/// <summary>A JSON pointer such as <c>/kvs/0/value</c> (RFC 6901).</summary>
internal sealed record JsonPointer(ImmutableArray<string> Steps)
{
    /// <returns>Null if the text is not a JSON pointer.</returns>
    public static JsonPointer? Parse(string text) =>
        text.StartsWith('/') ? new JsonPointer([.. text[1..].Split('/').Select(step => step.Replace("~1", "/").Replace("~0", "~"))]) : null;

    /// <summary>The value at this place, strings without quotes. Null if it is missing or null, or if the text is not JSON.</summary>
    public string? In(string json)
    {
        try
        {
            using var document = JsonDocument.Parse(json);
            JsonElement? at = document.RootElement;
            foreach (var step in Steps)
                at = at is { } here ? Next(here, step) : null;
            return at is { ValueKind: not JsonValueKind.Null } found ? Text(found) : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static JsonElement? Next(JsonElement here, string step) => here.ValueKind switch
    {
        JsonValueKind.Object when here.TryGetProperty(step, out var field) => field,
        JsonValueKind.Array when int.TryParse(step, NumberStyles.None, CultureInfo.InvariantCulture, out var index) && index < here.GetArrayLength() =>
            here[index],
        _ => null,
    };

    private static string Text(JsonElement found) => found.ValueKind switch
    {
        JsonValueKind.True => "true",
        JsonValueKind.False => "false",
        _ => found.ToString(),
    };
}
