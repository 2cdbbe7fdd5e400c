using System.Text.Json;
using RaftTorture.Reporting.Messages.Encodings;
using RaftTorture.Scenarios.Nodes;
using RaftTorture.Scenarios.Plans;
using RaftTorture.TestKit;
using static RaftTorture.Reporting.Tests.Messages.Samples;

namespace RaftTorture.Reporting.Tests.Messages;

public class DecodingLimitTests
{
    private const string Json = """{"term":3,"entries":[{"a":"\u00e9\ud83d\ude00"},[null,true,-1.5e3]]}""";

    [Test]
    public void Capturing_a_gigabyte_of_snapshots_stays_within_the_memory_limit_and_keeps_gob_type_definitions()
    {
        var snapshots = Enumerable.Repeat(new byte[32 << 20], 32);

        var connection = new ScriptedConnection().Send([GobRequests[0], .. snapshots, GobRequests[2]]);

        Assert.That(connection.Capture.Chunks.Sum(chunk => chunk.Data.Length), Is.LessThan(TrafficCapture.MaxBytes));
        Assert.That(connection.Labels.Last(), Is.EqualTo("RequestVote Term=4 LastLogIndex=701 LastLogTerm=3"));
    }

    [Test]
    public void A_full_capture_drops_the_oldest_heartbeats_and_still_decodes_the_newest_message()
    {
        var heartbeat = Pack($"[0,\"{new string('x', 1000)}\"]");
        var connection = new ScriptedConnection().Send([.. Enumerable.Repeat(heartbeat, 10_000), Pack(Json)]);
        connection.Moves.RemoveRange(1, 9_999);

        Assert.That(connection.Labels, Is.EqualTo(["term=3 entries=[2×]"]));
    }

    [Test]
    public void A_body_beyond_the_limit_keeps_its_name_and_the_next_request_is_decoded()
    {
        var body = new string('x', TrafficCapture.MaxBurstBytes);

        var connection = new ScriptedConnection()
            .Send($"PUT /snapshot HTTP/1.1\r\nContent-Length: {body.Length}\r\n\r\n{body}", "GET /next HTTP/1.1\r\n\r\n");

        Assert.That(connection.Labels, Is.EqualTo(["/snapshot (not decoded)", "/next"]));
    }

    [Test]
    public void A_gRPC_call_is_not_given_a_wrong_name_after_headers_were_lost_in_a_capture_gap()
    {
        byte[] large = [.. Frame(Data, 0, 9, new byte[TrafficCapture.MaxBurstBytes]), .. Call(3, RequestHeaders[1], "0803")];
        byte[] thirdNewestEntry = [0x80 + 64]; // Before the gap this was the path of RequestVote.

        var connection = new ScriptedConnection { Http2 = null }
            .Send(Preface, Call(1, RequestHeaders[0], ""), large, Call(5, thirdNewestEntry, "0804"));

        Assert.That(connection.Labels.Skip(1), Is.EqualTo(["RequestVote", "HTTP/2 DATA", "1=4"]));
    }

    [TestCase(1, 3 << 20)]
    [TestCase(160, 60_000)]
    public void A_gRPC_vote_keeps_its_names_after_large_messages(int count, int bytes)
    {
        var frames = Convert.FromHexString($"{bytes:x10}").Concat(new byte[bytes]).Chunk(16_384).Select(part => Frame(Data, 0, 3, part));
        byte[] large = [.. frames.SelectMany(frame => frame)];

        var connection = new ScriptedConnection { Schema = Schema }
            .Send(Preface, Call(1, RequestHeaders[0], "0802"), Frame(Headers, EndHeaders, 3, RequestHeaders[1]))
            .Send([.. Enumerable.Repeat(large, count - 1), [.. large, .. Call(5, RequestHeaders[2], "08031807")]]);

        Assert.That(connection.Labels.TakeLast(2), Is.EqualTo(["AppendEntries (not decoded)", "RequestVote term=3 last_log_index=7"]));
    }

    [Test]
    public void A_gRPC_stream_resumes_after_a_gap_that_hides_the_start_of_a_message()
    {
        byte[] large = [.. Convert.FromHexString($"{3 << 20:x10}"), .. new byte[3 << 20]];

        var connection = new ScriptedConnection().Send(
            Preface, Call(1, RequestHeaders[0], ""), Frame(Data, 0, 1, [.. large, 0, 0, 0, 0, 6]), Frame(Data, 0, 1, [8, 1, 8, 1, 8, 1]),
            Frame(Data, 0, 1, [0, 0, 0, 0, 2, 8, 4]));

        Assert.That(connection.Labels.Skip(2), Is.EqualTo(["RequestVote (not decoded)", "HTTP/2 DATA", "RequestVote 1=4"]));
    }

