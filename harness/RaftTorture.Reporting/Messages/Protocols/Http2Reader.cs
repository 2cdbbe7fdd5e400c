using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using RaftTorture.Protobuf;
using RaftTorture.Reporting.Messages.Encodings;
using RaftTorture.Scenarios.Nodes;

namespace RaftTorture.Reporting.Messages.Protocols;

/// <summary>Reads the frames of HTTP/2 (RFC 9113), and the gRPC messages or the plain bodies that they carry.</summary>
/// <param name="paths">The path of each call. The reader of the requests fills it for that of the replies.</param>
internal sealed class Http2Reader(CapturedStream stream, ProtoSchema? schema, Dictionary<long, string> paths) : ProtocolReader(stream)
{
    private const int FrameHeaderBytes = 9, PriorityBytes = 5;
    private const int Data = 0, Headers = 1, Reset = 3, Continuation = 9;
    private const int EndStream = 0x1, EndHeaders = 0x4, Padded = 0x8, HasPriority = 0x20;

    private static readonly string[] FrameNames =
        ["DATA", "HEADERS", "PRIORITY", "RST_STREAM", "SETTINGS", "PUSH_PROMISE", "PING", "GOAWAY", "WINDOW_UPDATE", "CONTINUATION"];

    private readonly Dictionary<int, Http2Call> _calls = [];
    private HpackDecoder _hpack = new();

    /// <summary>Whether the last content type that could be read was that of gRPC.</summary>
    private bool _isGrpc = true;

    private static ReadOnlySpan<byte> Preface => Http2Frames.Preface;

    protected override IReadOnlyList<WireMessage>? Read()
    {
        var start = Stream.Position;
        if (Stream.Rest.Span.StartsWith(Preface))
            return [new(PeerMessageKind.Transport, start, Stream.Position += Preface.Length, "HTTP/2 preface")];
        var frame = ReadFrame();
        var messages = frame.Type switch
        {
            Headers => ReadHeaders(frame, start),
            Data => ReadData(frame, start),
            _ => [],
        };
        if (frame.Type == Reset)
            _calls.Remove(frame.Call);
        if (frame.Type is Headers or Data && frame.Has(EndStream) && _calls.Remove(frame.Call, out var ended) && !ended.IsGrpc)
            return [ended.Head with { End = Stream.Position, Body = DecodeBody(ended, frame.Call) }];
        return messages is [] ? [new(PeerMessageKind.Transport, start, Stream.Position, $"HTTP/2 {FrameNames[frame.Type]}")] : messages;
    }

    /// <summary>Whether a connection is one of HTTP/2. A frame header alone looks too much like any other length prefix.</summary>
    public static bool Begins(CapturedStream stream) => stream.ReadAt(0).Span.StartsWith(Preface);

    /// <remarks>Skipped headers may have shifted the HPACK table, whose old entries would then name the wrong method.</remarks>
    protected override void ForgetState()
    {
        _hpack = new();
        foreach (var call in _calls.Values)
            call.LosePlace();
    }

    private Frame ReadFrame()
    {
        var header = Stream.Read(FrameHeaderBytes).Span;
        var (length, type) = (BinaryPrimitives.ReadUInt32BigEndian(header) >> 8, header[3]);
        if (type >= FrameNames.Length)
            throw new InvalidDataException("The type of the frame is unknown.");
        var frame = new Frame(type, header[4], BinaryPrimitives.ReadInt32BigEndian(header[5..]), Stream.Position, (int)length);

        // A gap in DATA costs only its own message, because only header blocks change the HPACK table (RFC 9113, section 4.3).
        var payload = type == Data ? Stream.ReadOrSkip(length) : Stream.Read(length);
        if (type is not (Data or Headers))
            return frame;
        var isPadded = frame.Has(Padded) && !payload.IsEmpty;
        var prefix = (isPadded ? 1 : 0) + (type == Headers && frame.Has(HasPriority) ? PriorityBytes : 0);
        var padding = isPadded ? payload.Span[0] : 0;
        return prefix + padding <= length && frame.Call > 0
            ? frame with { Offset = frame.Offset + prefix, Length = frame.Length - prefix - padding }
            : throw new InvalidDataException("The frame is malformed.");
    }

    private List<WireMessage> ReadHeaders(Frame first, long start)
    {
        List<byte> block = [.. Captured(first.Offset, first.Length)];
        for (var frame = first; !frame.Has(EndHeaders); block.AddRange(Captured(frame.Offset, frame.Length)))
            frame = ReadFrame() is { Type: Continuation } next ? next : throw new InvalidDataException("The headers do not end.");
        var headers = _hpack.Decode(CollectionsMarshal.AsSpan(block));
        _isGrpc = headers.ValueOf("content-type")?.StartsWith("application/grpc", StringComparison.Ordinal) ?? _isGrpc;
        if (headers.ValueOf(":path") is { } path)
            paths[first.Call] = path;
        var head = HttpMessage.Create(isReply: !Stream.IsFromCaller, start, headers) with { Call = first.Call };
        _calls.TryAdd(first.Call, new(_isGrpc ? head with { Name = head.Name?.Split('/')[^1] } : head, _isGrpc));
        if (headers.ValueOf("grpc-status") is not ({ } status and not "0"))
            return [];
        return [head with { End = Stream.Position, Error = $"gRPC status {MessageContent.ShowName(status)}" }];
    }

    private List<WireMessage> ReadData(Frame frame, long start)
    {
        if (!_calls.TryGetValue(frame.Call, out var call))
            return [];
        var messages = new List<WireMessage>();
        call.FindPlace(Captured(frame.Offset, frame.Length), frame.Length);
        for (var read = 0; read < frame.Length && !call.HasLostPlace;)
        {
            var count = (int)Math.Min(call.BytesLeft, frame.Length - read);
            call.Append(Captured(frame.Offset + read, count), count, start);
            read += count;
            if (call.BytesLeft > 0)
                continue;
            messages.Add(call.Head with { Start = call.Start, End = Stream.Position, Body = DecodeBody(call, frame.Call) });
            call.Clear();
        }

        return messages;
    }

    private JsonNode? DecodeBody(Http2Call call, int id)
    {
        if (call.ReadPayload() is not { } payload)
            return Bytes.NotDecoded;
        var method = schema?.FindMethodAt(paths.GetValueOrDefault(id));
        var type = Stream.IsFromCaller ? method?.InputType : method?.OutputType;
        return (call.IsGrpc ? ProtobufPayload.TryRead(payload, type) : null) ?? HttpMessage.DecodeBody(payload);
    }

    /// <summary>The bytes of a range, up to its first gap.</summary>
    private ReadOnlySpan<byte> Captured(long offset, int length)
    {
        var bytes = Stream.ReadAt(offset).Span;
        return bytes[..Math.Min(length, bytes.Length)];
    }

    /// <param name="Call">The identifier of its HTTP/2 stream.</param>
    /// <param name="Offset">Where its payload begins.</param>
    private readonly record struct Frame(int Type, int Flags, int Call, long Offset, int Length)
    {
        public bool Has(int flag) => (Flags & flag) != 0;
    }
}
