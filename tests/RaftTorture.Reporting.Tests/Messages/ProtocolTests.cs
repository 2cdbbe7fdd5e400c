using System.Text;
using System.Text.Json;
using RaftTorture.Reporting.Messages.Encodings;
using RaftTorture.Scenarios.Plans;
using static RaftTorture.Reporting.Tests.Messages.Samples;

namespace RaftTorture.Reporting.Tests.Messages;

public class ProtocolTests
{
    private const string Vote = """{"type":"vote","from":"n1","lastLogIndex":7,"term":3}""", VoteLabel = "vote term=3 lastLogIndex=7";

    [TestCase("", "")]
    [TestCase("", "\r\n")]
    [TestCase("\0\0\05", "")]
    [TestCase("\0\0\06", "\n")]
    [TestCase("9\0\0\0", "")]
    [TestCase("\u0002\05", "")]
    [TestCase("\u0002", "\n")]
    [TestCase("53:", "")]
    public void Json_is_decoded_bare_and_in_frames(string before, string after) => Assert.That(
        new ScriptedConnection().Send(before + Vote + after + before + Vote + after).Labels, Is.EqualTo([VoteLabel, VoteLabel]));

    [Test]
    public void A_length_prefix_is_never_mistaken_for_the_start_of_the_payload([Values] bool isJson, [Values] bool isBigEndian)
    {
        var frames =
            from padding in Enumerable.Range(0, 300)
            let json = $$"""{"term":3,"pad":"{{new string('x', padding)}}"}"""
            let payload = isJson ? Encoding.UTF8.GetBytes(json) : Pack(json)
            let length = BitConverter.GetBytes(payload.Length)
            select (byte[])[.. isBigEndian ? length.Reverse() : length, .. payload];

        Assert.That(new ScriptedConnection().Send(frames).Labels, Is.EqualTo(Enumerable.Repeat("term=3", 300)));
    }

    [TestCase("""{"Vote":{"term":3}}""", "Vote term=3")]
    [TestCase("""VOTE {"term":3}""", "VOTE term=3")]
    [TestCase("""{"method":"vote","params":[{"term":3}],"id":1}""", "vote term=3")]
    [TestCase("""{"t":3,"t":4,"e":[1,2]}""", "t=4 e=[2×]")]
    public void A_label_has_the_name_and_the_fields_from_within_an_envelope(string json, string label) =>
        Assert.That(new ScriptedConnection().Send(json).Labels, Is.EqualTo([label]));

    [TestCase(Vote, VoteLabel)]
    [TestCase("[3,true]", "0=3 1=true")]
    public void Bare_MessagePack_is_decoded(string json, string label) =>
        Assert.That(new ScriptedConnection().Send(Pack(json)).Labels, Is.EqualTo([label]));

    [Test]
    public void An_HTTP_reply_is_named_after_its_request() => Assert.That(
        Http().Labels, Is.EqualTo(["/vote term=3", "/vote reply granted=true", "/beat x-raft-term=4", "/beat reply error=\"HTTP 503\""]));

    [Test]
    public void An_endless_HTTP_body_has_a_message_for_each_burst()
    {
        var connection = new ScriptedConnection()
            .Send("POST /s HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n", "a\r\n{\"term\":3}\r\n", "a\r\n{\"term\":4}\r\n");

        Assert.That(connection.Labels, Is.EqualTo(["/s", "/s term=3", "/s term=4"]));
    }

    [Test]
    public void The_calls_of_hashicorp_raft_are_named_and_snapshot_data_is_skipped() => Assert.That(Hashicorp().Labels, Is.EqualTo([
        "InstallSnapshot Term=2", "RequestVote Term=3 LastLogIndex=7",
        "InstallSnapshot reply error=\"(omitted)\"", "RequestVote reply Term=3 Granted=false",
    ]));

    [Test]
    public void Net_rpc_shows_the_zero_values_that_gob_leaves_out() => Assert.That(GoRpc().Labels, Is.EqualTo([
        "RequestVote Term=3 LastLogIndex=700 LastLogTerm=0", "AppendEntries PrevLogIndex=-1 Entries=[3×] Pair=[2×] LeaderCommit=9",
        "RequestVote Term=4 LastLogIndex=701 LastLogTerm=3", "RequestVote reply Term=3 VoteGranted=false",
        "AppendEntries reply error=\"(omitted)\"",
    ]));

