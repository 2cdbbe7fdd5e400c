using System.Buffers.Binary;
using System.Text.Json.Nodes;

namespace RaftTorture.Reporting.Messages.Encodings;

/// <summary>Decodes a stream of Go's encoding/gob, which defines each type before its first value.</summary>
/// <param name="read">Returns the given number of further bytes from the stream, or throws.</param>
internal sealed class GobDecoder(Func<long, ReadOnlyMemory<byte>> read)
{
    private const long Bool = 1, Int = 2, Uint = 3, Float = 4, ByteSlice = 5, String = 6, Complex = 7, Interface = 8;
    private const long WireType = 16, ArrayType = 17, CommonType = 18, SliceType = 19, StructType = 20, FieldType = 21, FieldList = 22;
    private const long MapType = 23, MarshalerType = 24, FirstUserType = 64;

    /// <summary>The known types. It starts with those that gob uses to define all others.</summary>
    private readonly Dictionary<long, GobType> _types = new()
    {
        [WireType] = new Struct(
            "", ("Array", ArrayType), ("Slice", SliceType), ("Struct", StructType), ("Map", MapType),
            ("GobEncoder", MarshalerType), ("BinaryMarshaler", MarshalerType), ("TextMarshaler", MarshalerType)),
        [ArrayType] = new Struct("", ("Common", CommonType), ("Elem", Int), ("Len", Int)),
        [CommonType] = new Struct("", ("Name", String), ("Id", Int)),
        [SliceType] = new Struct("", ("Common", CommonType), ("Elem", Int)),
        [StructType] = new Struct("", ("Common", CommonType), ("Fields", FieldList)),
        [FieldType] = new Struct("", ("Name", String), ("Id", Int)),
        [FieldList] = new Slice(FieldType),
        [MapType] = new Struct("", ("Common", CommonType), ("Key", Int), ("Elem", Int)),
        [MarshalerType] = new Struct("", ("Common", CommonType)),
    };

    /// <summary>What is left of the current block. Each block of the stream begins with its length.</summary>
    private ReadOnlyMemory<byte> _block;
    private ValueBudget _budget = new();

    /// <returns>The next value, with the name of its type if that is a struct.</returns>
    /// <exception cref="InvalidDataException">The bytes are not valid gob, or their types are unknown.</exception>
    public (string? Type, JsonNode? Value) Read()
    {
        (_block, _budget) = (default, new());
        var type = ReadTypeId();
        var value = ReadTopValue(type, depth: 0);
        return _block.IsEmpty && type is <= Interface or >= FirstUserType
            ? ((_types.GetValueOrDefault(type) as Struct)?.Name, value)
            : throw new InvalidDataException("The block is not a single value.");
    }

    /// <summary>Reads the definitions that come before a value, and then the id of its type.</summary>
    private long ReadTypeId()
    {
        while (true)
        {
            if (_block.IsEmpty)
                _block = read((long)ReadUint(read));
            var id = ReadInt();
            if (id >= 0)
                return id;
            if (-id < FirstUserType)
                throw new InvalidDataException("A built-in type cannot be redefined.");
            _types[-id] = Define(ReadValue(WireType, depth: 0)!);
            if (!_block.IsEmpty)
                ReadUint(Take); // Within an interface value, the length of the next block is a part of this one.
        }
    }

    private static GobType Define(JsonNode wire)
    {
        if ((wire["Array"] ?? wire["Slice"]) is { } list)
            return new Slice((long)list["Elem"]!);
        if (wire["Map"] is { } map)
            return new Map((long)map["Key"]!, (long)map["Elem"]!);
        if (wire["Struct"] is not { } type)
            return new Marshaled();
        var fields = type["Fields"]!.AsArray().Select(field => ($"{field!["Name"]}", (long)field["Id"]!));
        return new Struct($"{type["Common"]?["Name"]}", [.. fields]);
    }

    /// <summary>Reads a top-level value, which is not a field or an element. Unless it is a struct, a zero comes before it.</summary>
    private JsonNode? ReadTopValue(long type, int depth) => _types.GetValueOrDefault(type) is Struct || ReadUint(Take) == 0
        ? ReadValue(type, depth)
        : throw new InvalidDataException("The value does not begin with a zero.");

