using System.Buffers;
using System.Buffers.Binary;
using System.Text.Json.Nodes;
using RaftTorture.Reporting.Messages.Encodings;
using RaftTorture.Scenarios.Nodes;

namespace RaftTorture.Reporting.Messages.Protocols;

/// <summary>Splits a chunked HTTP body of etcd's transport into Raft messages.</summary>
/// <remarks>
/// A message is an 8-byte length and a <c>raftpb.Message</c> (rafthttp/msg_codec.go). On the stream for MsgApp, a type byte comes first,
/// and an append that continues the previous one has only its entries and the commit index (rafthttp/msgappv2_codec.go).
/// </remarks>
internal sealed class RaftHttpBody(string path)
{
    private const byte LinkHeartbeat = 0, NextEntries = 1, WholeMessage = 2;

    /// <summary>The bytes of a message that continues in the next chunk.</summary>
    private readonly ArrayBufferWriter<byte> _pending = new();
    private long _start;

    /// <summary>The term and the last index of the previous append; null if it was not captured.</summary>
    private (ulong Term, ulong Index)? _previous;

    /// <summary>Whether the rest of the body is the database, which follows a MsgSnap.</summary>
    private bool _isInSnapshot;

    /// <summary>Takes the data of the next chunk, and returns the messages that it completes.</summary>
    /// <param name="end">The offset in the connection at which the data ends.</param>
    /// <exception cref="InvalidDataException">The bytes are not valid messages.</exception>
    public List<WireMessage> Read(ReadOnlyMemory<byte> data, long end)
    {
        if (_isInSnapshot)
            return [];
        _start = _pending.WrittenCount == 0 ? end - data.Length : _start;
        _pending.Write(data.Span);
        var (messages, rest) = (new List<WireMessage>(), _pending.WrittenMemory);
        while (!rest.IsEmpty && !_isInSnapshot && TryReadFrame(ref rest) is { } body)
        {
            var isKeepalive = body.Count == 0 || ($"{body["type"]}" == "MsgHeartbeat" && body["from"] is null);
            messages.Add(isKeepalive
                ? new(PeerMessageKind.Transport, _start, end - rest.Length, "link heartbeat")
                : new(PeerMessageKind.Message, _start, end - rest.Length, null, body));
            (_start, _isInSnapshot) = (end - rest.Length, path == "/raft/snapshot");
        }

        if (messages.Count > 0)
        {
            _pending.ResetWrittenCount();
            _pending.Write(rest.Span);
        }

        return messages;
    }

    /// <summary>Drops the state that a gap has invalidated.</summary>
    public void ForgetState()
    {
        _pending.ResetWrittenCount();
        _previous = null;
    }

    /// <returns>Null if the frame is not complete yet. Its bytes then stay.</returns>
    private JsonObject? TryReadFrame(ref ReadOnlyMemory<byte> rest)
    {
        var whole = rest;
        try
        {
            var type = path.StartsWith("/raft/stream/msgapp", StringComparison.Ordinal) ? Bytes.Take(ref rest, 1).Span[0] : WholeMessage;
            var body = type switch
            {
                LinkHeartbeat => [],
                NextEntries => ReadNextEntries(ref rest),
                WholeMessage => RaftPb.TryReadMessage(ReadBlock(ref rest)),
                _ => null,
            } ?? throw new InvalidDataException("The frame is malformed.");
            if (body["term"] is { } term)
                _previous = ((ulong)term, ((ulong?)body["index"] ?? 0) + (ulong)(body["entries"]?.AsArray().Count ?? 0));
            return body;
        }
        catch (EndOfStreamException)
        {
            rest = whole;
            return null;
        }
    }

    private JsonObject ReadNextEntries(ref ReadOnlyMemory<byte> rest)
    {
        var entries = new List<ReadOnlyMemory<byte>>();
        for (var left = ReadLength(ref rest); left > 0; left--)
            entries.Add(ReadBlock(ref rest));
        var commit = ReadNumber(ref rest);
        var body = new JsonObject { ["type"] = "MsgApp" };
        if (_previous is var (term, index))
            (body["term"], body["logTerm"], body["index"]) = (term, term, index);
        if (entries.Count > 0)
            body["entries"] = new JsonArray([.. entries.Select(RaftPb.TryReadEntry)]);
        body["commit"] = commit;
        return body;
    }

    private static ReadOnlyMemory<byte> ReadBlock(ref ReadOnlyMemory<byte> rest) => Bytes.Take(ref rest, ReadLength(ref rest));

    /// <remarks>After a gap, other bytes may be taken for a length. Waiting for that many would hide all later messages.</remarks>
    private static int ReadLength(ref ReadOnlyMemory<byte> rest) => ReadNumber(ref rest) is <= TrafficCapture.MaxBytes and var length
        ? (int)length
        : throw new InvalidDataException("The length is impossible.");

    private static ulong ReadNumber(ref ReadOnlyMemory<byte> rest) =>
        BinaryPrimitives.ReadUInt64BigEndian(Bytes.Take(ref rest, sizeof(ulong)).Span);
}
