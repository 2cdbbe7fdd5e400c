using System.Text.Json;
using System.Text.Json.Nodes;
using RaftTorture.Checking.Histories;

namespace RaftTorture.Worlds.Maelstrom;

/// <summary>A message between nodes and clients: one JSON object per line (Maelstrom, <c>doc/protocol.md</c>).</summary>
/// <param name="Body">The content. Its <c>type</c> determines the other fields.</param>
/// <param name="Line">The message as sent, without the line feed.</param>
internal sealed record Message(string Src, string Dest, JsonObject Body, string Line)
{
    /// <summary>The id of the message that it replies to; null if it is not a reply.</summary>
    public long? InReplyTo => JsonValues.Of(Body["in_reply_to"]) is Value.Number id ? id.Content : null;

    public string Type => $"{Body["type"]}";

    public static Message Of(string src, string dest, JsonObject body) =>
        new(src, dest, body, $$"""{"src":{{Quoted(src)}},"dest":{{Quoted(dest)}},"body":{{body.ToJsonString()}}}""");

    /// <returns>Null if the line is not a message.</returns>
    public static Message? Parse(string line)
    {
        try
        {
            return JsonNode.Parse(line) is JsonObject all && all["src"] is JsonValue src && all["dest"] is JsonValue dest && all["body"] is JsonObject body
                ? new Message($"{src}", $"{dest}", body, line)
                : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static string Quoted(string text) => JsonValue.Create(text).ToJsonString();
}
