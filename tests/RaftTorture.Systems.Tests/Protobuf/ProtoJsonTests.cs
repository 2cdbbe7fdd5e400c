using System.Text.Json.Nodes;
using Google.Protobuf.Reflection;
using RaftTorture.Protobuf;
using RaftTorture.WorldKit;

namespace RaftTorture.Systems.Tests.Protobuf;

public sealed class ProtoJsonTests
{
    private static readonly MessageDescriptor All = Load("""
        syntax = "proto3";
        service S { rpc Call(All) returns (All); }
        enum Role { FOLLOWER = 0; LEADER = 2; }
        message All {
          int32 i32 = 1; uint64 u64 = 2; sint64 s64 = 3; fixed32 f32 = 4; double real = 5; bool not_leader = 6; string text = 7;
          bytes data = 8; Role role = 9; repeated int64 list = 10; map<int32, string> names = 11; All inner = 12;
          optional string maybe = 13; oneof result { string left = 14; string right = 15; }
        }
        """);

    [TestCase("i32", "-1", "08FFFFFFFFFFFFFFFFFF01")]
    [TestCase("u64", "18446744073709551615", "10FFFFFFFFFFFFFFFFFF01")]
    [TestCase("s64", "-2", "1803")]
    [TestCase("f32", "258", "2502010000")]
    [TestCase("real", "1.5", "29000000000000F83F")]
    [TestCase("not_leader", "true", "3001")]
    [TestCase("text", "\"é\"", "3A02C3A9")]
    [TestCase("data", "\"+/8=\"", "4202FBFF")]
    [TestCase("role", "\"LEADER\"", "4802")]
    [TestCase("role", "7", "4807")]
    [TestCase("list", "[1,2]", "50015002")]
    [TestCase("names", """{"1":"a"}""", "5A050801120161")]
    [TestCase("maybe", "\"\"", "6A00")]
    public void A_field_is_converted_in_both_directions(string name, string json, string hex)
    {
        Assert.That(Encode($$"""{"{{name}}": {{json}}}"""), Is.EqualTo(hex));
        Assert.That(JsonNode.Parse(Decode(hex))![name]!.ToJsonString(), Is.EqualTo(JsonNode.Parse(json)!.ToJsonString()));
    }

    [Test]
    public void Defaults_are_filled_in_except_for_fields_that_track_their_presence() => Assert.That(Decode(""), Is.EqualTo(
        """{"i32":0,"u64":0,"s64":0,"f32":0,"real":0,"not_leader":false,"text":"","data":"","role":"FOLLOWER","list":[],"names":{}}"""));

    [Test]
    public void A_request_may_have_camel_case_quoted_numbers_and_null() =>
        Assert.That(Encode("""{"notLeader": true, "inner": {"u64": "5"}, "maybe": null}"""), Is.EqualTo("300162021005"));

    [Test]
    public void A_response_may_have_packed_lists_and_unknown_fields() =>
        Assert.That(Decode("A00601" + "52020102"), Is.EqualTo(Decode("50015002")));

    [TestCase("""{"i32": 2147483648}""", "All.i32")]
    [TestCase("""{"u64": 1.5}""", "All.u64")]
    [TestCase("""{"text": 1}""", "All.text")]
    [TestCase("""{"data": "amber-otter"}""", "All.data")]
    [TestCase("""{"role": "KING"}""", "All.role")]
    [TestCase("""{"list": 1}""", "All.list")]
    [TestCase("""{"inner": {"txet": ""}}""", "txet")]
    [TestCase("""{"left": "", "right": ""}""", "All.result")]
    public void A_value_that_does_not_fit_is_refused_by_name(string json, string name) =>
        Assert.That(() => Encode(json), Throws.TypeOf<FormatException>().With.Message.Contains(name));

    [TestCase("3A05C3", TestName = "A truncated response is refused")]
    [TestCase("3801", TestName = "A number in place of a string is not read as an empty string")]
    public void An_invalid_response_is_refused(string hex) => Assert.Throws<FormatException>(() => Decode(hex));

    [Test]
    public void Deep_nesting_is_refused() => Assert.Throws<FormatException>(
        () => Decode(Enumerable.Range(0, 50).Aggregate("", (inner, _) => $"62{inner.Length / 2:X2}{inner}")));

    private static string Encode(string json) => Convert.ToHexString(ProtoEncoder.Encode(All, json));

    private static string Decode(string hex) => ProtoDecoder.Decode(All, Convert.FromHexString(hex));

    private static MessageDescriptor Load(string proto)
    {
        using var directory = new TemporaryDirectory();
        var path = Path.Combine(directory.Path, "all.proto");
        File.WriteAllText(path, proto);
        return ProtoFiles.Parse([path], []).Link().FindUnaryMethod("S", "Call").InputType;
    }
}