    [Test]
    public void An_entry_inside_a_broken_message_is_not_decoded_as_a_message() => Assert.That(
        new ScriptedConnection().Send("""{"entries":[""", """{"term":1},""", """{"term":2}]""").Messages.Select(each => each.Kind),
        Is.EqualTo(Enumerable.Repeat(PeerMessageKind.Undecoded, 3)));

    [TestCase("[", "]")]
    [TestCase("\u0081\u00a1a", "\0")]
    public void Deep_nesting_is_not_decoded(string open, string close)
    {
        var nested = string.Concat([.. Enumerable.Repeat(open, 100_000), .. Enumerable.Repeat(close, 100_000)]);

        Assert.That(new ScriptedConnection().Send(nested).Messages.Single().Kind, Is.EqualTo(PeerMessageKind.Undecoded));
    }

    [TestCase(10_000, PeerMessageKind.Message)]
    [TestCase(ValueBudget.MaxValues, PeerMessageKind.Undecoded)]
    public void A_long_list_is_shortened_or_not_decoded(int entries, PeerMessageKind kind)
    {
        var json = JsonSerializer.Serialize(new { entries = new int[entries], commit = 9 });

        var message = new ScriptedConnection().Send(json).Messages.Single();

        Assert.That(message.Kind, Is.EqualTo(kind));
        Assert.That($"{message.Content}", kind == PeerMessageKind.Message ? Has.Length.LessThan(9_000).And.EndsWith(":9}") : Is.Empty);
    }

    [Test]
    public void Decoding_damaged_traffic_never_throws_and_yields_short_messages_within_the_delivered_bytes()
    {
        var random = new Random((int)TestSize.Seed(95));
        ScriptedConnection[] samples =
        [
            GoRpc(), Grpc([]), Grpc(Schema), Http(), Hashicorp(), Post(Gzip(Pack(Json))),
            Etcd("msgapp", $"02{Sized("0803200928093003")}", $"01{1:x16}{Sized("1009")}{3:x16}"),
            new ScriptedConnection().Send(Json, Json), new ScriptedConnection().Send(Pack(Json), Pack(Json)),
        ];
        var kinds = new HashSet<PeerMessageKind>();
        for (var n = 0; n < TestSize.Cases(700, 50_000); n++)
        {
            var moves = Damage(samples[n % samples.Length], random).Decode();

            Assert.That(JsonSerializer.Serialize(moves), Has.Length.LessThan(50_000), $"case {n}");
            Assert.That(moves.All(move => move.Messages!.All(each => each.End > move.Offset && each.Offset < move.Offset + move.Amount)));
            kinds.UnionWith(moves.SelectMany(move => move.Messages!).Select(message => message.Kind));
        }

        Assert.That(kinds, Is.EquivalentTo(Enum.GetValues<PeerMessageKind>()));
    }

    [Test]
    public void Encrypted_traffic_is_not_taken_for_messages()
    {
        var random = new Random(95);
        byte[] values = [.. Enumerable.Range(0, 256).Select(value => (byte)value)];
        var connections = Enumerable.Range(0, 200)
            .Select(_ => new ScriptedConnection().Send(Enumerable.Range(0, 8).Select(_ => random.GetItems(values, random.Next(40, 200)))));

        Assert.That(connections.SelectMany(each => each.Messages).Where(each => each.Kind != PeerMessageKind.Undecoded), Is.Empty);
    }

    /// <summary>Changes, inserts and removes bytes, and splits the bursts.</summary>
    private static ScriptedConnection Damage(ScriptedConnection sample, Random random)
    {
        var damaged = new ScriptedConnection { Schema = sample.Schema };
        foreach (var chunk in sample.Capture.Chunks)
        {
            var bytes = chunk.Data.ToList();
            for (var changes = random.Next(3); changes > 0; changes--)
            {
                var at = random.Next(bytes.Count);
                bytes[at] = (byte)random.Next(256);
                if (random.Next(4) == 0)
                    bytes.InsertRange(at + 1, Enumerable.Repeat(random.GetItems<byte>([0, 0x7f, 0xf8, 0xff], 1)[0], random.Next(10)));
                else if (random.Next(4) == 0)
                    bytes.RemoveAt(at);
            }

            var bursts = bytes.Chunk(random.Next(8, 300));
            _ = chunk.IsFromCaller ? damaged.Send(bursts) : damaged.Reply(bursts);
        }

        return damaged;
    }
}
