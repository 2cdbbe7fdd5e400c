using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using RaftTorture.Reporting.Messages.Encodings;
using RaftTorture.Scenarios.Plans;

namespace RaftTorture.Reporting.Messages.Protocols;

/// <summary>Reads the requests or the responses of HTTP/1 (RFC 9112).</summary>
internal sealed partial class Http1Reader(CapturedStream stream) : ProtocolReader(stream)
{
    private const int MaxLineBytes = 16 << 10, MaxHeaders = 100;

    /// <summary>The message whose chunked body has not ended. Some systems send all their messages in one endless body.</summary>
    private WireMessage? _open;

    protected override IReadOnlyList<WireMessage>? Read()
    {
        var start = Stream.Position;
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
        if (headers.ValueOf("transfer-encoding")?.EndsWith("chunked", StringComparison.OrdinalIgnoreCase) is true)
            return [ReadChunks(_open = head)];
        var endsWithConnection = status is not ("" or "204" or "304");
        var length = headers.ValueOf("content-length") is { } stated ? long.Parse(stated) : endsWithConnection ? Stream.Rest.Length : 0;
        var body = Stream.ReadOrSkip(length);
        return [head with { End = Stream.Position, Body = body.Length < length ? Bytes.NotDecoded : HttpMessage.DecodeBody(body) }];
    }

    protected override void ForgetState() => _open = null;

    /// <summary>Reads chunks until the body ends, or until the sender has paused after one.</summary>
    private WireMessage ReadChunks(WireMessage head)
    {
        var (body, length) = (new ArrayBufferWriter<byte>(), 0L);
        while (_open is not null && (Stream.Position == head.Start || !Stream.IsBurstEnd(Stream.Position)))
        {
            var size = uint.Parse(ReadLine().Split(';')[0], NumberStyles.HexNumber);
            length += size;
            body.Write(Stream.ReadOrSkip(size).Span);
            if (size > 0)
            {
                Stream.ReadOrSkip("\r\n".Length);
                continue;
            }

            ReadHeaders();
            _open = null;
        }

        var content = body.WrittenCount < length ? Bytes.NotDecoded : HttpMessage.DecodeBody(body.WrittenMemory);
        return head with { End = Stream.Position, Body = content };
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
