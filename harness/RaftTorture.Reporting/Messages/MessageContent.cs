using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using RaftTorture.Reporting.Messages.Encodings;
using RaftTorture.Reporting.Messages.Protocols;
using RaftTorture.Scenarios.Masking;

namespace RaftTorture.Reporting.Messages;

/// <summary>Copies what Raft needs of a message for a report, within a limited size.</summary>
/// <remarks>A secret can have any name and encoding, so a value is omitted unless its form or its place shows that it is none.</remarks>
internal sealed partial class MessageContent
{
    private const int MaxChars = 8_000, MaxNameChars = 40, MaxDepth = 16;

    /// <summary>A longer list of plain values may be the bytes of a secret, as Rust writes them in JSON.</summary>
    private const int MaxPlainItems = 5;

    /// <summary>An object always keeps this many fields, so that a long list of entries does not hide the commit index after it.</summary>
    private const int MinFields = 20;

    private int _chars;

    /// <returns>Null for a message that has nothing but its name.</returns>
    public static JsonElement? Create(WireMessage message)
    {
        var copier = new MessageContent();
        var content = copier.Copy("", message.Body, depth: 0);
        var headers = new JsonObject();
        foreach (var (name, value) in message.Headers)
            headers[ShowName(name)] = Show(name, value) ?? Credentials.Omitted;
        if (headers.Count > 0)
            content = new JsonObject { ["body"] = content, ["headers"] = headers };
        else if (message.Error is { } error)
            content = new JsonObject { ["error"] = error, ["body"] = content };
        return content is null ? null : JsonElement.Parse(content.ToJsonString());
    }

    /// <summary>Cuts the name of a message or a field before its first word that may be generated, as in a path or a map.</summary>
    public static string ShowName(string name)
    {
        var words = Words().Match(name).Value;
        var shown = Secrets.Known.OmitLearned(words);
        if (shown.Length > MaxNameChars)
            return $"{shown[..MaxNameChars]}…";
        return words == name ? shown : $"{shown}…";
    }

    /// <summary>Returns a field's value if it is short, an address, a message type, or a number of Raft; otherwise null.</summary>
    public static string? Show(string field, string value)
    {
        if (Credentials.IsField(field))
            return null;
        if (MessageLabel.TypeName().IsMatch(field))
            return ShowName(value);
        var isRaftNumber = Number().IsMatch(value) && (MessageLabel.RaftName().IsMatch(field) || MemberName().IsMatch(field));
        return isRaftNumber || ShortOrAddress().IsMatch(value) || value == Bytes.NotDecoded ? value : null;
    }

    private JsonNode? Copy(string field, JsonNode? value, int depth)
    {
        _chars += 2 * depth; // The page indents it.
        return value switch
        {
            null => null,
            _ when Credentials.IsField(field) => Credentials.Omitted,
            JsonObject or JsonArray when depth > MaxDepth || _chars > 2 * MaxChars => "…",
            JsonObject fields => CopyFields(fields, depth + 1),
            JsonArray items when depth > 0 && items.Count(item => item is JsonValue) > MaxPlainItems => Credentials.Omitted,
            JsonArray items => CopyItems(field, items, depth + 1),
            _ => CopyValue(field, value),
        };
    }

    private JsonNode CopyValue(string field, JsonNode value)
    {
        var shown = Count(Show(field, $"{value}") ?? Credentials.Omitted);
        return shown == $"{value}" ? value.DeepClone() : shown;
    }

    private JsonObject CopyFields(JsonObject fields, int depth)
    {
        var copy = new JsonObject();
        foreach (var (name, value) in fields.TakeWhile((_, n) => n < MinFields || _chars < MaxChars))
            copy[Count(ShowName(name))] = Copy(name, value, depth);
        if (copy.Count < fields.Count)
            copy["…"] = $"{fields.Count - copy.Count:N0} more";
        return copy;
    }

    private JsonArray CopyItems(string field, JsonArray items, int depth)
    {
        var copy = new JsonArray([.. items.TakeWhile(_ => _chars < MaxChars).Select(item => Copy(field, item, depth))]);
        if (copy.Count < items.Count)
            copy.Add((JsonNode)$"… {items.Count - copy.Count:N0} more");
        return copy;
    }

    private string Count(string text)
    {
        _chars += text.Length;
        return text;
    }

    [GeneratedRegex(@"^([-_./:@$ ]|([A-Za-z]+(V\d)?|[A-Za-z]?\d{1,5})(?![A-Za-z0-9]))*", RegexOptions.ExplicitCapture)]
    private static partial Regex Words();

    [GeneratedRegex(@"^-?\d{1,20}\z")]
    private static partial Regex Number();

    [GeneratedRegex("^(id|from|to|voters|learners)$|leader|candidate|(node|server|member|peer)_?id", RegexOptions.IgnoreCase)]
    private static partial Regex MemberName();

    [GeneratedRegex(@"^([A-Za-z0-9_.-]{0,5}|(https?://)?(\d{1,3}(\.\d{1,3}){3}|n\d{1,3})(:\d{1,5})?)\z", RegexOptions.ExplicitCapture)]
    private static partial Regex ShortOrAddress();
}
