using System.Buffers;
using System.IO.Compression;
using System.Text.Json.Nodes;
using RaftTorture.Reporting.Messages.Encodings;
using RaftTorture.Scenarios.Nodes;

namespace RaftTorture.Reporting.Messages.Protocols;

/// <summary>What the messages of HTTP/1 and HTTP/2 have in common. Both use the lower-case header names of the latter here.</summary>
internal static class HttpMessage
{
    /// <summary>Creates a message that has no body and no end yet.</summary>
    public static WireMessage Create(bool isReply, long start, IReadOnlyList<(string Name, string Value)> headers) =>
        new(isReply ? PeerMessageKind.Reply : PeerMessageKind.Message, start, start, headers.ValueOf(":path")?.Split('?')[0])
        {
            Headers = headers,
            Error = headers.ValueOf(":status") is [not '2', ..] status ? $"HTTP {MessageContent.ShowName(status)}" : null,
        };

    public static string? ValueOf(this IReadOnlyList<(string Name, string Value)> headers, string name) =>
        headers.FirstOrDefault(header => header.Name == name).Value;

    /// <summary>Decodes a body by its bytes, because many programs state no content type, or a wrong one.</summary>
    public static JsonNode? DecodeBody(ReadOnlyMemory<byte> body) => body.Span is not [0x1f, 0x8b, ..] ? DecodePlain(body)
        : Malformed.OrNull(() => Gunzip(body)) is { } plain ? DecodePlain(plain)
        : Bytes.NotDecoded;

    private static JsonNode? DecodePlain(ReadOnlyMemory<byte> body)
    {
        if (body.IsEmpty)
            return null;
        var (values, rest) = (new List<JsonNode>(), body.Trim(" \t\r\n"u8));
        for (; values.Count < ValueBudget.MaxValues && JsonPayload.TryRead(rest) is { } json; rest = rest.TrimStart(" \t\r\n"u8))
        {
            values.Add(json.Value);
            rest = rest[json.Length..];
        }

        if (rest.IsEmpty)
            return values is [var single] ? single : new JsonArray([.. values]);
        if (MessagePackPayload.TryRead(body) is { } packed && packed.Length == body.Length)
            return packed.Value;
        return Bytes.IsText(body.Span)
            ? Bytes.ToText(body.Span)
            : Malformed.OrNull(() => ReadGob(body)) ?? ProtobufPayload.TryRead(body, type: null) ?? (JsonNode)Bytes.NotDecoded;
    }

    /// <returns>Null unless the body is exactly one value.</returns>
    private static JsonNode? ReadGob(ReadOnlyMemory<byte> body)
    {
        var (_, value) = new GobDecoder(Take).Read();
        return body.IsEmpty ? value : null;

        ReadOnlyMemory<byte> Take(long count) => Bytes.Take(ref body, count);
    }

    /// <returns>Null if the result is larger than a captured burst may be.</returns>
    private static byte[]? Gunzip(ReadOnlyMemory<byte> body)
    {
        using var gzip = new GZipStream(new MemoryStream(body.ToArray()), CompressionMode.Decompress);
        using var buffer = MemoryPool<byte>.Shared.Rent(TrafficCapture.MaxBurstBytes);
        var length = gzip.ReadAtLeast(buffer.Memory.Span, TrafficCapture.MaxBurstBytes, throwOnEndOfStream: false);
        return length < TrafficCapture.MaxBurstBytes ? buffer.Memory[..length].ToArray() : null;
    }
}
