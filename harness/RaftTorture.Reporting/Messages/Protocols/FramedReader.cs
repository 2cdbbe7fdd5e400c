using System.Buffers.Binary;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using RaftTorture.Reporting.Messages.Encodings;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Reporting.Messages.Protocols;

/// <summary>Reads JSON or MessagePack values that follow each other bare, or each after a type or a header with its length.</summary>
internal sealed partial class FramedReader(CapturedStream stream, bool isJson) : ProtocolReader(stream)
{
    private const int MaxHeaderBytes = 32;

    private bool _hasMessage;

    protected override IReadOnlyList<WireMessage>? Read()
    {
        var (start, rest) = (Stream.Position, Stream.Rest);
        for (var at = 0; at <= MaxHeaderBytes && at < rest.Length; at++)
        {
            var payload = rest[at..];
            if ((isJson ? JsonPayload.TryRead(payload) : MessagePackPayload.TryRead(payload)) is not var (value, length))
                continue;
            var header = rest.Span[..at];
            var padding = isJson ? payload.Length - length - payload.Span[length..].TrimStart("\r\n"u8).Length : 0;
            var hasLength = HasLength(header, length);
            var end = start + at + length + (hasLength ? 0 : padding); // The next header may begin with the byte of a line break.
            var word = isJson && !hasLength ? TextHeader().Match(Encoding.Latin1.GetString(header)) : Match.Empty;
            var isUnframed = (header is [] or [< 0x20] || word.Success) && StandsAlone(value, end);
            if (!hasLength && !isUnframed && !HasLength(header, length + padding))
                continue;
            (Stream.Position, _hasMessage) = (end, true);
            return [new(PeerMessageKind.Message, start, end, word.Groups["type"] is { Success: true } type ? type.Value : null, value)];
        }

        return null;
    }

    /// <summary>Whether a header has the length of its payload, to which that may add some of the header's own bytes.</summary>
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

    /// <summary>Whether a value without a length is a message, and neither a part of a larger one nor an accident of other bytes.</summary>
    private bool StandsAlone(JsonNode value, long end) => isJson
        ? Stream.ReadAt(end).Span is not [(byte)',' or (byte)']' or (byte)'}', ..]
        : value is JsonObject { Count: > 0 } map ? map.All(field => FieldName().IsMatch(field.Key))
        : value is JsonArray { Count: > 1 } && (_hasMessage || Stream.IsBurstEnd(end));

    /// <summary>A decimal length, or a word for the type.</summary>
    [GeneratedRegex(@"^[\s\0]*((Content-Length: )?[0-9]+|(?<type>[A-Za-z_]+))?[\s:|]*\z")]
    private static partial Regex TextHeader();

    [GeneratedRegex(@"^[A-Za-z_][A-Za-z0-9_.-]*\z")]
    private static partial Regex FieldName();
}
