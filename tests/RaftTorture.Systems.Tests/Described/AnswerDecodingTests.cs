using System.IO.Compression;
using System.Text;
using RaftTorture.Checking.Histories;
using RaftTorture.Scenarios.Plans;
using RaftTorture.Scenarios.Workloads;
using RaftTorture.Systems.Described;
using RaftTorture.Systems.Http;
using RaftTorture.WorldKit;

namespace RaftTorture.Systems.Tests.Described;

/// <summary>A response is either decoded or rejected with the name of its encoding. It never becomes a value that nobody wrote.</summary>
public sealed class AnswerDecodingTests
{
    private const string Written = "amber-otter-17";

    private static readonly Completion Right = new Completion.Ok(Value.Of(Written));
    private static readonly byte[] Plain = Encoding.UTF8.GetBytes(Written);

    [TestCase("gzip", "gzip")]
    [TestCase("zlib", "deflate")]
    [TestCase("raw", "deflate")]
    [TestCase("br", "br")]
    [TestCase("zstd", "zstd")]
    public async Task A_compressed_body_is_decoded(string format, string header) =>
        Assert.That(await ReadAsync(Compress(Plain, format), coding: header), Is.EqualTo(Right));

    [Test]
    public async Task An_unknown_encoding_is_reported() => Assert.That(
        await ReadAsync(Plain, coding: "compress"),
        Is.TypeOf<Completion.Fail>().With.Property("Error").Contains("'compress', which could not be decoded"));

    [Test]
    public async Task A_damaged_body_fails_the_read([Values("gzip", "deflate", "br", "zstd")] string coding) =>
        Assert.That(await ReadAsync([0xFF, 0xFF, 0xFF, .. Plain], coding: coding), Is.TypeOf<Completion.Fail>());

    [TestCase("windows-1251", new byte[] { 0xED, 0xE5, 0xF2 })]
    [TestCase("utf8", new byte[] { 0xD0, 0xBD, 0xD0, 0xB5, 0xD1, 0x82 })]
    public async Task A_body_is_decoded_from_its_character_set(string charset, byte[] body) =>
        Assert.That(await ReadAsync(body, charset: charset), Is.EqualTo(new Completion.Ok(Value.Of("нет"))));

    [TestCase("utf-8", true, null)]
    [TestCase("utf-16", true, null)]
    [TestCase("utf-16BE", true, null)]
    [TestCase("utf-32", true, null)]
    [TestCase("utf-16", false, "utf-16")]
    [TestCase("utf-16BE", false, "utf-16BE")]
    public async Task A_byte_order_mark_or_a_wide_character_set_is_decoded(string name, bool hasMark, string? charset)
    {
        var encoding = Encoding.GetEncoding(name);
        byte[] body = [.. hasMark ? encoding.GetPreamble() : [], .. encoding.GetBytes($$"""{"v": "{{Written}}"}""")];

        Assert.That(await ReadAsync(body, "/v", charset: charset), Is.EqualTo(Right));
    }

    [Test]
    public async Task A_body_that_is_a_JSON_string_is_unquoted([Values("body", "''")] string location) =>
        Assert.That(await ReadAsync(Encoding.UTF8.GetBytes("\"amber\\u002dotter-17\"\n"), location), Is.EqualTo(Right));

    [TestCase("json: /was, is: '{expected}'", "a", """{"was": "a"}""", true)]
    [TestCase("json: /was, is: '{expected}'", "a", """{"was": "ab"}""", false)]
    [TestCase("json: /was, is: '{expected}'", "a", """{"was": null}""", false)]
    [TestCase("json: /was, is: '{expected}'", null, """{"was": null}""", true)]
    [TestCase("json: /was, is: '{expected}'", null, """{"was": "a"}""", false)]
    [TestCase("json: /was, is: '{expected.base64}'", "a", """{"was": "YQ=="}""", true)]
    [TestCase("matches: '^{expected}$'", "a.c", "abc", false)]
    [TestCase("matches: '^{expected}$'", null, "", true)]
    public void A_rule_of_cas_may_compare_with_the_expected_value(string condition, string? expected, string body, bool isOk)
    {
        var form = Parse($"cas: {{request: POST /, answers: [{{{condition}, then: ok}}, {{then: miss}}]}}").Operations[Functions.Cas];
        var cas = new Operation(Functions.Cas, "k", Value.Cas(expected is null ? Value.Absent : Value.Of(expected), Value.Of("next")));

        var completion = InterpretedAnswer.Of(form, cas, new HttpOutcome.Answered(200, body, null, null)).Completion;

        Assert.That(completion, Is.EqualTo(isOk ? new Completion.Ok(cas.Value) : (Completion)new Completion.Fail(HistoryEvent.CasMiss)));
    }

    [Test]
    public void The_expected_placeholder_is_rejected_outside_of_cas() => Assert.That(
        () => Parse("local-read: {request: GET /, answers: {matches: '{expected}', then: ok}}"),
        Throws.TypeOf<PlanException>().With.Message.Contains("replaced only in 'is' and 'matches' of a cas"));

    private static TargetFile Parse(string more, string location = "body") => TargetYaml.Parse(
        $$"""
        command: raft
        ports: {client: 80}
        read: {request: "GET /{key}", answers: [{status: 200, then: ok, value: {{location}} }]}
        write: {request: "PUT /{key}", body: "{value}", answers: [{status: 200, then: ok}]}
        {{more}}
        """,
        "target.yaml");

    private static async Task<Completion?> ReadAsync(byte[] body, string location = "body", string? coding = null, string? charset = null)
    {
        var contentType = charset is null ? "text/plain" : $"text/plain; charset={charset}";
        await using var server = new SlammingServer(answers: 1, contentType) { Body = body, Coding = coding };
        using var http = new SingleSendHttp();
        var answer = await http.SendAsync(new HttpRequestMessage(HttpMethod.Get, server.Address), CancellationToken.None);
        var form = Parse("", location).Operations[Functions.Read];
        return InterpretedAnswer.Of(form, new Operation(Functions.Read, "k", Value.Absent), answer).Completion;
    }

    private static byte[] Compress(byte[] plain, string format)
    {
        var packed = new MemoryStream();
        using (Stream stream = format switch
        {
            "gzip" => new GZipStream(packed, CompressionMode.Compress),
            "zlib" => new ZLibStream(packed, CompressionMode.Compress),
            "raw" => new DeflateStream(packed, CompressionMode.Compress),
            "zstd" => new ZstandardStream(packed, CompressionMode.Compress),
            _ => new BrotliStream(packed, CompressionMode.Compress),
        })
        {
            stream.Write(plain);
        }

        return packed.ToArray();
    }
}
