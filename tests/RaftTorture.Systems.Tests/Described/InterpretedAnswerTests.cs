using System.Net;
using RaftTorture.Checking.Histories;
using RaftTorture.Scenarios.Workloads;
using RaftTorture.Systems.Described;
using RaftTorture.Systems.Http;
using RaftTorture.Worlds;

namespace RaftTorture.Systems.Tests.Described;

/// <summary>The first matching rule decides, and a response without a rule proves nothing.</summary>
public sealed class InterpretedAnswerTests
{
    private const string Target = """
        command: raft
        ports: {client: 80}
        read:
          request: GET /{key}
          answers:
            - {matches: "^Error: .*no such key", then: absent}
            - {matches: "^Error", then: fail}
            - {status: 404, then: absent}
            - {json: /kvs/0/value, then: ok, value: /kvs/0/value, decode: base64}
            - {matches: "^value=", then: ok, value: "^value=(?<value>.*)"}
            - {status: 203, then: ok, decode: base64}
            - {status: 200, then: ok}
        write:
          request: PUT /{key}
          body: "{value}"
          answers:
            - {status: [500, 503], matches: not leader, then: fail}
            - {status: 307, then: redirect}
            - {json: /leader, then: redirect, value: /leader}
            - {json: /ok, is: "true", then: ok}
        cas:
          request: POST /{key}
          answers:
            - {status: 409, json: /found, then: miss, value: /found}
            - {status: 412, then: miss}
            - {status: 200, then: ok}
        """;

    private static readonly TargetFile File = TargetYaml.Parse(Target, "target.yaml");

    private static TestCaseData[] Answers =>
    [
        new(Functions.Read, 200, "Error: sql: no such key", new Completion.Ok(Value.Absent)),
        new(Functions.Read, 200, "Error: timeout", new Completion.Fail("200 Error: timeout")),
        new(Functions.Read, 404, "", new Completion.Ok(Value.Absent)),
        new(Functions.Read, 200, """{"kvs":[{"value":"Ny1ibHVl"}]}""", new Completion.Ok(Value.Of("7-blue"))),
        new(Functions.Read, 200, "value=7-blue", new Completion.Ok(Value.Of("7-blue"))),
        new(Functions.Read, 200, "7-blue\n", new Completion.Ok(Value.Of("7-blue"))),
        new(Functions.Read, 203, "Ny1ibHVl", new Completion.Ok(Value.Of("7-blue"))),
        new(Functions.Read, 500, "oops", new Completion.Fail("no rule for the answer 500 oops")),
        new(Functions.Write, 503, "I am not leader", new Completion.Fail("503 I am not leader")),
        new(Functions.Write, 503, "timeout", new Completion.Unknown("no rule for the answer 503 timeout")),
        new(Functions.Write, 200, """{"ok":true}""", new Completion.Ok(Value.Of("v"))),
        new(Functions.Write, 200, """{"ok":false}""", new Completion.Unknown("""no rule for the answer 200 {"ok":false}""")),
        new(Functions.Cas, 409, """{"found":"x"}""", new Completion.Fail(HistoryEvent.CasMiss, Value.Of("x"))),
        new(Functions.Cas, 412, "", new Completion.Fail(HistoryEvent.CasMiss)),
    ];

    [TestCaseSource(nameof(Answers))]
    public void A_response_gets_the_outcome_of_its_matching_rule(string f, int status, string body, Completion completion) =>
        Assert.That(Read(f, status, body).Completion, Is.EqualTo(completion));

    [TestCase(307, "", "http://10.0.0.2:80/k", "10.0.0.2:80")]
    [TestCase(200, """{"leader":"n3"}""", null, "10.0.0.3:80")]
    [TestCase(200, """{"leader":"10.0.0.1:9999"}""", null, "10.0.0.1:80")]
    [TestCase(200, """{"leader":"N3"}""", null, "10.0.0.3:80")]
    [TestCase(200, """{"leader":2}""", null, "10.0.0.2:80")]
    [TestCase(200, """{"leader":"elsewhere"}""", null, null)]
    [TestCase(307, "", null, null)]
    public void A_redirect_resolves_to_a_node_of_the_cluster_or_to_none(int status, string body, string? location, string? to)
    {
        NodeEndpoint[] all = [.. Enumerable.Range(1, 3).Select(n => new NodeEndpoint($"n{n}", IPAddress.Parse($"10.0.0.{n}"), "/data"))];
        var reading = Read(Functions.Write, status, body, location);

        Assert.That(reading.Completion, Is.Null);
        Assert.That(RedirectResolver.NodeOf(reading.ElsewhereAt, all)?.ReachOf(80), Is.EqualTo(to));
    }

    private static InterpretedAnswer Read(string f, int status, string body, string? location = null) => InterpretedAnswer.Of(
        File.Operations[f], new Operation(f, "k", Value.Of("v")), new HttpOutcome.Answered(status, body, location is null ? null : new Uri(location), null));
}
