using System.Globalization;
using System.Numerics;
using System.Text.Json;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using static Google.Protobuf.WireFormat;

namespace RaftTorture.Protobuf;

/// <summary>Converts JSON to a protobuf message. Google's <see cref="JsonParser"/> can do that only for generated classes.</summary>
internal static class ProtoEncoder
{
    /// <exception cref="FormatException">The text is not JSON, or does not fit the type. The message names the field.</exception>
    public static byte[] Encode(MessageDescriptor type, string json)
    {
        try
        {
            using var document = JsonDocument.Parse(json);
            return Serialize(output => WriteFields(output, type, document.RootElement));
        }
        catch (Exception invalid) when (invalid is JsonException or InvalidOperationException)
        {
            throw new FormatException($"the body is not valid JSON: {invalid.Message}", invalid);
        }
    }

    /// <summary>Encodes one value of a field that is not a message, without its tag.</summary>
    /// <exception cref="FormatException">The field cannot have this value. The message says what it can have.</exception>
    public static byte[] EncodeScalar(FieldDescriptor field, string text) =>
        Serialize(output => WriteValue(output, field, JsonSerializer.SerializeToElement(text)));

    public static FormatException UnknownField(MessageDescriptor type, string name) =>
        new($"{type.FullName} has no field '{name}' ({ProtoSchema.Choices(type.Fields.InDeclarationOrder().Select(each => each.Name))})");

    public static WireType WireTypeOf(FieldDescriptor field) => field.FieldType switch
    {
        FieldType.Double or FieldType.Fixed64 or FieldType.SFixed64 => WireType.Fixed64,
        FieldType.Float or FieldType.Fixed32 or FieldType.SFixed32 => WireType.Fixed32,
        FieldType.String or FieldType.Bytes or FieldType.Message => WireType.LengthDelimited,
        FieldType.Group => WireType.StartGroup,
        _ => WireType.Varint,
    };

    private static byte[] Serialize(Action<CodedOutputStream> write)
    {
        using var bytes = new MemoryStream();
        using (var output = new CodedOutputStream(bytes, leaveOpen: true))
            write(output);
        return bytes.ToArray();
    }

    private static void WriteFields(CodedOutputStream output, MessageDescriptor type, JsonElement json)
    {
        if (json.ValueKind != JsonValueKind.Object)
            throw new FormatException($"{type.FullName} must be a JSON object, not {json.GetRawText()}");
        var written = new HashSet<string>();
        foreach (var property in json.EnumerateObject())
        {
            var name = property.Name;
            var field = type.Fields.InDeclarationOrder().FirstOrDefault(each => name == each.Name || name == each.JsonName)
                ?? throw UnknownField(type, name);
            if (property.Value.ValueKind == JsonValueKind.Null)
                continue;
            var slot = field.RealContainingOneof?.FullName ?? field.FullName;
            if (!written.Add(slot))
                throw new FormatException($"{slot} is set twice");
            WriteField(output, field, property.Value);
        }
    }

    /// <remarks>Lists are never packed, because every parser must accept both forms.</remarks>
    private static void WriteField(CodedOutputStream output, FieldDescriptor field, JsonElement json)
    {
        IEnumerable<JsonElement> values = (field, json.ValueKind) switch
        {
            ({ IsMap: true }, JsonValueKind.Object) =>
                json.EnumerateObject().Select(entry => JsonSerializer.SerializeToElement(new { key = entry.Name, value = entry.Value })),
            ({ IsMap: true }, _) => throw Mismatch(field, "a JSON object", json),
            ({ IsRepeated: true }, JsonValueKind.Array) => json.EnumerateArray(),
            ({ IsRepeated: true }, _) => throw Mismatch(field, "a list", json),
            _ => [json],
        };
        foreach (var value in values)
        {
            output.WriteTag(field.FieldNumber, WireTypeOf(field));
            WriteValue(output, field, value);
        }
    }

    private static void WriteValue(CodedOutputStream output, FieldDescriptor field, JsonElement json)
    {
        Action write = field.FieldType switch
        {
            FieldType.Double => () => output.WriteDouble(Number<double>()),
            FieldType.Float => () => output.WriteFloat(Number<float>()),
            FieldType.Int32 => () => output.WriteInt32(Number<int>()),
            FieldType.Int64 => () => output.WriteInt64(Number<long>()),
            FieldType.UInt32 => () => output.WriteUInt32(Number<uint>()),
            FieldType.UInt64 => () => output.WriteUInt64(Number<ulong>()),
            FieldType.SInt32 => () => output.WriteSInt32(Number<int>()),
            FieldType.SInt64 => () => output.WriteSInt64(Number<long>()),
            FieldType.Fixed32 => () => output.WriteFixed32(Number<uint>()),
            FieldType.Fixed64 => () => output.WriteFixed64(Number<ulong>()),
            FieldType.SFixed32 => () => output.WriteSFixed32(Number<int>()),
            FieldType.SFixed64 => () => output.WriteSFixed64(Number<long>()),
            FieldType.Bool => () => output.WriteBool(Flag()),
            FieldType.Enum => () => output.WriteEnum(EnumNumber()),
            FieldType.String => () => output.WriteString(Text()),
            FieldType.Bytes => () => output.WriteBytes(ByteString.CopyFrom(Bytes())),
            FieldType.Message => () => output.WriteBytes(ByteString.CopyFrom(Message())),
            _ => throw new FormatException($"{field.FullName} is a group, and groups are not supported"),
        };
        write();

        T Number<T>() where T : INumber<T> => T.TryParse($"{json}", NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw Mismatch(field, $"a number of type {field.FieldType}".ToLowerInvariant(), json);

        bool Flag() => bool.TryParse($"{json}", out var flag) ? flag : throw Mismatch(field, "true or false", json);

        int EnumNumber() => $"{json}" is ['-' or (>= '0' and <= '9'), ..] ? Number<int>()
            : field.EnumType.FindValueByName($"{json}")?.Number
                ?? throw Mismatch(field, $"one of {string.Join(", ", field.EnumType.Values.Select(value => value.Name))}", json);

        string Text() => json.ValueKind == JsonValueKind.String ? json.GetString()! : throw Mismatch(field, "a string", json);

        byte[] Bytes() => json.ValueKind == JsonValueKind.String && json.TryGetBytesFromBase64(out var bytes)
            ? bytes
            : throw Mismatch(field, "Base64, such as \"{key.base64}\"", json);

        byte[] Message() => Serialize(inner => WriteFields(inner, field.MessageType, json));
    }

    private static FormatException Mismatch(FieldDescriptor field, string expected, JsonElement found) =>
        new($"{field.FullName} must be {expected}, not {found.GetRawText()}");
}
