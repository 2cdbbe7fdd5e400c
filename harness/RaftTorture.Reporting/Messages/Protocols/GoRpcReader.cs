using System.Text.Json.Nodes;
using RaftTorture.Reporting.Messages.Encodings;

namespace RaftTorture.Reporting.Messages.Protocols;

/// <summary>Reads Go's net/rpc, whose messages are two gob values: a header and a body. Any other struct is a message by itself.</summary>
internal sealed class GoRpcReader(CapturedStream stream) : ProtocolReader(stream)
{
    private readonly GobDecoder _gob = new(stream.Read);

    protected override IReadOnlyList<WireMessage>? Read()
    {
        var start = Stream.Position;
        if (start == 0 && GreetingLength(Stream.Rest.Span) is { } greeting)
            return [new(PeerMessageKind.Transport, start, Stream.Position = greeting, "net/rpc handshake")];
        if (_gob.Read() is not (var type, JsonObject header))
            return null;
        if (header["ServiceMethod"] is not { } method || !long.TryParse($"{header["Seq"]}", out var call))
            return [new(PeerMessageKind.Message, start, Stream.Position, type, header)];
        var body = Malformed.OrNull(() => _gob.Read().Value) ?? Bytes.NotDecoded;
        var kind = header.ContainsKey("Error") ? PeerMessageKind.Reply : PeerMessageKind.Message;
        return [new(kind, start, Stream.Position, $"{method}".Split('.')[^1], body) { Call = call, Error = ErrorOf(header["Error"]) }];
    }

    /// <summary>The length of the line with which each side of <c>rpc.DialHTTP</c> begins; null if there is none.</summary>
    private static int? GreetingLength(ReadOnlySpan<byte> bytes) =>
        (bytes.StartsWith("CONNECT /"u8) || bytes.StartsWith("HTTP/1.0 200 Connected"u8)) && bytes.IndexOf("\n\n"u8) is > 0 and var end
            ? end + 2
            : null;
}
