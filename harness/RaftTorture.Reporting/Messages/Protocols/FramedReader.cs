using System.Buffers.Binary;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using RaftTorture.Reporting.Messages.Encodings;

namespace RaftTorture.Reporting.Messages.Protocols;

/// <summary>Reads JSON or MessagePack values that follow each other bare, or each after a type or a header with its length.</summary>
internal sealed partial class FramedReader(CapturedStream stream, bool isJson) : ProtocolReader(stream)
{
    private const int MaxHeaderBytes = 32;

    private bool _hasMessage, _hasLengths;

    protected override IReadOnlyList<WireMessage>? Read()
    {
        var candidates = Enumerable.Range(0, Math.Min(MaxHeaderBytes, Stream.Rest.Length)).Select(Peek).OfType<WireMessage>();
        if (candidates.FirstOrDefault() is not { } message)
            return null;
        (Stream.Position, _hasMessage) = (message.End, true);
        return [message];
    }

    /// <summary>Returns the next message, if its header has this size.</summary>
    private WireMessage? Peek(int headerBytes)
    {
        var (header, payload) = (Stream.Rest[..headerBytes], Stream.Rest[headerBytes..]);
        if ((isJson ? JsonPayload.TryRead(payload) : MessagePackPayload.TryRead(payload)) is not var (value, length))
            return null;
        var message = new WireMessage(PeerMessageKind.Message, Stream.Position, Stream.Position + headerBytes + length, null, value);
        if (!isJson && !IsPlausible(value, message.End))
            return null;
        if (HasLength(header.Span, length))
        {
            _hasLengths = true;
            return message;
        }

        var lineBreak = !isJson ? 0 : payload.Span[length..].StartsWith("\r\n"u8) ? 2 : payload.Span[length..].StartsWith("\n"u8) ? 1 : 0;
        var text = isJson ? TextHeader().Match(Encoding.Latin1.GetString(header.Span)) : Match.Empty;
        var name = text.Groups["type"] is { Success: true } type ? type.Value : null;
        return (header.Span is [] or [< 0x20] || text.Success) && StandsAlone(message.End)
            ? message with { End = message.End + lineBreak, Name = name }
            : null;
    }

    /// <summary>Whether a header has the length of its payload, which may count the header or a line break too.</summary>
    private static bool HasLength(ReadOnlySpan<byte> header, int length)
    {
        var numbers = new List<long>();
        for (var rest = header; rest.Length >= 4; rest = rest[1..])
            numbers.AddRange(BinaryPrimitives.ReadUInt32BigEndian(rest), BinaryPrimitives.ReadUInt32LittleEndian(rest));
        if (header.Length is >= 2 and <= 4)
            numbers.AddRange(BinaryPrimitives.ReadUInt16BigEndian(header[^2..]), BinaryPrimitives.ReadUInt16LittleEndian(header[^2..]));
        if (header.Length is >= 1 and <= 3)
            numbers.Add(header.ToArray().Select((digit, n) => (digit & 0x7f) << (7 * n)).Sum()); // A varint.
        var longest = length + header.Length;
        return numbers.Exists(number => length <= number && number <= longest);
    }

    /// <summary>
    /// Whether a MessagePack value looks like a message. A few bytes of any binary protocol may parse as MessagePack by chance.
    /// </summary>
    private bool IsPlausible(JsonNode value, long end) =>
        (value is JsonObject { Count: > 0 } map && map.All(field => FieldName().IsMatch(field.Key)))
        || (value is JsonArray { Count: > 1 } && (_hasMessage || Stream.IsBurstEnd(end)));

    /// <summary>Whether a value without a length is a message, and neither an item of a larger one nor the bytes of a length.</summary>
    private bool StandsAlone(long end) => isJson ? Stream.ReadAt(end).Span is not [(byte)',' or (byte)']' or (byte)'}', ..] : !_hasLengths;

    /// <summary>A decimal length, or a word for the type.</summary>
    [GeneratedRegex(@"^[\s\0]*((Content-Length: )?[0-9]+|(?<type>[A-Za-z_]+))?[\s:|]*\z")]
    private static partial Regex TextHeader();

    [GeneratedRegex(@"^[A-Za-z_][A-Za-z0-9_.-]*\z")]
    private static partial Regex FieldName();
}