    [Test]
    public void Gob_may_define_types_within_interface_values_and_follow_an_HTTP_handshake()
    {
        var append = new ScriptedConnection().Send("CONNECT /_goRPC_ HTTP/1.0\n\n").Send(GobRequests[..2]).Messages.Last().Content!.Value;

        Assert.That(
            append.GetProperty("Entries").EnumerateArray().Select(entry => entry.GetProperty("Command").GetRawText()),
            Is.EqualTo(["""{"Key":"k","Value":{"Ratio":0.5}}""", "null", "\"x\""]));
        Assert.That($"{append.GetProperty("Match")}", Is.EqualTo("""{"n2":4}"""));
    }

    [Test]
    public void Without_a_schema_gRPC_shows_field_numbers() => Assert.That(Grpc([]).Labels, Is.EqualTo([
        "RequestVote 1=3 2=n1 3=7", "AppendEntries 1.1=1", "RequestVote 1=4", "RequestVote reply 1=4",
        "AppendEntries reply error=\"gRPC status 14\"",
    ]));

    [Test]
    public void A_schema_adds_names_and_defaults_and_hides_no_unknown_field() => Assert.That(
        Grpc(Schema).Messages.Take(4).Select(message => $"{message.Content?.GetProperty("body")}"),
        Is.EqualTo([
            """{"term":3,"last_log_index":7,"2":"n1"}""", """{"entries":[{"kind":"PUT"}],"deltas":[-1,2]}""",
            """{"term":4,"last_log_index":0}""", """{"term":4,"granted":false}""",
        ]));

    [Test]
    public void A_gRPC_stream_may_split_and_pad_its_headers_and_messages()
    {
        const byte padded = 8;
        var connection = new ScriptedConnection().Send(
            [.. Preface, .. Frame(Headers, 0, 1, RequestHeaders[0][..9]), .. Frame(Continuation, EndHeaders, 1, RequestHeaders[0][9..])],
            Frame(Data, padded, 1, [2, 0, 0, 0, 0, 2, 8, 0, 0]),
            Frame(Data, 0, 1, [3, 0, 0, 0, 0, 2, 8, 4]),
            Frame(Ping, 0, 0, new byte[8]));

        Assert.That(
            connection.Labels.Skip(2), Is.EqualTo(["part of RequestVote 1=3", "RequestVote 1=3", "RequestVote 1=4", "HTTP/2 PING"]));
    }

    [Test]
    public void A_plain_HTTP2_body_is_decoded_at_the_end_of_its_stream()
    {
        byte[] headers = [0x44, 2, .. "/v"u8, 0x5f, 16, .. "application/json"u8];
        var connection = new ScriptedConnection()
            .Send([[.. Preface, .. Frame(Headers, EndHeaders, 1, headers), .. Frame(Data, EndStream, 1, [.. """{"term":3}"""u8])]]);

        Assert.That(connection.Labels, Is.EqualTo(["/v term=3"]));
    }

    [Test]
    public void A_message_is_complete_in_the_delivery_that_contains_its_last_byte()
    {
        var moves = new ScriptedConnection().Send(Vote[..9], Vote[9..] + Vote[..3], Vote[3..]).Decode();

        Assert.That(
            moves.Select(move => move.Messages!.Select(each => each.IsPartial)), Is.EqualTo((bool[][])[[true], [false, true], [false]]));
    }

    [TestCase("\u0016\u0003\u0001\u0002\0abcdefghijklmnop", "TLS (not decoded)")]
    [TestCase("\0\0\0\u0003\u0090\0\0", "(not decoded)")]
    [TestCase("VOTE 3 7", "(not decoded)")]
    public void Traffic_of_an_unknown_protocol_shows_none_of_its_bytes(string bytes, string label) => Assert.That(
        new ScriptedConnection().Send(bytes).Messages.Select(each => (each.Kind, each.Summary)),
        Is.EqualTo([(PeerMessageKind.Undecoded, label)]));

    [Test]
    public void An_HTTP_body_may_be_protobuf_gob_or_gzip()
    {
        const int rpcHeaderBytes = 70;
        byte[][] bodies = [[8, 3, 24, 7], GobRequests[0][rpcHeaderBytes..], Gzip([.. """{"term":3}"""u8])];

        Assert.That(
            bodies.SelectMany(body => Post(body).Labels),
            Is.EqualTo(["/raft 1=3 3=7", "/raft Term=3 LastLogIndex=700 LastLogTerm=0", "/raft term=3"]));
    }

