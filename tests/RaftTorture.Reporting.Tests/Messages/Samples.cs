using System.Collections.Immutable;
using System.IO.Compression;
using System.Text;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using MessagePack;

namespace RaftTorture.Reporting.Tests.Messages;

/// <summary>A short conversation in each protocol. Go 1.19 wrote the gob, and Python's hpack the header blocks.</summary>
internal static class Samples
{
    public const byte Data = 0, Headers = 1, Ping = 6, Continuation = 9, EndStream = 1, EndHeaders = 4;

    public static readonly byte[] Preface = [.. "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8];

    /// <summary>RequestVote, AppendEntries with nested interface values, and RequestVote again.</summary>
    public static readonly byte[][] GobRequests =
    [
        Convert.FromBase64String(
            "L/+BAwEBB1JlcXVlc3QB/4IAAQIBDVNlcnZpY2VNZXRob2QBDAABA1NlcQEGAAAAFf+CARBSYWZ0LlJlcXVlc3RWb3RlAEz/gwMBAQRWb3RlAf+EAAEEAQRU"
            + "ZXJtAQQAAQtDYW5kaWRhdGVJZAEMAAEMTGFzdExvZ0luZGV4AQYAAQtMYXN0TG9nVGVybQEEAAAADf+EAQYBAm4xAf4CvAA="),
        Convert.FromBase64String(
            "Gf+CARJSYWZ0LkFwcGVuZEVudHJpZXMBAQBi/4UDAQEGQXBwZW5kAf+GAAEGAQxQcmV2TG9nSW5kZXgBBAABB0VudHJpZXMB/4oAAQVNYXRjaAH/jAABBFBh"
            + "aXIB/44AAQRTZW50Af+QAAEMTGVhZGVyQ29tbWl0AQQAAAAb/4kCAQEMW11tYWluLkVudHJ5Af+KAAH/iAAAKP+HAwEBBUVudHJ5Af+IAAECAQRUZXJtAQQA"
            + "AQdDb21tYW5kARAAAAAe/4sEAQEObWFwW3N0cmluZ11pbnQB/4wAAQwBBAAAF/+NAQEBB1syXWJvb2wB/44AAQIBBAAAEP+PBQEBBFRpbWUB/5AAAAA1/4YB"
            + "AQEDAQYBCG1haW4uUHV0/5EDAQEDUHV0Af+SAAECAQNLZXkBDAABBVZhbHVlARAAAABr/5IsAQFrAQptYWluLklubmVy/5MDAQEFSW5uZXIB/5QAAQEBBVJh"
            + "dGlvAQgAAAAJ/5QFAf7gPwAAAAEGAAEGAQZzdHJpbmcMAwABeAABAQJuMggBAgABAQ8BAAAADneR9wAAAAAA//8BEgA="),
        Convert.FromBase64String("F/+CARBSYWZ0LlJlcXVlc3RWb3RlAQIAD/+EAQgBAm4xAf4CvQEGAA=="),
    ];

    /// <summary>The same three calls with the password hunter2. The last block has only indexes into the table.</summary>
    public static readonly byte[][] RequestHeaders =
    [
        Convert.FromBase64String("g0SQYsHKlfaOVLG0va0qE8TpL1+LHXXQYg0mPUxNZWRXibo0GIpPbUktgg=="),
        Convert.FromBase64String("g0SSYsHKlfaOVLENdZapMFSbDFR/wL8="),
        Convert.FromBase64String("g8HAvw=="),
    ];

    private static readonly byte[][] GobReplies =
    [
        Convert.FromBase64String(
            "Ov+VAwEBCFJlc3BvbnNlAf+WAAEDAQ1TZXJ2aWNlTWV0aG9kAQwAAQNTZXEBBgABBUVycm9yAQwAAAAV/5YBEFJhZnQuUmVxdWVzdFZvdGUALP+XAwEBBVJl"
            + "cGx5Af+YAAECAQRUZXJtAQQAAQtWb3RlR3JhbnRlZAECAAAABf+YAQYA"),
        Convert.FromBase64String("Iv+WARJSYWZ0LkFwcGVuZEVudHJpZXMBAQEHc3RvcHBlZAAK/5kDAQL/mgAAAAP/mgA="),
    ];

    /// <summary>The start of a reply, its trailers, and a failure.</summary>
    private static readonly byte[][] ReplyHeaders =
    [
        Convert.FromBase64String("iF+LHXXQYg0mPUxNZWQ="),
        Convert.FromBase64String("QIiaysiyEjTaj4EH"),
        Convert.FromBase64String("iL9+ggtfQImaysi1JUIHMX+LRPalJqplRAkP4q8="),
    ];

    public static ImmutableArray<byte> Schema { get; } = [.. FileDescriptorSet.Parser.ParseJson(
        """
        {"file": [{"package": "raft",
          "service": [{"name": "Raft", "method": [
            {"name": "RequestVote", "inputType": ".raft.Vote", "outputType": ".raft.Reply"},
            {"name": "AppendEntries", "inputType": ".raft.Append", "outputType": ".raft.Reply"}]}],
          "enumType": [{"name": "Kind", "value": [{"name": "NOOP", "number": 0}, {"name": "PUT", "number": 1}]}],
          "messageType": [
            {"name": "Vote", "field": [
              {"name": "term", "number": 1, "type": "TYPE_UINT64"}, {"name": "last_log_index", "number": 3, "type": "TYPE_INT64"}]},
            {"name": "Reply", "field": [
              {"name": "term", "number": 1, "type": "TYPE_UINT64"}, {"name": "granted", "number": 2, "type": "TYPE_BOOL"}]},
            {"name": "Append",
              "nestedType": [{"name": "Entry", "field": [{"name": "kind", "number": 1, "type": "TYPE_ENUM", "typeName": ".raft.Kind"}]}],
              "field": [
                {"name": "entries", "number": 1, "label": "LABEL_REPEATED", "type": "TYPE_MESSAGE", "typeName": ".raft.Append.Entry"},
                {"name": "deltas", "number": 2, "label": "LABEL_REPEATED", "type": "TYPE_SINT32"}]}]}]}
        """).ToByteArray()];

    public static ScriptedConnection GoRpc() => new ScriptedConnection().Send(GobRequests).Reply(GobReplies);

    public static ScriptedConnection Grpc(ImmutableArray<byte> schema) => new ScriptedConnection { Schema = schema }
        .Send([[.. Preface, .. Call(1, RequestHeaders[0], "080312026e311807")]])
        .Send(Call(3, RequestHeaders[1], "0a02080112020104"), Call(5, RequestHeaders[2], "0804"))
        .Reply(Call(5, ReplyHeaders[0], "0804"))
        .Reply([[.. Frame(Headers, EndHeaders | EndStream, 5, ReplyHeaders[1]), .. Frame(Headers, EndHeaders, 3, ReplyHeaders[2])]]);

    public static ScriptedConnection Http() => new ScriptedConnection()
        .Send("POST /vote?token=hunter2 HTTP/1.1\r\nAuthorization: hunter2\r\nX-Key: hunter2\r\nContent-Length: 10\r\n\r\n{\"term\":3}")
        .Reply("HTTP/1.1 200 OK\r\nSet-Cookie: hunter2\r\nTransfer-Encoding: chunked\r\n\r\n5\r\n{\"gra\r\nb\r\nnted\":true}\r\n0\r\n\r\n")
        .Send("POST /beat HTTP/1.1\r\nX-Raft-Term: 4\r\n\r\n")
        .Reply("HTTP/1.0 503 Unavailable\r\n\r\nstopped");

    public static ScriptedConnection Hashicorp() => new ScriptedConnection()
        .Send([[2, .. Pack("""{"ProtocolVersion":3,"Size":4,"Term":2}"""), .. "data"u8]])
        .Send([[1, .. Pack("""{"LastLogIndex":7,"ProtocolVersion":3,"Term":3}""")]])
        .Reply([[.. Pack("\"disk full\""), .. Pack("""{"ProtocolVersion":3}""")]])
        .Reply([[.. Pack("\"\""), .. Pack("""{"Granted":false,"ProtocolVersion":3,"Term":3}""")]]);

    /// <summary>A stream of etcd, which is the endless response to a GET. Each chunk is a burst.</summary>
    public static ScriptedConnection Etcd(string stream, params string[] hexChunks) => new ScriptedConnection()
        .Send($"GET /raft/stream/{stream}/a1 HTTP/1.1\r\nX-Etcd-Cluster-Id: c\r\n\r\n")
        .Reply("HTTP/1.1 200 OK\r\nX-Etcd-Cluster-Id: c\r\nTransfer-Encoding: chunked\r\n\r\n")
        .Reply(hexChunks.Select(Chunk));

    public static byte[] Chunk(string hex) =>
        [.. Encoding.ASCII.GetBytes($"{hex.Length / 2:x}\r\n"), .. Convert.FromHexString(hex), .. "\r\n"u8];

    /// <summary>Puts the 8-byte length of etcd's streams before a message.</summary>
    public static string Sized(string hex) => $"{hex.Length / 2:x16}{hex}";

    public static ScriptedConnection Post(byte[] body, string headers = "") => new ScriptedConnection()
        .Send($"POST /raft HTTP/1.1\r\n{headers}Content-Length: {body.Length}\r\n\r\n{Encoding.Latin1.GetString(body)}");

    public static byte[] Gzip(byte[] plain)
    {
        using var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.Fastest))
            gzip.Write(plain);
        return packed.ToArray();
    }

    public static byte[] Pack(string json) => MessagePackSerializer.ConvertFromJson(json);

    public static byte[] Frame(byte type, byte flags, byte call, byte[] payload) =>
        [(byte)(payload.Length >> 16), (byte)(payload.Length >> 8), (byte)payload.Length, type, flags, 0, 0, 0, call, .. payload];

    /// <summary>The headers of a gRPC call, and one message.</summary>
    public static byte[] Call(byte call, byte[] headers, string hex) =>
        [.. Frame(Headers, EndHeaders, call, headers), .. Frame(Data, 0, call, Convert.FromHexString($"{hex.Length / 2:x10}{hex}"))];
}
