using System.Text.Json;
using System.Text.Json.Nodes;
using MessagePack;

namespace RaftTorture.Reporting.Messages.Encodings;

/// <summary>A value of an encoding that describes itself, and how many bytes it took.</summary>
internal sealed record Payload(JsonNode Value, int Length);

internal static class JsonPayload
{
    /// <returns>The object or array with which the bytes begin; null if there is none.</returns>
    public static Payload? TryRead(ReadOnlyMemory<byte> bytes) =>
        bytes.Span is [(byte)'{' or (byte)'[', ..] ? Malformed.OrNull(() => Read(bytes)) : null;

    private static Payload Read(ReadOnlyMemory<byte> bytes)
    {
        var reader = new Utf8JsonReader(bytes.Span);
        reader.Read();
        return new Payload(ReadValue(ref reader, new())!, (int)reader.BytesConsumed);
    }

    /// <remarks><see cref="JsonNode"/> would parse lazily, and fail later for a repeated key or for invalid text.</remarks>
    private static JsonNode? ReadValue(ref Utf8JsonReader reader, ValueBudget budget)
    {
        budget.Spend(reader.CurrentDepth);
        switch (reader.TokenType)
        {
            case JsonTokenType.StartObject:
                var fields = new JsonObject();
                while (reader.Read() && reader.TokenType != JsonTokenType.EndObject)
                {
                    var name = ReadText(ref reader);
                    reader.Read();
                    fields[name] = ReadValue(ref reader, budget);
                }

                return fields;
            case JsonTokenType.StartArray:
                var items = new JsonArray();
                while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
                    items.Add(ReadValue(ref reader, budget));
                return items;
            case JsonTokenType.String:
                return ReadText(ref reader);
            default:
                return JsonNode.Parse(ref reader);
        }
    }

    private static string ReadText(ref Utf8JsonReader reader)
    {
        try
        {
            return Bytes.ToText(reader.ValueIsEscaped ? Encoding.UTF8.GetBytes(reader.GetString()!) : reader.ValueSpan);
        }
        catch (InvalidOperationException)
        {
            return Bytes.ToText(reader.ValueSpan); // The text is not valid Unicode.
        }
    }
}

internal static class MessagePackPayload
{
    /// <returns>The map or array with which the bytes begin; null if there is none.</returns>
    public static Payload? TryRead(ReadOnlyMemory<byte> bytes) =>
        !bytes.IsEmpty && MessagePackCode.ToMessagePackType(bytes.Span[0]) is MessagePackType.Map or MessagePackType.Array
            ? Malformed.OrNull(() => new Payload(Read(bytes, out var length)!, length))
            : null;

    /// <summary>Reads the first value, or throws what <see cref="Malformed"/> catches.</summary>
    public static JsonNode? Read(ReadOnlyMemory<byte> bytes, out int length)
    {
        var reader = new MessagePackReader(bytes);
        var value = ReadValue(ref reader, new(), depth: 0);
        length = (int)reader.BytesConsumed;
        return value;
    }

    private static JsonNode? ReadValue(ref MessagePackReader reader, ValueBudget budget, int depth)
    {
        budget.Spend(depth);
        switch (reader.NextMessagePackType)
        {
            case MessagePackType.Map:
                var fields = new JsonObject();
                for (var left = reader.ReadMapHeader(); left > 0; left--)
                    fields[$"{ReadScalar(ref reader)}"] = ReadValue(ref reader, budget, depth + 1);
                return fields;
            case MessagePackType.Array:
                var items = new JsonArray();
                for (var left = reader.ReadArrayHeader(); left > 0; left--)
                    items.Add(ReadValue(ref reader, budget, depth + 1));
                return items;
            default:
                return ReadScalar(ref reader);
        }
    }

    private static JsonNode? ReadScalar(ref MessagePackReader reader) => reader.TryReadNil() ? null : reader.NextMessagePackType switch
    {
        MessagePackType.Integer when reader.TryPeek(out var code) && code == MessagePackCode.UInt64 => reader.ReadUInt64(),
        MessagePackType.Integer => reader.ReadInt64(),
        MessagePackType.Boolean => reader.ReadBoolean(),
        MessagePackType.Float => Bytes.ToNumber(reader.ReadDouble()),
        MessagePackType.String => Bytes.ToText(reader.ReadRaw(reader.ReadStringHeader())),
        MessagePackType.Binary => Bytes.ToText(reader.ReadBinary()),
        MessagePackType.Extension => Bytes.ToText(reader.ReadRaw(reader.ReadExtHeader().DataLength)),
        _ => throw new InvalidDataException("The value is not a scalar."),
    };
}