    [Test]
    public void Any_other_binary_body_is_marked_as_undecoded([Values] bool isGzipBomb) => Assert.That(
        Post(isGzipBomb ? Gzip(Pack($"[\"{new string('x', 9 << 20)}\"]")) : [0, 0, 47]).Messages.Select(each => (each.Kind, each.Summary)),
        Is.EqualTo([(PeerMessageKind.Undecoded, "/raft (not decoded)")]));

    [Test]
    public void Repeated_names_are_qualified()
    {
        const string append = """
            {"vote":{"leader_id":{"term":3},"committed":true},"prev_log_id":{"leader_id":{"term":2},"index":7},"leader_commit":{"index":5}}
            """;

        Assert.That(
            new ScriptedConnection().Send(append).Labels,
            Is.EqualTo(["vote.term=3 committed=true prev_log_id.term=2 prev_log_id.index=7 leader_commit.index=5"]));
    }

    [Test]
    public void A_long_label_drops_fields_with_zero_values_first([Values("true", "false")] string granted) => Assert.That(
        new ScriptedConnection()
            .Send($$"""{"Term":3,"Last":0,"Prev":0,"Next":0,"Match":0,"Commit":0,"Entries":[],"VoteGranted":{{granted}}}""").Labels,
        Is.EqualTo([$"Term=3 Last=0 Prev=0 Next=0 Match=0 Commit=0 VoteGranted={granted} …"]));

    [Test]
    public void A_plainly_named_credential_is_omitted(
        [Values("shared_key", "pwd", "psk", "db_pass", "dbPass", "DB_PASS", "encryptionKey", "signing-key")] string name) =>
        Assert.That(Stored(name, "x"), Is.EqualTo(("", "(omitted)")));

    [Test]
    public void A_field_whose_name_only_resembles_a_credential_is_kept(
        [Values("key", "bypass", "passive", "PASSED", "start_key")] string name) =>
        Assert.That(Stored(name, "x"), Is.EqualTo(($"{name}=x", "x")));

    [TestCase("""{"term":3,"cluster":"§"}""")]
    [TestCase("""{"term":3,"vote":"§"}""", Description = "under a name of Raft")]
    [TestCase("""{"term":3,"sessions":{"§":true}}""")]
    [TestCase("""{"type":"§"}""")]
    [TestCase("POST /raft/§/vote HTTP/1.1\r\nX-Proof: §\r\nContent-Length: 12\r\n\r\n§")]
    [TestCase("HELLO §\r\n")]
    public void A_secret_is_omitted_whatever_its_name_and_place(string message) =>
        Assert.That(StoredOf(new ScriptedConnection().Send(message.Replace("§", "madeup7Qx9Lm"))), Does.Not.Contain("madeup"));

    [TestCase("\"bWFkZXVwc2VjcmV0\"")]
    [TestCase("\"correct horse\"")]
    [TestCase("[109,97,100,101,117,112]")]
    [TestCase("8164729305518274")]
    public void A_secret_is_omitted_whatever_its_encoding(string json) => Assert.That(
        $"{new ScriptedConnection().Send($$"""{"proof":{{json}}}""").Messages.Single().Content}", Is.EqualTo("""{"proof":"(omitted)"}"""));

    [Test]
    public void What_Raft_needs_is_kept()
    {
        const string append = """{"type":"AppendEntries","term":1234567,"from":"10.0.0.1:80","to":"n2","done":true,"voters":[1,2,3]}""";

        Assert.That($"{new ScriptedConnection().Send(append).Messages.Single().Content}", Is.EqualTo(append));
    }

    [Test]
    public void Credentials_are_omitted_from_the_headers_of_both_versions_of_HTTP()
    {
        ScriptedConnection[] connections = [Http(), Grpc([]), Http().Send("POST / HTTP/1.1\r\nAuthorization: ", "hunter2\r\n")];

        Assert.That(connections.Select(StoredOf), Has.None.Contains("hunter2").And.All.Contains("(omitted)"));
        Assert.That(new HpackDecoder().Decode(RequestHeaders[0]), Does.Contain(("authorization", "Basic hunter2")));
    }

    private static string StoredOf(ScriptedConnection connection) => JsonSerializer.Serialize(connection.Decode());

    private static (string Label, string Content) Stored(string name, string value)
    {
        var message = new ScriptedConnection().Send($$"""{"{{name}}":"{{value}}"}""").Messages.Single();
        return (message.Summary, $"{message.Content?.GetProperty(name)}");
    }
}