    private JsonNode? ReadValue(long type, int depth)
    {
        _budget.Spend(depth);
        return (type, _types.GetValueOrDefault(type)) switch
        {
            (Bool, _) => ReadUint(Take) != 0,
            (Int, _) => ReadInt(),
            (Uint, _) => ReadUint(Take),
            (Float, _) => ReadFloat(),
            (ByteSlice or String, _) or (_, Marshaled) => ReadText(),
            (Complex, _) => new JsonArray(ReadFloat(), ReadFloat()),
            (Interface, _) => ReadInterface(depth + 1),
            (_, Struct known) => ReadStruct(known, depth + 1),
            (_, Slice slice) => ReadSlice(slice, depth + 1),
            (_, Map map) => ReadMap(map, depth + 1),
            _ => throw new InvalidDataException("The type was not defined."),
        };
    }

    /// <remarks>Gob leaves out zero values. They are put back, because <c>VoteGranted=false</c> is what a reader looks for.</remarks>
    private JsonObject ReadStruct(Struct type, int depth)
    {
        var fields = new JsonObject();
        foreach (var (name, id) in type.Fields)
        {
            _budget.Spend(depth);
            fields[name] = ZeroOf(id);
        }

        for (var index = -1; ReadUint(Take) is > 0 and var delta;)
        {
            index += delta < (ulong)(type.Fields.Length - index) ? (int)delta : throw new InvalidDataException("The field is unknown.");
            fields[type.Fields[index].Name] = ReadValue(type.Fields[index].Type, depth);
        }

        return fields;
    }

    private JsonNode? ZeroOf(long type) => type switch
    {
        Bool => false,
        Int or Uint or Float => 0L,
        ByteSlice or String => "",
        _ => _types.GetValueOrDefault(type) is Slice ? new JsonArray() : null,
    };

    private JsonArray ReadSlice(Slice type, int depth)
    {
        var items = new JsonArray();
        for (var left = ReadUint(Take); left > 0; left--)
            items.Add(ReadValue(type.Element, depth));
        return items;
    }

    private JsonObject ReadMap(Map type, int depth)
    {
        var entries = new JsonObject();
        for (var left = ReadUint(Take); left > 0; left--)
        {
            var key = Bytes.ToText(Encoding.UTF8.GetBytes($"{ReadValue(type.Key, depth)}"));
            entries[key] = ReadValue(type.Element, depth);
        }

        return entries;
    }

    private JsonNode? ReadInterface(int depth)
    {
        if (ReadText() == "")
            return null; // Only nil has no type name.
        var type = ReadTypeId();
        ReadUint(Take); // The length of the value.
        return ReadTopValue(type, depth);
    }

    private string ReadText() => Bytes.ToText(Take((long)ReadUint(Take)).Span);

    private JsonNode ReadFloat() => Bytes.ToNumber(BitConverter.UInt64BitsToDouble(BinaryPrimitives.ReverseEndianness(ReadUint(Take))));

    private long ReadInt() => ReadUint(Take) is var bits && (bits & 1) == 0 ? (long)(bits >> 1) : ~(long)(bits >> 1);

    /// <summary>Reads one byte below 128, or else the negated count of the big-endian bytes that follow.</summary>
    private static ulong ReadUint(Func<long, ReadOnlyMemory<byte>> take) => take(1).Span[0] switch
    {
        < 0x80 and var small => small,
        >= 0xf8 and var negated => take(0x100 - negated).ToArray().Aggregate(0UL, (value, next) => (value << 8) | next),
        _ => throw new InvalidDataException("The integer is too large."),
    };

    private ReadOnlyMemory<byte> Take(long count) => Bytes.Take(ref _block, count);

    private closed record GobType;

    private sealed record Struct(string Name, params (string Name, long Type)[] Fields) : GobType;

    private sealed record Slice(long Element) : GobType;

    private sealed record Map(long Key, long Element) : GobType;

    /// <summary>A type that writes its own bytes, such as <c>time.Time</c>.</summary>
    private sealed record Marshaled : GobType;
}
