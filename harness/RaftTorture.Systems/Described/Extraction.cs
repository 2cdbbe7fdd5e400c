using System.Text.Encodings.Web;
using System.Text.Json;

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

    /// <summary>The location as the target file has it; null if it has none.</summary>
    public string? Text { get; init; }

    /// <summary>Parses a JSON pointer, <c>body</c> for the whole body, <c>header NAME</c>, or a regular expression.</summary>
    /// <exception cref="ArgumentException">The regular expression is invalid.</exception>
    public static Extraction Parse(string location, bool isBase64 = false)
    {
        var whole = new Extraction(null, null, isBase64) { Text = location };
        return location switch
        {
            Body => whole,
            "" or ['/', ..] => whole with { Pointer = JsonPointer.Parse(location) },
            _ when location.Split(' ') is ["header", var name] => whole with { Header = name },
            _ => whole with { Match = ParsePattern(location) },
        };
    }

    /// <inheritdoc cref="Parse" path="/exception"/>
    public static Regex ParsePattern(string pattern) => new(pattern, RegexOptions.CultureInvariant, TimeSpan.FromSeconds(1));

    /// <inheritdoc cref="From(string)"/>
    /// <remarks>A body that is a single JSON string is unquoted, which is safe because no workload value contains quotes.</remarks>
    public string? From(HttpOutcome.Answered answer) =>
        Header is not null ? (answer.Headers?.TryGetValues(Header, out var values) == true ? From(values.First()) : null)
        : answer.UndecodedCoding is not null ? null
        : Pointer is null && Match is null && answer.Body.AsSpan().Trim() is ['"', .., '"'] && JsonPointer.Root.In(answer.Body) is { } text
            ? From(text)
        : From(answer.Body);

    /// <returns>Null if there is no such text, or it cannot be decoded.</returns>
    public string? From(string body) => Plain(body) is not { } text ? null : IsBase64 ? Decoded(text) : text;

    private string? Plain(string body) =>
        Pointer is not null ? Pointer.In(body)
        : Match is null ? body.Trim()
        : Match.Match(body) is not { Success: true } found ? null
        : Match.GetGroupNames().Contains(Group) ? (found.Groups[Group] is { Success: true } group ? group.Value : null)
        : found.Value;

    /// <remarks>gRPC sends binary metadata without padding.</remarks>
    private static string? Decoded(string text)
    {
        var bytes = new byte[text.Length];
        var digits = text.Count(each => !char.IsWhiteSpace(each));
        var padded = text + new string('=', (4 - (digits % 4)) % 4);
        return Convert.TryFromBase64String(padded, bytes, out var length) ? Encoding.UTF8.GetString(bytes, 0, length) : null;
    }
}

/// <summary>A JSON pointer such as <c>/kvs/0/value</c> (RFC 6901).</summary>
internal sealed record JsonPointer(ImmutableArray<string> Steps)
{
    /// <summary>The empty pointer: the whole document.</summary>
    public static readonly JsonPointer Root = new([]);

    /// <summary>The object or list that contains this place. The root has none.</summary>
    public JsonPointer Parent() => new(Steps[..^1]);

    /// <returns>Null if the text is not a JSON pointer.</returns>
    public static JsonPointer? Parse(string text) => text switch
    {
        "" => Root,
        ['/', .. var steps] => new JsonPointer([.. steps.Split('/').Select(step => step.Replace("~1", "/").Replace("~0", "~"))]),
        _ => null,
    };

    /// <summary>The value at this place, strings without quotes. Null if it is missing or null, or if the text is not JSON.</summary>
    public string? In(string json) => Find(json, found => found.ValueKind == JsonValueKind.Null ? null : Text(found));

    /// <summary>Whether the document has this place, and null at it.</summary>
    public bool IsNullIn(string json) => Find(json, found => $"{found.ValueKind}") == nameof(JsonValueKind.Null);

    /// <summary>
    /// Whether the value at this place is a proto3 default. Defaults are not sent, so one means that the field is not set.
    /// </summary>
    public bool IsDefaultIn(string json) => Find(json, found => found.GetRawText()) is "false" or "0" or "\"\"" or "[]";

    private string? Find(string json, Func<JsonElement, string?> read) => JsonText.Read(json, root =>
    {
        JsonElement? at = root;
        foreach (var step in Steps)
            at = at is { } here ? Next(here, step) : null;
        return at is { } found ? read(found) : null;
    });

    private static JsonElement? Next(JsonElement here, string step) => here.ValueKind switch
    {
        JsonValueKind.Object when here.TryGetProperty(step, out var field) => field,
        JsonValueKind.Array when int.TryParse(step, NumberStyles.None, CultureInfo.InvariantCulture, out var index) && index < here.GetArrayLength() =>
            here[index],
        _ => null,
    };

    /// <summary>A value as a text, strings without quotes.</summary>
    public static string Text(JsonElement found) => found.ValueKind switch
    {
        JsonValueKind.True => "true",
        JsonValueKind.False => "false",
        _ => found.ToString(),
    };
}

/// <summary>Reads responses that may not be JSON.</summary>
internal static class JsonText
{
    /// <returns>Null if the text is not JSON, or has a string that is not valid Unicode.</returns>
    public static T? Read<T>(string text, Func<JsonElement, T?> read)
        where T : class
    {
        try
        {
            using var document = JsonDocument.Parse(text);
            return read(document.RootElement);
        }
        catch (Exception notJson) when (notJson is JsonException or InvalidOperationException)
        {
            return null;
        }
    }
}

/// <summary>Parses integers in the formats that systems report them in.</summary>
internal static class ReportedNumber
{
    /// <summary>Accepts <c>3</c>, <c>-1</c>, <c>"3"</c>, <c>0x1f</c>, and the floats of Prometheus: <c>3.0</c>, <c>1.5e+06</c>.</summary>
    /// <returns>Null if the text is not an integer. The largest unsigned 64-bit value is returned as -1, which is what it
    /// represents.</returns>
    public static long? Parse(string? text)
    {
        var digits = text.AsSpan().Trim().Trim("\"'");
        if (digits is ['0', 'x' or 'X', .. var hex])
            return long.TryParse(hex, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var bits) ? bits : null;
        if (!decimal.TryParse(digits, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) || !decimal.IsInteger(number))
            return null;
        return number == ulong.MaxValue ? -1 : number is >= long.MinValue and <= long.MaxValue ? (long)number : null;
    }
}

/// <summary>Normalizes digests, so that equal states compare equal as text.</summary>
internal static class DigestText
{
    /// <summary>Writes a JSON object or list with sorted keys and without spaces. Any other text stays as it is.</summary>
    /// <returns>Null for an empty text, which says nothing about the state.</returns>
    public static string? Normalize(string? text)
    {
        if (text.AsSpan().Trim() is not ['{' or '[', ..])
            return string.IsNullOrWhiteSpace(text) ? null : text;
        return JsonText.Read(text!, Format) ?? text;
    }

    private static string Format(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => $"{{{string.Join(',', value.EnumerateObject().Select(Format).Order(StringComparer.Ordinal))}}}",
        JsonValueKind.Array => $"[{string.Join(',', value.EnumerateArray().Select(Format))}]",
        JsonValueKind.String => Quote(value.GetString()!),
        _ => value.GetRawText(),
    };

    private static string Format(JsonProperty field) => $"{Quote(field.Name)}:{Format(field.Value)}";

    private static string Quote(string text) => $"\"{JsonEncodedText.Encode(text, JavaScriptEncoder.UnsafeRelaxedJsonEscaping)}\"";
}
