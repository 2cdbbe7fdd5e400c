using System.Buffers;
using System.Globalization;
using System.Text.RegularExpressions;
using RaftTorture.Reporting.Messages.Encodings;

namespace RaftTorture.Reporting.Messages.Protocols;

/// <summary>Reads the requests or the responses of HTTP/1 (RFC 9112).</summary>
/// <param name="paths">The path of each call. The reader of the requests fills it for that of the replies.</param>
internal sealed partial class Http1Reader(CapturedStream stream, Dictionary<long, string> paths) : ProtocolReader(stream)
{
    private const int MaxLineBytes = 16 << 10, MaxHeaders = 100;

    /// <summary>The message whose chunked body has not ended. Some systems send all their messages in one endless body.</summary>
    private WireMessage? _open;

    /// <summary>The unfinished chunked body of etcd. Its messages can be found again after a gap.</summary>
    private RaftHttpBody? _etcd;

    protected override IReadOnlyList<WireMessage>? Read()
    {
        var start = Stream.Position;
        if (_etcd is not null)
            return ReadEtcdChunk(_etcd);
        if (_open is not null)
            return [ReadChunks(_open with { Kind = PeerMessageKind.Message, Start = start, Call = null })];
        if (StartLine().Match(ReadLine()) is not { Success: true, Groups: var line })
            return null;
        var status = line["status"].Value;
        List<(string Name, string Value)> headers =
            status == "" ? [(":method", line["method"].Value), (":path", line["path"].Value)] : [(":status", status)];
        headers.AddRange(ReadHeaders());
        if (status.StartsWith('1'))
            return [new(PeerMessageKind.Transport, start, Stream.Position, $"HTTP {status}")];
        var head = HttpMessage.Create(isReply: status != "", start, headers) with { Call = NextCall() };
        if (head is { Call: { } call, Name: { } name })
            paths[call] = name;
        var path = head.Name ?? paths.GetValueOrDefault(head.Call ?? -1, "");
        var isEtcd = headers.ValueOf("x-etcd-cluster-id") is not null && head.Error is null;
        var opensStream = isEtcd && path.StartsWith("/raft/stream/", StringComparison.Ordinal);
        var isChunked = headers.ValueOf("transfer-encoding")?.EndsWith("chunked", StringComparison.OrdinalIgnoreCase) is true;
        if (isChunked && (opensStream || (isEtcd && head.Name == "/raft/snapshot")))
            _etcd = new(path);
        var message = _etcd is not null ? null : isChunked ? ReadChunks(_open = head) : ReadBody(head, status, isEtcd);
        return message is null || opensStream || path == "/raft/probing"
            ? [new(PeerMessageKind.Transport, start, Stream.Position, path) { Call = head.Call }]
            : [message];
    }

    protected override void ForgetState()
    {
        _open = null;
        _etcd?.ForgetState();
    }

    /// <summary>Reads a body that is not chunked. etcd posts single messages to <c>/raft</c> while its streams are down.</summary>
    private WireMessage ReadBody(WireMessage head, string status, bool isEtcd)
    {
        var unstated = status is "" or "204" or "304" ? 0 : Stream.Rest.Length; // Other responses end with their connection.
        var length = head.Headers.ValueOf("content-length") is { } stated ? long.Parse(stated) : unstated;
        var body = Stream.ReadOrSkip(length);
        head = head with { End = Stream.Position };
        return body.Length < length ? head with { Body = Bytes.NotDecoded }
            : isEtcd && head.Name == "/raft" && RaftPb.TryReadMessage(body) is { } message ? head with { Name = null, Body = message }
            : head with { Body = HttpMessage.DecodeBody(body) };
    }

    private List<WireMessage> ReadEtcdChunk(RaftHttpBody body)
    {
        var (data, size) = ReadChunk();
        return data.Length == size
            ? body.Read(data, Stream.Position - "\r\n".Length)
            : throw new InvalidDataException("The chunk is incomplete.");
    }

    /// <summary>Reads chunks until the body ends, or until the sender has paused after one.</summary>
    private WireMessage ReadChunks(WireMessage head)
    {
        var (body, length) = (new ArrayBufferWriter<byte>(), 0L);
        while (_open is not null && (Stream.Position == head.Start || !Stream.IsBurstEnd(Stream.Position)))
        {
            var (data, size) = ReadChunk();
            body.Write(data.Span);
            length += size;
        }

        var content = body.WrittenCount < length ? Bytes.NotDecoded : HttpMessage.DecodeBody(body.WrittenMemory);
        return head with { End = Stream.Position, Body = content };
    }

    /// <summary>Returns the data of a chunk up to its first gap, and its whole size. An empty chunk ends the body.</summary>
    private (ReadOnlyMemory<byte> Data, uint Size) ReadChunk()
    {
        var size = uint.Parse(ReadLine().Split(';')[0], NumberStyles.HexNumber);
        var data = Stream.ReadOrSkip(size);
        if (size > 0)
        {
            Stream.ReadOrSkip("\r\n".Length);
        }
        else
        {
            ReadHeaders();
            (_open, _etcd) = (null, null);
        }

        return (data, size);
    }

    private List<(string Name, string Value)> ReadHeaders()
    {
        var headers = new List<(string, string)>();
        while (ReadLine() is { Length: > 0 } line)
        {
            if (line.Split(':', 2) is not [var name, var value] || headers.Count == MaxHeaders)
                throw new InvalidDataException("The headers are malformed.");
            headers.Add((name.ToLowerInvariant(), value.Trim()));
        }

        return headers;
    }

    private string ReadLine()
    {
        var rest = Stream.Rest.Span;
        var end = rest[..Math.Min(rest.Length, MaxLineBytes)].IndexOf((byte)'\n');
        return end >= 0
            ? Encoding.UTF8.GetString(Stream.Read(end + 1).Span).TrimEnd()
            : throw new InvalidDataException("The line does not end.");
    }

    [GeneratedRegex(@"^((?<method>[A-Z]+) (?<path>\S+) HTTP/1\.[01]$|HTTP/1\.[01] (?<status>[0-9]{3}))")]
    private static partial Regex StartLine();
}
