using RaftTorture.Protobuf;
using RaftTorture.Running.Clusters;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Systems.Described;
using RaftTorture.Systems.Http;
using RaftTorture.WorldKit;

namespace RaftTorture.Systems.Tests.Described;

/// <summary>How the type of a field decides what a rule matches.</summary>
public sealed class GrpcRuleTests
{
    private const string Proto2 = "syntax = \"proto2\";", Proto3 = "syntax = \"proto3\";", Edition = "edition = \"2023\";";

    [TestCase("Err", "TIME_OUT", "one of NONE, TIMEOUT, LATE")]
    [TestCase("bool", "ture", "true or false")]
    [TestCase("uint64", "-1", "a number of type uint64")]
    [TestCase("bytes", "not found!", "Base64")]
    public void A_value_that_the_field_cannot_have_is_refused(string type, string value, string expected) => Assert.That(
        () => Matches(Proto3, $"{type} f = 1;", $"/f, is: {value}", ""),
        Throws.TypeOf<PlanException>().With.Message.Contains($"Reply.f must be {expected}"));

    [TestCase("TIMEOUT", ExpectedResult = true)]
    [TestCase("LATE", ExpectedResult = true)]
    [TestCase("2", ExpectedResult = true)]
    [TestCase("0", ExpectedResult = false)]
    public bool An_enum_matches_by_name_alias_or_number(string value) => Matches(Proto3, "Err f = 1;", $"/f, is: {value}", "0802");

    [TestCase("Err", "", ExpectedResult = false)]
    [TestCase("Err", "0802", ExpectedResult = true)]
    [TestCase("optional Err", "0800", ExpectedResult = true)]
    [TestCase("map<int32, int32>", "", ExpectedResult = false)]
    [TestCase("map<int32, int32>", "0A020801", ExpectedResult = true)]
    [TestCase("Reply", "0A00", ExpectedResult = true)]
    public bool A_rule_with_only_a_JSON_pointer_matches_only_a_field_that_is_set(string type, string hex) =>
        Matches(Proto3, $"{type} f = 1;", "/f", hex);

    [TestCase(Edition, "bool f = 1;", "/f, is: false", ExpectedResult = true)]
    [TestCase(Edition, "Err f = 1;", "/f, is: NONE", ExpectedResult = true)]
    [TestCase(Edition, "bool f = 1; Reply inner = 2;", "/inner/f, is: false", ExpectedResult = false)]
    [TestCase(Proto2, "optional bool f = 1 [default = true];", "/f, is: true", ExpectedResult = true)]
    [TestCase(Proto2, "optional bool f = 1 [default = true];", "/f, is: false", ExpectedResult = false)]
    [TestCase(Proto2, "optional Err f = 1 [default = TIMEOUT];", "/f, is: 2", ExpectedResult = true)]
    [TestCase(Proto2, "optional int32 f = 1 [default = -0x10];", "/f, is: -16", ExpectedResult = true)]
    [TestCase(Proto2, "enum Why { BUSY = 1; } optional Why f = 1;", "/f, is: BUSY", ExpectedResult = false)]
    [TestCase(Proto3, "optional bool f = 1;", "/f, is: false", ExpectedResult = false)]
    [TestCase(Proto3, "oneof result { bool f = 1; }", "/f, is: false", ExpectedResult = false)]
    public bool An_unsent_field_is_compared_by_its_default(string syntax, string field, string rule) => Matches(syntax, field, rule, "");

    [TestCase("message err {} Err f = 1;", "/f, is: TIMEOUT", "0802")]
    [TestCase("message reply {} Reply f = 1; bool g = 2;", "/f/g", "0A021001")]
    public void Type_names_are_case_sensitive(string fields, string rule, string hex) => Assert.That(Matches(Proto3, fields, rule, hex));

    [TestCase("bjI", ExpectedResult = "n2")]
    [TestCase("bg", ExpectedResult = "n")]
    [TestCase("bjI=", ExpectedResult = "n2")]
    [TestCase("b", ExpectedResult = null)]
    public string? Base64_needs_no_padding(string text) => new Extraction(null, null, IsBase64: true).From(text);

    private static bool Matches(string syntax, string fields, string rule, string hex)
    {
        using var directory = new TemporaryDirectory();
        File.WriteAllText(Path.Combine(directory.Path, "kv.proto"), $$"""
            {{syntax}}
            service KV { rpc Call(Reply) returns (Reply); }
            enum Err { option allow_alias = true; NONE = 0; TIMEOUT = 2; LATE = 2; }
            message Reply { {{fields}} }
            """);
        var yaml = $$"""
            command: raft
            ports: {client: 1}
            proto: kv.proto
            read: {grpc: KV/Call, answers: &rules [{json: {{rule}}, then: ok}]}
            write: {grpc: KV/Call, headers: {value: "{value}"}, answers: *rules}
            """;
        var target = TargetYaml.Parse(yaml, Path.Combine(directory.Path, "kv.yaml"));
        var type = target.Proto!.Link().FindUnaryMethod("KV", "Call").OutputType;
        var answer = new HttpOutcome.Answered(GrpcStatus.Ok, ProtoDecoder.Decode(type, Convert.FromHexString(hex)), null, null);
        return target.Operations["write"].Answers[0].When.Fits(answer with { Type = type });
    }
}
