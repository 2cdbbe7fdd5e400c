using System.Text.Json;
using System.Text.Json.Nodes;
using RaftTorture.Reporting.Markup;
using RaftTorture.Reporting.Messages.Protocols;
using RaftTorture.Scenarios.Masking;

namespace RaftTorture.Reporting.Messages;

/// <summary>Copies the fields of a message for a report, without credentials and within a limited size.</summary>
internal sealed class MessageContent
{
    private const int MaxChars = 8_000, MaxTextChars = 600, MaxDepth = 16;

    /// <summary>An object always keeps this many fields, so that a long list of entries does not hide the commit index after it.</summary>
    private const int MinFields = 20;

    private int _chars;

    /// <returns>Null for a message that has nothing but its name.</returns>
    public static JsonElement? Create(WireMessage message)
    {
        var copier = new MessageContent();
        var (content, headers) = (copier.Copy(message.Body, depth: 0), new JsonObject());
        foreach (var (name, value) in message.Headers)
            headers[Shorten(name)] = Credentials.IsHeader(name) && name != ":authority" ? Credentials.Omitted : Shorten(value);
        if (headers.Count > 0)
            content = new JsonObject { ["body"] = content, ["headers"] = headers };
        else if (message.Error is { Length: > 0 } error)
            content = new JsonObject { ["error"] = Shorten(error), ["body"] = content };
        return content is null ? null : JsonElement.Parse(content.ToJsonString());
    }

    public static string Shorten(string text) => Credentials.CutAtFirst(VisibleText.Of(text, MaxTextChars));

    private JsonNode? Copy(JsonNode? value, int depth)
    {
        _chars += 2 * depth; // The page indents it.
        return value switch
        {
            null => null,
            JsonObject or JsonArray when depth > MaxDepth || _chars > 2 * MaxChars => "…",
            JsonObject fields => CopyFields(fields, depth + 1),
            JsonArray items => CopyItems(items, depth + 1),
            _ => CopyText($"{value}") is var text && text == $"{value}" ? value.DeepClone() : text,
        };
    }

    private JsonObject CopyFields(JsonObject fields, int depth)
    {
        var copy = new JsonObject();
        foreach (var (name, value) in fields.TakeWhile((_, n) => n < MinFields || _chars < MaxChars))
            copy[CopyText(name)] = Credentials.IsField(name) ? Credentials.Omitted : Copy(value, depth);
        if (copy.Count < fields.Count)
            copy["…"] = $"{fields.Count - copy.Count:N0} more";
        return copy;
    }

    private JsonArray CopyItems(JsonArray items, int depth)
    {
        var copy = new JsonArray([.. items.TakeWhile(_ => _chars < MaxChars).Select(item => Copy(item, depth))]);
        if (copy.Count < items.Count)
            copy.Add((JsonNode)$"… {items.Count - copy.Count:N0} more");
        return copy;
    }

    private string CopyText(string text)
    {
        var copy = Shorten(text);
        _chars += copy.Length;
        return copy;
    }
}
