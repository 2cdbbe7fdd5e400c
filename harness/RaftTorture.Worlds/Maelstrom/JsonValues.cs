using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using RaftTorture.Checking.Histories;

namespace RaftTorture.Worlds.Maelstrom;

/// <summary>Converts between JSON and the values of a history.</summary>
internal static class JsonValues
{
    /// <summary>Equal JSON gives equal values. An object becomes a list of its fields, sorted by name.</summary>
    /// <remarks>JSON has only one type of number, and some languages write integers as 3.0.</remarks>
    public static Value Of(JsonNode? node) => node switch
    {
        null => Value.Absent,
        JsonArray items => Value.Of(items.Select(Of)),
        JsonObject fields => Value.Of(fields.OrderBy(field => field.Key, StringComparer.Ordinal).Select(field => Value.Of([Value.Of(field.Key), Of(field.Value)]))),
        JsonValue text when text.GetValueKind() == JsonValueKind.String => Value.Of(text.GetValue<string>()),
        _ => OfNumber(node.ToJsonString()),
    };

    /// <summary>
    /// Converts a key to JSON. A numeric key is sent as a number, because Maelstrom's own keys are small integers, and statically typed
    /// programs may rely on that.
    /// </summary>
    public static JsonNode OfKey(string key) => long.TryParse(key, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? JsonValue.Create(number) : JsonValue.Create(key);

    public static JsonNode? ToJson(Value value) => value switch
    {
        Value.Nil => null,
        Value.Number number => JsonValue.Create(number.Content),
        Value.Text text => JsonValue.Create(text.Content),
        Value.Items items => new JsonArray([.. items.Content.Select(ToJson)]),
    };

    /// <summary>
    /// Returns a canonical text for JSON, which ignores the order of fields and the spelling of strings and numbers, as Maelstrom does. As
    /// in Clojure, 1 and 1.0 differ.
    /// </summary>
    public static string Canonical(JsonNode? node)
    {
        using var json = JsonDocument.Parse(node?.ToJsonString() ?? "null");
        return Canonical(json.RootElement)?.ToJsonString() ?? "null";
    }

    private static JsonNode? Canonical(JsonElement json) => json.ValueKind switch
    {
        JsonValueKind.Object => new JsonObject(json.EnumerateObject()
            .GroupBy(field => field.Name)
            .OrderBy(same => same.Key, StringComparer.Ordinal)
            .Select(same => KeyValuePair.Create(same.Key, Canonical(same.Last().Value)))),
        JsonValueKind.Array => new JsonArray([.. json.EnumerateArray().Select(Canonical)]),
        JsonValueKind.Number when json.GetRawText().AsSpan().ContainsAny(".eE") && json.TryGetDouble(out var n) && double.IsFinite(n) =>
            JsonNode.Parse(n.ToString(double.IsInteger(n) && Math.Abs(n) < 1e15 ? "F1" : "R", CultureInfo.InvariantCulture)),
        _ => JsonValue.Create(json),
    };

    /// <param name="json">A number, true or false.</param>
    private static Value OfNumber(string json) =>
        decimal.TryParse(json, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
        && decimal.IsInteger(number) && number is >= long.MinValue and <= long.MaxValue
            ? Value.Of((long)number)
            : Value.Of(json);
}
