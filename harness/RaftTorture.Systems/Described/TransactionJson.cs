using System.Text.Json;
using System.Text.Json.Nodes;

namespace RaftTorture.Systems.Described;

/// <summary>
/// Formats a transaction as one line of JSON: <c>[["r","x",null],["append","x",3],["w","y",4]]</c>. The response repeats it with the values
/// that were read. Values are integers or lists of integers.
/// </summary>
internal static class TransactionJson
{
    public static string Of(Value transaction) =>
        new JsonArray([.. MicroOperation.In(transaction).Select(part => new JsonArray(part.F, part.Key, part.Value is Value.Number number ? number.Content : null))]).ToJsonString();

    /// <returns>Null if the text is not a response to this transaction.</returns>
    public static Value? Read(string text, Value asked)
    {
        try
        {
            var parts = MicroOperation.In(asked);
            if (JsonNode.Parse(text) is not JsonArray answer || answer.Count != parts.Length)
                return null;
            for (var i = 0; i < parts.Length; i++)
            {
                if (answer[i] is not JsonArray { Count: 3 } found || $"{found[0]}" != parts[i].F || $"{found[1]}" != parts[i].Key)
                    return null;
                if (parts[i].F == MicroOperation.Read)
                    parts = parts.SetItem(i, parts[i] with { Value = ValueOf(found[2]) });
            }

            return MicroOperation.ValueOf(parts);
        }
        catch (Exception other) when (other is JsonException or FormatException or InvalidOperationException)
        {
            return null;
        }
    }

    private static Value ValueOf(JsonNode? node) => node switch
    {
        null => Value.Absent,
        JsonArray list => Value.Of(list.Select(ValueOf)),
        _ => Value.Of(node.GetValue<long>()),
    };
}
