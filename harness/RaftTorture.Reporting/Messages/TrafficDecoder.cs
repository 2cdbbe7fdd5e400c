using System.Collections.Immutable;
using System.Runtime.InteropServices;
using RaftTorture.Protobuf;
using RaftTorture.Reporting.Messages.Encodings;
using RaftTorture.Reporting.Messages.Protocols;
using RaftTorture.Scenarios.Nodes;

namespace RaftTorture.Reporting.Messages;

/// <summary>
/// Detects the protocol of each captured connection, and attaches the decoded messages to the actions that carried their bytes.
/// </summary>
/// <param name="protoDescriptors">The schemas of the target file as a serialized <c>FileDescriptorSet</c>; empty for none.</param>
internal sealed class TrafficDecoder(TrafficCapture capture, ImmutableArray<byte> protoDescriptors)
{
    /// <summary>A protocol must decode one of this many bursts at the start of a connection.</summary>
    private const int MaxProbes = 8;

    private const int MaxFailures = 1000, MaxMessagesOfStream = 100_000;

    /// <summary>Limits what is stored of all messages together. Further ones show their size.</summary>
    private const int MaxStoredBytes = 16 << 20, MessageOverheadBytes = 200;

    private readonly ProtoSchema? _schema = protoDescriptors.IsEmpty ? null : Malformed.OrNull(new ProtoFiles(protoDescriptors, []).Link);
    private readonly ILookup<int, TrafficChunk> _chunks = capture.Chunks.ToLookup(chunk => chunk.Connection);
    private long _storedBytes;

    /// <returns>The messages of each action whose connection was captured.</returns>
    public Dictionary<LockstepMove, PeerMessage[]> Decode(IEnumerable<LockstepMove> moves)
    {
        var found = new Dictionary<LockstepMove, PeerMessage[]>();
        foreach (var connection in moves.Where(move => move is { Connection: not null, Amount: > 0 }).GroupBy(move => move.Connection))
        {
            // The caller comes first, because its requests name the replies.
            var streams = _chunks[connection.Key!.Value].GroupBy(chunk => chunk.From).Select(sent => new CapturedStream([.. sent]))
                .OrderBy(stream => !stream.IsFromCaller).ToList();
            var (protocol, requests) = (FindProtocol(streams), new Dictionary<long, string>());
            foreach (var stream in streams)
            {
                var own = connection.Where(move => move.Node == stream.From).ToList();
                var reader = protocol?.Invoke(stream);
                var messages = ReadMessages(reader, own, requests);
                foreach (var move in own)
                {
                    var decoded = MessagesOf(move, messages);
                    found[move] = decoded is [] && reader is not (Http1Reader or Http2Reader) ? Undecoded(move, stream) : decoded;
                }
            }
        }

        return found;
    }

    /// <returns>What creates the reader of each direction; null if no protocol fits.</returns>
    private Func<CapturedStream, ProtocolReader>? FindProtocol(List<CapturedStream> streams)
    {
        var paths = new Dictionary<long, string>();
        if (streams.Exists(Http2Reader.Begins))
            return stream => new Http2Reader(stream, _schema, paths);
        Func<CapturedStream, ProtocolReader>[] protocols =
        [
            stream => new GoRpcReader(stream),
            stream => new Http1Reader(stream, paths),
            stream => new HashicorpReader(stream),
            stream => new FramedReader(stream, isJson: true),
            stream => new FramedReader(stream, isJson: false),
        ];
        return Array.Find(protocols, create => streams.Exists(stream => create(stream).ReadAll(MaxProbes).Any()));
    }

    /// <summary>Reads a stream from its start, which may define names and types, and keeps the messages that the moves span.</summary>
    /// <param name="requests">The name of each call of the connection.</param>
    private List<PeerMessage> ReadMessages(ProtocolReader? reader, List<LockstepMove> moves, Dictionary<long, string> requests)
    {
        var (from, to) = (moves.Min(move => (long?)move.Offset), moves.Max(move => move.Offset + move.Amount));
        var messages = new List<PeerMessage>();
        foreach (var wire in reader?.ReadAll(MaxFailures).Take(MaxMessagesOfStream).TakeWhile(_ => _storedBytes < MaxStoredBytes) ?? [])
        {
            var name = MessageLabel.NameOf(wire);
            if (wire.Kind == PeerMessageKind.Reply)
                name = $"{(wire.Call is { } answered ? requests.GetValueOrDefault(answered, name) : name)} reply".TrimStart();
            else if (wire.Call is { } call)
                requests[call] = name;
            if (!(wire.End > from && wire.Start < to))
                continue;
            var (fields, content) = (MessageLabel.MainFields(wire, name), MessageContent.Create(wire));
            var kind = wire.IsUndecoded ? PeerMessageKind.Undecoded : wire.Kind;
            messages.Add(new(kind, wire.Start, wire.End - wire.Start, name, fields) { Call = wire.Call, Content = content });
            _storedBytes += MessageOverheadBytes + (content is { } json ? JsonMarshal.GetRawUtf8Value(json).Length : 0);
        }

        return messages;
    }

    /// <summary>
    /// Returns the messages that end within an action, and the one that continues after it. Pings and the like count only if alone.
    /// </summary>
    /// <param name="messages">In the order of their ends.</param>
    private static PeerMessage[] MessagesOf(LockstepMove move, List<PeerMessage> messages)
    {
        var end = move.Offset + move.Amount;
        var later = messages.Skip(~CollectionsMarshal.AsSpan(messages).BinarySearch(new EndsAfter(move.Offset)));
        var whole = later.TakeWhile(message => message.End <= end).ToList();
        var shown = whole.FindAll(message => message.Kind != PeerMessageKind.Transport);
        if (later.Skip(whole.Count).FirstOrDefault(message => message.Kind != PeerMessageKind.Transport) is { } next && next.Offset < end)
            shown.Add(next with { IsPartial = true, Content = null });
        return [.. shown is [] ? whole.DistinctBy(message => message.Name) : shown];
    }

    private static PeerMessage[] Undecoded(LockstepMove move, CapturedStream stream)
    {
        if (stream.NextBurstAfter(move.Offset - 1) != move.Offset)
            return [];
        var name = stream.ReadAt(0).Span is [0x16, 0x03, <= 0x04, ..] ? "TLS" : ""; // These bytes begin a TLS handshake.
        return [new(PeerMessageKind.Undecoded, move.Offset, move.Amount!.Value, name, Bytes.NotDecoded)];
    }

    /// <summary>Makes a binary search stop before the first message that ends after an offset.</summary>
    private readonly struct EndsAfter(long offset) : IComparable<PeerMessage>
    {
        public int CompareTo(PeerMessage? other) => other!.End <= offset ? 1 : -1;
    }
}
