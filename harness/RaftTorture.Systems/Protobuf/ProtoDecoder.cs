using System.Diagnostics;
using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using static Google.Protobuf.WireFormat;

namespace RaftTorture.Systems.Protobuf;

/// <summary>Converts a protobuf message to JSON, with the field names of its .proto file.</summary>
/// <remarks>Proto3 does not send <c>false</c>, 0 or an empty string. They are filled in, so that rules can match them.</remarks>
internal static class ProtoDecoder
{
    /// <summary>A list of messages is two levels of JSON, and a JSON document may have 64.</summary>
    private const int MaxDepth = 30;

    private static readonly JsonSerializerOptions Unescaped = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Zero bytes are the encoding of every scalar's default value.</summary>
    private static readonly byte[] Zeros = new byte[sizeof(long)];

    /// <exception cref="FormatException">The bytes are not a message of this type.</exception>
    public static string Decode(MessageDescriptor type, byte[] bytes)
    {
        try
        {
            return ReadMessage(type, bytes, depth: 0).ToJsonString(Unescaped);
        }
        catch (InvalidProtocolBufferException invalid)
        {
            throw new FormatException(invalid.Message, invalid);
        }
    }

    /// <summary>Checks that the JSON of such a message can have a value at a pointer.</summary>
    /// <exception cref="FormatException">It cannot. The message names the field.</exception>
    public static void ValidatePointer(MessageDescriptor type, ReadOnlySpan<string> steps)
    {
        if (steps is not [var name, .. var rest])
            return;
        var field = type.Fields.InDeclarationOrder().FirstOrDefault(each => each.Name == name)
            ?? throw ProtoEncoder.UnknownField(type, name);
        if (field.IsRepeated && rest is [var index, ..])
        {
            if (!field.IsMap && !index.All(char.IsAsciiDigit))
                throw new FormatException($"{field.FullName} is a list: write {name}/0/{index} for its first element");
            field = field.IsMap ? field.MessageType.Fields["value"] : field;
            rest = rest[1..];
        }

        if (field.FieldType == FieldType.Message)
            ValidatePointer(field.MessageType, rest);
        else if (rest is [var inner, ..])
            throw new FormatException($"{field.FullName} is not a message, so it has no field '{inner}'");
    }

    private static JsonObject ReadMessage(MessageDescriptor type, byte[] bytes, int depth)
    {
        if (depth > MaxDepth)
            throw new FormatException($"messages are nested more than {MaxDepth} levels deep");
        var values = ReadValues(type, bytes, depth).ToLookup(each => each.Field, each => each.Value);
        var json = new JsonObject();
        foreach (var field in type.Fields.InFieldNumberOrder().Where(field => !field.HasPresence || values.Contains(field)))
        {
            json[field.Name] = field.IsMap ? ToMap(values[field])
                : field.IsRepeated ? new JsonArray([.. values[field]])
                : values[field].LastOrDefault() ?? ReadValue(new CodedInputStream(Zeros), field, depth);
        }

        return json;
    }

    /// <remarks>
    /// A known field of another wire type is an error, although protobuf would skip it. Its default value would look like lost data.
    /// </remarks>
    private static IEnumerable<(FieldDescriptor Field, JsonNode Value)> ReadValues(MessageDescriptor type, byte[] bytes, int depth)
    {
        using var input = new CodedInputStream(bytes);
        while (input.ReadTag() is not 0 and var tag)
        {
            if (type.FindFieldByNumber(GetTagFieldNumber(tag)) is not { FieldType: not FieldType.Group } field)
            {
                input.SkipLastField();
            }
            else if (GetTagWireType(tag) == ProtoEncoder.WireTypeOf(field))
            {
                yield return (field, ReadValue(input, field, depth));
            }
            else if (field.IsRepeated && GetTagWireType(tag) == WireType.LengthDelimited)
            {
                using var packed = input.ReadBytes().CreateCodedInput();
                while (!packed.IsAtEnd)
                    yield return (field, ReadValue(packed, field, depth));
            }
            else
            {
                throw new FormatException($"{field.FullName} has another type than the schema says");
            }
        }
    }

    private static JsonNode ReadValue(CodedInputStream input, FieldDescriptor field, int depth) => field.FieldType switch
    {
        FieldType.Double => FromFloat(input.ReadDouble()),
        FieldType.Float => FromFloat(input.ReadFloat()),
        FieldType.Int32 => input.ReadInt32(),
        FieldType.Int64 => input.ReadInt64(),
        FieldType.UInt32 => input.ReadUInt32(),
        FieldType.UInt64 => input.ReadUInt64(),
        FieldType.SInt32 => input.ReadSInt32(),
        FieldType.SInt64 => input.ReadSInt64(),
        FieldType.Fixed32 => input.ReadFixed32(),
        FieldType.Fixed64 => input.ReadFixed64(),
        FieldType.SFixed32 => input.ReadSFixed32(),
        FieldType.SFixed64 => input.ReadSFixed64(),
        FieldType.Bool => input.ReadBool(),
        FieldType.Enum => FromEnum(field.EnumType, input.ReadEnum()),
        FieldType.String => input.ReadString(),
        FieldType.Bytes => input.ReadBytes().ToBase64(),
        FieldType.Message => ReadMessage(field.MessageType, input.ReadBytes().ToByteArray(), depth + 1),
        _ => throw new UnreachableException($"{field.FieldType}"),
    };

    private static JsonNode FromFloat(double number) => double.IsFinite(number) ? number : number.ToString(CultureInfo.InvariantCulture);

    private static JsonNode FromEnum(EnumDescriptor type, int number) => type.FindValueByNumber(number) is { } value ? value.Name : number;

    /// <summary>Sorts the entries by key, because servers send them in any order.</summary>
    private static JsonObject ToMap(IEnumerable<JsonNode> entries)
    {
        var map = new JsonObject();
        foreach (var entry in entries.OrderBy(entry => $"{entry["key"]}", StringComparer.Ordinal))
            map[$"{entry["key"]}"] = entry["value"]?.DeepClone();
        return map;
    }
}
