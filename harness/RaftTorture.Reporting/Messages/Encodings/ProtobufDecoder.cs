using System.Text.Json.Nodes;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using static Google.Protobuf.Reflection.FieldDescriptorProto.Types;
using static Google.Protobuf.WireFormat;
using FieldType = Google.Protobuf.Reflection.FieldDescriptorProto.Types.Type;

namespace RaftTorture.Reporting.Messages.Encodings;

/// <summary>Decodes gRPC messages. A field that the schema lacks, or has with another wire type, goes by its number.</summary>
internal sealed class ProtobufDecoder
{
    private readonly Dictionary<string, MethodDescriptorProto> _methods = [];
    private readonly Dictionary<string, DescriptorProto> _messages = [];
    private readonly Dictionary<string, EnumDescriptorProto> _enums = [];

    /// <param name="descriptorSet">A serialized <c>FileDescriptorSet</c>; empty if there is no schema.</param>
    public ProtobufDecoder(ReadOnlySpan<byte> descriptorSet)
    {
        foreach (var file in FileDescriptorSet.Parser.ParseFrom(descriptorSet).File)
        {
            var package = file.Package == "" ? "" : $"{file.Package}.";
            AddTypes($".{package}", file.MessageType, file.EnumType);
            foreach (var (service, method) in file.Service.SelectMany(service => service.Method, (service, method) => (service, method)))
                _methods.TryAdd($"/{package}{service.Name}/{method.Name}", method);
        }
    }

    /// <param name="path">Such as <c>/raft.Raft/RequestVote</c>; null if it is not known.</param>
    /// <returns>Null if the bytes are no protobuf message.</returns>
    public JsonNode? TryDecode(byte[] bytes, string? path, bool isReply)
    {
        var method = _methods.GetValueOrDefault(path ?? "");
        return TryReadMessage(UnsafeByteOperations.UnsafeWrap(bytes), isReply ? method?.OutputType : method?.InputType, new(), depth: 0);
    }

    private void AddTypes(string prefix, IEnumerable<DescriptorProto> messages, IEnumerable<EnumDescriptorProto> enums)
    {
        foreach (var type in enums)
            _enums.TryAdd(prefix + type.Name, type);
        foreach (var type in messages)
        {
            _messages.TryAdd(prefix + type.Name, type);
            AddTypes($"{prefix}{type.Name}.", type.NestedType, type.EnumType);
        }
    }

    private JsonNode? TryReadMessage(ByteString bytes, string? type, ValueBudget budget, int depth) => Malformed.OrNull<JsonNode>(() =>
    {
        var schema = _messages.GetValueOrDefault(type ?? "")?.Field ?? [];
        var fields = new JsonObject();

        // Protobuf leaves out default values. They are put back, because vote_granted=false is what a reader looks for.
        foreach (var field in schema.Where(field => !field.HasOneofIndex && !field.Proto3Optional))
        {
            budget.Spend(depth);
            fields[field.Name] = DefaultOf(field);
        }

        using var input = bytes.CreateCodedInput();
        while (input.ReadTag() is not 0 and var tag)
        {
            var (number, wire) = (GetTagFieldNumber(tag), GetTagWireType(tag));
            var field = schema.FirstOrDefault(each => each.Number == number);
            if (field is not null && WireTypeOf(field) == wire)
            {
                Add(fields, field.Name, ReadValue(input, wire, field, budget, depth), field.Label == Label.Repeated);
            }
            else if (field is { Label: Label.Repeated } && wire == WireType.LengthDelimited)
            {
                using var packed = input.ReadBytes().CreateCodedInput();
                while (!packed.IsAtEnd)
                    Add(fields, field.Name, ReadValue(packed, WireTypeOf(field), field, budget, depth), isRepeated: true);
            }
            else
            {
                Add(fields, $"{number}", ReadValue(input, wire, field: null, budget, depth), fields.ContainsKey($"{number}"));
            }
        }

        return fields;
    });

    private static void Add(JsonObject fields, string name, JsonNode value, bool isRepeated)
    {
        if (fields[name] is JsonArray items)
            items.Add(value);
        else
            fields[name] = isRepeated ? new JsonArray(fields[name]?.DeepClone(), value) : value;
    }

    private JsonNode ReadValue(CodedInputStream input, WireType wire, FieldDescriptorProto? field, ValueBudget budget, int depth)
    {
        budget.Spend(depth);
        if (wire != WireType.LengthDelimited)
        {
            return ToScalar(field, wire switch
            {
                WireType.Varint => input.ReadUInt64(),
                WireType.Fixed64 => input.ReadFixed64(),
                WireType.Fixed32 => input.ReadFixed32(),
                _ => throw new InvalidDataException("The wire type is not supported."),
            });
        }

        var bytes = input.ReadBytes();
        var isMessage = field is null ? !Bytes.IsText(bytes.Span) : field.Type == FieldType.Message;
        return (isMessage ? TryReadMessage(bytes, field?.TypeName, budget, depth + 1) : null) ?? Bytes.ToText(bytes.Span);
    }

    private JsonNode ToScalar(FieldDescriptorProto? field, ulong bits) => field?.Type switch
    {
        FieldType.Bool => bits != 0,
        FieldType.Uint64 or FieldType.Fixed64 => bits,
        FieldType.Int32 or FieldType.Sfixed32 => (int)bits,
        FieldType.Sint32 or FieldType.Sint64 => (long)(bits >> 1) ^ -(long)(bits & 1),
        FieldType.Float => Bytes.ToNumber(BitConverter.UInt32BitsToSingle((uint)bits)),
        FieldType.Double => Bytes.ToNumber(BitConverter.UInt64BitsToDouble(bits)),
        FieldType.Enum when _enums.GetValueOrDefault(field.TypeName)?.Value.FirstOrDefault(each => each.Number == (int)bits) is { } named =>
            named.Name,
        _ => (long)bits,
    };

    private JsonNode? DefaultOf(FieldDescriptorProto field) => field switch
    {
        { Label: Label.Repeated } => new JsonArray(),
        { Type: FieldType.Message } or { DefaultValue: not "" } => null,
        { Type: FieldType.String or FieldType.Bytes } => "",
        _ => ToScalar(field, 0),
    };

    private static WireType WireTypeOf(FieldDescriptorProto field) => field.Type switch
    {
        FieldType.String or FieldType.Bytes or FieldType.Message => WireType.LengthDelimited,
        FieldType.Double or FieldType.Fixed64 or FieldType.Sfixed64 => WireType.Fixed64,
        FieldType.Float or FieldType.Fixed32 or FieldType.Sfixed32 => WireType.Fixed32,
        _ => WireType.Varint,
    };
}
